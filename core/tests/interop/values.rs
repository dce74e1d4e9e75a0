//! Cases of `values-yaml.jsonl` whose outcome here is another one, and why that is well. Read
//! by the test that runs the file (`yaml.rs`) and by the one that lists all differences.

/// Texts that one of the two refuses and the other does not.
pub const DIFFERENT: &[(&str, &str)] = &[
    (
        "scalar \"a\\tb\\u00e9\\x41\\U0001F680\\/\"",
        "YAML 1.2 has the escape \\/",
    ),
    ("double quoted escapes", "YAML 1.2 has the escape \\/"),
    (
        "surrogate escape",
        "a pair of escapes is one character in JSON",
    ),
    (
        "tab after indent",
        "only Go refuses it, and its meaning is unambiguous",
    ),
    (
        "tab in block scalar",
        "only Go refuses it, and its meaning is unambiguous",
    ),
    (
        "directive 1.1",
        "directives are refused because they change how the text is read",
    ),
    (
        "tag directive",
        "directives are refused because they change how the text is read",
    ),
    (
        "duplicate via true",
        "true and \"true\" are one member; Go picks one at random",
    ),
];

/// A text that is deeper than our reader of the JSON beside it goes, and than our own limit.
pub const TOO_DEEP: (&str, &str) = ("deep nesting", "exceeds the nesting limit, and is refused");
