//! Process handling, tested with stubs that misbehave in various ways.

use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use strata_files::{Cause, FileError};
use strata_secrets::sops::{Sops, SopsError};
use strata_testing::needs;
use tempfile::TempDir;

const MIB: u64 = 1024 * 1024;

/// A shell script that stands in for `sops`.
pub(crate) struct Stub {
    pub(crate) directory: TempDir,
    pub(crate) sops: Sops,
}

impl Stub {
    pub(crate) fn new(script: &str) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let (text, program) = (directory.path().join("text"), directory.path().join("sops"));
        fs::write(&text, format!("#!/bin/sh\nhere=${{0%/*}}\n{script}\n")).unwrap();
        // Write it from another process to avoid `ETXTBSY`: a child forked by a parallel test would
        // briefly inherit our open file.
        let copied = strata_testing::command("install")
            .args(["-m", "0755"])
            .args([&text, &program])
            .status();
        assert!(copied.unwrap().success());
        Self { directory, sops: Sops::default().with_program(program) }
    }

    fn within(mut self, milliseconds: u64) -> Self {
        self.sops = self.sops.with_time_limit(Duration::from_millis(milliseconds));
        self
    }

    fn run(&self, input: &[u8]) -> Result<Vec<u8>, SopsError> {
        let plain = self.sops.decrypt(input, false, MIB, &AtomicBool::new(false));
        plain.map(|plain| plain.to_vec())
    }

    fn note(&self, name: &str) -> String {
        fs::read_to_string(self.directory.path().join(name)).unwrap_or_default()
    }

    /// Waits for the processes that the script recorded to exit.
    fn assert_all_dead(&self) {
        let pids = self.note("pids");
        assert!(!pids.trim().is_empty(), "the script did not record its processes");
        for pid in pids.split_whitespace() {
            let end = Instant::now() + Duration::from_secs(100);
            while is_alive(pid) {
                assert!(Instant::now() < end, "process {pid} is still running");
                thread::sleep(Duration::from_millis(5));
            }
        }
    }
}

/// A zombie counts as dead, since it is only waiting to be reaped.
fn is_alive(pid: &str) -> bool {
    let about = fs::read_to_string(Path::new("/proc").join(pid).join("stat"));
    about.is_ok_and(|about| !about.rsplit(") ").next().unwrap_or_default().starts_with('Z'))
}

#[test]
fn uses_standard_input_and_output() {
    let stub = Stub::new(
        r#"for word in "$@"; do echo "$word"; done > "$here/arguments"
           cat > "$here/input"; echo '{"a": 1}'; echo 'key-s3cret' >&2"#,
    );
    let off = AtomicBool::new(false);
    let plain = stub.sops.decrypt(b"a: ENC\xff\n", false, MIB, &off).unwrap();
    assert_eq!(plain.as_slice(), b"{\"a\": 1}\n");
    assert_eq!(stub.note("arguments"), "decrypt\n--input-type\nyaml\n--output-type\njson\n");
    assert_eq!(fs::read(stub.directory.path().join("input")).unwrap(), b"a: ENC\xff\n");
    stub.sops.decrypt(b"{}", true, MIB, &off).unwrap();
    assert_eq!(stub.note("arguments"), "decrypt\n--input-type\njson\n--output-type\njson\n");
}

#[test]
fn large_input_and_output_do_not_deadlock() {
    let stub = Stub::new("cat");
    let text = b"0123456789abcdef".repeat(250_000);
    let off = AtomicBool::new(false);
    let plain = stub.sops.decrypt(&text, false, 16 * MIB, &off).unwrap();
    assert!(*plain == text);
}

#[test]
fn accepts_output_at_the_limit() {
    let stub = Stub::new("cat");
    let text = vec![b'x'; MIB as usize + 1];
    assert_eq!(stub.run(&text[1..]).unwrap().len() as u64, MIB);
    assert!(matches!(stub.run(&text), Err(SopsError::TooMuch(MIB))));
}

#[test]
fn a_program_need_not_read_its_input() {
    let input = vec![b'x'; 3 * MIB as usize];
    assert_eq!(Stub::new("echo '{}'").run(&input).unwrap(), b"{}\n");
    assert_eq!(Stub::new("exec < /dev/null; sleep 0.1; echo '{}'").run(&input).unwrap(), b"{}\n");
    let error = Stub::new("exit 1").run(&input).unwrap_err();
    assert_eq!(error.to_string(), "`sops` failed (exit status: 1)");
}

#[test]
fn nonzero_status_fails_regardless_of_output() {
    let error = Stub::new("cat > /dev/null; echo '{\"a\": \"whole-s3cret\"}'; exit 3")
        .run(b"")
        .unwrap_err();
    assert_eq!(error.to_string(), "`sops` failed (exit status: 3)");
    let error = Stub::new("echo '{\"a\": \"whole-s3cret\"}'; kill -9 $$").run(b"").unwrap_err();
    assert_eq!(error.to_string(), "`sops` failed (signal: 9 (SIGKILL))");
    let error = Stub::new("exec >&-; sleep 0.2; exit 4").run(b"").unwrap_err();
    assert_eq!(error.to_string(), "`sops` failed (exit status: 4)");
    let error = FileError::from(error);
    assert_eq!((error.cause, error.too_large), (Cause::Operation, false));
    // Imitates releases before 3.10.
    let old =
        FileError::from(Stub::new("echo 'no file specified' >&2; exit 100").run(b"").unwrap_err());
    assert!(old.hint.unwrap().contains("3.10"));
}

#[test]
fn a_program_that_hangs_is_killed_with_its_children() {
    let hang = r#"trap '' TERM INT HUP
        cat > /dev/null
        sleep 300 &
        echo "$$ $!" > "$here/pids"
        echo '{"a": "half-s3cret"'
        wait
        echo yes > "$here/finished""#;
    let stub = Stub::new(hang).within(500);
    let start = Instant::now();
    let error = stub.run(b"a: ENC\n").unwrap_err();
    assert_eq!(error.to_string(), "`sops` timed out after 0.5 seconds");
    assert!(start.elapsed() >= Duration::from_millis(500));
    assert_eq!(stub.note("finished"), "");
    stub.assert_all_dead();
}

#[test]
fn a_program_that_closes_its_output_and_stays_is_killed() {
    let stub = Stub::new("echo $$ > \"$here/pids\"; echo '{}'; exec >&- sleep 300").within(500);
    assert!(matches!(stub.run(b""), Err(SopsError::Late(_))));
    stub.assert_all_dead();
}

#[test]
fn output_that_a_child_holds_open_is_awaited_until_the_limit() {
    let stub = Stub::new("sleep 300 & echo $! > \"$here/pids\"; echo '{}'; exit 0").within(500);
    assert!(matches!(stub.run(b""), Err(SopsError::Late(_))));
    stub.assert_all_dead();
}

#[test]
fn a_child_that_holds_no_pipe_is_killed_at_the_end() {
    let stub =
        Stub::new("sleep 300 < /dev/null > /dev/null 2>&1 & echo $! > \"$here/pids\"; echo '{}'");
    assert_eq!(stub.run(b"").unwrap(), b"{}\n");
    stub.assert_all_dead();
}

#[test]
fn a_child_that_left_the_group_with_the_pipes_does_not_hold_us_up() {
    // The child holds the pipes until the stub's directory is gone, or else for five minutes.
    let hold = r#"setsid sh -c '
        for _ in $(seq 300); do sleep 1; test -d "$0" || exit; done
        echo yes > "$0/finished"' "$here" &
        echo '{}'"#;
    let stub = Stub::new(hold).within(500);
    assert!(matches!(stub.run(&vec![b'x'; 3 * MIB as usize]), Err(SopsError::Late(_))));
    assert_eq!(stub.note("finished"), "");
}

#[test]
fn a_program_that_floods_is_killed_at_once() {
    // It can only finish if something reads far beyond the limit.
    let flood = r#"cat > /dev/null; echo $$ > "$here/pids"
        head -c 16777216 /dev/zero && echo yes > "$here/finished"
        sleep 300; echo yes > "$here/finished""#;
    let stub = Stub::new(flood).within(600_000);
    let error = stub.run(b"").unwrap_err();
    assert_eq!(error.to_string(), "`sops` printed more than 1048576 bytes and was killed");
    assert_eq!(stub.note("finished"), "");
    stub.assert_all_dead();
    let error = FileError::from(error);
    assert_eq!((error.cause, error.too_large), (Cause::Operation, true));
}

#[test]
fn an_interrupt_kills_it() {
    let script = r#"echo $$ > "$here/pids"; sleep 300; echo yes > "$here/finished""#;
    let stub = Stub::new(script).within(600_000);
    let interrupt = AtomicBool::new(false);
    thread::scope(|scope| {
        let decryption = scope.spawn(|| stub.sops.decrypt(b"", false, MIB, &interrupt));
        while stub.note("pids").is_empty() && !decryption.is_finished() {
            thread::sleep(Duration::from_millis(5));
        }
        interrupt.store(true, Ordering::Relaxed);
        assert!(matches!(decryption.join().unwrap(), Err(SopsError::Interrupted)));
    });
    assert_eq!(stub.note("finished"), "");
    stub.assert_all_dead();
}

#[test]
fn distinguishes_missing_from_unstartable_programs() {
    let directory = tempfile::tempdir().unwrap();
    let run = |program: &Path| {
        let sops = Sops::default().with_program(program);
        FileError::from(sops.decrypt(b"", false, MIB, &AtomicBool::new(false)).unwrap_err())
    };
    let missing = run(&directory.path().join("sops"));
    assert_eq!(missing.message, "`sops` was not found in `PATH`");
    assert_eq!(missing.hint.as_deref(), Some("install it, or add its directory to `PATH`"));
    assert_eq!(missing.cause, Cause::Operation);
    let refused = run(directory.path());
    assert!(refused.message.starts_with("cannot start `sops`: "), "{refused:?}");
}

#[test]
fn runs_in_its_own_process_group() {
    needs!("ps");
    let stub = Stub::new("cat > /dev/null; ps -o pgid= -p $$");
    let group = String::from_utf8(stub.run(b"").unwrap()).unwrap();
    let ours = strata_testing::command("ps")
        .args(["-o", "pgid=", "-p", &std::process::id().to_string()])
        .output()
        .unwrap();
    assert!(group.trim().parse::<u32>().is_ok(), "{group:?}");
    assert_ne!(group.trim(), String::from_utf8_lossy(&ours.stdout).trim());
}
