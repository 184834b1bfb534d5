//! The errors that no compared host shows, and the slips that Puppet accepts.

use strata_testing::needs;

use crate::Scratch;
use crate::typical::site;

const GATE: &str = "strata diff --fail-on errors";
const LEVELS: (&str, &str) = (
    "hiera.yaml",
    r#"{version: 5, hierarchy: [{name: A, paths: ["roles/%{facts.role}.yaml", common.yaml]}]}"#,
);
const MAIN: (&str, &str) = ("manifests/site.pp", "file { '/a': }");
const FACTS: (&str, &str) = ("facts/web1.yaml", "kernel: Linux");
const PUPPETFILE: (&str, &str) = ("Puppetfile", "mod 'acme/clock', '2.0.0'\n");
const SPARE: (&str, &str) = ("modules/spare/manifests/init.pp", "class spare {\n}\n");

#[test]
fn a_puppetfile_must_be_ruby() {
    needs!("git");
    for more in [&[MAIN][..], &[MAIN, FACTS], &[]] {
        let local = ("Puppetfile", "mod 'clock', local: true\n");
        let site = site(&[&[LEVELS, local], more].concat());
        site.run(&format!("echo '%w[a].each {{ |a| mod a }}' >>Puppetfile; {GATE}"));
        site.run("strata lint --since HEAD --fail-on errors; strata fetch modules");

        site.run(r#"echo "mod 'b', git: 'https://me:hunter2@localhost/b" >>Puppetfile"#);
        let lint = "strata lint --since HEAD --fail-on errors";
        for (status, command) in [(4, GATE), (4, lint), (1, "strata fetch modules")] {
            let output = site.expect(status, &format!("{command} 2>&1"));
            assert!(
                output.contains("not valid Ruby") && output.contains("Puppetfile:4"),
                "{output}"
            );
            assert!(!output.contains("hunter2"), "{output}");
        }
        site.run(&format!("git commit -qam broken; echo 'forge \"a\"' >>Puppetfile; {GATE}"));
    }
}

#[test]
fn a_puppetfile_must_have_no_unknown_word() {
    needs!("git");
    let site = site(&[LEVELS, MAIN, ("Puppetfile", "mod 'acme/clock', '2.0.0'")]);
    let adding = |code| format!("git restore .; echo \"{code}\" >>Puppetfile; {GATE}");
    for code in ["asdf", "mod 'a/b', latest", "mods 'a/b'", "mod 'b', git: url", "def a; end; b"] {
        site.says(4, &adding(code), "undefined variable or method");
    }
    for code in [
        "latest = :latest; mod 'a/b', latest",
        "def latest; :latest; end; mod 'a/b', latest",
        "require './helpers'; mod 'a/b', latest",
        "asdf if ENV['A']",
        "return; asdf",
        "puts 'a'",
        "metadata",
    ] {
        site.run(&adding(code));
    }
}

fn with_spare_line(line: &str) -> String {
    format!("git restore .; sed -i '1a {line}' modules/spare/manifests/init.pp; {GATE}")
}

#[test]
fn an_unknown_type_needs_no_host() {
    needs!("git");
    for more in [&[MAIN][..], &[MAIN, FACTS]] {
        let site = site(&[&[LEVELS, SPARE], more].concat());
        site.says(4, &with_spare_line(r#"pakage { "a": }"#), "unknown resource type `pakage`");
        site.says(4, &with_spare_line(r#"spare::job { "a": }"#), "type `spare::job`");
        site.says(4, &with_spare_line("assert_type(Optional[Strng], 1)"), "unknown type `Strng`");
        site.says(4, &with_spare_line("assert_type(Spare::Port, 1)"), "type `Spare::Port`");
        site.run(&with_spare_line(r#"anchor { "a": } apt::source { "a": } notice(Stdlib::Port)"#));
    }
}

#[test]
fn a_syntax_error_needs_no_host() {
    needs!("git");
    let old = ("modules/spare/manifests/old.pp", "class spare::old {\n file { a b }\n}");
    for more in [&[MAIN][..], &[MAIN, FACTS], &[]] {
        let site = site(&[&[LEVELS, SPARE, old], more].concat());
        for (file, text) in [
            ("manifests/init.pp", "class spare { file { a b } }"),
            ("manifests/job.pp", "define spare::job {"),
            ("manifests/twice.pp", "class spare::twice ($a, $a) { }"),
            ("templates/a.erb", "<% if @a %>"),
            ("templates/a.epp", "<% if $a { %>"),
        ] {
            let path = format!("modules/spare/{file}");
            let write = format!("mkdir -p $(dirname {path}); echo '{text}' >{path}");
            site.says(4, &format!("{write}; {GATE}"), &format!("new error in  {path}"));
            site.run("git restore .; git clean -qfd");
        }
        // An old error passes, also on another line or in another directory.
        site.run(&format!("sed -i '1a notice(1)' {}; {GATE}", old.0));
        site.run(&format!(
            "git mv modules site; echo 'modulepath = site' >environment.conf; {GATE}"
        ));
    }
}

#[test]
fn a_type_that_the_server_may_have_passes() {
    needs!("git");
    let listed = site(&[LEVELS, MAIN, SPARE, PUPPETFILE]);
    listed.run(&with_spare_line(r#"vcsrepo { "a": } notice(Clock::Zone, Strng)"#));
    listed.says(4, &with_spare_line("notice(Spare::Port)"), "unknown type `Spare::Port`");

    let user = ("modules/old/manifests/init.pp", "class old { vcsrepo { 'b': } }");
    site(&[LEVELS, MAIN, SPARE, user]).run(&with_spare_line(r#"vcsrepo { "a": }"#));

    let library = ("modules/spare/metadata.json", r#"{"name": "acme-spare"}"#);
    site(&[LEVELS, MAIN, SPARE, library]).run(&with_spare_line(r#"vcsrepo { "a": }"#));

    let broken = (SPARE.0, "class spare {\n spare::job { 'a': }\n}\n");
    site(&[LEVELS, MAIN, broken]).run(&with_spare_line("notice(1)"));
}

/// `code` sets `$tier`.
fn signers(main: &str, code: &str) -> Scratch {
    let role = format!(
        "class role::signer ($canary = 'canary7.example.com') {{\n{code}\n\
         file {{ '/key': content => assert_type(String, lookup(\"signers.${{tier}}\")['key']) }} }}"
    );
    site(&[
        LEVELS,
        ("manifests/site.pp", main),
        ("modules/role/manifests/signer.pp", &role),
        ("data/roles/signer.yaml", "motd: signer"),
        ("data/common.yaml", "signers: {test: {key: one}, live: {key: two}}"),
    ])
}

const BY_ROLE: &str = r#"include "role::${facts['role']}""#;

fn breaking_test_key() -> String {
    format!("git restore .; sed -i 's/key: one/kye: one/; s/two/three/' data/common.yaml; {GATE}")
}

#[test]
fn a_sample_is_tried_with_a_name_that_takes_a_branch() {
    needs!("git");
    let choose = |test: &str| format!("if {test} {{ $tier = test }} else {{ $tier = live }}");
    for (main, code, name) in [
        (
            BY_ROLE,
            r"$tier = $::hostname ? { /^test\d/ => test, default => live }".to_owned(),
            "test1.",
        ),
        (BY_ROLE, choose("$::domain == 'qa.example.org'"), "a.qa.example.org"),
        (BY_ROLE, choose("$::hostname.split('-')[0] == 'qa'"), "qa."),
        (BY_ROLE, choose("$trusted['certname'] in ['a.example.org']"), "a.example.org"),
        (BY_ROLE, choose("$facts['networking']['fqdn'] == $canary"), "canary7.example.com"),
        (BY_ROLE, format!("$own = $facts['hostname'] {}", choose("'qa' in $own")), "qa."),
        (
            "node /^signer/ { include role::signer }",
            choose("$::hostname =~ /-test$/"),
            "signer-test.",
        ),
    ] {
        let site = signers(main, &code);
        site.says(4, &breaking_test_key(), &format!("with the name `{name}"));
        let harmless = format!("git restore .; sed -i s/one/four/ data/common.yaml; {GATE}");
        site.says(0, &harmless, "File[/key]");
    }
}

#[test]
fn a_name_may_choose_a_key_from_afar() {
    needs!("git");
    let main = format!("$tier = $::hostname ? {{ /^qa/ => 'test', default => 'live' }}\n{BY_ROLE}");
    signers(&main, "").says(4, &breaking_test_key(), "with the name `qa.");

    let site = signers(&main, r#"notice(lookup("${tier}_port", Integer))"#);
    site.run("echo 'test_port: 1' >data/roles/signer.yaml; echo 'live_port: 2' >>data/roles/signer.yaml; commit");
    site.says(4, &format!("sed -i s/1/one/ data/roles/signer.yaml; {GATE}"), "with the name `qa.");
}

#[test]
fn a_branch_that_no_name_takes_passes() {
    needs!("git");
    let choose =
        |pattern| format!("$tier = $::hostname ? {{ /{pattern}/ => test, default => live }}");
    let other_node = signers(r"node /^signer\d+\./ { include role::signer }", &choose("^db"));
    assert!(!other_node.run(&breaking_test_key()).contains("host's name"));
    let no_example = signers(BY_ROLE, &choose("^(?=test)"));
    no_example.says(0, &breaking_test_key(), "a branch on the host's name is not reached");
}

#[test]
fn a_new_reference_that_a_missing_module_excuses_is_a_doubt() {
    needs!("git");
    let main = ("manifests/site.pp", "include clock\nfile { '/a': notify => Service['old'] }\n");
    for more in [&[][..], &[FACTS]] {
        let site = site(&[&[LEVELS, main, PUPPETFILE], more].concat());
        let add = |code: &str| {
            site.run(&format!(
                "git restore .; echo \"{code}\" >>manifests/site.pp; {GATE} --verbose"
            ))
        };
        for code in ["file { '/b': require => Package['new'] }", "Package['new'] -> File['/a']"] {
            let output = add(code);
            assert!(output.contains("cannot find the resource `Package["), "{output}");
            assert!(!output.contains("cannot find the resource `Service["), "{output}");
        }
        for code in [
            "file { '/b': require => [File['/a'], Class['clock::install']] }",
            "if defined(Package['new']) { file { '/b': require => Package['new'] } }",
        ] {
            let output = add(code);
            assert!(!output.contains("cannot find"), "{output}");
        }
    }
}

/// Returns the numbers of the lines that a rule reports in one file.
fn lines_with(rule: &str, file: &str, text: &str) -> Vec<usize> {
    let levels = "version: 5\nhierarchy: [{name: A, path: a.eyaml, lookup_key: eyaml_lookup_key}]";
    let site = site(&[("hiera.yaml", levels), SPARE, (file, text)]);
    let output = site.expect(4, &format!("strata lint --select {rule} --format concise"));
    let places = output.lines().filter_map(|line| line.strip_prefix(file)?.split(':').nth(1));
    places.map(|line| line.parse().unwrap()).collect()
}

#[test]
fn lint_finds_a_value_in_a_tag_that_prints_nothing() {
    needs!("git");
    let erb = "<% @a %>\n<%- scope['b::c'] -%>\n<% @a.each do |d| %><% d %>\n<% end %>\n<%= @a %>\n\
               <% @a = 1 %><% b ||= [c = 1] %><% @a[0] = 1 %><% @a.sort! %><%# @a %><%% @a %><% if @a %><% end %>";
    assert_eq!(lines_with("silent-tag", "modules/spare/templates/a.erb", erb), [1, 2, 3]);
    let epp = "<% if $a { %>a<% $a %><% } %>\n<% $a.join(',') %>\n<%= $a %><% $b = $a %><% notice($a) %>\n";
    assert_eq!(lines_with("silent-tag", "modules/spare/templates/a.epp", epp), [1, 2]);
    assert_eq!(lines_with("syntax", "modules/spare/templates/a.epp", "a\n<% $a %>b"), [2]);
}

#[test]
fn lint_finds_a_url_as_content() {
    needs!("git");
    let code = "file { '/a': content => 'puppet:///modules/a/b' }\n\
                file { '/b': content => \"puppet:///modules/${a}/b\" }\n\
                file { '/c': content => \"puppet:///modules/a/b is the source\\n\" }";
    assert_eq!(lines_with("url-as-content", "manifests/site.pp", code), [1, 2]);
}

#[test]
fn lint_finds_stray_text_after_a_secret() {
    needs!("git");
    let data = "a: $Qw==]\nb: $,\nc: '$ '\nd: $$\ne: '\"$\"'\nf: $@db1\ng: 'user:$ x'\nh: \"$\\n$\\n\"\ni: $ # note\n";
    let data = data.replace('$', "ENC[PKCS7,AAAA]");
    assert_eq!(lines_with("text-after-secret", "data/a.eyaml", &data), [1, 2, 3, 4, 5]);
}

#[test]
fn lint_blames_the_path_with_a_dollar_and_not_its_files() {
    needs!("git");
    let levels = "version: 5\nhierarchy:\n- {name: A, path: 'stage/${facts.stage}.yaml'}";
    let site =
        site(&[("hiera.yaml", levels), ("data/stage/a.yaml", "a: 1"), ("data/b.yaml", "a: 1")]);
    let output = site.expect(4, "strata lint --format concise");
    assert!(output.contains("hiera.yaml:3:") && output.contains("data/b.yaml"), "{output}");
    assert!(!output.contains("data/stage/a.yaml"), "{output}");
}

#[test]
fn a_word_without_its_colon_breaks_a_puppetfile() {
    needs!("git");
    let site = site(&[LEVELS, MAIN, PUPPETFILE]);
    site.run(r#"echo "mod 'b', git => 'https://localhost/b'" >>Puppetfile"#);
    site.says(4, GATE, "1 new error in `Puppetfile`");
}

#[test]
fn a_type_needs_a_module_that_something_lists() {
    needs!("git");
    let site = site(&[LEVELS, MAIN, PUPPETFILE, SPARE]);
    let with_type = |name| format!("echo 'class spare ({name} $a) {{ }}' >{}; {GATE}", SPARE.0);
    site.run(&with_type("Clock::Zone"));
    site.says(4, &with_type("Clok::Zone"), "nothing lists the module `clok`");
}

#[test]
fn a_leading_zero_changes_no_mode() {
    needs!("git");
    let site = site(&[LEVELS, FACTS, ("manifests/site.pp", "file { '/a': mode => '644' }")]);
    site.says(0, "sed -i s/644/0644/ manifests/site.pp; strata diff", "no host changes");
}
