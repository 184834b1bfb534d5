//! The snippets, and the scripts in `tools/laws/ruby`.
#![expect(clippy::disallowed_methods, reason = "reads the snippets and the seed")]

use strata_testing::{has, output_of};

const CRATE: &str = env!("CARGO_MANIFEST_DIR");

pub(crate) fn snippets() -> Vec<String> {
    let mut all = Vec::new();
    for file in std::fs::read_dir(format!("{CRATE}/tests/snippets")).unwrap() {
        let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
        all.extend(
            text.lines().filter(|it| !it.is_empty() && !it.starts_with('#')).map(String::from),
        );
    }
    all.sort();
    all
}

/// Makes random calls of each method, with the seed of the property tests or a fixed one.
pub(crate) fn calls(options: &[&str]) -> Option<Vec<String>> {
    let seed = std::env::var("PROPTEST_RNG_SEED").unwrap_or_else(|_| "1".to_owned());
    has(&["python3"])
        .then(|| script("python3", "calls.py", &[options, &["--seed", &seed]].concat(), ""))
}

pub(crate) fn judge(claims: &[String]) -> Option<Vec<String>> {
    has(&["ruby"]).then(|| script("ruby", "judge.rb", &[], &claims.join("\n")))
}

fn script(program: &str, name: &str, arguments: &[&str], input: &str) -> Vec<String> {
    let script = format!("{CRATE}/../../tools/laws/ruby/{name}");
    let output = output_of(strata_testing::command(program).arg(script).args(arguments), input);
    output.lines().map(String::from).collect()
}

#[track_caller]
pub(crate) fn assert_none(failures: &[String]) {
    assert!(failures.is_empty(), "{} failures:\n{}", failures.len(), failures.join("\n"));
}
