//! Builds and runs `tools/hcl-reference`.

use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

use serde_json::{Value as Json, json};

/// A child process that answers each input line with one output line. It is killed on drop.
pub(super) struct Reference {
    child: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
}

impl Reference {
    /// Builds and starts the program, then sends it the variables.
    pub(super) fn start(variables: &Json) -> Result<Self, String> {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tools/hcl-reference");
        let program = std::env::temp_dir().join(format!("hcl-reference-{}", std::process::id()));
        let mut go = Command::new("go");
        match go.args(["build", "-o"]).arg(&program).arg(".").current_dir(folder).status() {
            Ok(status) if status.success() => {}
            Ok(_) => return Err("cannot build tools/hcl-reference".to_owned()),
            Err(error) => {
                return Err(format!("cannot run `go`: {error}; see https://go.dev/dl"));
            }
        }
        let at = |error: std::io::Error| format!("{}: {error}", program.display());
        let mut command = Command::new(&program);
        // Discard the stack dump that Go prints when it runs out of memory.
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().map_err(at)?;
        // The running process no longer needs its executable.
        std::fs::remove_file(&program).map_err(at)?;
        let (Some(input), Some(output)) = (child.stdin.take(), child.stdout.take()) else {
            return Err("cannot open pipes to the reference".to_owned());
        };
        let mut reference = Self { child, input, output: BufReader::new(output) };
        reference.send(&json!({ "vars": variables }))?;
        Ok(reference)
    }

    fn send(&mut self, line: &Json) -> Result<(), String> {
        writeln!(self.input, "{line}").map_err(|error| format!("the reference exited: {error}"))
    }

    pub(super) fn ask(&mut self, line: &Json) -> Result<Json, String> {
        self.send(line)?;
        let mut answer = String::new();
        self.output.read_line(&mut answer).map_err(|error| error.to_string())?;
        serde_json::from_str(&answer).map_err(|error| format!("no answer to {line}: {error}"))
    }
}

impl Drop for Reference {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
