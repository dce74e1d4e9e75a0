//! The parts of a URL that grant access to a resource and are no part of its name.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};

/// User, password and query. All values are equal, so that a renewed token does not turn a
/// repository into another one with an empty trust record.
#[derive(Clone, Default)]
pub(super) struct Secrets(Option<Box<Parts>>);

#[derive(Clone)]
struct Parts {
    login: String,
    query: String,
}

impl Secrets {
    pub(super) fn new(login: &str, query: &str) -> Secrets {
        let parts = || Parts {
            // HTTP clients end the host at a backslash, and would request another server.
            login: login.replace('\\', "%5C"),
            query: query.to_owned(),
        };
        Secrets(
            (!login.is_empty() || !query.is_empty())
                .then(parts)
                .map(Box::new),
        )
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    pub(super) fn insert_into(&self, url: &str) -> String {
        let mut url = url.to_owned();
        if let Some(Parts { login, query }) = self.0.as_deref() {
            if !login.is_empty() {
                url = url.replacen("://", &format!("://{login}@"), 1);
            }
            if !query.is_empty() {
                url = format!("{url}?{query}");
            }
        }
        url
    }
}

impl fmt::Debug for Secrets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}

impl PartialEq for Secrets {
    fn eq(&self, _: &Secrets) -> bool {
        true
    }
}

impl Eq for Secrets {}

impl PartialOrd for Secrets {
    fn partial_cmp(&self, other: &Secrets) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Secrets {
    fn cmp(&self, _: &Secrets) -> Ordering {
        Ordering::Equal
    }
}

impl Hash for Secrets {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[cfg(test)]
mod tests {
    use crate::location::CanonicalUrl;

    fn url(text: &str) -> CanonicalUrl {
        text.parse().unwrap()
    }

    #[test]
    fn secrets_appear_only_in_requests() {
        let full = url("https://u:hush@H.example/a/index.yaml?sig=hush/1#top");
        let bare = url("https://h.example/a/index.yaml");
        assert_eq!((&full, full.folder()), (&bare, bare.folder()));
        let printed = format!("{full} {full:?} {}", serde_json::json!(full));
        assert!(!printed.contains("hush"), "{printed}");
        assert_eq!(
            full.sibling_url("root/1.yaml").unwrap().with_secrets(),
            "https://u:hush@h.example/a/root/1.yaml?sig=hush/1"
        );
    }

    #[test]
    fn secrets_stay_with_their_host() {
        let sibling = url("https://h.example?sig=1").sibling_url("root.yaml");
        assert!(!sibling.unwrap().has_secrets());
        let domain_user = url(r"https://corp\u:p@h.example/");
        assert_eq!(domain_user.with_secrets(), "https://corp%5Cu:p@h.example/");
    }
}
