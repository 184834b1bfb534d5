//! What an agent would refuse, names that lead nowhere, `--fail-on`, and the preview of Puppet 8.

use strata_testing::needs;

use crate::Scratch;
use crate::typical::site;

const FACTS: &str =
    "{kernel: Linux, os: {family: Debian}, networking: {fqdn: web1.example.com, hostname: web1}}";
const LINT: &str = "strata lint --catalogs --select failing-host";
const GATE: &str = "strata diff --fail-on errors";
const UPGRADE: &str = "strata lint --upgrade puppet8";

const SETTING: (&str, &str) = (
    "modules/shop/lib/puppet/type/setting.rb",
    r##"Puppet::Type.newtype(:setting) do
      ensurable
      newparam(:key, namevar: true)
      %i[path section].each { |name| newparam(name) }
      newparam(:stamp) { munge { |_| Time.now } }
      newproperty(:value) { validate { |it| raise "#{it} has a blank" if it.include?(' ') } }
      validate { fail 'a section needs a path' if self[:section] && !self[:path] }
      def value(name) = self[name] || :absent
      autorequire(:file) { self[:path] }
      autorequire(:class) { 'shop' }
    end"##,
);

fn host(code: &str, more: &[(&str, &str)]) -> Scratch {
    let levels = "{version: 5, hierarchy: [{name: A, paths: [common.yaml]}]}";
    site(
        &[&[("hiera.yaml", levels), ("facts/web1.yaml", FACTS), ("manifests/site.pp", code)], more]
            .concat(),
    )
}

#[test]
fn lint_test_and_diff_show_the_line_of_each_step_of_a_cycle() {
    needs!("git");
    let site = host(
        "class a { file { '/a': } }\nclass b {\n contain c }\nclass c { file { '/a/b': } }\ninclude a, b",
        &[("checks.yaml", "- {name: all, compiles: true}")],
    );
    site.run(&format!(r#"{LINT}; echo "Class['b'] -> Class['a']" >>manifests/site.pp"#));
    for command in [LINT, "strata test checks.yaml --verbose", GATE] {
        site.says(
            4,
            command,
            "Class[B] -> Class[A] -> File[/a] -> File[/a/b] -> Class[C] -> Class[B]",
        );
    }
    site.says(4, GATE, "site.pp:6, manifests/site.pp:1, manifests/site.pp:4, manifests/site.pp:3");
    site.says(4, LINT, "File[/a] automatically comes before File[/a/b]");
}

#[test]
fn an_arrow_from_the_main_stage_is_a_change() {
    needs!("git");
    let site = host("stage { 'last': }", &[]);
    site.says(
        4,
        r#"echo "Stage['main'] -> Stage['last']" >>manifests/site.pp; strata diff"#,
        "Stage[main]",
    );
}

#[test]
fn paths_follow_the_system_of_the_host() {
    needs!("git");
    let site = host(r"file { 'C:\a': }", &[("facts/win1.yaml", "kernel: windows")]);
    site.says(4, LINT, "this affects web1\n");
    site.says(
        4,
        &format!(r#"echo "file {{ '/a': }}" >manifests/site.pp; {LINT}"#),
        "this affects win1\n",
    );
}

#[test]
fn a_type_in_ruby_checks_its_resources() {
    needs!("git");
    for (code, wanted) in [
        ("setting { 'a': * => { 'secton' => 'b' } }", "did you mean `section`?"),
        ("setting { 'a': ensure => file }", "one of `present`, `absent`"),
        ("setting { 'a': stamp => 1, section => 'b' }", "a section needs a path"),
        ("setting { 'a': ; 'b': key => 'a' }", "has the same name as `Setting[a]`"),
        ("setting { 'a': path => '/a' } -> notify { 'b': } -> file { '/a': }", "dependency cycle"),
    ] {
        host(code, &[SETTING]).says(4, LINT, wanted);
    }
    host("setting { 'a': }", &[SETTING]).run(LINT);
    let code = "class shop { setting { 'a': stamp => 1 } } include shop";
    host(code, &[SETTING]).says(0, LINT, "`Setting`: it uses `Time`");
}

#[test]
fn a_refusal_shows_no_secret() {
    needs!("git");
    for code in [
        "setting { 'a': value => Sensitive('Zq81 x') }",
        "file { '/a': content => 'Zq81-secret', show_diff => false, mode => 600 }",
    ] {
        let site = host("", &[SETTING]);
        site.run(&format!(r#"echo "{code}" >manifests/site.pp"#));
        let text = site.expect(4, LINT) + &site.expect(4, GATE);
        assert!(!text.contains("Zq81"), "{text}");
    }
}

#[test]
fn an_opaque_value_proves_no_refusal() {
    needs!("git");
    let code = "$x = generate('/bin/x')\nif $x == 'a' { file { 'a': } }\nfile { '/b': mode => $x }\n\
        exec { 'true': * => puppetdb_query('a')[0] }";
    host(code, &[]).run(LINT);
}

#[test]
fn only_a_new_error_fails_the_gate() {
    needs!("git");
    let site = host(
        "file { '/a': mode => 644 }\nfile { '/b': owner => 'old', source => 'puppet:///modules/shop/b' }",
        &[("modules/shop/files/b", "b")],
    );
    let since = "strata lint --catalogs --since HEAD --fail-on errors";
    site.run(&format!(
        "sed -i 's/old/new/; 1i # A note.' manifests/site.pp; ! strata diff; {GATE}; {since}"
    ));
    site.run("mv modules/shop/files/b modules/shop/files/c");
    site.says(4, GATE, "has a missing source");
    site.says(4, since, "has a missing source");
}

#[test]
fn samples_say_what_they_assume() {
    needs!("git");
    let site = site(&[("manifests/site.pp", "if $facts['kernel'] == 'Linux' { file { 'a': } }")]);
    site.says(4, LINT, "the samples assume Debian");
    site.says(0, &format!("{LINT} --fail-on errors"), "warning[lint-failing-host]");
    site.says(
        4,
        &format!(r#"echo "file {{ 'b': }}" >>manifests/site.pp; {LINT}"#),
        "error[lint-failing-host]",
    );
}

#[test]
fn plain_lint_checks_the_code_that_no_host_runs() {
    needs!("git");
    let code = "class shop (Hash[String] $a, Shop::Prot $port) {
      include shop::web
      shop::site { 'a': }
      setting { 'a': vaule => [shop::port(), template('shop/b.erb'), $prot, $shop::prot] }
      if defined('shop::extra') { include shop::extra }
      notice(shop::own(), $kernel, $title, $settings::strict, $other::port, $shop::parms::port)
    }
    function shop::own() { 1 }";
    let files = [
        SETTING,
        ("modules/shop/manifests/init.pp", code),
        ("modules/shop/templates/a.erb", "<% if a %>"),
    ];
    let text = host("", &files).expect(4, "strata lint --format concise --quiet modules");
    let wanted = [
        "`Hash`",
        "`Shop::Prot`",
        "`shop::web`",
        "`shop::site`",
        "`vaule`",
        "`shop::port`",
        "`shop/b.erb`",
        "`$prot`",
        "no variable `prot`",
        "no class `shop::parms`",
        "a.erb",
    ];
    assert_eq!(text.lines().count(), wanted.len(), "{text}");
    for (line, wanted) in text.lines().zip(wanted) {
        assert!(line.contains(wanted), "no {wanted} in\n{text}");
    }
}

#[test]
fn a_preview_lists_every_cause_with_its_effect() {
    needs!("git");
    let site = host(
        "package { lookup('package'): }\nfile { '/a': content => template('shop/a.erb') }\n\
        notice($::hostname, '1' + 1, $unset, has_key({}, 'a'))",
        &[
            (
                "hiera.yaml",
                "{version: 5, hierarchy: [{name: A, paths: ['%{osfamily}.yaml', common.yaml]}]}",
            ),
            ("Puppetfile", "mod 'puppetlabs-stdlib', '8.5.0'"),
            ("data/Debian.yaml", "package: apache2"),
            ("data/common.yaml", "package: httpd"),
            ("modules/shop/templates/a.erb", "\n<%= @fqdn %>"),
        ],
    );
    let text = site.expect(4, UPGRADE);
    for wanted in [
        "web1 would lose Package[apache2], and gain Package[httpd]",
        "`%{facts.os.family}`",
        "a.erb:2:",
        "web1 would change File[/a]",
        "web1 would fail: unknown variable `hostname`",
        "expected a number",
        "unknown variable `unset`",
        "no function `has_key`",
        "would fail (1): web1",
    ] {
        assert!(text.contains(wanted), "no {wanted} in\n{text}");
    }
}

#[test]
fn a_variable_with_the_name_of_a_legacy_fact_is_none() {
    needs!("git");
    let code = "$fqdn = $facts['networking']['fqdn']\nclass a ($hostname = 'b') { notify { [$::fqdn, $hostname]: } } include a";
    host(code, &[]).says(0, UPGRADE, "no change found (1): web1");
}

#[test]
fn an_old_error_in_the_hierarchy_is_shown_but_passes_the_gate() {
    needs!("git");
    let site = host("", &[("hiera.yaml", "{version: 5, defaults: {datadir: /srv/private}}")]);
    site.says(0, "strata lint --since HEAD --fail-on errors", "is not new");
    site.says(4, "strata lint --since HEAD", "error[");
}

#[test]
fn a_class_in_the_wrong_file_needs_no_host() {
    needs!("git");
    host("", &[("modules/shop/manifests/web.pp", "class shop::www {}")]).says(
        4,
        "strata lint",
        "in the file of `shop::web`",
    );
}

#[test]
fn a_finding_hides_a_password_of_the_data() {
    needs!("git");
    for code in ["exec { \"db -p${lookup('db.password')}\": }", "fail(lookup('db.password'))"] {
        let text = host(code, &[("data/common.yaml", "db: {password: Zq81-one}")]).expect(4, LINT);
        assert!(text.contains("(sensitive)") && !text.contains("Zq81"), "{text}");
    }
}

#[test]
fn a_data_type_may_come_from_ruby_or_the_type_set_of_a_module() {
    needs!("git");
    for file in ["lib/puppet/datatypes/shop/item.rb", "types/init_typeset.pp"] {
        let path = format!("modules/shop/{file}");
        let site = host("class a (Optional[Shop::Item] $b = undef) { } include a", &[(&path, "")]);
        site.run("strata lint --catalogs --select failing-host,unknown-name");
    }
}

#[test]
fn stdlib_keeps_its_built_in_functions_in_a_relative_module_path() {
    needs!("git");
    let original = "Puppet::Functions.create_function(:pick) { def pick(*) = Time.now }";
    let files = [
        ("environment.conf", "modulepath = site:modules"),
        ("modules/stdlib/lib/puppet/functions/pick.rb", original),
    ];
    host("notify { pick('', 'a'): }", &files).says(0, "strata catalog --node web1", "Notify[a]");
}

#[test]
fn a_preview_skips_the_code_for_older_versions() {
    needs!("git");
    let code = "$is_old = versioncmp($facts['puppetversion'], '8.0.0') < 0\n\
        notify { if $is_old { $::osfamily } else { $facts['os']['family'] }: }";
    let site = host(code, &[("facts/web1.yaml", "{puppetversion: 7.23.0, os: {family: Debian}}")]);
    site.says(0, UPGRADE, "no change found (1): web1");
    let edit = r#"echo 'unless $is_old { fail("too new") }' >>manifests/site.pp"#;
    site.says(4, &format!("{edit}; {UPGRADE}"), "web1 would fail: too new");
}

#[test]
fn a_preview_names_the_error_that_prevents_it() {
    needs!("git");
    host("fail('broken')", &[]).says(4, UPGRADE, "a host that fails today: broken");
}

#[test]
fn a_download_through_open_uri_is_no_error() {
    needs!("git");
    let code = r#"notify { 'a': message => inline_template("<% require 'open-uri' %><%= URI.parse('https://example.com').read %>") }"#;
    host(code, &[]).run(LINT);
}

#[test]
fn a_template_that_the_code_looks_for_may_be_missing() {
    needs!("git");
    let code = "class shop { if find_template('shop/a.erb') { notice(template(\"${module_name}/a.erb\")) } }";
    host("", &[("modules/shop/manifests/init.pp", code)]).run("strata lint modules");
}

#[test]
fn an_absent_file_needs_its_source_too() {
    needs!("git");
    let code = "file { '/a': ensure => absent, source => 'puppet:///modules/shop/a' }";
    let site = host(code, &[("modules/shop/files/b", "b")]);
    site.says(4, LINT, "has a missing source");
    site.says(4, "strata lint", "there is no file `shop/a`");
}

#[test]
fn a_list_of_all_variables_is_one_cause() {
    needs!("git");
    let code =
        "notify { 'a': message => inline_template('<%= scope.to_hash.size %><%= @osfamily %>') }";
    let facts = "{osfamily: Debian, fqdn: web1.example.com, hostname: web1}";
    let text = host(code, &[("facts/web1.yaml", facts)]).expect(4, UPGRADE);
    assert!(text.contains("`osfamily`") && !text.contains("`fqdn`"), "{text}");
    let code = code.replace("<%= @osfamily %>", "");
    host(&code, &[("facts/web1.yaml", facts)]).says(4, UPGRADE, "gives another result");
}

#[test]
fn a_host_without_resources_can_still_fail_after_the_upgrade() {
    needs!("git");
    host("notice('1' + 1)", &[]).says(4, UPGRADE, "would fail (1): web1");
}

#[test]
fn the_name_of_a_key_is_no_password() {
    needs!("git");
    let data = [("data/common.yaml", "tls_key_name: Shop-2024a")];
    host("fail(lookup('tls_key_name'))", &data).says(4, LINT, "Shop-2024a");
}

#[test]
fn another_data_provider_is_no_all_clear() {
    needs!("git");
    let files = [
        ("modules/shop/metadata.json", r#"{"name": "a-shop", "data_provider": "none"}"#),
        ("modules/shop/data/common.yaml", "shop::port: 1"),
    ];
    let site = host("notify { 'a': message => lookup('shop::port', Any, 'first', 0) }", &files);
    let text = site.run("sed -i s/none/hiera/ modules/shop/metadata.json; ! strata diff");
    assert!(text.contains("metadata.json") || text.contains("Notify[a]"), "{text}");
}

#[test]
fn a_type_gets_its_defaults_and_the_constants_of_its_provider() {
    needs!("git");
    let provider = "Puppet::Type.type(:queue).provide(:a) do
        ACTIONS = { start: method(:start) }
        LONGEST = 3
        STARTED = Time.now
      end";
    for default in ["defaultto 'long'", "def default = 'long'"] {
        let ty = format!(
            "Puppet::Type.newtype(:queue) do
              newparam(:name)
              newparam(:label) {{ {default} }}
              validate {{ raise 'the label is too long' if self[:label].size > LONGEST }}
            end"
        );
        let files = [
            ("modules/shop/lib/puppet/type/queue.rb", ty.as_str()),
            ("modules/shop/lib/puppet/provider/queue/a.rb", provider),
        ];
        let site = host("queue { 'a': label => 'old' }", &files);
        site.says(
            4,
            &format!(r#"{LINT}; sed -i "s/label => 'old'//" manifests/site.pp; {GATE}"#),
            "too long",
        );
    }
}

#[test]
fn a_function_of_two_modules_is_the_one_that_puppet_finds() {
    needs!("git");
    let site = host("include b, a, c, d", &[("environment.conf", "modulepath = site:modules")]);
    site.run(
        r#"write() { mkdir -p $(dirname $1); echo "$2" >$1; }
        legacy() { write $1/lib/puppet/parser/functions/$2.rb "Puppet::Parser::Functions.newfunction(:$2, type: :rvalue) { |_| '$1' }"; }
        legacy site/a old; legacy modules/b old; legacy site/a mixed
        write modules/b/lib/puppet/functions/mixed.rb "Puppet::Functions.create_function(:mixed) { def mixed; 'modules/b'; end }"
        write modules/d/metadata.json '{"name": "acme-d", "dependencies": [{"name": "acme/b"}]}'
        for home in site/a modules/b modules/c modules/d; do
          write $home/manifests/init.pp "class ${home#*/} { notify { \"\${name} \${old()} \${mixed()}\": } }"
        done"#,
    );
    let catalog = site.run("strata catalog --node web1 Notify");
    for title in [
        "a modules/b site/a",
        "b modules/b modules/b",
        "c modules/b site/a",
        "d modules/b modules/b",
    ] {
        assert!(catalog.contains(title), "{catalog}");
    }
}
