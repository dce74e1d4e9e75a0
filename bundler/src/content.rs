//! Looks up everything that a bundle carries, so that every blob's size and digest is known.

use std::sync::Arc;

use kubepkg_core::name::PackageName;
use kubepkg_remote::Client;

use crate::choose::{Chosen, pins};
use crate::collect::{Collected, Fetched, Item, Scope, collect};
use crate::discover::{ImageFinder, discover};
use crate::failures::Failures;
use crate::{CreateError, Options, images, tags};

/// Looks up the content of `packages` and the unpackaged content. Also returns the packages whose
/// charts were searched for images, and marks those that carry none.
///
/// Continues after a failure, so that the error names every item that failed.
pub async fn look_up(
    client: &Client,
    options: &Options,
    packages: &mut [Chosen],
    finder: Option<Arc<dyn ImageFinder>>,
) -> Result<(Collected, Vec<PackageName>), CreateError> {
    options.unpackaged.check()?;
    let pins = pins(packages, &options.no_images)?;
    let mut searched = Vec::from_iter(pins.without_images.iter().cloned());
    searched.retain(|name| !options.no_images.contains(name));
    if finder.is_none() && !searched.is_empty() {
        return Err(CreateError::NoImages(searched));
    }
    if !options.allow_unpinned_images && !pins.unpinned.is_empty() {
        return Err(CreateError::Unpinned(pins.unpinned.into_keys().collect()));
    }
    let mut scope = Scope {
        client,
        registry: client.registry(),
        platforms: &options.platforms,
        foreign_layers: options.foreign_layers,
        fetched: Fetched::new(),
    };
    let failures = Failures::default();
    let mut collected = Collected::default();

    let (to_render, others): (Vec<Item>, Vec<Item>) =
        Item::all_but_images(&pins, &options.unpackaged)
            .partition(|item| item.is_source_of(&searched));
    collect(&scope, to_render, options, &failures, &mut collected).await;
    let mut discovered = Vec::new();
    for package in packages.iter() {
        let name = &package.head.name;
        if let Some(finder) = &finder
            && searched.contains(name)
        {
            match discover(finder, &scope.registry, package, packages, &collected).await {
                Ok(found) => discovered.push((name.clone(), found)),
                Err(error) => failures.add(format!("package {name}"), error),
            }
        }
    }

    let selected = images::select(&pins, &discovered, &options.unpackaged);
    let mut resolved = images::resolve(&scope.registry, selected, options.jobs, &failures).await;
    let decided = tags::decide(&mut resolved.images, &options.tags);
    scope.fetched = resolved.fetched;
    let images = resolved
        .images
        .into_iter()
        .map(|(image, selected)| Item::Image(image, selected));
    collect(
        &scope,
        others.into_iter().chain(images),
        options,
        &failures,
        &mut collected,
    )
    .await;
    // Failures come first: a missing image can make a `--tag` look needless.
    failures.into_result().and(decided)?;

    collected.normalize();
    collected.notes.extend(resolved.warnings);
    if packages.is_empty() && collected.is_empty() {
        return Err(CreateError::NothingLeft(collected.notes));
    }
    for Chosen { head, .. } in packages {
        if searched.contains(&head.name) {
            head.no_images = !collected
                .images
                .iter()
                .any(|image| image.packages.contains(&head.name));
        }
    }
    Ok((collected, searched))
}
