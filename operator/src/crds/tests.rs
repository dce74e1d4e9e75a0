//! The API server drops a field that the schema lacks, and the operator cannot read an object
//! that its types refuse. These tests keep schemas and types in step.

use std::collections::BTreeSet;

use serde::de::value::{MapDeserializer, SeqDeserializer};
use serde::de::{DeserializeOwned, Deserializer, IntoDeserializer, Visitor};
use serde_json::{Error, Result, Value, json};

use super::{definitions, document};
use crate::api;

/// Feeds a type an example of every field in a schema, and compares the names it asks for.
struct Example<'a>(&'a Value);

impl IntoDeserializer<'_, Error> for Example<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> Deserializer<'de> for Example<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match self.0["type"].as_str().unwrap() {
            "boolean" => visitor.visit_bool(true),
            "integer" => visitor.visit_i64(self.0["minimum"].as_i64().unwrap_or(-1)),
            "string" if self.0["format"] == "date-time" => {
                visitor.visit_str("2026-01-01T00:00:00Z")
            }
            "string" => visitor.visit_str("text"),
            "array" => visitor.visit_seq(SeqDeserializer::new(
                [Example(&self.0["items"])].into_iter(),
            )),
            _ => {
                let entry = self
                    .0
                    .get("additionalProperties")
                    .map(|schema| ("key", Example(schema)));
                visitor.visit_map(MapDeserializer::new(entry.into_iter()))
            }
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_some(self)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &str,
        fields: &[&str],
        visitor: V,
    ) -> Result<V::Value> {
        if self.0["x-kubernetes-preserve-unknown-fields"] == true {
            return self.deserialize_any(visitor);
        }
        let properties = self.0["properties"].as_object().unwrap();
        let in_schema: BTreeSet<_> = properties.keys().map(String::as_str).collect();
        assert_eq!(in_schema, fields.iter().copied().collect(), "{name}");
        visitor.visit_map(MapDeserializer::new(properties.iter().map(
            |(field, schema)| {
                assert!(schema["description"].is_string(), "{name}.{field}");
                (field.as_str(), Example(schema))
            },
        )))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &str,
        variants: &[&str],
        visitor: V,
    ) -> Result<V::Value> {
        // A new reason must not need a new CRD.
        if name != "Reason" {
            assert_eq!(self.0["enum"], json!(variants), "{name}");
        }
        visitor.visit_enum(variants[0].into_deserializer())
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf unit unit_struct
        newtype_struct seq tuple tuple_struct map identifier ignored_any
    }
}

fn assert_agree<Spec: DeserializeOwned, Status: DeserializeOwned>(definition: &Value) {
    let fields = &definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"];
    Spec::deserialize(Example(&fields["spec"])).unwrap();
    Status::deserialize(Example(&fields["status"])).unwrap();
}

#[test]
fn schemas_and_types_have_the_same_fields() {
    let [source, package, revision, repository, config] =
        definitions(api::GROUP).try_into().unwrap();
    assert_agree::<api::PackageSourceSpec, api::ConditionsStatus>(&source);
    assert_agree::<api::PackageSpec, api::PackageStatus>(&package);
    assert_agree::<api::PackageRevisionSpec, api::PackageRevisionStatus>(&revision);
    assert_agree::<api::RepositorySpec, api::RepositoryStatus>(&repository);
    assert_agree::<api::OperatorConfigSpec, api::ConditionsStatus>(&config);
}

/// `kubectl apply` copies an object into its annotations, which hold 256 KiB.
#[test]
fn definitions_fit_kubectl_apply() {
    for definition in definitions(api::GROUP) {
        assert!(document(&definition).len() < 200 << 10);
    }
}
