//! Scratch hosts. Tests start `strata` only through [`Host::command`], which keeps it off this machine.
//!
//! Paths are absolute, as the host sees them. Strata runs in `/m`, where the file `source` is.

mod isolation;
mod run;
mod system;
mod tests;

use std::collections::BTreeMap;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Component, Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use strata_testing::require;
use tempfile::TempDir;

pub(crate) use run::Run;

const STRATA: &str = env!("CARGO_BIN_EXE_strata");
const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

#[derive(Clone)]
pub(crate) struct Host {
    scratch: Arc<TempDir>,
    kind: Kind,
    user: Option<u32>,
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Folder,
    System,
    Image,
}

impl Host {
    /// A folder without programs, which Strata gets as `--root`. It works for any user.
    pub(crate) fn folder() -> Self {
        let host = Self::empty(Kind::Folder);
        host.add_accounts();
        host.sh("mkdir -p m srv/t");
        host
    }

    /// The same system, but Strata runs outside and gets it as `--root`.
    pub(crate) fn image(&self) -> Self {
        assert!(self.kind != Kind::Folder, "a folder is an image already");
        Self { kind: Kind::Image, ..self.clone() }
    }

    /// The same host, but programs run with this user and group id.
    pub(crate) fn as_user(&self, id: u32) -> Self {
        Self { user: Some(id), ..self.clone() }
    }

    /// Returns where a path of the host is on disk.
    pub(crate) fn path(&self, path: &str) -> PathBuf {
        let parts = Path::new(path.trim_start_matches('/')).components();
        assert!(parts.clone().all(|part| part != Component::ParentDir), "`{path}` has `..`");
        parts.fold(self.scratch.path().join("root"), |path, part| path.join(part))
    }

    /// Writes a file and creates its parents.
    pub(crate) fn write(&self, path: &str, content: impl AsRef<[u8]>) {
        let file = self.path(path);
        // From out here, an absolute link leads to the machine.
        let existing = file.ancestors().find(|path| path.symlink_metadata().is_ok()).unwrap();
        let is_inside = existing.canonicalize().is_ok_and(|real| real.starts_with(self.path("/")));
        assert!(is_inside, "a link in `{path}` leaves the host");
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, content).unwrap();
    }

    /// Writes an executable shell script.
    pub(crate) fn script(&self, path: &str, body: &str) {
        self.write(path, format!("#!/bin/sh\n{body}\n"));
        fs::set_permissions(self.path(path), fs::Permissions::from_mode(0o755)).unwrap();
    }

    #[track_caller]
    pub(crate) fn read(&self, path: &str) -> String {
        fs::read_to_string(self.path(path)).expect(path)
    }

    pub(crate) fn exists(&self, path: &str) -> bool {
        self.path(path).symlink_metadata().is_ok()
    }

    /// Returns the mode, owner and group, such as `0644 0:0`.
    #[track_caller]
    pub(crate) fn stat(&self, path: &str) -> String {
        let metadata = self.path(path).symlink_metadata().expect(path);
        format!("{:04o} {}:{}", metadata.mode() & 0o7777, metadata.uid(), metadata.gid())
    }

    /// Describes everything below a directory, by path: [`Self::stat`], then the content.
    pub(crate) fn snapshot(&self, directory: &str) -> BTreeMap<String, String> {
        let mut found = BTreeMap::new();
        for entry in fs::read_dir(self.path(directory)).expect(directory).map(Result::unwrap) {
            let path = Path::new(directory).join(entry.file_name()).display().to_string();
            let kind = entry.file_type().unwrap();
            let content = if kind.is_dir() {
                found.extend(self.snapshot(&path));
                "(directory)".to_owned()
            } else if kind.is_symlink() {
                format!("-> {}", entry.path().read_link().unwrap().display())
            } else if kind.is_file() {
                String::from_utf8_lossy(&fs::read(entry.path()).unwrap()).into_owned()
            } else {
                "(special)".to_owned()
            };
            found.insert(path.clone(), format!("{} {content}", self.stat(&path)));
        }
        found
    }

    /// Describes the state directory without the records of runs and of resources, which differ each time.
    pub(crate) fn state(&self) -> BTreeMap<String, String> {
        let mut all = self.snapshot("/var/lib/strata");
        all.retain(|path, _| {
            !path.starts_with("/var/lib/strata/runs")
                && !path.starts_with("/var/lib/strata/managed")
        });
        all
    }

    /// Runs a shell line that must succeed, and returns its output.
    #[track_caller]
    pub(crate) fn sh(&self, line: &str) -> String {
        self.try_sh(line).exits(0).stdout
    }

    /// Runs a shell line in the host's `/`. A folder is not a chroot, so use relative paths there.
    pub(crate) fn try_sh(&self, line: &str) -> Run {
        Run::of(self.launcher(self.kind != Kind::Folder, "/").args(["sh", "-ec", line]))
    }

    /// Compiles a configuration to `source`. Its assets are in `/m`.
    #[track_caller]
    pub(crate) fn hcl(&self, text: &str) {
        self.write("/m/main.hcl", text);
        if !self.exists("/m/facts.json") {
            self.write("/m/facts.json", "{}");
        }
        // Many tests are about the bundles that a run refuses.
        let compile =
            ["compile", ".", "--facts", "facts.json", "--out", "compiled", "--skip-unknown"];
        self.strata(&compile).exits(0);
        fs::rename(self.path("/m/compiled"), self.path("/m/source")).unwrap();
    }

    /// Writes a manifest to `source`.
    pub(crate) fn manifest(&self, text: &str) {
        self.write("/m/source", text);
    }

    pub(crate) fn plan(&self) -> Run {
        self.strata(&["plan", "source", "--format", "json"])
    }

    pub(crate) fn apply(&self) -> Run {
        self.strata(&["apply", "source", "--format", "json"])
    }

    pub(crate) fn strata(&self, arguments: &[&str]) -> Run {
        Run::of(&mut self.command(arguments))
    }

    /// Prepares `strata` with piped output. The subcommand comes first.
    pub(crate) fn command(&self, arguments: &[&str]) -> Command {
        let subcommand = arguments.first().filter(|word| !word.starts_with('-'));
        let subcommand = *subcommand.expect("the subcommand must come first");
        let mut command = self.launcher(self.kind == Kind::System, "/m");
        command.args([if self.kind == Kind::System { "strata" } else { STRATA }, subcommand]);
        if self.kind != Kind::System && matches!(subcommand, "plan" | "apply" | "agent" | "status")
        {
            let has_root = arguments.iter().any(|word| word.starts_with("--root"));
            assert!(!has_root, "the harness chooses `--root`");
            command.arg("--root").arg(self.path("/"));
        }
        command.args(&arguments[1..]);
        command
    }

    /// Runs `strata` under this machine's `strace`, and also returns the trace.
    pub(crate) fn traced(&self, options: &[&str], arguments: &[&str]) -> (Run, String) {
        let (strata, log) = (self.command(arguments), self.scratch.path().join("trace"));
        let mut strace = strata_testing::command("strace");
        strace.args(["-qq", "--signal=none", "-o"]).arg(&log).args(options);
        strace.arg(strata.get_program()).args(strata.get_args()).current_dir(self.path("/m"));
        strace.env_clear().envs(strata.get_envs().filter_map(|(name, value)| Some((name, value?))));
        (Run::of(&mut strace), fs::read_to_string(log).unwrap())
    }

    /// Prepares a command that replaces itself with its arguments, so signals reach that program.
    fn launcher(&self, is_inside: bool, directory: &str) -> Command {
        let mut command;
        if is_inside {
            isolation::verify();
            command = strata_testing::command("/usr/bin/unshare");
            command.arg("--root").arg(self.path("/")).args(["--wd", directory]);
            // The machine's paths mean nothing in there, and the namespace ends its processes.
            command.env_clear().env("HOME", if self.user.is_some() { "/srv" } else { "/root" });
        } else {
            command = strata_testing::command("/usr/bin/env");
            command.current_dir(self.path(directory));
            command.env("HOME", self.scratch.path());
        }
        if let Some(id) = self.user.map(|id| id.to_string()) {
            command.args(["setpriv", "--reuid", &id, "--regid", &id, "--clear-groups"]);
        }
        command.env("PATH", PATH);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    }

    fn empty(kind: Kind) -> Self {
        strata_testing::reset_umask();
        let mut scratch = TempDir::new_in(env::temp_dir().canonicalize().unwrap()).unwrap();
        // A system vanishes with its namespaces.
        scratch.disable_cleanup(kind != Kind::Folder);
        fs::create_dir(scratch.path().join("root")).unwrap();
        Self { scratch: Arc::new(scratch), kind, user: None }
    }

    fn add_accounts(&self) {
        self.write("/etc/passwd", "root:x:0:0::/root:/bin/sh\napp:x:1000:1000::/srv:/bin/sh\n");
        self.write("/etc/group", "root:x:0:\napp:x:1000:\n");
    }
}

/// Whether the tests run as root. The test is skipped if not.
pub(crate) fn is_root() -> bool {
    require(fs::metadata("/proc/self").unwrap().uid() == 0, "it needs root")
}

#[track_caller]
pub(crate) fn wait_until(mut condition: impl FnMut() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < Duration::from_secs(100), "the condition never became true");
        thread::sleep(Duration::from_millis(2));
    }
}
