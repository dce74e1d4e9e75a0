//! Former paths of items in [`kubepkg_remote::repository`].

use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::trust::{Clock, Entry, Given, Remembered};
use kubepkg_remote::Client;
use kubepkg_remote::repository::{self, Accepted, LoadOptions, Location};

use crate::CreateError;

/// See [`repository::Location`].
#[deprecated(note = "moved to `kubepkg_remote::repository::Location`")]
pub type Place = Location;

/// See [`repository::LoadOptions`].
#[deprecated(note = "moved to `kubepkg_remote::repository::LoadOptions`")]
pub type How<'a> = LoadOptions<'a>;

/// See [`repository::locate`].
#[deprecated(note = "moved to `kubepkg_remote::repository::locate`")]
pub async fn places(
    client: &Client,
    repositories: &[CanonicalUrl],
) -> Result<Vec<Location>, CreateError> {
    Ok(repository::locate(client, repositories).await?)
}

/// See [`repository::trust_entries`].
#[deprecated(note = "moved to `kubepkg_remote::repository::trust_entries`")]
pub fn entries(
    given: &Given,
    locations: &[Location],
    records: &Remembered,
    change: bool,
) -> Result<Vec<Entry>, CreateError> {
    Ok(repository::trust_entries(
        given, locations, records, change,
    )?)
}

/// See [`repository::load_index`].
#[deprecated(note = "moved to `kubepkg_remote::repository::load_index`")]
pub async fn load_index(
    client: &Client,
    location: &Location,
    entry: &Entry,
    records: &Remembered,
    clock: Clock,
    options: LoadOptions<'_>,
) -> Result<Accepted, CreateError> {
    Ok(repository::load_index(client, location, entry, records, clock, options).await?)
}
