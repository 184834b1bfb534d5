//! Asks everything at each word of each file. No answer may have a declared or a guessed secret of another file.

use strata_testing::needs;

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
) {{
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
  file { '/a': content => template('profile/site.conf.erb') }
}
";

#[test]
fn in_a_hiera_tree() {
    needs!("git");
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
    needs!("git");
    let scratch = site_with_secrets();
    let mut editor = Editor::start(&scratch);
    editor.set(WEB, READER);
    editor.replace("data/roles/web.yaml", "Sensitive }", "Sensitive");
    editor.replace("site/profile/manifests/db.pp", "Sensitive[String]", "Sensitive[");
    assert_hidden(&sweep(editor, &[WEB]));
}

#[test]
fn in_a_layered_project_and_in_terraform() {
    needs!("git");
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
fn that_a_type_or_a_comment_repeats() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(&format!(
        r"echo 'profile::db::hash: {SECRET}-d' >>{COMMON}
        cat >site/profile/manifests/db.pp <<'END'
# Logs in with {SECRET}-a, {SECRET}-b or {SECRET}-c on Db.example.com.
#
# @param mode Unless the login is {SECRET}-a.
# @param logins For example {SECRET}-b.
class profile::db (
  Variant[Pattern[/[\/a]|{SECRET}-d/], Enum[']', '{SECRET}-d'], Boolean] $hash,
  Optional[Enum['{SECRET}-a', 'none']] $login = '{SECRET}-a',
  Array $logins = ['{SECRET}-b'],
  Enum['strict', '{SECRET}-c'] $mode = 'strict',
  $server = 'Db.example.com',
) {{
  $root_password = '{SECRET}-c'
  notice(Sensitive($login), Sensitive($logins[0]), Sensitive($hash))
}}
END"
    ));
    let mut editor = Editor::start(&scratch);
    editor.set(WEB, "class profile::web {\n  class { 'profile::db':login=>1,logins=>2,mode=>3,hash=>4 }\n  notice($profile::db::mode)\n}\n");
    let output = sweep(editor, &[WEB]);
    assert_hidden(&output);
    for shown in [
        "on Db.example.com",
        "Enum['strict', '(sensitive)'] $mode",
        "Optional[Enum[…]] $login",
        "Variant[Pattern[…], Enum[…], Boolean] $hash",
    ] {
        assert!(output.contains(shown), "{shown}");
    }

    let scratch = site("stacks");
    scratch.run(&format!(
        r#"cat >>shop/variables.tf <<'END'
variable "login" {{
  description = "It is {SECRET}-a with 48151623."
  type        = object({{ phrases = list(string), number = optional(number, 48151623) }})
  default     = {{ phrases = ["{SECRET}-a"] }}
  sensitive   = true
}}
END"#
    ));
    let mut editor = Editor::start(&scratch);
    editor.set("shop/new.tf", "locals {\n  a = var.login\n}\n");
    let output = sweep(editor, &["shop/new.tf"]);
    assert_hidden(&output);
    assert!(!output.contains("48151623"));
}

#[test]
fn that_is_unknown_hides_no_other_unknown_value() {
    needs!("git");
    let scratch = site("stacks");
    let code = r#"resource "a_b" "c" {}
locals {
  db_password = a_b.c.result
  both        = [a_b.c.arn, local.db_password == ""]
}"#;
    scratch.run(&format!("cat >shop/new.tf <<'END'\n{code}\nEND"));
    let hover = Editor::start(&scratch).hover("shop/new.tf", "bo‸th");
    assert!(hover.contains(r#"["(known after apply)","#), "{hover}");
}

#[test]
fn that_only_the_site_file_names() {
    needs!("git");
    let scratch = site("cluster");
    scratch.run(&format!("echo 'code: {SECRET}-Live' >>layers/common.yaml"));
    let lint = |code: &str| {
        scratch.run(&format!(
            "cat >new.hcl <<'END'\nvariable \"code\" {{ type = string }}\n{code}\nEND
            strata lint --catalogs --format json 2>&1 || true"
        ))
    };
    let slips = [
        "locals { a = 1 + var.code }",
        "resource \"file\" \"a\" {\n for_each = toset([var.code])\n path = \"relative\"\n}",
    ];
    assert!(slips.iter().all(|slip| lint(slip).contains(SECRET)));
    scratch.run(r#"printf '[secrets]\nnames = ["code"]\n' >>strata.toml"#);
    for output in slips.map(lint) {
        assert!(output.contains("failing-host") && !output.contains(SECRET), "{output}");
    }
}

#[test]
fn that_an_error_of_evaluation_would_quote() {
    needs!("git");
    for slip in ["1 + var.db_password", "file(var.db_password)", "var.db_password.hash"] {
        let scratch = site("cluster");
        scratch.run(&format!(
            r#"echo 'db_password: {SECRET}-Live' >>layers/common.yaml
            cat >new.hcl <<'END'
variable "db_password" {{ type = string }}
locals {{ a = {slip} }}
END"#
        ));
        let of_lint = scratch.run("strata lint --catalogs 2>&1 || true");
        assert!(of_lint.contains("failing-host") && !of_lint.contains(SECRET), "{of_lint}");
        let mut editor = Editor::start(&scratch);
        assert_eq!(editor.findings("new.hcl"), ["2: failing-host"]);
        let output = sweep(editor, &["new.hcl"]);
        assert!(output.contains("(sensitive)") && !output.contains(SECRET), "{slip}");
    }
}

#[test]
fn that_is_a_member_of_a_variable() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(&format!(
        r#"cd shop
        cat >>env/live.tfvars <<'END'
named = {{ host = "Some-Host", token = {{ a = "{SECRET}-a" }}, env = {{ name = "TOKEN", value = "{SECRET}-b" }} }}
marked = {{ a = "{SECRET}-c" }}
copied = {{ password = "{SECRET}-e", line = "dump -p {SECRET}-e", args = ["--token", "{SECRET}-f"] }}
END
        printf 'variable "copied" {{}}\n' >>variables.tf
        printf 'locals {{\n  c = [var.copied.line, var.copied.args]\n}}\n' >more.tf
        printf 'variable "named" {{}}\nvariable "marked" {{ sensitive = true }}\n' >>variables.tf
        echo 'locals {{ a = [var.named.host, var.named.token.a, var.named.env.value, var.marked.a] }}' >new.tf"#
    ));
    let output = sweep(Editor::start(&scratch), &["shop/new.tf", "shop/more.tf"]);
    assert_hidden(&output);
    assert!(output.contains("var.named.host") && output.contains("Some-Host"));
}

#[test]
fn that_another_manifest_wraps() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(&format!(
        r"cd site/profile/manifests
        echo 'class profile::db {{ $a = {SECRET} $b = $a notice(Sensitive($b)) $c = shown }}' >db.pp
        echo 'define profile::login ($word = {SECRET}) {{ notice(Sensitive($word)) }}' >login.pp"
    ));
    let mut editor = Editor::start(&scratch);
    editor.set(WEB, "class profile::web { notice($profile::db::a, $profile::db::c) profile::login { a:word=>1 } }");
    let output = sweep(editor, &[WEB]);
    assert_hidden(&output);
    assert!(output.contains("$c = shown") && output.contains("$word = (sensitive)"));
}

#[test]
fn that_a_local_computes() {
    needs!("git");
    let code = r#"cat >>"$file" <<'END'
locals {
  db_password = "Zq7vR2mX"
  url         = "pg://app:Hh8abcdE3@db/app"
  of_name     = ["a", base64encode("app:${local.db_password}")]
  of_url      = ["a", split("@", local.url)[0]]
  of_line     = ["a", split("\n", file("app.pem"))[1]]
  of_bytes    = ["a", filebase64("app.pem")]
  of_template = ["a", templatefile("reader.tpl", {})]
  is_marked   = issensitive(local.url)
}
END
        cd "$(dirname "$file")"
        printf '%s\n' '-----BEGIN RSA PRIVATE KEY-----' MIIEow '-----END RSA PRIVATE KEY-----' >app.pem
        printf '${filebase64("app.pem")}' >reader.tpl"#;
    for (name, file) in [("stacks", "shop/new.tf"), ("cluster", "new.hcl")] {
        let scratch = site(name);
        scratch.run(&format!("file={file}; {code}"));
        let mut editor = Editor::start(&scratch);
        for local in ["name", "url", "line", "bytes", "template"] {
            let hover = editor.hover(file, &format!("of‸_{local}"));
            assert!(hover.contains(r#"["a","(sensitive)"]  all"#), "{name}: {hover}");
        }
        assert!(editor.hover(file, "is‸_marked").contains("false  all"));
    }
}
