//! The typical hosts of samples, and what a diff does about the lines that they do not reach.

use strata_testing::needs;

use crate::Scratch;

const LEVELS: &str = "{version: 5, hierarchy: [{name: A, paths: ['nodes/%{facts.networking.hostname}.yaml', \
    'racks/%{facts.rack}.yaml', 'roles/%{facts.role}.yaml', common.yaml]}]}";

/// Commits a site without facts.
pub(crate) fn site(files: &[(&str, &str)]) -> Scratch {
    let site = Scratch::new();
    let mut script = "rm -rf ~/control/*\n".to_owned();
    for (path, text) in [("hiera.yaml", LEVELS), ("data/common.yaml", "a: 1")].iter().chain(files) {
        script.extend([
            "mkdir -p $(dirname ",
            path,
            "); cat >",
            path,
            " <<'END'\n",
            text,
            "\nEND\n",
        ]);
    }
    site.run(&(script + "commit"));
    site
}

fn queue(body: &str, more: &[(&str, &str)]) -> Scratch {
    let class = format!("class queue ($slots = 1) {{\n{body}\n}}");
    let files = [
        ("manifests/site.pp", "node /^batch\\d\\.fra\\./ { include queue }\nnode default { }"),
        ("modules/queue/manifests/init.pp", class.as_str()),
    ];
    site(&[&files, more].concat())
}

const EDIT: &str = "git grep -l old | xargs sed -i s/old/new/; strata diff";

#[test]
fn a_change_is_definite_and_states_its_assumptions() {
    needs!("git");
    let site = queue(
        r#"notify { 'a': message => "${slots} ${facts['os']['name']} ${trusted['certname']}" }"#,
        &[
            ("data/nodes/batch1.yaml", "queue::slots: old"),
            ("data/racks/a.yaml", "queue::slots: 9"),
        ],
    );
    let text = site.expect(4, EDIT);
    assert!(text.starts_with("1 of 4 sample hosts changes\n\n1 host  batch1\n"), "{text}");
    assert!(text.contains(r#""new Debian batch1.fra.example.com""#), "{text}");
    site.says(4, "strata diff --verbose", "Samples assume Debian 12 and no `rack` or `role`");
    let query = "strata diff --quiet --format json | jq -c '[.changed, .may_change, (.resources[0] | .certain, .assumes[0])]'";
    assert_eq!(site.run(query), "[0,4,false,\"Debian 12\"]\n");
}

#[test]
fn the_repository_the_site_file_or_onceover_chooses_the_system() {
    needs!("git");
    let class = "class role::db { notify { 'a': message => \"on ${operatingsystem} ${facts['os']['release']['major']}\" } }";
    let set = r#"{"name": "a", "values": {"operatingsystem": "SLES", "os": {"name": "SLES", "release": {"major": "12"}}}}"#;
    let matrix = "{classes: ['/^role::/'], node_groups: {all: [CentOS-7.0-64]}, test_matrix: [all: {classes: all_classes}]}";
    for (file, system) in [
        (("manifests/site.pp", "# Most hosts run jammy."), "Ubuntu 22.04"),
        (("strata.toml", "site.systems = ['FreeBSD 13']"), "FreeBSD 13"),
        (("spec/factsets/own.json", set), "SLES 12"),
        (("spec/onceover.yaml", matrix), "CentOS 7"),
    ] {
        let site = site(&[("modules/role/manifests/db.pp", class), file]);
        site.says(0, "strata catalog --node role::db Notify", &format!("on {system}"));
    }
    site(&[("strata.toml", "site.systems = ['Plan 9']")]).says(
        2,
        "strata hosts",
        "no typical facts",
    );
}

#[test]
fn roles_are_paired_by_variables_names_and_data() {
    needs!("git");
    let site = site(&[
        ("modules/role/manifests/db.pp", "class role::db { package { 'old': } }"),
        ("modules/role/manifests/mail.pp", "class role::mail { }"),
        ("data/roles/db.yaml", "b: 1"),
        ("data/nodes/db7.yaml", "b: 2"),
        ("data/nodes/dbus1.yaml", "b: 3"),
        ("data/nodes/oak.yaml", "role: db"),
    ]);
    site.says(4, EDIT, "3 of 6 sample hosts change\n\n3 hosts  role=db, db7, oak\n");
    site.says(0, "git checkout -q .; strata catalog", "role::mail  1 class");
}

#[test]
fn a_wider_pattern_shows_the_host_that_it_gains() {
    needs!("git");
    let site = site(&[(
        "manifests/site.pp",
        "node /^db[12]/ { notify { $hostname: } }\nnode default { }",
    )]);
    site.says(4, "sed -i s/12/123/ manifests/site.pp; strata diff", "+ Notify[db3]");
}

#[test]
fn another_system_is_tried_for_a_line() {
    needs!("git");
    let body = "$name_of_package = $facts['os']['family'] ? { 'Suse' => 'old', default => 'a' }\npackage { $name_of_package: }";
    let site = queue(body, &[("strata.toml", "site.systems = ['Debian']")]);
    site.says(4, EDIT, "on SLES 15  node /^batch");
    site.says(4, "strata diff --format markdown", "+ Package[new]");
}

#[test]
fn a_class_is_tried_on_its_own() {
    needs!("git");
    let gpu = ("modules/queue/manifests/gpu.pp", "class queue::gpu { package { 'old': } }");
    let site = queue("if $slots > 8 { include queue::gpu }", &[gpu]);
    let heading = "`queue::gpu` on its own  not reached by any sample, declared by `queue` if `$slots > 8`\n  ~ Package[old]  no longer managed";
    site.says(4, EDIT, heading);
    site.says(4, "strata diff", "gpu.pp:1\n  + Package[new]");
}

#[test]
fn a_manifest_with_an_error_may_name_a_class() {
    needs!("git");
    let gpu = ("modules/queue/manifests/gpu.pp", "class queue::gpu { package { 'old': } }");
    let site = queue("", &[gpu]);
    site.says(4, EDIT, "and no manifest names it");
    site.run(
        "git checkout -q .
        put modules/queue/manifests/all.pp 'class queue::all { include queue::gpu'; commit",
    );
    site.says(4, EDIT, "only a manifest with an error may name it");
}

#[test]
fn an_unreached_line_is_shown_with_the_way_to_it() {
    needs!("git");
    let site = queue("if $slots > 8 {\n  package { 'old': }\n}", &[]);
    site.says(
        1,
        EDIT,
        "not reached by any sample: `queue` (modules/queue/manifests/init.pp:3), if `$slots > 8`",
    );
    site.says(1, "strata diff", "+  package { 'new': }");

    let template = ("modules/queue/templates/a.erb", "<% if @slots > 8 -%>\nold line\n<% end -%>");
    queue("file { '/a': content => template('queue/a.erb') }", &[template]).says(
        1,
        EDIT,
        "+new line",
    );
}

#[test]
fn an_unreached_line_shows_no_secret() {
    needs!("git");
    let file = ("modules/queue/files/a", "old-orchid");
    for (body, more) in [
        ("$a = 'old-orchid'\n$b = Sensitive($a)", &[][..]),
        ("$a = Sensitive('old-orchid')", &[]),
        (
            "concat { '/a': show_diff => false }\nconcat::fragment { 'a': target => '/a', content => 'old-orchid' }",
            &[],
        ),
        ("create_resources('user', {'ann' => {\n 'password' => 'old-orchid' }})", &[]),
        ("$a = {'password' => 'old-orchid'}\nuser { 'ann': * => $a }", &[]),
        (
            "queue::own { 'a':\n word => 'old-orchid' }",
            &[(
                "modules/queue/manifests/own.pp",
                "define queue::own ($word) { user { $title: password => $word } }",
            )],
        ),
        (
            "$word = 'old-orchid'",
            &[(
                "modules/queue/manifests/own.pp",
                "class queue::own ($a = $queue::word) { user { 'ann': password => $a } }",
            )],
        ),
        ("$a = Sensitive.new('old-orchid')", &[]),
        ("$a = lookup('b', Sensitive[String], 'first', 'old-orchid')", &[]),
        ("file { '/a':\n content => 'old-orchid',\n show_diff => false }", &[]),
        ("file { default: show_diff => false;\n '/a': content => 'old-orchid' }", &[]),
        ("file { '/a': content => 'old-orchid' }\nFile['/a'] { show_diff => false }", &[]),
        ("$a = {'/a' => {content => 'old-orchid',\n show_diff => false}}", &[]),
        (
            "$a = 'old-orchid'\n$b = \"${a}!\"\nfile { '/a': content => $b, show_diff => false }",
            &[],
        ),
        (
            "$a = 'old-orchid'\nfile { '/a': content => template('queue/a.erb'), show_diff => false }",
            &[],
        ),
        ("$a = @(\"E\")\n${slots} old-orchid\n|- E\n$b = Sensitive($a)", &[]),
        ("['old-orchid'].each |$a| {\n notice(Sensitive($a)) }", &[]),
        ("File { show_diff => false }\nfile { '/a':\n content => 'old-orchid' }", &[]),
        ("File { show_diff => false }\nfile { '/a':\n * => {content => 'old-orchid'} }", &[]),
        ("exec { 'a': command => Sensitive(\n'old-orchid'\n) }", &[]),
        ("notify { 'a': } $a = 'old-orchid'\n$b = Sensitive($a)", &[]),
        ("$a = @(E)\nnotify { 'old-orchid': }\nE\n$b = Sensitive($a)", &[]),
        ("$a = Sensitive('a')\nexec { 'a': command => queue::wrap('old-orchid') }", &[]),
        ("$a = Sensitive('old-orchid')\n\n\nexec { 'a': command => '/bin/a old-orchid' }", &[]),
        ("$a = 'old-orchid'\n\n\nuser { 'a': password => $a }", &[]),
        (
            "queue::own { 'a':\n text => 'old-orchid' }",
            &[(
                "modules/queue/manifests/own.pp",
                "define queue::own ($text) { $a = Sensitive($text) }",
            )],
        ),
        (
            "file { '/b': source => \"puppet:///modules/queue/${hostname}\", show_diff => false }",
            &[("modules/queue/files/db1", "old-orchid")],
        ),
        ("$url = 'https://ann:old-orchid@example.com'", &[]),
        ("file { '/a': source => 'puppet:///modules/queue/a', show_diff => false }", &[file]),
    ] {
        let site = queue(&format!("if $slots > 8 {{\n{body}\n}}"), more);
        let text = site.expect(1, &format!("{EDIT} --verbose"));
        assert!(text.contains("not reached") && !text.contains("orchid"), "{text}");
    }
}

#[test]
fn a_guessed_secret_in_an_unreached_line_is_shown_only_on_request() {
    needs!("git");
    for body in [
        "$password = 'old-orchid'",
        "$passwords = {\n a => 1,\n c => 2,\n d => 3,\n b => 'old-orchid',\n}",
    ] {
        let site = queue(&format!("if $slots > 8 {{\n{body}\n}}"), &[]);
        site.says(1, &format!("{EDIT} --reveal"), "new-orchid");
        let comment = site.expect(1, "strata diff");
        assert!(comment.contains("(sensitive)") && !comment.contains("orchid"), "{comment}");
    }
}

#[test]
fn harmless_unreached_lines_are_shown_in_every_format() {
    needs!("git");
    for body in [
        "$country_code = 'old'",
        "package { 'a': ensure => 'old' } # pin it",
        "$a = Sensitive('orchid')\n$b = 'old'",
        "file { '/a': content => $slots, show_diff => false,\n owner => 'old' }",
        "queue::own { 'a':\n password => $old }",
    ] {
        let site = queue(&format!("if $slots > 8 {{\n{body}\n}}"), &[]);
        site.says(1, EDIT, "new");
        site.says(1, "strata diff --format markdown", "new");
    }
}

#[test]
fn the_options_for_one_key_hide_no_other_key_of_its_file() {
    needs!("git");
    let data = "lookup_options: {'^.*word$': {convert_to: Sensitive}}\nshop::word: old-orchid\nshop::bind: old-address";
    let site = site(&[
        (
            "hiera.yaml",
            "{version: 5, hierarchy: [{name: A, lookup_key: unknown_backend}, {name: B, path: common.yaml}]}",
        ),
        ("data/common.yaml", data),
    ]);
    let text = site.expect(1, EDIT);
    assert!(text.contains("new-address") && !text.contains("orchid"), "{text}");
}

#[test]
fn a_secret_does_not_hide_the_other_resources_of_its_manifest() {
    needs!("git");
    let site = queue("if $slots > 8 {\n$a = Sensitive('orchid')\npackage { 'old': }\n}", &[]);
    let text = site.expect(1, EDIT);
    assert!(text.contains("+package { 'new': }") && !text.contains("orchid"), "{text}");
}

#[test]
fn a_typical_host_may_have_further_devices() {
    needs!("git");
    let body =
        "host { 'a': comment => 'old', ip => $facts['networking']['interfaces']['ens19']['ip'] }";
    queue(body, &[]).says(4, EDIT, r#"~ Host[a]  comment: "old" → "new""#);
}

#[test]
fn a_trial_follows_the_rule_for_publications() {
    needs!("git");
    let class = "class queue::gpu ($password = 'orchid-one') { file { '/a': content => \"old ${password}\\nb\" } }";
    let text = queue("", &[("modules/queue/manifests/gpu.pp", class)])
        .expect(4, &format!("{EDIT} --format markdown"));
    assert!(text.contains("on its own") && !text.contains("orchid"), "{text}");
}

#[test]
fn a_key_that_other_hosts_may_use_has_an_effect() {
    needs!("git");
    let body = r#"notify { 'a': message => String(lookup("of_${virtual}", undef, undef, 1)) }"#;
    let site = queue(body, &[("data/common.yaml", "of_xen: {a: old, b: 1}")]);
    site.says(4, EDIT, "code may use it on others");
    site.says(
        1,
        "echo 'of_xen: {b: 1, a: old}' >data/common.yaml; strata diff",
        "the role of 1 sample is unknown",
    );
}

#[test]
fn one_change_hides_no_other() {
    needs!("git");
    let main = ("manifests/site.pp", "node a { package { 'old': } }\nnode b { include queue }");
    let site = queue("if $virtual == 'old' { package { 'a': } }", &[main]);
    site.says(4, EDIT, "+if $virtual == 'new'");
}

#[test]
fn an_error_does_not_read_as_a_removal() {
    needs!("git");
    let gpu = ("modules/queue/manifests/gpu.pp", "class queue::gpu { package { 'a': } }");
    queue("if $facts['gpu'] { include queue::gpu }", &[gpu]).says(
        4,
        "rm modules/queue/manifests/gpu.pp; strata diff",
        "may fail",
    );
    let site = site(&[
        ("manifests/site.pp", "include \"role::${facts[role]}\""),
        ("modules/role/manifests/db.pp", "class role::db { package { 'a': } }"),
    ]);
    site.says(
        4,
        "rm modules/role/manifests/db.pp; strata diff",
        "cannot find the class `role::db`",
    );
}

#[test]
fn only_all_hosts_that_fit_earn_an_all_clear() {
    needs!("git");
    let site = queue(
        "$old = 8\nnotify { 'a': message => $facts['processors']['count'] > $old }",
        &[("manifests/site.pp", "include queue")],
    );
    site.says(0, EDIT, "no sample host changes");
    site.says(
        4,
        "sed -i s/8/9/ modules/queue/manifests/init.pp; strata diff",
        "`facts.processors.count` is unknown",
    );
}

#[test]
fn an_error_that_rests_on_an_assumption_is_no_failure() {
    needs!("git");
    let site = queue("package { 'old': }\n# here", &[]);
    let edit = |code| {
        format!(
            "git checkout -q .; sed -i 's/# here/{code}/' modules/queue/manifests/init.pp; strata diff"
        )
    };
    site.says(4, &edit("fail(no)"), "starts failing: no");
    site.says(4, &edit("if $is_virtual { fail(no) }"), "may fail");
    // The rest of the catalog is still an example.
    site.says(4, &format!("commit; {EDIT}"), "+ Package[new]");
}

#[test]
fn a_module_that_nothing_lists_fails_no_sample() {
    needs!("git");
    let site = queue("include ntp\nfirewall { 'a': }\nensure_packages('old')", &[]);
    site.says(0, "strata catalog --node 'node /*' Package", "Package[old]");
    site.says(4, EDIT, "+ Package[new]");
}

#[test]
fn a_doubt_of_a_real_host_needs_a_path_from_the_change() {
    needs!("git");
    let site = site(&[
        ("facts/a.yaml", "role: a"),
        ("manifests/site.pp", "$name_of = generate('/bin/a') ? { 'x' => 'one', default => 'two' }
            include \"app::${name_of}\"
            file { '/a': source => \"puppet:///modules/app/${name_of}\", content => file(\"app/${name_of}\") }
            notify { 'a': message => lookup(\"app::${name_of}\") }"),
        ("modules/app/manifests/one.pp", "class app::one { package { 'first': } }"),
        ("modules/app/manifests/two.pp", "class app::two { }"),
        ("modules/app/manifests/three.pp", "class app::three { package { 'old': } }"),
        ("modules/app/files/two", "second"),
    ]);
    site.says(0, EDIT, "no host changes");
    let text = site.expect(4, "echo 'b: 1' >>data/common.yaml; strata diff");
    assert!(text.contains("no effect: `b`") && !text.contains('?'), "{text}");
    site.says(
        4,
        "sed -i s/first/other/ modules/app/manifests/one.pp; strata diff",
        "? Package[other]",
    );
    site.says(4, "echo more >>modules/app/files/two; strata diff", "File[/a]");
    site.says(4, "echo 'app::two: 1' >>data/common.yaml; strata diff", "this may read any key");
}

#[test]
fn the_class_lists_in_the_data_bound_an_opaque_one() {
    needs!("git");
    let site = site(&[
        ("hiera.yaml", "{version: 5, hierarchy: [{name: A, path: 'zones/%{::zone}.yaml'}]}"),
        ("facts/a.yaml", "role: a"),
        (
            "manifests/site.pp",
            "$zone = generate('/bin/zone')\nlookup('classes', Array, 'unique', []).each |$it| { include $it }",
        ),
        ("data/zones/a.yaml", "classes: [app]"),
        ("modules/app/manifests/init.pp", "class app { package { 'first': } }"),
        ("modules/app/manifests/other.pp", "class app::other { package { 'old': } }"),
    ]);
    site.says(0, EDIT, "no host changes");
    site.says(
        4,
        "sed -i s/first/second/ modules/app/manifests/init.pp; strata diff",
        "? Package[second]",
    );
}

#[test]
fn a_large_site_evaluates_the_nearest_samples_and_says_so() {
    needs!("git");
    let site = queue(
        "1000.each |$it| { notify { \"${it}\": } }",
        &[("modules/db/manifests/init.pp", "class db { package { 'old': } }")],
    );
    site.run(
        "for i in $(seq 200); do echo \"node a$i { include queue }\"; done >>manifests/site.pp
        echo 'node z { include queue, db }' >>manifests/site.pp; commit",
    );
    let text = site.expect(4, EDIT);
    assert!(text.contains("1 host  z\n") && text.contains("the catalogs of 202 samples"), "{text}");
}

#[test]
fn a_change_of_a_role_is_compared_for_all_its_samples_and_no_others() {
    needs!("git");
    let site = queue(
        "1000.each |$it| { notify { \"${it}\": } }",
        &[
            ("modules/role/manifests/db.pp", "class role::db { package { 'old': } }"),
            ("modules/role/manifests/spare.pp", "class role::spare { include role::db }"),
        ],
    );
    site.run(
        r#"for i in $(seq 200); do echo "node a$i { include queue }"; done >>manifests/site.pp
        echo 'node x { include role::db } node y { include role::spare }' >>manifests/site.pp
        echo 'node z { $name_of_role = db  include "role::${name_of_role}" }' >>manifests/site.pp
        commit"#,
    );
    let text = site.expect(4, EDIT);
    assert!(text.contains("3 hosts  x, y, z\n") && !text.contains("not compared"), "{text}");
}

#[test]
fn the_known_part_of_a_class_list_is_included() {
    needs!("git");
    let main = ("manifests/site.pp", "include ['queue'] + $facts['more']");
    queue("package { 'old': }", &[main]).says(4, EDIT, "1 of 1 sample host changes");
}

#[test]
fn a_computed_class_is_the_plain_one_by_default() {
    needs!("git");
    let files = [
        ("manifests/site.pp", "include \"queue::as_${facts['kind']}\""),
        ("modules/queue/manifests/as_base.pp", "class queue::as_base { include queue }"),
    ];
    let site = queue("package { 'old': }", &files);
    site.says(4, EDIT, "1 of 1 sample host changes");
    site.says(4, "strata diff --verbose", "a likely `kind`");
}

#[test]
fn a_value_that_repeats_a_lower_level_names_its_reader() {
    needs!("git");
    let files = [
        ("data/common.yaml", "queue::slots: 2"),
        ("data/racks/a.yaml", "queue::slots: 3"),
        ("data/nodes/batch1.yaml", "b: 1"),
    ];
    let edit = "echo 'queue::slots: 2' >>data/nodes/batch1.yaml; strata diff";
    queue("notify { \"${slots}\": }", &files).says(4, edit, "as written, read by 1 host  batch1\n");
}

#[test]
fn an_alias_of_private_data_fails_no_sample() {
    needs!("git");
    let site = site(&[
        ("hiera.yaml", "{version: 5, hierarchy: [{name: A, paths: [private.yaml, common.yaml]}]}"),
        (
            "data/common.yaml",
            "queue::peers: \"%{alias('peers')}\"\nusers: {\"%{alias('admin')}\": {}}",
        ),
        (
            "manifests/site.pp",
            "class queue (Array $peers) { package { 'a': } }\ninclude queue\ncreate_resources(user, lookup('users'))\n\
            if $facts['kernel'] == 'Linux' { fail('no') }",
        ),
    ]);
    site.says(0, "strata catalog --node 'any host'", "Package[a]");
}

fn with_private_level(data: &str, code: &str) -> Scratch {
    let levels =
        "{version: 5, hierarchy: [{name: A, paths: [top.yaml, private.yaml, common.yaml]}]}";
    let site = site(&[
        ("hiera.yaml", levels),
        ("data/top.yaml", "b: 1"),
        ("data/common.yaml", data),
        ("manifests/site.pp", code),
    ]);
    site.run("echo '{}' >../a.json");
    site
}

#[test]
fn a_token_of_private_data_shows_its_key() {
    needs!("git");
    for data in [r#"a: "%{alias('old')}""#, r#"a: "user:%{lookup('old')}@db""#] {
        let site = with_private_level(data, "notify { 'a': message => lookup('a') }");
        site.says(4, EDIT, "«new»");
        site.says(4, "strata diff --facts ../a.json", "Notify[a]");
        site.says(4, "strata diff --facts ../a.json --data-only", "«new»");
    }
}

#[test]
fn another_token_is_no_all_clear_if_a_generated_file_is_missing() {
    needs!("git");
    let site =
        with_private_level(r#"a: "%{alias('old')}""#, "notify { 'a': message => lookup('a') }");
    site.run("sed -i s/private/generated/ hiera.yaml; commit");
    site.says(1, &format!("{EDIT} --facts ../a.json"), "that the checkout lacks");
}

#[test]
fn another_key_in_code_is_no_all_clear_if_a_generated_file_is_missing() {
    needs!("git");
    let site =
        with_private_level("a: 1", "notify { 'a': message => lookup('old', Any, 'first', 1) }");
    site.run("sed -i s/private/generated/ hiera.yaml; commit; sed -i s/old/new/ manifests/site.pp");
    site.says(1, "strata diff --facts ../a.json", "that the checkout lacks");
}

#[test]
fn a_change_that_needs_private_data_is_no_all_clear() {
    needs!("git");
    let data = "a: {k: 1}\nc: \"%{alias('d')}\"\nd: dummy\ne: dummy\nport: 80";
    let code = "notify { 'a': message => [lookup('a'), lookup('c')] }\n\
        if lookup('token', Any, 'first', undef) { notify { 'old': message => lookup('port') } }";
    for edit in [
        "sed -i s/old/new/ manifests/site.pp",
        "sed -i s/token/other/ manifests/site.pp",
        r#"sed -i "s/'d'/'e'/" data/common.yaml"#,
        "echo 'lookup_options: {a: {merge: deep}}' >>data/common.yaml",
        "echo 'a: {k: 1}' >>data/top.yaml; sed -i 1d data/common.yaml",
    ] {
        let site = with_private_level(data, code);
        site.run(&format!("{edit}; ! strata diff"));
        site.says(1, "strata diff --facts ../a.json", "with the private data");
    }
    let key = "sed -i s/80/81/ data/common.yaml; strata diff --facts ../a.json";
    with_private_level(data, code).says(4, key, "with the private data");
    let comment = "echo '# A note.' >>manifests/site.pp; strata diff --facts ../a.json";
    with_private_level(data, code).says(0, comment, "no host changes");
}

#[test]
fn a_secret_beside_a_token_of_private_data_stays_hidden() {
    needs!("git");
    for (data, code) in [
        (
            r#"a: "%{lookup('user')}:Zq81-old""#,
            "file { '/a': content => lookup('a'), show_diff => false }",
        ),
        (
            r#"a: {"%{lookup('user')}": {password: Zq81-old}}"#,
            "create_resources(user, lookup('a'))",
        ),
    ] {
        let text = with_private_level(data, code)
            .expect(4, &format!("{EDIT} || strata diff --facts ../a.json"));
        assert!(text.contains("(sensitive)") && !text.contains("Zq81"), "{text}");
    }
}

#[test]
fn an_argument_of_concealing_code_is_hidden_in_any_layout() {
    needs!("git");
    let login = "class queue::login ($word) { notice(Sensitive($word)) }";
    let user = "define queue::user ($word) { notice(Sensitive($word), Sensitive($queue::code)) }";
    for code in [
        "class {\n    'queue::login':\n      word => 'Zq81-old',\n  }",
        "class { queue::login:\n    word => 'Zq81-old',\n  }",
        "class { $name:\n    word => 'Zq81-old',\n  }",
        "class {\n    default:\n      word => 'Zq81-old';\n    'queue::login': ;\n  }",
        "Queue::User {\n    word => 'Zq81-old',\n  }",
        "Queue::User['a'] {\n    word => 'Zq81-old',\n  }",
        "$code = 'Zq81-old'",
        "file { '/a':\n    content => 'Zq81-old',\n  }",
    ] {
        let more = [
            ("manifests/defaults.pp", "File { mode => \"${m}\", show_diff => false }"),
            ("modules/queue/manifests/login.pp", login),
            ("modules/queue/manifests/user.pp", user),
        ];
        let text = queue(&format!("if false {{\n  {code}\n}}"), &more).expect(1, EDIT);
        assert!(text.contains("(sensitive)") && !text.contains("Zq81"), "{code}\n{text}");
    }
}

#[test]
fn a_plain_string_for_a_sensitive_parameter_is_hidden() {
    needs!("git");
    let login = ("modules/queue/manifests/login.pp", "class queue::login (Sensitive $word) { }");
    let site = queue("class { 'queue::login': word => 'Zq81-old' }", &[login]);
    let text = site.run(&format!("{EDIT} || true"));
    assert!(text.contains("(sensitive)") && !text.contains("Zq81"), "{text}");
}

#[test]
fn another_path_of_private_data_is_no_all_clear() {
    needs!("git");
    for edit in ["s/private.yaml, //", "s/private/privat/", "s/private.yaml/secret.yaml, &/"] {
        let site = with_private_level("a: 1", "notify { 'a': message => lookup('a') }");
        let command = format!("sed -i '{edit}' hiera.yaml; strata diff --facts ../a.json");
        site.says(1, &command, "`data/private.yaml`");
    }
}

#[test]
fn the_missing_directory_of_a_glob_may_be_on_the_server() {
    needs!("git");
    let site =
        with_private_level("a: 1", "notify { 'a': message => lookup('old', Any, 'first', 1) }");
    site.run(r#"sed -i 's/paths/globs/; s|private.yaml|"made/*.yaml"|' hiera.yaml; commit"#);
    site.says(1, &format!("{EDIT} --facts ../a.json"), "that the checkout lacks");
}

#[test]
fn another_key_for_eyaml_is_no_all_clear() {
    needs!("git");
    let levels = "{version: 5, hierarchy: [{name: Secrets, path: common.yaml, \
        lookup_key: eyaml_lookup_key, options: {pkcs7_private_key: /old.pem}}]}";
    let site = site(&[("hiera.yaml", levels), ("manifests/site.pp", "notify { 'a': }")]);
    site.says(1, EDIT, "decryption of levels: `Secrets`");
}

#[test]
fn an_arrow_from_a_missing_module_is_no_all_clear() {
    needs!("git");
    let code = "include db\nnotify { ['a', 'b']: }\nService['db'] -> Notify['a']";
    let site = queue(code, &[("Puppetfile", "mod 'acme-db', '1.0.0'")]);
    let edit = r#"sed -i "s/> Notify\['a'/> Notify['b'/" modules/queue/manifests/init.pp"#;
    site.says(4, &format!("{edit}; strata diff"), "an arrow starts at an unseen resource");
}

#[test]
fn the_tags_around_an_export_reach_those_who_collect_it() {
    needs!("git");
    let code = "class app { tag 'old'\n@@notify { 'a': } }\n\
        node 'app1' { include app }\nnode 'mon1' { Notify <<| tag == 'new' |>> }";
    let files = [("manifests/site.pp", code), ("facts/app1.json", "{}"), ("facts/mon1.json", "{}")];
    site(&files).says(4, EDIT, "it collects `Notify`");
}

#[test]
fn a_glob_leads_through_a_link_in_each_revision() {
    needs!("git");
    for datadir in ["data", "../outside"] {
        let levels = format!(
            "{{version: 5, hierarchy: [{{name: A, datadir: {datadir}, glob: '*/*.yaml'}}]}}"
        );
        let code = "notify { 'a': message => lookup('old', Any, 'first', 'unset') }";
        let files = [("hiera.yaml", &*levels), ("manifests/site.pp", code), ("facts/a.json", "{}")];
        let site = site(&files);
        site.run(&format!(
            "mkdir -p {datadir}/.real; (cd {datadir}; echo 'new: linked' >.real/a.yaml; \
            ln -s .real team; touch README); touch NEWS; commit"
        ));
        site.says(4, EDIT, r#""unset" → "linked""#);
    }
}

#[test]
fn an_error_in_the_data_breaks_the_samples_and_shows_no_other_value() {
    needs!("git");
    let body = "file { '/a': content => $slots, show_diff => false }";
    for (edit, error) in [
        ("echo 'b: [c' >>data/common.yaml", "never closed"),
        ("echo 'b: [c' >data/nodes/batch1.yaml", "never closed"),
        (r#"echo "queue::slots: a%{nope('b')}" >data/common.yaml"#, "unknown function"),
    ] {
        let data =
            [("data/common.yaml", "queue::slots: planted"), ("data/nodes/batch1.yaml", "{}")];
        let text = queue(body, &data).expect(4, &format!("{edit}; strata diff --fail-on errors"));
        assert!(text.contains(error) && !text.contains("planted"), "{text}");
    }
}

#[test]
fn a_library_may_write_into_its_last_argument() {
    needs!("git");
    let code =
        "file { '/a': content => inline_template('<% s = +\"\"; PP.pp(:old, s) %><%= s %>') }";
    let files = [("manifests/site.pp", code), ("facts/a.json", "{}")];
    site(&files).says(4, EDIT, "File[/a]");
}

#[test]
fn the_first_node_of_a_role_is_one_line() {
    needs!("git");
    let role = "echo 'class role::spare { package { [a, b]: } }' >modules/role/manifests/spare.pp
        echo 'a: 1' >data/roles/spare.yaml";
    for (before, with_node) in [(role, ":"), (":", role)] {
        let text = Scratch::new().expect(4, &format!(
            r#"rm -rf ./*; mkdir -p manifests data/roles modules/role/manifests
            echo '{{version: 5, hierarchy: [{{name: Role, path: "roles/%{{role}}.yaml"}}]}}' >hiera.yaml
            echo 'node web1 {{ $role = web package {{ c: }} }}' >manifests/site.pp
            {before}; commit; {with_node}
            echo 'node /^spare/ {{ $role = spare include role::spare }}' >>manifests/site.pp
            strata diff"#
        ));
        assert!(text.contains("new host with `role::spare`: 2 Package"), "{text}");
        assert!(!text.contains("Package["), "{text}");
    }
}

#[test]
fn a_class_in_both_branches_puts_only_its_own_keys_in_doubt() {
    needs!("git");
    let site = Scratch::new();
    site.run(
        r#"rm -rf ./*; mkdir manifests data; echo 'version: 5' >hiera.yaml
        printf 'queue::size: 1\nalerts::size: 1\n' >data/common.yaml
        cat >manifests/site.pp <<'END'
class queue ($size) { file { '/queue': content => "${size}" } }
class alerts ($size) { file { '/alerts': content => "${size}" } }
class monitor ($server = false) { if $server { include alerts } }
node queue1 { include queue, alerts }
node web1 {
  if $facts['is_plain'] { class { 'monitor': } } else { class { 'monitor': server => true } }
}
END
        commit"#,
    );
    let text = site.expect(4, "sed -i /queue/s/1/2/ data/common.yaml; strata diff");
    assert!(text.starts_with("1 of 2 sample hosts changes\n"), "{text}");
    let doubt = "the effect depends on the parameters of `monitor`";
    site.says(4, "git checkout -q .; sed -i /alerts/s/1/2/ data/common.yaml; strata diff", doubt);
}

#[test]
fn a_fact_set_has_the_certname_and_the_extensions_that_onceover_gives_it() {
    needs!("git");
    let levels = "{version: 5, hierarchy: [{name: A, paths: ['nodes/%{trusted.certname}.yaml', \
        'roles/%{trusted.extensions.pp_role}.yaml', common.yaml]}]}";
    let trusted = r#""trusted": {"certname": "web.example.com", "extensions": {"pp_role": "web"}}"#;
    let flat = r#""trusted": {"certname": "web.example.com", "pp_role": "web"}"#;
    for (name, set, of_role) in [
        ("web.example.com", r#"{"name": "a", "values": {"kernel": "Linux"}}"#.to_owned(), "common"),
        ("web.example.com", format!(r#"{{"name": "a", "values": {{}}, {trusted}}}"#), "role"),
        ("Rocky-9", format!(r#"{{"name": "a", "values": {{{trusted}}}}}"#), "role"),
        ("Rocky-9", format!(r#"{{"name": "a", "values": {{}}, {flat}}}"#), "role"),
    ] {
        let site = site(&[
            ("hiera.yaml", levels),
            ("data/common.yaml", "{a: common, b: common}"),
            ("data/nodes/web.example.com.yaml", "a: old"),
            ("data/roles/web.yaml", "b: role"),
            ("manifests/site.pp", "node /^web/ { notify { lookup(a): } }\nnode default { }"),
            (&format!("spec/factsets/{name}.json"), &set),
        ]);
        site.says(0, &format!("strata lookup a --node {name} --quiet"), "old");
        site.says(0, &format!("strata lookup b --node {name} --quiet"), of_role);
        site.says(4, &format!("{EDIT} --node {name}"), "Notify[new]");
    }
}
