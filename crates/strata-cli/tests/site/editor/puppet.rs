//! Puppet code, templates and Hiera data.

use std::os::unix::fs::PermissionsExt as _;

use serde_json::json;
use strata_testing::needs;

use super::client::{Editor, strings};
use super::{COMMON, TEMPLATE, WEB, site};
use crate::Scratch;

const ROLE: &str = "site/role/manifests/web.pp";
const ROLE_DATA: &str = "data/roles/web.yaml";

/// `examples/puppet`, with one definition of each kind.
fn full_site() -> Scratch {
    let scratch = site("puppet");
    scratch.run(
        r"cd site/profile; mkdir -p functions types files lib/puppet/functions/profile
        printf '# @summary One virtual host.\n# @param root Where its pages are.\ndefine profile::vhost (\n  String $root = $title,\n) {}\n' >manifests/vhost.pp
        echo 'function profile::double(Integer $n) { $n * 2 }' >functions/double.pp
        echo 'type Profile::Port = Integer[1, 65535]' >types/port.pp
        echo 'Hello' >files/motd
        echo '<%- | String $who | -%><%= $who %>' >templates/hello.epp
        printf '# Shouts.\nPuppet::Functions.create_function(:\047profile::shout\047) do\nend\n' >lib/puppet/functions/profile/shout.rb",
    );
    scratch
}

/// It is half typed in three places.
const USES: &str = "class role::web (Profile::Port $port = 1) {
  contain profile::web
  class { 'profile::base': }
  profile::vhost { 'a':
    ro
    root => profile::double($profile::web::port),
  }
  $half =
  if {
  }
  file { '/a': source => 'puppet:///modules/profile/motd', require => Profile::Vhost['a'] }
  notice(epp('profile/hello', { 'who' => $role }), template('profile/site.conf.erb'))
  notice(lookup('classes'), profile::shout(\"${port}\"))
";

#[test]
fn definition_finds_each_kind_of_name_in_a_half_typed_file() {
    needs!("git");
    let scratch = full_site();
    let mut editor = Editor::start(&scratch);
    editor.set(ROLE, USES);
    for (place, expected) in [
        ("Profile::‸Port", "site/profile/types/port.pp:1"),
        ("contain ‸profile", "site/profile/manifests/web.pp:1"),
        ("'profile::‸base'", "site/profile/manifests/base.pp:1"),
        ("profile::‸vhost", "site/profile/manifests/vhost.pp:3"),
        ("Profile::‸Vhost", "site/profile/manifests/vhost.pp:3"),
        ("‸root =>", "site/profile/manifests/vhost.pp:4"),
        ("profile::‸double", "site/profile/functions/double.pp:1"),
        ("profile::‸shout", "site/profile/lib/puppet/functions/profile/shout.rb:2"),
        ("$profile::web::‸port", "site/profile/manifests/web.pp:4"),
        ("${‸port}", "site/role/manifests/web.pp:1"),
        ("$‸role", "manifests/site.pp:1"),
        ("modules/profile/‸motd", "site/profile/files/motd:1"),
        ("profile/‸hello", "site/profile/templates/hello.epp:1"),
        ("'‸who'", "site/profile/templates/hello.epp:1"),
        ("profile/‸site.conf", "site/profile/templates/site.conf.erb:1"),
        ("lookup('‸classes", "data/common.yaml:1 data/roles/web.yaml:1"),
    ] {
        let mut found = editor.places("definition", ROLE, place);
        found.sort();
        assert_eq!(found.join(" "), expected, "{place}");
    }
    assert_eq!(editor.places("definition", TEMPLATE, "@‸port"), [format!("{WEB}:4")]);
    assert_eq!(
        editor.places("definition", COMMON, "[profile::‸base"),
        ["site/profile/manifests/base.pp:1"]
    );
}

#[test]
fn a_key_its_parameter_and_its_levels_lead_to_each_other() {
    needs!("git");
    let scratch = site("puppet");
    let mut editor = Editor::start(&scratch);
    editor.replace(COMMON, "classes", "profile::web::port: 8080\nprofile::web::wo\nclasses");
    assert_eq!(editor.places("definition", ROLE_DATA, "web::‸port"), [format!("{WEB}:4")]);
    let mut levels = editor.places("definition", WEB, "$‸port");
    levels.sort();
    assert_eq!(levels, [format!("{COMMON}:1"), format!("{ROLE_DATA}:2")]);
    let all = [
        format!("{COMMON}:1"),
        format!("{ROLE_DATA}:2"),
        format!("{WEB}:4"),
        format!("{TEMPLATE}:2"),
    ];
    assert_eq!(editor.places("references", TEMPLATE, "@‸port"), all);
    assert_eq!(
        editor.places("references", WEB, "profile::‸web"),
        [format!("{WEB}:1"), format!("{ROLE}:2")]
    );
}

#[test]
fn definition_leads_into_a_module_once_it_is_fetched() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(
        r#"echo 'modulepath = site:modules' >environment.conf
        echo "mod 'clock', :git => '$HOME/clock', :tag => 'v1'" >Puppetfile
        mkdir -p ~/clock/manifests; cd ~/clock
        echo 'class clock { include clock::zone }' >manifests/init.pp
        echo 'class clock::zone ($name_of_zone) {}' >manifests/zone.pp; commit; git tag v1"#,
    );
    let mut editor = Editor::start(&scratch);
    editor.replace(ROLE, "profile::web", "clock\n  include clock::nosuch");
    assert_eq!(editor.findings(ROLE), [""; 0]);

    scratch.run("strata fetch modules");
    editor.await_findings(ROLE, &["3: unknown-class"]);
    let found = editor.at("definition", ROLE, "include ‸clock");
    let file = found[0]["uri"].as_str().unwrap().strip_prefix("file://").unwrap();
    assert!(file.contains("/.cache/strata/") && file.ends_with("manifests/init.pp"), "{file}");
    assert!(editor.places("definition", file, "clock::‸zone")[0].ends_with("manifests/zone.pp:1"));
}

#[test]
fn findings_are_those_of_lint_and_survive_a_half_typed_line() {
    needs!("git");
    let scratch = site("puppet");
    let mut editor = Editor::start(&scratch);
    editor.replace(
        ROLE_DATA,
        "port: 443",
        "port: high\nprofile::web::wo\nprofile::web::enabel: true",
    );
    assert_eq!(
        editor.findings(ROLE_DATA),
        ["2: type-mismatch", "3: syntax", "4: unknown-parameter"]
    );

    editor.set(
        ROLE,
        "class role::web {\n  $a = = 1\n  include profile::wbe\n  file { 'a': mode 1 }\n}\n",
    );
    assert_eq!(editor.findings(ROLE), ["2: syntax", "3: unknown-class", "4: syntax"]);
    std::fs::write(editor.root.join(ROLE), editor.text(ROLE)).unwrap();
    let lint = scratch.expect(4, "strata lint --format concise");
    for place in
        ["web.pp:2:8: error[lint-syntax]", "web.pp:3:11: ", "web.pp:4:20: error[lint-syntax]"]
    {
        assert!(lint.contains(place), "{lint}");
    }
}

#[test]
fn a_fix_is_that_of_lint() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(&format!("printf 'profile::web::ensure: running\r\n# é\r\n' >>{ROLE_DATA}"));
    let mut editor = Editor::start(&scratch);
    assert_eq!(editor.findings(ROLE_DATA), ["3: redundant"]);
    let actions = editor.at("codeAction", ROLE_DATA, "‸running");
    let fixed = editor.edited(ROLE_DATA, &actions[0]["edit"]["changes"][editor.uri(ROLE_DATA)]);
    assert_eq!(fixed, scratch.run(&format!("strata lint --fix >/dev/null 2>&1; cat {ROLE_DATA}")));
    assert!(!fixed.contains("running"));
}

#[test]
fn a_hover_says_which_hosts_get_which_value_in_five_lines() {
    needs!("git");
    let scratch = full_site();
    let mut editor = Editor::start(&scratch);
    let expected = "```puppet\nInteger $port = 80\n```\n\n```text\n(default)  db1\n443        web1  data/roles/web.yaml:2\n```";
    assert_eq!(editor.hover(ROLE_DATA, "web::‸port"), expected);
    assert_eq!(editor.hover(TEMPLATE, "@‸port"), expected);
    editor.set(ROLE, USES);
    assert!(editor.hover(ROLE, "profile::‸vhost").ends_with("One virtual host."));
    assert!(editor.hover(ROLE, "‸root =>").ends_with("Where its pages are."));
    assert!(editor.hover(ROLE, "‸lookup(").contains("lookup("));

    scratch.run(
        r"for role in a b c d e f g; do
            cp facts/web1.yaml facts/${role}1.yaml; echo profile::web::port: ${role} >data/roles/$role.yaml
        done",
    );
    let hover = Editor::start(&scratch).hover(WEB, "$‸port");
    let table: Vec<_> =
        hover.split("```text\n").nth(1).unwrap().trim_end_matches("```").lines().collect();
    assert_eq!((table.len(), table[4]), (5, "and 5 more values for 5 hosts"), "{hover}");
}

#[test]
fn completion_knows_what_may_stand_at_the_cursor() {
    needs!("git");
    let scratch = full_site();
    let mut editor = Editor::start(&scratch);
    for (file, typed, expected) in [
        (ROLE, "include profile::‸", "profile::base profile::web"),
        (ROLE, "class { 'profile::web':\n    en‸", "enable ensure"),
        (ROLE, "profile::vh‸", "profile::vhost"),
        (ROLE, "profile::vhost { 'a': ro‸ }", "root"),
        (ROLE, "file { 'a':\n    ow‸\n  }", "owner"),
        (ROLE, "file { 'a':\n  ow‸\n  }", "owner"),
        (ROLE, "$a = profile::s‸", "profile::shout"),
        (ROLE, "$a = 'b'.regs‸", "regsubst"),
        (ROLE, "$a = $profile::web::p‸", "profile::web::port"),
        (ROLE, "$a = $facts['os']['f‸", "family"),
        (ROLE, "$a = lookup('cl‸", "classes"),
        (ROLE, "$a = template('profile/s‸')", "site.conf.erb"),
        (ROLE, "# include pro‸", ""),
        (COMMON, "profile::web::en‸", "profile::web::enable profile::web::ensure"),
        (COMMON, "a: '%{facts.os.‸", "family"),
        (TEMPLATE, "<%= @po‸", "port"),
    ] {
        let text = if file == ROLE {
            format!("class role::web {{\n  {typed}\n}}\n")
        } else {
            typed.to_owned()
        };
        editor.set(file, &text.replace('‸', ""));
        assert_eq!(editor.completions(file, typed).join(" "), expected, "{typed}");
        editor.close(file);
    }
}

#[test]
fn symbols_and_hints() {
    needs!("git");
    let scratch = site("puppet");
    let mut editor = Editor::start(&scratch);
    editor.replace(COMMON, "classes", "profile::web::port: 8080\nclasses");
    assert_eq!(editor.hints(COMMON)[0], "1: wins for 1 of 2 hosts");
    let outline = editor.at("documentSymbol", WEB, "‸");
    assert_eq!(strings(&outline, "name"), ["profile::web"]);
    assert_eq!(strings(&outline[0]["children"], "name"), ["$ensure", "$enable", "$port"]);
    let found = editor.request("workspace/symbol", &json!({ "query": "web" }));
    assert_eq!(strings(&found, "name"), ["profile::web", "role::web"]);
}

#[test]
fn a_template_is_rendered_for_the_chosen_host_and_the_choice_is_kept() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run("cp facts/web1.yaml facts/web2.yaml");
    let mut editor = Editor::start(&scratch);
    editor.replace(TEMPLATE, "/srv/www", "/unsaved");
    let actions = editor.at("codeAction", TEMPLATE, "‸listen");
    assert_eq!(strings(&actions, "title"), ["Render for a host…"]);
    editor.request("workspace/executeCommand", &actions[0]["command"]);

    let question = editor.message(|it| it["method"] == "window/showMessageRequest");
    assert_eq!(strings(&question["params"]["actions"], "title"), ["web1", "web2"]);
    editor.write(
        &json!({ "jsonrpc": "2.0", "id": question["id"], "result": { "title": "web2" } })
            .to_string(),
    );
    let shown = editor.message(|it| it["method"] == "window/showDocument");
    let path = shown["params"]["uri"].as_str().unwrap().strip_prefix("file://").unwrap();
    let expected = "server {\n  listen 443;\n  server_name web2;\n  root /unsaved;\n}\n";
    assert_eq!(std::fs::read_to_string(path).unwrap(), expected);
    assert_eq!(std::fs::metadata(path).unwrap().permissions().mode() & 0o777, 0o600);

    let actions = Editor::start(&scratch).at("codeAction", TEMPLATE, "‸listen");
    assert_eq!(strings(&actions, "title"), ["Render for web2", "Render for a host…"]);
}

#[test]
fn a_template_whose_hosts_fail_gets_their_error() {
    needs!("git");
    let scratch = site("puppet");
    let mut editor = Editor::start(&scratch);
    editor.replace("data/roles/web.yaml", "443", "eighty");
    let actions = editor.at("codeAction", TEMPLATE, "‸listen");
    editor.request("workspace/executeCommand", &actions[0]["command"]);
    let shown = editor.message(|it| it["method"] == "window/showMessage");
    let message = shown["params"]["message"].as_str().unwrap();
    assert!(message.contains("web1") && message.contains("port"), "{message}");
}

#[test]
fn the_members_of_an_enum_are_completed_in_code_and_data() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(
        r#"mkdir site/profile/types
        echo "type Profile::Tls = Enum['TLSv1.3', 'default', 'off']" >site/profile/types/tls.pp
        sed -i 's/Boolean $enable = true/Array[Profile::Tls] $tls = [], Sensitive[Enum[orchid]] $pin, &/' site/profile/manifests/web.pp"#,
    );
    let mut editor = Editor::start(&scratch);
    let code = "manifests/site.pp";
    for (file, text, expected) in [
        (code, "class { 'profile::web': ensure => ‸ }", &["running", "stopped"][..]),
        (code, "class { 'profile::web':\n  ensure => 'st‸',\n}", &["stopped"]),
        (code, "class { 'profile::web': tls => [‸] }", &["off", "'TLSv1.3'", "'default'"]),
        (code, "file { '/a': mode => '0644', ensure => dir‸ }", &["directory"]),
        (code, "define site (Enum['a1', 'b2'] $kind = 'b‸') {}", &["b2"]),
        (COMMON, "profile::web::ensure: ‸\n", &["running", "stopped"]),
        (COMMON, "profile::web::tls:\n  - default\n  - o‸\n", &["'off'"]),
        (COMMON, "profile::web::pin: ‸\n", &[]),
    ] {
        editor.set(file, &text.replace('‸', ""));
        let mut found = editor.completions(file, text);
        found.sort_by_key(|it| it.starts_with('\''));
        assert_eq!(found, expected, "{text}");
    }
}

#[test]
fn a_wrong_default_and_a_missing_parameter_are_marked() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(
        r"echo 'define profile::site (Integer $port, String $user = undef) {}' >site/profile/manifests/site.pp
        echo 'class profile::db (String $owner) {}' >site/profile/manifests/db.pp",
    );
    let mut editor = Editor::start(&scratch);
    let file = "site/profile/manifests/new.pp";
    for (body, expected) in [
        ("(Boolean $on = 'yes') {", &["2: type-mismatch"][..]),
        ("(Array[Integer] $all = [1, '2'], Float $part = 0.5) {", &["2: type-mismatch"]),
        ("{ profile::site { 'a': }", &["2: missing-value"]),
        ("{ class { 'profile::db': }", &["2: missing-value"]),
        ("{ class { 'profile::web': }", &[]),
        ("{ profile::site { 'a': port => 1; 'b': * => {} }", &[]),
        ("{ profile::site { default: port => 1; 'a': }", &[]),
        ("{ Profile::Site { port => 1 } profile::site { 'a': }", &[]),
    ] {
        editor.set(file, &format!("class profile::new\n{body}\n}}\n"));
        assert_eq!(editor.findings(file), expected, "{body}");
    }
}

#[test]
fn a_hover_has_the_hosts_of_its_file_or_else_the_written_values() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(
        r#"for role in a b c d e f g; do
            echo "profile::web::user: $role" >data/roles/$role.yaml; echo {} >facts/${role}1.yaml
        done"#,
    );
    let hover = Editor::start(&scratch).hover("data/roles/g.yaml", "web::‸user");
    assert!(hover.contains("g1"), "{hover}");

    scratch.run(
        r"sed -i 's/^hierarchy:/&\n  - {name: Vault, lookup_key: hiera_vault}/' hiera.yaml
        printf 'pin: orchid-4711\nlookup_options: {pin: {convert_to: Sensitive}}\n' >>data/common.yaml",
    );
    let mut editor = Editor::start(&scratch);
    let hover = editor.hover(COMMON, "web::‸ensure");
    assert!(hover.contains("(unknown)") && hover.contains("\"running\"  as written"), "{hover}");
    let hover = editor.hover(COMMON, "‸pin: orchid");
    assert!(hover.contains("as written") && !hover.contains("orchid"), "{hover}");
}
