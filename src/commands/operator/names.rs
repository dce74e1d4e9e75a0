//! Parses Kubernetes names in flags, so that a typo fails at start and not at the first install.

const MAX_LABEL: usize = 63;
const MAX_SUBDOMAIN: usize = 253;

/// Letters and digits, with `punctuation` allowed between them.
fn is_word(text: &str, punctuation: &[char]) -> bool {
    (1..=MAX_LABEL).contains(&text.len())
        && text.trim_matches(punctuation) == text
        && text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || punctuation.contains(&c))
}

fn is_dns_label(text: &str) -> bool {
    is_word(text, &['-']) && !text.contains(char::is_uppercase)
}

fn is_subdomain(text: &str) -> bool {
    text.len() <= MAX_SUBDOMAIN && text.split('.').all(is_dns_label)
}

pub fn api_group(text: &str) -> Result<String, &'static str> {
    (is_subdomain(text) && text.contains('.'))
        .then(|| text.to_owned())
        .ok_or("expected a lowercase domain name, such as packages.example.com")
}

pub fn namespace(text: &str) -> Result<String, &'static str> {
    is_dns_label(text)
        .then(|| text.to_owned())
        .ok_or("expected up to 63 lowercase letters, digits and hyphens")
}

pub fn namespaced_name(text: &str) -> Result<(String, String), &'static str> {
    text.split_once('/')
        .filter(|(namespace, name)| is_dns_label(namespace) && is_subdomain(name))
        .map(|(namespace, name)| (namespace.to_owned(), name.to_owned()))
        .ok_or("expected a namespace and a name, such as kubepkg-system/platform")
}

pub fn label(text: &str) -> Result<(String, String), &'static str> {
    let is_name = |text| is_word(text, &['-', '_', '.']);
    text.split_once('=')
        .filter(|(_, value)| value.is_empty() || is_name(value))
        .filter(|(key, _)| match key.split_once('/') {
            Some((prefix, name)) => is_subdomain(prefix) && is_name(name),
            None => is_name(key),
        })
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
        .ok_or("expected a Kubernetes label, such as example.com/team=platform")
}
