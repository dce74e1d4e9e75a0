//! The namespace, chart and assertions that scenarios share.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use flate2::Compression;
use flate2::write::GzEncoder;
use kubepkg_core::digest::Digest;
use serde_json::{Value as Json, json};

use crate::backend::rest::Rest;
use crate::backend::{
    Backend, BackendRevision, Component, ObjectRef, Observed, ReleaseRef, Result, StageLog,
    UpgradeCrds,
};

/// Limit for anything that should succeed, generous enough for a loaded machine.
const PATIENCE: Duration = Duration::from_secs(180);

/// A backend and a namespace of its own. Methods panic if the API server refuses a request.
pub struct Fixture {
    /// The backend under test.
    pub backend: Arc<dyn Backend>,
    /// The release that components belong to.
    pub release: ReleaseRef,
    /// The log of all calls.
    pub log: StageLog,
    pub(super) api: Rest,
    marks: AtomicU32,
}

impl Fixture {
    /// Creates the namespace. `client` must be an administrator.
    pub async fn new(backend: Arc<dyn Backend>, client: kube::Client) -> Fixture {
        let api = Rest(client);
        let namespace = json!({"metadata": {"generateName": "conformance-"}});
        let namespace = api
            .create("/api/v1/namespaces", &namespace)
            .await
            .expect("create a namespace");
        let release = ReleaseRef {
            package: "web".into(),
            namespace: ObjectRef::of(&namespace, "").name,
            name: "web".into(),
        };
        Fixture {
            backend,
            release,
            log: StageLog::default(),
            api,
            marks: AtomicU32::new(1),
        }
    }

    /// Returns a component with a new mark. Its chart renders the ConfigMap `main` with the value
    /// `data`, a ConfigMap for each name in `extra`, and the `objects`.
    pub fn component(&self, values: Json) -> Component {
        self.component_with_crds(values, "")
    }

    pub(super) fn component_with_crds(&self, values: Json, crds: &str) -> Component {
        let archive = archive(&[
            ("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n"),
            ("templates/objects.yaml", include_str!("template.yaml")),
            ("crds/crds.yaml", crds),
        ])
        .expect("pack the chart");
        Component {
            release: self.release.clone(),
            digest: Digest::sha256(&archive),
            archive: archive.into(),
            values_digest: Digest::sha256(values.to_string()).to_string(),
            public_values: values.clone(),
            values,
            mark: format!("kubepkg:web-{}", self.marks.fetch_add(1, Ordering::Relaxed)),
            labels: BTreeMap::new(),
            timeout: PATIENCE,
            adopt: false,
            take_ownership: false,
            upgrade_crds: UpgradeCrds::Skip,
        }
    }

    /// Applies `component`.
    pub async fn try_apply(&self, component: &Component) -> Result<BackendRevision> {
        self.backend.apply(component, &self.log).await
    }

    /// Applies a new component and expects success.
    pub async fn apply(&self, values: Json) -> BackendRevision {
        self.try_apply(&self.component(values))
            .await
            .expect("apply")
    }

    /// Applies a new component and expects a lasting failure. Returns the message.
    pub async fn apply_fails(&self, values: Json) -> String {
        let error = self
            .try_apply(&self.component(values))
            .await
            .expect_err("apply must fail");
        assert!(!error.is_transient(), "{error}");
        error.to_string()
    }

    /// Uninstalls the release and expects it to be gone.
    pub async fn uninstall(&self) {
        self.backend
            .uninstall(&self.release, &self.log)
            .await
            .expect("uninstall");
        assert_eq!(self.backend.observe(&self.release).await, Ok(None));
    }

    /// Observes the release, which must exist.
    pub async fn observe(&self) -> Observed {
        self.backend
            .observe(&self.release)
            .await
            .expect("observe")
            .expect("a release")
    }

    /// Returns the object at `path`, unless it is absent or being deleted.
    pub(super) async fn get(&self, path: &str) -> Option<Json> {
        let object = self.api.get(path).await.expect("get an object");
        object.filter(|object| object["metadata"]["deletionTimestamp"].is_null())
    }

    /// Returns the `data` of a ConfigMap, if the ConfigMap exists.
    pub async fn config_map(&self, name: &str) -> Option<Json> {
        let path = format!(
            "/api/v1/namespaces/{}/configmaps/{name}",
            self.release.namespace
        );
        Some(self.get(&path).await?["data"].take())
    }

    /// Whether the Job of a [`blocking_hook`] exists.
    pub async fn hook_is_running(&self) -> bool {
        let path = format!(
            "/apis/batch/v1/namespaces/{}/jobs/hook",
            self.release.namespace
        );
        self.get(&path).await.is_some()
    }
}

/// Returns a hook for `event` that never finishes.
pub fn blocking_hook(event: &str) -> Json {
    let pod = json!({"restartPolicy": "Never", "containers": [{"name": "main", "image": "unused.invalid/hook"}]});
    json!({
        "apiVersion": "batch/v1",
        "kind": "Job",
        "metadata": {"name": "hook", "annotations": {"helm.sh/hook": event}},
        "spec": {"suspend": true, "template": {"spec": pod}},
    })
}

/// Returns an object that the API server refuses. Tools apply Services after ConfigMaps and CRDs.
pub(super) fn invalid_object() -> Json {
    json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "invalid"}, "spec": {"ports": [{"port": 99999}]}})
}

/// Polls until `condition` holds, and panics if it never does.
pub async fn eventually<F: Future<Output = bool>>(what: &str, condition: impl Fn() -> F) {
    let started = Instant::now();
    while !condition().await {
        assert!(started.elapsed() < PATIENCE, "timed out waiting for {what}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

fn archive(files: &[(&str, &str)]) -> std::io::Result<Vec<u8>> {
    let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::fast()));
    for (path, content) in files.iter().filter(|(_, content)| !content.is_empty()) {
        let mut header = tar::Header::new_gnu();
        header.set_size(content.len() as u64);
        header.set_mode(0o644);
        archive.append_data(&mut header, format!("web/{path}"), content.as_bytes())?;
    }
    archive.into_inner()?.finish()
}
