//! Helm values and variants: their layers, and what requiring packages contribute.

use std::collections::BTreeMap;

use hmac::{Hmac, KeyInit as _, Mac as _};
use kubepkg_core::Digest;
use kubepkg_core::api::Requirement;
use kubepkg_core::resolve::state::DEFAULT_VARIANT;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use sha2::Sha256;

use super::Report;
use crate::api::{ComponentSettings, Reason};
use crate::world::{DocumentRef, World};

/// The values of a revision by component name.
pub(crate) type RevisionValues = BTreeMap<String, Values>;

/// The values of one component. There is no `Debug`, because they may be secret.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Values {
    /// The lowest layer. It stays apart because a chart's schema may forbid some of its keys.
    pub platform: Map<String, Value>,
    /// All other layers, merged.
    pub package: Map<String, Value>,
    /// The layers that anyone who can read Packages can see.
    pub public: Map<String, Value>,
}

impl Values {
    /// A keyed digest; empty when there are no values.
    pub fn digest(&self, key: &[u8; 32]) -> String {
        if self.platform.is_empty() && self.package.is_empty() {
            return String::new();
        }
        // HMAC pads its key with zeros to one block.
        let mut block = [0; 64];
        block[..key.len()].copy_from_slice(key);
        let mut mac = Hmac::<Sha256>::new(&block.into());
        mac.update(json!([self.platform, self.package]).to_string().as_bytes());
        format!("sha256:{}", hex::encode(mac.finalize().into_bytes()))
    }

    pub fn add_public(&mut self, layer: &Value) {
        merge(&mut self.package, layer);
        merge(&mut self.public, layer);
    }
}

/// Merges objects key by key; anything else replaces what was there. Nulls are kept, because
/// Helm uses them to remove a chart's defaults.
pub(crate) fn merge(base: &mut Map<String, Value>, layer: &Value) {
    for (key, value) in layer.as_object().into_iter().flatten() {
        match base.get_mut(key) {
            Some(Value::Object(inner)) if value.is_object() => merge(inner, value),
            _ => {
                base.insert(key.clone(), value.clone());
            }
        }
    }
}

/// Layers the values of a component: platform, requiring packages, `valuesFrom`, Package.
pub(super) fn layered(
    world: &World,
    component: &str,
    settings: &ComponentSettings,
) -> Result<Values, String> {
    let mut values = Values::default();
    if let Some(platform) = world.platform_values() {
        merge(&mut values.platform, document(world, platform, false)?);
    }
    for (from, requirement) in requirers(world) {
        if let Some(passed) = requirement.values.get(component) {
            values.add_public(object(passed, &format!("the values that {from} passes"))?);
        }
    }
    for from in &settings.values_from {
        merge(
            &mut values.package,
            document(world, &from.into(), from.optional)?,
        );
    }
    if let Some(own) = &settings.values {
        values.add_public(object(own, "values")?);
    }
    Ok(values)
}

fn document<'w>(world: &'w World, from: &DocumentRef, optional: bool) -> Result<&'w Value, String> {
    match world.documents.get(from) {
        Some(Ok(value)) => object(value, &from.to_string()),
        Some(Err(problem)) => Err(format!("{from} {problem}")),
        None if optional => Ok(&Value::Null),
        None => Err(format!("{from} does not exist; create it")),
    }
}

fn object<'v>(value: &'v Value, what: &str) -> Result<&'v Value, String> {
    match value {
        Value::Object(_) | Value::Null => Ok(value),
        _ => Err(format!("{what} must be a map of Helm values")),
    }
}

/// The requirements on this package, each with the package that has it.
fn requirers(world: &World) -> impl Iterator<Item = (&str, &Requirement)> {
    let all = world
        .peers
        .iter()
        .flat_map(|peer| peer.requires.iter().map(|r| (peer.name(), r)));
    all.filter(|(_, requirement)| requirement.package == world.name())
}

/// The Package's own variant, else the one that requiring packages ask for.
pub(super) fn variant(world: &World) -> &str {
    match world.package.spec.variant.as_str() {
        "" => inherited_variant(world).unwrap_or(DEFAULT_VARIANT),
        own => own,
    }
}

/// The variant that requiring packages ask for, or last asked for. Falling back to the default
/// when a meta package is deleted would uninstall components of its members.
pub(super) fn inherited_variant(world: &World) -> Option<&str> {
    let asked = requirers(world).map(|(_, requirement)| requirement.variant.as_str());
    let earlier = world
        .newest()
        .filter(|_| world.package.spec.variant.is_empty());
    asked
        .chain(earlier.map(|revision| revision.spec.inherited_variant.as_str()))
        .find(|name| !name.is_empty())
}

/// The digest of the values that `requirements` pass to `package`, if they pass any.
pub(super) fn passed_digest(requirements: &[Requirement], package: &str) -> Option<String> {
    let passing = requirements
        .iter()
        .filter(|r| r.package == package && !r.values.is_empty());
    let passed: Vec<_> = passing.map(|requirement| &requirement.values).collect();
    (!passed.is_empty()).then(|| Digest::sha256(json!(passed).to_string()).to_string())
}

/// Fails if two requiring packages disagree. The message names keys, never values.
pub(super) fn check_agreement(world: &World) -> Result<(), Report> {
    let shaping: Vec<_> = requirers(world)
        .filter(|(_, r)| !r.variant.is_empty() || !r.values.is_empty())
        .collect();
    for (index, (first, a)) in shaping.iter().enumerate() {
        for (second, b) in &shaping[index + 1..] {
            let message =
                if !a.variant.is_empty() && !b.variant.is_empty() && a.variant != b.variant {
                    format!(
                        "{first} requires variant {} and {second} requires variant {}",
                        a.variant, b.variant
                    )
                } else if let Some(path) = disagreement(&json!(a.values), &json!(b.values)) {
                    format!(
                        "{first} and {second} pass different values for {}",
                        path.join(".")
                    )
                } else {
                    continue;
                };
            let message = format!("{message}; change or remove one of these packages");
            return Err(Report::new(Reason::ConflictingRequirements, message));
        }
    }
    Ok(())
}

/// The path of the first key that both set to different values.
fn disagreement(a: &Value, b: &Value) -> Option<Vec<String>> {
    let (Value::Object(a), Value::Object(b)) = (a, b) else {
        return (a != b).then(Vec::new);
    };
    a.iter().find_map(|(key, value)| {
        let mut path = disagreement(value, b.get(key)?)?;
        path.insert(0, key.clone());
        Some(path)
    })
}
