//! Errors outside layers: in Hiera data, documents, facts, and data files passed as another kind of
//! file.

use libtest_mimic::Trial;
use proptest::prelude::*;

use super::run::Run;
use super::tree::Tree;
use super::{Random, property};
use crate::trials::trial;

/// Invalid files and the commands that read them. `$0` to `$3` are placeholders for secrets.
struct Data {
    name: &'static str,
    /// The name of the invalid file.
    file: &'static str,
    other_files: &'static [(&'static str, &'static str)],
    texts: &'static [&'static str],
    commands: &'static [&'static [&'static str]],
}

const HIERA: &[(&str, &str)] = &[
    ("hiera.yaml", "version: 5\nhierarchy: [{name: common, path: common.yaml}]\n"),
    ("facts.json", "{\"role\": \"web\"}\n"),
];

/// Errors that can occur in any YAML file.
const YAML: &[&str] = &[
    "p:$0\nq: 1\n",
    "p: $0: x\n",
    "p: $0\n  q: $1\n",
    "p:\n\t- $0\n",
    "p: \"$0\n",
    "p: '$0' $1\n",
    "p: [$0, $1\nq: $2\n",
    "p: {a: $0\n",
    "{p: $0}\nq: $1\n",
    "p: \"$0\\d$1\"\n",
    "p: @$0\n",
    "p: `$0`\n",
    "p: %$0\n",
    "p: *$0\n",
    "p: &$0\n",
    "p: !$0 x\n",
    "p: !!$0 x\n",
    "p: |\n $0\n$1\n",
    "p: |\n      \n  $0\n",
    "p: $0\np: $1\n",
    "$0\np: $1\n",
    "p: $0\n$1\n",
    "p: \u{a0}$0\nq: $1: x\n",
    "p:\n  - $0\n q: $1\n",
    "- $0\n",
    "$0\n",
    "p: $0\u{7}\n",
    "p: 2020-99-99 $0\n",
    "? [$0]\n: 1\n",
    "p: $0\n---\np: $1\n",
    "<<<<<<< HEAD\np: $0\n=======\np: $1\n",
];

const DATA: &[Data] = &[
    Data {
        name: "Hiera data",
        file: "data/common.yaml",
        other_files: HIERA,
        texts: YAML,
        commands: &[
            &["lookup", "p"],
            &["lookup", "p", "--facts", "facts.json", "--explain"],
            &["lookup", "--all"],
        ],
    },
    Data {
        name: "semantic errors in Hiera data",
        file: "data/common.yaml",
        other_files: HIERA,
        texts: &[
            "p: \"$0 %{facts.nosuch} $1\"\n",
            "p: \"$0 %{lookup('x} $1\"\n",
            "p: \"$0 %{nosuch('x')} $1\"\n",
            "p: \"$0 %{alias('q')} $1\"\nq: [$2]\n",
            "p: \"$0 %{lookup('p')}\"\n",
            "p: \"$0 %{q.r}\"\nq: $1\n",
            "p: $0\nlookup_options: {p: {convert_to: Integer}}\n",
            "p: $0\nlookup_options: {p: {convert_to: [Enum, a]}}\n",
            "p: $0\nlookup_options: $1\n",
            "p: {a: [$0, !ruby/regexp /$1/]}\n",
        ],
        commands: &[
            &["lookup", "p"],
            &["lookup", "p", "--type", "Integer"],
            &["lookup", "p", "--type", "Pattern[/^x/]"],
            &["lookup", "p.x.y"],
            &["lookup", "p", "--merge", "hash"],
            &["lookup", "p", "--strict"],
        ],
    },
    Data {
        name: "hiera.yaml",
        file: "hiera.yaml",
        other_files: &[("data/a.yaml", "p: ENC[PKCS7,MIIB]\n")],
        texts: &[
            "version: 5\nhierarchy: [{name: a, lookup_key: vault, options: {token: $0}}]\n",
            "version: 5\nhierarchy: [{name: a, lookup_key: vault, token: $0}]\n",
            "version: 5\nhierarchy: [{name: a, lookup_key: vault, options: $0}]\n",
            "version: 5\nhierarchy: [{name: a, lookup_key: vault, options: {token: '$0%{x}'}}]\n",
            "version: 5\nhierarchy: [{name: a, lookup_key: http, uri: 'https://u:$0@h/%{x}?t=$1'}]\n",
            "version: 5\nhierarchy: [{name: a, lookup_key: eyaml_lookup_key, path: a.yaml, options: {pkcs7_private_key: LS0t$0}}]\n",
            "version: 5\nhierarchy: [{name: a, lookup_key: eyaml_lookup_key, path: a.yaml, options: {pkcs7_private_key_env_var: LS0t$0}}]\n",
        ],
        commands: &[&["lookup", "p"], &["lookup", "--all"]],
    },
    Data {
        name: "template data",
        file: "data.yaml",
        other_files: &[("a.txt", "{{ int(Data.p) }}"), ("a.tmpl", "${data.p + data.q[0]}")],
        texts: &["p: $0\nq: [$1]\n", "{\"p\": \"$0\", \"q\": \"$1\"}\n"],
        commands: &[
            &["render", "a.txt", "--data", "data.yaml"],
            &["render", "a.tmpl", "--data", "data.yaml"],
        ],
    },
    Data {
        name: "a document",
        file: "site.yaml",
        other_files: &[],
        texts: YAML,
        commands: &[&["resolve", "site.yaml"], &["resolve", "site.yaml", "--explain"]],
    },
    Data {
        name: "semantic errors in a document",
        file: "site.yaml",
        other_files: &[],
        texts: &[
            "data:\n  # @validate len(value) > 99\n  p: $0\n",
            "data:\n  # @validate isIPv4(value)\n  p: $0\n",
            "data:\n  # @validate int(value) > 1\n  p: $0\n",
            "data:\n  # @validate value\n  p: $0\n",
            "data:\n  # @validate value matches\n  p: $0\n",
            "data: {p: \"$0 {{ nosuch }} $1\"}\n",
            "data: {p: \"$0 {{ lookup( }} $1\"}\n",
            "data: {p: \"$0 {{ 1 / 0 }} $1\"}\n",
            "data: {p: \"{{ int('a' + lookup('facts.role', '')) }} $1\"}\n",
            "data: $0\n",
            "data: {p: $0}\noverrides: $1\n",
            "data: {p: $0}\noverrides: {a: $1}\n",
            "hierarchy: {order: [a], merge: $0}\ndata: {p: $1}\n",
            "hierarchy: {order: $0}\ndata: {p: $1}\n",
            "hierarchy: $0\ndata: {p: $1}\n",
            "password: $0\n",
        ],
        commands: &[
            &["resolve", "site.yaml"],
            &["resolve", "site.yaml", "--explain"],
            &["resolve", "site.yaml", "--query", "p.x"],
        ],
    },
    Data {
        name: "facts",
        file: "facts.yaml",
        other_files: &[
            ("hiera.yaml", "version: 5\nhierarchy: [{name: common, path: common.yaml}]\n"),
            ("data/common.yaml", "p: 1\n"),
            ("site.yaml", "data: {p: 1}\n"),
            ("main.hcl", "output \"a\" { value = 1 }\n"),
        ],
        texts: YAML,
        commands: &[
            &["lookup", "p", "--facts", "facts.yaml"],
            &["resolve", "site.yaml", "--facts", "facts.yaml"],
            &["validate", ".", "--facts", "facts.yaml"],
        ],
    },
    // All of these fail before connecting.
    #[cfg(feature = "nats")]
    Data {
        name: "a NATS context",
        file: ".config/nats/context/prod.json",
        other_files: &[],
        texts: &[
            "{\"user\": \"a\", \"password\": \"$0\" \"token\": \"$1\"}\n",
            "{\"url\": [\"$0\"], \"token\": \"$1\"}\n",
            "{\"url\": \"nats://$0:$1@[\", \"token\": \"$2\"}\n",
            "$0\n",
        ],
        commands: &[&["resolve", "kv://bucket/key", "--context", "prod"]],
    },
    Data {
        name: "data passed as another kind of file",
        file: "data/values.yaml",
        other_files: &[
            ("facts.json", "{}\n"),
            ("conf/main.hcl", "output \"a\" { value = 1 }\n"),
            ("hiera.yaml", "version: 5\nhierarchy: [{name: common, path: common.yaml}]\n"),
        ],
        texts: &["p: $0\nq:\n  r: $1\n", "p: $0: x\n", "layers: $0\nmerge: $1\n", "version: $0\n"],
        commands: &[
            &["validate", "conf", "--facts", "facts.json", "--data-hierarchy", "data/values.yaml"],
            &["lookup", "p", "--config", "data/values.yaml"],
            &["resolve", "data/values.yaml"],
            &["fmt", "data/values.yaml"],
            &["fmt", "--diff", "data/values.yaml"],
            &["eval", "--file", "data/values.yaml"],
            &["bundle", "show", "data/values.yaml"],
        ],
    },
];

pub(super) fn trials() -> impl Iterator<Item = Trial> {
    DATA.iter().map(|data| {
        trial(format!("secrets: {}", data.name), || property(2, |random| check(data, random)))
    })
}

/// Runs each invalid file with one command and one message format.
fn check(data: &Data, random: &Random) -> Result<(), TestCaseError> {
    let secrets = &random.secrets;
    for (at, text) in data.texts.iter().enumerate() {
        let text =
            (0..4).fold((*text).to_owned(), |text, n| text.replace(&format!("${n}"), &secrets[n]));
        let other_files = data.other_files.iter().map(|(name, text)| (*name, (*text).to_owned()));
        let tree = Tree::of(other_files.chain([(data.file, text.clone())]));
        let choice = random.choices[0].index(data.commands.len());
        let command = data.commands[(choice + at) % data.commands.len()];
        let run = Run::plain(&tree, command, random.message_options);
        prop_assert!(
            matches!(run.status, Some(0..=4)),
            "{command:?} exited with {:?}: {}",
            run.status,
            run.messages
        );
        run.check_messages(&secrets[..4])
            .map_err(|error| TestCaseError::fail(format!("{command:?} on {text:?}: {error}")))?;
    }
    Ok(())
}
