//! Finding and reading the Puppet code.

use std::sync::Arc;

use strata_files::Memory;
use strata_hiera::Tree;
use strata_kind_puppet::Site;
use strata_site::lint::Settings;

use crate::{Files, lint, site};

const DATA: (&str, &str) = ("data/common.yaml", "web::port: 80\nweb::gone: 1");
const WEB: &str = "class web (Integer $port = 1) {}";
const GONE: [&str; 1] = ["unknown-parameter data/common.yaml:2"];

pub(crate) fn notices(files: &Files<'_>) -> Vec<&'static str> {
    site(files).lint(&Settings::default()).notices.into_iter().map(|it| it.code).collect()
}

#[test]
fn only_the_code_that_puppet_loads_counts() {
    let other = "class web ($gone = 1) {}";
    let files = [
        DATA,
        ("environment.conf", "modulepath = ./site:modules"),
        ("site/web/manifests/init.pp", WEB),
        ("site/web/manifests/copy.pp", other),
        ("site/web/manifests/init.pp.orig", "<<<<<<<"),
        ("site/web/templates/a.epp~", "<%= lookup('web::gone') %>"),
        ("site/web/examples/init.pp", "lookup('web::gone')"),
        ("site/old_web/manifests/init.pp", other),
        ("modules/web/manifests/init.pp", other),
    ];
    // The two copies define nothing, and Puppet would refuse to load them.
    let misplaced =
        ["syntax site/old_web/manifests/init.pp:1", "syntax site/web/manifests/copy.pp:1"];
    assert_eq!(lint(&files), [&GONE[..], &misplaced].concat());
}

#[test]
fn the_main_manifest_is_a_file_or_a_directory() {
    for setting in ["manifest = code/a/b.pp\r\n", "\u{feff}# all\nmanifest='code/'"] {
        assert_eq!(lint(&[DATA, ("environment.conf", setting), ("code/a/b.pp", WEB)]), GONE);
    }
    let files =
        [DATA, ("environment.conf", "manifest = x"), ("modules/web/manifests/init.pp", WEB)];
    assert_eq!((lint(&files), notices(&files)), (vec![GONE[0].to_owned()], vec!["io"]));
}

#[test]
fn profiles_outside_the_module_path_keep_the_keys_that_they_read() {
    let with = |code| [DATA, ("manifests/site.pp", WEB), ("profile/manifests/init.pp", code)];
    assert_eq!(lint(&with("")), GONE);
    let files = with("class profile { lookup('web::gone') }");
    assert_eq!((lint(&files), notices(&files)), (vec![], vec!["puppet-no-code"]));
}

#[test]
fn the_main_manifest_is_found_above_a_deployed_hierarchy() {
    let config = "modules/server/files/hiera.yaml";
    let files = Memory::from_iter([DATA, (config, "version: 5"), ("manifests/site.pp", WEB)]);
    let tree = Tree::open_in(config, Arc::new(files)).unwrap().with_datadir("data");
    let findings = Site::new(tree, &[]).lint(&Settings::default()).findings;
    assert_eq!(findings[0].code, "lint-unknown-parameter");
}

#[test]
fn a_ruby_function_can_set_a_variable_of_the_hierarchy() {
    for (ruby, count) in
        [("scope['_role'] = a", 0), ("scope.setvar('_role', a)", 0), ("scope['_role'] == a", 1)]
    {
        let files = [
            ("hiera.yaml", "{version: 5, hierarchy: [{name: A, path: 'roles/%{::_role}.yaml'}]}"),
            ("data/roles/docs/builder.yaml", ""),
            ("facts/a", "kernel: Linux"),
            ("modules/util/lib/puppet/functions/role.rb", ruby),
        ];
        assert_eq!(lint(&files).len(), count, "{ruby}");
    }
}

#[test]
fn ruby_with_a_syntax_error_keeps_the_keys_that_it_may_read() {
    for key in ["'motd'", "name"] {
        let template = format!("<%= scope.call_function(:lookup, [{key}]) %><% end %>");
        let files = [
            ("data/common.yaml", "motd: 1"),
            ("modules/web/manifests/init.pp", WEB),
            ("modules/web/templates/a.erb", &template),
        ];
        assert_eq!(lint(&files), ["syntax modules/web/templates/a.erb:1"], "{key}");
    }
}

#[test]
fn a_repository_can_be_a_module() {
    let class = r#"class web { lookup("${module_name}::port") }"#;
    let files = [DATA, ("metadata.json", r#"{"name": "acme-web"}"#), ("manifests/init.pp", class)];
    assert_eq!(lint(&files), GONE);
}

#[test]
fn broken_code_hides_only_what_it_may_read() {
    let with = |puppetfile| {
        [
            ("Puppetfile", puppetfile),
            ("data/common.yaml", "web::any: 1\nmotd: 1\nuser_ann: 1\nstale: 1"),
            ("modules/web/manifests/init.pp", r#"class web { lookup('motd') lookup("user_$x") ]"#),
        ]
    };
    let stale = "unused-key data/common.yaml:4";
    // The error comes after the class's parameters, so those are known.
    let unknown = "unknown-parameter data/common.yaml:1";
    for own in ["# mod 'web'", "mod 'web', local: true", "mod('web',\r\n\t:local => true)"] {
        assert_eq!(lint(&with(own)), [unknown, stale, "syntax modules/web/manifests/init.pp:1"]);
    }
    let fetched = with("mod \"acme/web\", '1.0'\n");
    assert_eq!(lint(&fetched), [unknown, stale]);
    assert_eq!(notices(&fetched), ["puppet-syntax"]);
}

#[test]
fn a_file_with_a_literal_secret_is_never_quoted() {
    let site = site(&[DATA, ("manifests/site.pp", "class web ($port = Sensitive('tulip')) {}")]);
    let label = site.lint(&Settings::default()).findings[0].labels[0].span;
    assert!(site.sources().file_at(label.start).unwrap().is_private());
}

#[test]
fn variables_that_double_stay_small() {
    let steps: Vec<_> = (0..200).map(|n| format!("$v{} = \"$v{n}$v{n}\"\n", n + 1)).collect();
    let code = format!("$v0 = 'a'\n{} lookup($v200)", steps.concat());
    let files = [("data/common.yaml", "b: 1"), ("manifests/site.pp", &code)];
    assert_eq!(notices(&files), ["puppet-computed-key"]);
}
