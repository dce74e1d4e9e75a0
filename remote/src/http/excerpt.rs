//! The part of a server's error response that goes into a message.

use http::header;
use reqwest::Response;
use url::Url;

use crate::error::{in_words, shown};

/// How much of an error's body is looked at: registries answer with some hundred bytes.
const MAX_EXCERPT: usize = 8 << 10;

/// Query parameters of the registry protocol, which hold no secrets.
const PUBLIC_PARAMETERS: [&str; 5] = ["client_id", "digest", "ns", "scope", "service"];

/// A shorter query value is hidden only after its name: alone, it would match ordinary text.
const MIN_SECRET: usize = 6;

/// The start of an error's body, where it is text for people or programs.
pub(super) async fn excerpt(mut response: Response) -> String {
    let kind = response
        .headers()
        .get(header::CONTENT_TYPE)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default();
    let page = kind.starts_with("text/html");
    if !page && !kind.contains("json") && !kind.starts_with("text/plain") {
        return String::new();
    }
    let mut text = Vec::new();
    while let Ok(Some(chunk)) = response.chunk().await {
        text.extend_from_slice(&chunk);
        if text.len() >= MAX_EXCERPT {
            text.truncate(MAX_EXCERPT);
            break;
        }
    }
    let text = without_query(&String::from_utf8_lossy(&text), response.url());
    match page {
        true => shown(title(&text).unwrap_or_default()),
        false => in_words(&text),
    }
}

/// The title of a page for people, which says what they are told: proxies and web servers answer
/// with such pages.
fn title(page: &str) -> Option<&str> {
    let (_, rest) = page.split_once("<title>")?;
    let (title, _) = rest.split_once("</title>")?;
    Some(title)
}

/// Hides the query values of `url` in `text`, because error pages often repeat the request.
fn without_query(text: &str, url: &Url) -> String {
    let mut text = text.to_owned();
    let pairs = url.query().unwrap_or_default().split('&');
    for (pair, (name, decoded)) in pairs.filter(|pair| !pair.is_empty()).zip(url.query_pairs()) {
        if PUBLIC_PARAMETERS.contains(&&*name) {
            continue;
        }
        text = text.replace(pair, "…");
        let encoded = pair.split_once('=').map_or("", |(_, value)| value);
        for value in [encoded, &decoded] {
            if value.len() >= MIN_SECRET {
                text = text.replace(value, "…");
            }
        }
    }
    text
}
