//! `unknown-parameter`, `unused-key` and `unknown-module`.

use strata_site::lint::Settings;

use crate::code::notices;
use crate::{Files, lint, site};

const WEB: &str = "
class web ($port = 1, $user = 1, $users = 1, $github_login = 1) {}
class web::proxy ($port = 1) inherits web {}
define web::vhost ($port = 1) {}
";

/// Lists the rules of the findings, with `+` where there is a fix.
fn rules(data: &str, more: &Files<'_>) -> String {
    let files =
        [&[("data/common.yaml", data), ("modules/web/manifests/init.pp", WEB)], more].concat();
    let mut findings = site(&files).lint(&Settings::default()).findings;
    // This one is about the call, and has its own tests.
    findings.retain(|it| it.code != "lint-missing-key");
    let rules =
        findings.iter().map(|it| [&it.code[5..], it.fix.as_ref().map_or("", |_| "+")].concat());
    rules.collect::<Vec<_>>().join(" ")
}

#[test]
fn each_key_gets_one_rule_and_only_a_safe_fix() {
    for (key, expected) in [
        ("web::port", ""),
        ("classes", ""),
        ("web::prot", "unknown-parameter+"),
        ("web::userz", "unknown-parameter"),
        ("web::proxy::user", "unknown-parameter"),
        ("web::vhost::port", "unknown-parameter"),
        ("web::porxy::port", "unknown-parameter+"),
        ("::web::port", "unknown-parameter+"),
        ("web:port", "unknown-parameter+"),
        ("Web::port", "unknown-parameter+"),
        ("web::cache::port", "unused-key+"),
        ("web::github_token", "unknown-parameter"),
        ("web::githublogin", "unknown-parameter+"),
        ("web::user::shell", "unused-key"),
        ("eth0:1", "unused-key+"),
        ("db::port", "unknown-module"),
    ] {
        assert_eq!(rules(&format!("{key}: 1\nweb::users: 1\n"), &[]), expected, "{key}");
    }
}

#[test]
fn a_call_keeps_what_it_may_mean() {
    for (key, code, expected) in [
        ("disks", r#"lookup("disks.${x}.size")"#, ""),
        ("a.b", r#"lookup('"a.b".c')"#, ""),
        ("a.b", "lookup('a.b')", "unused-key"),
        ("net_a_mask", r#"lookup("net_${x}_mask")"#, ""),
        ("net_mask", r#"lookup("net_${x}_mask")"#, "unused-key+"),
        ("web::mode", r#"lookup("${x}::mode")"#, ""),
        ("web::mode", r#"lookup("${name}::mode")"#, "unknown-parameter"),
        ("app::mode", r#"lookup("${title}::mode")"#, ""),
        ("web::mode", "lookup($x)", "unknown-parameter"),
        ("stale", "lookup($x)", ""),
        ("stale", "simplib::lookup($x)", ""),
        ("stale", "dns::lookup($x)", "unused-key"),
        ("stale", r#"$k = "ssh_${x}" lookup($k)"#, "unused-key+"),
        ("stale", "if $x { $k = 'stale' } else { $k = 'b' } lookup($k)", ""),
        ("stale", "$k = 'b' lookup($::k)", ""),
        ("web::mode", r#"lookup("${::x}::mode")"#, ""),
        ("web::mode", r#"$x.each |$name| { lookup("${name}::mode") }"#, ""),
        ("stale", "$k = 'b' $x.each |$y| { $k = $y lookup($k) }", ""),
        ("stale", "lookup($inherited) $inherited = 'b'", ""),
        ("stale", "$k = 'b' } function app::f($k) { lookup($k)", ""),
        ("web::ports", "['web::ports.a'].each |$k| { lookup($k) }", ""),
        ("web::mode", "getvar('web::mode')", "unknown-parameter"),
        ("stale", r#"loadyaml("${x}/production/data/common.yaml")"#, ""),
        ("stale", "loadyaml('/etc/app/common.yaml')", "unused-key+"),
        ("lb::secret", "lookup($x)", ""),
        ("limits", "include limits", "unknown-module"),
        ("web::cache::port", "include web::cache", "unknown-parameter unknown-class"),
        ("timzone", "lookup('timezone')", "unused-key"),
        ("acme::old", "lookup('acme::street')", "unused-key+"),
        ("acme::old", "lookup('acme::street') include acme", "unknown-module"),
    ] {
        let class = format!("class app ($x = 1) {{ {code} }}");
        let found = rules(
            &format!("{key}: 1\nweb::port: 1\n"),
            &[("modules/app/manifests/init.pp", &class)],
        );
        assert_eq!(found, expected, "{key}, {code}");
    }
}

#[test]
fn data_and_templates_use_keys_too() {
    assert_eq!(rules("base:\n  a: &a {b: 1}\nweb::user: {<<: *a}", &[]), "");
    assert_eq!(rules("base: [&a 1, *a]\nweb::user: 1\n", &[]), "unused-key+");
    assert_eq!(rules("base: 1\nweb::user: \"%{lokup('base')}\"", &[]), "syntax");
    let unread = ("data/roles/old.yaml", "web::user: \"%{alias('base')}\"");
    assert_eq!(rules("base: 1", &[unread, ("facts/a", "role: new")]), "unreachable-file");
    assert_eq!(rules("base: 1", &[(unread.0, &format!("{}\n]", unread.1))]), "syntax");
    assert_eq!(rules("base: 1", &[("modules/web/templates/motd", "<%= lookup('base') %>")]), "");
}

#[test]
fn unparsed_code_hides_no_more_than_parsed_code() {
    for (name, text, expected) in [
        ("templates/a.epp", "<%= lookup($x) ] %>", "unknown-parameter syntax"),
        ("templates/a.epp", r#"<%= lookup("${x}::mode") ] %>"#, "unused-key+ syntax"),
        ("templates/a", r#"<%= scope.call_function('lookup', ["st#{x}"]) %>"#, "unknown-parameter"),
        ("templates/a.php", "lookup($host)", "unknown-parameter unused-key+"),
        ("templates/a.php", "<%= 1 %> nslookup($host)", "unknown-parameter unused-key+"),
        ("plans/a.yaml", "return: lookup('stale')", "unknown-parameter"),
    ] {
        let found = rules("web::mode: 1\nstale: 1\n", &[(&format!("modules/web/{name}"), text)]);
        assert_eq!(found, expected, "{text}");
    }
}

#[test]
fn files_outside_the_hierarchy_can_have_readers() {
    let token = "a: \"%{lookup('base')}\"";
    assert_eq!(rules("base: 1", &[("data/rspec/web.yaml", token)]), "");
    let custom = "{version: 5, hierarchy: [{name: A, path: common.yaml}, {name: B, path: more, lookup_key: expand}]}";
    assert_eq!(rules("base: 1", &[("hiera.yaml", custom), ("data/more/web.yaml", token)]), "");
    let code = ("manifests/site.pp", "loadyaml('/srv/data/users.yaml')");
    assert_eq!(rules("", &[code, ("data/users.yaml", "ann: 1")]), "");
}

#[test]
fn fetched_data_of_the_environment_gets_findings_without_fixes() {
    let files = [
        (
            "hiera.yaml",
            "{version: 5, hierarchy: [{name: A, datadir: modules/ours/data, path: a.yaml}]}",
        ),
        ("Puppetfile", "mod 'ours'"),
        ("modules/ours/data/a.yaml", "web::prot: 1\nstale: 1\n"),
        ("modules/ours/data/b.yaml", ""),
    ];
    assert_eq!(rules("", &files), "unknown-parameter unused-key unreachable-file");
}

#[test]
fn a_missing_module_may_read_plain_keys() {
    for evidence in [
        ("Puppetfile", "mod 'acme-db'"),
        ("modules/db/.git", ""),
        ("manifests/site.pp", "include db::server"),
        ("data/roles/a.yaml", "classes: [db]"),
    ] {
        assert_eq!(
            rules("stale: 1\ndb::a: 1\ndb::b::c: 1\n", &[evidence]),
            "unused-key unknown-module"
        );
    }
}

#[test]
fn a_value_can_name_a_key() {
    assert_eq!(rules("db::key: rules\nrules: 1", &[]), "unknown-module");
    let data = "web::user: web::rules\nweb::rules: 1";
    assert_eq!(rules(data, &[("manifests/site.pp", "lookup($web::user)")]), "");
    assert_eq!(rules(data, &[]), "unknown-parameter");
}

#[test]
fn a_module_sets_only_its_own_keys() {
    let files =
        [("modules/db/hiera.yaml", "version: 5"), ("modules/db/data/common.yaml", "web::port: 1")];
    assert_eq!(rules("", &files), "unused-key");
}

#[test]
fn data_without_code_is_not_unused() {
    let files = [("data/common.yaml", "motd: 1\nweb::port: 1")];
    assert_eq!((lint(&files), notices(&files)), (vec![], vec!["puppet-no-code"]));
}

#[test]
fn a_typo_elsewhere_does_not_get_a_key_removed() {
    let files = [
        ("manifests/site.pp", "$url = lookup('url')"),
        ("data/common.yaml", "url: \"%{lookup('sevrer')}\"\nserver: a\nproxy: b\nstale: c"),
        ("data/roles/web.yml", "url: \"%{lookup('proxy')}\""),
    ];
    let findings = crate::site(&files).lint(&crate::Settings::default()).findings;
    let fixable = findings.iter().filter(|finding| finding.fix.is_some());
    assert_eq!(
        fixable.filter_map(|finding| finding.path.as_deref()).collect::<Vec<_>>(),
        ["stale"]
    );
}
