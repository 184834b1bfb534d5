//! What `lint` learns from calls of `lookup` and `include`.

use crate::lint;

fn findings(code: &str, data: &str) -> Vec<String> {
    lint(&[
        ("facts/web1", "role: web"),
        ("manifests/site.pp", code),
        ("modules/web/manifests/init.pp", "class web {}"),
        ("data/common.yaml", data),
    ])
}

#[test]
fn a_value_must_have_the_type_of_its_call() {
    for (call, value, fits) in [
        ("lookup('port', Integer)", "80", true),
        ("lookup('port', Integer)", "eighty", false),
        ("lookup('port', Integer[1, 79])", "80", false),
        ("lookup('port', {'value_type' => String})", "80", false),
        ("lookup({'name' => 'port', 'value_type' => String})", "80", false),
        ("lookup('port', Array[Integer], 'unique')", "80", true),
        ("lookup('port.tcp', Integer)", "{tcp: 80}", true),
        ("lookup('port', $type)", "80", true),
    ] {
        let expected: &[&str] = if fits { &[] } else { &["type-mismatch data/common.yaml:1"] };
        assert_eq!(
            findings(&format!("notice({call})"), &format!("port: {value}")),
            expected,
            "{call}"
        );
    }
}

#[test]
fn a_call_without_a_default_needs_its_key() {
    for (call, fails) in [
        ("lookup('motd')", true),
        ("hiera('motd')", true),
        ("lookup('motd.text', String)", true),
        ("lookup('motd', String, 'first', 'Hello')", false),
        ("lookup('motd', {'default_value' => undef})", false),
        ("lookup('motd') |$key| { 'Hello' }", false),
        ("hiera('motd', 'Hello')", false),
        ("lookup(\"motd_${x}\")", false),
    ] {
        let expected: &[&str] = if fails { &["missing-key manifests/site.pp:1"] } else { &[] };
        assert_eq!(findings(&format!("$text = {call}"), "{}"), expected, "{call}");
    }
}

#[test]
fn a_key_may_be_in_a_file_for_other_hosts() {
    let files = [
        ("facts/web1", "role: web"),
        ("manifests/site.pp", "notice(lookup('motd'))"),
        ("data/roles/db.yaml", "motd: Hi"),
    ];
    assert!(!lint(&files).iter().any(|it| it.starts_with("missing-key")));
}

#[test]
fn a_class_in_the_data_must_exist() {
    for code in ["hiera_include('roles')", "lookup('roles').include", "include(lookup('roles'))"] {
        assert_eq!(findings(code, "roles: [web]"), [""; 0], "{code}");
        let found = findings(code, "roles:\n  - web\n  - web::proxy");
        assert_eq!(found, ["unknown-class data/common.yaml:3"], "{code}");
    }
    // The server may have this module.
    assert_eq!(findings("hiera_include('roles')", "roles: [postfix]"), [""; 0]);
}
