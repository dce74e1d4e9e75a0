//! Reads and edits the records of a release.

use std::collections::BTreeMap;

use kubepkg_core::digest::Digest;
use kubepkg_helm::manifest;
use kubepkg_helm::operation::MAX_HISTORY;
use kubepkg_helm::record::{Record, Status};
use serde_json::{Value as Json, json};

use super::blocking;
use crate::api::keys;
use crate::backend::rest::{Rest, escape};
use crate::backend::{
    BackendRevision, Component, Error, ObjectRef, Observed, ReleaseRef, ReleaseState, Result,
};

/// `<verb>-<revision>` of the operator's run. Helm copies labels to later revisions, so a number
/// that does not match shows that someone else made the revision. The description cannot show
/// this, because Helm stores it only on success.
const RUN_LABEL: &str = "kubepkg.dev/run";

/// A digest of chart and values. The record cannot serve: Helm normalizes both.
const CONTENT_LABEL: &str = "kubepkg.dev/content";

const MARK_PREFIX: &str = "kubepkg:";

/// Returns the labels for the record that `verb` is about to create.
pub(super) fn labels(
    component: &Component,
    verb: &str,
    number: BackendRevision,
) -> BTreeMap<String, String> {
    let mut labels = component.labels.clone();
    labels.extend([
        (keys::PACKAGE.to_owned(), component.release.package.clone()),
        (RUN_LABEL.to_owned(), format!("{verb}-{number}")),
        (CONTENT_LABEL.to_owned(), content_label(component)),
    ]);
    labels
}

fn content_label(component: &Component) -> String {
    let content = format!("{} {}", component.digest, component.values_digest);
    // A label value has at most 63 characters.
    Digest::sha256(content).hex()[..48].to_owned()
}

/// One revision of a release.
pub(super) struct Revision {
    pub number: BackendRevision,
    pub record: Record,
    pub objects: Vec<ObjectRef>,
    metadata: Json,
}

impl Revision {
    async fn decode(mut secret: Json) -> Result<Revision> {
        blocking(move || {
            let metadata = secret["metadata"].take();
            let record = Record::decode(text(&secret["data"]["release"]))
                .map_err(|error| invalid(&metadata, &error))?;
            let objects = manifest::references(&record.manifest, text(&metadata["namespace"]))
                .map_err(|error| invalid(&metadata, &error))?;
            Ok(Revision {
                number: number(&metadata),
                record,
                objects,
                metadata,
            })
        })
        .await
    }

    pub fn package(&self) -> Option<&str> {
        self.metadata["labels"][keys::PACKAGE].as_str()
    }

    /// The Helm command that made this revision, if the operator ran it.
    pub fn own_verb(&self) -> Option<&str> {
        let (verb, number) = text(&self.metadata["labels"][RUN_LABEL]).split_once('-')?;
        (number.parse() == Ok(self.number)).then_some(verb)
    }

    pub fn mark(&self) -> Option<&str> {
        Some(self.record.description.as_str()).filter(|text| text.starts_with(MARK_PREFIX))
    }

    /// Whether this revision has the chart and values of `component`.
    pub fn has_content_of(&self, component: &Component) -> bool {
        self.metadata["labels"][CONTENT_LABEL] == content_label(component)
    }

    pub fn into_observed(self) -> Observed {
        Observed {
            revision: self.number,
            state: match self.record.status {
                Status::Deployed => ReleaseState::Deployed,
                status if status.is_pending() || status == Status::Uninstalling => {
                    ReleaseState::Pending
                }
                _ => ReleaseState::Failed,
            },
            package: self.package().map(str::to_owned),
            mark: self.mark().map(str::to_owned),
            objects: self.objects,
        }
    }

    /// Stores the edited record.
    pub async fn save(&mut self, api: &Rest) -> Result<()> {
        let (record, metadata) = (self.record.clone(), self.metadata.clone());
        let data =
            blocking(move || record.encode().map_err(|error| invalid(&metadata, &error))).await?;
        let labels = json!({"status": self.record.status});
        self.patch(
            api,
            json!({"metadata": {"labels": labels}, "data": {"release": data}}),
        )
        .await
    }

    pub async fn set_labels(&mut self, api: &Rest, labels: BTreeMap<String, String>) -> Result<()> {
        self.patch(api, json!({"metadata": {"labels": labels}}))
            .await
    }

    /// Fails if the record has changed since it was read.
    async fn patch(&mut self, api: &Rest, mut patch: Json) -> Result<()> {
        patch["metadata"]["resourceVersion"] = self.metadata["resourceVersion"].clone();
        self.metadata = api.merge(&path(&self.metadata), &patch).await?["metadata"].take();
        Ok(())
    }
}

/// The Secrets of a release, oldest first. Decoding one is costly and happens on demand.
pub(super) struct History(Vec<Json>);

impl History {
    pub async fn load(api: &Rest, release: &ReleaseRef) -> Result<History> {
        let namespace = escape(&release.namespace);
        let selector = escape(&format!("owner=helm,name={}", release.name));
        let mut secrets = api
            .list(&format!(
                "/api/v1/namespaces/{namespace}/secrets?labelSelector={selector}"
            ))
            .await?;
        secrets.sort_by_key(|secret| number(&secret["metadata"]));
        Ok(History(secrets))
    }

    /// Loads only one revision. A list would scan all Secrets of the namespace.
    pub async fn load_one(
        api: &Rest,
        release: &ReleaseRef,
        number: BackendRevision,
    ) -> Result<History> {
        let (namespace, name) = (escape(&release.namespace), escape(&release.name));
        let path =
            format!("/api/v1/namespaces/{namespace}/secrets/sh.helm.release.v1.{name}.v{number}");
        Ok(History(Vec::from_iter(api.get(&path).await?)))
    }

    pub async fn latest(&self) -> Result<Option<Revision>> {
        decode(self.0.last()).await
    }

    pub async fn get(&self, wanted: BackendRevision) -> Result<Option<Revision>> {
        decode(
            self.0
                .iter()
                .find(|secret| number(&secret["metadata"]) == wanted),
        )
        .await
    }

    /// The objects of earlier revisions that Helm may not have cleaned up.
    pub async fn earlier_objects(&self) -> Result<Vec<ObjectRef>> {
        let has_status =
            |secret: &Json, status: &str| secret["metadata"]["labels"]["status"] == status;
        // A failed rollback supersedes the current revision without deploying another.
        let has_deployed = self.0.iter().any(|secret| has_status(secret, "deployed"));
        let mut objects = Vec::new();
        for secret in self.0.iter().rev().skip(1) {
            if !(has_deployed && has_status(secret, "superseded")) {
                objects.extend(Revision::decode(secret.clone()).await?.objects);
            }
        }
        Ok(objects)
    }

    /// Makes room for one more record. `helm install` has no history limit of its own.
    pub async fn trim(&self, api: &Rest) -> Result<()> {
        for secret in self.0.iter().rev().skip(MAX_HISTORY - 1) {
            api.delete(&path(&secret["metadata"])).await?;
        }
        Ok(())
    }
}

async fn decode(secret: Option<&Json>) -> Result<Option<Revision>> {
    match secret {
        Some(secret) => Revision::decode(secret.clone()).await.map(Some),
        None => Ok(None),
    }
}

fn text(value: &Json) -> &str {
    value.as_str().unwrap_or_default()
}

fn number(metadata: &Json) -> BackendRevision {
    text(&metadata["labels"]["version"])
        .parse()
        .unwrap_or_default()
}

fn path(metadata: &Json) -> String {
    format!(
        "/api/v1/namespaces/{}/secrets/{}",
        text(&metadata["namespace"]),
        text(&metadata["name"])
    )
}

fn invalid(metadata: &Json, cause: &dyn std::error::Error) -> Error {
    let (namespace, name) = (text(&metadata["namespace"]), text(&metadata["name"]));
    Error::Failed(format!(
        "Secret {namespace}/{name} is not a valid Helm release record: {cause}"
    ))
}
