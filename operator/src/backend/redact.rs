//! Removes secret values from the output of a tool.
//!
//! Templates and the API server quote values in their errors. This finds them verbatim, escaped and
//! in base64; it cannot follow a template that transforms a value in other ways.

use std::collections::BTreeSet;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use serde_json::Value as Json;

const REDACTED: &str = "[redacted]";

/// Shorter values are too often parts of ordinary words.
const MIN_LENGTH: usize = 4;

/// Values under keys with these endings are redacted even if they are public.
const SENSITIVE_KEYS: [&str; 7] = [
    "password",
    "passphrase",
    "secret",
    "token",
    "apikey",
    "privatekey",
    "secretkey",
];

/// Replaces in `text` each of `values` that `public` does not have in the same position.
pub(crate) fn redact(text: &str, values: &Json, public: &Json) -> String {
    let mut secrets = BTreeSet::new();
    collect(values, public, &mut secrets);
    // Mark first: replacing one secret could break up another that overlaps it.
    let mut hidden = vec![false; text.len()];
    for secret in &secrets {
        for (start, _) in text.match_indices(secret) {
            hidden[start..start + secret.len()].fill(true);
        }
    }
    let mut output = String::new();
    for (at, character) in text.char_indices() {
        if !hidden[at] {
            output.push(character);
        } else if at == 0 || !hidden[at - 1] {
            output.push_str(REDACTED);
        }
    }
    output
}

fn collect(value: &Json, public: &Json, secrets: &mut BTreeSet<String>) {
    match value {
        Json::Object(members) => {
            for (key, value) in members {
                let lowercase = key.to_ascii_lowercase();
                let sensitive = SENSITIVE_KEYS
                    .iter()
                    .any(|ending| lowercase.ends_with(ending));
                collect(
                    value,
                    if sensitive { &Json::Null } else { &public[key] },
                    secrets,
                );
            }
        }
        Json::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                collect(item, &public[index], secrets);
            }
        }
        Json::String(text) if value != public => secrets.extend(spellings(text)),
        Json::Number(number) if value != public => secrets.extend(spellings(&number.to_string())),
        _ => {}
    }
}

fn spellings(secret: &str) -> Vec<String> {
    let escape = |text: &str| {
        let quoted = Json::from(text).to_string();
        quoted[1..quoted.len() - 1].to_owned()
    };
    let parts = secret.lines().map(str::trim).chain([secret]);
    let spell = |part: &str| {
        let escaped = escape(part);
        let go_json = escaped
            .replace('&', "\\u0026")
            .replace('<', "\\u003c")
            .replace('>', "\\u003e");
        // Helm's log lines quote errors that already quote a value.
        [
            part.to_owned(),
            STANDARD_NO_PAD.encode(part),
            escape(&escaped),
            escape(&go_json),
            escaped,
            go_json,
        ]
    };
    parts
        .filter(|part| part.len() >= MIN_LENGTH)
        .flat_map(spell)
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn secrets_are_found_in_each_spelling() {
        let values =
            json!({"a": ["pä\"s&s"], "pem": "line-one\n  line-two", "pin": 123456, "b": "3456xy"});
        for text in [
            "pä\"s&s",
            r#"pä\"s&s"#,
            r#"pä\\\"s&s"#,
            r#"pä\"s\u0026s"#,
            "line-two",
            "MTIzNDU2",
            "123456xy",
        ] {
            assert_eq!(
                redact(&format!("<{text}>"), &values, &Json::Null),
                "<[redacted]>",
                "{text}"
            );
        }
    }

    #[test]
    fn public_values_stay_unless_their_key_is_sensitive() {
        let values = json!({"image": "nginx", "db": {"rootPassword": "hunter2"}});
        assert_eq!(
            redact("nginx hunter2", &values, &values),
            "nginx [redacted]"
        );
    }
}
