//! The watches that keep the cache up to date.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::BoxStream;
use kube::core::{ApiResource, DynamicObject, PartialObjectMeta};
use kube::runtime::watcher::{self, Event};
use kube::{Api, Resource, ResourceExt};
use serde::de::DeserializeOwned;
use serde_json::json;
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use super::Context;
use super::cache::Cache;
use super::collection::{builtin, crd_resource};
use crate::api::{Kind, Object, ValuesKind, keys};
use crate::world::Crd;

/// The pause after a watch failed. Workers cannot go on without their watches, so it is short.
const RECONNECT: Duration = Duration::from_secs(2);
/// kubectl keeps a second copy of the whole object in this annotation.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

type Metadata = PartialObjectMeta<DynamicObject>;
type Events<K> = BoxStream<'static, Event<K>>;

/// Starts all watches and returns when the cache is complete.
pub(super) async fn start(context: &Arc<Context>, tasks: &mut JoinSet<()>) {
    let (loading, mut loaded) = mpsc::channel(1);
    let own = |kind: Kind| kind.resource(&context.settings.api_group);
    let mut watch = |resource, store: fn(&Cache, &str, Option<DynamicObject>)| {
        tasks.spawn(reflect(
            Arc::clone(context),
            resource,
            store,
            loading.clone(),
        ));
    };
    watch(own(Kind::Package), |cache, name, object| {
        cache.set_package(name, object.and_then(parse))
    });
    watch(own(Kind::PackageSource), |cache, name, object| {
        cache.set_source(name, object.and_then(parse))
    });
    watch(own(Kind::PackageRevision), |cache, name, object| {
        cache.set_revision(name, object.and_then(parse))
    });
    watch(builtin("apiregistration.k8s.io", "APIService"), store_api);
    tasks.spawn(reflect(
        Arc::clone(context),
        crd_resource(),
        store_crd,
        loading,
    ));
    for kind in [ValuesKind::Secret, ValuesKind::ConfigMap] {
        tasks.spawn(follow_documents(Arc::clone(context), kind));
    }
    loaded.recv().await;
}

/// The events of a watch that reconnects for ever.
pub(super) fn events<K>(
    client: &kube::Client,
    resource: ApiResource,
    config: watcher::Config,
) -> Events<K>
where
    K: Resource<DynamicType = ApiResource> + Clone + DeserializeOwned + Debug + Send + 'static,
{
    let stream = watcher::watcher(Api::all_with(client.clone(), &resource), config);
    let events = stream.filter_map(move |event| {
        let event = event
            .inspect_err(|error| log_failure(&resource.kind, error))
            .ok();
        async move {
            if event.is_none() {
                tokio::time::sleep(RECONNECT).await;
            }
            event
        }
    });
    events.boxed()
}

fn log_failure(kind: &str, error: &watcher::Error) {
    use watcher::Error::{InitialListFailed, WatchError, WatchFailed, WatchStartFailed};
    let error = match error {
        // The server has compacted its history; the watch lists again.
        WatchError(status) if status.code == 410 => return,
        WatchError(status)
        | InitialListFailed(kube::Error::Api(status))
        | WatchStartFailed(kube::Error::Api(status))
        | WatchFailed(kube::Error::Api(status)) => status.message.clone(),
        other => other.to_string(),
    };
    tracing::warn!(kind, error, "watch failed; will retry");
}

/// Passes every state of every object to `store`. Drops `loading` after the first full list.
async fn reflect<K>(
    context: Arc<Context>,
    resource: ApiResource,
    store: fn(&Cache, &str, Option<K>),
    loading: mpsc::Sender<()>,
) where
    K: Resource<DynamicType = ApiResource> + Clone + DeserializeOwned + Debug + Send + 'static,
{
    let mut loading = Some(loading);
    let mut events = events::<K>(&context.client, resource, watcher::Config::default());
    let mut known = BTreeSet::new();
    // Objects from before a new list. Those that it lacks were deleted in between.
    let mut unconfirmed = BTreeSet::new();
    while let Some(event) = events.next().await {
        match event {
            Event::Init => unconfirmed.append(&mut known),
            Event::InitApply(object) | Event::Apply(object) => {
                let name = object.name_any();
                store(&context.cache, &name, Some(object));
                known.insert(name);
            }
            Event::Delete(object) => {
                known.remove(&object.name_any());
                store(&context.cache, &object.name_any(), None);
            }
            Event::InitDone => {
                for name in std::mem::take(&mut unconfirmed).difference(&known) {
                    store(&context.cache, name, None);
                }
                loading.take();
            }
        }
    }
}

/// Converts one object at a time, so that an unreadable one does not stop the watch.
fn parse<Spec, Status>(object: DynamicObject) -> Option<Object<Spec, Status>>
where
    Object<Spec, Status>: DeserializeOwned,
{
    let DynamicObject {
        mut metadata,
        mut data,
        ..
    } = object;
    metadata.managed_fields = None;
    if let Some(annotations) = &mut metadata.annotations {
        annotations.remove(LAST_APPLIED);
    }
    data["metadata"] = json!({});
    match serde_json::from_value(data) {
        Ok(parsed) => Some(Object { metadata, ..parsed }),
        Err(error) => {
            tracing::error!(name = metadata.name, %error, "ignoring an object that does not match the operator's CRDs");
            None
        }
    }
}

/// Every served group version has an APIService `<version>.<group>`, also built-in and custom
/// ones. Watching those replaces polling the discovery documents.
fn store_api(cache: &Cache, name: &str, service: Option<DynamicObject>) {
    let available = service.is_some_and(|service| {
        let mut conditions = service.data["status"]["conditions"]
            .as_array()
            .into_iter()
            .flatten();
        conditions
            .any(|condition| condition["type"] == "Available" && condition["status"] == "True")
    });
    match name.split_once('.') {
        Some((version, "")) => cache.set_api(version, available),
        Some((version, group)) => cache.set_api(&format!("{group}/{version}"), available),
        None => {}
    }
}

fn store_crd(cache: &Cache, name: &str, crd: Option<Metadata>) {
    let crd = crd
        .filter(|crd| crd.metadata.deletion_timestamp.is_none())
        .map(|crd| {
            let annotation = |key| crd.annotations().get(key);
            let release = annotation("meta.helm.sh/release-namespace")
                .zip(annotation("meta.helm.sh/release-name"));
            Crd {
                resource_version: crd.resource_version().unwrap_or_default(),
                owner: annotation(keys::OWNED_BY).cloned(),
                release: release.map(|(namespace, name)| format!("{namespace}/{name}")),
            }
        });
    cache.set_crd(name, crd);
}

/// Tells workers when a Secret or ConfigMap with their values changes. Nothing is kept.
async fn follow_documents(context: Arc<Context>, kind: ValuesKind) {
    context.cache.documents_used.cancelled().await;
    let config = match kind {
        ValuesKind::Secret => watcher::Config::default().fields("type!=helm.sh/release.v1"),
        ValuesKind::ConfigMap => watcher::Config::default(),
    };
    let mut events = events::<Metadata>(&context.installer, super::values::resource(kind), config);
    while let Some(event) = events.next().await {
        match event {
            Event::Apply(object) | Event::Delete(object) => {
                let (namespace, name) = (object.namespace().unwrap_or_default(), object.name_any());
                context.cache.invalidate_documents(|d| {
                    d.kind == kind && d.namespace == namespace && d.name == name
                });
            }
            Event::InitDone => context
                .cache
                .invalidate_documents(|document| document.kind == kind),
            Event::Init | Event::InitApply(_) => {}
        }
    }
}
