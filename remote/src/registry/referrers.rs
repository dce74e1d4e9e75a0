//! What is attached to a manifest: signatures, attestations, lists of contents.
//!
//! Three ways are in use and all are looked at: the referrers API and, for registries
//! without it, an index under the tag `sha256-<hex>` (distribution specification, "Listing
//! Referrers" and "Referrers Tag Schema"), and cosign's tags `sha256-<hex>.sig`, `.att` and
//! `.sbom`. An image without its signatures is refused by the clusters that ask for them,
//! so a look-up that fails is an error; only a clear "not there" means none.

mod api;

use std::collections::BTreeSet;

use futures_util::future::try_join_all;
use kubepkg_core::descriptor::media_type;
use kubepkg_core::digest::DigestTag;
use kubepkg_core::manifest::Manifest;
use kubepkg_core::name::Tag;
use kubepkg_core::{Descriptor, Digest, Reference};

use super::Registry;
use super::endpoint::{Endpoint, Purpose};
use crate::error::{Fault, RemoteError};

/// Most referrers of one subject that are listed; more is an error, since a list cut short
/// looks like a complete one.
pub const MAX_REFERRERS: usize = 1_000;

/// A manifest that is about another one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Referrer {
    /// Its manifest.
    pub manifest: Descriptor,
    /// The tag by which clients look for it, where it has one of its own (cosign).
    pub tag: Option<Tag>,
}

impl Registry {
    /// What is attached to `subject` in the repository of `reference`: first what has
    /// `subject` as its subject, in the registry's order, then cosign's tags. No manifest
    /// twice.
    ///
    /// If host settings name several servers, all are asked, the registry itself first: a mirror
    /// may lack a signature, or be the only server that has the image.
    ///
    /// # Errors
    /// When no server that has `subject` gives a complete answer, or the registry itself has it
    /// and refuses a look-up.
    pub async fn referrers(
        &self,
        reference: &Reference,
        subject: &Digest,
    ) -> Result<Vec<Referrer>, RemoteError> {
        let mut servers = self.routes().of(reference, Purpose::Resolve)?;
        servers.sort_by_key(|at| !at.primary);
        let found = match servers.as_slice() {
            [only] => self.referrers_at(only, reference, subject).await?,
            several => Box::pin(self.referrers_at_all(several, reference, subject)).await?,
        };
        Ok(without_duplicates(found))
    }

    async fn referrers_at_all(
        &self,
        servers: &[Endpoint],
        reference: &Reference,
        subject: &Digest,
    ) -> Result<Vec<Referrer>, RemoteError> {
        let image = reference.at(*subject);
        let mut found = Vec::new();
        let (mut answered, mut failed) = (Vec::new(), Vec::new());
        for at in servers {
            if answered
                .iter()
                .any(|other: &&Endpoint| other.is_same_server(at))
            {
                continue;
            }
            if !self.reaches(at).await {
                failed.push(at);
                continue;
            }
            match self.referrers_at(at, reference, subject).await {
                Ok(referrers) => {
                    found.extend(referrers);
                    answered.push(at);
                }
                Err(error) => {
                    if error.fault().is_passing() {
                        self.inner.access.shunned.add(&at.host);
                    } else if at.primary && self.resolve_at(at, &image).await.is_ok() {
                        return Err(error);
                    }
                    tracing::info!(%error, "failed to list referrers; asking the other servers");
                    failed.push(at);
                }
            }
        }
        if failed.is_empty() || !found.is_empty() {
            return Ok(found);
        }
        // An empty answer counts only from a server that has the image.
        for at in answered {
            if self.resolve_at(at, &image).await.is_ok() {
                return Ok(found);
            }
        }
        self.retry_referrers(&failed, reference, subject).await
    }

    /// Asks the servers that failed or were skipped, with all retries, until one has the image.
    async fn retry_referrers(
        &self,
        servers: &[&Endpoint],
        reference: &Reference,
        subject: &Digest,
    ) -> Result<Vec<Referrer>, RemoteError> {
        let image = reference.at(*subject);
        let mut failure = None;
        // Mirrors first: the registry has had its retries.
        for &at in servers.iter().rev() {
            let mut at = at.clone();
            at.primary = true;
            match self.referrers_at(&at, reference, subject).await {
                Ok(found) if found.is_empty() && self.resolve_at(&at, &image).await.is_err() => {}
                Ok(found) => return Ok(found),
                Err(error) => failure = Some(error),
            }
        }
        failure.map_or(Ok(Vec::new()), Err)
    }

    async fn referrers_at(
        &self,
        at: &Endpoint,
        reference: &Reference,
        subject: &Digest,
    ) -> Result<Vec<Referrer>, RemoteError> {
        let [list, cosign @ ..] = DigestTag::all(subject);
        let (api, index, tagged) = tokio::try_join!(
            self.by_api(at, reference, subject),
            self.by_referrers_tag(at, reference, list),
            try_join_all(cosign.map(|tag| self.by_cosign_tag(at, reference, tag))),
        )?;
        let listed = api.into_iter().chain(index);
        let listed = listed.map(|manifest| Referrer {
            manifest,
            tag: None,
        });
        Ok(listed.chain(tagged.into_iter().flatten()).collect())
    }

    async fn by_referrers_tag(
        &self,
        at: &Endpoint,
        reference: &Reference,
        tag: DigestTag,
    ) -> Result<Vec<Descriptor>, RemoteError> {
        let Some(reference) = with_tag(reference, &tag) else {
            return Ok(Vec::new());
        };
        let raw = match self.manifest_at(at, &reference).await {
            Ok(raw) if media_type::is_index(&raw.media_type) => raw,
            Err(error) if !error.is_not_found() => return Err(error),
            _ => return Ok(Vec::new()),
        };
        let wrong = |fault| RemoteError::new(reference.to_string(), fault);
        let index = Manifest::parse(&raw.bytes, Some(&raw.media_type))
            .map_err(|e| wrong(Fault::Manifest(e)))?;
        // GitLab answers this tag with the subject itself, and mirroring tools push it there.
        if !tag.is_attached_manifest(&raw.digest, &index) {
            return Ok(Vec::new());
        }
        if index.children().len() > MAX_REFERRERS {
            let why = format!("more than {MAX_REFERRERS} referrers");
            return Err(wrong(Fault::Shape(why)));
        }
        Ok(index.children().to_vec())
    }

    async fn by_cosign_tag(
        &self,
        at: &Endpoint,
        reference: &Reference,
        tag: DigestTag,
    ) -> Result<Option<Referrer>, RemoteError> {
        let Some(reference) = with_tag(reference, &tag) else {
            return Ok(None);
        };
        match self.resolve_at(at, &reference).await {
            Ok(manifest) if tag.is_attachment(&manifest.digest, &manifest.media_type) => {
                let tag = reference.tag().cloned();
                Ok(Some(Referrer { manifest, tag }))
            }
            Err(error) if !error.is_not_found() => Err(error),
            _ => Ok(None),
        }
    }
}

fn with_tag(reference: &Reference, tag: &DigestTag) -> Option<Reference> {
    tag.to_string()
        .parse()
        .ok()
        .map(|tag| reference.tagged(tag))
}

/// Keeps the first manifest of each tag, and each listed manifest once unless it has a tag.
fn without_duplicates(found: Vec<Referrer>) -> Vec<Referrer> {
    let (mut tagged, mut listed): (Vec<_>, Vec<_>) = found
        .into_iter()
        .partition(|referrer| referrer.tag.is_some());
    let mut tags = BTreeSet::new();
    tagged.retain(|referrer| tags.insert(referrer.tag.clone()));
    let mut digests: BTreeSet<Digest> = tagged.iter().map(|r| r.manifest.digest).collect();
    listed.retain(|referrer| digests.insert(referrer.manifest.digest));
    listed.extend(tagged);
    listed
}
