//! Asks everything at each word of each file. No answer may have a secret of another file.

use super::client::Editor;
use super::{COMMON, TEMPLATE, WEB, site};
use crate::Scratch;

const SECRET: &str = "hunter2";

/// Returns all that the server has sent or logged.
fn sweep(mut editor: Editor, files: &[&str]) -> String {
    for file in files {
        editor.findings(file);
        editor.hints(file);
        let text = editor.text(file);
        for (at, _) in text.match_indices(|c: char| !c.is_alphanumeric() && c != ' ') {
            let place = format!("{}‸{}", &text[..=at], &text[at + 1..]);
            for method in ["hover", "completion"] {
                editor.at(method, file, &place);
            }
        }
    }
    let sent = serde_json::to_string(&editor.received).unwrap();
    editor.write(&format!("{{\"not a message\": \"{SECRET}\"}}"));
    let log = String::from_utf8(editor.leave().stderr).unwrap();
    assert!(log.contains("not a message of the Language Server Protocol"), "{log}");
    sent + &log
}

#[track_caller]
fn assert_hidden(output: &str) {
    assert!(output.contains("(sensitive"), "no hover has shown a hidden value");
    if let Some(at) = output.find(SECRET) {
        panic!(
            "{}",
            String::from_utf8_lossy(&output.as_bytes()[at.saturating_sub(300)..at + SECRET.len()])
        );
    }
}

fn site_with_secrets() -> Scratch {
    let scratch = site("puppet");
    scratch.run(&format!(
        r"cat >site/profile/manifests/db.pp <<'END'
class profile::db (
  Sensitive[String] $login = Sensitive('{SECRET}-default'),
  String $admin_password = '{SECRET}-by-name',
  Integer $api_token = 1,
  String $converted = 'none',
  String $url = 'none',
  Hash $users = {{}},
  String $licence = 'none',
) {{
  file {{ '/licence': content => $licence, show_diff => false }}
  $root_password = '{SECRET}-local'
}}
END
        cat >>data/roles/web.yaml <<'END'
lookup_options:
  profile::db::converted: {{ convert_to: Sensitive }}
profile::db::login: {SECRET}-typed
profile::db::converted: {SECRET}-converted
profile::db::admin_password: {SECRET}-named
profile::db::api_token: {SECRET}-mistyped
profile::db::licence: {SECRET}-unlogged
profile::db::url: postgres://app:{SECRET}@db/app
profile::db::users: {{ ann: {{ password: {SECRET}-nested }} }}
END"
    ));
    scratch
}

const READER: &str = "class profile::web (Integer $port = 80, $ensure = 1) {
  class { 'profile::db': login => 1, admin_password => 2, api_token => 3 }
  notice($profile::db::login, $profile::db::admin_password, $profile::db::api_token, $profile::db::converted)
  notice($profile::db::url, $profile::db::users, $profile::db::root_password, lookup('copy'))
  notice($profile::db::licence)
  file { '/a': content => template('profile/site.conf.erb') }
}
";

#[test]
fn in_a_hiera_tree() {
    let scratch = site_with_secrets();
    let mut editor = Editor::start(&scratch);
    editor.set(WEB, READER);
    editor.replace(
        COMMON,
        "classes",
        "copy: \"%{lookup('profile::db::converted')}\"\nprofile::db::users: {}\nclasses",
    );
    editor.set(TEMPLATE, "<%= scope['profile::db::converted'] %>\n");
    let arguments = serde_json::json!({ "command": "strata.render", "arguments": [editor.uri(TEMPLATE), "web1"] });
    editor.request("workspace/executeCommand", &arguments);
    assert_hidden(&sweep(editor, &[WEB, COMMON, TEMPLATE]));
}

#[test]
fn while_the_line_that_marks_a_secret_is_half_typed() {
    let scratch = site_with_secrets();
    let mut editor = Editor::start(&scratch);
    editor.set(WEB, READER);
    editor.replace("data/roles/web.yaml", "Sensitive }", "Sensitive");
    editor.replace("site/profile/manifests/db.pp", "Sensitive[String]", "Sensitive[");
    assert_hidden(&sweep(editor, &[WEB]));
}

#[test]
fn in_a_layered_project_and_in_terraform() {
    let scratch = site("cluster");
    scratch.run(&format!("sed -i s/only-an-example/{SECRET}/ layers/common.yaml"));
    assert_hidden(&sweep(Editor::start(&scratch), &["main.hcl", "database/main.hcl"]));

    let scratch = site("stacks");
    scratch.run(&format!(
        r#"printf 'variable "pin" {{\n  sensitive = true\n  default = "{SECRET}"\n}}\n' >>shop/variables.tf
        echo 'pin = "{SECRET}-live"' >>shop/env/live.tfvars"#
    ));
    let mut editor = Editor::start(&scratch);
    let code = "locals {\n  a = \"x${var.pin}\"\n}\nmodule \"z\" {\n  source = \"../modules/zone\"\n  domain = local.a\n}\n";
    editor.set("shop/new.tf", code);
    assert_hidden(&sweep(editor, &["shop/new.tf", "modules/zone/main.tf"]));
}

#[test]
fn that_only_their_use_makes_secret() {
    let scratch = site("puppet");
    scratch.run(&format!("echo 'profile::web::licence: {SECRET}' >>{COMMON}"));
    let mut editor = Editor::start(&scratch);
    let code = "class profile::web ($licence, $port = 80, $ensure = 1) {
  file { '/licence': content => $licence, show_diff => false }
}
";
    editor.set(WEB, code);
    assert_hidden(&sweep(editor, &[WEB]));

    let scratch = site("stacks");
    scratch.run(&format!(
        r#"echo 'variable "pin" {{ sensitive = true }}' >modules/zone/pin.tf
        echo 'plain = "{SECRET}"' >>shop/env/live.tfvars"#
    ));
    let mut editor = Editor::start(&scratch);
    let code = "variable \"plain\" {}\nlocals {\n  a = var.plain\n}\nmodule \"z\" {\n  source = \"../modules/zone\"\n  pin = local.a\n}\n";
    editor.set("shop/new.tf", code);
    assert_hidden(&sweep(editor, &["shop/new.tf"]));
}

#[test]
fn that_only_other_code_makes_secret() {
    let scratch = site("puppet");
    scratch.run(&format!(
        r"cd site/profile/manifests
        echo 'define profile::outer ($text) {{ profile::inner {{ $title: text => $text }} }}' >outer.pp
        echo 'define profile::inner ($text) {{ file {{ $title: content => $text, show_diff => false }} }}' >inner.pp
        echo 'class profile::account {{ user {{ ann: password => $profile::agent::hash }} }}' >account.pp
        cat >>../../../{COMMON} <<'END'
profile::agent::licence: {SECRET}-passed
profile::agent::hash: {SECRET}-read
profile::agent::server: Agents.example.com
END"
    ));
    // No host has these classes.
    let file = "site/profile/manifests/agent.pp";
    let code = "class profile::agent ($licence, $hash, $server) {
  profile::outer { '/licence': text => $licence }
}
";
    std::fs::write(scratch.0.path().join("control").join(file), code).unwrap();
    let output = sweep(Editor::start(&scratch), &[file]);
    assert_hidden(&output);
    assert!(output.contains("Agents.example.com"), "a plain value is hidden");
}

/// Hovers over a parameter of a class that every host has.
#[track_caller]
fn hover_with(other_class: &str, node_block: &str) -> String {
    let scratch = Scratch::new();
    scratch.run(&format!(
        r#"rm -r ./*; mkdir -p data/nodes manifests modules/app/manifests
        echo '{{version: 5, hierarchy: [{{name: N, path: "nodes/%{{trusted.certname}}.yaml"}}, {{name: C, path: common.yaml}}]}}' >hiera.yaml
        echo 'app::code: {SECRET}-common' >data/common.yaml
        echo 'app::code: {SECRET}-own' >data/nodes/web1.yaml
        echo 'class app ($code) {{ $line = "code=${{code}}" }}' >modules/app/manifests/init.pp
        cat >modules/app/manifests/other.pp <<'END'
class app::other {{ {other_class} }}
END
        cat >manifests/site.pp <<'END'
node default {{ {node_block} include app, app::other }}
END"#
    ));
    let mut editor = Editor::start(&scratch);
    let file = "modules/app/manifests/init.pp";
    let place = editor.text(file).replace("$code", "$co‸de");
    editor.at("hover", file, &place).to_string()
}

#[test]
fn on_any_way_that_a_catalog_follows() {
    let unlogged =
        |content: &str| format!("file {{ '/a': content => {content}, show_diff => false }}");
    let plain = "file { '/a': content => $app::code }";
    for (other_class, node_block) in [
        (&*unlogged("$app::line"), ""),
        (&unlogged("getvar('app::code')"), ""),
        (r#"notify { a: message => "postgres://app:${app::code}@db" }"#, ""),
        (plain, "File { show_diff => false }"),
        (plain, "File <| |> { show_diff => false }"),
    ] {
        let hover = hover_with(other_class, node_block);
        assert!(hover.contains("(sensitive)") && !hover.contains(SECRET), "{other_class}: {hover}");
    }
    let hover = hover_with(&format!("{} $half =", unlogged("$app::line")), "");
    assert!(hover.contains("(may be a secret)") && !hover.contains(SECRET), "{hover}");
    assert!(hover_with(plain, "").contains(SECRET));
}

#[test]
fn on_any_way_that_a_stack_follows() {
    for sink in [
        "output \"a\" {\n  value = { pin = var.plain.pin }\n  sensitive = true\n}",
        "locals {\n  line = \"pin=${var.plain.pin}\"\n  marked = sensitive(local.line)\n}",
    ] {
        let scratch = site("stacks");
        scratch
            .run(&format!(r#"echo 'plain = {{ pin = "{SECRET}-Live" }}' >>shop/env/live.tfvars"#));
        let mut editor = Editor::start(&scratch);
        let code = format!("variable \"plain\" {{}}\nlocals {{\n  copy = var.plain\n}}\n{sink}\n");
        editor.set("shop/new.tf", &code);
        assert_hidden(&sweep(editor, &["shop/new.tf"]));
    }
}
