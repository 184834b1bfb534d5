//! What a reviewer reads in a diff: the order, the changed lines, the refreshes, the doubts and the notes.

use strata_testing::needs;

use crate::Scratch;

/// Commits a site with the hosts `a`, `b` and `c`, whose key `app::slots` then changes from 4 to 8.
fn site(manifest: &str, setup: &str) -> Scratch {
    let site = Scratch::new();
    site.run(&format!(
        "rm -rf ~/control/*; mkdir -p manifests facts data modules/app/templates
        echo 'version: 5' >hiera.yaml; echo 'app::slots: 4' >data/common.yaml
        for host in a b c; do echo \"who: $host\" >facts/$host.yaml; done
        cat >manifests/site.pp <<'END'\n{manifest}\nEND\n{setup}
        commit; sed -i s/4/8/ data/common.yaml"
    ));
    site
}

#[test]
fn failures_come_before_changes_and_those_before_doubts() {
    needs!("git");
    let site = site(
        "class app ($slots) {
           if $who == 'a' { file { '/a': content => generate('/bin/make', $slots) } }
           if $who == 'b' { file { '/b': content => template('app/b.erb') } ~> service { 'b': } }
           if $who == 'c' and $slots > 4 { fail('too many') }
         }
         include app",
        r"printf '[b]\nname = b\nslots = <%%= @slots %%>\n' >modules/app/templates/b.erb",
    );
    let change = "1 host  b
  ~ app::slots  4 → 8    data/common.yaml:1
    ~ File[/b]  modules/app/templates/b.erb
         name = b
        -slots = 4
        +slots = 8
      refreshes Service[b]
1 host may change  a\n";
    site.says(4, "strata diff", change);
    site.says(4, "strata diff --color always", "\x1b[32mslots = \x1b[0m\x1b[7;32m8\x1b[0m");
    site.says(
        4,
        "strata diff --format json",
        r#""templates":["modules/app/templates/b.erb"],"refreshes":["Service[b]"]"#,
    );
    for format in ["text", "markdown"] {
        let text = site.expect(4, &format!("strata diff --format {format}"));
        let places = ["too many", "File[/b]", "File[/a]"].map(|it| text.find(it).expect(it));
        assert!(places.is_sorted(), "{text}");
    }
}

#[test]
fn a_refresh_follows_containers_and_chains() {
    needs!("git");
    let site = site(
        "define part () { file { 'conf': path => '/conf', content => String(lookup('app::slots')) } }
         class inner { part { 'x': } }
         class outer { contain inner }
         class loose { include inner }
         class daemon { service { 'contained': } file { '/idle': } }
         File['/idle'] ~> service { 'behind_file': }
         include loose, outer, daemon
         Class['outer'] ~> Class['daemon']
         Class['loose'] ~> service { 'only_included': }
         File['conf'] -> service { 'only_ordered': }
         File['conf'] ~> service { 'off': ensure => stopped }
         exec { '/bin/reload': subscribe => File['/conf'] } ~> service { 'chained': }
         if $who == 'a' { service { 'some': subscribe => 'Class[inner]' } }",
        "",
    );
    let lines = "refreshes Service[chained], Service[contained], Exec[/bin/reload]\n      may refresh Service[some]\n";
    site.says(4, "strata diff", lines);
}

#[test]
fn a_refreshed_command_shows_no_secret() {
    needs!("git");
    let site = site(
        "class app ($slots, $word, $db_password, $password = 'rose-three') {
           file { '/a': owner => $slots }
           user { 'ann': password => $word }
           exec { [\"/bin/a ${word}\", \"/bin/b ${db_password}\", \"/bin/c ${password}\"]: subscribe => File['/a'] }
         }
         include app",
        r"printf 'app::word: orchid-one\napp::db_password: tulip-two\n' >>data/common.yaml",
    );
    assert!(!site.expect(4, "strata diff --format json").contains("orchid"));
    site.says(4, "strata diff --format markdown", "refreshes Exec[(sensitive)]\n");
}

#[test]
fn a_parameter_alone_changes_no_host() {
    needs!("git");
    let site = site(
        "class app ($slots) { if $who == 'a' { user { 'x': uid => $slots } } } include app",
        "",
    );
    site.says(4, "strata diff", "1 of 3 hosts changes\n");
    site.says(4, "strata diff", "2 hosts without effect  b, c\n  ~ app::slots  4 → 8");
    site.says(4, "strata diff --node b", "no host changes");
    site.says(4, "strata diff --format json", r#""changed":3"#);
    site.says(4, "strata diff --node b --format json", "Class[App].slots");
}

#[test]
fn a_parameter_counts_if_its_effect_is_unseen() {
    needs!("git");
    for (verb, manifest) in [
        ("change", "class { 'ntp': slots => lookup('app::slots') }"),
        ("may change", "class app ($slots) {} include app, inhouse"),
        ("change", "class app {} class { 'app': noop => lookup('app::slots') > 4 }"),
    ] {
        let site = site(manifest, r#"printf "mod 'a/ntp'\nmod 'inhouse', git: 'x'\n" >Puppetfile"#);
        site.says(4, "strata diff", &format!("3 of 3 hosts {verb}"));
    }
}

#[test]
fn doubts_with_one_cause_are_one_line() {
    needs!("git");
    let site = site(
        "$slots = lookup('app::slots')
         file { '/a': content => one::text($slots); '/b': content => two::text($slots) }",
        r#"printf "mod 'a/one'\nmod 'a/two'\n" >Puppetfile"#,
    );
    let text = site.expect(4, "strata diff");
    let text = crate::unwrapped(&text);
    let doubts: Vec<_> = text.lines().filter(|it| it.trim_start().starts_with('?')).collect();
    let cause = "the modules `one`, `two` are not installed; run `strata fetch modules`";
    assert!(
        matches!(doubts[..], [line] if line.contains("File[/a], File[/b]") && line.contains(cause)),
        "{text}"
    );
    site.says(4, "strata diff --verbose", "File[/b] content  the module `two` is not installed");
}

#[test]
fn a_long_change_of_a_key_is_shown_once() {
    needs!("git");
    let site = site(
        "file { \"/${who.upcase}\": owner => lookup('ids').values.join }",
        r"printf 'ids:\n  x: 4\n  y: 4\n  z: 4\n' >data/common.yaml",
    );
    let text = site.expect(4, "strata diff");
    assert_eq!(
        [" z  4 → 8", " ids  as above"].map(|it| text.matches(it).count()),
        [1, 2],
        "{text}"
    );
}

#[test]
fn notes_come_last_and_take_five_lines() {
    needs!("git");
    let site = site(
        "",
        r#"mkdir -p modules/ntp modules/app/files; echo '{"version": "1.0.0"}' >modules/ntp/metadata.json"#,
    );
    site.run(
        r#"echo "mod 'a/ntp', '2.0.0'" >Puppetfile; echo 'a: 1' >data/unread.yaml; echo 'who: z' >facts/a.yaml
        echo 'notify { a: }' >manifests/site.pp; echo a | tee modules/app/files/a modules/app/templates/a.erb"#,
    );
    let text = site.expect(4, "strata diff --data-only --color always");
    let notes: Vec<_> = text.lines().skip_while(|line| !line.starts_with("not read")).collect();
    assert!(text.starts_with("\x1b[1m3 of 3 hosts change"), "{text}");
    assert!(
        notes.len() == 5 && notes[4].contains("--verbose") && !notes.concat().contains('\x1b'),
        "{text}"
    );
    for option in ["--verbose", "--message-format json"] {
        site.says(4, &format!("strata diff --data-only {option}"), "site-module-version");
    }
}

#[test]
fn long_names_keep_what_tells_them_apart() {
    needs!("git");
    let site = site(
        &format!(
            "file {{ ['/{0}/one', '/{0}/two']: owner => lookup('app::slots') }}",
            "long/".repeat(30)
        ),
        "rm facts/*; for host in db1 mail $(seq -f web%g 30); do echo 'a: 1' >facts/$host.example.com.yaml; done",
    );
    for part in ["32 hosts  {db1, mail, web1 … web30}.example.com\n", "/one]\n", "/two]\n"] {
        site.says(4, "strata diff", part);
    }
}

#[test]
fn removals_lead_and_fold() {
    needs!("git");
    let site = site("Integer[1, 30].each |$n| { if lookup('app::slots') > 4 { exec { \"/bin/kill ${n}\": command => \"/bin/pkill -u ${n} --signal TERM --full --newest\" } }
        user { \"u${n}\": ensure => if lookup('app::slots') > 4 { absent } else { present }, shell => \"/${lookup('app::slots')}\" } }", "");
    let text = site.expect(4, "strata diff");
    assert!(
        text.lines()
            .nth(4)
            .is_some_and(|it| it.starts_with("    ~ User[u1") && it.contains(" more]")),
        "{text}"
    );
    assert!(text.contains("present → absent") && !text.contains("shell"), "{text}");
    let rest = format!("… and {} Exec\n", 30 - text.matches("+ Exec[").count());
    assert!(text.contains(&rest) && text.lines().all(|it| it.chars().count() <= 100), "{text}");
    site.says(4, "strata diff --verbose", "shell");
}

#[test]
fn hosts_share_a_new_resource_unless_it_removes_something() {
    needs!("git");
    let site = site(
        "if lookup('app::slots') > 4 { package { 'jdk': ensure => { a => absent, b => '1', c => '2' }[$who] } }",
        "",
    );
    let query = "strata diff --format json | jq -c '[.resources[] | [.hosts, .changes[0].absent]]'";
    assert_eq!(site.run(query), "[[[\"b\",\"c\"],null],[[\"a\"],true]]\n");
    site.says(4, "strata diff", "change\n\n2 hosts  b, c\n");
}

#[test]
fn neither_a_new_resource_nor_the_name_of_a_member_shows_a_secret() {
    needs!("git");
    let site = site("class app ($slots, $word, $db_password, $jobs) { user { 'ann': password => $word }
        if $slots > 4 {
          exec { 'a': command => \"/bin/a ${word}\"; 'b': command => \"/bin/b ${db_password}\" }
          file { '/c': content => Sensitive('orchid-c'); '/d': content => 'orchid-d', show_diff => false }
        } }
        include app",
        r"printf 'app::word: orchid-one\napp::db_password: tulip-two\napp::jobs: [{name: tulip-two, n: 4}, {name: orchid-one, n: 4}]\n' >>data/common.yaml; sed -i 's/}, /},\n  /' data/common.yaml");
    let text = site.expect(4, "strata diff --verbose --reveal");
    assert!(
        text.contains("/bin/b tulip") && text.contains("[tulip-two]") && !text.contains("orchid"),
        "{text}"
    );
    let text = site.expect(4, "strata diff --verbose --format markdown");
    assert!(!text.contains("tulip") && !text.contains("orchid"), "{text}");
}

#[test]
fn a_node_definition_makes_a_sample_new_or_retired() {
    needs!("git");
    let site = site(
        "class web { package { [a, b]: } }\nnode web1 { include web }\nnode web2 { include web }\nnode /^db/ { include web }",
        r#"rm -r facts; echo 'hierarchy: [{name: All, paths: ["%{clientcert}.yaml", common.yaml]}]' >>hiera.yaml; echo 'a: 1' >data/web2.yaml"#,
    );
    for (edit, status, wanted) in [
        (
            "/web1/d",
            0,
            "1 host  web1\n  - retired host with `web`: 2 Package  was manifests/site.pp:2\n",
        ),
        (
            "$a node web3 { include web }",
            0,
            "1 host  web3\n  + new host with `web`: 2 Package  manifests/site.pp:5\n",
        ),
        ("$a node web3 { include wbe }", 4, "`wbe`"),
        ("$a node web3 { user { ann: ensure => absent } }", 0, "new host (1 absent): User[ann]"),
        ("/db/d", 0, "1 retired"),
        // These hosts may well exist.
        ("/web2/d", 4, "no node definition matches"),
        ("s,web1,/^www/,", 4, "no node definition matches"),
        ("s/db/bd/", 4, "no node definition matches"),
        ("s/web1 {/web1 {{/", 4, "starts failing"),
    ] {
        site.says(
            status,
            &format!(
                "git checkout -q .; sed -i '{edit}' manifests/site.pp; strata diff --fail-on errors"
            ),
            wanted,
        );
    }
}

#[test]
fn line_endings_differ_only_if_they_do_for_git() {
    needs!("git");
    for setup in ["commit; git config core.autocrlf true", "echo '* text eol=crlf' >.gitattributes"]
    {
        let site = site(
            "file { '/a': content => template('app/a.erb'), owner => lookup('app::slots') }",
            &format!(r"{setup}; printf 'one\r\ntwo\r\n' >modules/app/templates/a.erb"),
        );
        assert!(!site.expect(4, "strata diff").contains("two"));
        let text = site.expect(4, "sed -i s/two/six/ modules/app/templates/a.erb; strata diff");
        assert!(text.contains(" one\n") && text.contains("+six\n"), "{text}");
        site.says(4, "git config core.autocrlf false; : >.gitattributes; strata diff", r"+one\r");
    }
}

#[test]
fn a_source_that_becomes_a_link_changes_the_host() {
    needs!("git");
    let site = site(
        "file { '/a': source => \"puppet:///modules/app/${lookup('app::slots')}\" }",
        "mkdir modules/app/files; echo a | tee modules/app/files/4 modules/app/files/8",
    );
    site.says(4, "strata diff", "3 hosts without effect");
    site.says(4, "ln -sf 4 modules/app/files/8; strata diff", "3 of 3 hosts change");
}

#[test]
fn an_unchanged_secret_does_not_hide_the_other_members() {
    needs!("git");
    let site = site(
        "exec { '/bin/a': environment => ['A=https://ann:orchid-one@example.com', \"B=${lookup('app::slots')}\"] }",
        "",
    );
    site.says(4, "strata diff", r#""B=4" → "B=8""#);
    site.says(
        4,
        "sed -i s/-one/-two/ manifests/site.pp; strata diff",
        "environment: (sensitive) changed",
    );
}

#[test]
fn a_missing_module_may_still_declare_its_class() {
    needs!("git");
    let site = site(
        "include ntp\nif lookup('app::slots') == 4 { include ntp::extra }",
        r#"echo "mod 'a/ntp'" >Puppetfile"#,
    );
    site.says(4, "strata diff", "`ntp` may still declare it");
}

#[test]
fn texts_that_differ_in_what_is_cut_are_not_called_equal() {
    needs!("git");
    let site = site(
        r#"if lookup('app::slots') > 4 { $text = Integer[1, 40].map |$n| { "${n}\n" }.join } else { $text = '' }
        [a, b].each |$n| { file { "/${n}": content => "x\n${text}${n}${lookup('app::slots')}\n".regsubst('[ab]4', '') } }"#,
        "",
    );
    let text = site.expect(4, "strata diff");
    assert!(
        text.matches("more changed lines").count() == 2 && !text.contains("as above"),
        "{text}"
    );
}

#[test]
fn a_missing_module_may_use_the_name_of_a_source() {
    needs!("git");
    let site = site(
        "far::file { a: source => \"puppet:///modules/app/${lookup('app::slots')}\" }",
        r#"echo "mod 'a/far'" >Puppetfile; mkdir modules/app/files; echo a | tee modules/app/files/4 modules/app/files/8"#,
    );
    site.says(4, "strata diff", "3 of 3 hosts change");
}

#[test]
fn indented_and_repeated_lines_give_way_to_new_ones() {
    needs!("git");
    let site = site(
        "$slots = lookup('app::slots') file { '/a': content => template('app/a.erb') }",
        r"cat >modules/app/templates/a.erb <<'END'
<% 40.times do |n| %><%= ' ' * @slots %>step <%= n %>
<% end %><% 9.times do |n| %>part <%= n %>
size <%= @slots %>
<% end %>end
last <%= @slots %>
END",
    );
    let text = site.expect(4, "strata diff");
    assert!(text.contains("+last 8") && text.contains("and 96 moved or repeated lines"), "{text}");
    assert_eq!([" step", "+size 8"].map(|it| text.matches(it).count()), [0, 1], "{text}");
    site.says(4, "strata diff --verbose", "+        step 39");
}

#[test]
fn a_line_that_only_may_change_is_counted() {
    needs!("git");
    let site = site(
        r#"$slots = lookup('app::slots') $made = generate('/bin/make', $slots)
        file { '/a': content => "made ${made}\nb\nc\nd\nslots ${slots}\n" }"#,
        "",
    );
    site.says(4, "strata diff", "+slots 8");
    assert!(!site.expect(4, "strata diff").contains("made"));
    site.says(4, "strata diff", "1 line that may change");
    site.says(4, "strata diff --verbose", "~made");
}

#[test]
fn an_edited_member_is_beside_its_old_text() {
    needs!("git");
    let site = site(
        "",
        r#"printf 'rules:\n- "rewrite /manuals/latest /manuals/v4 permanent"\n- "allow from the office network, port 4"\n' >data/common.yaml"#,
    );
    let text = crate::unwrapped(&site.expect(4, "strata diff"));
    assert_eq!(text.matches("rules[]").count(), 2, "{text}");
    assert!(text.contains(r#"port 4" → "allow"#) && !text.contains("loses"), "{text}");
    let rules = |a, b| {
        format!(
            "echo 'rules: [{{regular_expression_to_block: {a}}}, {{regular_expression_to_block: {b}}}]' >data/common.yaml"
        )
    };
    site.run(&format!("{}; commit; {}", rules("ant", "bee"), rules("cat", "dog")));
    assert!(!site.expect(4, "strata diff").contains('→'));
}

#[test]
fn a_later_group_has_only_the_further_changes_of_a_key() {
    needs!("git");
    let site = site(
        "lookup('ids', merge => hash).each |$name, $id| { user { $name: uid => $id } }",
        r"printf 'ids: {ann: 4}\n' >data/common.yaml; printf 'ids: {bob: 1}\n' >data/a.yaml
        echo 'hierarchy: [{name: All, paths: [%{who}.yaml, common.yaml]}]' | sed 's/%{who}.yaml/\x27&\x27/' >>hiera.yaml",
    );
    let text = site.expect(4, "sed -i s/1/2/ data/a.yaml; strata diff");
    assert_eq!(["ann  4 → 8", "bob  1 → 2"].map(|it| text.matches(it).count()), [1, 1], "{text}");
}

#[test]
fn a_defined_type_comes_after_its_resources() {
    needs!("git");
    let site = site(
        "define app::disk ($size) { mount { $name: pass => $size } } app::disk { '/a': size => lookup('app::slots') }",
        "",
    );
    let text = site.expect(4, "strata diff");
    assert!(
        ["Mount[/a]", "App::Disk[/a]"].map(|it| text.find(it).expect(it)).is_sorted(),
        "{text}"
    );
}

#[test]
fn a_repaired_manifest_shows_its_new_resources() {
    needs!("git");
    let site = site("node web1 { include gone }", "rm -r facts");
    let change =
        r#"sed -i "s/include gone/package { 'gone': ensure => absent }/" manifests/site.pp"#;
    site.says(4, &format!("{change}; strata diff"), "Package[gone]");
}

#[test]
fn the_manual_shows_a_real_diff() {
    needs!("git");
    let site = site(
        "lookup('accounts::all').each |$name| {
           if $name in lookup('accounts::retired') { user { $name: ensure => absent } } else { user { $name: ensure => present } }
         }
         $jdk = lookup('build::jdk')
         if $jdk > 17 { package { 'jdk-17': ensure => absent } }
         if $jdk > 17 { package { \"jdk-${jdk}\": ensure => installed } }",
        r#"rm facts/*; for n in 1 2 3; do echo "who: $n" >facts/build$n.yaml; done
        echo 'accounts::all: [ann, bob, cem, dee]
accounts::retired: []
build::jdk: 17' >data/common.yaml"#,
    );
    let edit = r"sed -i 's/\[\]/[ann, bob, cem, dee]/; s/17/21/' data/common.yaml";
    let text = site.expect(4, &format!("{edit}; strata diff"));
    let page = site.run(r#"cat "$PROJECT/docs/diff.md""#);
    assert!(page.contains(&format!("The changes follow:\n\n```text\n{text}```")), "{text}");
}

#[test]
fn a_dropped_resource_says_if_it_was_absent() {
    needs!("git");
    let site = site("if lookup('app::slots') == 4 { user { ann: ensure => absent; bob: } }", "");
    let text = site.expect(4, "strata diff");
    assert!(text.contains("User[ann]  no longer managed; it was absent"), "{text}");
    assert_eq!(text.matches("absent").count(), 1, "{text}");
}

#[test]
fn a_long_first_group_hides_neither_its_new_lines_nor_the_other_hosts() {
    needs!("git");
    let site = site(
        r#"$slots = lookup('app::slots')
        group { all: }
        if $who == 'c' { user { c: uid => $slots } }
        elsif $who != 'd' { file { '/a': content => Integer[1, 12].map |$n| { "${n} of ${slots}\n" }.join } }"#,
        "echo 'who: d' >facts/d.yaml",
    );
    let text = site.expect(4, "strata diff | head -n 15; exit 4");
    assert!(
        text.starts_with("3 of 4 hosts change\n  a, b, c\n") && text.contains("+1 of 8"),
        "{text}"
    );
}

#[test]
fn a_key_that_a_sample_gains_by_a_move_says_so() {
    needs!("git");
    let site = site(
        "node web1 { user { a: uid => lookup('app::uid', default_value => 1) } }",
        r#"rm -r facts; echo 'hierarchy: [{name: All, paths: ["%{clientcert}.yaml", common.yaml]}]' >>hiera.yaml; echo 'app::uid: 7' >data/db1.yaml"#,
    );
    let change = "cat data/db1.yaml >>data/common.yaml; echo '{}' >data/db1.yaml";
    site.says(4, &format!("{change}; strata diff"), "moved here from data/db1.yaml");
}

#[test]
fn keys_come_before_resources_and_new_absent_resources_last() {
    needs!("git");
    let site = site(
        "class app ($slots) { file { '/slots': content => \"${slots}\" } }
         include app
         user { ann: ensure => present }",
        "",
    );
    let text = site.expect(
        4,
        "sed -i s/present/absent/ manifests/site.pp
        echo 'package { telnet: ensure => absent } service { ssh: }' >>manifests/site.pp
        strata diff",
    );
    let names = ["app::slots", "User[ann]", "Service[ssh]", "Package[telnet]"];
    assert!(names.map(|name| text.find(name).expect(name)).is_sorted(), "{text}");
}
