//! The controller of the OperatorConfig.

use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use jiff::Timestamp;
use kube::core::DynamicObject;
use kube::runtime::watcher::{self, Event};
use serde_json::json;

use super::{Context, Error, watches};
use crate::api::{
    CONFIG_NAME, Condition, Kind, MAX_MESSAGE, OperatorConfig, READY, Reason, bounded,
};

/// The Secrets of a configuration are not watched, so an unusable one is checked at this interval.
const RECHECK: Duration = Duration::from_secs(10);

/// Applies the configuration, or the defaults if there is none. Returns whether it is usable.
pub(super) async fn load(context: &Context) -> Result<bool, Error> {
    let configs = context.collection(Kind::OperatorConfig);
    let config: Option<OperatorConfig> = configs
        .get(CONFIG_NAME)
        .await?
        .map(serde_json::from_value)
        .transpose()
        .map_err(|error| {
            Error::Internal(format!("cannot read OperatorConfig {CONFIG_NAME}: {error}"))
        })?;
    let Some(config) = config else {
        context.charts.configure(&Default::default()).await?;
        return Ok(true);
    };
    let result = context.charts.configure(&config.spec).await;
    let (status, reason, message) = match &result {
        Ok(()) => (
            "True",
            Reason::ReconciliationSucceeded,
            "the settings are in use".to_owned(),
        ),
        Err(error) => ("False", Reason::InvalidConfiguration, error.to_string()),
    };
    let ready = Condition {
        r#type: READY.to_owned(),
        status: status.to_owned(),
        reason: reason.to_string(),
        message: bounded(&message, MAX_MESSAGE),
        observed_generation: config.generation(),
        ..Condition::default()
    };
    let conditions = [ready.dated(&config.status.conditions, Timestamp::now())];
    if config.status.conditions != conditions {
        let version = config.metadata.resource_version.as_deref();
        match configs
            .set_status(CONFIG_NAME, version, json!({"conditions": conditions}))
            .await
        {
            Err(error) if !error.is_conflict() && !error.is_not_found() => return Err(error),
            _ => {}
        }
    }
    Ok(result.is_ok())
}

/// Loads the configuration again whenever it changes.
pub(super) async fn follow(context: Arc<Context>) {
    let resource = Kind::OperatorConfig.resource(&context.settings.api_group);
    let mut events =
        watches::events::<DynamicObject>(&context.client, resource, watcher::Config::default());
    let mut usable = true;
    loop {
        tokio::select! {
            event = events.next() => match event {
                None => return,
                Some(Event::Init | Event::InitApply(_)) => continue,
                Some(_) => {}
            },
            () = tokio::time::sleep(RECHECK), if !usable => {}
        }
        usable = load(&context).await.unwrap_or_else(|error| {
            tracing::warn!(%error, "failed to load the OperatorConfig; will retry");
            false
        });
    }
}
