//! Resolves the addresses of archives in a Helm index.

use kubepkg_core::Reference;
use kubepkg_core::location::redacted;
use url::{ParseError, Url};

/// Where an archive is.
pub(super) enum Address {
    /// `https://`, `http://` or `file://`, possibly with secrets.
    Url(String),
    Registry(Reference),
}

/// OCI tags cannot hold `+`; Helm writes `_` for it.
pub(crate) fn version_tag(version: &str) -> String {
    version.replace('+', "_")
}

/// Resolves `address`, which the index at `base` gives for a chart's `version`.
pub(super) fn resolve(base: &str, address: &str, version: &str) -> Result<Address, String> {
    let invalid = || format!("its address \"{}\" is not valid", redacted(address));
    if let Some(text) = address.strip_prefix("oci://") {
        let name = text.rsplit('/').next().unwrap_or_default();
        let text = match name.contains(':') {
            true => version_tag(text),
            false => format!("{text}:{}", version_tag(version)),
        };
        return text.parse().map(Address::Registry).map_err(|_| invalid());
    }
    let local = base.starts_with("file://");
    let url = match Url::parse(address) {
        Ok(url) if matches!(url.scheme(), "https" | "http") => url.into(),
        // Only a local index may name local files.
        Ok(url) if local && url.scheme() == "file" => address.to_owned(),
        Ok(url) => return Err(format!("its address is a {}:// URL", url.scheme())),
        Err(ParseError::RelativeUrlWithoutBase) if local => join_path(base, address),
        Err(ParseError::RelativeUrlWithoutBase) => {
            join_url(base, address).map_err(|_| invalid())?
        }
        Err(error) => return Err(format!("{}: {error}", invalid())),
    };
    Ok(Address::Url(url))
}

fn join_path(base: &str, path: &str) -> String {
    match base.rsplit_once('/') {
        Some((folder, _)) if !path.starts_with('/') => format!("{folder}/{path}"),
        _ => format!("file://{path}"),
    }
}

/// As in Helm, a relative address gets the query of the repository's URL.
fn join_url(base: &str, relative: &str) -> Result<String, ParseError> {
    let base = Url::parse(base)?;
    let mut url = base.join(relative)?;
    // `//host/path` is relative too, and must not take the query to another host.
    if base.query().is_some() && url.origin() == base.origin() {
        url.set_query(base.query());
    }
    Ok(url.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_in_an_index() {
        let web = "https://h.example/c/index.yaml";
        let signed = "https://h.example/c/index.yaml?s=1";
        let local = "file:///my charts/index.yaml";
        let absolute = "https://cdn.example/a.tgz?t=1";
        for (base, address, want) in [
            (web, "a.tgz", "https://h.example/c/a.tgz"),
            (web, "/a.tgz?t=1", "https://h.example/a.tgz?t=1"),
            (signed, "../a.tgz", "https://h.example/a.tgz?s=1"),
            (signed, "//cdn.example/a.tgz", "https://cdn.example/a.tgz"),
            (signed, absolute, absolute),
            (local, "a.tgz", "file:///my charts/a.tgz"),
            (local, "/srv/a.tgz", "file:///srv/a.tgz"),
            (local, absolute, absolute),
            (web, "oci://r.example/a:2.0.0+c", "r.example/a:2.0.0_c"),
            (web, "oci://r.example:5000/a", "r.example:5000/a:1.0.0_b"),
        ] {
            let resolved = match resolve(base, address, "1.0.0+b").unwrap() {
                Address::Url(url) => url,
                Address::Registry(reference) => reference.to_string(),
            };
            assert_eq!(resolved, want);
        }
        for address in ["file:///srv/a.tgz", "s3://a/b", "oci://", "https://"] {
            assert!(resolve(web, address, "1.0.0").is_err(), "{address}");
        }
    }
}
