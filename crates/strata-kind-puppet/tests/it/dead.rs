//! `never-wins` and `redundant`.

use crate::lint;

#[test]
fn the_tree_alone_can_prove_a_value_redundant() {
    let files = [
        ("data/common.yaml", "a: 1"),
        ("data/roles/web.yaml", "a: 1"),
        ("data/roles/db.yaml", "a: 2"),
    ];
    assert_eq!(lint(&files), ["redundant data/roles/web.yaml:1"]);
}

#[test]
fn without_facts_any_role_may_come_between() {
    let files = [
        ("data/common.yaml", "a: 1"),
        ("data/nodes/a.yaml", "a: 1"),
        ("data/roles/db.yaml", "a: 2"),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn equal_tokens_are_equal_values() {
    let files = [
        ("data/common.yaml", "a: '%{x}'\nb: '%{x}'"),
        ("data/roles/web.yaml", "a: '%{x}'\nb: '%{y}'"),
    ];
    assert_eq!(lint(&files), ["redundant data/roles/web.yaml:1"]);
}

#[test]
fn facts_can_prove_a_token_equal() {
    let files = [
        ("facts/a", "role: web"),
        ("facts/b", "role: db"),
        ("data/common.yaml", "a: '%{role}'"),
        ("data/roles/web.yaml", "a: web"),
    ];
    assert_eq!(lint(&files), ["redundant data/roles/web.yaml:1"]);
}

#[test]
fn a_fixed_level_replaces_values_for_every_host() {
    let files = [
        (
            "hiera.yaml",
            "version: 5\nhierarchy:\n- {name: L0, path: top.yaml}\n- {name: L1, path: 'roles/%{role}.yaml'}\n",
        ),
        ("data/top.yaml", "a: 1"),
        ("data/roles/web.yaml", "a: 2"),
    ];
    assert_eq!(lint(&files), ["never-wins data/roles/web.yaml:1"]);
}

#[test]
fn a_value_that_chooses_a_level_is_read_before_that_level() {
    let files = [
        (
            "hiera.yaml",
            "{version: 5, hierarchy: [{name: A, paths: ['roles/%{role}.yaml', common.yaml]}]}",
        ),
        ("facts/a", "zone: a"),
        ("manifests/site.pp", "$role = lookup('role')"),
        ("data/common.yaml", "role: web"),
        ("data/roles/web.yaml", "role: db"),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn a_merged_map_can_lose_every_part() {
    let files = [
        ("facts/a", "role: web"),
        ("modules/app/manifests/init.pp", "class app (Any $x = undef) {}"),
        ("data/common.yaml", "lookup_options: {app::x: {merge: deep}}\napp::x: {a: 1}"),
        ("data/roles/web.yaml", "app::x: {a: 2}"),
    ];
    assert_eq!(lint(&files), ["never-wins data/common.yaml:2"]);
}

#[test]
fn a_computed_merge_may_use_any_value() {
    let files = [
        ("facts/a", "role: web"),
        ("manifests/site.pp", "$a = lookup('a', Any, $how)"),
        ("data/common.yaml", "a: [1]"),
        ("data/roles/web.yaml", "a: [2]"),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn a_variable_from_code_leaves_its_level_open() {
    let files = [
        ("facts/a", "role: web"),
        (
            "hiera.yaml",
            "version: 5\nhierarchy:\n- {name: L0, path: 'roles/%{::kind}.yaml'}\n- {name: L1, path: common.yaml}\n",
        ),
        ("manifests/site.pp", "$kind = pick($x)\n$a = lookup('a')"),
        ("data/common.yaml", "a: 1"),
        ("data/roles/web.yaml", "a: 2"),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn a_file_on_two_levels_does_not_repeat_itself() {
    let hiera = "version: 5\nhierarchy:\n- {name: Secret, lookup_key: eyaml_lookup_key, path: common.yaml}\n- {name: Plain, path: common.yaml}";
    assert_eq!(lint(&[("hiera.yaml", hiera), ("data/common.yaml", "a: 1")]), [""; 0]);
}

#[test]
fn only_the_highest_of_equal_values_is_redundant() {
    let files = [
        ("facts/a", "role: web"),
        ("data/nodes/a.yaml", "a: 1"),
        ("data/common.yaml", "a: 1"),
        ("data/roles/web.yaml", "a: 1"),
    ];
    assert_eq!(lint(&files), ["redundant data/nodes/a.yaml:1"]);
}

#[test]
fn a_conflict_does_not_hide_a_redundant_value() {
    let files = [
        ("data/roles/db.yaml", "a: {k: 1}"),
        ("data/common.yaml", "lookup_options: {a: {merge: deep}}\na: {k: 1}"),
        ("data/roles/web.yaml", "a: [1]"),
    ];
    assert_eq!(
        lint(&files),
        ["redundant data/roles/db.yaml:1", "merge-conflict data/roles/web.yaml:1"]
    );
}

/// For this host, the aliased key merges to `[a]`, and the role's list is `[a, a]`.
#[test]
fn an_alias_is_not_redundant_if_its_merge_drops_a_duplicate() {
    let findings = lint(&[
        ("facts/web1", "{role: web, zone: a}"),
        ("data/nodes/web1.yaml", "list: \"%{alias('zones')}\""),
        ("data/roles/web.yaml", "list: ['%{facts.zone}', a]"),
        (
            "data/common.yaml",
            "zones: ['%{facts.zone}', a]\nlookup_options: {zones: {merge: unique}}",
        ),
        ("manifests/site.pp", "lookup('list')"),
    ]);
    assert_eq!(findings, ["never-wins data/roles/web.yaml:1"]);
}
