//! Levels, the files that they reach, and data that is unknown.

use crate::lint;

#[test]
fn a_variable_may_contain_slashes_or_be_empty() {
    let files = [
        (
            "hiera.yaml",
            "version: 5\nhierarchy:\n- {name: L0, path: 'roles/%{role}.yaml'}\n- {name: L1, path: 'zones/%{zone}/all.yaml'}\n",
        ),
        ("data/roles/web/front.yaml", "a: 1"),
        ("data/zones/all.yaml", "b: 1"),
        ("data/zones/any.yaml", "c: 1"),
    ];
    assert_eq!(lint(&files), ["unreachable-file data/zones/any.yaml:1"]);
}

#[test]
fn plans_have_files_of_their_own() {
    let files = [
        ("facts/a", "role: web"),
        ("hiera.yaml", "version: 5\nplan_hierarchy: [{name: Plans, path: plans.yaml}]"),
        ("data/plans.yaml", "a: 1"),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn backups_are_not_data() {
    let files = [
        ("data/common.yaml", "a: 1"),
        ("data/common.yaml.bak", "["),
        ("data/common.yaml~", "["),
        ("data/._common.yaml", "["),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn a_directory_elsewhere_may_have_any_key() {
    let files = [
        (
            "hiera.yaml",
            "version: 5\nhierarchy:\n- {name: L0, datadir: /srv/private, path: all.yaml}\n- {name: L1, path: common.yaml}\n",
        ),
        ("data/common.yaml", "a: \"%{lookup('password')}\""),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn a_site_needs_some_data_directory() {
    let files = [
        (
            "hiera.yaml",
            "version: 5\nhierarchy:\n- {name: L0, datadir: hieradata, path: common.yaml}\n",
        ),
        ("data/common.yaml", "a: 1"),
    ];
    assert_eq!(lint(&files), ["syntax hiera.yaml:3"]);
}

#[test]
fn a_confined_level_has_only_its_keys() {
    let files = [
        (
            "hiera.yaml",
            "version: 5\nhierarchy:\n- {name: L0, lookup_key: hiera_vault, options: {confine_to_keys: ['^vault_.*']}}\n- {name: L1, path: common.yaml}\n",
        ),
        ("data/common.yaml", "a: \"%{lookup('vault_x')}\"\nb: \"%{lookup('x')}\""),
    ];
    assert_eq!(lint(&files), ["missing-reference data/common.yaml:2"]);
}

#[test]
fn a_broken_file_has_only_the_keys_it_names() {
    let files = [
        ("facts/a", "role: web"),
        ("data/common.yaml", "x: a: b"),
        ("data/roles/web.yaml", "a: \"%{lookup('x')}\"\nb: \"%{lookup('y')}\""),
    ];
    assert_eq!(
        lint(&files),
        ["syntax data/common.yaml:1", "missing-reference data/roles/web.yaml:2"]
    );
}

#[test]
fn a_list_is_no_data_file() {
    let files = [("data/common.yaml", "- a")];
    assert_eq!(lint(&files), ["syntax data/common.yaml:1"]);
}

#[test]
fn a_misspelled_function_is_not_a_custom_one() {
    let files = [
        (
            "hiera.yaml",
            "version: 5\nhierarchy:\n- {name: L0, data_hash: yaml_dta, path: common.yaml}\n",
        ),
        ("data/common.yaml", "a: 1"),
    ];
    assert_eq!(lint(&files), ["syntax hiera.yaml:3"]);
}

#[test]
fn puppet_supplies_some_variables() {
    let files = [
        ("facts/a", "role: web"),
        (
            "data/common.yaml",
            "a: '%{clientcert} %{settings::confdir} %{server_facts.serverip}'\nb: '%{trusted.certnme}'",
        ),
    ];
    assert_eq!(lint(&files), ["undefined-fact data/common.yaml:2"]);
}

#[test]
fn options_need_a_map_and_a_valid_type() {
    let files = [(
        "data/common.yaml",
        "lookup_options:\n  a: deep\n  b: {convert_to: 'Array['}\na: 1\nb: 1",
    )];
    assert_eq!(lint(&files), ["merge-conflict data/common.yaml:2", "syntax data/common.yaml:3"]);
}

#[test]
fn secret_and_generated_files_may_be_outside_the_repository() {
    let findings = |path: &str| {
        let hiera = format!("version: 5\nhierarchy: [{{name: All, paths: ['{path}', site.yaml]}}]");
        lint(&[("hiera.yaml", &hiera), ("data/site.yaml", "a: \"%{lookup('token')}\"")])
    };
    for path in ["generated.yaml", "private/hosts/%{host}.yaml", "/etc/keys.yaml"] {
        assert_eq!(findings(path), [""; 0], "{path}");
    }
    for path in ["common.yaml", "hosts/%{host}.yaml"] {
        assert_eq!(findings(path), ["missing-reference data/site.yaml:1"], "{path}");
    }
}

#[test]
fn the_deployed_environment_is_the_checkout() {
    let hiera = "version: 5\ndefaults: {data_hash: yaml_data, datadir: '/srv/environments/%{environment}/hiera'}";
    assert_eq!(
        lint(&[("hiera.yaml", hiera), ("hiera/common.yaml", "a: 1\na: 2")]),
        ["duplicate-key hiera/common.yaml:2"]
    );
}

#[test]
fn a_classifier_may_set_a_variable_that_no_facts_have() {
    let hiera = "version: 5\nhierarchy: [{name: All, paths: [top.yaml, 'kinds/%{::kind}.yaml', common.yaml]}]";
    let files = [
        ("hiera.yaml", hiera),
        ("facts/a", "role: web"),
        ("data/top.yaml", "a: 1"),
        ("data/kinds/desk.yaml", "a: 2"),
        ("data/common.yaml", "a: 1"),
    ];
    assert_eq!(lint(&files), ["never-wins data/kinds/desk.yaml:1", "undefined-fact hiera.yaml:2"]);
}
