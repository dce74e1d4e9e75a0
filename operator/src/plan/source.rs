//! Reading a PackageSource: version, variant, requirements and the order of components.

use std::collections::BTreeSet;

use kubepkg_core::api::{Component, Requirement, Variant};
use kubepkg_core::resolve::state::InstalledPackage;
use kubepkg_core::select::UNVERSIONED;
use kubepkg_core::version::{Constraint, Version};

use super::Report;
use crate::api::{Package, PackageSource, PackageSourceSpec, Reason};

/// Checks the source against the Package and returns the part of it that a revision keeps.
pub(crate) fn select(
    package: &Package,
    source: Option<&PackageSource>,
    variant: &str,
) -> Result<PackageSourceSpec, Report> {
    let Some(PackageSource { spec, .. }) = source else {
        let message = format!(
            "there is no PackageSource named {}; create it",
            package.name()
        );
        return Err(Report::new(Reason::PackageSourceNotFound, message));
    };
    let Some(variant) = spec.variant(variant) else {
        let names: Vec<_> = spec.variants.iter().map(|v| v.name.as_str()).collect();
        let message = format!(
            "the PackageSource has no variant {variant}; set spec.variant to one of [{}]",
            names.join(", ")
        );
        return Err(Report::new(Reason::VariantNotFound, message));
    };
    if spec
        .variants
        .iter()
        .filter(|v| v.name == variant.name)
        .count()
        > 1
    {
        return Err(Report::invalid(format!(
            "the PackageSource defines variant {} twice",
            variant.name
        )));
    }
    let version = if spec.version.is_empty() {
        UNVERSIONED
    } else {
        &spec.version
    };
    check_version(version, &package.spec.version)?;
    Ok(PackageSourceSpec {
        version: version.to_owned(),
        variants: vec![variant.clone()],
        permissions: None,
        images: Vec::new(),
        ..spec.clone()
    })
}

fn check_version(version: &str, wanted: &str) -> Result<(), Report> {
    Version::parse(version)
        .map_err(|error| Report::invalid(format!("spec.version of the PackageSource: {error}")))?;
    let constraint = Constraint::parse_optional(wanted)
        .map_err(|error| Report::invalid(format!("spec.version: {error}")))?;
    let offered = InstalledPackage {
        version: version.to_owned(),
        ..InstalledPackage::default()
    };
    if offered.meets(constraint.as_ref()) {
        return Ok(());
    }
    let message = format!(
        "the PackageSource has version {version}, which does not satisfy spec.version {wanted}; change one of them"
    );
    Err(Report::new(Reason::VersionMismatch, message))
}

/// The requirements of all variants in `spec`, except those that the Package ignores.
pub(crate) fn requirements(package: &Package, spec: &PackageSourceSpec) -> Vec<Requirement> {
    let any_version = |name: &String| Requirement {
        package: name.clone(),
        ..Requirement::default()
    };
    let ignored = &package.spec.ignore_dependencies;
    spec.variants
        .iter()
        .flat_map(|v| {
            v.depends_on
                .iter()
                .map(any_version)
                .chain(v.requires.iter().cloned())
        })
        .filter(|requirement| !ignored.iter().any(|name| name == subject(requirement)))
        .collect()
}

/// The package or capability that a requirement names.
pub(crate) fn subject(requirement: &Requirement) -> &str {
    if requirement.package.is_empty() {
        &requirement.capability
    } else {
        &requirement.package
    }
}

pub(super) fn is_hook(component: &Component) -> bool {
    component
        .install
        .as_ref()
        .is_some_and(|install| install.phase == "PreUpgrade")
}

pub(super) fn depends_on(component: &Component) -> &[String] {
    component
        .install
        .as_ref()
        .map_or(&[], |install| &install.depends_on)
}

/// The components in dependency order. Ties keep the order of the PackageSource.
pub(super) fn ordered(variant: &Variant) -> Result<Vec<&Component>, String> {
    check_names(variant)?;
    let mut waiting: Vec<&Component> = variant.components.iter().collect();
    let mut ordered = Vec::new();
    while !waiting.is_empty() {
        let is_waiting = |name: &String| waiting.iter().any(|c| c.name == *name);
        let Some(index) = waiting
            .iter()
            .position(|c| !depends_on(c).iter().any(is_waiting))
        else {
            let names: Vec<_> = waiting.iter().map(|c| c.name.as_str()).collect();
            return Err(format!(
                "dependsOn forms a cycle among the components {}",
                names.join(", ")
            ));
        };
        ordered.push(waiting.remove(index));
    }
    Ok(ordered)
}

fn check_names(variant: &Variant) -> Result<(), String> {
    let mut seen = BTreeSet::new();
    for component in &variant.components {
        let name = &component.name;
        if !seen.insert(name) {
            return Err(format!("the PackageSource defines component {name} twice"));
        }
        for needed in depends_on(component) {
            let problem = match variant.components.iter().find(|c| c.name == *needed) {
                None => "which is not a component of this variant",
                Some(other) if is_hook(other) => "but nothing may depend on a PreUpgrade hook",
                Some(_) => continue,
            };
            return Err(format!("component {name} depends on {needed}, {problem}"));
        }
    }
    Ok(())
}
