//! The dialect of a site with code, sites without a hierarchy, and exported resources.

use strata_testing::needs;

use crate::Scratch;
use crate::typical::site;

const LINT: &str = "strata lint --catalogs --fail-on errors";
const UPGRADE: &str = "strata lint --upgrade puppet8";
const TYPO: (&str, &str) = ("manifests/site.pp", "notify { \"a${prot}\": }");
const CLASS: (&str, &str) = ("modules/shop/manifests/init.pp", "class shop {}");

fn metadata(name: &str, range: &str) -> String {
    format!(r#"{{"requirements": [{{"name": "{name}", "version_requirement": "{range}"}}]}}"#)
}

#[test]
fn each_form_of_facts_tells_the_version() {
    needs!("git");
    let site = site(&[TYPO, ("facts/web1.yaml", "puppetversion: 7.34.0\nmy_clientversion: 8.1.0")]);
    site.run(LINT);
    for (name, facts) in [
        ("web2.json", r#"{"name": "web2", "values": {"clientversion": "8.10.0"}}"#),
        ("web2.yaml", "aio_agent_version: '8.10.0'"),
    ] {
        site.run(&format!("cat >facts/{name} <<'END'\n{facts}\nEND"));
        site.says(4, LINT, "Strata follows Puppet 8 because an agent has version 8.10.0");
        site.says(2, "strata catalog --facts facts/web1.yaml --config hiera.yaml", "`prot`");
        site.run(&format!("{LINT} --dialect puppet7 && rm facts/{name}"));
    }
}

#[test]
fn a_module_tells_the_version_if_it_rules_out_puppet_7() {
    needs!("git");
    let site = site(&[TYPO, CLASS, ("facts/web1.yaml", "kernel: Linux")]);
    let with = |name, range| {
        format!("echo '{}' >modules/shop/metadata.json; {LINT}", metadata(name, range))
    };
    site.run(&with("puppet", ">= 7.24.0 < 9.0.0"));
    site.says(4, &with("puppet", ">= 8.0.0 < 9.0.0"), "`modules/shop/metadata.json` requires it");
    site.says(4, &with("openvox", ">= 8.19.0 < 9.0.0"), "set `dialect = \"puppet7\"`");
    site.says(0, "strata init; cat strata.toml", "\ndialect = \"puppet\"\n");
    assert!(!site.expect(4, LINT).contains("Strata follows"));
}

#[test]
fn puppet_8_refuses_a_repeated_key_in_code_that_does_not_run() {
    needs!("git");
    let code = ("manifests/site.pp", "if false { notice({'a' => 1, $b => 2, 'a' => 3}) }");
    let site = site(&[code, ("facts/web1.yaml", "kernel: Linux")]);
    site.run(LINT);
    site.says(4, "strata lint --dialect puppet", "has a key twice");
    site.says(2, "strata catalog --node web1 --dialect puppet", "has a key twice");
}

#[test]
fn a_diff_shows_one_value_for_the_key_and_the_resource() {
    needs!("git");
    let site = site(&[
        ("data/common.yaml", "release: 7.0\nruntime: \"php%{lookup('release')}\""),
        ("manifests/site.pp", "package { lookup(runtime): }"),
        ("facts/web1.yaml", "kernel: Linux"),
    ]);
    site.says(4, "sed -i s/7.0/8.0/ data/common.yaml; strata diff", r#""php7.0" → "php8.0""#);
    site.says(0, "strata lookup runtime --dialect hiera", "\"php8\"");
    site.says(0, "rm -r manifests; strata lookup runtime", "\"php8\"");
}

#[test]
fn a_lookup_without_facts_is_not_strict() {
    needs!("git");
    let metadata = metadata("puppet", ">= 8.0.0");
    let data = ("data/common.yaml", "a: 'b%{rack}'");
    let site = site(&[CLASS, data, ("modules/shop/metadata.json", &metadata)]);
    site.says(0, "strata lookup a", "\"b\"");
    site.says(
        2,
        "echo '{}' >web1.json; strata lookup a --facts web1.json",
        "Strata follows Puppet 8",
    );
}

#[test]
fn samples_keep_legacy_facts_if_a_level_contradicts_the_guess() {
    needs!("git");
    let metadata = metadata("puppet", ">= 8.0.0");
    let code = ("manifests/site.pp", "notify { \"${osfamily}-${facts['lsbdistid']}\": }");
    let site = site(&[CLASS, code, ("modules/shop/metadata.json", &metadata)]);
    site.says(0, LINT, "do not send this legacy fact");
    let levels = "{version: 5, hierarchy: [{name: A, path: '%{::osfamily}.yaml'}]}";
    let catalog = "strata catalog --node 'any host'";
    site.says(0, &format!("echo \"{levels}\" >hiera.yaml; {catalog}"), "Notify[Debian-Debian]");
    site.says(0, &format!("{catalog} --dialect puppet"), "unknown variable `osfamily`");
}

#[test]
fn a_preview_searches_code_that_no_host_runs() {
    needs!("git");
    let code = "class shop ($domain, Stdlib::Compat::Bool $on) {
        validate_legacy(String, 'validate_string', $domain)
        notify { [$domain, $::fqdn, $facts['ipaddress'], has_key({}, 1)]: }
      }";
    let site = site(&[
        ("manifests/site.pp", "notify { 'a': }"),
        ("modules/shop/manifests/init.pp", code),
        ("modules/shop/templates/a.erb", "<%= @domain %> <%= @osfamily %> <%= [1].to_pson %>"),
        ("modules/shop/lib/facter/a.rb", "# Dir.exists? is gone\nFile.exists?('/a')"),
    ]);
    let text = site.expect(4, UPGRADE);
    for name in [
        "fqdn",
        "ipaddress",
        "osfamily",
        "has_key",
        "validate_legacy",
        "Stdlib::Compat::Bool",
        "to_pson",
        "File.exists?",
    ] {
        assert!(text.contains(&format!("`{name}`")), "no {name} in\n{text}");
    }
    assert!(!text.contains("`domain`") && !text.contains("`Dir.exists?`"), "{text}");
}

#[test]
fn data_of_a_module_with_an_invalid_hierarchy_is_not_compared() {
    needs!("git");
    let site = site(&[
        CLASS,
        ("modules/shop/hiera.yaml", "version: 6"),
        ("modules/shop/data/common.yaml", "shop::port: 1"),
        ("facts/web1.yaml", "kernel: Linux"),
    ]);
    site.run("echo more >README.md; strata diff");
    site.says(
        1,
        "echo 'shop::port: 2' >modules/shop/data/common.yaml; strata diff",
        "is invalid on both sides",
    );
}

#[test]
fn code_needs_no_hierarchy() {
    needs!("git");
    let class = ("puppet/modules/shop/manifests/init.pp", "class shop { package { 'old': } }");
    for manifest in ["puppet/site.pp", "puppet/manifests/default.pp"] {
        let site = site(&[(manifest, "include shop"), class]);
        site.run("git rm -qr hiera.yaml data; commit; sed -i s/old/new/ puppet/modules/*/*/*.pp");
        for directory in [".", "puppet", "puppet/modules/shop"] {
            site.says(4, &format!("strata -C {directory} diff"), "Package[new]");
        }
        site.says(0, "strata init; strata catalog --node web1", "Package[new]");
    }
}

#[test]
fn the_site_file_names_the_main_manifest() {
    needs!("git");
    let site = site(&[
        ("strata.toml", "[site]\nmanifest = 'hosts/web.pp'"),
        ("hosts/web.pp", "package { 'old': }"),
        ("manifests/other.pp", "fail('not this one')"),
    ]);
    site.says(4, "sed -i s/old/new/ hosts/web.pp; strata diff", "Package[new]");
    site.says(0, "rm -r hiera.yaml data; strata -C hosts catalog --node web1", "Package[new]");
    site.says(2, "strata catalog --node web1 --manifest manifests", "not this one");
}

fn pool(export: &str) -> Scratch {
    let code = format!(
        "node /^web/ {{ {export} }}
         node lb1 {{ File <<| tag == 'blue' |>> }}
         node lb2 {{ File <<| tag == 'green' and mode != '0600' |>> }}"
    );
    let hosts = ["web1", "web2", "lb1", "lb2"].map(|it| format!("facts/{it}.yaml"));
    let mut files = vec![("manifests/site.pp", code.as_str())];
    files.extend(hosts.iter().map(|it| (it.as_str(), "kernel: Linux")));
    site(&files)
}

#[test]
fn only_a_collector_whose_query_fits_may_change() {
    needs!("git");
    let site = pool("@@file { \"/pool/${trusted['certname']}\": content => 'old', tag => 'blue' }");
    let text = site.expect(4, "sed -i s/old/new/ manifests/site.pp; strata diff");
    assert!(text.contains("lb1") && !text.contains("lb2"), "{text}");
    // One loses the files, and the other gains them.
    let text = site.expect(4, "sed -i \"s/=> 'blue'/=> 'green'/\" manifests/site.pp; strata diff");
    assert!(text.contains("lb1") && text.contains("lb2"), "{text}");
}

#[test]
fn a_title_that_a_collector_gets_twice_is_an_error() {
    needs!("git");
    let gate = "strata diff --fail-on errors";
    let site = pool("@@file { \"/pool/${trusted['certname']}\": tag => 'blue' }");
    site.run(LINT);
    site.run("sed -i \"s|node lb1 {|& file { '/pool/web2': }|\" manifests/site.pp");
    site.says(4, gate, "would get `File[/pool/web2]` twice");
    site.run("git checkout -q .; sed -i 's|/pool/[^\"]*|/pool/all|' manifests/site.pp");
    site.says(4, gate, "would get `File[/pool/all]` twice");
    site.says(4, LINT, "this affects lb1\n");
    site.run(&format!("commit; sed -i \"s/tag => /mode => '0644', &/\" manifests/site.pp; {gate}"));
}

#[test]
fn a_level_that_does_not_decrypt_gets_one_warning() {
    needs!("git");
    let data = "a: ENC[PKCS7,YWJj]\nb: ENC[PKCS7,ZGVm]";
    let site = site(&[("data/nodes/web1.yaml", data), ("data/nodes/web2.yaml", data)]);
    let text = site.expect(4, "strata lint --select ignored-data");
    assert!(text.contains("3 more such values") && text.contains(": 1 warning"), "{text}");
    site.says(4, "strata lint --select ignored-data data/nodes/web2.yaml", "1 more such value");
}

#[test]
fn a_module_needs_neither_data_nor_hosts() {
    needs!("git");
    let site = site(&[
        (
            "hiera.yaml",
            "{version: 5, defaults: {datadir: data, data_hash: yaml_data}, hierarchy: [{name: A, path: common.yaml}]}",
        ),
        ("metadata.json", r#"{"name": "a-shop"}"#),
        (
            "manifests/init.pp",
            "class shop { notify { \"old ${facts['os']['name']} ${facts['rack']}\": } }",
        ),
    ]);
    site.run("git rm -qr data; commit; sed -i s/old/new/ manifests/init.pp");
    let commands = "strata lint && strata lint --catalogs && strata hosts && strata catalog --node web1 && \
        ! strata diff && ! strata diff --verbose && strata init";
    let text = site.run(commands);
    assert!(!text.contains("fetch hosts") && !text.contains("no data"), "{text}");
}

#[test]
fn a_helper_of_a_module_may_test_for_a_time() {
    needs!("git");
    let helper = "require 'puppet_x'\nrequire 'date'\nmodule PuppetX::Shop
        def self.text(it) = case it when Time, DateTime, Date then 'time' else it.inspect end
      end";
    let function = "require_relative '../../puppet_x/shop'
      Puppet::Functions.create_function(:text) { def text(it) = PuppetX::Shop.text(it) }";
    let site = site(&[
        (
            "manifests/site.pp",
            "notify { text(80): } notify { 'b': message => text($facts['rack']) }",
        ),
        ("modules/shop/lib/puppet_x/shop.rb", helper),
        ("modules/shop/lib/puppet/functions/text.rb", function),
    ]);
    site.says(0, "strata catalog --node web1", "Notify[80]");
    site.says(0, "strata catalog --node web1", "`facts.rack` is unknown");
}

#[test]
fn a_selected_collector_may_change_through_the_other_hosts() {
    needs!("git");
    let code = "node a { @@file { '/a': content => 'one' } }\nnode b { File <<| |>> }";
    let hosts = [("facts/a.yaml", "kernel: Linux"), ("facts/b.yaml", "kernel: Linux")];
    let site = site(&[("manifests/site.pp", code), hosts[0], hosts[1]]);
    site.run("echo text >README.md && git add -A && strata diff HEAD --node b");
    site.run("sed -i s/one/two/ manifests/site.pp");
    site.says(4, "strata diff HEAD --node b", "also from hosts that are not selected");
}

#[test]
fn a_manifest_at_the_top_keeps_its_keys() {
    needs!("git");
    let data = ("data/common.yaml", "motto: hello\n");
    let site = site(&[CLASS, data, ("site.pp", "notify { lookup('motto'): }")]);
    site.says(0, "strata catalog --node any", "Notify[hello]");
    site.run("mv site.pp laptop.pp && strata lint --fix && grep -q motto data/common.yaml");
}
