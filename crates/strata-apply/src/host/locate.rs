//! Finds programs, and explains why one cannot start.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use rustix::process::geteuid;

use super::{Command, FileKind, Files, Host};
use crate::change::{Problem, Result};

/// The search path of `ccm` (vector `exec/environment-inherited`).
pub(super) const PATH: &str = "/usr/bin:/bin:/usr/sbin:/sbin:/usr/local/bin:/usr/local/sbin";

impl Host {
    /// Whether a program for [`Command::system`] is installed.
    pub(crate) fn has_program(&self, name: &str) -> bool {
        find(&self.files, name, &self.search_path(&Command::system(name)), Path::new("/")).is_some()
    }

    /// Finds a command's program. Fails if the command cannot start.
    pub(crate) fn locate(&self, command: &Command) -> Result<PathBuf> {
        if self.is_image() && !geteuid().is_root() {
            let problem = Problem::certain("only root can run programs in `--root`");
            return Err(problem.help("run Strata as root"));
        }
        let directory = self.files.target(command.working_directory())?;
        if !directory.is_directory() {
            return Err(directory.is_not("a directory").help("create it first, or change `cwd`"));
        }
        let found =
            find(&self.files, command.program(), &self.search_path(command), &directory.path);
        found.ok_or_else(|| {
            Problem::new(format!("cannot find an executable program `{}`", command.name())).help(
                match command.written {
                    Some(_) => "install it first, or give its full path",
                    None => "install it, or add its directory to `PATH`",
                },
            )
        })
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
    let is_program = |path: &PathBuf| {
        let metadata = files.target(path).ok().and_then(|entry| entry.metadata);
        metadata.is_some_and(|m| m.kind == FileKind::File && m.attributes.mode & 0o111 != 0)
    };
    if program.contains('/') {
        return Some(directory.join(program)).filter(is_program);
    }
    env::split_paths(path).map(|entry| directory.join(entry).join(program)).find(is_program)
}
