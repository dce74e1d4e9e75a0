//! Decides which of several images with one tag keeps the tag.

use std::collections::BTreeMap;

use kubepkg_core::digest::Digest;
use kubepkg_core::name::PackageName;
use kubepkg_core::reference::Reference;

use crate::CreateError;
use crate::images::{Images, Origin, Selected};

/// Marks the images that lose their tag. The highest [`Origin`] wins. Among equals `decisions`
/// (tag to digest) must name the winner.
pub fn decide(
    images: &mut Images,
    decisions: &BTreeMap<Reference, Digest>,
) -> Result<(), CreateError> {
    let mut by_tag: BTreeMap<Reference, Vec<(&Reference, &mut Selected)>> = BTreeMap::new();
    for (image, selected) in images {
        if let Some(tag) = image.tag() {
            let rivals = by_tag.entry(image.tagged(tag.clone())).or_default();
            rivals.push((image, selected));
        }
    }
    for rivals in by_tag.values_mut() {
        let first = rivals.iter().map(|(_, selected)| selected.origin).max();
        for (_, selected) in rivals.iter_mut() {
            selected.untagged = Some(selected.origin) < first;
        }
        rivals.retain(|(_, selected)| !selected.untagged);
    }
    for (tag, digest) in decisions {
        let gets_it = |image: &Reference| image.digest() == Some(digest);
        let rivals = by_tag.get_mut(tag).map_or(&mut [][..], Vec::as_mut_slice);
        if rivals.len() < 2 || !rivals.iter().any(|(image, _)| gets_it(image)) {
            return Err(CreateError::NeedlessTag(Box::new(tag.clone())));
        }
        for (image, selected) in rivals {
            selected.untagged = !gets_it(image);
        }
    }
    for (tag, rivals) in &by_tag {
        if let ([(first, a), (second, b), ..], None) = (rivals.as_slice(), decisions.get(tag)) {
            return Err(CreateError::TagTwice {
                tag: Box::new(tag.clone()),
                first: named_by(first, a),
                second: named_by(second, b),
            });
        }
    }
    Ok(())
}

fn named_by(image: &Reference, selected: &Selected) -> String {
    let mut names: Vec<&str> = selected.packages().map(PackageName::as_str).collect();
    if names.is_empty() {
        names.push("asked for beside packages");
    }
    let digest = image.digest().map(ToString::to_string).unwrap_or_default();
    let by_tag = !selected.pinned && selected.origin == Origin::Package;
    let how = if by_tag { ", by tag only" } else { "" };
    format!("{digest} ({}{how})", names.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::images::Need;

    fn image(tag: &str, content: &str) -> Reference {
        format!("ghcr.io/a/b:{tag}@{}", Digest::sha256(content))
            .parse()
            .unwrap()
    }

    fn listed(package: &str, pinned: bool) -> Selected {
        Selected::listed(&[package.parse().unwrap()].into(), pinned)
    }

    /// Returns the images that lose `v1` if `x` and `y` both claim it.
    fn losers(
        x: &Selected,
        y: &Selected,
        winner: Option<&str>,
    ) -> Result<Vec<Reference>, CreateError> {
        let mut images = [
            (image("v1", "x"), x.clone()),
            (image("v1", "y"), y.clone()),
            (image("v2", "z"), y.clone()),
        ]
        .into();
        let decision =
            winner.map(|winner| ("ghcr.io/a/b:v1".parse().unwrap(), Digest::sha256(winner)));
        decide(&mut images, &decision.into_iter().collect())?;
        images.retain(|_, selected| selected.untagged);
        Ok(images.into_keys().collect())
    }

    #[test]
    fn equal_claims_to_a_tag_need_a_decision() {
        let named = Selected::new(Origin::Named, Need::Required);
        for (x, y, text) in [
            (listed("web", true), listed("db", true), "(web)"),
            (
                listed("web", true),
                listed("db", false),
                "(db, by tag only)",
            ),
            (named.clone(), named, "beside packages"),
        ] {
            let error = losers(&x, &y, None).unwrap_err().to_string();
            assert!(error.contains(text), "{error}");
            assert_eq!(losers(&x, &y, Some("x")).unwrap(), [image("v1", "y")]);
            assert_eq!(losers(&x, &y, Some("y")).unwrap(), [image("v1", "x")]);
            assert!(matches!(
                losers(&x, &y, Some("z")),
                Err(CreateError::NeedlessTag(_))
            ));
        }
    }

    #[test]
    fn an_image_that_a_package_lists_always_keeps_its_tag() {
        for origin in [Origin::Wanted, Origin::Named, Origin::Discovered] {
            let (x, y) = (listed("web", true), Selected::new(origin, Need::Required));
            assert_eq!(losers(&x, &y, None).unwrap(), [image("v1", "y")]);
            assert!(matches!(
                losers(&x, &y, Some("y")),
                Err(CreateError::NeedlessTag(_))
            ));
        }
    }
}
