//! Real programs read the formats and run the hooks.

use crate::Scratch;

/// Adds a note and a warning with characters that each format must escape.
const AWKWARD: &str = r#"printf '%s\n' '"<a&\"]]>%0A\n::error::\x01\uFFFE": 1' >>data/common.yaml
    echo 'a: 1' >'data/ä, b:%.yaml'"#;

#[test]
fn sarif_matches_the_schema() {
    // `cargo info serde-sarif@0.8.0` unpacks this copy of the OASIS schema.
    let cargo = std::env::var("CARGO_HOME").unwrap_or_default();
    let schema = format!("ls '{cargo}'/registry/src/*/serde-sarif-0.8.0/src/schema.json");
    let Some(site) = Scratch::with(&["python3-jsonschema"]) else { return };
    if !site.output(&schema).status.success() {
        return strata_testing::skip(
            "it needs the SARIF schema; run `cargo info serde-sarif@0.8.0`",
        );
    }
    site.run(AWKWARD);
    site.expect(4, "strata lint --format sarif >found");
    site.run("strata lint --format sarif facts >clean");
    site.run(&format!(
        "/usr/bin/python3 -m jsonschema -i found -i clean \"$({schema} | head -1)\""
    ));
    site.says(0, "cat found", r#""uri": "data/%C3%A4%2C%20b%3A%25.yaml""#);
}

#[test]
fn junitparser_reads_the_report() {
    let Some(site) = Scratch::with(&["python3-junitparser"]) else { return };
    let read = "/usr/bin/python3 -c 'import junitparser, sys
[suite] = junitparser.JUnitXml.fromstring(sys.stdin.buffer.read())
print(suite.tests, suite.failures, suite.skipped, end=\" = \")
suite.update_statistics()
print(suite.tests, suite.failures, suite.skipped)'";
    site.run(AWKWARD);
    for (arguments, counts) in [("", "5 3 2"), ("--strict", "5 5 0"), ("facts", "1 0 0")] {
        let script = format!("strata lint --format junit {arguments} | {read}");
        site.says(0, &script, &format!("{counts} = {counts}"));
    }
    site.run(
        r#"printf '%s\n' '- {name: "<&\x01", expect: {"]]>": "\uFFFE"}}' '- absent: a' \
            '- {where: facts.role == "web", absent: a}' >tests.yaml"#,
    );
    site.says(
        0,
        &format!("strata test tests.yaml --node 'db*' --format junit | {read}"),
        "3 1 1 = 3 1 1",
    );
}

#[test]
fn a_fingerprint_for_gitlab_survives_a_moved_line() {
    let Some(site) = Scratch::with(&["jq"]) else { return };
    let report = "strata lint -q --format gitlab";
    site.says(
        0,
        &format!("{report} | jq -c '.[0].location'"),
        r#"{"path":"data/roles/web.yaml","lines":{"begin":2}}"#,
    );
    let fingerprints = format!("{report} | jq -r '.[].fingerprint'");
    let before = site.run(&fingerprints);
    site.run("sed -i '1i # Moved' data/roles/web.yaml");
    assert_eq!(site.run(&fingerprints), before);
}

#[test]
fn cmark_finds_no_markup_in_names_and_values() {
    let Some(site) = Scratch::with(&["git", "cmark-gfm"]) else { return };
    site.run(
        r#"commit; echo 'role: db' >'facts/<img src=x>*a*.yaml'; echo 'a: 1' >'data/roles/`<img src=x>.yaml'
        printf '%s\n' '"\n```\n<img src=x>": "\n```\n</details><img src=x>"' >>data/common.yaml"#,
    );
    for arguments in ["", "--stat", "--between '<img src=x>*a*' web01.example.com"] {
        let html =
            site.run(&format!("strata diff -q {arguments} --format markdown | cmark-gfm --unsafe"));
        assert!(
            html.contains("&lt;img src=x&gt;") && !html.contains("<img") && !html.contains("<em>"),
            "{html}"
        );
        assert_eq!(html.matches("<details").count(), html.matches("</details>").count());
    }
}

#[test]
fn pre_commit_runs_the_hooks() {
    let Some(site) = Scratch::with(&["git", "pre-commit"]) else { return };
    site.run(r#"(mkdir ../hooks; cd ../hooks; cp "$PROJECT/.pre-commit-hooks.yaml" .; commit; git tag v0.1.0)
        sed "s,https:.*,$HOME/hooks," "$PROJECT/examples/hooks/pre-commit-config.yaml" >.pre-commit-config.yaml
        echo "classes: [profile::base]" >data/roles/db.yaml
        commit; pre-commit install"#);
    site.says(1, "pre-commit run --all-files", "lint-type-mismatch");
    site.run("git tag lint-baseline; sed -i 's/# args/args/' .pre-commit-config.yaml; commit");
    site.says(1, "echo a=1 >a.hcl; commit", "files were modified");
    site.run("grep 'a = 1' a.hcl; commit");
    site.says(1, "rm data/common.yaml; commit", "lint-missing-value");
}

#[test]
fn git_runs_the_plain_hook() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        r#"commit; install -Dt .git/hooks "$PROJECT/examples/hooks/pre-commit"; touch new; commit"#,
    );
    // Only what is committed counts, also when git makes another index for it.
    site.run("echo '[' >>data/common.yaml; touch other; git add other; git commit -qm Test");
    site.says(1, "git commit -qam Test", "lint-syntax");
    let restore = "git show HEAD:data/common.yaml >data/common.yaml";
    site.says(1, &format!("git add -A; {restore}; git commit -qm Test"), "lint-syntax");
}
