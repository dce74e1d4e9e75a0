//! Builds the chart of a component from a package tree.

use std::collections::BTreeMap;

use crate::api::{Component, Library, Variant};
use crate::error::shown;

/// File contents by relative path.
type Files = BTreeMap<String, Vec<u8>>;

/// A package tree lacks a file or library that a component needs.
#[derive(Debug, thiserror::Error)]
#[error("the package tree lacks {} for component {}", shown(.missing), shown(.component))]
pub struct ComposeError {
    missing: String,
    component: String,
}

/// Returns the chart of `component` below `root`, with its libraries, and the values to apply.
///
/// The first of the component's values files replaces `values.yaml`; the others are merged in.
pub fn compose_chart(
    tree: &Files,
    root: &str,
    variant: &Variant,
    component: &Component,
) -> Result<(Files, Vec<Vec<u8>>), ComposeError> {
    let missing = |what: &str| ComposeError {
        missing: what.to_owned(),
        component: component.name.clone(),
    };
    let mut files = folder(tree, root, &component.path);
    if !files.contains_key("Chart.yaml") {
        return Err(missing("Chart.yaml"));
    }
    for (n, name) in component.libraries.iter().enumerate() {
        let library = variant
            .libraries
            .iter()
            .find(|library| library_name(library) == name)
            .map(|library| folder(tree, root, &library.path))
            .filter(|files| !files.is_empty());
        let library = library.ok_or_else(|| missing(&format!("library {name}")))?;
        // Helm reads a subchart's name from its Chart.yaml, so the package's text stays out of paths.
        files.retain(|path, _| !path.starts_with(&format!("charts/{name}/")));
        for (path, content) in library {
            files.insert(format!("charts/library-{n}/{path}"), content);
        }
    }
    let mut values = Vec::new();
    for name in &component.values_files {
        let content = files.get(&elements(name).collect::<Vec<_>>().join("/"));
        values.push(content.ok_or_else(|| missing(name))?.clone());
    }
    if !values.is_empty() {
        files.insert("values.yaml".to_owned(), values.remove(0));
    }
    Ok((files, values))
}

fn library_name(library: &Library) -> &str {
    match library.name.as_str() {
        "" => elements(&library.path).last().unwrap_or_default(),
        name => name,
    }
}

fn folder(tree: &Files, root: &str, path: &str) -> Files {
    let prefix: String = elements(root)
        .chain(elements(path))
        .flat_map(|element| [element, "/"])
        .collect();
    tree.iter()
        .filter_map(|(path, content)| {
            Some((path.strip_prefix(&prefix)?.to_owned(), content.clone()))
        })
        .collect()
}

fn elements(path: &str) -> impl Iterator<Item = &str> {
    path.split('/')
        .filter(|element| !matches!(*element, "" | "."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn libraries_and_values_files_are_applied() {
        let paths = [
            "p/web/Chart.yaml",
            "p/web/values.yaml",
            "p/web/a.yaml",
            "p/web/b.yaml",
            "p/web2/other",
            "p/lib/common/Chart.yaml",
        ];
        let tree: Files = paths.map(|path| (path.to_owned(), path.into())).into();
        let variant: Variant = crate::yaml::strict::from_str(
            "name: default\nlibraries: [{path: lib/common}]\ncomponents:\n\
             - {name: web, path: ./web/, libraries: [common], valuesFiles: [a.yaml, b.yaml]}\n",
        )
        .unwrap();
        let component = &variant.components[0];
        let Ok((files, values)) = compose_chart(&tree, "/p", &variant, component) else {
            panic!("no chart");
        };
        assert_eq!(files.len(), 5);
        assert_eq!(files["values.yaml"], b"p/web/a.yaml");
        assert_eq!(
            files["charts/library-0/Chart.yaml"],
            b"p/lib/common/Chart.yaml"
        );
        assert_eq!(values, [b"p/web/b.yaml"]);
        let error = compose_chart(&tree, "other", &variant, component).unwrap_err();
        assert_eq!(
            error.to_string(),
            "the package tree lacks Chart.yaml for component web"
        );
    }
}
