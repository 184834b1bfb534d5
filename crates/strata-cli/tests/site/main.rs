//! Tests of `lint`, `diff`, `test`, `fmt` and `serve` that need git, links or other programs. The rest are in `cases`.

#![cfg(target_os = "linux")]

mod ansible;
mod ansible_files;
mod ansible_peers;
mod ansible_plays;
mod ansible_reach;
mod backends;
mod between_stacks;
mod certain;
mod consumers;
mod diff;
mod editor;
mod explorer;
mod fetch;
mod fix;
mod fmt;
mod frameworks;
mod fresh_clone;
mod gate;
mod gate_of_samples;
mod gate_without_host;
mod gpg;
mod hidden_changes;
mod host_list;
mod large_gate;
mod laws;
mod layered;
mod other_hosts;
mod output;
mod puppet8;
mod puppet_work;
mod refusals;
mod releases;
mod review;
mod secrets;
mod settings;
mod shared_modules;
mod since;
mod stacks;
mod start;
mod terragrunt;
mod typical;
mod verdict;
mod work;

use std::env;
use std::path::Path;
use std::process::Output;

use tempfile::TempDir;

const PROJECT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// A home directory with a copy of `examples/control`, in which scripts run.
struct Scratch(TempDir);

/// `STRATA_PROGRAM` names another build, whose file must be called `strata`.
fn program() -> String {
    env::var("STRATA_PROGRAM").unwrap_or(env!("CARGO_BIN_EXE_strata").to_owned())
}

/// Each script has `put FILE LINE…`.
const PUT: &str =
    r#"put() { mkdir -p "$(dirname "$1")"; file=$1; shift; printf '%s\n' "$@" >"$file"; }"#;

impl Scratch {
    fn new() -> Self {
        let scratch = Self(tempfile::tempdir().expect("a directory"));
        std::fs::create_dir(scratch.0.path().join("control")).expect("it is writable");
        scratch.run(r#"cp -R "$PROJECT/examples/control" .."#);
        scratch
    }

    /// Returns `None` if the test is skipped, because this machine lacks one of the programs.
    #[track_caller]
    fn with(programs: &[&str]) -> Option<Self> {
        strata_testing::has(programs).then(Self::new)
    }

    fn output(&self, script: &str) -> Output {
        let programs = Path::new(&program()).with_file_name("");
        strata_testing::command("/bin/sh")
            .args(["-ec", &format!("exec 2>&1; {PUT}\n{script}")])
            .current_dir(self.0.path().join("control"))
            .env("PATH", strata_testing::search_path(&[&programs]))
            .env("HOME", self.0.path())
            .env("PROJECT", PROJECT)
            .output()
            .expect("a shell")
    }

    /// Returns standard output and standard error together.
    #[track_caller]
    fn expect(&self, status: i32, script: &str) -> String {
        let output = self.output(script);
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        assert_eq!(output.status.code(), Some(status), "{script}\n{text}");
        text
    }

    #[track_caller]
    fn run(&self, script: &str) -> String {
        self.expect(0, script)
    }

    #[track_caller]
    fn says(&self, status: i32, script: &str, wanted: &str) {
        let text = self.expect(status, script);
        let is_found = text.contains(wanted)
            || script.contains("strata diff") && unwrapped(&text).contains(wanted);
        assert!(is_found, "no `{wanted}` in\n{text}");
    }
}

/// Joins the indented lines of a diff, which wraps its prose even in a pipe.
fn unwrapped(text: &str) -> String {
    text.split("\n    ").map(str::trim_start).collect::<Vec<_>>().join(" ")
}
