//! Asks everything at each word of each file. No answer may have a secret of another file.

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
fn that_only_their_use_makes_secret() {
    needs!("git");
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
    needs!("git");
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

/// The data and the files that the cases of [`hover_with`] use.
const FILES: &str = r#"
    mkdir -p data/nodes manifests modules/app
    echo '{version: 5, hierarchy: [{name: N, path: "nodes/%{trusted.certname}.yaml"}, {name: C, path: common.yaml}]}' >hiera.yaml
    for host in $(seq -f web%g 11) zdb; do echo "host: $host" >data/nodes/$host.yaml; done
    cat >>data/common.yaml <<'END'
host: other
app::copy: *code
app::token: "%{lookup('app::code')}"
app::users: { ann: { password: *code } }
template: app/url.erb
END
    cd modules/app
    mkdir -p manifests templates functions lib/puppet/functions lib/puppet_x
    echo 'class app ($code, $copy, $token, $users) { $line = "code=${code}" }' >manifests/init.pp
    echo 'class app::heir inherits app { $own = $code }' >manifests/heir.pp
    echo 'define app::conf ($text, $show_diff = true) { file { $title: content => $text, show_diff => $show_diff } }' >manifests/conf.pp
    echo 'define app::quiet ($value, $show_diff = false) { }' >manifests/quiet.pp
    echo 'define app::login { user { ann: password => $name } }' >manifests/login.pp
    echo '<% %w[code].each do |it| %>a <%= scope["app::#{it}"] %><% end %>' >templates/computed.erb
    echo 'a <%= Sensitive($text).unwrap %>' >templates/wrap.epp
    echo '<%= @local %>' >templates/local.erb
    echo '<%= scope["app::code"] %>' >templates/named.erb
    echo 'url = postgres://app:<%= $login %>@db' >templates/url.epp
    echo 'function app::account($hash) { user { ann: password => $hash } }' >functions/account.pp
    echo 'function app::fetch() { lookup("app::code") }' >functions/fetch.pp
    echo 'function app::wrap(*$all) { Sensitive($all[-1]) }' >functions/wrap.pp
    echo 'define app::reader ($from, $key) { user { ann: password => $from[$key] } }' >manifests/reader.pp
    echo 'class app::outer { define inner ($hash) { user { ann: password => $hash } } }' >manifests/outer.pp
    echo 'class app::shadow inherits app { if false { $code = 1 } $own = $code }' >manifests/shadow.pp
    echo 'class app::params { $quiet = { show_diff => false } }' >manifests/params.pp
    echo 'url = postgres://app:<%= @local %>@db' >templates/url.erb
    echo 'url = <%= @api %>/join?token=<%= @local %>' >templates/query.erb
    echo '<% login = "app:#{@local}@" -%> url = http://<%= login %>proxy' >templates/login.erb
    echo 'url = amqp://<%= @local %>@mq' >templates/user.erb
    echo '<%= @api + "?token=" + @local %>' >templates/sum.erb
    echo '<%= [@api, ":", @local, 64.chr, "db"].join %>' >templates/unsigned.erb
    echo '<%= @api %><% @options.each do |name, it| %>;<%= name %>=<%= it %><% end %>' >templates/options.erb
    echo 'class app::forms { $url = "mysql://app:XX@db" }' >manifests/forms.pp
    echo '<%= scope.function_template(["app/url.erb"]) %>' >templates/outer.erb
    echo '<%= scope.call_function("app::wrap", [@local]).unwrap %>' >templates/calls.erb
    echo '<%= app::wrap($text).unwrap %>' >templates/calls.epp
    echo '<% user { ann: password => $text } %>' >templates/declares.epp
    echo 'module Safe; def self.put(it) Puppet::Pops::Types::PSensitiveType::Sensitive.new(it) end end' >lib/puppet_x/safe.rb
    cat >lib/puppet/functions/keep.rb <<'END'
require_relative '../../puppet_x/safe'
Puppet::Functions.create_function(:keep) do
  def keep(text)
    Safe.put(text)
  end
end
END
    cat >lib/puppet/functions/relay.rb <<'END'
Puppet::Functions.create_function(:relay) do
  def relay(text)
    call_function('app::wrap', text)
  end
end
END
    cat >lib/puppet/functions/wrap.rb <<'END'
Puppet::Functions.create_function(:wrap) do
  def wrap(text)
    Puppet::Pops::Types::PSensitiveType::Sensitive.new(text)
  end
end
END
    cd ../..
"#;

/// Hovers over `app::code`, which twelve named hosts and any other one read. Only `zdb` runs `code`.
///
/// Also returns the catalog of that host.
fn hover_with(value: &str, code: &str) -> (String, String) {
    let scratch = Scratch::new();
    scratch.run(&format!(
        r"rm -r ./*; mkdir data; echo 'app::code: &code {value}' >data/common.yaml
        {FILES}
        cat >modules/app/manifests/other.pp <<'END'
class app::other {{ if lookup('host') == 'zdb' {{ {code} }} }}
END
        echo 'node default {{ include app, app::other }}' >manifests/site.pp"
    ));
    let mut editor = Editor::start(&scratch);
    let file = "modules/app/manifests/init.pp";
    let place = editor.text(file).replace("$code", "$co‸de");
    let hover = editor.at("hover", file, &place).to_string();
    assert!(hover.contains("all 13 sample hosts"), "{code}: {hover}");
    (
        hover,
        String::from_utf8(scratch.output("strata catalog --node zdb 'Class[App]'").stdout).unwrap(),
    )
}

/// The catalog says which cases have a secret. The hover must agree with it.
#[track_caller]
fn assert_shown(is_shown: bool, value: &str, cases: &[&str]) {
    let mut wrong = Vec::new();
    for code in cases {
        let (hover, catalog) = hover_with(value, code);
        let parameter = catalog.lines().find(|it| it.trim_start().starts_with("code "));
        if parameter.is_none_or(|it| it.contains(value) != is_shown) {
            wrong.push(format!("the catalog of {code}: {catalog}"));
        } else if hover.contains(value) != is_shown {
            wrong.push(format!("the hover of {code}: {hover}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Each of these takes the value unchanged, so that it makes a number secret too.
const PASSING_ON: [&str; 15] = [
    "user { ann: password => getparam(Class['app'], 'code') }",
    "notify { a: message => $app::code } user { ann: password => Notify['a']['message'] }",
    "app::quiet { a: value => $app::code }",
    "user { ann: password => $app::code }",
    "user { ann: password => $app::copy }",
    "user { ann: * => { password => getvar('app::code') } }",
    "user { ann: password => app::fetch() }",
    "include app::heir user { ann: password => $app::heir::own }",
    "app::account($app::code)",
    "create_resources('user', $app::users)",
    "[$app::code].each |$it| { app::conf { '/a': text => $it, show_diff => false } }",
    "$key = ['app', 'code'].join('::') user { ann: password => lookup($key) }",
    "file { default: show_diff => false; '/a': content => $app::code }",
    "user { ann: } User['ann'] { password => $app::code }",
    "ensure_resource('user', 'ann', { password => pick($app::code, 1) })",
];

#[test]
fn that_only_the_last_host_makes_secret() {
    assert_shown(false, "hunter2-Live", &PASSING_ON);
}

#[test]
fn that_are_numbers() {
    assert_shown(false, "48151623", &PASSING_ON);
}

#[test]
fn on_a_way_that_the_text_does_not_name() {
    let cases = [
        "$class = Class['app'] user { ann: password => $class['code'] }",
        "app::reader { a: from => Class['app'], key => 'code' }",
        "user { ann: password => Resource['class', 'app']['code'] }",
        "notify { a: message => call('app::wrap', $app::code) }",
        "$function = 'app::wrap' notify { a: message => call($function, $app::code) }",
        "$function = 'app::fetch' user { ann: password => call($function) }",
        "$type = Sensitive notify { a: message => $type.new($app::code) }",
        "$key = 'password' user { ann: * => { $key => $app::code } }",
        "user { ann: * => Hash([['password', $app::code]]) }",
        "Resource['user'] { password => $app::code } user { ann: }",
    ];
    assert_shown(false, "hunter2-Live", &cases);
    assert_shown(false, "48151623", &cases);
}

#[test]
fn through_rare_forms_of_the_language() {
    let cases = [
        "notify { a: message => app::wrap(1, $app::code) }",
        "app::account(*[$app::code])",
        "user { ann: password => [1].map |$it| { if $it { next($app::code) } 2 }[0] }",
        "[1, 2].reduce('*') |$last, $it| { user { String($it): password => $last } $app::code }",
        "include app::outer app::outer::inner { a: hash => $app::code }",
        "include app::shadow user { ann: password => $app::shadow::own }",
        "user { ann: password => 'hunter2-Live' }",
    ];
    assert_shown(false, "hunter2-Live", &cases);
}

#[test]
fn that_a_template_or_ruby_passes_on() {
    let cases = [
        "notify { a: message => relay($app::code) }",
        "notify { a: message => keep($app::code) }",
        "$local = $app::code notify { a: message => template('app/calls.erb') }",
        "$local = $app::code file { '/a': content => template('app/outer.erb') }",
        "$local = $app::code file { '/a': content => template(lookup('template')) }",
        "notify { a: message => epp('app/calls.epp', { text => $app::code }) }",
        "notify { a: message => epp('app/declares.epp', { text => $app::code }) }",
        "$local = $app::code $text = 'ftp://a:<%= @local %>@b' notify { a: message => inline_template($text) }",
    ];
    assert_shown(false, "hunter2-Live", &cases);
}

#[test]
fn inside_a_longer_string() {
    let cases = [
        "file { '/a': content => $app::line, show_diff => false }",
        "$local = $app::code file { '/a': content => template('app/local.erb'), show_diff => false }",
        r#"file { '/a': content => template("${module_name}/named.erb"), show_diff => false }"#,
        "file { '/a': content => inline_epp('a <%= $app::code %>'), show_diff => false }",
        "file { '/a': content => epp('app/url.epp', { login => $app::code }) }",
        r#"notify { a: message => "postgres://app:${app::code}@db" }"#,
        "notify { a: message => wrap($app::line) }",
        "notify { a: message => epp('app/wrap.epp', { text => $app::code }) }",
        "file { '/a': content => template('app/computed.erb'), show_diff => false }",
        "app::login { $app::code: }",
    ];
    assert_shown(false, "hunter2-Live", &cases);
}

#[test]
fn in_a_url_that_is_built_in_steps() {
    let cases = [
        r#"$api = 'https://api' notify { a: message => "${api}/join?token=${app::code}" }"#,
        r#"$login = "app:${app::code}" notify { a: message => "mysql://${login}@db" }"#,
        r#"$login = ":${app::code}@" notify { a: message => "redis://${login}db" }"#,
        "notify { a: message => join(['mysql://app:', $app::code, '@db']) }",
        "notify { a: message => join(['mysql', '://', 'app', ':', $app::code, '@', 'db']) }",
        "$api = 'https://api' $local = $app::code file { '/a': content => template('app/query.erb') }",
        "$local = $app::code file { '/a': content => template('app/login.erb') }",
        r#"$local = "app:${app::code}" file { '/a': content => template('app/user.erb') }"#,
        "$api = 'https://api/join' $local = $app::code file { '/a': content => template('app/sum.erb') }",
        "include app::forms notify { a: message => regsubst($app::forms::url, 'XX', $app::code) }",
        "$form = 'mysql://app:%s@db' notify { a: message => sprintf($form, $app::code) }",
    ];
    assert_shown(false, "hunter2-Live", &cases);
}

#[test]
fn in_a_url_that_no_text_shows() {
    let cases = [
        "$api = 'mysql://app' $local = $app::code file { '/a': content => template('app/unsigned.erb') }",
        "$api = 'jdbc:sqlserver://db' $options = { password => $app::code } file { '/a': content => template('app/options.erb') }",
        r#"$pairs = { token => $app::code }.map |$name, $it| { "${name}=${it}" } notify { a: message => (['https://api?a=1'] + $pairs).join('&') }"#,
        "$key = ['app', 'code'].join('::') $local = lookup($key) file { '/a': content => template('app/login.erb') }",
    ];
    assert_shown(false, "hunter2-Live", &cases);
}

#[test]
fn in_a_url_of_a_host_that_fails() {
    for source in ["$app::code", "Class['app']['code']", r#"getvar("${module_name}${''}::code")"#] {
        let code = format!(
            "$local = {source} file {{ '/a': content => template('app/login.erb') }} fail('broken')"
        );
        let (hover, _) = hover_with("hunter2-Live", &code);
        assert!(hover.contains("(may be a secret)") && !hover.contains(SECRET), "{code}: {hover}");
    }
}

const APP: &str = "modules/app/manifests/init.pp";

/// Only the data of `zdb` makes `app::code` the password of a URL. The code has no sign of that.
fn site_without_a_sign(value: &str) -> Scratch {
    let scratch = Scratch::new();
    scratch.run(&format!(
        r#"rm -r ./*; mkdir -p data/nodes manifests modules/app/manifests
        echo 'version: 5' >hiera.yaml
        echo 'hierarchy: [{{name: N, path: "nodes/%{{trusted.certname}}.yaml"}}, {{name: C, path: common.yaml}}]' >>hiera.yaml
        echo 'app::code: {value}' >data/common.yaml
        echo 'app::option: "token"' >data/nodes/zdb.yaml
        echo 'include app' >manifests/site.pp
        for name in a b c; do
            echo "class app::$name {{ file {{ '/$name': owner => 'www-data' }} }}" >modules/app/manifests/$name.pp
        done
        cat >{APP} <<'END'
class app ($code, $option = 'user', $base = 'https://a?b=c') {{
  notify {{ a: message => "${{base}};${{option}}=${{code}}" }}
}}
END"#
    ));
    scratch
}

/// Hovers over `app::code` in each state in which Strata lacks the catalog of `zdb`.
fn hovers_without_a_catalog(value: &str) -> Vec<String> {
    let scratch = site_without_a_sign(value);
    let mut hovers = Vec::new();
    for (file, old, new) in [
        (APP, "  notify", "  $half = \n  if {\n  }\n  notify"),
        ("manifests/site.pp", "app", "app\nfile {"),
        ("manifests/site.pp", "app", "app\nfail('broken')"),
        ("manifests/site.pp", "app", "app, app::hal"),
        ("data/nodes/zdb.yaml", "token\"", "token"),
    ] {
        let mut editor = Editor::start(&scratch);
        editor.replace(file, old, new);
        hovers.push(editor.hover(APP, "($co‸de"));
    }
    scratch.run("for host in $(seq -f web%g 400); do echo 'a: 1' >data/nodes/$host.yaml; done");
    hovers.push(Editor::start(&scratch).hover(APP, "($co‸de"));
    hovers
}

#[test]
fn without_a_sign_and_without_a_catalog() {
    for value in ["hunter2-Live", "orchid", "correct.horse.staple", "www-data-2fA9"] {
        let scratch = site_without_a_sign(value);
        assert!(!scratch.run("strata catalog --node zdb 'Class[App]'").contains(value));
        for hover in hovers_without_a_catalog(value) {
            assert!(hover.contains("(may be a secret)") && !hover.contains(value), "{hover}");
        }
        scratch.run("rm data/nodes/zdb.yaml");
        let hover = Editor::start(&scratch).hover(APP, "($co‸de");
        assert!(hover.contains(value), "{hover}");
    }
}

#[test]
fn a_familiar_string_needs_no_catalog() {
    for value in ["www-data", "db1.example.com:5432", "/srv/orchid", "ops@example.com 1:9.2p1"] {
        for hover in hovers_without_a_catalog(value) {
            assert!(hover.contains(value), "{hover}");
        }
    }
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
  user {{ a: password => $login; b: password => $logins[0]; c: password => $hash }}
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
fn whose_diff_another_statement_turns_off() {
    let cases = [
        "File { show_diff => false } app::conf { '/a': text => 'a' } file { '/b': content => $app::code }",
        "file { '/a': content => $app::code } File <| |> { show_diff => false }",
        "file { '/a': content => $app::code } File['/a'] { show_diff => false }",
        "App::Conf { show_diff => false } app::conf { '/a': text => $app::code }",
        "$quiet = { 'show_diff' => false } file { '/a': content => $app::code, * => $quiet }",
        "include app::params file { '/a': content => $app::code, * => $app::params::quiet }",
        "include app::params File { * => $app::params::quiet } file { '/a': content => $app::code }",
        "concat { '/a': show_diff => false } concat::fragment { a: target => '/a', content => $app::code }",
    ];
    assert_shown(false, "hunter2-Live", &cases);
}

#[test]
fn a_value_beside_a_secret_stays_visible() {
    let cases = [
        "file { '/a': content => $app::code }",
        "app::conf { '/a': text => $app::line }",
        "file { '/a': content => 'a', owner => $app::code, show_diff => false }",
        "service { a: * => { start => $app::code, logonpassword => 'x' } }",
        "$class = Class['app'] user { ann: password => 'x', require => $class }",
        "$key = 'start' service { a: logonpassword => 'x', * => { $key => $app::code } }",
        "if $app::code { user { ann: password => 'x' } }",
        "$other = $app::code $local = 'a' file { '/a': content => template('app/local.erb'), show_diff => false }",
        "file { '/a': content => $app::code } File <| title == '/b' |> { show_diff => false }",
        r#"notify { a: message => "postgres://app:x@${app::code}" }"#,
    ];
    assert_shown(true, "www.Example.com", &cases);
    assert_shown(true, "8443", &["file { '/a': content => $app::line, show_diff => false }"]);
}

#[test]
fn that_another_manifest_has_as_a_literal() {
    let hover = |value: &str, name: &str, code: &str| {
        let scratch = Scratch::new();
        scratch.run(&format!(
            r"rm -r ./*; mkdir -p data manifests modules/app/manifests modules/db/manifests
            echo 'version: 5' >hiera.yaml
            echo 'include app, db' >manifests/site.pp
            cat >modules/app/manifests/init.pp <<'END'
# @param first The default is {value}.
class app ($first = {value}) {{ $second = pick(undef, {value}) }}
END
            cat >modules/db/manifests/init.pp <<'END'
class db {{ $it = $app::{name} {code} }}
END"
        ));
        Editor::start(&scratch).hover("modules/db/manifests/init.pp", "$app:‸:")
    };
    for name in ["first", "second"] {
        for (value, code) in [
            ("'hunter2-Live'", "user { ann: password => $it }"),
            ("'hunter2-Live'", "user { ann: password => 'hunter2-Live' }"),
            ("48151623", "file { '/a': content => $it, show_diff => false }"),
            (
                "'hunter2-Live'",
                r#"$n = 'token' $to = 'https://a?b=c' notify { "${to};${n}=${it}": }"#,
            ),
        ] {
            let hover = hover(value, name, code);
            assert!(hover.contains(&format!("${name} = (sensitive)")), "{code}: {hover}");
            assert!(!hover.contains(value.trim_matches('\'')), "{code}: {hover}");
        }
        let hover = hover("'www.Example.com'", name, r#"notify { "https://${it}/": }"#);
        assert!(hover.contains("www.Example.com"), "{hover}");
    }
}

#[test]
fn that_a_token_passes_on() {
    let (hover, _) = hover_with("hunter2-Live", "user { ann: password => $app::token }");
    assert!(hover.contains("(sensitive)") && !hover.contains(SECRET), "{hover}");
}

#[test]
fn that_no_catalog_can_tell() {
    for value in ["hunter2-Live", "48151623"] {
        for code in [
            "app::conf '/a': text => $app::code, show_diff => false }",
            "user { ann: password => $app::code + }",
            "$name = 'code' user { ann: password => lookup(\"app::${name}\") }\n$half =",
            "file { '/a': content => $app::code }\nFile <| { show_diff => false }",
            "file { '/a': content => $app::code } File <| |> { show_diff => false } fail('broken')",
        ] {
            let (hover, _) = hover_with(value, code);
            let is_hidden = hover.contains("(may be a secret)") || hover.contains("(sensitive)");
            assert!(is_hidden && !hover.contains(value), "{code}: {hover}");
        }
    }
    for value in ["www.example.com", "48151623"] {
        let (hover, _) = hover_with(value, "notify { a: message => $app::code }\n$half =");
        assert!(hover.contains(value), "{hover}");
    }
}

#[test]
fn that_only_one_host_of_a_layered_project_makes_secret() {
    for (value, ty) in [("hunter2-Live", "string"), ("48151623", "number")] {
        let scratch = Scratch::new();
        scratch.run(&format!(
            r#"rm -r ./*; mkdir facts layers
            for host in $(seq -f web%g 11) zdb; do echo "name: $host" >facts/$host.yaml; done
            printf '[site]\ndata-hierarchy = "layers/hierarchy.yaml"\nfacts = "facts"\n' >strata.toml
            echo 'layers: [{{path: all.yaml}}]' >layers/hierarchy.yaml
            echo 'code: {value}' >layers/all.yaml
            cat >main.hcl <<'END'
variable "code" {{ type = {ty} }}
locals {{ text = var.code }}
locals {{ copy = [var.code] }}
resource "file" "a" {{
  count   = facts.name == "zdb" ? 1 : 0
  path    = "/a"
  content = "${{sensitive([local.text][0])}}\n"
}}
END"#
        ));
        assert!(!scratch.run("strata catalog --node zdb").contains(value));
        let mut editor = Editor::start(&scratch);
        for place in ["var.co‸de", "co‸py ="] {
            let hover = editor.hover("main.hcl", place);
            assert!(hover.contains("(sensitive)") && !hover.contains(value), "{hover}");
        }
    }
}

#[test]
fn that_no_plan_can_tell() {
    needs!("git");
    for sink in [
        "output \"a\" {\n  value = \"${a_b.c.host}:${var.plain}\"\n  sensitive = true\n}",
        "resource \"a_b\" \"d\" {\n  password = trimspace(var.plain)\n}",
        "resource \"a_b\" \"d\" {\n  for_each = { a = var.plain }\n  password = each.value\n}",
        "resource \"a_b\" \"d\" {\n  dynamic \"login\" {\n    for_each = [var.plain]\n    content {\n      password = login.value\n    }\n  }\n}",
        "locals {\n  url = \"mysql://app:${var.plain}@db\"\n}",
        "output \"a\" {\n  value = trimspace(var.plain\n  sensitive = true\n}",
    ] {
        let scratch = site("stacks");
        scratch.run(&format!(r#"echo 'plain = "{SECRET}-Live"' >>shop/env/live.tfvars"#));
        let mut editor = Editor::start(&scratch);
        editor.set(
            "shop/new.tf",
            &format!("variable \"plain\" {{}}\nresource \"a_b\" \"c\" {{}}\n{sink}\n"),
        );
        let hover = editor.hover("shop/new.tf", "\"pla‸in\"");
        assert!(hover.contains("(may be a secret)") && !hover.contains(SECRET), "{sink}: {hover}");
    }
}

#[test]
fn that_a_diff_of_terraform_hides_by_its_place() {
    needs!("git");
    for (resource, body, is_shown) in [
        ("a_b", "env = { DB_PASSWORD = var.plain, HOST = var.other }", false),
        ("a_b", r#"env = jsonencode([{ "name" : "API_TOKEN", "value" : var.plain }])"#, false),
        ("a_b", "env {\n name = \"API_TOKEN\"\n value = var.plain\n}", false),
        ("a_b", r#"password = var.other == "" ? a_b.c.id : var.plain"#, false),
        ("a_b", "password = coalesce(var.plain, a_b.c.id)", false),
        ("a_b", "password = var.plain[var.other]", false),
        ("a_b", "password = lookup(var.plain, var.other)", false),
        ("aws_ssm_parameter", "type = \"SecureString\"\n value = var.plain", false),
        ("kubernetes_secret", "data = { a = var.plain, b = a_b.c.id }", false),
        ("helm_release", "set_sensitive {\n name = var.other\n value = var.plain\n}", false),
        ("helm_release", "set set_sensitive {\n value = var.plain\n}", false),
        ("helm_release", "set_sensitive = [{ name = var.other, value = var.plain }]", false),
        (
            "kubernetes_manifest",
            r#"manifest = { kind = "Secret", stringData = { a = var.plain } }"#,
            false,
        ),
        (
            "a_b",
            "user_data = <<E\nHOST=${var.other}\nexport DB_PASSWORD=\"${var.plain}\"\nE",
            false,
        ),
        ("a_b", r#"dsn = "Server=${var.other};Password=${var.plain};""#, false),
        ("a_b", r#"command = "mysql -h ${var.other} --password ${var.plain}""#, false),
        ("a_b", r#"values = ["auth:\n  password: ${var.plain}"]"#, false),
        ("a_b", r#"url = "pg://a:${urlencode(var.plain)}@${var.other}/x""#, false),
        ("a_b", r#"dsn = format("Server=%s;Password=%s", var.other, var.plain)"#, false),
        ("github_actions_secret", "plaintext_value = var.plain", false),
        ("azurerm_key_vault_secret", "value = var.plain", false),
        ("a_b", r#"arn = "arn:aws:secret:${var.plain}""#, true),
        ("helm_release", "set {\n name = \"host\"\n value = var.plain\n}", true),
        ("aws_ssm_parameter", "type = \"String\"\n value = var.plain", true),
        ("a_b", r#"secret_id = "${var.plain}/${var.other}""#, true),
    ] {
        let scratch = site("stacks");
        scratch.run(&format!(
            r#"printf 'plain = "{SECRET}-Live"\nother = "Some-Host"\n' >>shop/env/live.tfvars
            printf 'variable "plain" {{}}\nvariable "other" {{}}\n' >>shop/variables.tf"#
        ));
        let mut editor = Editor::start(&scratch);
        let code =
            format!("resource \"{resource}\" \"d\" {{\n{body}\n}}\nresource \"a_b\" \"c\" {{}}\n");
        editor.set("shop/new.tf", &code);
        let hover = editor.hover("shop/variables.tf", "\"pla‸in\"");
        assert_eq!(hover.contains(SECRET), is_shown, "{body}: {hover}");
        let other = editor.hover("shop/variables.tf", "\"oth‸er\"");
        assert!(other.contains("Some-Host"), "{body}: {other}");
    }
}

#[test]
fn that_a_template_puts_into_a_secret_of_kubernetes() {
    needs!("git");
    let call = r#"templatefile("app.tpl", { pin = var.plain, app = var.other })"#;
    let encoding = &call.replace("var.plain", "base64encode(var.plain)");
    let heredoc = "<<-E\n  kind: Secret\n  data:\n    db: ${var.plain}\n  type: ${var.other}\nE";
    let merged =
        r#"jsonencode(merge({ kind = "Secret" }, { data = { db = base64encode(var.plain) } }))"#;
    for (template, local, is_shown) in [
        ("kind: Secret\nstringData:\n  db: ${pin}\nmetadata:\n  name: ${app}", call, false),
        ("data:\r\n  db: ${base64encode(pin)}\r\nkind: Secret\r\ntype: ${app}\r", call, false),
        ("kind: Secret\ndata: {db: ${pin}}\n---\nkind: Map\ndata: {a: ${app}}", encoding, false),
        ("items:\n- data:\n    db: ${pin}\n  kind: Secret\n  type: ${app}", call, false),
        ("kind: Secret\ndata:\n%{ for it in [pin] ~}\n  db: ${it}\n%{ endfor ~}", call, false),
        ("{\n \"kind\": \"Secret\",\n \"data\": {\"db\": \"${pin}\"}\n}", call, false),
        ("{kind: Secret, data: {a: ${1}, db: ${pin}}, type: ${app}}", call, false),
        (r#"{"data":${jsonencode({ db = pin })},"kind":"Secret","type":"${app}"}"#, call, false),
        (r#"${yamlencode({ kind = "Secret", stringData = { db = pin }, a = app })}"#, call, false),
        ("", heredoc, false),
        ("", merged, false),
        ("", r#"format("kind: Secret\ndata: {db: %s}\ntype: %s", var.plain, var.other)"#, false),
        ("", r#""kind: Secret\ndata:\n  db: ${var.plain}\ntype: ${var.other}""#, false),
        ("", r#""{\"kind\":\"Secret\",\"stringData\":{\"db\":\"${var.plain}\"}}""#, false),
        ("{kind: SecretStore, data: {db: ${pin}}}", call, true),
        ("kind: ConfigMap\ndata:\n  db: ${pin}", call, true),
        ("from:\n- kind: Secret\ndata:\n  db: ${pin}", call, true),
    ] {
        for (name, directory, file, data, sign) in [
            ("stacks", "shop/", "new.tf", "env/live.tfvars", " ="),
            ("cluster", "", "new.hcl", "layers/common.yaml", ":"),
        ] {
            let scratch = site(name);
            scratch.run(&format!(
                r#"printf 'plain{sign} "{SECRET}-Live"\nother{sign} "Some-Host"\n' >>{directory}{data}"#
            ));
            scratch.run(&format!("cat >{directory}app.tpl <<'END'\n{template}\nEND"));
            let variables =
                "variable \"plain\" { type = string }\nvariable \"other\" { type = string }";
            let path = format!("{directory}{file}");
            scratch.run(&format!(
                "cat >{path} <<'END'\n{variables}\nlocals {{\nmade = {local}\n}}\nEND"
            ));
            let mut editor = Editor::start(&scratch);
            let hover = editor.hover(&path, "\"pla‸in\"");
            assert_eq!(hover.contains(SECRET), is_shown, "{name}: {template}, {local}: {hover}");
            let other = editor.hover(&path, "\"oth‸er\"");
            assert!(other.contains("Some-Host"), "{name}: {template}, {local}: {other}");
        }
    }
}

#[test]
fn that_a_template_encodes_beside_an_unknown_value() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(&format!(r#"echo 'plain = "{SECRET}-Live"' >>shop/env/live.tfvars"#));
    let code = r#"variable "plain" {}
        resource "a_b" "db" {}
        resource "a_b" "c" { body = templatefile("app.tpl", { pin = var.plain, at = a_b.db.id }) }
    "#;
    for (object, is_shown) in [
        (r#"{ kind = "Secret", stringData = { db = pin, host = at } }"#, false),
        ("{ password = pin, host = at }", false),
        ("{ name = pin, password = at }", true),
    ] {
        scratch.run(&format!("echo '${{yamlencode({object})}}' >shop/app.tpl"));
        let mut editor = Editor::start(&scratch);
        editor.set("shop/new.tf", code);
        let hover = editor.hover("shop/new.tf", "\"pla‸in\"");
        assert_eq!(hover.contains(SECRET), is_shown, "{object}: {hover}");
    }
}

#[test]
fn that_is_in_a_manifest_with_an_unknown_part() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(&format!(
        r#"printf 'plain = "{SECRET}-Live"\nother = "Some-Host"\n' >>shop/env/live.tfvars"#
    ));
    let manifests = [
        r#""{kind: Secret, data: {a: 'x}y', b: ${var.plain}}, type: ${var.other}, id: ${a_b.db.id}}""#,
        r#""{\"kind\":\"Secret\",\"data\":{\"a\":\"x}y\",\"b\":\"${var.plain}${a_b.db.id}\"}}""#,
        r#"format("kind: Secret\ntype: %s\ndata:\n  a: %s%s", var.other, var.plain, a_b.db.id)"#,
        r#"yamlencode(merge({ kind = "Secret" }, { stringData = { a = var.plain, b = a_b.db.id } }))"#,
        r#"format("kind: Secret\ntype: %[3]s\ndata:\n  a: %[1]s%s", var.plain, a_b.db.id, var.other)"#,
        r#""${a_b.db.id}\nkind: Secret\ndata:\n  a: |\n    ---\n    b: ${var.plain}""#,
        r#""${a_b.db.id}\n- data:\n    a: ${var.plain}\n  kind: Secret\n- data:\n    a: ${var.other}""#,
        r#""${a_b.db.id}\n- data:\n    a: ${var.other}\n- kind: Secret\n  data:\n    a: ${var.plain}""#,
    ];
    for manifest in manifests {
        let mut editor = Editor::start(&scratch);
        let code = format!(
            r#"variable "plain" {{}}
            variable "other" {{}}
            resource "a_b" "db" {{}}
            resource "a_b" "c" {{ body = {manifest} }}"#
        );
        editor.set("shop/new.tf", &code);
        let hover = editor.hover("shop/new.tf", "\"pla‸in\"");
        assert!(
            hover.contains("(may be a secret)") && !hover.contains(SECRET),
            "{manifest}: {hover}"
        );
        let other = editor.hover("shop/new.tf", "\"oth‸er\"");
        assert!(other.contains("Some-Host"), "{manifest}: {other}");
    }
}

#[test]
fn that_any_spelling_of_a_call_gives_to_a_template() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(
        r#"cd shop; mkdir m
        printf 'plain = "orchid"\nother = "Some-Host"\n' >>env/live.tfvars
        printf 'kind: Secret\nid: ${id}\ntype: ${app}\ndata:\n  a: ${pin}\n' >flat.tpl
        printf 'kind: Secret\nid: ${id}\ntype: ${db.app}\ndata:\n  a: ${db.pin}\n' >nested.tpl
        printf 'kind: Secret\nid: ${id}\ntype: ${app}\ndata: ${jsonencode(db)}\n' >whole.tpl"#,
    );
    let variables = "variable \"plain\" {}\nvariable \"other\" {}\n";
    let call_of_module =
        "module \"m\" {\n  source = \"./m\"\n  plain = var.plain\n  other = var.other\n}";
    for (path, entries, is_in_module) in [
        ("flat.tpl", r#""pin" = var.plain, "app" = var.other"#, false),
        ("${path.module}/flat.tpl", "pin : var.plain, app : var.other", false),
        ("${path.root}/flat.tpl", r#"pin = "${var.plain}", app = var.other"#, false),
        ("${path.cwd}/flat.tpl", "pin = trimspace(var.plain), app = var.other", false),
        ("nested.tpl", "db = { pin = var.plain, app = var.other }", false),
        ("whole.tpl", "db = { pin = var.plain }, app = var.other", false),
        ("${path.root}/flat.tpl", "pin = var.plain, app = var.other", true),
    ] {
        let code = format!(
            r#"{variables}resource "a_b" "db" {{}}
            resource "a_b" "c" {{
              body = templatefile("{path}", merge({{ id = a_b.db.id }}, {{ {entries} }}))
            }}"#
        );
        let mut editor = Editor::start(&scratch);
        if is_in_module {
            scratch.run(&format!("cat >shop/m/main.tf <<'END'\n{code}\nEND"));
            editor.set("shop/new.tf", &format!("{variables}{call_of_module}"));
        } else {
            editor.set("shop/new.tf", &code);
        }
        let hover = editor.hover("shop/new.tf", "\"pla‸in\"");
        assert!(
            hover.contains("(may be a secret)") && !hover.contains("orchid"),
            "{code}: {hover}"
        );
        let other = editor.hover("shop/new.tf", "\"oth‸er\"");
        assert!(other.contains("Some-Host"), "{code}: {other}");
    }
}

#[test]
fn that_is_written_in_a_manifest_of_kubernetes() {
    needs!("git");
    let scratch = site("stacks");
    let manifest = r#""{kind: Secret, data: {db: orchid}}""#;
    scratch.run(&format!("echo 'plain = {manifest}' >>shop/env/live.tfvars"));
    let mut editor = Editor::start(&scratch);
    let code = format!(
        r#"variable "plain" {{}}
        locals {{
          body = {manifest}
        }}"#
    );
    editor.set("shop/new.tf", &code);
    for place in ["\"pla‸in\"", "bo‸dy"] {
        let hover = editor.hover("shop/new.tf", place);
        assert!(hover.contains("(sensitive)") && !hover.contains("orchid"), "{hover}");
    }
}

#[test]
fn that_is_a_map_in_a_secret_of_kubernetes() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(&format!(r#"echo 'plain = {{ db = "{SECRET}-Live" }}' >>shop/env/live.tfvars"#));
    let mut editor = Editor::start(&scratch);
    let code = r#"variable "plain" {}
        resource "a_b" "c" { yaml_body = local.body }
        locals {
          copy = yamldecode(local.body).stringData
          body = <<-END
            kind: Secret
            stringData:
              ${indent(2, yamlencode(var.plain))}
          END
        }
    "#;
    editor.set("shop/new.tf", code);
    let hover = editor.hover("shop/new.tf", "co‸py");
    assert!(hover.contains(r#"{"db":"(sensitive)"}"#), "{hover}");
}

#[test]
fn that_a_local_copies_from_a_password() {
    needs!("git");
    for sink in [
        "password = var.plain",
        "set_sensitive { value = var.plain }",
        r#"args = ["--token", var.plain]"#,
    ] {
        let scratch = site("stacks");
        scratch.run(&format!(
            r#"cd shop
            echo 'plain = "{SECRET}-Live"' >>env/live.tfvars
            cat >new.tf <<'END'
variable "plain" {{}}
resource "a_b" "c" {{
  {sink}
}}
locals {{ login = "app/${{var.plain}}" }}
END"#
        ));
        let mut editor = Editor::start(&scratch);
        assert_hidden(
            &(editor.hover("shop/new.tf", "log‸in") + &editor.hover("shop/new.tf", "var.pla‸in")),
        );
    }
}

#[test]
fn that_a_local_quotes_a_piece_of() {
    needs!("git");
    for (source, sink, is_shown) in [
        ("var.plain", r#"password = "a ${SOURCE}""#, false),
        ("var.plain", r#"password = base64encode("app:${SOURCE}")"#, false),
        ("var.plain", r#"password = "${a_b.other.id}${SOURCE}""#, false),
        ("var.plain", r#"input = sensitive("a${SOURCE}")"#, false),
        ("local.plain", "password = sha256(SOURCE)", false),
        ("local.db_password", "size = 1", false),
        ("var.plain", "size = 1", true),
        ("var.plain", r#"secret_id = "${a_b.other.id}-${SOURCE}""#, true),
        ("var.plain", "password = \"a ${SOURCE}\"\n  name = SOURCE", true),
    ] {
        let scratch = site("stacks");
        let declaration = match source.strip_prefix("local.") {
            Some(name) => format!(r#"locals {{ {name} = "{SECRET}-Live" }}"#),
            None => format!(r#"variable "plain" {{ default = "{SECRET}-Live" }}"#),
        };
        let sink = sink.replace("SOURCE", source);
        scratch.run(&format!(
            r#"cd shop; mkdir m
            printf 'variable "line" {{}}\nlocals {{ words = {{ (var.line) = 1 }} }}\n' >m/main.tf
            cat >new.tf <<'END'
{declaration}
resource "a_b" "other" {{}}
resource "a_b" "c" {{
  {sink}
}}
locals {{ cmd = "run-${{{source}}}" }}
module "m" {{
  source = "./m"
  line   = local.cmd
}}
END"#
        ));
        let mut editor = Editor::start(&scratch);
        for (file, place) in [
            ("shop/new.tf", "c‸md ="),
            ("shop/m/main.tf", "var.li‸ne"),
            ("shop/m/main.tf", "wor‸ds"),
        ] {
            let hover = editor.hover(file, place);
            assert_eq!(hover.contains(SECRET), is_shown, "{sink}, {place}: {hover}");
        }
    }
}

#[test]
fn that_a_local_of_a_layered_project_quotes_a_piece_of() {
    needs!("git");
    for (content, is_shown) in [(r#"sensitive("a ${var.plain}")"#, false), ("var.plain", true)] {
        let scratch = site("cluster");
        scratch.run(&format!(
            r#"echo 'plain: {SECRET}-Live' >>layers/common.yaml
            cat >new.hcl <<'END'
variable "plain" {{ type = string }}
locals {{ cmd = "run ${{var.plain}}" }}
resource "file" "new" {{
  path    = "/etc/new"
  content = {content}
}}
END"#
        ));
        let hover = Editor::start(&scratch).hover("new.hcl", "c‸md =");
        assert!(hover.contains(if is_shown { SECRET } else { "(may be a secret)" }), "{hover}");
        assert_eq!(hover.contains(SECRET), is_shown, "{hover}");
    }
}

#[test]
fn that_a_local_encodes() {
    needs!("git");
    let locals = r#"locals {
  login = ["Some-Host", base64encode("app:${var.plain}"), urlencode("-p ${var.plain}")]
}"#;
    for value in ["Zq7&vR2mX", "sunflower", "83749201", "!@%^&*()"] {
        let stacks = site("stacks");
        stacks.run(&format!(
            r#"echo 'plain = "{value}"' >>shop/env/live.tfvars
            cat >shop/new.tf <<'END'
variable "plain" {{}}
resource "a_b" "c" {{ password = var.plain }}
resource "a_b" "d" {{ user_data = local.login[1] }}
{locals}
END"#
        ));
        let layered = site("cluster");
        layered.run(&format!(
            r#"echo 'plain: "{value}"' >>layers/common.yaml
            cat >new.hcl <<'END'
variable "plain" {{ type = string }}
resource "user" "app" {{ password = var.plain }}
{locals}
END"#
        ));
        for (scratch, file) in [(stacks, "shop/new.tf"), (layered, "new.hcl")] {
            let hover = Editor::start(&scratch).hover(file, "log‸in =");
            let hidden = r#"["Some-Host","(sensitive)","(sensitive)"]"#;
            // Base64 of `app` is `YXBw`.
            assert!(hover.contains(hidden) && !hover.contains("YXBw"), "{value}: {hover}");
        }
    }
}

#[test]
fn that_a_local_takes_from_a_larger_value() {
    needs!("git");
    let object = r#"{ host = "Some-Host", password = "SECRET" }"#;
    let by_stage = r#"{ test = "Hh8abcdE3", live = "SECRET" }"#;
    let digits = r#"{ a = "83749201", b = "SECRET" }"#;
    for (value, argument, local, expected) in [
        (r#""pg://app:SECRET@db/app""#, "1", r#"split("@", var.plain)[0]"#, "(may be a secret)"),
        (r#""DB_PASSWORD=SECRET""#, "1", "base64encode(var.plain)", "(may be a secret)"),
        (by_stage, "var.plain.test", "upper(var.plain.live)", "(may be a secret)"),
        (
            object,
            "[var.plain.password, sha256(var.plain.host)]",
            "upper(var.plain.host)",
            "(may be a secret)",
        ),
        (object, "sensitive(sha256(var.plain.host))", "upper(var.plain.host)", "(may be a secret)"),
        (digits, "sensitive(sha256(var.plain.a))", r#""-p ${var.plain.a}""#, "(may be a secret)"),
        (digits, r#"var.plain[lower("B")]"#, "upper(var.plain.a)", "(may be a secret)"),
        ("837492018374920183749201", "var.plain", r#""-p ${var.plain}""#, "(may be a secret)"),
        ("83749.201", "var.plain", "base64encode(var.plain)", "(may be a secret)"),
        (object, "var.plain.password", "upper(var.plain.password)", "(may be a secret)"),
        (object, "var.plain.password", r#""${var.plain.host}:80""#, r#""Some-Host:80""#),
    ] {
        let scratch = site("stacks");
        let value = value.replace("SECRET", "Zq7vR2mX");
        scratch.run(&format!(
            r#"cat >shop/new.tf <<'END'
variable "plain" {{ default = {value} }}
resource "a_b" "c" {{ password = {argument} }}
locals {{ made = {local} }}
END"#
        ));
        let hover = Editor::start(&scratch).hover("shop/new.tf", "ma‸de");
        assert!(hover.contains(&format!("{expected}  all 3 stacks")), "{local}: {hover}");
    }
}

#[test]
fn that_a_local_reads_from_a_file() {
    needs!("git");
    let key = "-----BEGIN RSA PRIVATE KEY-----\nMIIEowZq7vR2mX\n-----END RSA PRIVATE KEY-----";
    let yaml = "host: Some-Host\npassword: Zq7vR2mX";
    let block = "host: Some-Host\npassword: |\n  Zq7vR2mX";
    let switches = "imagePullSecrets: []\ncreate_secret: true";
    let json = r#"{"host":"Some-Host","password":83749201}"#;
    let table = "name,password,team\r\n\"Lee, Al\",Zq7vR2mX,web\r\nBo,,db";
    let manifest = "kind: Secret\nmetadata: {name: shop}\nstringData:\n  db: Zq7vR2mX";
    let manifests = &format!("kind: Service\n---\n{manifest}");
    let hidden = "(may be a secret)";
    for (text, local, expected) in [
        ("pg://app:Zq7vR2mX@db/app", "urlencode(file(PATH))", hidden),
        ("DB_PASSWORD=Zq7vR2mX", "filebase64(PATH)", hidden),
        ("export TOKEN=Zq7vR2mX", "base64encode(templatefile(PATH, {}))", hidden),
        (key, r#"split("\n", file(PATH))[1]"#, hidden),
        (yaml, "upper(yamldecode(file(PATH)).password)", hidden),
        (yaml, "upper(yamldecode(file(PATH)).host)", r#""SOME-HOST""#),
        (block, "filebase64(PATH)", hidden),
        (block, "yamldecode(file(PATH)).host", r#""Some-Host""#),
        (switches, "yamldecode(file(PATH)).create_secret ? 1 : 0", "1"),
        (json, "filebase64(PATH)", hidden),
        (json, "jsondecode(file(PATH)).host", r#""Some-Host""#),
        ("# token: Zq7vR2mX\nport: 80", "filebase64(PATH)", hidden),
        ("Zq7vR2mX", "[sensitive(file(PATH)), filebase64(PATH)][1]", hidden),
        ("DB_PASSWORD=Zq7vR2mX", r#"templatefile("reader.tpl", {})"#, hidden),
        ("PORT=80", r#"templatefile("reader.tpl", {})"#, r#""UE9SVD04MAo=""#),
        (r#"{"pg://a:Zq7vR2mX@db": 1}"#, "urlencode(keys(jsondecode(file(PATH)))[0])", hidden),
        ("PORT=80", "filebase64(PATH)", r#""UE9SVD04MAo=""#),
        ("Zq7vR2mX", "filebase64(PATH)\ndb_password = file(PATH)", hidden),
        (table, "local.rows[*].team\nrows = csvdecode(file(PATH))", r#"["web","db"]"#),
        (table, "upper(csvdecode(file(PATH))[0].password)", hidden),
        (table, "filebase64(PATH)", hidden),
        ("User,Password [Required]\nAl,Zq7vR2mX", "filebase64(PATH)", hidden),
        (manifest, "file(PATH)", "(sensitive)"),
        ("- {kind: Secret, data: {db: Zq7vR2mX}}", "filebase64(PATH)", hidden),
        ("a: 1\n---\n{kind: Secret, data: {db: Zq7vR2mX}}", "filebase64(PATH)", hidden),
        (manifest, "yamldecode(file(PATH)).metadata.name", r#""shop""#),
        (manifests, r#"yamldecode(split("---", file(PATH))[1]).stringData.db"#, hidden),
    ] {
        let local = local.replace("PATH", r#""app.txt""#);
        for (name, directory, file) in [("stacks", "shop/", "new.tf"), ("cluster", "", "new.hcl")] {
            let scratch = site(name);
            let path = format!("{directory}{file}");
            scratch.run(&format!(
                "cat >{directory}app.txt <<'END'\n{text}\nEND\ncat >{path} <<'END'\nlocals {{\nmade = {local}\n}}\nEND"
            ));
            scratch.run(&format!(r#"printf '${{filebase64("app.txt")}}' >{directory}reader.tpl"#));
            let hover = Editor::start(&scratch).hover(&path, "ma‸de");
            assert!(hover.contains(&format!("{expected}  all")), "{name}: {local}: {hover}");
        }
    }
}

#[test]
fn that_is_another_line_of_a_secret_file() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(
        r#"printf 'PASSWORD=Hh8abcdE3\nX=Zq7vR2mX\n' >shop/app.env
        cat >shop/new.tf <<'END'
resource "a_b" "c" { password = sha256(local.text) }
locals {
  text = file("app.env")
  made = split("\n", local.text)[1]
}
END"#,
    );
    let hover = Editor::start(&scratch).hover("shop/new.tf", "ma‸de");
    assert!(hover.contains("(may be a secret)  all 3 stacks"), "{hover}");
}

#[test]
fn but_not_the_index_that_chooses_one() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(
        r#"cat >shop/new.tf <<'END'
variable "phase" { default = "production" }
variable "pin" { default = "sunflower" }
variable "logins" { default = { production = "Zq7vR2mX" } }
locals {
  login = sensitive([var.logins[var.phase], [for it in[var.pin] : sha256(it)]])
  made  = ["app-${var.phase}", upper(var.pin)]
}
END"#,
    );
    let hover = Editor::start(&scratch).hover("shop/new.tf", "ma‸de");
    assert!(hover.contains(r#"["app-production","(sensitive)"]"#), "{hover}");
}

#[test]
fn that_only_evaluation_takes_to_a_provider() {
    needs!("git");
    for (kind, is_shown) in [("SecureString", false), ("String", true)] {
        let scratch = site("stacks");
        scratch.run(&format!(
            r#"echo 'all = {{ smtp = {{ kind = "{kind}", value = "{SECRET}-Live" }} }}' >>shop/env/live.tfvars
            cat >shop/new.tf <<'END'
variable "all" {{ default = {{}} }}
resource "aws_ssm_parameter" "a" {{
  for_each = var.all
  type     = each.value.kind
  value    = each.value.value
}}
END"#
        ));
        let hover = Editor::start(&scratch).hover("shop/new.tf", "var.a‸ll");
        assert_eq!(hover.contains(SECRET), is_shown, "{hover}");
    }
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
fn that_a_hidden_default_gives_to_the_stacks() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(&format!(
        r#"echo 'variable "key" {{ default = "{SECRET}-Live" }}' >>shop/variables.tf
        echo 'locals {{ a = var.key }}' >shop/new.tf"#
    ));
    assert_hidden(&Editor::start(&scratch).hover("shop/new.tf", "var.k‸ey"));
}

#[test]
fn that_only_the_site_file_names() {
    needs!("git");
    let scratch = site("cluster");
    scratch.run(&format!("echo 'pin: {SECRET}-Live' >>layers/common.yaml"));
    let lint = |code: &str| {
        scratch.run(&format!(
            "cat >new.hcl <<'END'\nvariable \"pin\" {{ type = string }}\n{code}\nEND
            strata lint --catalogs --format json 2>&1 || true"
        ))
    };
    let slips = [
        "locals { a = 1 + var.pin }",
        "resource \"file\" \"a\" {\n for_each = toset([var.pin])\n path = \"relative\"\n}",
    ];
    assert!(slips.iter().all(|slip| lint(slip).contains(SECRET)));
    scratch.run(r#"printf '[secrets]\nnames = ["pin"]\n' >>strata.toml"#);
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
        assert!(output.contains("(may be a secret)") && !output.contains(SECRET), "{slip}");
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
used = {{ a = "{SECRET}-d" }}
passed = {{ number = 48151623 }}
copied = {{ password = "{SECRET}-e", line = "dump -p {SECRET}-e", args = ["--token", "{SECRET}-f"] }}
END
        printf 'variable "passed" {{}}\nvariable "copied" {{}}\n' >>variables.tf
        printf 'locals {{\n  b = var.passed.number\n  c = [sensitive(local.b), var.copied.line, var.copied.args]\n}}\n' >more.tf
        printf 'variable "named" {{}}\nvariable "used" {{}}\nvariable "marked" {{ sensitive = true }}\n' >>variables.tf
        echo 'locals {{ a = [var.named.host, var.named.token.a, var.named.env.value, var.marked.a, sensitive(var.used.a)] }}' >new.tf"#
    ));
    let output = sweep(Editor::start(&scratch), &["shop/new.tf", "shop/more.tf"]);
    assert_hidden(&output);
    assert!(!output.contains("48151623"));
    assert!(output.contains("var.named.host") && output.contains("Some-Host"));
}

#[test]
fn that_a_comment_repeats_from_another_class() {
    needs!("git");
    let scratch = site("puppet");
    scratch.run(&format!(
        r"cd site/profile/manifests
        echo 'class profile::params {{ $login = {SECRET}x }}' >params.pp
        cat >db.pp <<'END'
# @param login The default is {SECRET}x.
class profile::db ($login = $profile::params::login) inherits profile::params {{
  user {{ a: password => $login }}
}}
END"
    ));
    let mut editor = Editor::start(&scratch);
    editor.set(WEB, "class profile::web { notice($profile::db::login) }\n");
    let hover = editor.hover(WEB, "db::lo‸gin");
    assert!(hover.contains("The default is (may be a secret)."), "{hover}");
}

#[test]
fn on_any_way_that_a_stack_follows() {
    needs!("git");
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

#[test]
fn that_is_the_default_of_a_called_module() {
    needs!("git");
    for (call, is_shown) in [("sensitive(module.m.o)", false), ("module.m.o", true)] {
        let scratch = site("stacks");
        scratch.run(&format!(
            r#"mkdir shop/m; cd shop
            printf 'variable "plain" {{\n  default = "%s"\n  description = "Or %s."\n}}\n' {SECRET}-Live {SECRET}-Live >m/variables.tf
            echo 'output "o" {{ value = var.plain }}' >m/main.tf
            echo 'module "m" {{ source = "./m" }}' >new.tf
            echo 'locals {{ result = {call} }}' >>new.tf"#
        ));
        let hover = Editor::start(&scratch).hover("shop/m/main.tf", "var.pla‸in");
        assert_eq!(hover.matches(SECRET).count(), if is_shown { 3 } else { 0 }, "{hover}");
    }
}

/// `shop/m` returns `var.plain`, whose default is the secret, as its output `o`. `shop/outer` returns that as its own `o`.
fn site_with_outputs(root: &str) -> Scratch {
    let scratch = site("stacks");
    scratch.run(&format!(
        r#"mkdir shop/m shop/outer; cd shop
        echo 'variable "plain" {{ default = "{SECRET}-Live" }}' >m/variables.tf
        printf 'output "o" {{ value = var.plain }}\noutput "other" {{ value = 1 }}\n' >m/main.tf
        printf 'module "m" {{ source = "../m" }}\noutput "o" {{ value = module.m.o }}\n' >outer/main.tf
        cat >new.tf <<'END'
{root}
END"#
    ));
    scratch
}

#[test]
fn that_a_caller_takes_from_an_output() {
    needs!("git");
    for (source, count, read, is_shown) in [
        ("m", "", "module.m.o", false),
        ("m", "", "module.m[\"o\"]", false),
        ("m", "", "values(module.m)[0]", false),
        ("m", "count = 1", "module.m[0].o", false),
        ("m", "count = 1", "module.m[count.index].o", false),
        ("m", "count = 1", "one(module.m[*].o)", false),
        ("outer", "", "module.m.o", false),
        ("m", "", "module.m.other", true),
        ("m", "count = 1", "module.m[count.index].other", true),
    ] {
        let scratch = site_with_outputs(&format!(
            "module \"m\" {{\n  source = \"./{source}\"\n  {count}\n}}\n\
             resource \"a_b\" \"c\" {{\n  count = 1\n  password = {read}\n}}"
        ));
        let hover = Editor::start(&scratch).hover("shop/m/main.tf", "var.pla‸in");
        assert_eq!(hover.contains(SECRET), is_shown, "{source}, {read}: {hover}");
    }
}

#[test]
fn that_leaves_a_module_only_through_its_own_call() {
    needs!("git");
    let scratch = site_with_outputs(
        r#"variable "first" { default = "First-Value" }
variable "second" { default = "Second-Value" }
module "a" {
  source = "./m"
  plain  = var.first
}
module "b" {
  source = "./m"
  plain  = var.second
}
resource "a_b" "c" { password = module.a.o }"#,
    );
    let mut editor = Editor::start(&scratch);
    editor.set("shop/reader.tf", "locals { both = [var.first, var.second] }\n");
    let first = editor.hover("shop/reader.tf", "var.fir‸st");
    assert!(first.contains("(may be a secret)") && !first.contains("First-Value"), "{first}");
    let second = editor.hover("shop/reader.tf", "var.sec‸ond");
    assert_eq!(second.matches("Second-Value").count(), 2, "{second}");
}

#[test]
fn that_a_module_passes_to_itself() {
    needs!("git");
    let scratch = site_with_outputs("module \"m\" { source = \"./m\" }");
    let mut editor = Editor::start(&scratch);
    let code = "module \"again\" {\n  source = \"./\"\n  plain = var.plain\n}\n\
                resource \"a_b\" \"c\" { password = module.again.o }\n";
    editor.set("shop/m/again.tf", code);
    let hover = editor.hover("shop/m/again.tf", "var.pla‸in");
    assert!(hover.contains("var.plain = (sensitive)") && !hover.contains(SECRET), "{hover}");
}

/// Types a new line above `anchor`, and returns a hover in another file after each keystroke.
fn hovers_while_typing(
    scratch: &Scratch,
    [file, anchor]: [&str; 2],
    line: &str,
    [other, place]: [&str; 2],
) -> Vec<String> {
    let mut editor = Editor::start(scratch);
    let saved = editor.text(file);
    assert!(saved.contains(anchor));
    let mut hovers = Vec::new();
    for end in 0..=line.len() {
        editor.set(file, &saved.replacen(anchor, &format!("{}\n{anchor}", &line[..end]), 1));
        hovers.push(editor.hover(other, place));
    }
    hovers
}

#[test]
fn while_a_block_of_hcl_is_open() {
    needs!("git");
    let scratch = site("stacks");
    scratch.run(
        r#"cd shop
        printf 'words = { a = "orchid" }\nkind = "t3.micro"\n' >>env/live.tfvars
        printf 'variable "words" {}\nvariable "kind" {}\n' >>variables.tf
        cat >new.tf <<'END'
resource "a_b" "c" {
  for_each = var.words
  kind     = var.kind
  input    = sensitive(each.value)
}
END"#,
    );
    for line in ["  tags = { a = 1 }", "  lifecycle {}"] {
        let hovers = |place| {
            hovers_while_typing(
                &scratch,
                ["shop/new.tf", "  input"],
                line,
                ["shop/variables.tf", place],
            )
        };
        for hover in hovers("\"wor‸ds") {
            assert!(!hover.contains("orchid"), "{hover}");
        }
        for hover in hovers("\"ki‸nd\" {}") {
            assert!(hover.contains("t3.micro"), "{hover}");
        }
    }
}

#[test]
fn while_a_comment_or_a_parameter_is_typed() {
    let scratch = site_without_a_sign("hunter2-Live");
    scratch.run(&format!(
        r"mkdir modules/app/templates
        echo 'url = pg://app:<%= @code %>@db' >modules/app/templates/a.erb
        echo 'notice($app::code)' >>manifests/site.pp
        cat >{APP} <<'END'
# The default is {SECRET}x.
# @param code The data has {SECRET}-Live.
class app (
  String $code,
  String $password = '{SECRET}x',
) {{
  file {{ '/a': content => template('app/a.erb') }}
}}
END"
    ));
    for (edited, line, place) in [
        (["modules/app/templates/a.erb", "url"], "<%# a %>", "$app::co‸de"),
        ([APP, "  String $password"], "  $a = [1],", "include a‸pp"),
    ] {
        let hovers = hovers_while_typing(&scratch, edited, line, ["manifests/site.pp", place]);
        assert_hidden(&hovers.join("\n"));
    }
}
