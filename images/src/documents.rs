//! Parses each document on its own, so that an invalid one does not hide the others.

use kubepkg_core::error::shown;
use kubepkg_core::yaml::{Node, go};
use kubepkg_helm::documents::{Document, LIMITS};
use serde::Serialize;

/// A document that could not be read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Unread {
    /// The file, or the template of a chart.
    pub source: String,
    /// Line of the text it stands on, from 1.
    pub line: usize,
    /// Why.
    pub why: String,
}

/// Parses a document of the file `source`. It has several values if it contains `...` lines.
pub(crate) fn parse(document: &Document<'_>, source: &str) -> Result<Vec<Node<'static>>, Unread> {
    go::parse_all(document.text.as_bytes(), &LIMITS).map_err(|mut error| Unread {
        line: document.line + error.line.take().unwrap_or(1) - 1,
        source: document.template.unwrap_or(source).to_owned(),
        why: shown(&error.to_string()),
    })
}

#[cfg(test)]
mod tests {
    use kubepkg_helm::documents::split;

    use super::*;

    #[test]
    fn an_error_names_the_line_of_the_whole_text() {
        let text = "a: 1\n---\nb: 2\nc: [\n---\nd: 4\n";
        let documents = split(text);
        assert_eq!(documents.len(), 3);
        let unread = parse(&documents[1], "x.yaml").unwrap_err();
        assert_eq!(unread.source, "x.yaml");
        assert!((3..=4).contains(&unread.line), "{unread:?}");
        assert!(parse(&documents[2], "x.yaml").is_ok());
    }
}
