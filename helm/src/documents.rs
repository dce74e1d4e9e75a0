//! Splits a YAML stream, such as the output of Helm, into documents without parsing it.

use kubepkg_core::yaml::Limits;

/// Limits for parsing one document. They bound memory and are far above any real object.
pub const LIMITS: Limits = Limits {
    bytes: 64 * 1024 * 1024,
    depth: 128,
    nodes: 2_000_000,
    expansion: 4 * 1024 * 1024,
};

/// One document of a text.
#[derive(Debug)]
pub struct Document<'t> {
    /// The template named in Helm's `# Source:` comment.
    pub template: Option<&'t str>,
    /// The number of its first line, starting at 1.
    pub line: usize,
    /// The YAML text.
    pub text: &'t str,
}

/// Starts the comment in which Helm names the template.
const SOURCE: &str = "# Source: ";

/// Returns the non-empty documents of `text`. A `---` line ends a document in every parser state,
/// so splitting there is safe.
pub fn split(text: &str) -> Vec<Document<'_>> {
    let mut found = Vec::new();
    let mut begin = 0;
    let mut line = 1;
    let mut at = 0;
    for (number, next) in (1..).zip(text.split_inclusive('\n')) {
        let separates = next
            .strip_prefix("---")
            .is_some_and(|rest| rest.trim_end().is_empty() || rest.starts_with([' ', '\t']));
        if separates {
            found.push((line, &text[begin..at]));
            // Text after the dashes belongs to the next document.
            begin = at + 3;
            line = number;
        }
        at += next.len();
    }
    found.push((line, &text[begin..]));
    let with_content = |text: &str| {
        text.lines()
            .map(str::trim)
            .any(|line| !line.is_empty() && !line.starts_with('#'))
    };
    found
        .into_iter()
        .filter(|(_, text)| with_content(text))
        .map(|(line, text)| Document {
            template: text
                .lines()
                .take_while(|line| line.trim().is_empty() || line.starts_with('#'))
                .find_map(|line| line.strip_prefix(SOURCE))
                .map(str::trim),
            line,
            text,
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_are_cut_at_dashes_and_know_their_line() {
        let text = "# a comment\n---\n# Source: web/templates/a.yaml\na: 1\n---\n---\nb: |\n  ---\n  x\n--- {c: 1}\n----\n";
        let documents = split(text);
        let positions: Vec<_> = documents.iter().map(|d| (d.template, d.line)).collect();
        assert_eq!(
            positions,
            [(Some("web/templates/a.yaml"), 2), (None, 6), (None, 10)]
        );
        assert!(documents[1].text.contains("  ---"));
    }
}
