//! What an installer needs to know about a chart, found without rendering it.

use kubepkg_core::chart::Dependency;
use serde_json::Value as Json;

use super::Chart;

const POST_HOOKS: [&str; 3] = ["post-install", "post-upgrade", "post-rollback"];

impl Chart {
    /// Returns path and content of the files in `crds/`, also of the subcharts that `values` enable.
    pub fn crd_files(&self, values: &Json) -> Vec<(&str, &[u8])> {
        let is_manifest = |path: &str| {
            let path = path.to_ascii_lowercase();
            [".yaml", ".yml", ".json"]
                .iter()
                .any(|extension| path.ends_with(extension))
        };
        self.enabled_charts(&[values], &[&values["tags"]])
            .into_iter()
            .flat_map(|chart| &chart.files)
            .filter(|(path, _)| path.starts_with("crds/") && is_manifest(path))
            .map(|(path, content)| (path.as_str(), content.as_slice()))
            .collect()
    }

    /// Whether the chart may have hooks that run after its objects are applied. This searches the
    /// text, so it is also true for hooks that a template's condition turns off.
    pub fn may_have_post_hooks(&self, values: &Json) -> bool {
        let mentions = |text: &str| POST_HOOKS.iter().any(|hook| text.contains(hook));
        // Templates can include any file, so only documentation and CRDs are left out.
        let may_render = |path: &str| {
            !path.ends_with(".md")
                && !["charts/", "crds/", "ci/", "Chart.", "values."]
                    .iter()
                    .any(|start| path.starts_with(start))
        };
        let in_chart = |chart: &Chart| {
            let mut files = chart.files.iter().filter(|(path, _)| may_render(path));
            mentions(&chart.values.to_string())
                || files.any(|(_, text)| mentions(&String::from_utf8_lossy(text)))
        };
        let charts = self.enabled_charts(&[values], &[&values["tags"]]);
        mentions(&values.to_string()) || charts.into_iter().any(in_chart)
    }

    /// Returns this chart and its enabled subcharts. `overrides` and `tags` come from the user and
    /// from parent charts; earlier ones win.
    fn enabled_charts(&self, overrides: &[&Json], tags: &[&Json]) -> Vec<&Chart> {
        let layers = [overrides, &[&self.values]].concat();
        let tags = [tags, &[&self.values["tags"]]].concat();
        let dependencies = &self.metadata.dependencies;

        // Conditions also see the defaults of subcharts.
        let defaults: Json = dependencies
            .iter()
            .filter_map(|dependency| {
                Some((key(dependency), self.subchart(dependency)?.values.clone()))
            })
            .collect();
        let visible = [layers.as_slice(), &[&defaults]].concat();
        let listed = dependencies
            .iter()
            .filter(|dependency| is_enabled(dependency, &visible, &tags))
            .filter_map(|dependency| Some((key(dependency), self.subchart(dependency)?)));
        let unlisted = self
            .subcharts
            .iter()
            .map(|chart| (chart.metadata.name.as_str(), chart))
            .filter(|(name, _)| {
                dependencies
                    .iter()
                    .all(|dependency| dependency.name != *name)
            });

        let globals: Vec<Json> = layers
            .iter()
            .filter_map(|layer| Some(serde_json::json!({"global": layer.get("global")?})))
            .collect();
        let mut charts = vec![self];
        for (key, chart) in listed.chain(unlisted) {
            let own = layers.iter().map(|layer| &layer[key]);
            let overrides: Vec<&Json> = globals.iter().chain(own).collect();
            charts.extend(chart.enabled_charts(&overrides, &tags));
        }
        charts
    }
}

/// The key of a dependency's values.
fn key(dependency: &Dependency) -> &str {
    match dependency.alias.as_str() {
        "" => &dependency.name,
        alias => alias,
    }
}

/// Helm's rule: the first condition with a boolean value decides. Without one, a dependency is
/// disabled only if a tag is false and none is true.
fn is_enabled(dependency: &Dependency, values: &[&Json], tags: &[&Json]) -> bool {
    let condition = |path: &str| {
        let lookup = |layer| path.split('.').try_fold(layer, Json::get);
        values.iter().copied().find_map(lookup)?.as_bool()
    };
    let tag = |name: &String| tags.iter().find_map(|layer| layer.get(name))?.as_bool();
    let by_condition = dependency.condition.trim().split(',').find_map(condition);
    by_condition
        .or_else(|| dependency.tags.iter().filter_map(tag).max())
        .unwrap_or(true)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn chart() -> Chart {
        let files = [
            (
                "Chart.yaml",
                "name: web\nversion: 1.0.0\ndependencies:\n\
                - {name: db, alias: main, condition: 'useDb,main.enabled'}\n\
                - {name: mail, tags: [a, b]}\n",
            ),
            ("values.yaml", "# post-install\ntags: {a: false}"),
            ("crds/web.yaml", "web"),
            ("crds/README.md", "post-install"),
            ("charts/db/Chart.yaml", "name: db\nversion: 1.0.0"),
            ("charts/db/values.yaml", "enabled: false"),
            ("charts/db/crds/db.yml", "db"),
            ("charts/db/templates/job.yaml", "helm.sh/hook: post-upgrade"),
            ("charts/mail/Chart.yaml", "name: mail\nversion: 1.0.0"),
            ("charts/mail/crds/mail.json", "mail"),
            ("charts/extra/Chart.yaml", "name: extra\nversion: 1.0.0"),
            ("charts/extra/crds/extra.yaml", "extra"),
        ];
        Chart::from_files("web", files).unwrap()
    }

    #[test]
    fn crds_of_disabled_subcharts_are_left_out() {
        let chart = chart();
        for (values, expected) in [
            (json!({}), "web extra"),
            (json!({"main": {"enabled": true}}), "web db extra"),
            (
                json!({"main": {"enabled": true}, "useDb": false}),
                "web extra",
            ),
            (json!({"tags": {"b": true}}), "web mail extra"),
        ] {
            let files = chart.crd_files(&values).into_iter();
            let found: Vec<_> = files
                .map(|(_, text)| str::from_utf8(text).unwrap())
                .collect();
            assert_eq!(found.join(" "), expected, "{values}");
        }
    }

    #[test]
    fn post_hooks_are_found_in_templates_and_values() {
        assert!(!chart().may_have_post_hooks(&json!({})));
        assert!(chart().may_have_post_hooks(&json!({"useDb": true})));
        assert!(chart().may_have_post_hooks(&json!({"helm.sh/hook": "post-install"})));
    }
}
