//! `Authorization` headers, and users of web servers: Helm repositories and index files behind
//! a password (RFC 7617).

use std::collections::HashSet;
use std::sync::{Arc, Mutex, PoisonError};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::{HeaderName, HeaderValue, header};
use kubepkg_core::location::CanonicalUrl;
use url::Url;

use crate::address::host_of;
use crate::client::{Client, Inner};
use crate::credentials::Known;
use crate::error::{Given, RemoteError};
use crate::fetch::web_url;
use crate::http::{Ask, Way, Whole};
use crate::tls::Line;

/// `Bearer …`.
pub(crate) fn bearer(token: &str) -> Option<HeaderValue> {
    sensitive(format!("Bearer {token}"))
}

/// `Basic …`.
pub(crate) fn basic(user: &str, password: &str) -> Option<HeaderValue> {
    let pair = STANDARD.encode(format!("{user}:{password}"));
    sensitive(format!("Basic {pair}"))
}

fn sensitive(text: String) -> Option<HeaderValue> {
    let mut value = HeaderValue::from_maybe_shared(Bytes::from(text)).ok()?;
    value.set_sensitive(true);
    Some(value)
}

/// The web servers that asked for a password and took ours, as `scheme://host[:port]`: they
/// are shown it unasked from then on, which saves a request for each file.
#[derive(Default)]
pub(crate) struct LoggedIn(Mutex<HashSet<String>>);

impl LoggedIn {
    pub(crate) fn at(&self, origin: &str) -> bool {
        let all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.contains(origin)
    }

    pub(crate) fn remember(&self, origin: String) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.insert(origin);
    }
}

/// How to access a Helm repository. As in Helm, its password and client certificate apply to every
/// path on its host, and its authorities to every host that its index names.
#[derive(Clone)]
pub(crate) struct RepositoryAccess {
    /// The URL of the index, with its secrets.
    pub(crate) index: Url,
    line: Option<Arc<Line>>,
    /// `helm repo add --pass-credentials`: other hosts get the password too.
    pass_credentials: bool,
}

/// A file of a web server that may want to know who asks. Nothing is shown to a server that
/// did not ask, nor to one that a redirect led to.
pub(crate) struct Login<'c> {
    inner: &'c Inner,
    ask: Ask,
    /// The index of the Helm repository whose password applies to this file.
    index: Option<Url>,
    /// Whether `ask` carries a password.
    shown: bool,
}

impl Client {
    /// How to access the Helm repository `url`, by the URL and by what `helm repo add` stored.
    pub(crate) fn repository_access(
        &self,
        url: &CanonicalUrl,
    ) -> Result<RepositoryAccess, RemoteError> {
        let inner = &*self.inner;
        let stored = inner.access.credentials.helm_repository(url);
        let url = stored
            .filter(|_| !url.has_secrets())
            .map_or(url, |stored| &stored.url);
        let mut index = web_url(&url.with_secrets())?;
        index.set_path(&format!("{}/index.yaml", url.path().trim_end_matches('/')));
        let line = match (inner.settings.line(url.host()), stored) {
            (None, Some(stored)) => stored.line(&inner.certificates)?,
            (line, _) => line,
        };
        Ok(RepositoryAccess {
            index,
            line,
            pass_credentials: stored.is_some_and(|stored| stored.pass_credentials),
        })
    }

    /// Prepares a request for `url`, which may be a file of a Helm `repository`.
    pub(crate) async fn login(&self, url: Url, repository: Option<&RepositoryAccess>) -> Login<'_> {
        let inner = &*self.inner;
        let host = host_of(&url);
        let same_origin = repository.is_some_and(|access| access.index.origin() == url.origin());
        let mut ask = Ask::get(url);
        let inherited = repository.and_then(|access| access.line.clone());
        ask.line = match (inner.settings.line(&host), inherited) {
            (Some(line), _) => Way::Host(line),
            (None, Some(line)) if same_origin => Way::Host(line),
            (None, line @ Some(_)) => Way::NamedBy(line),
            (None, None) => Way::Own,
        };
        let mirror = inner.mirror.as_ref();
        ask.detect_tls = mirror.is_some_and(|mirror| mirror.detect_tls && mirror.host == host);
        let repository = repository.filter(|access| same_origin || access.pass_credentials);
        let mut login = Login {
            inner,
            index: repository.map(|access| access.index.clone()),
            // The HTTP library turns a user in the URL into an `Authorization` header.
            shown: !ask.url.username().is_empty(),
            ask,
        };
        if !login.shown && inner.logged_in.at(&login.origin()) {
            login.show(&login.known().await);
        }
        login
    }

    /// GETs a file of a web server, with the user configured for it where the server asks for
    /// one.
    pub(crate) async fn get_logged_in(
        &self,
        place: &str,
        url: Url,
        repository: Option<&RepositoryAccess>,
        limit: u64,
    ) -> Result<Whole, RemoteError> {
        let mut login = self.login(url, repository).await;
        loop {
            match self.inner.http.get_asked(place, login.ask(), limit).await {
                Ok(whole) => {
                    login.accepted();
                    return Ok(whole);
                }
                Err(error) => login.refused(error).await?,
            }
        }
    }
}

impl Login<'_> {
    /// The request to send.
    pub(crate) fn ask(&self) -> &Ask {
        &self.ask
    }

    /// The same with one header more.
    pub(crate) fn with(mut self, name: HeaderName, value: HeaderValue) -> Self {
        self.ask.headers.insert(name, value);
        self
    }

    /// It was answered.
    pub(crate) fn accepted(&self) {
        if self.shown {
            self.inner.logged_in.remember(self.origin());
        }
    }

    /// It failed. Whether it is to be sent again, with a password; else the error.
    pub(crate) async fn refused(&mut self, error: RemoteError) -> Result<(), RemoteError> {
        if !error.is_login_wanted_by(&host_of(&self.ask.url)) {
            return Err(error);
        }
        if self.shown {
            return Err(error.with(Given::Own));
        }
        match self.known().await {
            Known::Unusable(why) => Err(error.with(Given::Unusable(why))),
            known if self.show(&known) => Ok(()),
            _ => Err(error),
        }
    }

    fn origin(&self) -> String {
        format!("{}://{}", self.ask.url.scheme(), host_of(&self.ask.url))
    }

    async fn known(&self) -> Known {
        let credentials = &self.inner.access.credentials;
        let account = |url: &Url| format!("{}{}", host_of(url), url.path());
        if let Some(index) = &self.index
            && let known @ Known::Password { .. } = credentials.of(&account(index)).await
        {
            return known;
        }
        credentials.of(&account(&self.ask.url)).await
    }

    fn show(&mut self, known: &Known) -> bool {
        if let Known::Password { user, password } = known
            && let Some(value) = basic(user, password)
        {
            self.ask.headers.insert(header::AUTHORIZATION, value);
            self.shown = true;
        }
        self.shown
    }
}
