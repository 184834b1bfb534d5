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
  ~ app::slots  4 → 8  data/common.yaml:1
    ~ File[/b]  modules/app/templates/b.erb
         name = b
        -slots = 4
        +slots = 8
      refreshes Service[b]
1 host may change  a\n";
    site.says(4, "strata diff", change);
    site.says(4, "strata diff --color always", "\x1b[32m+slots = 8\x1b[0m");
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
    let doubts: Vec<_> = text.lines().filter(|it| it.trim_start().starts_with('?')).collect();
    let cause = "the modules `one`, `two` are not installed; run `strata fetch modules`";
    assert!(
        matches!(doubts[..], [line] if line.contains("File[/a], File[/b]") && line.contains(cause)),
        "{text}"
    );
    site.says(4, "strata diff --verbose", "File[/b]  content: the module `two` is not installed");
}

#[test]
fn a_long_change_of_a_key_is_shown_once() {
    needs!("git");
    let site = site(
        "file { \"/${who.upcase}\": owner => lookup('ids').values.join }",
        r"printf 'ids:\n  x: 4\n  y: 4\n  z: 4\n' >data/common.yaml",
    );
    let text = site.expect(4, "strata diff");
    assert_eq!([" ids.z ", " ids  as above"].map(|it| text.matches(it).count()), [1, 2], "{text}");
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
    let notes: Vec<_> = text.lines().skip_while(|it| !it.contains("app::slots")).skip(1).collect();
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
    for part in
        ["32 hosts  {db1, mail, web1 … web30}.example.com\n", "/one]  owner", "/two]  owner"]
    {
        site.says(4, "strata diff", part);
    }
}
