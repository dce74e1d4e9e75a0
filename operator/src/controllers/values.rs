//! Values in the cluster: the users' documents, and the Secret that each revision keeps.

use std::collections::BTreeSet;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kube::core::ApiResource;
use kubepkg_core::yaml::{Limits, go};
use kubepkg_core::{Digest, text};
use serde_json::{Value, json};

use super::Error;
use super::collection::{Collection, builtin};
use crate::api::{PackageRevisionSpec, ValuesKind, keys};
use crate::plan::values::{RevisionValues, merge};
use crate::world::{DocumentRef, Documents};

const KEY_SECRET: &str = "kubepkg-digest-key";
const KEY: &str = "key";
const VALUES: &str = "values.json";

/// The operator's own Secrets.
pub(super) struct ValuesStore(Collection);

impl ValuesStore {
    pub fn new(client: &kube::Client, namespace: &str) -> ValuesStore {
        ValuesStore(Collection::new(
            client,
            resource(ValuesKind::Secret),
            Some(namespace),
        ))
    }

    /// Returns the key of values digests, which the first start creates.
    pub async fn digest_key(&self) -> Result<[u8; 32], Error> {
        let mut key = [0; 32];
        getrandom::fill(&mut key)
            .map_err(|error| Error::Internal(format!("cannot generate a key: {error}")))?;
        let secret = json!({"immutable": true, "data": {KEY: BASE64_STANDARD.encode(key)}});
        let secret = match self.0.create(KEY_SECRET, secret).await {
            Err(error) if error.is_conflict() => self.0.get(KEY_SECRET).await?.ok_or(error)?,
            created => created?,
        };
        decode(&secret["data"][KEY]).and_then(|key| key.try_into().ok()).ok_or_else(|| {
            Error::Internal(format!("Secret {KEY_SECRET} is damaged; delete it, and packages with values are applied again"))
        })
    }

    pub async fn save(
        &self,
        revision: &PackageRevisionSpec,
        values: &RevisionValues,
        owner: &OwnerReference,
    ) -> Result<(), Error> {
        let Some(name) = secret_name(revision) else {
            return Ok(());
        };
        let secret = json!({
            "metadata": {"labels": {keys::PACKAGE: revision.package}, "ownerReferences": [owner]},
            "data": {VALUES: BASE64_STANDARD.encode(json!(values).to_string())},
        });
        self.0.apply(&name, secret).await
    }

    /// Returns `None` if the revision's Secret is missing or damaged.
    pub async fn load(
        &self,
        revision: &PackageRevisionSpec,
    ) -> Result<Option<RevisionValues>, Error> {
        let Some(name) = secret_name(revision) else {
            return Ok(Some(RevisionValues::new()));
        };
        let secret = self.0.get(&name).await?;
        Ok(
            secret
                .and_then(|secret| serde_json::from_slice(&decode(&secret["data"][VALUES])?).ok()),
        )
    }
}

/// A revision without values has no Secret. The suffix keeps a revision from reading what a
/// deleted one of the same name left behind.
fn secret_name(revision: &PackageRevisionSpec) -> Option<String> {
    let digests: String = revision
        .releases()
        .map(|c| c.values_digest.as_str())
        .collect();
    (!digests.is_empty()).then(|| {
        format!(
            "kubepkg-values-{}-{:.10}",
            revision.object_name(),
            Digest::sha256(digests).hex()
        )
    })
}

pub(super) fn resource(kind: ValuesKind) -> ApiResource {
    match kind {
        ValuesKind::Secret => builtin("", "Secret"),
        ValuesKind::ConfigMap => builtin("", "ConfigMap"),
    }
}

pub(super) async fn read_documents(
    client: &kube::Client,
    wanted: BTreeSet<DocumentRef>,
) -> Result<Documents, Error> {
    let mut documents = Documents::new();
    for from in wanted {
        // The API server would answer other names with an error instead of "not found".
        if !is_object_name(&from.namespace) || !is_object_name(&from.name) {
            documents.insert(from, Err("has an invalid name or namespace".to_owned()));
            continue;
        }
        let objects = Collection::new(client, resource(from.kind), Some(&from.namespace));
        let object = objects.get(&from.name).await?.unwrap_or_default();
        let data = &object["data"][&from.key];
        let bytes = match from.kind {
            ValuesKind::Secret => decode(data),
            ValuesKind::ConfigMap => data
                .as_str()
                .map(Vec::from)
                .or_else(|| decode(&object["binaryData"][&from.key])),
        };
        if let Some(bytes) = bytes {
            documents.insert(from, parse(&bytes));
        }
    }
    Ok(documents)
}

fn is_object_name(name: &str) -> bool {
    name.split('.').all(|label| {
        !label.is_empty()
            && label
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    })
}

fn decode(data: &Value) -> Option<Vec<u8>> {
    BASE64_STANDARD.decode(data.as_str()?).ok()
}

/// Reads values as Helm does: YAML 1.1, with later documents merged over earlier ones. Errors
/// give only the line, because the parser's own messages quote the text.
fn parse(bytes: &[u8]) -> Result<Value, String> {
    let invalid = |line: Option<usize>| format!("is not valid YAML at line {}", line.unwrap_or(1));
    let text = text::decode(bytes).map_err(|error| invalid(Some(error.line())))?;
    let limits = Limits::default();
    let reader =
        go::Document::read(text.as_bytes(), &limits).map_err(|error| invalid(error.line))?;
    let mut values = serde_json::Map::new();
    for node in go::parse_all(text.as_bytes(), &limits).map_err(|error| invalid(error.line))? {
        let layer: Value = reader
            .decode(&node)
            .map_err(|error| invalid(error.line))?
            .value;
        if !layer.is_object() && !layer.is_null() {
            return Err("must be a map of Helm values".to_owned());
        }
        merge(&mut values, &layer);
    }
    Ok(values.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_are_read_as_helm_reads_them() {
        let values = parse(b"\xEF\xBB\xBFa: {b: yes, B: 1, c: null}\r\n---\r\na: {d: '1'}\r\n");
        assert_eq!(
            values,
            Ok(json!({"a": {"b": true, "B": 1, "c": null, "d": "1"}}))
        );
        assert_eq!(parse(b"# nothing\n"), Ok(json!({})));
    }

    #[test]
    fn errors_do_not_quote_the_document() {
        assert_eq!(
            parse(b"a: 1\npassword: *hunter2\n").unwrap_err(),
            "is not valid YAML at line 2"
        );
        assert_eq!(
            parse(b"hunter2").unwrap_err(),
            "must be a map of Helm values"
        );
    }
}
