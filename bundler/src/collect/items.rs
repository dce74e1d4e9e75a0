//! Looks up many images, charts, trees and files in parallel.

use std::collections::BTreeSet;
use std::fmt;

use futures_util::{StreamExt as _, stream};
use kubepkg_core::bundle::head::{Class, HeadImage, HeadTree, REFERRERS};
use kubepkg_core::name::PackageName;
use kubepkg_core::pins::{ChartPin, Pins};
use kubepkg_core::reference::Reference;

use super::{Collected, Scope, chart, file, graph, hole};
use crate::failures::Failures;
use crate::images::Selected;
use crate::unpackaged::{Chart, LooseFile, Unpackaged};
use crate::{CreateError, Options, blocking};

/// One thing to look up.
pub enum Item {
    Chart(ChartPin, BTreeSet<PackageName>),
    Tree(Reference, BTreeSet<PackageName>),
    Image(Reference, Selected),
    UnpackagedChart(Chart),
    File(LooseFile),
}

impl Item {
    /// Returns the charts, trees and files of a bundle.
    pub fn all_but_images(pins: &Pins, unpackaged: &Unpackaged) -> impl Iterator<Item = Item> {
        let charts = pins
            .charts
            .iter()
            .map(|(pin, by)| Item::Chart(pin.clone(), by.clone()));
        let trees = pins
            .trees
            .iter()
            .map(|(tree, by)| Item::Tree(tree.clone(), by.clone()));
        let further = unpackaged.further_charts(&pins.charts).cloned();
        let files = unpackaged.files.iter().cloned();
        charts
            .chain(trees)
            .chain(further.map(Item::UnpackagedChart))
            .chain(files.map(Item::File))
    }

    /// Whether this is a chart or tree of one of `packages`.
    pub fn is_source_of(&self, packages: &[PackageName]) -> bool {
        match self {
            Item::Chart(_, by) | Item::Tree(_, by) => by.iter().any(|name| packages.contains(name)),
            _ => false,
        }
    }

    fn server(&self) -> &str {
        match self {
            Item::Chart(ChartPin { repository, .. }, _)
            | Item::UnpackagedChart(Chart { repository, .. }) => repository.as_str(),
            Item::Tree(reference, _) | Item::Image(reference, _) => reference.host(),
            Item::File(_) => "",
        }
    }
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Item::Chart(pin, _) => write!(
                f,
                "chart {} {} of {}",
                pin.name, pin.version, pin.repository
            ),
            Item::UnpackagedChart(chart) => write!(
                f,
                "chart {} {} of {}",
                chart.name, chart.version, chart.repository
            ),
            Item::Tree(reference, _) | Item::Image(reference, _) => reference.fmt(f),
            Item::File(file) => file.path.display().fmt(f),
        }
    }
}

/// Adds each of `items` to `into`, or to `failures`.
pub async fn collect(
    scope: &Scope<'_>,
    items: impl IntoIterator<Item = Item>,
    options: &Options,
    failures: &Failures,
    into: &mut Collected,
) {
    let lookups = stream::iter(items).map(|item| async move {
        // Boxed, because every enclosing future would hold and move a copy of this large one.
        let lookup = Box::pin(async {
            let part = look_up(scope, &item).await?;
            check_referrers(part, options.allow_missing_referrers)
        });
        failures.attempt(item.server(), &item, lookup).await
    });
    let mut lookups = lookups.buffer_unordered(options.jobs);
    while let Some(part) = lookups.next().await {
        into.merge(part.unwrap_or_default());
    }
}

/// Missing referrers are an error unless they are allowed; then the head lists them.
fn check_referrers(mut part: Collected, allow_missing: bool) -> Result<Collected, CreateError> {
    for (of, error) in std::mem::take(&mut part.lacking) {
        if !allow_missing {
            let source = Box::new(error);
            return Err(CreateError::Referrers { of, source });
        }
        part.holes.push(hole(REFERRERS, of, &error));
    }
    Ok(part)
}

async fn look_up(scope: &Scope<'_>, item: &Item) -> Result<Collected, CreateError> {
    match item {
        Item::Chart(pin, by) => chart::pinned(scope, pin.clone(), by.clone()).await,
        Item::UnpackagedChart(chart) => chart::further(scope, chart.clone()).await,
        Item::File(file) => {
            let file = file.clone();
            blocking(move || file::collect(&file)).await
        }
        Item::Tree(reference, by) => {
            let mut part = Collected::default();
            let found = graph::collect(scope, reference, Class::Tree, &mut part).await?;
            part.trees.push(HeadTree {
                reference: reference.clone(),
                manifest: found.manifest,
                packages: by.iter().cloned().collect(),
            });
            Ok(part)
        }
        Item::Image(reference, selected) => {
            image(scope, reference, selected).await.or_else(|error| {
                Ok(Collected {
                    notes: vec![selected.need.leave_out(reference, error)?],
                    ..Collected::default()
                })
            })
        }
    }
}

async fn image(
    scope: &Scope<'_>,
    reference: &Reference,
    selected: &Selected,
) -> Result<Collected, CreateError> {
    let mut part = Collected::default();
    let found = graph::collect(scope, reference, Class::Layer, &mut part).await?;
    part.discovered = !selected.found_in.is_empty();
    part.images.push(HeadImage {
        reference: reference.clone(),
        manifest: found.manifest,
        platforms: found.platforms,
        file: None,
        sparse: found.sparse,
        packages: selected.packages().cloned().collect(),
        pinned: selected.pinned,
        untagged: selected.untagged,
    });
    Ok(part)
}
