//! The state machine on a simulated cluster. Each scenario runs once undisturbed, and once more
//! for every write with a crash right after it; all runs must end in the same state.

mod cluster;
mod lifecycle;
mod operator;
mod relations;

use serde_json::{Value, json};

use self::cluster::Cluster;

fn with_crashes(scenario: impl Fn(&mut Cluster)) {
    let mut undisturbed = Cluster::new(None);
    scenario(&mut undisturbed);
    for write in 1..=undisturbed.writes {
        println!("crash after write {write}");
        let mut crashed = Cluster::new(Some(write));
        scenario(&mut crashed);
        assert_eq!(crashed.summary(), undisturbed.summary());
    }
}

/// The spec of a rollback-safe PackageSource. A component is `name` or `name:chart`; the chart
/// `broken` fails to apply, `slow` never becomes ready, and the name `hook` makes a hook.
fn source(version: &str, components: &[&str]) -> Value {
    let component = |text: &&str| {
        let (name, chart) = text.split_once(':').unwrap_or((text, "good"));
        let phase = if name == "hook" { "PreUpgrade" } else { "" };
        json!({"name": name, "chart": {"name": chart}, "install": {"namespace": "apps", "phase": phase}})
    };
    let components: Vec<_> = components.iter().map(component).collect();
    json!({"version": version, "rollback": {"safe": true}, "variants": [{"name": "default", "components": components}]})
}

fn with(mut source: Value, field: &str, value: Value) -> Value {
    source[field] = value;
    source
}

fn requiring(mut source: Value, requirement: Value) -> Value {
    source["variants"][0]["requires"] = json!([requirement]);
    source
}
