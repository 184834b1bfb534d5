//! Asks every output about every kind of value in every kind of site. The table in `docs/secrets.md` is the oracle.
//!
//! The sites are in `tests/secrets`. Each value has a *tag* with its kind, such as `Guessed1name`, and the change turns
//! that into `Guessed2name`. A tag counts in any letter case, so code computes from a value by changing its case.
//! A file that ends in `.failing` has code whose errors quote the values.

use std::collections::BTreeSet;

use crate::Scratch;
use crate::editor::client::Editor;

const MANUAL: &str = include_str!("../../../../../docs/secrets.md");

/// The columns of the table. The kind `plain` is shown everywhere.
const KINDS: [&str; 3] = ["declared", "used", "guessed"];

const SERVE: &str = r#": >../served
    strata serve --listen 127.0.0.1:0 >../served 2>&1 &
    until url=$(grep -om 1 'http://[0-9.:]*' ../served); do kill -0 $!; sleep 0.05; done
    for key in $keys; do curl -s "$url/keys/$key" "$url/api/keys/$key"; done
    curl -s "$url/files/$data"
    kill $!"#;

/// Each output has the text by which the table names it, and a script that asks for all values.
const OUTPUTS: [(&str, &str); 13] = [
    ("`lookup --hosts`", "for key in $keys; do strata lookup $key --hosts --verbose; done"),
    ("`--explain`", "for key in $keys; do strata lookup $key --explain --node $host; done"),
    ("`search`", "strata search 2 --format json"),
    ("`test`", "strata test ../tests.yaml --verbose"),
    ("`test`", "strata test ../tests.yaml --format json"),
    ("the explorer", SERVE),
    ("`catalog`", "strata catalog --node $host --verbose"),
    ("`catalog`", "strata catalog --node $host --explain --format json"),
    ("`diff`", "strata diff --verbose"),
    ("`diff`", "strata diff --format json"),
    ("`diff`", "strata diff --format markdown --verbose"),
    ("reports of `test`", "strata test ../tests.yaml --format github --verbose"),
    ("reports of `test`", "strata test ../tests.yaml --format junit --verbose"),
];

/// These print errors, which need not show any value.
const FAILURES: [(&str, &str); 3] = [
    (
        "`lint`",
        "for it in text json sarif github gitlab junit; do strata lint --catalogs --format $it; done",
    ),
    ("`diff`", "strata diff --format markdown --verbose"),
    ("`diff`", "strata diff --verbose"),
];

struct Site {
    name: &'static str,
    data: &'static str,
    host: &'static str,
}

#[test]
fn puppet() {
    Site { name: "puppet", data: "data/common.yaml", host: "web" }.check();
}

#[test]
fn layered_project() {
    Site { name: "project", data: "layers/common.yaml", host: "web" }.check();
}

#[test]
fn ccm_manifest() {
    Site { name: "document", data: "site.yaml", host: "web" }.check();
}

#[test]
fn terraform() {
    Site { name: "stacks", data: "app/live.tfvars", host: "app:live" }.check();
}

#[test]
fn ansible() {
    Site { name: "ansible", data: "group_vars/all.yml", host: "web" }.check();
}

impl Site {
    fn check(&self) {
        let Some(scratch) = Scratch::with(&["curl", "git"]) else { return };
        let Self { name, data, host } = self;
        let text = scratch.run(&format!(
            r#"rm -r ./*; cp -R "$PROJECT/crates/strata-cli/tests/secrets/{name}/." .; commit
            sed -Ei 's/(Declared|Used|Guessed|Plain)1/\12/g' {data}; cat {data}"#
        ));
        let lines = text.lines().filter(|line| !tags_in(line).is_empty());
        let keys: Vec<_> = lines
            .filter_map(|it| it.split_whitespace().next())
            .map(|it| it.trim_end_matches(':'))
            .collect();
        let ask = |script: &str| {
            scratch.run(&format!(
                "keys='{}' data={data} host={host}; set +e\n{script}\ntrue",
                keys.join(" ")
            ))
        };
        ask(
            r#"for key in $keys; do echo "- {name: '$key', absent: ['$key']}"; done >../tests.yaml"#,
        );

        let tags = tags_in(&text);
        let mut wrong = Vec::new();
        for (output, script) in OUTPUTS {
            if output != "`catalog`" || matches!(*name, "puppet" | "project") {
                wrong.extend(self.judge(output, &ask(script), &tags, &KINDS));
            }
        }
        let mut editor = Editor::start(&scratch);
        let hovers: String =
            keys.iter().map(|key| editor.hover(data, &format!("‸{key}"))).collect();
        // The editor shows no values for the keys of a document.
        let hovered = if *name == "document" { &BTreeSet::new() } else { &tags };
        wrong.extend(self.judge("the editor", &hovers, hovered, &KINDS));

        for file in scratch.run("find . -name '*.failing'").lines() {
            let code = file.trim_end_matches(".failing");
            scratch.run(&format!("cp {file} {code}"));
            for (output, script) in FAILURES {
                let answer = ask(script);
                // For Terraform, `lint` evaluates only the variables.
                let may_pass = output == "`lint`" && code.ends_with("twice.tf");
                assert!(
                    may_pass || answer.contains(code.trim_start_matches("./")),
                    "nothing fails:\n{answer}"
                );
                wrong.extend(self.judge(output, &answer, &BTreeSet::new(), &KINDS));
            }
            scratch.run(&format!("rm {code}"));
        }
        assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    }

    /// Describes how an answer differs from the table. It must have each of `tags` that the table shows.
    fn judge(
        &self,
        output: &str,
        answer: &str,
        tags: &BTreeSet<String>,
        kinds: &[&str],
    ) -> Option<String> {
        let found = tags_in(answer);
        let mut wrong = Vec::new();
        for kind in kinds.iter().chain(&["plain"]) {
            let is_of_kind = |tag: &&String| tag.starts_with(kind);
            if self.hides(output, kind) {
                wrong.extend(found.iter().filter(is_of_kind).map(|it| format!("shows {it}")));
            } else {
                wrong.extend(
                    tags.difference(&found).filter(is_of_kind).map(|it| format!("lacks {it}")),
                );
            }
        }
        (!wrong.is_empty()).then(|| format!("=== {output} {}:\n{answer}", wrong.join(", ")))
    }

    fn hides(&self, output: &str, kind: &str) -> bool {
        let Some(column) = KINDS.iter().position(|it| *it == kind) else { return false };
        let mut rows =
            MANUAL.lines().skip_while(|it| *it != "| output | declared | used | guessed |");
        // Another row has the reports of `test`.
        let has_output = |row: &&str| row.replace("of `test`", "").contains(output);
        let row = match output {
            "reports of `test`" => rows.find(|row| row.contains(output)),
            _ => rows.find(has_output),
        };
        let row = row.expect("the table names each output");
        match row.split('|').nth(column + 2).unwrap().trim() {
            "hidden" => true,
            "shown†" => output == "`catalog`",
            "shown" => output == "`catalog`" && self.name == "stacks",
            other => panic!("the table says `{other}`"),
        }
    }
}

fn tags_in(text: &str) -> BTreeSet<String> {
    let text = text.to_lowercase();
    let mut tags = BTreeSet::new();
    for kind in KINDS.iter().chain(&["plain"]) {
        for rest in text.split(kind).skip(1).filter(|it| it.starts_with(['1', '2'])) {
            let end = rest.split(|c: char| !c.is_alphanumeric()).next().unwrap();
            tags.insert(format!("{kind}{end}"));
        }
    }
    tags
}
