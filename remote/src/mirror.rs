//! Reaching upstream content through a registry that holds it under its upstream location.
//!
//! Any registry can be such a mirror for what lies in registries. A kubepkg mirror also
//! serves repository files and charts; it is recognised once, by what it calls itself at
//! `/healthz`.

use std::collections::BTreeMap;

use http::HeaderValue;
use kubepkg_core::index::MAX_INDEX;
use kubepkg_core::location::{CanonicalUrl, host_element, mirror_repository};
use serde::Deserialize;
use tokio::sync::{Mutex, OnceCell};
use url::Url;

use crate::address::PlainHosts;
use crate::client::Client;
use crate::error::{Fault, RemoteError};
use crate::fetch::Fetched;

/// What a kubepkg mirror calls itself at `/healthz`.
const SERVICE: &str = "kubepkg-mirror";

/// Largest answer to `/healthz` that is looked at.
const MAX_HEALTH: u64 = 64 << 10;

/// The header by which a kubepkg mirror names the set of files an answer belongs to. An import
/// replaces the set as a whole.
const SET: &str = "kubepkg-set";

/// The part of the answer to `/healthz` that says who answers.
#[derive(Deserialize)]
struct Health {
    service: String,
}

/// The registry named by `--mirror`.
pub(crate) struct Mirror {
    /// `http` or `https`.
    pub(crate) scheme: &'static str,
    /// `host[:port]`.
    pub(crate) host: String,
    /// Repositories begin with this: empty, or elements that each end with `/`.
    pub(crate) prefix: String,
    /// The URL names no scheme and the host is loopback, so it may use TLS after all.
    pub(crate) detect_tls: bool,
    kubepkg: OnceCell<bool>,
    /// Where the repository files of a folder come from. The first file asked for in a folder
    /// decides for all, so that an index and its signature are never taken from two places.
    folders: Mutex<BTreeMap<String, Origin>>,
}

/// Where the files of one folder come from.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Origin {
    /// From their own place.
    Upstream,
    /// From the mirror.
    Mirror {
        /// The first file that was read.
        index: Url,
        /// The set that it belonged to.
        set: Option<HeaderValue>,
    },
}

impl Client {
    /// The mirror to ask for `url` first. Local files are read where they are.
    pub(crate) fn mirror_for(&self, url: &CanonicalUrl) -> Option<&Mirror> {
        self.inner
            .mirror
            .as_ref()
            .filter(|_| url.scheme() != "file")
    }

    /// Explains why `url` was requested upstream, which fails behind an air gap.
    pub(crate) fn not_mirrored(&self, url: &CanonicalUrl, error: RemoteError) -> RemoteError {
        match self.mirror_for(url) {
            Some(mirror) => error.with_note(&format!("not in the mirror {}", mirror.shown())),
            None => error,
        }
    }
}

impl Mirror {
    pub(crate) fn new(url: CanonicalUrl, plain: &PlainHosts) -> Result<Mirror, RemoteError> {
        let host = url.host().to_owned();
        let wrong = |fault| RemoteError::new(format!("--mirror {url}"), fault);
        let scheme = match url.scheme() {
            "https" => "https",
            "http" if plain.allows(&host) => "http",
            "http" => return Err(wrong(Fault::PlainHttp { host })),
            "oci" => plain.scheme(&host),
            _ => {
                let why = "a mirror is a registry: https://, http:// or oci://".to_owned();
                return Err(wrong(Fault::Url(why)));
            }
        };
        let prefix = match url.path().trim_matches('/') {
            "" => String::new(),
            path => format!("{path}/"),
        };
        Ok(Mirror {
            scheme,
            detect_tls: url.scheme() == "oci" && plain.detects_tls(&host),
            host,
            prefix,
            kubepkg: OnceCell::new(),
            folders: Mutex::default(),
        })
    }

    /// For messages.
    pub(crate) fn shown(&self) -> String {
        format!("{}://{}/{}", self.scheme, self.host, self.prefix)
    }

    fn url(&self, path: &str) -> Result<Url, RemoteError> {
        let text = format!("{}://{}/{path}", self.scheme, self.host);
        text.parse()
            .map_err(|e: url::ParseError| RemoteError::new(self.shown(), Fault::Url(e.to_string())))
    }

    /// Whether this is a kubepkg mirror. A registry below a path is not: its host serves
    /// others as well.
    async fn is_kubepkg(&self, client: &Client) -> Result<bool, RemoteError> {
        if !self.prefix.is_empty() {
            return Ok(false);
        }
        let ask = || async {
            let url = self.url("healthz")?;
            match client
                .get_logged_in(&self.shown(), url, None, MAX_HEALTH)
                .await
            {
                Ok(whole) => Ok(serde_json::from_slice(&whole.bytes)
                    .is_ok_and(|health: Health| health.service == SERVICE)),
                // Anything that answers at all is a registry, just not one of ours.
                Err(error) => match error.fault() {
                    Fault::NotFound | Fault::Denied { .. } | Fault::TooLarge { .. } => Ok(false),
                    fault @ Fault::Status { .. } if !fault.is_passing() => Ok(false),
                    _ => Err(error),
                },
            }
        };
        self.kubepkg.get_or_try_init(ask).await.copied()
    }

    /// The URL at which a kubepkg mirror serves the index of the Helm repository `url`.
    pub(crate) async fn helm_index_url(
        &self,
        client: &Client,
        url: &CanonicalUrl,
    ) -> Result<Option<Url>, RemoteError> {
        match mirror_repository(url.host(), url.path()) {
            Ok(location) if self.is_kubepkg(client).await? => {
                self.url(&format!("charts/{location}/index.yaml")).map(Some)
            }
            _ => Ok(None),
        }
    }

    /// The repository file `url` from this mirror; `None` if it has to be fetched upstream.
    pub(crate) async fn repository_file(
        &self,
        client: &Client,
        url: &CanonicalUrl,
        limit: u64,
    ) -> Result<Option<Fetched>, RemoteError> {
        let target = match host_element(url.host()) {
            // Unlike charts and images, these files keep their upstream path unchanged.
            Some(host) if self.is_kubepkg(client).await? => {
                self.url(&format!("repositories/{host}{}", url.path()))?
            }
            _ => return Ok(None),
        };
        let place = format!("{url} (through {})", self.shown());
        let get = |url, limit| client.get_logged_in(&place, url, None, limit);
        let mut folders = self.folders.lock().await;
        let folder = url.sibling("");
        // `root/1.yaml` belongs to the index one folder up.
        let above = folder
            .strip_suffix("root/")
            .filter(|above| folders.contains_key(*above));
        let folder = above.unwrap_or(&folder);
        match folders.get(folder).cloned() {
            Some(Origin::Upstream) => Ok(None),
            Some(Origin::Mirror { index, set }) => {
                drop(folders);
                let file = get(target, limit).await?;
                // Indexes in one folder have a set each and share their roots, so a different
                // set means a new import only if the index has changed too.
                if file.headers.get(SET) != set.as_ref()
                    && get(index, MAX_INDEX).await?.headers.get(SET) != set.as_ref()
                {
                    self.folders.lock().await.remove(folder);
                    return Err(RemoteError::new(&*place, Fault::Changed));
                }
                Ok(Some(file.into()))
            }
            None => match get(target.clone(), limit).await {
                Ok(file) => {
                    let set = file.headers.get(SET).cloned();
                    folders.insert(folder.to_owned(), Origin::Mirror { index: target, set });
                    Ok(Some(file.into()))
                }
                Err(error) if error.is_not_found() => {
                    folders.insert(folder.to_owned(), Origin::Upstream);
                    Ok(None)
                }
                Err(error) => Err(error),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_way_to_a_mirror() {
        let none = PlainHosts::default();
        let mirror = |text: &str| Mirror::new(text.parse().unwrap(), &none);
        let plain = mirror("http://127.0.0.1:5000").unwrap();
        assert_eq!(
            (plain.scheme, plain.host.as_str()),
            ("http", "127.0.0.1:5000")
        );
        assert_eq!(plain.prefix, "");
        let below = mirror("https://registry.example.com/proxy/").unwrap();
        assert_eq!((below.scheme, below.prefix.as_str()), ("https", "proxy/"));
        assert_eq!(mirror("oci://localhost:5000").unwrap().scheme, "http");
        assert!(mirror("http://registry.example.com").is_err());
        assert!(mirror("file:///srv").is_err());
    }
}
