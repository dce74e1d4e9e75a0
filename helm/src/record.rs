//! The record that Helm stores in a Secret for each revision of a release.

use std::collections::BTreeMap;
use std::io::{self, Read as _, Write as _};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;
use serde_json::value::{RawValue, to_raw_value};

/// Maximum unpacked size. A Secret holds 1 MiB, and manifests compress about twentyfold.
const MAX_UNPACKED: u64 = 64 * 1024 * 1024;

/// The state of a revision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// It is the current revision.
    Deployed,
    /// A later revision replaced it.
    Superseded,
    /// Its operation failed.
    Failed,
    /// An install is running or was killed.
    PendingInstall,
    /// An upgrade is running or was killed.
    PendingUpgrade,
    /// A rollback is running or was killed.
    PendingRollback,
    /// An uninstall is running or was killed.
    Uninstalling,
    /// Only the history is left.
    Uninstalled,
    /// Helm does not know.
    Unknown,
}

impl Status {
    /// Whether Helm refuses to upgrade because another operation is in progress.
    pub fn is_pending(self) -> bool {
        matches!(
            self,
            Status::PendingInstall | Status::PendingUpgrade | Status::PendingRollback
        )
    }
}

/// A release record. Members that are not named here are written back unchanged.
#[derive(Clone)]
pub struct Record {
    /// The state.
    pub status: Status,
    /// The text that `helm history` shows.
    pub description: String,
    /// The rendered objects, without hooks.
    pub manifest: String,
    info: serde_json::Map<String, Json>,
    members: Members,
}

type Members = BTreeMap<String, Box<RawValue>>;

impl Record {
    /// Decodes `data.release` of a Secret as the API server sends it: JSON, gzip, base64 twice.
    pub fn decode(data: &str) -> io::Result<Record> {
        let packed = STANDARD.decode(data).and_then(|once| STANDARD.decode(once));
        let packed = packed.map_err(io::Error::other)?;
        let mut json = Vec::new();
        GzDecoder::new(packed.as_slice())
            .take(MAX_UNPACKED)
            .read_to_end(&mut json)?;
        let mut members: Members = serde_json::from_slice(&json)?;
        let info: Json = member(&members, "info")?;
        let manifest = member(&members, "manifest")?;
        members.remove("manifest");
        Ok(Record {
            status: Status::deserialize(&info["status"])?,
            description: info["description"].as_str().unwrap_or_default().to_owned(),
            manifest,
            info: serde_json::from_value(info)?,
            members,
        })
    }

    /// The inverse of [`Record::decode`].
    pub fn encode(self) -> io::Result<String> {
        let (mut info, mut members) = (self.info, self.members);
        info.insert("status".into(), serde_json::to_value(self.status)?);
        info.insert("description".into(), self.description.into());
        members.insert("info".into(), to_raw_value(&info)?);
        members.insert("manifest".into(), to_raw_value(&self.manifest)?);
        // Helm's level, so that a record near the size limit still fits.
        let mut packed = GzEncoder::new(Vec::new(), Compression::best());
        packed.write_all(&serde_json::to_vec(&members)?)?;
        Ok(STANDARD.encode(STANDARD.encode(packed.finish()?)))
    }

    /// The values that were passed to Helm; null if there were none.
    pub fn values(&self) -> Json {
        self.json("config")
    }

    /// Whether the objects were applied server-side. Helm 3 never does that.
    pub fn is_server_side(&self) -> bool {
        self.json("apply_method") == "ssa"
    }

    /// The manifests of hooks that Helm started and did not see finish.
    pub fn unfinished_hooks(&self) -> Vec<String> {
        let hooks = self.json("hooks");
        let hooks = hooks.as_array().into_iter().flatten();
        hooks
            .filter(|hook| {
                matches!(
                    hook["last_run"]["phase"].as_str(),
                    Some("Running" | "Unknown")
                )
            })
            .filter_map(|hook| hook["manifest"].as_str().map(str::to_owned))
            .collect()
    }

    fn json(&self, name: &str) -> Json {
        member(&self.members, name).unwrap_or_default()
    }
}

fn member<T: DeserializeOwned + Default>(members: &Members, name: &str) -> serde_json::Result<T> {
    members
        .get(name)
        .map_or_else(|| Ok(T::default()), |raw| serde_json::from_str(raw.get()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pack(json: &str) -> String {
        let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
        packed.write_all(json.as_bytes()).unwrap();
        STANDARD.encode(STANDARD.encode(packed.finish().unwrap()))
    }

    #[test]
    fn an_edit_preserves_other_members() {
        let mut record = Record::decode(&pack(
            r#"{"info": {"status": "pending-upgrade", "notes": "n"}, "future": 1.10, "hooks": [
                {"manifest": "a", "last_run": {"phase": "Succeeded"}},
                {"manifest": "b", "last_run": {"phase": "Running"}}]}"#,
        ))
        .unwrap();
        assert!(record.status.is_pending() && !record.is_server_side());
        record.status = Status::Failed;
        let record = Record::decode(&record.encode().unwrap()).unwrap();
        assert_eq!(record.status, Status::Failed);
        assert_eq!(record.info["notes"], "n");
        assert_eq!(record.members["future"].get(), "1.10");
        assert_eq!(record.unfinished_hooks(), ["b"]);
    }

    #[test]
    fn damaged_records_are_refused() {
        for data in ["", "!", "WVE9PQ==", &pack("[]"), &pack(r#"{"info": 1}"#)] {
            assert!(Record::decode(data).is_err(), "{data}");
        }
    }
}
