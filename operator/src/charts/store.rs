//! Keeps chart archives in immutable ConfigMaps, so that a rollback needs no mirror.
//!
//! Every revision that uses a chart owns its ConfigMaps, and Kubernetes deletes them with the last.

use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kube::Api;
use kube::api::{DeleteParams, ObjectMeta, Patch, PatchParams, PostParams};
use kubepkg_core::Digest;
use kubepkg_core::chart::MAX_ARCHIVE;
use serde_json::json;
use tokio::sync::Mutex;

use super::{Archive, ChartError};

/// A ConfigMap holds 1 MiB; the rest is room for owner references.
const PART_SIZE: usize = 900 << 10;

const KEY: &str = "chart.tgz";

/// Labels each part with the start of the archive's digest.
const LABEL: &str = "kubepkg.dev/chart";

pub(super) struct Store {
    api: Api<ConfigMap>,
    /// Owners that wait to be added to a chart. One write adds them all: concurrent patches of a
    /// ConfigMap would make the API server retry each of them against the others.
    waiting: Mutex<Vec<(Digest, OwnerReference)>>,
    writer: Mutex<()>,
}

impl Store {
    pub fn new(client: kube::Client, namespace: &str) -> Store {
        Store {
            api: Api::namespaced(client, namespace),
            waiting: Mutex::default(),
            writer: Mutex::default(),
        }
    }

    /// Returns `None` if a part is missing or damaged.
    pub async fn get(&self, digest: &Digest) -> Result<Option<Archive>, ChartError> {
        let mut bytes = Vec::new();
        for number in 0..=MAX_ARCHIVE / PART_SIZE as u64 {
            let name = part_name(digest, number);
            let part = self.api.get_opt(&name).await.map_err(|error| {
                ChartError::cluster(&format!("cannot read ConfigMap {name}"), &error)
            })?;
            let data = part.as_ref().and_then(content).unwrap_or_default();
            bytes.extend_from_slice(data);
            if data.len() < PART_SIZE {
                break;
            }
        }
        Ok(digest.matches(&bytes).then(|| Archive {
            digest: *digest,
            bytes: bytes.into(),
        }))
    }

    pub async fn put(&self, archive: &Archive, owner: &OwnerReference) -> Result<(), ChartError> {
        // A shared object has no controller, and must not delay the deletion of one owner.
        let owner = OwnerReference {
            controller: None,
            block_owner_deletion: None,
            ..owner.clone()
        };
        let entry = (archive.digest, owner);
        let mut waiting = self.waiting.lock().await;
        if !waiting.contains(&entry) {
            waiting.push(entry.clone());
        }
        drop(waiting);

        let _writer = self.writer.lock().await;
        let mut batch = self.waiting.lock().await.clone();
        if !batch.contains(&entry) {
            // An earlier writer has added this owner.
            return Ok(());
        }
        batch.retain(|(digest, _)| *digest == archive.digest);
        let owners: Vec<_> = batch.iter().map(|(_, owner)| owner.clone()).collect();
        self.write(archive, &owners).await?;
        self.waiting
            .lock()
            .await
            .retain(|entry| !batch.contains(entry));
        Ok(())
    }

    async fn write(&self, archive: &Archive, owners: &[OwnerReference]) -> Result<(), ChartError> {
        for (number, data) in (0..).zip(archive.bytes.chunks(PART_SIZE)) {
            let name = part_name(&archive.digest, number);
            self.put_part(&name, &archive.digest, data, owners)
                .await
                .map_err(|error| {
                    ChartError::cluster(
                        &format!("cannot store the chart in ConfigMap {name}"),
                        &error,
                    )
                })?;
        }
        Ok(())
    }

    async fn put_part(
        &self,
        name: &str,
        digest: &Digest,
        data: &[u8],
        owners: &[OwnerReference],
    ) -> kube::Result<()> {
        let owner_references = match self.add_owners(name, owners).await {
            Ok(part) if content(&part) == Some(data) => return Ok(()),
            Ok(damaged) => {
                tracing::warn!(name, "replacing a damaged chart ConfigMap");
                self.api.delete(name, &DeleteParams::default()).await?;
                damaged.metadata.owner_references
            }
            Err(kube::Error::Api(status)) if status.is_not_found() => Some(owners.to_vec()),
            Err(error) => return Err(error),
        };
        let part = ConfigMap {
            metadata: ObjectMeta {
                name: Some(name.to_owned()),
                labels: Some([(LABEL.to_owned(), digest.hex()[..12].to_owned())].into()),
                owner_references,
                ..ObjectMeta::default()
            },
            immutable: Some(true),
            binary_data: Some([(KEY.to_owned(), ByteString(data.to_vec()))].into()),
            data: None,
        };
        match self.api.create(&PostParams::default(), &part).await {
            // A cancelled request has stored the chart after all.
            Err(kube::Error::Api(status)) if status.is_already_exists() => {
                self.add_owners(name, owners).await.map(drop)
            }
            created => created.map(drop),
        }
    }

    /// A strategic merge matches owners by UID, so concurrent and repeated calls are safe.
    async fn add_owners(&self, name: &str, owners: &[OwnerReference]) -> kube::Result<ConfigMap> {
        // `[{}]` clears the managed fields, which would repeat every owner.
        let patch = json!({"metadata": {"ownerReferences": owners, "managedFields": [{}]}});
        self.api
            .patch(name, &PatchParams::default(), &Patch::Strategic(patch))
            .await
    }
}

fn part_name(digest: &Digest, number: u64) -> String {
    format!("kubepkg-chart-{}-{number}", digest.hex())
}

fn content(part: &ConfigMap) -> Option<&[u8]> {
    Some(&part.binary_data.as_ref()?.get(KEY)?.0)
}
