//! `missing-value`.

use strata_site::lint::Settings;

use crate::{Files, site};

const CODE: &Files<'_> = &[
    ("modules/db/manifests/init.pp", "class db ($port, $user = 'db') { include role::db }"),
    ("modules/role/manifests/db.pp", "class role::db { contain db }"),
    ("modules/role/manifests/copy.pp", "class role::copy inherits db {}"),
];
const HOSTS: &Files<'_> = &[
    ("facts/db1", "role: db"),
    ("facts/db2", "role: db"),
    ("facts/web1", "role: web"),
    ("data/nodes/db1.yaml", "db::port: 1"),
];

/// Returns the file and the notes of each finding.
fn missing(manifest: &str, role: &str, more: &Files<'_>) -> String {
    let site = site(
        &[CODE, &[("manifests/site.pp", manifest), ("data/roles/db.yaml", role)], more].concat(),
    );
    let findings = site.lint(&Settings::default()).findings.into_iter();
    let lines = findings.filter(|it| it.code == "lint-missing-value").map(|it| {
        let file = site.sources().file_at(it.primary.unwrap().span.start).unwrap();
        [vec![file.name().to_owned()], it.notes].concat().join("; ")
    });
    lines.collect::<Vec<_>>().join("\n")
}

#[test]
fn only_hosts_that_declare_the_class_need_a_value() {
    let (data, role) = ("data/roles/db.yaml", "modules/role/manifests/db.pp");
    for (manifest, written, file) in [
        ("", "classes: ['::db']", data),
        ("hiera_include('parts')", "parts: ['%{facts.role}']", data),
        ("node default { lookup('a.b').include }", "a: {b: [role::db]}", role),
        (r#"include "role::${facts['role']}""#, "", role),
        (r#"$r = $facts['role'] node default { include "role::$r" }"#, "", role),
        (r#"$r = lookup('job', String) include "role::$r""#, "job: db", role),
        (r#"include "role::${lookup('job')}""#, "job: db", role),
        (r"node /^db\d/ { class { 'db': user => 1 } } node default {}", "", "manifests/site.pp"),
        ("node /./ { include role::copy } node web1 {}", "", "modules/role/manifests/copy.pp"),
    ] {
        assert_eq!(
            missing(manifest, written, HOSTS),
            format!("{file}; this affects db2"),
            "{manifest}"
        );
    }
}

#[test]
fn doubt_is_silent() {
    for manifest in [
        "if $x { include db }",
        "node retired { include db }",
        "class { 'db': port => 1 } include db",
        "class { 'db': * => $options }",
        "create_resources('class', $all) include db",
        r#"$r = lookup('job').chop include "role::$r""#,
        r#"node default { $role = f() include "role::$role" }"#,
    ] {
        assert_eq!(missing(manifest, "job: db", HOSTS), "", "{manifest}");
    }
    assert_eq!(missing("include(lookup('classes') - $not)", "classes: [db]", HOSTS), "");
    assert_eq!(missing("include db", "", &[("data/vagrant.yaml", "db::port: 1")]), "");
    let vault = "{version: 5, hierarchy: [{name: Vault, lookup_key: hiera_vault}]}";
    assert_eq!(missing("include db", "", &[("hiera.yaml", vault)]), "");
}

#[test]
fn a_knockout_removes_a_class() {
    let manifest = "lookup('classes', Array, {strategy => deep, knockout_prefix => '-'}).include";
    let files = [HOSTS, &[("data/common.yaml", "classes: [db]")]].concat();
    assert_eq!(missing(manifest, "classes: [-db]", &files), "data/common.yaml; this affects web1");
}

#[test]
fn without_facts_the_key_must_be_set_nowhere() {
    assert_eq!(missing("node a { include db }", "", &[]), "manifests/site.pp");
    assert_eq!(missing("", "classes: [db]", &HOSTS[3..]), "");
    assert_eq!(
        missing("", "classes: [db]\ndb::prot: 1", &[]),
        "data/roles/db.yaml; `db::prot` may be a misspelling of it"
    );
}
