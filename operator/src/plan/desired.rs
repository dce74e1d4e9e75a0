//! The desired state: what a Package, its source and its values add up to.

use std::collections::BTreeMap;

use jiff::SignedDuration;
use kubepkg_core::Digest;
use kubepkg_core::api::Component;
use serde_json::json;

use super::values::{self, RevisionValues};
use super::{Report, source};
use crate::api::{
    ComponentSettings, Package, PackageRevisionSpec, PackageSourceSpec, RevisionComponent, keys,
};
use crate::world::World;

pub(super) const DEFAULT_TIMEOUT: SignedDuration = SignedDuration::from_mins(10);
/// Helm's limit.
const MAX_RELEASE_NAME: usize = 53;
/// Kubernetes' limit.
const MAX_NAMESPACE: usize = 63;

pub(super) struct Desired {
    /// A revision without its place in the history, and with all hooks.
    pub spec: PackageRevisionSpec,
    pub values: RevisionValues,
}

pub(super) fn desired(world: &World) -> Result<Desired, Report> {
    let package = &world.package;
    values::check_agreement(world)?;
    let variant = values::variant(world);
    let source = source::select(package, world.source.as_deref(), variant)?;
    timeout(package)?;

    let mut desired = components(world, &source).map_err(Report::invalid)?;
    let PackageRevisionSpec {
        hooks, components, ..
    } = &desired.spec;
    // Only inputs count. Neither another mirror nor a new operator may upgrade packages.
    let inputs = json!([source, hooks, components, package.annotation(keys::RETRY)]);
    desired.spec = PackageRevisionSpec {
        package: package.name().to_owned(),
        version: source.version.clone(),
        variant: variant.to_owned(),
        inherited_variant: values::inherited_variant(world)
            .unwrap_or_default()
            .to_owned(),
        rollback_safe: source
            .rollback
            .as_ref()
            .is_some_and(|rollback| rollback.safe),
        desired_digest: Digest::sha256(inputs.to_string()).to_string(),
        package_generation: package.generation(),
        source,
        ..desired.spec
    };
    Ok(desired)
}

/// How long each component may take to be applied and become ready.
pub(super) fn timeout(package: &Package) -> Result<SignedDuration, Report> {
    let text = &package.spec.upgrade.timeout;
    if text.is_empty() {
        return Ok(DEFAULT_TIMEOUT);
    }
    let parsed = text
        .parse::<kube::core::Duration>()
        .ok()
        .filter(|duration| !duration.is_negative());
    let parsed = parsed.and_then(|duration| std::time::Duration::from(duration).try_into().ok());
    parsed.ok_or_else(|| {
        Report::invalid(format!(
            "spec.upgrade.timeout {text} is not a duration like 90s or 1h30m"
        ))
    })
}

fn components(world: &World, source: &PackageSourceSpec) -> Result<Desired, String> {
    let mut spec = PackageRevisionSpec::default();
    let mut all_values = RevisionValues::new();
    let mut locations = BTreeMap::new();
    let defaults = ComponentSettings::default();
    let ordered = source.variants.first().map(source::ordered).transpose()?;
    for definition in ordered.into_iter().flatten() {
        let name = &definition.name;
        let settings = world.package.spec.components.get(name).unwrap_or(&defaults);
        if settings.enabled == Some(false) {
            continue;
        }
        let in_component = |problem| format!("component {name}: {problem}");
        let values = values::layered(world, name, settings).map_err(in_component)?;
        let component = RevisionComponent {
            chart_digest: pin(source, definition).unwrap_or_default().to_owned(),
            values_digest: values.digest(&world.policy.digest_key),
            ..placed(definition, settings).map_err(in_component)?
        };
        if let Some(other) = locations.insert(component.location(), name) {
            return Err(format!(
                "components {other} and {name} both use the release {}",
                component.location()
            ));
        }
        all_values.insert(name.clone(), values);
        if source::is_hook(definition) {
            spec.hooks.push(component);
        } else {
            spec.components.push(component);
        }
    }
    Ok(Desired {
        spec,
        values: all_values,
    })
}

fn pin<'s>(source: &'s PackageSourceSpec, component: &'s Component) -> Option<&'s str> {
    match &component.chart {
        Some(chart) => Some(&chart.digest),
        None => Some(source.tree()?.rsplit_once('@')?.1),
    }
}

/// Decides the namespace and name of a component's release.
fn placed(
    component: &Component,
    settings: &ComponentSettings,
) -> Result<RevisionComponent, String> {
    let name = &component.name;
    let install = component.install.clone().unwrap_or_default();
    let first = |choices: [&String; 2]| choices.into_iter().find(|text| !text.is_empty()).cloned();
    let release_name =
        first([&settings.release_name, &install.release_name]).unwrap_or_else(|| name.clone());
    let namespace = first([&settings.namespace, &install.namespace]).ok_or_else(|| {
        format!("no namespace; set install.namespace in the PackageSource or spec.components.{name}.namespace")
    })?;
    let invalid = |what: &str, text: &str, limit: usize| {
        Err(format!(
            "invalid {what} \"{text}\": use at most {limit} lower-case letters, digits and inner hyphens"
        ))
    };
    if namespace.len() > MAX_NAMESPACE || !is_dns_label(&namespace) {
        return invalid("namespace", &namespace, MAX_NAMESPACE);
    }
    if release_name.len() > MAX_RELEASE_NAME || !release_name.split('.').all(is_dns_label) {
        return invalid("release name", &release_name, MAX_RELEASE_NAME);
    }
    Ok(RevisionComponent {
        name: name.clone(),
        release_name,
        namespace,
        depends_on: install.depends_on,
        ..RevisionComponent::default()
    })
}

fn is_dns_label(text: &str) -> bool {
    !text.is_empty()
        && text.trim_matches('-') == text
        && text
            .bytes()
            .all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
}
