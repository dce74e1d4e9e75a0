//! Tags that spell a digest: `sha256-<hex>`, bare or with one of cosign's suffixes.
//!
//! The form alone does not say what such a tag is. Clients keep the referrers of a manifest under
//! it (OCI distribution specification, "Referrers Tag Schema"), but mirroring tools also use it
//! for the image itself. What the tag points at decides.

use std::fmt;
use std::ops::RangeInclusive;

use super::{Algorithm, Digest};
use crate::descriptor::media_type::is_index;
use crate::manifest::Manifest;

/// The tag schema cuts a hash to 64 hex digits.
const PREFIX_BYTES: usize = 32;

/// No suffix for the referrers list; cosign's for signatures, attestations and SBOMs.
const SUFFIXES: [&str; 4] = ["", ".sig", ".att", ".sbom"];

/// A tag that spells the digest of a manifest, its subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DigestTag {
    algorithm: Algorithm,
    prefix: [u8; PREFIX_BYTES],
    suffix: &'static str,
}

impl DigestTag {
    /// Parses `tag`. Returns `None` for a tag of any other form.
    pub fn parse(tag: &str) -> Option<DigestTag> {
        let (algorithm, rest) = tag.split_once('-')?;
        let (digits, suffix) = rest.split_at_checked(2 * PREFIX_BYTES)?;
        if digits.bytes().any(|digit| digit.is_ascii_uppercase()) {
            return None;
        }
        let mut prefix = [0; PREFIX_BYTES];
        hex::decode_to_slice(digits, &mut prefix).ok()?;
        Some(DigestTag {
            algorithm: algorithm.parse().ok()?,
            prefix,
            suffix: SUFFIXES.into_iter().find(|known| *known == suffix)?,
        })
    }

    /// The bare tag, under which clients list the referrers of `subject`.
    pub fn referrers(subject: &Digest) -> DigestTag {
        DigestTag {
            algorithm: subject.algorithm,
            prefix: std::array::from_fn(|at| subject.bytes[at]),
            suffix: "",
        }
    }

    /// All tags of `subject`: the bare one, then `.sig`, `.att` and `.sbom`.
    pub fn all(subject: &Digest) -> [DigestTag; 4] {
        SUFFIXES.map(|suffix| DigestTag {
            suffix,
            ..DigestTag::referrers(subject)
        })
    }

    /// Whether the tag has one of cosign's suffixes.
    pub fn is_cosign(&self) -> bool {
        !self.suffix.is_empty()
    }

    /// Whether `digest` is the digest that the tag spells.
    pub fn spells(&self, digest: &Digest) -> bool {
        self.subjects().contains(digest)
    }

    /// Whether `target`, the manifest under this tag, is a referrers list or a cosign artifact of
    /// the subject. If not, this is an ordinary tag.
    pub fn is_attachment(&self, target: &Digest, media_type: &str) -> bool {
        !self.spells(target) && (self.is_cosign() || is_index(media_type))
    }

    /// [`Self::is_attachment`] for callers that have the manifest. It also recognizes an index
    /// that wraps the subject, which some tools write when they copy a single-platform image.
    pub fn is_attached_manifest(&self, target: &Digest, manifest: &Manifest) -> bool {
        let mut children = manifest.children().iter();
        self.is_attachment(target, &manifest.media_type)
            && !children.any(|child| self.spells(&child.digest))
    }

    /// The digests that the tag can spell: it holds only half of a SHA-512 hash.
    pub(crate) fn subjects(&self) -> RangeInclusive<Digest> {
        let first = Digest::from_bytes(self.algorithm, &self.prefix);
        let mut last = first;
        last.bytes[PREFIX_BYTES..self.algorithm.hash_len()].fill(u8::MAX);
        first..=last
    }
}

impl fmt::Display for DigestTag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let digits = hex::encode(self.prefix);
        write!(f, "{}-{digits}{}", self.algorithm.as_str(), self.suffix)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::descriptor::media_type::{OCI_INDEX, OCI_MANIFEST};
    use crate::name::Tag;

    fn subjects() -> [Digest; 2] {
        [Algorithm::Sha256, Algorithm::Sha512].map(|algorithm| Digest::of(algorithm, "subject"))
    }

    #[test]
    fn tags_are_legal_and_parse_back() {
        for subject in subjects() {
            for tag in DigestTag::all(&subject) {
                let text: Tag = tag.to_string().parse().unwrap();
                assert_eq!(DigestTag::parse(text.as_str()), Some(tag));
                assert!(tag.spells(&subject));
                assert!(!tag.spells(&Digest::of(subject.algorithm(), "other")));
            }
        }
    }

    #[test]
    fn similar_tags_are_not_digest_tags() {
        let digits = "a".repeat(64);
        for tag in [
            "sha256-abc".to_owned(),
            format!("sha256-{digits}.backup"),
            format!("sha256-{digits}a"),
            format!("sha256-{}", digits.to_uppercase()),
            format!("build-{digits}"),
        ] {
            assert_eq!(DigestTag::parse(&tag), None, "{tag}");
        }
    }

    #[test]
    fn the_target_decides_whether_a_tag_is_an_attachment() {
        let other = Digest::sha256("other");
        for subject in subjects() {
            for tag in DigestTag::all(&subject) {
                assert!(!tag.is_attachment(&subject, OCI_INDEX));
                assert!(!tag.is_attachment(&subject, OCI_MANIFEST));
                assert!(tag.is_attachment(&other, OCI_INDEX));
                assert_eq!(tag.is_attachment(&other, OCI_MANIFEST), tag.is_cosign());
            }
        }
    }
}
