//! The snippets, and the scripts in `tools/laws/ruby`.
#![expect(clippy::disallowed_methods, clippy::disallowed_types, reason = "the judge is a program")]

use std::io::Write as _;
use std::process::{Command, Stdio};

use strata_testing::require;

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
    require(succeeds("python3", &["--version"]), "Python is not installed")
        .then(|| script("python3", "calls.py", &[options, &["--seed", &seed]].concat(), ""))
}

pub(crate) fn judge(claims: &[String]) -> Option<Vec<String>> {
    let test = ["--disable-gems", "-e", "exit RUBY_VERSION.start_with?('3.1.')"];
    require(succeeds("ruby", &test), "Ruby 3.1 is not installed")
        .then(|| script("ruby", "judge.rb", &[], &claims.join("\n")))
}

fn succeeds(program: &str, arguments: &[&str]) -> bool {
    Command::new(program).args(arguments).output().is_ok_and(|it| it.status.success())
}

/// The script must read all its input before it writes.
fn script(program: &str, name: &str, arguments: &[&str], input: &str) -> Vec<String> {
    let mut child = Command::new(program)
        .arg(format!("{CRATE}/../../tools/laws/ruby/{name}"))
        .args(arguments)
        .envs([("PYTHONDONTWRITEBYTECODE", "1"), ("PYTHONUTF8", "1")])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert!(output.status.success(), "{name} has failed");
    String::from_utf8(output.stdout).unwrap().lines().map(String::from).collect()
}

#[track_caller]
pub(crate) fn assert_none(failures: &[String]) {
    assert!(failures.is_empty(), "{} failures:\n{}", failures.len(), failures.join("\n"));
}
