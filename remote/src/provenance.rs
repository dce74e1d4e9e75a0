//! Provenance files: what Helm's `package --sign` puts beside an archive of a classic
//! repository, as `<archive>.prov`.

use std::fmt;
use std::io;

use bytes::Bytes;
use kubepkg_core::chart::MAX_PROVENANCE;
use kubepkg_core::location::redacted;
use kubepkg_core::{Descriptor, Reference};

use crate::charts::ChartFetched;
use crate::client::Client;
use crate::error::{Fault, RemoteError};
use crate::login::RepositoryAccess;

/// Where a provenance file would be.
#[derive(Clone)]
pub(crate) enum Location {
    /// At a URL, which may hold secrets.
    Url(String, Option<RepositoryAccess>),
    /// In the registry that a Helm index names for the chart.
    Layer(Reference, Box<Descriptor>),
}

impl fmt::Debug for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.redacted())
    }
}

impl Location {
    fn redacted(&self) -> String {
        match self {
            Location::Url(url, _) => redacted(url),
            Location::Layer(chart, layer) => format!("oci://{}", chart.at(layer.digest)),
        }
    }

    /// Beside the archive at `address`, with the same query.
    pub(crate) fn beside(address: &str, access: Option<RepositoryAccess>) -> Location {
        let (path, rest) = match address.find(['?', '#']).filter(|_| is_web(address)) {
            Some(at) => address.split_at(at),
            None => (address, ""),
        };
        Location::Url(format!("{path}.prov{rest}"), access)
    }
}

/// In the path of a local file every character stands for itself.
fn is_web(address: &str) -> bool {
    !address.starts_with("file://")
}

/// What lies beside an archive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Provenance {
    /// Nothing.
    None,
    /// A file.
    File {
        /// Where, redacted.
        url: String,
        /// Its bytes.
        bytes: Bytes,
    },
    /// Something that asking again would not change, from a server that gave the archive: web
    /// sites and object stores have many words for what they do not have.
    Withheld {
        /// Where, redacted.
        url: String,
        /// What the answer is.
        why: String,
    },
}

impl Client {
    /// Fetches the provenance file of a chart of a classic repository. In a registry it is part
    /// of the chart's manifest.
    ///
    /// # Errors
    /// What went wrong on the way, which may be gone another time. That there is no such file,
    /// or none of at most [`MAX_PROVENANCE`] bytes, is an answer.
    pub async fn provenance(&self, chart: &ChartFetched) -> Result<Provenance, RemoteError> {
        let Some(location) = &chart.provenance else {
            return Ok(Provenance::None);
        };
        let url = location.redacted();
        let (address, access) = match location {
            Location::Url(address, access) => (address, access.as_ref()),
            Location::Layer(chart, layer) => {
                let bytes = self.registry().blob(chart, layer, MAX_PROVENANCE).await?;
                return Ok(Provenance::File { url, bytes });
            }
        };
        match self.fetch_at(address, access, MAX_PROVENANCE).await {
            Ok(fetched) => Ok(Provenance::File {
                url,
                bytes: fetched.bytes,
            }),
            Err(error) if error.is_not_found() => Ok(Provenance::None),
            Err(error) => match withheld(error.fault()) {
                Some(why) => Ok(Provenance::Withheld { url, why }),
                None => Err(error),
            },
        }
    }
}

/// In words, where `fault` is an answer that stays as it is. A server in trouble may have the
/// file: nobody is told then that there is none.
fn withheld(fault: &Fault) -> Option<String> {
    match fault {
        Fault::Denied { status: 403, .. } => Some(format!(
            "{fault}; object stores say so of what does not exist, too"
        )),
        // 408 (and 429, which is a fault of its own) pass
        Fault::Status {
            status: 400..=499 | 501,
            ..
        } if fault.is_passing() => None,
        Fault::Denied { .. }
        | Fault::Status {
            status: 400..=499 | 501,
            ..
        }
        | Fault::Redirect { .. }
        | Fault::TooLarge { .. } => Some(fault.to_string()),
        Fault::File(error) if error.kind() == io::ErrorKind::IsADirectory => {
            Some("it is a folder".to_owned())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_beside_its_archive() {
        for (archive, want) in [
            (
                "https://a.example/b-1.tgz",
                "https://a.example/b-1.tgz.prov",
            ),
            (
                "https://a.example/b-1.tgz?token=x.y",
                "https://a.example/b-1.tgz.prov?token=x.y",
            ),
            ("file:///srv/a?b/c#1.tgz", "file:///srv/a?b/c#1.tgz.prov"),
        ] {
            let location = Location::beside(archive, None);
            assert!(matches!(location, Location::Url(url, _) if url == want));
        }
        let secret = Location::beside("https://a.example/b.tgz?token=secret", None);
        assert!(!format!("{secret:?}").contains("secret"));
    }
}
