//! Finds programs, and explains why one cannot start.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use rustix::process::geteuid;

use super::{FileKind, Files, Host};
use crate::problem::{Problem, Result};
use crate::schema::command::Command;

/// The search path of `ccm` (vector `exec/environment-inherited`).
pub(super) const PATH: &str = "/usr/bin:/bin:/usr/sbin:/sbin:/usr/local/bin:/usr/local/sbin";

/// Linux reads this much to find an interpreter (`execve(2)`, "Interpreter scripts").
const SCRIPT_HEAD_BYTES: u64 = 256;

impl Host {
    /// Whether a program for [`Command::system`] is installed.
    pub(crate) fn has_program(&self, name: &str) -> bool {
        find(&self.files, name, &self.search_path(&Command::system(name)), Path::new("/")).is_some()
    }

    /// Finds a command's program. Fails if the command cannot start.
    pub(crate) fn locate(&self, command: &Command) -> Result<PathBuf> {
        if self.is_image() && !geteuid().is_root() {
            return Err(Problem::needs_root("run programs in `--root`"));
        }
        if command.login.is_some() && !self.is_image() {
            self.setpriv()?;
        }
        let directory = self.files.target(command.working_directory())?;
        if !directory.is_directory() {
            return Err(directory.is_not("a directory").help("create it first, or change `cwd`"));
        }
        let (name, path) = (command.name(), self.search_path(command));
        if let Some(program) = find(&self.files, command.program(), &path, &directory.path) {
            return self.require_interpreter(command, &program).map(|()| program);
        }
        let candidates = candidates(command.program(), &path, &directory.path);
        if candidates.iter().any(|path| file_mode(&self.files, path).is_some()) {
            return Err(Problem::new(format!("`{name}` is not executable"))
                .help("give it a mode such as \"0755\""));
        }
        Err(Problem::new(format!("cannot find an executable program `{name}`")).help(match command
            .written
        {
            Some(_) if command.program().contains('/') => "install it first, or check the path",
            Some(_) => "install it first, or give its full path",
            None => "install it, or add its directory to `PATH`",
        }))
    }

    /// Finds the program that starts a command as another user.
    pub(super) fn setpriv(&self) -> Result<PathBuf> {
        // The applet of BusyBox has the same name, but cannot change the user.
        let is_applet =
            |path: &PathBuf| self.files.target(path).is_ok_and(|it| it.path.ends_with("busybox"));
        let found = find(&self.files, "setpriv", &extended_path(), Path::new("/"));
        found.filter(|path| !is_applet(path)).ok_or_else(|| {
            Problem::new("`user` needs the program `setpriv`")
                .help("install the package `util-linux`, or `setpriv` on Alpine")
        })
    }

    /// The kernel reports a missing interpreter as a missing script (`execve(2)`, "Errors").
    fn require_interpreter(&self, command: &Command, program: &Path) -> Result<()> {
        // A program does not have to be readable.
        let start = self.files.read_start(&self.files.target(program)?, SCRIPT_HEAD_BYTES);
        let Some(start) = start.ok().filter(|start| !start.contains(&0)) else { return Ok(()) };
        let (start, name) = (String::from_utf8_lossy(&start), command.name());
        let Some(line) = start.strip_prefix("#!") else {
            return Err(Problem::new(format!("the script `{name}` has no `#!` line"))
                .help("start it with one, such as `#!/bin/sh`"));
        };
        let interpreter = line.trim_start().split([' ', '\t', '\n']).next().unwrap_or_default();
        if file_mode(&self.files, &command.working_directory().join(interpreter)).is_none() {
            return Err(Problem::new(format!("the interpreter of `{name}` does not exist"))
                .help("install it first, or check the `#!` line and its line ending"));
        }
        Ok(())
    }

    fn search_path(&self, command: &Command) -> OsString {
        match command.environment.iter().rfind(|(name, _)| name == "PATH") {
            Some((_, path)) => path.into(),
            None if command.written.is_some() => PATH.into(),
            None if self.is_image() => extended_path(),
            None => env::var_os("PATH").unwrap_or_else(|| PATH.into()),
        }
    }
}

/// Finds a program of the running system, even if the run works on an image.
pub(super) fn own_program(name: &str) -> Option<PathBuf> {
    find(&Files::new("/".into()), name, &extended_path(), Path::new("/"))
}

pub(super) fn extended_path() -> OsString {
    let inherited = env::var_os("PATH").filter(|path| !path.is_empty());
    inherited.map_or_else(|| PATH.into(), |path| [path, PATH.into()].join(":".as_ref()))
}

fn find(files: &Files, program: &str, path: &OsString, directory: &Path) -> Option<PathBuf> {
    let is_program = |path: &PathBuf| file_mode(files, path).is_some_and(|mode| mode & 0o111 != 0);
    candidates(program, path, directory).into_iter().find(is_program)
}

fn candidates(program: &str, path: &OsString, directory: &Path) -> Vec<PathBuf> {
    if program.contains('/') {
        return vec![directory.join(program)];
    }
    env::split_paths(path).map(|entry| directory.join(entry).join(program)).collect()
}

fn file_mode(files: &Files, path: &Path) -> Option<u32> {
    let metadata = files.target(path).ok()?.metadata?;
    (metadata.kind == FileKind::File).then_some(metadata.attributes.mode)
}
