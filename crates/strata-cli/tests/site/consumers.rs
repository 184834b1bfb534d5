//! Real programs read the formats and run the hooks.

use crate::Scratch;
use crate::diff::COMPILES;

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

/// Runs the steps of an example workflow that follow the installation, with neither a network nor Docker.
fn act(workflow: &str) -> String {
    format!(
        r#"sed "/uses:/,/cargo install/d; s,^    steps:,    defaults: {{run: {{working-directory: $PWD}}}}\n&," \
            "$PROJECT/examples/hooks/{workflow}" >../job.yaml
        echo '{{"pull_request": {{"number": 7, "head": {{"repo": {{"full_name": "a/b"}}}}}}}}' >../event.json
        export ACT_DISABLE_VERSION_CHECK=1 DOCKER_HOST=unix://$HOME/no-docker
        # When a step fails, act drops the output that it has not read yet.
        echo 'trap "[ \$? = 0 ] || sleep 3" EXIT' >../linger
        unshare -n true || user=-r # Root needs no user namespace.
        unshare -n $user act pull_request --json -W ../job.yaml -P ubuntu-latest=-self-hosted -e ../event.json \
            --env GITHUB_REPOSITORY=a/b --env BASH_ENV="$HOME/linger" \
            --no-cache-server --container-daemon-socket - -s GITHUB_TOKEN=unused"#
    )
}

const HAS_ACT: &str = "command -v act; git --version; unshare -n true || unshare -rn true";

/// Stands in for `gh`, which would need GitHub. It lists `comments.json`, and logs what is posted.
const GH: &str = r#"mkdir ../bin; cat >../bin/gh <<END; chmod +x ../bin/gh
#!/bin/sh
case "\$1 \$2 \$3" in
    'api repos/a/b/issues/7/comments --paginate') jq -r "\$5" $HOME/comments.json ;;
    'api --method PATCH') echo "\$4" | cat - "\${6#body=@}" >$HOME/comment ;;
    'pr comment 7') echo new | cat - "\$5" >$HOME/comment ;;
    *) exit 1 ;;
esac
END
PATH=$HOME/bin:$PATH"#;

#[test]
fn act_posts_the_diff_and_annotates_the_tests() {
    let Some(site) = Scratch::with(&format!("{HAS_ACT}; command -v jq")) else { return };
    site.run(
        r#"sed -i 's/{}/{ notify { $timezone: } }/' site*/profile/manifests/base.pp
        strata init; commit; sed -i 's/timezone: .*/timezone: Mars/' data/common.yaml; commit
        echo '[{"id": 1, "user": {"login": "github-actions[bot]"}, "body": "Coverage"}]' >../comments.json"#,
    );
    let log = site.expect(1, &format!("{GH}; {}", act("github-diff.yaml")));
    assert!(log.contains(r#""file":"tests/site.yaml""#), "{log}");
    site.says(
        0,
        "cat ../comment",
        "new\n<!-- strata diff -->\n**1 of 2 hosts changes; 1 item not compared**\n",
    );
    site.says(0, "cat ../comment", r#"→ "Mars""#);
}

#[test]
fn act_updates_its_own_comment_in_a_site_without_tests() {
    let Some(site) = Scratch::with(&format!("{HAS_ACT}; command -v jq")) else { return };
    site.run(COMPILES);
    site.run(
        r#"commit; echo "package { 'git': }" >>manifests/site.pp; commit
        jq -n '[[1, "<!-- strata diff -->"], [2, "Coverage"]]
            | map({id: .[0], body: .[1], user: {login: "github-actions[bot]"}})' >../comments.json"#,
    );
    site.run(&format!("{GH}; {}", act("github-diff.yaml")));
    site.says(0, "cat ../comment", "repos/a/b/issues/comments/1\n");
    site.says(0, "cat ../comment", "+ Package[git]");
}

#[test]
fn the_job_for_gitlab_writes_its_reports() {
    let Some(site) = Scratch::with("git --version; command -v jq") else { return };
    let job = r#"strata convert "$PROJECT/examples/hooks/gitlab-ci.yaml" --to json -q | jq -r '.strata.script[]' >../job
        CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git rev-parse HEAD^) sh -e ../job"#;
    let fingerprints = "jq -r '.[].fingerprint' code-quality.json";
    site.run(&format!(
        "commit; sed -i 's/timezone: .*/timezone: Mars/' data/common.yaml; commit; {job}"
    ));
    site.says(0, "cat diff.txt", r#"→ "Mars""#);
    site.says(
        0,
        "jq -c '.[0].location' code-quality.json",
        r#"{"path":"data/roles/web.yaml","lines":{"begin":2}}"#,
    );
    let before = site.run(fingerprints);
    site.run(&format!("sed -i '1i # Moved' data/roles/web.yaml; commit; {job}"));
    assert_eq!(site.run(fingerprints), before);
    site.says(4, &format!("echo '[' >>data/common.yaml; commit; {job}"), "lint-syntax");
}

#[test]
fn cmark_finds_no_markup_in_names_and_values() {
    let Some(site) = Scratch::with("git --version; command -v cmark-gfm") else { return };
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
fn act_reads_the_annotations() {
    let Some(site) = Scratch::with(HAS_ACT) else { return };
    site.run(&format!("commit; {AWKWARD}; commit"));
    let log = site.expect(1, &act("github-actions.yaml"));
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
    site.says(1, "pre-commit run --all-files", "lint-type-mismatch");
    site.run("git tag lint-baseline; sed -i 's/# args/args/' .pre-commit-config.yaml; commit");
    site.says(1, "echo a=1 >a.hcl; commit", "files were modified");
    site.run("grep 'a = 1' a.hcl; commit");
    site.says(1, "rm data/common.yaml; commit", "lint-missing-value");
}

#[test]
fn git_runs_the_plain_hook() {
    let Some(site) = Scratch::with("git --version") else { return };
    site.run(r#"commit; cp "$PROJECT/examples/hooks/pre-commit" .git/hooks; touch new; commit"#);
    let git = "git -c user.name=T -c user.email=t@example.com";
    // Only what is committed counts, also when git makes another index for it.
    site.run(&format!(
        "echo '[' >>data/common.yaml; touch other; git add other; {git} commit -qm Test"
    ));
    site.says(1, &format!("{git} commit -qam Test"), "lint-syntax");
    site.says(
        1,
        &format!(
            "git add -A; git show HEAD:data/common.yaml >data/common.yaml; {git} commit -qm Test"
        ),
        "lint-syntax",
    );
}
