//! The published index that a new one continues: `--merge`.
//!
//! Merging an older index would drop withdrawals and approvals. So the published index is checked
//! against the trust record, and then recorded.

use std::sync::Arc;

use kubepkg_core::error::{Classify, Kind};
use kubepkg_core::index::{Index, MAX_INDEX};
use kubepkg_core::time::Time;
use kubepkg_core::trust::{Anchor, Clock, Entry, Remembered, TrustError, update_records};
use kubepkg_remote::Client;
use kubepkg_remote::repository::{
    Accepted, Chain, LoadOptions, Location, RepositoryError, load_index, locate, trust_entries,
};

use crate::commands::search::{label, withdrawn};
use crate::error::CommandError;
use crate::flags::{Trust, repository_url, without_secrets};
use crate::printer::Printer;
use crate::state::State;

/// What there is to continue.
pub enum Base {
    /// Nothing yet.
    Missing,
    /// An index, whose signature was checked or not.
    Found {
        /// The index.
        index: Arc<Index>,
        /// Whether somebody trusted signed it.
        checked: bool,
    },
}

/// Fetches the index `text` names and judges it where keys are given or remembered. One that
/// has expired can be continued: that is how it gets a new expiry.
pub async fn load(
    client: &Client,
    text: &str,
    trust: &Trust,
    change_trust: bool,
    printer: &Printer,
) -> anyhow::Result<Base> {
    let url = match repository_url(text) {
        Ok(url) => url,
        Err(error) if error.kind() == Kind::NotFound => return Ok(Base::Missing),
        Err(error) => return Err(error.into()),
    };
    let text = &without_secrets(text);
    let bytes = match client.fetch(&url, MAX_INDEX).await {
        Ok(fetched) => fetched.bytes,
        Err(error) if error.kind() == Kind::NotFound => return Ok(Base::Missing),
        Err(error) => return Err(error.into()),
    };
    // until somebody is found to vouch for it, only when it was made is taken from it
    let unverified = Index::read(&bytes).map_err(|error| CommandError::of(&error).under(text))?;
    let state = &State::of_user(printer);
    let locations = locate(client, std::slice::from_ref(&url)).await?;
    let [location] = locations.as_slice() else {
        return Ok(Base::Missing);
    };
    let generated = unverified.generated;
    let accepted = update_records(state, |stored| async move {
        let is_known = stored.entry(&location.url).is_some();
        if trust.names_nobody() && !is_known {
            return anyhow::Ok((None, stored));
        }
        // A local path does not identify a repository, so no record is read or written for it.
        let is_recorded = is_known || location.url.scheme() != "file";
        let before = if is_recorded {
            state.check_writable()?;
            &stored
        } else {
            &Remembered::default()
        };
        let entries = trust_entries(
            &trust.given()?,
            std::slice::from_ref(location),
            before,
            change_trust,
        )?;
        let entry = &entries[0];
        let (accepted, after) = judge(client, location, entry, before, generated)
            .await
            .map_err(|error| with_publisher_hint(error, entry))?;
        Ok((Some(accepted), if is_recorded { after } else { stored }))
    });
    let Some(accepted) = accepted.await? else {
        return Ok(Base::Found {
            index: Arc::new(unverified),
            checked: false,
        });
    };
    // Merge the verified file, not the verdict's index: that omits versions that lack a
    // delegation's signatures, and they must stay published.
    let mut files = accepted.files.iter();
    let judged = files.find(|(path, _)| path == location.url.file_name());
    let Some((_, judged)) = judged else {
        return Ok(Base::Missing);
    };
    let index = Index::read_shared(judged.clone())?;
    for line in lost_withdrawals(&accepted.verdict.index, &index) {
        printer.warn(&format!(
            "{line} was seen withdrawn, and {text} does not say so: withdraw it again \
                 (kubepkg repo withdraw), or take that back (--lift)"
        ));
    }
    Ok(Base::Found {
        index: Arc::new(index),
        checked: !accepted.verdict.signed_by.is_empty(),
    })
}

/// The usual hints say "ask the publisher". Here the user is the publisher.
fn with_publisher_hint(error: RepositoryError, entry: &Entry) -> anyhow::Error {
    let (RepositoryError::Trust { source, .. }, Anchor::Root(_)) = (&error, &entry.anchor) else {
        return error.into();
    };
    let hint = match **source {
        TrustError::Untrusted { .. } | TrustError::TooFew { .. } => {
            "if the root names a new index key, check that this is the index you published, then \
             sign it first: kubepkg trust sign index.yaml --key NEW.key"
        }
        TrustError::RootUnsigned { .. } => {
            "check the root keys that you gave; sign a new root first: kubepkg trust sign \
             root.yaml --key ROOT.key"
        }
        TrustError::NoExpiry { .. } => {
            "merge it once with --public-key INDEX.pub in place of the root keys, and with \
             --expires 90d"
        }
        _ => return error.into(),
    };
    CommandError::of(&error).hint(hint).into()
}

/// Returns the accepted index and the new records. An expired index is judged as of its creation
/// and is not recorded. A rollback is always refused.
async fn judge(
    client: &Client,
    location: &Location,
    entry: &Entry,
    before: &Remembered,
    generated: Option<Time>,
) -> Result<(Accepted, Remembered), RepositoryError> {
    let options = LoadOptions {
        chain: Chain::New,
        tables: None,
    };
    let clock = before.clock(Time::now());
    match load_index(client, location, entry, before, clock, options).await {
        Ok(accepted) => {
            let mut after = before.clone();
            after.accept(entry, &accepted.verdict);
            Ok((accepted, after))
        }
        Err(RepositoryError::Trust { .. }) => {
            let as_generated = Clock {
                as_of: generated,
                ..clock
            };
            let accepted =
                load_index(client, location, entry, before, as_generated, options).await?;
            Ok((accepted, before.clone()))
        }
        Err(error) => Err(error),
    }
}

/// The versions that `judged` knows as withdrawn, from memory, and the file itself does not.
fn lost_withdrawals(judged: &Index, file: &Index) -> Vec<String> {
    let mut lines = Vec::new();
    for (name, package) in &judged.packages {
        let listed = file.packages.get(name);
        for version in &package.versions {
            let is_marked = listed.is_some_and(|listed| {
                let mut same = listed.versions.iter();
                same.any(|one| {
                    (&one.version, one.build) == (&version.version, version.build)
                        && withdrawn(one).is_some()
                })
            });
            if withdrawn(version).is_some() && !is_marked {
                lines.push(format!("{name} {}", label(version)));
            }
        }
    }
    lines
}
