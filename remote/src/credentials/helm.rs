//! Helm's `repositories.yaml`: the passwords and certificates that `helm repo add` stored.

use std::path::PathBuf;
use std::sync::Arc;

use http::HeaderMap;
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::yaml::{Node, Value, go};

use super::Known;
use crate::error::RemoteError;
use crate::tls::{Certificates, Line};

/// One entry of the file.
#[derive(Debug)]
pub(crate) struct HelmRepository {
    pub(crate) url: CanonicalUrl,
    /// Whether archives on other hosts get the password too.
    pub(crate) pass_credentials: bool,
    pub(super) login: Option<Known>,
    ca_file: Option<PathBuf>,
    cert_file: Option<PathBuf>,
    key_file: Option<PathBuf>,
}

impl HelmRepository {
    /// `None` for an entry that only a Helm plugin can fetch, such as `s3://`.
    fn parse(entry: &Node<'_>) -> Option<HelmRepository> {
        let text = |name: &str| {
            let value = entry.member(name).and_then(|node| node.text());
            value.filter(|text| !text.is_empty()).map(String::from)
        };
        let login = text("username").zip(text("password"));
        Some(HelmRepository {
            url: text("url")?.parse().ok()?,
            pass_credentials: text("pass_credentials_all").is_some_and(|text| text == "true"),
            login: login.map(|(user, password)| Known::Password { user, password }),
            ca_file: text("caFile").map(PathBuf::from),
            cert_file: text("certFile").map(PathBuf::from),
            key_file: text("keyFile").map(PathBuf::from),
        })
    }

    /// The `global` certificates plus those of this entry, if it has any. Helm stores paths as
    /// they were typed, so a file may be missing from here; the server may not need it.
    pub(crate) fn line(&self, global: &Certificates) -> Result<Option<Arc<Line>>, RemoteError> {
        let ca_file = self.ca_file.as_ref().filter(|file| file.exists());
        let cert_file = self.cert_file.as_ref().filter(|file| file.exists());
        if ca_file.is_none() && cert_file.is_none() {
            return Ok(None);
        }
        let mut certificates = global.clone();
        if let Some(file) = ca_file {
            certificates.trust(file)?;
        }
        if let Some(file) = cert_file.filter(|_| !global.has_identity()) {
            certificates.show(file, self.key_file.as_deref())?;
        }
        Ok(Some(Arc::new(Line::new(certificates, HeaderMap::new()))))
    }
}

pub(super) fn read(text: &[u8]) -> Result<Vec<HelmRepository>, String> {
    // The parser's message may quote a secret.
    let root = go::parse(text).map_err(|error| match error.line {
        Some(line) => format!("it is not valid YAML, near line {line}"),
        None => "it is not valid YAML".to_owned(),
    })?;
    let Some(repositories) = root.member("repositories") else {
        return Ok(Vec::new());
    };
    let Value::List(repositories) = &repositories.value else {
        return Ok(Vec::new());
    };
    Ok(repositories
        .iter()
        .filter_map(HelmRepository::parse)
        .collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repositories_with_a_password() {
        let text = b"apiVersion: ''\nrepositories:\n- name: a\n  url: https://charts.example/a\n  \
                     username: u\n  password: p\n- name: b\n  url: https://charts.example/b\n  \
                     username: ''\n  password: ''\n";
        let found = read(text).unwrap();
        assert!(found[0].login.is_some() && found[1].login.is_none());
        assert_eq!(found[0].url.as_str(), "https://charts.example/a");
        assert!(read(b"repositories: []").unwrap().is_empty());
        assert!(read(b"").unwrap().is_empty());
        let why = read(b"password: secret: secret").unwrap_err();
        assert!(why.contains("line 1") && !why.contains("secret"), "{why}");
    }
}
