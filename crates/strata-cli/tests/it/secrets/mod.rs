//! Checks that no message contains a secret.
//!
//! The tests plant random secrets in layers, encrypted layers, vars files, Hiera data, documents
//! and facts, and provoke errors near them. They then search each command's output, and the
//! arguments of every process that ran meanwhile.

mod data;
mod errors;
mod rendered;
mod run;
mod site;
mod tree;

use libtest_mimic::{Failed, Trial};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{Config, TestCaseError, TestRunner};

use errors::ERRORS;
use run::Run;
use tree::{SECRETS, Tree};

use crate::trials::trial;

pub(crate) fn trials() -> Vec<Trial> {
    let errors = ERRORS.iter().map(|case| {
        let name = format!("secrets: {}", case.name);
        trial(name, || property(4, |random| with_error(case, random)))
    });
    let others = [
        trial("secrets: a successful run", || property(6, without_error)),
        trial("secrets: --reveal shows the planted secrets", || property(1, revealed)),
    ];
    errors
        .chain(others)
        .chain(data::trials())
        .chain(site::trials())
        .chain(rendered::trials())
        .collect()
}

/// The random inputs of one case.
#[derive(Clone, Debug)]
struct Random {
    secrets: Vec<String>,
    /// Selects the commands to run.
    choices: Vec<Index>,
    message_options: &'static [&'static str],
}

const MESSAGE_OPTIONS: [&[&str]; 6] = [
    &[],
    &["-v"],
    &["-q", "--message-format", "concise"],
    &["--message-format", "json"],
    &["-v", "--message-format", "concise", "--color", "always"],
    &["-v", "--color", "always"],
];

fn random() -> impl Strategy<Value = Random> {
    let secret = "[a-z][A-Za-z0-9]{15}";
    let secrets = prop::collection::hash_set(secret, SECRETS).prop_map(Vec::from_iter);
    let choices = prop::collection::vec(any::<Index>(), 2);
    (secrets, choices, select(&MESSAGE_OPTIONS[..])).prop_map(
        |(secrets, choices, message_options)| Random { secrets, choices, message_options },
    )
}

fn property(
    cases: u32,
    check: impl Fn(&Random) -> Result<(), TestCaseError>,
) -> Result<(), Failed> {
    let cases = strata_testing::cases(cases);
    let config =
        Config { cases, failure_persistence: None, max_shrink_iters: 0, ..Config::default() };
    TestRunner::new(config)
        .run(&random(), |random| check(&random))
        .map_err(|e| e.to_string().into())
}

/// Commands to run on the project. [`Run::project`] adds the input options.
const COMMANDS: [&[&str]; 5] = [
    &["validate"],
    &["validate", "--explain-inputs"],
    &["validate", "--explain-inputs", "--explain-skipped-layers", "--format", "json"],
    &["compile", "--out", "a.bundle"],
    &["compile", "--fleet"],
];

fn with_error(case: &errors::ErrorCase, random: &Random) -> Result<(), TestCaseError> {
    let tree = Tree::new(&random.secrets, (case.files)(&random.secrets));
    for choice in &random.choices {
        let command = choice.get(&COMMANDS);
        let run = Run::project(&tree, command, random.message_options);
        prop_assert!(
            matches!(run.status, Some(1 | 2)),
            "{command:?} exited with {:?}: {}",
            run.status,
            run.output
        );
        run.check_output(&random.secrets)?;
    }
    Ok(())
}

fn without_error(random: &Random) -> Result<(), TestCaseError> {
    let tree = Tree::new(&random.secrets, Vec::new());
    let mut seen = false;
    for command in COMMANDS {
        let run = Run::project(&tree, command, random.message_options);
        prop_assert_eq!(run.status, Some(0), "{:?}: {}", command, run.output);
        run.check_output(&random.secrets)?;
        seen |= run.processes.iter().any(|line| line.contains("decrypt"));
    }
    prop_assert!(seen, "sops never appeared in the process list");
    for command in [
        &["bundle", "show", "a.bundle"][..],
        &["bundle", "show", "a.bundle", "--format", "yaml"],
        &["bundle", "verify", "a.bundle"],
    ] {
        let run = Run::plain(&tree, command, random.message_options);
        prop_assert_eq!(run.status, Some(0), "{}", run.output);
        run.check_output(&random.secrets)?;
    }
    tree.flip_byte("a.bundle");
    for command in [&["bundle", "show", "a.bundle"][..], &["bundle", "verify", "a.bundle"]] {
        let run = Run::plain(&tree, command, random.message_options);
        prop_assert_eq!(run.status, Some(2), "{}", run.output);
        run.check_output(&random.secrets)?;
    }
    Ok(())
}

/// Proves that the other tests have something to find.
fn revealed(random: &Random) -> Result<(), TestCaseError> {
    let tree = Tree::new(&random.secrets, Vec::new());
    let compiled = Run::project(&tree, &["compile", "--out", "a.bundle"], &[]);
    prop_assert_eq!(compiled.status, Some(0), "{}", compiled.output);
    let bundle = Run::plain(&tree, &["bundle", "show", "a.bundle", "--reveal"], &[]);
    for (at, secret) in random.secrets.iter().enumerate().take(tree::VALUES) {
        prop_assert!(bundle.output.contains(secret), "secret {} is not in the bundle", at);
    }
    Ok(())
}
