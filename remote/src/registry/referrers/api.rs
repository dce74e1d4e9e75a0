//! The referrers API, and the many ways in which registries say that they lack it.

use http::header;
use kubepkg_core::descriptor::media_type;
use kubepkg_core::manifest::{MAX_MANIFEST, Manifest};
use kubepkg_core::{Descriptor, Digest, Reference};
use serde_json::Value;
use url::Url;

use super::MAX_REFERRERS;
use crate::error::{Fault, RemoteError};
use crate::http::Whole;
use crate::registry::endpoint::Endpoint;
use crate::registry::{Registry, declared_type};

/// Most pages of one list: with [`MAX_REFERRERS`] entries there is no need for more.
const MAX_PAGES: usize = 100;

impl Registry {
    /// The referrers that the API lists; none if the registry does not implement it.
    pub(super) async fn by_api(
        &self,
        at: &Endpoint,
        reference: &Reference,
        subject: &Digest,
    ) -> Result<Vec<Descriptor>, RemoteError> {
        let what = format!("referrers of {}", reference.at(*subject));
        let place = at.place(&what);
        let wrong = |fault| RemoteError::new(&*place, fault);
        let mut ask = self.ask(at, &place, &format!("referrers/{subject}"))?;
        let accept = http::HeaderValue::from_static(media_type::OCI_INDEX);
        ask.headers.insert(header::ACCEPT, accept);
        ask.optional_route = true;
        let mut found = Vec::new();
        for page in 0..MAX_PAGES {
            let whole = match self.get_asked(at, &place, &ask, MAX_MANIFEST).await {
                Ok(whole) => whole,
                Err(error) if page == 0 && is_unsupported(&error) => return Ok(found),
                Err(error) => return Err(error),
            };
            match listed(&whole) {
                Ok(listed) => found.extend(listed),
                Err(_) if page == 0 && !claims_to_be_list(&whole) => return Ok(found),
                Err(fault) => return Err(wrong(fault)),
            }
            if found.len() > MAX_REFERRERS {
                let why = format!("more than {MAX_REFERRERS} referrers");
                return Err(wrong(Fault::Shape(why)));
            }
            match next_page(&whole) {
                // Credentials go along, so the next page must be at the same place.
                Some(next) if at.is_at(&next) => {
                    ask.url = next;
                }
                Some(next) => {
                    let to = crate::error::shown_url(&next);
                    let why = format!("the list goes on at another host: {to}");
                    return Err(wrong(Fault::Shape(why)));
                }
                None => return Ok(found),
            }
        }
        let why = format!("the list of referrers has more than {MAX_PAGES} pages");
        Err(wrong(Fault::Shape(why)))
    }
}

/// Whether `error` means that the API is missing. The specification says 404, but older versions
/// of Artifactory answer 406, and of Harbor 401 without a challenge. Refused credentials are
/// [`Fault::Denied`] and remain an error.
fn is_unsupported(error: &RemoteError) -> bool {
    match error.fault() {
        Fault::Status { status, .. } => matches!(status, 400 | 401 | 405 | 406 | 415 | 501),
        fault => matches!(fault, Fault::NotFound),
    }
}

/// Tells a damaged list from the web page that some registries serve for unknown routes.
fn claims_to_be_list(whole: &Whole) -> bool {
    declared_type(&whole.headers).is_some_and(media_type::is_index) || manifests(whole).is_some()
}

fn manifests(whole: &Whole) -> Option<Value> {
    let mut body: Value = serde_json::from_slice(&whole.bytes).ok()?;
    body.get_mut("manifests").map(Value::take)
}

fn listed(whole: &Whole) -> Result<Vec<Descriptor>, Fault> {
    match Manifest::parse(&whole.bytes, Some(media_type::OCI_INDEX)) {
        Ok(index) => Ok(index.children().to_vec()),
        // Go encodes a list that was never filled as `null`.
        Err(_) if manifests(whole) == Some(Value::Null) => Ok(Vec::new()),
        Err(error) => Err(Fault::Manifest(error)),
    }
}

/// The target of `Link: <…>; rel="next"`.
fn next_page(whole: &Whole) -> Option<Url> {
    let links = whole.headers.get_all(header::LINK).iter();
    links
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(','))
        .find_map(|link| {
            let (target, parameters) = link.trim().strip_prefix('<')?.split_once('>')?;
            let next = parameters
                .split(';')
                .any(|parameter| matches!(parameter.trim(), "rel=\"next\"" | "rel=next"));
            next.then(|| whole.url.join(target).ok()).flatten()
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use bytes::Bytes;
    use http::HeaderMap;

    #[test]
    fn links_to_the_next_page() {
        let next = |link: &str| {
            let mut headers = HeaderMap::new();
            headers.insert(header::LINK, link.parse().unwrap());
            let whole = Whole {
                url: "https://h/v2/a/referrers/d".parse().unwrap(),
                headers,
                bytes: Bytes::new(),
            };
            next_page(&whole).map(String::from)
        };
        assert_eq!(
            next("</v2/a/referrers/d?n=2>; rel=\"next\"").unwrap(),
            "https://h/v2/a/referrers/d?n=2"
        );
        assert_eq!(
            next("<x>; rel=\"prev\", <?p=3>; rel=next").unwrap(),
            "https://h/v2/a/referrers/d?p=3"
        );
        assert_eq!(next("<x>; rel=\"last\""), None);
        assert_eq!(next("garbage"), None);
    }
}
