//! `oci-layout` and `index.json`, computed from the head.

use std::collections::{BTreeMap, BTreeSet};

use super::error::FormatError;
use super::format::SPARSE_IMAGE_NAMES;
use super::head::{Head, HeadImage};
use super::json;
use crate::descriptor::{Descriptor, media_type};
use crate::location::mirror_chart;

/// Content of `oci-layout` (OCI image specification, "Image Layout").
pub(super) const OCI_LAYOUT: &[u8] = br#"{"imageLayoutVersion":"1.0.0"}"#;

/// Where skopeo, regctl and oras look a name up.
const REF_NAME: &str = "org.opencontainers.image.ref.name";

/// What containerd names an image by.
const IMAGE_NAME: &str = "io.containerd.image.name";

/// Place of a chart, a tree or an image in part; no tool takes it for the name of an image.
const REFERENCE: &str = "dev.kubepkg.reference";

/// Content of `index.json`.
pub(super) fn index(head: &Head) -> Result<Vec<u8>, FormatError> {
    let mut manifests = Vec::new();
    let name_sparse = head.requires(SPARSE_IMAGE_NAMES);
    manifests.extend(head.images.iter().map(|entry| image(entry, name_sparse)));
    for chart in &head.charts {
        let annotations = match mirror_chart(&chart.repository, &chart.name) {
            Ok(repository) => named(REFERENCE, format!("{repository}:{}", chart.tag())),
            // the head is still readable; who needs the place of this chart says that it has none
            Err(_) => BTreeMap::new(),
        };
        manifests.push(annotated(&chart.manifest, annotations));
    }
    for tree in &head.trees {
        let annotations = named(REFERENCE, tree.reference.to_string());
        manifests.push(annotated(&tree.manifest, annotations));
    }
    let mut listed = BTreeSet::new();
    for referrer in &head.referrers {
        if listed.insert(referrer.manifest.digest) {
            manifests.push(referrer.manifest.clone());
        }
    }
    // Entry by entry, with the keys in byte order: a JSON tree of all entries takes 2 kB for each.
    let mut out = br#"{"manifests":"#.to_vec();
    json::write_list(&manifests, &mut out)?;
    out.extend_from_slice(br#","mediaType":"#);
    json::write(&media_type::OCI_INDEX, &mut out)?;
    out.extend_from_slice(br#","schemaVersion":2}"#);
    Ok(out)
}

fn image(image: &HeadImage, name_sparse: bool) -> Descriptor {
    let reference = image.reference.to_string();
    // Runtimes try to unpack everything that has the name of an image.
    if image.file.is_some() || (image.sparse && !name_sparse) {
        return annotated(&image.manifest, named(REFERENCE, reference));
    }
    let mut annotations = named(REF_NAME, reference.clone());
    if image.sparse {
        annotations.insert(REFERENCE.to_owned(), reference);
    }
    if let Some(tag) = image.reference.tag().filter(|_| !image.untagged) {
        annotations.insert(
            IMAGE_NAME.to_owned(),
            format!("{}:{tag}", image.reference.repository()),
        );
    }
    annotated(&image.manifest, annotations)
}

fn named(key: &str, name: String) -> BTreeMap<String, String> {
    BTreeMap::from([(key.to_owned(), name)])
}

fn annotated(descriptor: &Descriptor, annotations: BTreeMap<String, String>) -> Descriptor {
    Descriptor {
        annotations,
        ..descriptor.clone()
    }
}
