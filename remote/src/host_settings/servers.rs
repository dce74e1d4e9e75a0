//! The servers that one `hosts.toml` names, with their certificates loaded.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use http::{HeaderMap, HeaderName, HeaderValue};
use kubepkg_core::location::redacted;
use url::Url;

use super::file::{File, Settings};
use crate::address::is_registry_url;
use crate::error::{Fault, shown};
use crate::tls::{Certificates, Line};

/// The servers for one host.
pub(super) struct Servers {
    pub(super) mirrors: Vec<Server>,
    /// The registry itself. In `_default` it has no address of its own unless the file gives
    /// one.
    pub(super) origin: Server,
    /// The file that says so.
    pub(super) file: PathBuf,
}

/// One server.
#[derive(Clone)]
pub(crate) struct Server {
    /// `scheme://host[:port]`; `None` for the registry itself where nothing is said.
    pub(crate) url: Option<Url>,
    /// Path of the API, without a slash at its end.
    pub(crate) base: String,
    /// Whether it may be asked for content by digest.
    pub(crate) pull: bool,
    /// Whether it may be asked what a tag points at.
    pub(crate) resolve: bool,
    /// Whether it accepts pushes.
    push: bool,
    /// Whether it is the registry itself: `server`, or a `[host]` entry with the address of
    /// `server` or of the registry.
    pub(crate) primary: bool,
    /// Certificates and headers.
    pub(crate) line: Arc<Line>,
}

impl Servers {
    pub(super) fn new(
        host: &str,
        file: &File,
        folder: &Path,
        at: &Path,
        own: &Certificates,
    ) -> Result<Servers, Fault> {
        let url = file.server.as_deref().map(parse).transpose();
        let origin = Server::new(url.map_err(Fault::HostSettings)?, &file.own, folder, own)?;
        let mut mirrors = Vec::new();
        for (address, settings) in &file.hosts {
            let url = parse(address).map_err(Fault::HostSettings)?;
            let base = api_path(Some(&url), settings);
            let is_registry = is_registry_url(&url, host) && base == "/v2";
            let is_server = match &origin.url {
                Some(server) => server.origin() == url.origin() && origin.base == base,
                None => is_registry && url.scheme() == "https",
            };
            mirrors.push(if is_server {
                Server::new(Some(url), &settings.completed_by(&file.own), folder, own)?
            } else if is_registry {
                Server::new(Some(url), settings, folder, own)?
            } else {
                let mirror = Server::new(Some(url), settings, folder, &own.anonymous())?;
                Server {
                    primary: false,
                    ..mirror
                }
            });
        }
        Ok(Servers {
            mirrors,
            origin,
            file: at.to_owned(),
        })
    }

    /// The entry for the registry `host` itself. A `[host]` entry comes before `server`, as in
    /// containerd, unless it allows plain HTTP for reading only.
    pub(super) fn registry(&self, host: &str) -> &Server {
        let fits = |server: &&Server| {
            let url = server.url.as_ref().filter(|url| is_registry_url(url, host));
            server.primary && url.is_some_and(|url| server.push || url.scheme() == "https")
        };
        self.mirrors.iter().find(fits).unwrap_or(&self.origin)
    }
}

/// The path of the registry API at `url`, without a trailing slash.
fn api_path(url: Option<&Url>, settings: &Settings) -> String {
    match url.map_or("", Url::path).trim_end_matches('/') {
        path if settings.override_path || path.ends_with("/v2") => path.to_owned(),
        path => format!("{path}/v2"),
    }
}

impl Server {
    fn new(
        url: Option<Url>,
        settings: &Settings,
        folder: &Path,
        own: &Certificates,
    ) -> Result<Server, Fault> {
        let wrong = |why: String| Fault::HostSettings(why);
        let base = api_path(url.as_ref(), settings);
        let mut certificates = own.clone();
        for ca in &settings.ca {
            certificates
                .trust(&folder.join(ca))
                .map_err(|e| wrong(e.to_string()))?;
        }
        if let Some((certificate, key)) = settings.client.first() {
            let key = key.as_ref().map(|key| folder.join(key));
            certificates
                .show(&folder.join(certificate), key.as_deref())
                .map_err(|e| wrong(e.to_string()))?;
        }
        if settings.skip_verify {
            tracing::warn!(
                file = %folder.display(),
                "skip_verify is not followed; give the server's certificate or its authority as `ca`"
            );
        }
        let mut headers = HeaderMap::new();
        for (name, value) in &settings.headers {
            let name = HeaderName::try_from(name.as_str());
            let name = name.map_err(|_| wrong("a header has no legal name".to_owned()))?;
            let value = HeaderValue::try_from(value.as_str());
            let mut value =
                value.map_err(|_| wrong(format!("the value of the header {name} is not legal")))?;
            value.set_sensitive(true);
            headers.append(name, value);
        }
        Ok(Server {
            url,
            base,
            pull: settings.pull,
            resolve: settings.resolve,
            push: settings.push,
            primary: true,
            line: Arc::new(Line::new(certificates, headers)),
        })
    }
}

/// An address; without a scheme it is HTTPS.
fn parse(address: &str) -> Result<Url, String> {
    let text = match address.contains("://") {
        true => address.to_owned(),
        false => format!("https://{address}"),
    };
    match Url::parse(&text) {
        Ok(url) if matches!(url.scheme(), "https" | "http") && url.has_host() => Ok(url),
        _ => Err(format!(
            "\"{}\" is no address of a server",
            shown(&redacted(address))
        )),
    }
}
