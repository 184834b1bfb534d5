//! Runs the program and records everything that could leak a secret.

use std::collections::BTreeSet;
use std::fs;
use std::process::{Child, Stdio};
use std::thread;
use std::time::Duration;

use proptest::test_runner::TestCaseError;

use super::tree::Tree;

pub(super) struct Run {
    pub(super) status: Option<i32>,
    /// Standard output and standard error.
    pub(super) output: String,
    /// Standard error alone, for commands whose result is meant to contain secrets.
    pub(super) messages: String,
    /// The command lines of the program and its descendants, as seen during the run.
    pub(super) processes: BTreeSet<String>,
}

impl Run {
    /// Runs a command on the project. The pseudo-option `--fleet` expands to `--hosts` and
    /// `--out-dir`.
    pub(super) fn project(tree: &Tree, command: &[&str], message_options: &[&str]) -> Self {
        let mut arguments = vec![command[0].to_owned(), ".".to_owned()];
        let fleet = command.contains(&"--fleet");
        if fleet {
            let out = tree.fresh().display().to_string();
            arguments.extend(["--hosts", "facts", "--out-dir", &out].map(str::to_owned));
        } else {
            arguments.extend(["--facts", "facts/web1.json"].map(str::to_owned));
        }
        let inputs = ["--data-hierarchy", "data/hierarchy.yaml", "--vars-file", "vars.yaml"];
        arguments.extend(inputs.map(str::to_owned));
        // The resources have made-up properties, so that secrets can take every shape.
        arguments.push("--skip-unknown".to_owned());
        let rest = command[1..].iter().filter(|word| **word != "--fleet");
        arguments.extend(rest.chain(message_options).map(|word| (*word).to_owned()));
        // `compile` refuses to overwrite the bundle from an earlier command.
        if command.contains(&"a.bundle") {
            let _ = fs::remove_file(tree.path().join("a.bundle"));
        }
        Self::of(tree, &arguments)
    }

    /// Runs a command without the project's input options.
    pub(super) fn plain(tree: &Tree, command: &[&str], message_options: &[&str]) -> Self {
        let arguments = command.iter().chain(message_options).map(|word| (*word).to_owned());
        Self::of(tree, &arguments.collect::<Vec<_>>())
    }

    fn of(tree: &Tree, arguments: &[String]) -> Self {
        let mut child = strata_testing::command(env!("CARGO_BIN_EXE_strata"))
            .args(arguments)
            .current_dir(tree.path())
            .env("PATH", strata_testing::search_path(&[&tree.path().join("bin")]))
            .env("HOME", tree.path())
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("strata starts");
        let readers = [
            reader(child.stdout.take().expect("a pipe")),
            reader(child.stderr.take().expect("a pipe")),
        ];
        let (status, processes) = watch(&mut child);
        let [answer, messages] =
            readers.map(|reader| reader.join().expect("the stream is readable"));
        Self { status, output: answer + &messages, messages, processes }
    }

    /// Fails if either stream or a command line contains a secret.
    pub(super) fn check_output(&self, secrets: &[String]) -> Result<(), TestCaseError> {
        self.check_no_leak(&self.output, secrets)
    }

    /// Fails if standard error or a command line contains a secret.
    pub(super) fn check_messages(&self, secrets: &[String]) -> Result<(), TestCaseError> {
        self.check_no_leak(&self.messages, secrets)
    }

    /// Half a secret also counts as a leak, as does its upper-case or Base64 form.
    fn check_no_leak(&self, text: &str, secrets: &[String]) -> Result<(), TestCaseError> {
        for secret in secrets {
            let (begin, end) = secret.split_at(8);
            for form in [begin, end, &begin.to_uppercase(), &base64(secret)] {
                if text.contains(form) {
                    return Err(TestCaseError::fail(format!("`{secret}` leaked:\n{text}")));
                }
                if let Some(line) = self.processes.iter().find(|line| line.contains(form)) {
                    return Err(TestCaseError::fail(format!("secret on a command line: {line}")));
                }
            }
        }
        Ok(())
    }
}

/// Encodes the first nine bytes.
fn base64(text: &str) -> String {
    const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let groups = text.as_bytes()[..9].chunks(3);
    let numbers = groups.map(|g| u32::from_be_bytes([0, g[0], g[1], g[2]]));
    let digits =
        numbers.flat_map(|n| [18, 12, 6, 0].map(|shift| DIGITS[(n >> shift & 63) as usize]));
    digits.map(char::from).collect()
}

fn reader(mut stream: impl std::io::Read + Send + 'static) -> thread::JoinHandle<String> {
    thread::spawn(move || {
        let mut bytes = Vec::new();
        stream.read_to_end(&mut bytes).expect("the stream is readable");
        String::from_utf8_lossy(&bytes).into_owned()
    })
}

/// Samples the process list until `child` exits.
fn watch(child: &mut Child) -> (Option<i32>, BTreeSet<String>) {
    let mut seen = BTreeSet::new();
    loop {
        add_command_lines(&child.id().to_string(), &mut seen);
        if let Some(status) = child.try_wait().expect("the child's status is available") {
            return (status.code(), seen);
        }
        thread::sleep(Duration::from_millis(10));
    }
}

/// Adds those of a process and its descendants. Any of them may have exited already.
fn add_command_lines(id: &str, seen: &mut BTreeSet<String>) {
    let line = fs::read(format!("/proc/{id}/cmdline")).unwrap_or_default();
    seen.insert(String::from_utf8_lossy(&line).replace('\0', " "));
    for thread in fs::read_dir(format!("/proc/{id}/task")).into_iter().flatten().flatten() {
        let children = fs::read_to_string(thread.path().join("children")).unwrap_or_default();
        for child in children.split_whitespace() {
            add_command_lines(child, seen);
        }
    }
}
