//! Writes JSON that YAML parsers read as well.
//!
//! YAML is not quite a superset of JSON. One odd annotation of one chart must not make the whole
//! `index.yaml` unreadable.

use serde_json::Value;

/// YAML limits a key to 1024 characters, quotes and escapes included.
const MAX_KEY: usize = 1024;

/// Returns `value` as indented JSON, without the members whose keys are too long for YAML.
pub(super) fn to_string(mut value: Value) -> String {
    drop_long_keys(&mut value);
    escape(&format!("{value:#}\n"))
}

fn drop_long_keys(value: &mut Value) {
    match value {
        Value::Object(members) => {
            members.retain(|key, _| escape(&Value::from(&**key).to_string()).len() < MAX_KEY);
            members.values_mut().for_each(drop_long_keys);
        }
        Value::Array(items) => items.iter_mut().for_each(drop_long_keys),
        _ => {}
    }
}

/// Escapes what YAML forbids or takes for a line break. JSON has these only inside strings.
fn escape(json: &str) -> String {
    let mut text = String::with_capacity(json.len());
    for character in json.chars() {
        match u32::from(character) {
            code @ (0x7F..=0x9F | 0x2028 | 0x2029 | 0xFEFF | 0xFFFE | 0xFFFF) => {
                text.push_str(&format!("\\u{code:04x}"));
            }
            _ => text.push(character),
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use kubepkg_core::yaml::strict;
    use serde_json::json;

    use super::*;

    #[test]
    fn json_and_yaml_parsers_read_the_same_annotations() {
        let odd = "a\u{2028}b\u{85}\u{7f}\u{9b}\u{ffff} é😀";
        let longest = "k".repeat(MAX_KEY - 3);
        let too_long = "\u{2028}".repeat(200);
        let text = to_string(json!([{odd: odd, &longest: "kept", too_long: "dropped"}]));
        let want = json!([{odd: odd, longest: "kept"}]);
        assert_eq!(serde_json::from_str::<Value>(&text).unwrap(), want);
        let yaml: Vec<BTreeMap<String, String>> = strict::from_str(&text).unwrap();
        assert_eq!(json!(yaml), want);
    }
}
