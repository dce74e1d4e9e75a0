//! One bundle, from requests to a file under its name.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use kubepkg_core::bundle::head::HeadBlob;
use kubepkg_core::bundle::verify::{Closure, closure, outside, placements};
use kubepkg_core::bundle::{FormatError, Head, Layout, Signatures, write};
use kubepkg_core::descriptor::Platform;
use kubepkg_core::digest::Digest;
use kubepkg_core::keys::PrivateKey;
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::lock::Lock;
use kubepkg_core::name::PackageName;
use kubepkg_core::progress::Progress;
use kubepkg_core::reference::Reference;
use kubepkg_core::resolve::{Request, Variants};
use kubepkg_core::text::one_line;
use kubepkg_core::time::Time;
use kubepkg_core::trust::{Clock, Given, Remembered};
use kubepkg_remote::Client;
use kubepkg_remote::repository::{locate, trust_entries};

use crate::assemble::assemble;
use crate::choose::{Choice, Chosen, choose, used};
use crate::collect::Collected;
use crate::discover::ImageFinder;
use crate::output::Output;
use crate::repositories::{self, Loaded, Tables};
use crate::unpackaged::Unpackaged;
use crate::{CreateError, content, fill, warnings};

/// What goes into a bundle, and how it is made.
#[derive(Clone, Debug)]
pub struct Options {
    /// The file to write.
    pub output: PathBuf,
    /// Overwrite it.
    pub force: bool,
    /// Indexes, the one with the highest priority first. A local file (`file:///…`) that names
    /// the URL it is served at counts as the repository of that URL.
    pub repositories: Vec<CanonicalUrl>,
    /// Who is trusted for them.
    pub given: Given,
    /// What was accepted of them before.
    pub remembered: Remembered,
    /// What is given takes the place of the trust that is remembered.
    pub change_trust: bool,
    /// Largest age of an index in seconds.
    pub max_age: Option<i64>,
    /// The packages asked for.
    pub requests: Vec<Request>,
    /// Whose requirements travel along.
    pub variants: Variants,
    /// Optional requirements travel along too.
    pub with_optional: bool,
    /// The only versions that may be taken.
    pub lock: Option<Lock>,
    /// Packages that are known to run no images.
    pub no_images: Vec<PackageName>,
    /// Images by tag only are taken as their tag is now.
    pub allow_unpinned_images: bool,
    /// What is carried beside packages.
    pub unpackaged: Unpackaged,
    /// The platforms of which images are carried; empty: all.
    pub platforms: Vec<Platform>,
    /// Layers that may not be distributed are carried too.
    pub foreign_layers: bool,
    /// Referrers that cannot be had leave a hole that the head names, in place of an error.
    pub allow_missing_referrers: bool,
    /// Which digest gets a tag that two packages pin differently.
    pub tags: BTreeMap<Reference, Digest>,
    /// Things looked up or fetched at the same time.
    pub jobs: usize,
    /// The clock, read once for the whole run.
    pub now: Time,
}

/// A bundle that was written.
#[derive(Debug)]
pub struct Created {
    /// Its id.
    pub id: Digest,
    /// Its size in bytes.
    pub size: u64,
    /// Bytes that an interrupted run had already fetched.
    pub reused: u64,
    /// Its head.
    pub head: Head,
    /// The packages, with the reason each is there.
    pub packages: Vec<Chosen>,
    /// What should be said.
    pub warnings: Vec<String>,
    /// What to remember of the repositories from now on.
    pub remembered: Remembered,
}

/// Creates a bundle.
///
/// The same repository files, selection and options give the same bytes. It is signed with
/// `keys`. An interrupted run leaves nothing under the output's name, and the next one resumes
/// from its [partial file](crate::partial_path).
///
/// # Errors
/// See [`CreateError`].
pub async fn create(
    client: &Client,
    options: &Options,
    keys: &[&PrivateKey],
    tables: Option<&dyn Tables>,
    progress: &dyn Progress,
) -> Result<Created, CreateError> {
    create_with_finder(client, options, keys, tables, None, progress).await
}

/// Like [`create`], but `finder` finds the images of packages that pin none.
///
/// # Errors
/// See [`CreateError`]. Without a finder, such packages are [`CreateError::NoImages`].
pub async fn create_with_finder(
    client: &Client,
    options: &Options,
    keys: &[&PrivateKey],
    tables: Option<&dyn Tables>,
    finder: Option<Arc<dyn ImageFinder>>,
    progress: &dyn Progress,
) -> Result<Created, CreateError> {
    let places = locate(client, &options.repositories).await?;
    let mut remembered = options.remembered.clone();
    let entries = trust_entries(&options.given, &places, &remembered, options.change_trust)?;
    let clock = Clock {
        max_age: options.max_age,
        ..remembered.clock(options.now)
    };
    let mut output = Output::begin(&options.output, options.force)?;
    let repositories =
        repositories::load(client, &places, &entries, &mut remembered, clock, tables).await?;
    let mut choice = match options.requests.as_slice() {
        [] => Choice::default(),
        requests => choose(
            &repositories,
            requests,
            &options.variants,
            options.with_optional,
            options.lock.as_ref(),
        )?,
    };
    let (mut collected, searched) =
        content::look_up(client, options, &mut choice.packages, finder).await?;
    let used = used(&repositories, &choice.packages);
    let packages = choice
        .packages
        .iter()
        .map(|chosen| chosen.head.clone())
        .collect();
    let head = assemble(&used, packages, &options.platforms, &collected);
    let not_carried = outside(&head, &check_plan(&head, &collected)?);
    let layout = Layout::plan(&head, &head.encode()?)?;
    let signatures = signatures(keys, &layout.id())?;

    let stored = fill::prepare(
        &mut output,
        &layout,
        &signatures,
        &used,
        &collected,
        progress,
    )
    .await?;
    let reused = fill::download_all(
        &client.registry(),
        output.target(),
        &layout,
        &collected,
        stored,
        options.jobs,
        progress,
    )
    .await?;
    choice.warnings.append(&mut collected.notes);
    // The self-check builds a second head and layout.
    drop(collected);
    check_file(&output, &layout)?;
    output.finish()?;

    let mut warnings: Vec<String> = used
        .iter()
        .flat_map(|loaded: &&Loaded| loaded.warnings.clone())
        .collect();
    warnings.extend(choice.warnings);
    warnings.extend(warnings::about(&head, &searched, !signatures.is_empty()));
    warnings.extend(not_carried);
    Ok(Created {
        id: layout.id(),
        size: layout.len(),
        reused,
        head,
        packages: choice.packages,
        warnings: warnings.iter().map(|warning| one_line(warning)).collect(),
        remembered,
    })
}

/// Over the head, which names every byte that is still to come.
fn signatures(keys: &[&PrivateKey], id: &Digest) -> Result<Signatures, CreateError> {
    let mut signatures = Signatures::default();
    for key in keys {
        signatures.sign(key, id)?;
    }
    // there is room for so many; said before anything large is fetched
    signatures.encode()?;
    Ok(signatures)
}

/// The far side's own checks, before anything large is fetched.
fn check_plan(head: &Head, collected: &Collected) -> Result<Closure, CreateError> {
    let read = |blob: &HeadBlob| -> Result<Vec<u8>, CreateError> {
        match collected.here.get(&blob.digest) {
            Some((_, bytes)) => Ok(bytes.to_vec()),
            None => Err(FormatError::Absent(blob.path()).into()),
        }
    };
    let closure = closure(head, read)?;
    placements(head, &closure)?;
    Ok(closure)
}

/// Opens what was written as a reader would.
fn check_file(output: &Output, layout: &Layout) -> Result<(), CreateError> {
    let again = output
        .file()
        .try_clone()
        .map_err(|source| CreateError::Io {
            action: "read the file back",
            path: output.partial().to_owned(),
            source,
        })?;
    write::check(again, layout).map_err(|error| error.in_file(output.partial()))?;
    Ok(())
}
