//! The shortcuts of a diff of Puppet code. These tests count the work, and compare each answer with the full evaluation.

use strata_testing::needs;

use crate::Scratch;
use crate::typical::site;

/// A changed `hiera.yaml` makes a diff evaluate each host on both sides, and a comment changes no answer.
const WITHOUT_SHORTCUTS: &str = "echo '# comment' >>hiera.yaml";

const LEVELS: &str =
    "{version: 5, hierarchy: [{name: A, paths: ['nodes/%{trusted.certname}.yaml', common.yaml]}]}";

const NODES: &str = "node 'web1' { include web }
node 'db1' { include db }
node 'db2' { include db }
node 'db3' { include db }";

/// Returns one of the counts of `--verbose`.
#[track_caller]
fn count(scratch: &Scratch, name: &str) -> usize {
    let output = scratch.run("strata diff --verbose 2>&1 | grep work-done");
    let (_, rest) = output.split_once(&format!("{name}: ")).expect("the note has each count");
    rest.split([';', '\n']).next().unwrap_or_default().parse().expect("a number")
}

fn answer(scratch: &Scratch) -> String {
    scratch.run("strata diff || echo status $?; strata diff --format json || true")
}

fn web_and_db(more: &[(&str, &str)]) -> Scratch {
    let files = [
        ("hiera.yaml", LEVELS),
        ("manifests/site.pp", NODES),
        ("modules/web/manifests/init.pp", "class web { include web::tls }"),
        ("modules/web/manifests/tls.pp", "class web::tls { notify { 'tls': } }"),
        ("modules/db/manifests/init.pp", "class db { notify { 'db': } }"),
    ];
    site(&[&files, more].concat())
}

/// Makes a change, checks that the shortcuts keep its answer, and returns how many evaluations they save.
#[track_caller]
fn evaluations_saved(scratch: &Scratch, change: &str) -> usize {
    scratch.run(&format!("{change}; git add -A"));
    let short_answer = answer(scratch);
    let short_count = count(scratch, "hosts evaluated");
    scratch.run(WITHOUT_SHORTCUTS);
    assert_eq!(short_answer, answer(scratch), "{change}");
    count(scratch, "hosts evaluated") - short_count
}

#[test]
fn a_file_that_both_revisions_have_is_parsed_once() {
    needs!("git");
    let scratch = web_and_db(&[]);
    let edit = "sed -i s/\\'tls\\'/\\'ssl\\'/ modules/web/manifests/tls.pp";
    scratch.run(edit);
    let before = count(&scratch, "files parsed");
    scratch.run(&format!(
        "git checkout -q .
        for n in $(seq 30); do put modules/db/manifests/c$n.pp \"class db::c$n {{}}\"; done
        commit; {edit}"
    ));
    assert_eq!(count(&scratch, "files parsed"), before + 30);

    // With a comment in each file, the revisions share none.
    let shared = answer(&scratch);
    scratch.run("find manifests modules -name '*.pp' | xargs sed -i '$a # comment'");
    assert_eq!(count(&scratch, "files parsed"), before + 63);
    assert!(shared.contains("Notify[ssl]"), "{shared}");
    assert_eq!(shared, answer(&scratch));
}

#[test]
fn a_deleted_class_costs_a_second_evaluation_only_for_its_users() {
    needs!("git");
    assert_eq!(evaluations_saved(&web_and_db(&[]), "rm modules/web/manifests/tls.pp"), 3);
}

#[test]
fn a_deleted_template_costs_a_second_evaluation_only_for_its_users() {
    needs!("git");
    let scratch = web_and_db(&[
        ("modules/web/manifests/tls.pp", "class web::tls { notice(template('web/a.erb')) }"),
        ("modules/web/templates/a.erb", "a"),
    ]);
    assert_eq!(evaluations_saved(&scratch, "rm modules/web/templates/a.erb"), 3);
}

#[test]
fn a_deletion_that_a_catalog_would_not_list_has_no_shortcut() {
    needs!("git");
    let deletes_class = "rm modules/web/manifests/tls.pp";
    let cases = [
        ("class web::tls {}", "class db { include web }", "rm -r modules/web"),
        (
            "class web::tls {}\ntype Web::Tls::Port = Integer",
            "class db (Web::Tls::Port $port = 1) {}",
            deletes_class,
        ),
        (
            "class web::tls {}\nfunction web::tls::port() { 1 }",
            "class db { notice(web::tls::port()) }",
            deletes_class,
        ),
        (
            "class web::tls (Sensitive $pin) {}",
            "class db { notify { 'db': message => lookup('web::tls::pin') } }",
            deletes_class,
        ),
    ];
    for (tls, db, change) in cases {
        let scratch = web_and_db(&[
            ("data/common.yaml", "web::tls::pin: orchid-one"),
            ("modules/web/manifests/tls.pp", tls),
            ("modules/db/manifests/init.pp", db),
        ]);
        assert_eq!(evaluations_saved(&scratch, change), 0, "{tls}");
    }
}

#[test]
fn a_test_beside_a_change_costs_no_evaluation() {
    needs!("git");
    let change = "sed -i s/notify/package/ modules/web/manifests/tls.pp
        put modules/web/spec/tls_spec.rb 'describe :tls'; put tools/check.py pass";
    assert_eq!(evaluations_saved(&web_and_db(&[]), change), 3);
}

#[test]
fn a_comment_beside_a_change_costs_a_second_evaluation_only_for_its_readers() {
    needs!("git");
    let change = "sed -i s/notify/package/ modules/db/manifests/init.pp
        sed -i '1i # comment' modules/web/manifests/init.pp";
    assert_eq!(evaluations_saved(&web_and_db(&[]), change), 0);
    let change = "sed -i s/notify/package/ modules/web/manifests/tls.pp
        sed -i '1i # comment' modules/web/manifests/init.pp";
    assert_eq!(evaluations_saved(&web_and_db(&[]), change), 3);
}

#[test]
fn a_key_of_one_host_costs_no_second_evaluation_for_the_others_that_read_the_key() {
    needs!("git");
    let db = "class db { notify { 'db': message => lookup('a') } }";
    let scratch =
        web_and_db(&[("data/nodes/db1.yaml", "a: 2"), ("modules/db/manifests/init.pp", db)]);
    let change =
        "put data/nodes/db1.yaml 'a: 3'; sed -i s/notify/package/ modules/web/manifests/tls.pp";
    assert_eq!(evaluations_saved(&scratch, change), 2);
}

#[test]
fn a_data_file_counts_for_a_host_whose_class_chooses_it() {
    needs!("git");
    let scratch = web_and_db(&[
        (
            "hiera.yaml",
            "{version: 5, hierarchy: [{name: A, paths: ['%{db::engine}.yaml', common.yaml]}]}",
        ),
        ("data/sqlite.yaml", "a: 2"),
        (
            "modules/db/manifests/init.pp",
            "class db { $engine = 'sqlite'\n notify { 'db': message => lookup('a') } }",
        ),
    ]);
    let change =
        "put data/sqlite.yaml 'a: 3'; sed -i s/notify/package/ modules/web/manifests/tls.pp";
    evaluations_saved(&scratch, change);
    scratch.says(4, "strata diff", "Notify[db]");
}

#[test]
fn a_file_for_people_counts_for_a_host_that_reads_it() {
    needs!("git");
    let scratch = web_and_db(&[
        (
            "modules/db/manifests/init.pp",
            "class db { notify { 'db': message => file('db/../README.md') } }",
        ),
        ("modules/db/README.md", "old"),
    ]);
    let change =
        "put modules/db/README.md new; put modules/web/manifests/new.pp 'class web::new {}'";
    evaluations_saved(&scratch, change);
    scratch.says(4, "strata diff", "Notify[db]");
}

#[test]
fn a_release_of_a_missing_module_is_evaluated_on_one_side() {
    needs!("git");
    let puppetfile = "mod 'puppetlabs-ntp', '1.0.0'\nmod 'puppetlabs-stdlib', '8.6.0'";
    let scratch = || {
        web_and_db(&[
            ("Puppetfile", puppetfile),
            ("modules/db/manifests/init.pp", "class db { include ntp\n notice(has_key({}, 'a')) }"),
        ])
    };
    // Each of the four hosts is compared as a typical host, and as a sample.
    assert_eq!(evaluations_saved(&scratch(), "sed -i s/1.0.0/2.0.0/ Puppetfile"), 8);
    // Strata has the functions of each release of stdlib.
    assert_eq!(evaluations_saved(&scratch(), "sed -i s/8.6.0/9.0.0/ Puppetfile"), 0);
    assert_eq!(evaluations_saved(&scratch(), "sed -i /ntp/d Puppetfile"), 0);
}

#[test]
fn a_host_is_explained_once_for_its_causes_its_templates_and_its_secrets() {
    needs!("git");
    let class = "class web::tls ($port, $user, $settings) {
        file { '/etc/tls': content => template('web/tls.erb') }
    }";
    let data = |port: u16, user: &str| {
        format!(
            "web::tls::port: {port}\nweb::tls::user: {user}\nweb::tls::settings: \
            {{from: \"%{{lookup('a')}}%{{lookup('a')}}\", password: orchid-one}}\na: b"
        )
    };
    let template =
        "port <%= @port %>\nuser <%= @user %>\nlogin <%= @settings['password'].reverse %>";
    let scratch = web_and_db(&[
        ("data/nodes/web1.yaml", &data(80, "ann")),
        ("modules/web/manifests/tls.pp", class),
        ("modules/web/templates/tls.erb", template),
    ]);
    scratch.run(&format!("cat >data/nodes/web1.yaml <<'END'\n{}\nEND", data(81, "bob")));
    assert_eq!(count(&scratch, "hosts evaluated"), 2);
    let diff = scratch.expect(4, "strata diff");
    assert!(diff.contains("modules/web/templates/tls.erb") && diff.contains("+user bob"), "{diff}");
    assert!(diff.contains("(sensitive)") && !diff.contains("eno-dihcro"), "{diff}");
}

#[test]
fn paths_of_one_level_give_each_host_what_it_gets_alone() {
    needs!("git");
    let levels = "{version: 5, hierarchy: [{name: A, paths: ['nodes/%{trusted.certname}.yaml', \
        '%{facts.site}/%{facts.role}.yaml', '%{facts.site}.yaml', '%{facts.role}.yaml', common.yaml]}]}";
    let scratch = site(&[("hiera.yaml", levels)]);
    scratch.run(
        r#"for file in nodes/h1 fra/web fra ams db common; do put data/$file.yaml "files: [$file]"; done
        put facts/h1.yaml 'site: fra' 'role: web'; put facts/h2.yaml 'site: fra' 'role: web'
        put facts/h3.yaml 'site: fra' 'role: db'; put facts/h4.yaml 'site: ams'
        put facts/h5.yaml 'site: fra' 'role: "%{facts.job}"' 'job: db'; put facts/h6.yaml 'role: ams'"#,
    );
    let json = |selection: &str| -> serde_json::Value {
        let command =
            format!("strata lookup files --merge unique {selection} --format json 2>/dev/null");
        serde_json::from_str(&scratch.run(&command)).expect("it is JSON")
    };
    let all = json("--hosts");
    let rows = all["values"].as_array().expect("it has rows");
    assert_eq!(rows.len(), 5, "{all}");
    for row in rows {
        for host in row["hosts"].as_array().expect("it has hosts") {
            let alone = json(&format!("--hosts --node {host}"));
            assert_eq!(row["value"], alone["values"][0]["value"], "{host}");
        }
    }
}
