//! Tests of `strata-testing`. Most run one of the `child_` tests, and look at it from outside.

#![cfg(target_os = "linux")]

use std::path::Path;
use std::process::Command;
use std::{env, thread};

use strata_testing::{as_test, command, needs, output_of};

/// These hold the standard output open, so a test that reads it to the end has outlived them.
const STRAGGLERS: &str = "setsid sleep 600 & (env -i sleep 600; true) & sleep 0.5;";

fn child(name: &str) -> Command {
    let mut child = command(env::current_exe().unwrap());
    child.args(["--ignored", "--exact", &format!("helpers::child_{name}")]);
    child
}

#[track_caller]
fn assert_ends(child: &mut Command, status: Option<i32>, message: &str) {
    let output = child.output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(output.status.code() == status && text.contains(message), "{}: {text}", output.status);
}

#[test]
#[ignore = "other tests start it"]
fn child_runs_a_script() {
    let script = env::var("SCRIPT").unwrap();
    assert!(command("sh").args(["-c", &script]).status().unwrap().success());
}

#[test]
#[ignore = "other tests start it"]
fn child_waits_for_nothing() {
    command("true").status().unwrap();
    loop {
        thread::park();
    }
}

#[test]
#[ignore = "other tests start it"]
fn child_needs_neovim() {
    needs!("nvim");
    panic!("it runs");
}

#[test]
fn processes_end_with_their_test() {
    let (reader, writer) = std::io::pipe().unwrap();
    let mut cat = command("cat");
    as_test("other", || command("sh").args(["-c", STRAGGLERS]).stdout(writer).status().unwrap());
    assert!(cat.stdin(reader).status().unwrap().success());
}

#[test]
fn processes_end_with_a_killed_test_program() {
    let script = format!("{STRAGGLERS} kill -KILL $PPID");
    assert_ends(child("runs_a_script").env("SCRIPT", script), None, "running 1 test");
}

#[test]
fn a_test_that_hangs_fails_and_is_named() {
    for name in ["runs_a_script", "waits_for_nothing"] {
        let mut child = child(name);
        child.env("SCRIPT", format!("{STRAGGLERS} wait")).env("STRATA_TEST_DEADLINE", "1");
        assert_ends(&mut child, Some(101), &format!("`helpers::child_{name}` has not ended"));
    }
}

#[test]
fn the_settings_of_the_user_stay_out() {
    let mut child = child("runs_a_script");
    child.envs([("LC_ALL", "tr_TR"), ("TZ", "Asia/Kabul"), ("GIT_DIR", "/a"), ("HOME", "/")]);
    child.env("SCRIPT", r#"echo "[$LC_ALL$GIT_DIR$(ls -A ~)] $LANG $TZ""#);
    assert_ends(&mut child, Some(0), "[] C.UTF-8 UTC");
}

#[test]
fn another_version_is_skipped_but_fails_in_ci() {
    let directory = tempfile::tempdir().unwrap();
    let with_version = |version: &str| {
        let install = format!("printf '#!/bin/sh\necho NVIM v{version}' >nvim; chmod +x nvim");
        output_of(command("sh").args(["-ec", &install]).current_dir(&directory), "");
        let mut child = child("needs_neovim");
        child.env("PATH", strata_testing::search_path(&[directory.path()]));
        child
    };
    let reason = "it needs nvim 0.11 or newer, not 0.7.2";
    assert_ends(&mut with_version("0.7.2"), Some(0), reason);
    assert_ends(with_version("0.7.2").env("CI", "true"), Some(101), reason);
    assert_ends(&mut with_version("0.11.0-dev"), Some(101), "it runs");
}

#[test]
fn no_test_starts_a_process_without_the_helper() {
    let mut grep = command("sh");
    grep.args([
        "-c",
        "grep -rl --include='*.rs' 'Command[:]:new' */*/tests xtask/tests; [ $? = 1 ]",
    ]);
    assert_ends(grep.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("..")), Some(0), "");
}
