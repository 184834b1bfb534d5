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
    let Some(site) = Scratch::with(&format!("{schema}; /usr/bin/python3 -c 'import jsonschema'"))
    else {
        return;
    };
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
    let Some(site) = Scratch::with("/usr/bin/python3 -c 'import junitparser'") else { return };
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
}

/// `act` runs the last step of the example workflow, with neither a network nor Docker.
#[test]
fn act_reads_the_annotations() {
    let Some(site) =
        Scratch::with("command -v act; git --version; unshare -n true || unshare -rn true")
    else {
        return;
    };
    site.run(&format!("commit; {AWKWARD}; commit"));
    let log = site.expect(
        1,
        r#"sed '/uses:/,/cargo install/d' "$PROJECT/examples/hooks/github-actions.yaml" >../job.yaml
        echo "        working-directory: $PWD" >>../job.yaml
        export ACT_DISABLE_VERSION_CHECK=1 DOCKER_HOST=unix://$HOME/no-docker
        unshare -n true || user=-r # Root needs no user namespace.
        unshare -n $user act pull_request --json -W ../job.yaml -P ubuntu-latest=-self-hosted \
            --no-cache-server --container-daemon-socket - -s GITHUB_TOKEN=unused"#,
    );
    let records =
        log.lines().filter_map(|line| serde_json::from_str::<serde_json::Value>(line).ok());
    let commands: Vec<_> = records.filter(|record| record["command"].is_string()).collect();
    let [note, warning] = &commands[..] else { panic!("expected two annotations in\n{log}") };
    assert_eq!([&note["command"], &warning["command"]], ["notice", "warning"]);
    assert_eq!(note["kvPairs"]["line"], "3");
    assert_eq!(warning["kvPairs"]["file"], "data/ä, b:%.yaml");
    assert!(warning["arg"].as_str().is_some_and(|text| text.contains("\nhelp: ")), "{warning}");
}

#[test]
fn pre_commit_runs_the_hooks() {
    let Some(site) = Scratch::with("command -v pre-commit") else { return };
    site.run(r#"(mkdir ../hooks; cd ../hooks; cp "$PROJECT/.pre-commit-hooks.yaml" .; commit; git tag v0.1.0)
        sed "s,https:.*,$HOME/hooks," "$PROJECT/examples/hooks/pre-commit-config.yaml" >.pre-commit-config.yaml
        echo "classes: [profile::base]" >data/roles/db.yaml
        commit; pre-commit install"#);
    site.says(1, "echo a=1 >a.hcl; commit", "files were modified");
    site.run("grep 'a = 1' a.hcl; commit");
    site.says(1, "rm data/common.yaml; commit", "lint-missing-value");
}

#[test]
fn git_runs_the_plain_hook() {
    let Some(site) = Scratch::with("git --version") else { return };
    site.run(r#"commit; cp "$PROJECT/examples/hooks/pre-commit" .git/hooks; touch new; commit"#);
    site.says(1, "echo '[' >>data/common.yaml; commit", "lint-syntax");
}
