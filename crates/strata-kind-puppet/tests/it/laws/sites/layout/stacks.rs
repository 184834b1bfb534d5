//! Makes a diff of Terraform stacks from any bytes.

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_files::OldAndNew;
use strata_kind_terraform::StackChanges;
use strata_site::State;
use strata_site::diff::{Change, Diff, Kind, Ledger, ResourceFate};
use strata_value::json;

use super::HOSTS;

/// The start of each type of resource.
pub(super) const TYPE: &str = "aws_";

const MODULES: [&str; 3] = ["", "module.net.", r#"module.the_long_name_of_a_call["north"]."#];

/// The arguments of the resource NAME before and after. It does not exist where they are empty.
const EDITS: [[&str; 2]; 8] = [
    [r#"{"size": "small"}"#, ""],
    ["", r#"{"size": "NAME", "id": "(known after apply: resource aws_vpc.main.id)"}"#],
    [r#"{"size": "small"}"#, r#"{"size": "large"}"#],
    [r#"{"size": "small", "zone": "NAME"}"#, r#"{"size": "large", "zone": "NAME-b", "ttl": "1"}"#],
    [r#"{"boot": "a\nNAME\nb\nc\nd\ne\n"}"#, r#"{"boot": "e\na\n  NAME\nb\nx\nd\n"}"#],
    [
        r#"{"env": [{"name": "A", "value": "one"}, {"name": "B", "value": "two"}]}"#,
        r#"{"env": [{"name": "C", "value": "NAME"}, {"name": "A", "value": "three"}]}"#,
    ],
    [r#"{"ports": ["http", "ssh"]}"#, r#"{"ports": ["https", "ssh", "NAME"]}"#],
    [r#"{"vpc": "(known after apply: resource aws_vpc.a.id)"}"#, r#"{"vpc": "vpc-NAME"}"#],
];

/// Each four choices make some resources that change alike, perhaps because of a variable.
pub(super) fn diff(choices: &[u8]) -> Diff {
    let mut stacks = HOSTS.map(|_| StackChanges::default());
    for (key, [usage, count, host, variant]) in choices.as_chunks().0.iter().take(12).enumerate() {
        let module = MODULES[usize::from(*variant) % MODULES.len()];
        let variable = (variant % 2 == 0).then(|| format!("var.key{key}x"));
        for (at, stack) in stacks.iter_mut().enumerate() {
            if at == usize::from(*host) % 6 {
                continue;
            }
            if let Some(variable) = &variable {
                stack.inputs.extend(between(variable, [r#""old""#, r#""new""#]));
            }
            for number in 0..[1, 2, 5, 14][usize::from(*count) % 4] {
                let name = format!("k{key}n{number}x");
                for mut change in changes(&format!("{module}{TYPE}{key}.{name}"), &name, *usage) {
                    change.edit.cause.clone_from(&variable);
                    stack.planned.push(change);
                }
            }
        }
    }
    strata_kind_terraform::settle_stacks(Ledger::of_hosts(&HOSTS), stacks.into())
}

fn changes(address: &str, name: &str, usage: u8) -> Vec<Change> {
    let sources = SourceMap::default();
    match usize::from(usage) % (EDITS.len() + 3) {
        0 => vec![Change::doubtful(address, &format!("{address}.arn"), "its code differs", None)],
        1 => vec![Change::of_move(&format!("{address}_before"), address, None)],
        2 => {
            let error = Diagnostic::error("hcl-type", format!("refused-{name}"));
            let failed = State::failed(&error.into(), &sources);
            Change::between_blocks(
                address,
                OldAndNew { old: &State::Missing, new: &failed },
                &sources,
            )
        }
        other => {
            let texts = EDITS[other - 3].map(|it| it.replace("NAME", name));
            between(address, texts.each_ref().map(String::as_str))
        }
    }
}

fn between(address: &str, texts: [&str; 2]) -> Vec<Change> {
    let states = texts.map(|text| match text {
        "" => State::Missing,
        _ => State::Value(json::parse(text).expect("valid JSON")),
    });
    let mut changes =
        Change::between_blocks(address, states.each_ref().into(), &SourceMap::default());
    for change in changes.iter_mut().filter(|it| it.edit.kind == Kind::Removed) {
        change.edit.fate = Some(ResourceFate::Destroyed);
    }
    changes
}
