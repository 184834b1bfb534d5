//! `missing-reference`, `merge-conflict` and `type-mismatch`.

use crate::lint;

#[test]
fn a_loop_is_one_finding() {
    let files = [(
        "data/common.yaml",
        "a: \"%{lookup('c')}\"\nb: \"%{lookup('c')}\"\nc: \"%{alias('b')}\"",
    )];
    assert_eq!(lint(&files), ["missing-reference data/common.yaml:2"]);
}

#[test]
fn a_path_into_a_string_is_reported_at_the_token() {
    let files = [("data/common.yaml", "a: text\nb: \"%{lookup('a.x')}\"\nc: \"%{lookup('b')}\"")];
    assert_eq!(lint(&files), ["missing-reference data/common.yaml:2"]);
}

#[test]
fn a_reference_counts_only_for_hosts_that_get_the_value() {
    let files = [
        ("facts/a", "role: web"),
        ("facts/b", "role: db"),
        ("data/common.yaml", "a: \"%{lookup('b')}\""),
        ("data/roles/web.yaml", "b: 1"),
        ("data/roles/db.yaml", "a: own"),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn without_facts_a_reference_is_missing_only_if_no_file_has_it() {
    let files = [
        ("data/common.yaml", "a: \"%{lookup('b')}\""),
        ("data/roles/web.yaml", "b: 1\nc: \"%{lookup('d')}\""),
    ];
    assert_eq!(lint(&files), ["missing-reference data/roles/web.yaml:2"]);
}

#[test]
fn a_module_that_is_not_installed_may_have_the_key() {
    let files = [
        ("Puppetfile", "mod 'acme/ntp'"),
        ("modules/app/manifests/init.pp", "class app (Array $x = undef) {}"),
        ("data/common.yaml", "app::x: \"%{alias('ntp::servers')}\""),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn an_alias_of_the_wrong_type_is_reported_where_it_is_used() {
    let files = [
        ("modules/app/manifests/init.pp", "class app (Integer $x = undef) {}"),
        ("data/common.yaml", "a: [1]\napp::x: \"%{alias('a')}\""),
    ];
    assert_eq!(lint(&files), ["type-mismatch data/common.yaml:2"]);
}

#[test]
fn an_unknown_fact_still_gives_a_string() {
    let files = [
        ("modules/app/manifests/init.pp", "class app (Integer $x = undef) {}"),
        ("data/common.yaml", "app::x: '%{facts.cores}'"),
    ];
    assert_eq!(lint(&files), ["type-mismatch data/common.yaml:1"]);
}

#[test]
fn an_unknown_fact_may_match_a_pattern() {
    let files = [
        ("modules/app/manifests/init.pp", "class app (Pattern[/^a/] $x = undef) {}"),
        ("data/common.yaml", "app::x: '%{facts.zone}'"),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn one_host_with_a_wrong_fact_is_enough() {
    let files = [
        ("facts/a", "role: web"),
        ("facts/b", "role: db"),
        ("modules/app/manifests/init.pp", "class app (Enum['web'] $x = undef) {}"),
        ("data/common.yaml", "app::x: '%{facts.role}'"),
    ];
    assert_eq!(lint(&files), ["type-mismatch data/common.yaml:1"]);
}

#[test]
fn a_secret_is_a_string_without_being_decrypted() {
    let files = [
        (
            "hiera.yaml",
            "version: 5\nhierarchy:\n- {name: L0, lookup_key: eyaml_lookup_key, path: common.yaml}\n",
        ),
        ("modules/app/manifests/init.pp", "class app (Integer $x, Pattern[/^a/] $y) {}"),
        ("data/common.yaml", "app::x: ENC[PKCS7,AAAA]\napp::y: ENC[PKCS7,AAAA]"),
    ];
    assert_eq!(lint(&files), ["type-mismatch data/common.yaml:1"]);
}

#[test]
fn without_facts_other_levels_may_complete_a_map() {
    let files = [
        (
            "modules/app/manifests/init.pp",
            "class app (Struct[{a => Integer, b => Integer}] $x = undef) {}",
        ),
        ("data/common.yaml", "lookup_options: {app::x: {merge: deep}}\n"),
        ("data/roles/web.yaml", "app::x: {a: 1}"),
        ("data/nodes/a.yaml", "app::x: {b: 1}"),
        ("data/roles/db.yaml", "app::x: {a: one}"),
    ];
    assert_eq!(lint(&files), ["type-mismatch data/roles/db.yaml:1"]);
}

#[test]
fn two_roles_cannot_complete_each_other() {
    let files = [
        (
            "modules/app/manifests/init.pp",
            "class app (Struct[{a => Integer, b => Integer}] $x = undef) {}",
        ),
        ("data/common.yaml", "lookup_options: {app::x: {merge: deep}}\n"),
        ("data/roles/web.yaml", "app::x: {a: 1}"),
        ("data/roles/db.yaml", "app::x: {a: 1, b: 1}"),
    ];
    assert_eq!(lint(&files), ["type-mismatch data/roles/web.yaml:1"]);
}

#[test]
fn null_marks_a_key_that_roles_must_set() {
    let files = [
        ("modules/app/manifests/init.pp", "class app (String $x) {}"),
        ("data/common.yaml", "app::x: ~"),
        ("data/roles/web.yaml", "app::x: a"),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn a_replaced_value_must_fit_too() {
    let files = [
        ("facts/a", "role: web"),
        ("modules/app/manifests/init.pp", "class app (Integer $x = undef) {}"),
        ("data/common.yaml", "app::x: one"),
        ("data/roles/web.yaml", "app::x: 1"),
    ];
    assert_eq!(lint(&files), ["type-mismatch data/common.yaml:1"]);
}

#[test]
fn a_merge_that_a_call_asks_for_can_fail() {
    let files = [
        ("manifests/site.pp", "$a = hiera_hash('a')"),
        ("data/common.yaml", "a: {k: 1}"),
        ("data/roles/web.yaml", "a:\n- k"),
    ];
    assert_eq!(lint(&files), ["merge-conflict data/roles/web.yaml:1"]);
}

#[test]
fn a_deep_merge_may_replace_placeholders() {
    let files = [
        ("modules/app/manifests/init.pp", "class app (Any $x = undef) {}"),
        (
            "data/common.yaml",
            "lookup_options: {app::x: {merge: deep}}\napp::x: {a: ~, b: [], c: {k: 1}}",
        ),
        ("data/roles/web.yaml", "app::x: {a: [1], b: {k: 1}, c: false}"),
    ];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn a_loop_through_a_role_needs_no_facts() {
    let files = [
        ("data/common.yaml", "a: \"%{lookup('b')}\""),
        ("data/roles/web.yaml", "b: \"%{lookup('a')}\""),
    ];
    assert_eq!(lint(&files), ["missing-reference data/common.yaml:1"]);
}

#[test]
fn a_loop_of_dotted_keys_is_one_finding() {
    let files = [(
        "data/common.yaml",
        "a: \"%{lookup('c.x')}\"\nc: \"%{lookup('d.x')}\"\nb: \"%{lookup('c.x')}\"\nd: \"%{lookup('b.x')}\"",
    )];
    assert_eq!(lint(&files), ["missing-reference data/common.yaml:3"]);
}

#[test]
fn a_missing_key_does_not_hide_a_loop() {
    let files = [("data/common.yaml", "a:\n- \"%{lookup('b')}\"\n- \"%{lookup('a')}\"")];
    assert_eq!(
        lint(&files),
        ["missing-reference data/common.yaml:2", "missing-reference data/common.yaml:3"]
    );
}

#[test]
fn a_missing_key_does_not_hide_another_wrong_part() {
    let files = [
        ("modules/app/manifests/init.pp", "class app (Array[Integer] $x) {}"),
        ("data/common.yaml", "app::x:\n- \"%{alias('b')}\"\n- one"),
    ];
    assert_eq!(
        lint(&files),
        ["missing-reference data/common.yaml:2", "type-mismatch data/common.yaml:3"]
    );
}

#[test]
fn a_token_in_an_anchor_is_one_finding() {
    let files = [("data/common.yaml", "a: &x \"%{lookup('c')}\"\nb: *x")];
    assert_eq!(lint(&files), ["missing-reference data/common.yaml:1"]);
}

#[test]
fn tokens_cannot_be_nested() {
    let files = [("data/common.yaml", "a: '%{facts.%{role}}'")];
    assert_eq!(lint(&files), ["syntax data/common.yaml:1"]);
}

#[test]
fn convert_to_may_name_a_type_alias() {
    let files = [("data/common.yaml", "lookup_options: {a: {convert_to: Stdlib::Port}}\na: '80'")];
    assert_eq!(lint(&files), [""; 0]);
}

#[test]
fn a_misspelled_conversion_is_one_finding() {
    let files = [
        ("data/common.yaml", "lookup_options: {a: {convert_to: Sensitiv}}\na: 1"),
        ("data/roles/web.yaml", "a: 2"),
    ];
    assert_eq!(lint(&files), ["syntax data/common.yaml:1"]);
}

#[test]
fn an_aliased_value_can_fail_to_convert() {
    let files = [(
        "data/common.yaml",
        "lookup_options: {a: {convert_to: Integer}}\na: \"%{alias('b')}\"\nb: one\nc: \"%{lookup('a')}\"",
    )];
    assert_eq!(lint(&files), ["type-mismatch data/common.yaml:2"]);
}

#[test]
fn a_merge_can_drop_an_aliased_value() {
    let files = [
        ("data/common.yaml", "lookup_options: {a: {merge: deep}}\na: \"%{alias('b')}\"\nb: {k: 1}"),
        ("data/roles/web.yaml", "a: [1]"),
    ];
    assert_eq!(lint(&files), ["merge-conflict data/roles/web.yaml:1"]);
}

#[test]
fn a_bad_knockout_prefix_is_reported_at_the_option() {
    let files = [
        (
            "data/common.yaml",
            "lookup_options: {a: {merge: {strategy: deep, knockout_prefix: ''}}}\na: [1]",
        ),
        ("data/roles/web.yaml", "a: [2]"),
    ];
    assert_eq!(lint(&files), ["syntax data/common.yaml:1"]);
}

#[test]
fn all_bad_patterns_are_reported() {
    let files = [("data/common.yaml", "lookup_options:\n  ^(: {}\n  ^a(: {}")];
    assert_eq!(lint(&files), ["syntax data/common.yaml:2", "syntax data/common.yaml:3"]);
}

#[test]
fn a_message_does_not_show_a_fact_that_is_a_key() {
    let site = crate::site(&[
        ("facts/a", "role: web"),
        ("modules/app/manifests/init.pp", "class app (Hash[String, Array[String]] $x) {}"),
        ("data/common.yaml", "app::x: {'%{role}': [1]}"),
    ]);
    let findings = site.lint(&crate::Settings::default()).findings;
    assert_eq!(findings[0].message, "`app::x.*.0` expects String, found Integer");
}

#[test]
fn facts_decide_a_path_into_a_map_with_computed_keys() {
    let files = [
        ("facts/a", "role: web"),
        (
            "data/common.yaml",
            "a: {'%{role}': 1}\nb: \"%{lookup('a.db')}\"\nc: \"%{lookup('a.web')}\"",
        ),
    ];
    assert_eq!(lint(&files), ["missing-reference data/common.yaml:2"]);
}

#[test]
fn unknown_strings_may_be_sorted_or_knock_out() {
    for (option, size) in [("sort_merged_arrays: true", 3), ("knockout_prefix: '--'", 1)] {
        let class = format!("class app (Array[String, 1, {size}] $x) {{}}");
        let common = format!(
            "lookup_options: {{app::x: {{merge: {{strategy: deep, {option}}}}}}}\napp::x: [web]"
        );
        let files = [
            ("modules/app/manifests/init.pp", &*class),
            ("data/common.yaml", &common),
            ("data/roles/web.yaml", "app::x: [a, '--%{role}']"),
        ];
        assert_eq!(lint(&files), [""; 0]);
    }
}

#[test]
fn references_that_multiply_are_refused_without_a_lookup() {
    let many = |key: &str| format!("%{{lookup('{key}')}}").repeat(1001);
    let data = format!("a: \"{}\"\nb: \"{}\"\nc: x", many("b"), many("c"));
    assert_eq!(lint(&[("data/common.yaml", &data)]), ["syntax data/common.yaml:1"]);
}
