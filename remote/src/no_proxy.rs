//! `NO_PROXY` in the forms that Go programs such as Helm, crane and containerd accept.
//! The HTTP library reads the variable too, but knows neither ports nor wildcards.

use std::net::{IpAddr, SocketAddr};

use ipnet::IpNet;
use url::{Host, Url};

/// The hosts that are reached without a proxy, each with the only port this applies to, if any.
#[derive(Debug)]
pub(crate) struct NoProxy(Vec<(Pattern, Option<u16>)>);

#[derive(Debug)]
enum Pattern {
    Any,
    Network(IpNet),
    /// A domain and its subdomains.
    Domain(String),
    Subdomains(String),
}

impl NoProxy {
    /// Skips malformed entries, because other programs share the variable.
    pub(crate) fn parse(list: &str) -> NoProxy {
        let entries = list.split(',').flat_map(str::split_whitespace);
        NoProxy(entries.filter_map(parse_entry).collect())
    }

    pub(crate) fn matches(&self, url: &Url) -> bool {
        let Some(host) = url.host() else {
            return false;
        };
        self.0.iter().any(|(pattern, port)| {
            pattern.matches(&host) && (port.is_none() || *port == url.port_or_known_default())
        })
    }
}

fn parse_entry(entry: &str) -> Option<(Pattern, Option<u16>)> {
    let single = |address: IpAddr| Pattern::Network(address.to_canonical().into());
    if entry == "*" {
        return Some((Pattern::Any, None));
    }
    if let Ok(network) = entry.parse() {
        return Some((Pattern::Network(network), None));
    }
    if let Ok(socket) = entry.parse::<SocketAddr>() {
        return Some((single(socket.ip()), Some(socket.port())));
    }
    if let Ok(address) = entry.trim_matches(['[', ']']).parse() {
        return Some((single(address), None));
    }
    let (name, port) = match entry.split_once(':') {
        Some((name, port)) => (name, Some(port.parse().ok()?)),
        None => (entry, None),
    };
    // Lower case and Punycode, as in a parsed URL.
    let normalized = |name: &str| Some(Host::parse(name.trim_end_matches('.')).ok()?.to_string());
    let pattern = match name.strip_prefix("*.").or_else(|| name.strip_prefix('.')) {
        Some(parent) => Pattern::Subdomains(normalized(parent)?),
        None => Pattern::Domain(normalized(name)?),
    };
    Some((pattern, port))
}

impl Pattern {
    fn matches(&self, host: &Host<&str>) -> bool {
        match (self, host) {
            (Pattern::Any, _) => true,
            (Pattern::Network(network), Host::Ipv4(ip)) => network.contains(&IpAddr::V4(*ip)),
            (Pattern::Network(network), Host::Ipv6(ip)) => network.contains(&ip.to_canonical()),
            (Pattern::Domain(domain) | Pattern::Subdomains(domain), Host::Domain(name)) => {
                match name.trim_end_matches('.').strip_suffix(domain.as_str()) {
                    Some("") => matches!(self, Pattern::Domain(_)),
                    Some(labels) => labels.ends_with('.'),
                    None => false,
                }
            }
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bypasses(list: &str, host: &str) -> bool {
        NoProxy::parse(list).matches(&format!("https://{host}/").parse().unwrap())
    }

    #[test]
    fn each_form_matches_its_hosts_only() {
        for (list, direct, proxied) in [
            ("a.example", "a.example:5000", "aa.example"),
            ("A.Example", "b.a.example.", "example"),
            (".a.example", "b.a.example", "ba.example"),
            ("*.a.example", "c.b.a.example", "a.example"),
            ("a.example:443", "a.example", "a.example:5000"),
            ("*.example:5000", "a.example:5000", "a.example"),
            ("bücher.example", "xn--bcher-kva.example", "a.example"),
            ("192.0.2.1", "[::ffff:192.0.2.1]:1", "192.0.2.10"),
            ("192.0.2.1:5000", "192.0.2.1:5000", "192.0.2.1"),
            ("192.0.2.7/25", "192.0.2.127", "192.0.2.128"),
            ("2001:db8::1", "[2001:db8:0::1]:1", "[2001:db8::2]"),
            ("[2001:db8::1]:5000", "[2001:db8::1]:5000", "[2001:db8::1]"),
            ("2001:db8::/64", "[2001:db8::9]", "[2001:db8:1::9]"),
            (",.,:443,b.example:x, a.example ", "a.example", "b.example"),
        ] {
            assert!(bypasses(list, direct), "{list}: {direct}");
            assert!(!bypasses(list, proxied), "{list}: {proxied}");
        }
    }

    #[test]
    fn a_star_matches_names_and_addresses() {
        for host in ["a.example", "192.0.2.1", "[2001:db8::1]"] {
            assert!(
                bypasses("b.example, *", host) && !bypasses("", host),
                "{host}"
            );
        }
    }
}
