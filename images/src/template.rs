//! What can be read from a Go template without running it: comments and conditions.

use std::ops::Range;

use kubepkg_helm::Chart;

/// The templates of `chart` without their comments, named as Helm names them.
pub(crate) fn own_templates(chart: &Chart) -> impl Iterator<Item = (String, String)> {
    chart
        .files()
        .iter()
        .filter(|(path, _)| path.starts_with("templates/"))
        .map(|(path, text)| {
            (
                format!("{}/{path}", chart.metadata.name),
                without_comments(&String::from_utf8_lossy(text)),
            )
        })
}

/// The templates of `chart` and its subcharts.
pub(crate) fn all_templates(chart: &Chart) -> Vec<(String, String)> {
    let name = &chart.metadata.name;
    let inner = chart.subcharts.iter().flat_map(all_templates);
    let inner = inner.map(|(path, text)| (format!("{name}/charts/{path}"), text));
    own_templates(chart).chain(inner).collect()
}

/// The actions of a template: the range of each `{{ … }}`, and its body without trim marks.
fn actions(text: &str) -> impl Iterator<Item = (Range<usize>, &str)> {
    let mut end = 0;
    std::iter::from_fn(move || {
        let start = end + text[end..].find("{{")?;
        let rest = text[start + 2..].trim_start_matches('-').trim_start();
        // A comment may contain `}}`.
        let skip = if rest.starts_with("/*") {
            rest.find("*/")?
        } else {
            0
        };
        let length = skip + rest[skip..].find("}}")?;
        end = text.len() - rest.len() + length + 2;
        Some((start..end, rest[..length].trim_end_matches('-').trim_end()))
    })
}

/// Removes `{{/* comments */}}`. Line numbers stay the same.
pub(crate) fn without_comments(text: &str) -> String {
    let mut kept = String::with_capacity(text.len());
    let mut from = 0;
    for (range, _) in actions(text).filter(|(_, body)| body.starts_with("/*")) {
        kept.push_str(&text[from..range.start]);
        from = range.end;
        kept.extend(text[range].matches('\n'));
    }
    kept + &text[from..]
}

/// The paths of the values that `if` actions test, also inside `with` blocks.
pub(crate) fn tested_values(text: &str) -> Vec<Vec<&str>> {
    let mut tested = Vec::new();
    // For each open block, the value that `.` stands for, if it is known.
    let mut scopes: Vec<Option<Vec<&str>>> = Vec::new();
    for (_, body) in actions(text) {
        let words = body.split(|c: char| c.is_whitespace() || "()|".contains(c));
        let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
        let dot = scopes.last().cloned().flatten();
        let path = |word| value_path(word, dot.as_deref());
        if let ["if", condition @ ..] | ["else", "if", condition @ ..] = &words[..] {
            tested.extend(condition.iter().copied().filter_map(path));
        }
        match words[..] {
            ["if", ..] => scopes.push(dot),
            ["with", value] => scopes.push(path(value)),
            ["with" | "range" | "define" | "block", ..] => scopes.push(None),
            ["end"] => drop(scopes.pop()),
            _ => {}
        }
    }
    tested
}

/// Deeper than any chart's values. Bounds the memory that nested `with` blocks take.
const MAX_DEPTH: usize = 32;

fn value_path<'t>(word: &'t str, dot: Option<&[&'t str]>) -> Option<Vec<&'t str>> {
    let (base, rest) = match word.split_once(".Values.") {
        Some((_, rest)) => (&[][..], rest),
        None => (dot?, word.strip_prefix('.')?),
    };
    let path: Vec<&str> = base.iter().copied().chain(rest.split('.')).collect();
    (path.len() <= MAX_DEPTH).then_some(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_go_and_lines_stay() {
        let text = "a{{- /* {{ x }}\nimage: busybox\n*/ -}}b {{ c }}{{/* d */}} /* e */ {{/* open";
        assert_eq!(without_comments(text), "a\n\nb {{ c }} /* e */ {{/* open");
    }

    #[test]
    fn conditions_are_resolved_in_their_scope() {
        let text = "
{{- if and .Values.a.enable ($.Values.b) -}}{{ .Values.printed }}{{ end }}
{{ with .Values.c }}
  {{ range .items }}{{ if .unknown }}{{ end }}{{ end }}
  {{ if .d }}{{ else if .e.use }}{{ end }}
{{ end }}
{{ if .Release.IsInstall }}{{ end }}";
        let paths: Vec<String> = tested_values(text)
            .iter()
            .map(|path| path.join("."))
            .collect();
        assert_eq!(paths, ["a.enable", "b", "c.d", "c.e.use"]);
    }
}
