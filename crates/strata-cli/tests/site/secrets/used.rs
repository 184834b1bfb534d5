//! The ways on which Puppet code can take a value to a place for secrets. A catalog must hide it on each.

use crate::Scratch;

/// The data and the files that the cases of [`assert_shown`] use.
const FILES: &str = r#"
    mkdir -p data/nodes manifests modules/app
    echo '{version: 5, hierarchy: [{name: N, path: "nodes/%{trusted.certname}.yaml"}, {name: C, path: common.yaml}]}' >hiera.yaml
    echo "host: zdb" >data/nodes/zdb.yaml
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

/// Runs each case in a class beside `app`, and looks for the value of `app::code` in the catalog.
#[track_caller]
fn assert_shown(is_shown: bool, value: &str, cases: &[&str]) {
    let scratch = Scratch::new();
    scratch.run(&format!(
        "rm -r ./*; mkdir data; echo 'app::code: &code {value}' >data/common.yaml
        {FILES}
        echo 'node default {{ include app, app::other }}' >manifests/site.pp"
    ));
    for code in cases {
        let file = scratch.0.path().join("control/modules/app/manifests/other.pp");
        std::fs::write(file, format!("class app::other {{\n{code}\n}}\n")).unwrap();
        let catalog =
            String::from_utf8(scratch.output("strata catalog --node zdb 'Class[App]'").stdout)
                .unwrap();
        let parameter = catalog.lines().find(|it| it.trim_start().starts_with("code "));
        assert_eq!(parameter.map(|it| it.contains(value)), Some(is_shown), "{code}\n{catalog}");
    }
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
fn that_are_passed_on_unchanged() {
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
