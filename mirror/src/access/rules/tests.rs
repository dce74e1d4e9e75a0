use super::*;

const HEAD: &str = "apiVersion: kubepkg.dev/v1\nkind: MirrorAccess\n";

fn rules(text: &str) -> Rules {
    Rules::parse(&format!("{HEAD}{text}")).unwrap()
}

#[test]
fn the_first_rule_that_fits_decides() {
    let rules = rules(
        "groups:\n  ci: [robot, bob]\nrules:\n\
         - {path: ghcr.io/secret/**, pull: [alice, ci], push: [alice]}\n\
         - {path: ghcr.io/*/open, push: [ci], delete: []}\n\
         - {path: ghcr.io/**, pull: [users], push: []}\n",
    );
    use Action::{Delete, Pull, Push};
    for (user, action, repository, want) in [
        (None, Pull, "ghcr.io/secret/a", false),
        (Some("alice"), Pull, "ghcr.io/secret/a/b", true),
        (Some("robot"), Pull, "ghcr.io/secret", true),
        (Some("eve"), Pull, "ghcr.io/secret/a", false),
        (Some("alice"), Push, "ghcr.io/secret/a", true),
        (Some("alice"), Delete, "ghcr.io/secret/a", true),
        (Some("bob"), Push, "ghcr.io/secret/a", false),
        (None, Pull, "ghcr.io/x/open", true),
        (Some("bob"), Push, "ghcr.io/x/open", true),
        (Some("bob"), Delete, "ghcr.io/x/open", false),
        (Some("bob"), Push, "ghcr.io/x/open/more", false),
        (None, Pull, "ghcr.io/other", false),
        (Some("eve"), Pull, "ghcr.io/other", true),
        (None, Pull, "docker.io/library/x", true),
        (None, Push, "docker.io/library/x", false),
        (Some("eve"), Push, "docker.io/library/x", true),
    ] {
        let got = rules.allow(user, action, repository, false);
        assert_eq!(got, want, "{user:?} {action:?} {repository}");
    }
    assert!(rules.allow(None, Push, "docker.io/library/x", true));
    assert!(!rules.allow(None, Push, "ghcr.io/other", true));
    assert!(!rules.are_open() && !rules.let_write(false, false));
}

#[test]
fn the_rule_that_decides_is_named_as_it_stands_in_the_file() {
    let rules = rules(
        "rules:\n- {path: \"team/*\", push: [bob]}\n- {path: team/**, pull: [], delete: [bob]}\n",
    );
    for (action, repository, want) in [
        (Action::Push, "team/a", Some(("rules[0].push", "team/*"))),
        (Action::Delete, "team/a", Some(("rules[0].push", "team/*"))),
        (Action::Pull, "team/a", None),
        (Action::Pull, "team/a/b", Some(("rules[1].pull", "team/**"))),
        (
            Action::Delete,
            "team/a/b",
            Some(("rules[1].delete", "team/**")),
        ),
        (Action::Push, "team/a/b", None),
        (Action::Push, "a", None),
    ] {
        for user in [None, Some("bob")] {
            let decision = rules.decide(user, action, repository, false);
            let allowed = rules.allow(user, action, repository, false);
            assert_eq!(
                decision.allowed, allowed,
                "{user:?} {action:?} {repository}"
            );
            let rule = decision.rule.as_ref();
            let rule = rule.map(|rule| (rule.place.as_str(), rule.path.as_str()));
            assert_eq!(rule, want, "{action:?} {repository}");
        }
    }
}

#[test]
fn without_rules_everybody_reads_and_users_write() {
    let default = Rules::default();
    assert!(default.allow(None, Action::Pull, "a", false));
    assert!(!default.allow(None, Action::Push, "a", false));
    assert!(default.allow(Some("a"), Action::Push, "a", false));
    assert!(default.are_open());
    let closed = rules("anonymous: none\n");
    assert!(!closed.allow(None, Action::Pull, "a", false));
    assert!(closed.allow(Some("a"), Action::Pull, "a", false));
    assert!(rules("rules:\n- {path: in/**, push: [anyone]}\n").let_write(false, false));
}

#[test]
fn nobody_writes_where_a_rule_for_all_says_so() {
    use Action::{Delete, Pull, Push};
    let none = rules("rules:\n- {path: \"**\", push: []}\n");
    for user in [None, Some("alice")] {
        for repository in ["a", "docker.io/library/x", "a/b/c/d"] {
            assert!(none.allow(user, Pull, repository, true));
            assert!(!none.allow(user, Push, repository, true));
            assert!(!none.allow(user, Delete, repository, true));
        }
    }
    assert!(!none.let_write(true, true));
    // one before it counts, one behind it does not
    for (text, lets) in [
        (
            "- {path: a, push: [alice]}\n- {path: \"**\", push: []}\n",
            true,
        ),
        (
            "- {path: \"**\", push: []}\n- {path: a, push: [alice]}\n",
            false,
        ),
        ("- {path: \"**\", push: [], delete: [alice]}\n", true),
        ("- {path: \"**\", pull: [alice]}\n", true),
        ("- {path: a/**, push: []}\n", true),
    ] {
        let rules = rules(&format!("rules:\n{text}"));
        assert_eq!(rules.let_write(true, false), lets, "{text}");
    }
    // without quotes it is something else in YAML, and is refused
    let bare = format!("{HEAD}rules:\n- path: **\n  push: []\n");
    assert!(matches!(Rules::parse(&bare), Err(RulesError::Yaml(_))));
}

#[test]
fn what_means_nothing_is_said_with_its_place() {
    for (text, want) in [
        ("rules:\n- {path: A/b}\n", "rules[0].path"),
        ("rules:\n- {path: \"a/**/b\"}\n", "rules[0].path"),
        ("rules:\n- {path: \"a*\"}\n", "rules[0].path"),
        ("rules:\n- {path: a, push: [\"b:b\"]}\n", "rules[0].push"),
        ("groups: {users: [alice]}\n", "groups.users"),
        ("groups: {g: [anyone]}\n", "groups.g"),
        ("groups: {g: [alice], h: [g]}\n", "groups.h"),
    ] {
        match Rules::parse(&format!("{HEAD}{text}")) {
            Err(RulesError::Meaning(place, _)) => assert_eq!(place, want, "{text}"),
            other => panic!("{text}: {other:?}"),
        }
    }
    let misspelt = format!("{HEAD}rules:\n- {{path: a, pul: []}}\n");
    let Err(RulesError::Yaml(error)) = Rules::parse(&misspelt) else {
        panic!("it was taken");
    };
    assert_eq!(error.line, Some(4));
    assert!(matches!(
        Rules::parse("apiVersion: v1\nkind: X\n"),
        Err(RulesError::Meaning(..))
    ));
}

#[test]
fn a_path_nothing_is_stored_under_is_refused_with_the_one_that_is() {
    for (path, want) in [
        ("index.docker.io/**", "calls this host docker.io"),
        (
            "registry-1.docker.io/library/x",
            "calls this host docker.io",
        ),
        ("docker.io/busybox", "docker.io/library/busybox"),
    ] {
        match Rules::parse(&format!("{HEAD}rules:\n- {{path: {path}}}\n")) {
            Err(RulesError::Meaning(_, why)) => assert!(why.contains(want), "{why}"),
            other => panic!("{path}: {other:?}"),
        }
    }
    for path in [
        "docker.io/*",
        "docker.io/x/**",
        "docker.io/**",
        "\"*/x\"",
        "team/x",
    ] {
        rules(&format!("rules:\n- {{path: {path}}}\n"));
    }
}

#[test]
fn who_is_no_user_is_said_and_may_do_nothing() {
    let rules = rules(
        "groups: {g: [alice, eve], bob: [alice]}\n\
         rules:\n- {path: a, push: [eva, g, bob]}\n- {path: b, push: [eva]}\n",
    );
    let is_user = |name: &str| ["alice", "bob"].contains(&name);
    let doubts = rules.doubts(&is_user);
    let places: Vec<&str> = doubts.iter().map(|(place, _)| place.as_str()).collect();
    assert_eq!(places, ["groups.bob", "groups.g", "rules[0].push"]);
    assert!(doubts[2].1.contains("\"eva\"") && doubts[1].1.contains("\"eve\""));
    assert!(doubts[0].1.contains("\"bob\" is a user too"));
    assert!(rules.allow(Some("alice"), Action::Push, "a", false));
    assert!(!rules.allow(Some("bob"), Action::Push, "a", true));
    assert!(!rules.allow(None, Action::Push, "a", true));
}

#[test]
fn an_empty_value_is_refused_with_its_line() {
    for (text, line) in [
        ("rules:\n", 3),
        ("groups:\n  ci:\n", 4),
        ("rules:\n- path: \"\"\n", 4),
        ("rules:\n- path: a\n  push:\n  # - robot\n", 5),
        ("rules:\n- path: a\n  pull: ~\n", 5),
        ("rules:\n- path: a\n  delete: [\"\"]\n", 5),
    ] {
        match Rules::parse(&format!("{HEAD}{text}")) {
            Err(RulesError::Yaml(error)) => assert_eq!(error.line, Some(line), "{text}"),
            other => panic!("{text}: {other:?}"),
        }
    }
    for empty in ["", "# rules:\n", "---\n", "{}"] {
        assert!(Rules::parse(empty).is_err(), "{empty}");
    }
}

fn is_public(rules: &Rules, file: &str) -> bool {
    let file = Resource::file(&file.parse().unwrap());
    rules.evaluate(None, Action::Pull, &file, false).0
}

#[test]
fn a_wildcard_for_top_level_files_never_opens_a_folder() {
    let open = rules("anonymous: none\nrules:\n- {path: files.kubepkg.dev/*, pull: [anyone]}\n");
    assert!(is_public(&open, "notes") && !is_public(&open, "secret/plan"));
    let closed = rules("rules:\n- {path: files.kubepkg.dev/*, pull: [alice]}\n");
    assert!(!is_public(&closed, "notes") && !is_public(&closed, "secret/plan"));
}

#[test]
fn a_path_copied_from_a_url_denies_pulls_and_grants_nothing() {
    let closed = rules(
        "rules:\n- {path: files/secret/**, pull: []}\n\
         - {path: files.kubepkg.dev/My%20Plans/**, pull: []}\n\
         - {path: charts/a.example/**, pull: []}\n\
         - {path: repositories/b.example/**, pull: []}\n\
         - {path: charts/**, pull: []}\n",
    );
    assert!(!is_public(&closed, "secret/a") && !is_public(&closed, "My Plans/a"));
    assert!(is_public(&closed, "notes"));
    let pulls = ["a.example/web", "b.example/index.yaml", "c.example/web"]
        .map(|path| closed.allow(None, Action::Pull, path, false));
    assert_eq!(pulls, [false, false, true]);
    let open = rules("anonymous: none\nrules:\n- {path: files/**, pull: [anyone]}\n");
    assert!(!is_public(&open, "notes"));
}
