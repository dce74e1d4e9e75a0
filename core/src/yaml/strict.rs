//! Reading files that people write for us: everything means one thing, or it is an error.

use serde::de::DeserializeOwned;

use super::de::{De, Policy};
use super::error::{Fault, Problem, YamlError, shown};
use super::node::{Node, Value};
use super::source::{decode, key_offset};
use super::tree::{Limits, Reader, Tree};

/// One document of a file, parsed but not yet judged: a file may hold documents that are
/// none of our business beside ours.
#[derive(Clone, Debug)]
pub struct Document<'a> {
    text: &'a str,
    tree: Tree,
}

/// Reads the one document of `text` as a `T`.
pub fn from_str<T: DeserializeOwned>(text: &str) -> Result<T, YamlError> {
    from_str_within(text, &Limits::default())
}

/// [`from_str`] with other limits.
pub fn from_str_within<T: DeserializeOwned>(text: &str, limits: &Limits) -> Result<T, YamlError> {
    let text = decode(text.as_bytes(), limits)?;
    single_document(&text, limits)?.read()
}

/// Reads a settings file: like [`from_str`], but every empty value is an error, and an unknown
/// member is a [`Problem::Other`] that lists the known ones.
///
/// Commenting out the entries of `push:` or `approvals:` must not switch the check off, as it
/// would if empty meant unset. An explicit `[]` or `{}` is a value.
pub fn settings<T: DeserializeOwned>(text: &str) -> Result<T, YamlError> {
    let limits = Limits::default();
    let text = decode(text.as_bytes(), &limits)?;
    let document = single_document(&text, &limits)?;
    match first_empty(&text, document.root(), 0) {
        Some(fault) => Err(fault.into_error(&text)),
        None => document.read_listing_members(),
    }
}

/// Finds the first empty value in `node`, whose own key or list entry is at the offset `at`.
fn first_empty(text: &str, node: &Node<'_>, at: usize) -> Option<Fault> {
    match &node.value {
        Value::List(items) => items.iter().enumerate().find_map(|(index, item)| {
            let fault = first_empty(text, item, item.offset())?;
            Some(fault.under(format_args!("[{index}]"), item.at))
        }),
        Value::Map(members) => members
            .iter()
            .filter_map(|(key, value)| {
                let at = if is_empty(value) {
                    key_offset(text, key, value)
                } else {
                    value.offset()
                };
                Some(first_empty(text, value, at)?.under(key, value.at))
            })
            .min_by_key(|fault| fault.at),
        _ => is_empty(node).then(|| Fault::new(0, Problem::Empty).at(at)),
    }
}

fn is_empty(node: &Node<'_>) -> bool {
    node.text().is_some_and(|text| text.trim().is_empty())
}

fn single_document<'a>(text: &'a str, limits: &Limits) -> Result<Document<'a>, YamlError> {
    let mut reader = Reader::new(text, limits);
    let Some(first) = reader.next()? else {
        return Err(YamlError {
            line: None,
            path: String::new(),
            problem: Box::new(Problem::NoDocument),
        });
    };
    while let Some(next) = reader.next()? {
        // a `---` at the end of the file begins an empty document
        if next.root.value != Value::Null {
            let problem = Problem::Other("only one document is wanted here".to_owned());
            return Err(Fault::new(next.root.at, problem).into_error(text));
        }
    }
    reader.finish()?;
    Ok(Document { text, tree: first })
}

/// The documents of `text`, empty ones left out.
pub fn documents<'a>(text: &'a str, limits: &Limits) -> Result<Vec<Document<'a>>, YamlError> {
    let text = text.strip_prefix('\u{FEFF}').unwrap_or(text);
    // What is decoded from UTF-8 text is that text.
    decode(text.as_bytes(), limits)?;
    let mut reader = Reader::new(text, limits);
    let mut found = Vec::new();
    while let Some(tree) = reader.next()? {
        if tree.root.value != Value::Null {
            found.push(Document { text, tree });
        }
    }
    reader.finish()?;
    Ok(found)
}

impl Document<'_> {
    /// The value of the top-level member `kind`, where it is text.
    pub fn kind(&self) -> Option<&str> {
        match &self.tree.root.member("kind")?.value {
            Value::Text(kind) => Some(kind),
            _ => None,
        }
    }

    /// The line this document begins on.
    pub fn line(&self) -> usize {
        self.tree.line
    }

    /// The value tree, unjudged.
    pub fn root(&self) -> &Node<'static> {
        &self.tree.root
    }

    /// The error that a key is given twice, where one is: for readers that otherwise take
    /// documents as their authors' tools do.
    pub fn duplicate(&self) -> Option<YamlError> {
        let (at, key) = self.tree.flaws.duplicate.as_ref()?;
        let fault = Fault::new(*at, Problem::Duplicate(key.clone()));
        Some(fault.into_error(self.text))
    }

    /// Reads a `T`, refusing whatever readers could disagree on.
    pub fn read<T: DeserializeOwned>(&self) -> Result<T, YamlError> {
        self.deserialize()
            .map_err(|fault| fault.into_error(self.text))
    }

    /// Like [`Document::read`], but reports an unknown member as a [`Problem::Other`] that lists
    /// the known ones.
    pub(crate) fn read_listing_members<T: DeserializeOwned>(&self) -> Result<T, YamlError> {
        self.deserialize()
            .map_err(|fault| fault.listing_members().into_error(self.text))
    }

    fn deserialize<T: DeserializeOwned>(&self) -> Result<T, Fault> {
        if let Some(flaw) = self.flaw() {
            return Err(flaw);
        }
        T::deserialize(De {
            node: &self.tree.root,
            policy: &Policy::Strict(self.text),
        })
    }

    fn flaw(&self) -> Option<Fault> {
        let flaws = &self.tree.flaws;
        if let Some((at, key)) = &flaws.duplicate {
            return Some(Fault::new(*at, Problem::Duplicate(key.clone())));
        }
        for (at, feature) in [
            (flaws.anchor, "anchors and aliases"),
            (flaws.merge, "merge keys"),
            (flaws.tag, "tags"),
        ] {
            if let Some(at) = at {
                return Some(Fault::new(at, Problem::Feature(feature)));
            }
        }
        let (at, raw, reading) = flaws.key.as_ref()?;
        let raw = shown(raw);
        Some(Fault::new(
            *at,
            Problem::Unquoted {
                better: format!("\"{raw}\""),
                raw,
                reading: reading.clone(),
            },
        ))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde::Deserialize;

    use super::*;

    #[derive(Debug, Default, Deserialize, PartialEq)]
    #[serde(default, deny_unknown_fields)]
    struct Settings {
        name: String,
        count: u8,
        on: Option<bool>,
        mode: Option<Mode>,
        more: BTreeMap<String, Vec<String>>,
    }

    #[derive(Debug, Deserialize, PartialEq)]
    #[serde(rename_all = "lowercase")]
    enum Mode {
        Fast,
        Limit(u32),
    }

    fn error(text: &str) -> String {
        from_str::<Settings>(text).unwrap_err().to_string()
    }

    #[test]
    fn reads_what_is_plain() {
        let text =
            "name: \"1.10\"\ncount: 3\n\"on\": true\nmode: {limit: 5}\nmore:\n  a: [b]\n  c:\n";
        let read: Settings = from_str(text).unwrap();
        assert_eq!(
            (read.name.as_str(), read.count, read.on),
            ("1.10", 3, Some(true))
        );
        assert_eq!(read.mode, Some(Mode::Limit(5)));
        assert_eq!((read.more["a"].len(), read.more["c"].len()), (1, 0));
        let fast: Settings = from_str("mode: fast\n").unwrap();
        assert_eq!(fast.mode, Some(Mode::Fast));
    }

    #[test]
    fn an_unjudged_document_tells_a_key_that_is_given_twice() {
        let text = "a: 1\n---\nb:\n  c: 1\n  d: 2\n  c: 3\n";
        let documents = documents(text, &Limits::default()).unwrap();
        assert_eq!(documents[0].duplicate(), None);
        let error = documents[1].duplicate().unwrap();
        assert_eq!(error.to_string(), "line 6: \"c\" is given twice");
        let inner = documents[1].root().member("b").unwrap();
        let inner = inner.member("d").unwrap();
        assert_eq!(&text[inner.offset()..=inner.offset()], "2");
    }

    #[test]
    fn booleans_may_be_capitalised_and_a_separator_may_end_the_file() {
        for (text, want) in [("TRUE", true), ("False", false), ("FALSE\n---\n", false)] {
            let read: Settings = from_str(&format!("\"on\": {text}")).unwrap();
            assert_eq!(read.on, Some(want));
        }
    }

    #[test]
    fn an_empty_setting_is_an_error_on_the_line_of_its_key() {
        for (text, line, path) in [
            ("count: 1\nmode:\n# fast\n\nname: a", 2, "mode"),
            ("name: mode\nmode:", 2, "mode"),
            ("more:\n  b:\n  # - x\n  a:\n", 2, "more.b"),
            ("more:\n  a:\n  - x\n  -\n  - z", 4, "more.a[1]"),
            ("count: 1\nmode: ~", 2, "mode"),
            ("count: 1\nname: \"\"", 2, "name"),
            ("{count: 1,\n more: null}", 2, "more"),
        ] {
            let error = settings::<Settings>(text).unwrap_err();
            assert_eq!(*error.problem, Problem::Empty, "{text}");
            assert_eq!(
                (error.line, error.path.as_str()),
                (Some(line), path),
                "{text}"
            );
        }
        assert!(settings::<Settings>("more: {a: []}").is_ok());
    }

    #[test]
    fn an_unknown_member_can_be_matched_and_settings_list_the_known_ones() {
        let error = from_str::<Settings>("a: 1").unwrap_err();
        assert_eq!(*error.problem, Problem::Unknown("a".to_owned()));
        assert_eq!(
            settings::<Settings>("a: 1").unwrap_err().to_string(),
            "line 1: unknown member \"a\"; known here: name, count, on, mode, more"
        );
    }

    #[test]
    fn says_line_member_and_remedy() {
        for (text, want) in [
            (
                "\nname: 1.10",
                "line 2: name: unquoted, 1.10 is a number; write \"1.10\"",
            ),
            (
                "name: ~",
                "line 1: name: unquoted, ~ is nothing; write \"~\"",
            ),
            (
                "name:",
                "line 1: name: there is no value; write one, or remove the line",
            ),
            (
                "count: 010",
                "line 1: count: unquoted, 010 is 8; write 8, or \"010\" if text is meant",
            ),
            (
                "\"on\": no",
                "line 1: on: unquoted, no is false; write false, or \"no\" if text is meant",
            ),
            ("on: true", "line 1: unquoted, on is true; write \"on\""),
            (
                "count: 1\na:\n  # a\n  a: 1",
                "line 2: unknown member \"a\"",
            ),
            ("name: [x]", "line 1: name: text is wanted, not a list"),
            (
                "more: {a: [x, {}]}",
                "line 1: more.a[1]: text is wanted, not a map",
            ),
            (
                "name: a\n---\nname: b",
                "line 3: only one document is wanted here",
            ),
            (
                "name: !!str a",
                "line 1: tags are not allowed in this file; write the values out",
            ),
        ] {
            assert_eq!(error(text), want, "{text}");
        }
        assert!(error("```yaml\nname: a\n```\n").contains("Markdown fence"));
        assert!(error("count: 1\nname:\u{A0}a\nmode: fast\n").contains("no-break space"));
        assert!(error("count: 300").starts_with("line 1: count: "));
    }
}
