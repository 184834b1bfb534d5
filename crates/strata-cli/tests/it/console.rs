//! Runs the commands of a console block.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use tempfile::TempDir;

use crate::document::File;

/// A temporary directory that holds the files of a case.
pub(crate) struct Site {
    directory: TempDir,
}

impl Site {
    pub(crate) fn new(files: &[File]) -> Result<Self, String> {
        let directory = tempfile::tempdir().map_err(|e| e.to_string())?;
        for file in files {
            let path = directory.path().join(&file.name);
            let written = path
                .parent()
                .map_or(Ok(()), fs::create_dir_all)
                .and_then(|()| fs::write(&path, &file.text));
            written.map_err(|e| format!("{}: {e}", file.name))?;
        }
        Ok(Self { directory })
    }

    pub(crate) fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Runs the commands in `block` and returns the block with their actual output.
    pub(crate) fn run(&self, block: &str) -> Result<String, String> {
        self.run_block(block, false)
    }

    pub(crate) fn run_block(&self, block: &str, is_shell: bool) -> Result<String, String> {
        let mut out = String::new();
        let mut lines = block.lines();
        while let Some(line) = lines.next() {
            let Some(first) = line.strip_prefix("$ ") else { continue };
            let mut command = first.to_owned();
            out.extend([line, "\n"]);
            while let Some(start) = command.strip_suffix('\\') {
                let more = lines.next().ok_or("a command ends in `\\`")?;
                command = format!("{start} {more}");
                out.extend([more, "\n"]);
            }
            out.push_str(&if is_shell {
                self.run_script(&command)
            } else {
                self.run_one(&command)
            }?);
        }
        if out.is_empty() { Err("console block has no command".to_owned()) } else { Ok(out) }
    }

    fn run_one(&self, command: &str) -> Result<String, String> {
        let words = words(command)?;
        let program = words.iter().position(|word| word == "strata");
        let program = program.ok_or_else(|| format!("`{command}` does not run `strata`"))?;
        xtask::guard::check(&words[program + 1..], self.directory(), self.directory())?;
        let mut process = strata_testing::command(self::program());
        process.args(&words[program + 1..]);
        for word in &words[..program] {
            let (name, value) = word.split_once('=').ok_or("expected `NAME=value`")?;
            process.env(name, value);
        }
        self.output(process)
    }

    fn run_script(&self, script: &str) -> Result<String, String> {
        let mut process = strata_testing::command("sh");
        process.args(["-c", &format!("strata() {{ \"$GUARD\" \"$@\"; }}\n{script}")]);
        process.env("GUARD", xtask::guard::SCRIPT).env("GUARD_PROGRAM", program());
        process.env("GUARD_SCRATCH", self.directory());
        self.output(process)
    }

    fn output(&self, mut process: Command) -> Result<String, String> {
        process.current_dir(&self.directory).stdin(Stdio::null());
        let output = process.output().map_err(|e| e.to_string())?;
        let mut out = self.filtered(&output.stdout);
        let errors = self.filtered(&output.stderr);
        if !errors.is_empty() {
            out.push_str("[stderr]\n");
            out.push_str(&errors);
        }
        match output.status.code() {
            Some(0) => {}
            Some(status) => out.extend(["[exit ", &status.to_string(), "]\n"]),
            None => out.push_str("[killed]\n"),
        }
        Ok(out)
    }

    /// Marks a missing final newline and replaces the temporary directory with `[DIR]`.
    fn filtered(&self, bytes: &[u8]) -> String {
        let mut text = String::from_utf8_lossy(bytes).into_owned();
        if !text.is_empty() && !text.ends_with('\n') {
            text.push_str("[no line end]\n");
        }
        text.replace(&*self.directory.path().to_string_lossy(), "[DIR]")
    }
}

fn program() -> std::ffi::OsString {
    std::env::var_os("STRATA_PROGRAM").unwrap_or(env!("CARGO_BIN_EXE_strata").into())
}

/// Splits a command into words, with shell quoting but no expansion.
pub(crate) fn words(command: &str) -> Result<Vec<String>, String> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote = None;
    for c in command.chars() {
        match quote {
            Some(open) if c == open => quote = None,
            None if c == '\'' || c == '"' => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            None if c.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(c),
        }
    }
    words.extend(word);
    if quote.is_some() { Err(format!("unclosed quote in `{command}`")) } else { Ok(words) }
}
