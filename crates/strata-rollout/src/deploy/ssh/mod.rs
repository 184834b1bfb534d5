//! One connection to a host, and the two scripts that start the program there.
//!
//! `ssh` hands a command to the user's login shell, which may be fish or csh. So each script is one line
//! for `sh -c`, without a single quote, a backslash or an exclamation mark.

mod login;

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufReader, Read as _, Seek as _, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};

use super::cipher::{self, ConnectionKey};
use super::program::Programs;
use super::protocol::{self, Answer, Hello, MARK, Request};
use super::{DeployOptions, HOST_COMMAND, SudoPassword};
use login::{Cause, SshFailure, with_retries};

/// Only root can write there, which matters for a program that root runs.
const DIRECTORY: &str = "/usr/local/lib/strata";

/// Many connections cannot share one terminal for questions, nor one port for forwarding. A dead connection ends after a minute.
const SETTINGS: [&str; 5] = [
    "BatchMode=yes",
    "ClearAllForwardings=yes",
    "RemoteCommand=none",
    "ServerAliveInterval=15",
    "ServerAliveCountMax=4",
];

/// A host is not trusted with all of this machine's disk.
const MAX_ERROR_BYTES: u64 = 1 << 20;

/// The seconds to connect, if the user has set none. After them, `ssh` fails.
const DEFAULT_TIMEOUT: &str = "ConnectTimeout=20";

const CHOOSE_SUDO: &str = r#"sudo=; [ "$(id -u)" = 0 ] || sudo="sudo -n""#;

/// How to reach a host.
pub(super) struct Route<'r> {
    pub host: &'r str,
    pub options: &'r DeployOptions,
    pub sharing: Sharing,
    /// Whether the user has set `ConnectTimeout` for the host.
    pub has_timeout: bool,
    /// Whether the previous try of this login was dropped.
    pub is_retry: bool,
}

/// Whether a session may use a master connection (`ControlMaster` in `ssh_config(5)`), which skips the login.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sharing {
    AsConfigured,
    Never,
}

/// The program at the other end of an `ssh`.
pub(super) struct Session {
    ssh: Ssh,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    key: ConnectionKey,
    host_key: String,
    unread: VecDeque<Answer>,
}

/// The result of starting the program.
enum Greeting {
    Hello(Box<(Session, Hello)>),
    /// The shell has not found the program. This is what `uname -sm` says.
    Missing(String),
    /// An earlier build with the same version has answered.
    EarlierBuild,
}

/// Dropping it ends the process.
struct Ssh {
    child: Child,
    /// Not a pipe, which a master connection that stays in the background could keep open.
    errors: File,
}

impl Route<'_> {
    /// Asks `ssh` whether the user has set a timeout, which one on the command line would replace.
    ///
    /// `-G` connects nowhere. If it fails, the connection reports why.
    pub(super) fn finds_timeout(&self) -> bool {
        let Ok(mut command) = self.command() else { return false };
        // A wrapper may expect a host and a command, as in every other call.
        command.args(["-G", "-o", "RemoteCommand=none", "--", self.host, "true"]);
        let Ok(output) = command.stderr(Stdio::null()).output() else { return false };
        let settings = String::from_utf8_lossy(&output.stdout);
        let timeout = settings.lines().find_map(|line| line.strip_prefix("connecttimeout "));
        timeout.is_some_and(|value| value != "none")
    }

    fn command(&self) -> Result<Command, String> {
        let (program, own_options) =
            self.options.ssh.split_first().ok_or("the command for `ssh` is empty")?;
        let mut command = Command::new(program);
        command.args(own_options);
        Ok(command)
    }
}

impl Session {
    /// Starts the program on a host, after copying it there if need be.
    pub(super) fn open(route: &Route<'_>, programs: &Programs) -> Result<(Self, Hello), String> {
        Self::greet(route, programs).map_err(|why| {
            // All failures of `sudo` have the same status, and its words depend on the locale.
            if route.options.sudo_password.is_none() && why.contains("sudo:") {
                return format!(
                    "{why}\nhelp: if `sudo` needs a password, pass `--ask-sudo-password`"
                );
            }
            why
        })
    }

    fn greet(route: &Route<'_>, programs: &Programs) -> Result<(Self, Hello), String> {
        let own_copy = format!("{DIRECTORY}/strata");
        let start = |candidates: &str| with_retries(route, |route| Self::start(route, candidates));
        let mut greeting = start(&format!("$(command -v strata) {own_copy}"))?;
        // Pass over an earlier build on the `PATH`, and then over an earlier copy.
        for candidates in [&own_copy, ""] {
            if matches!(greeting, Greeting::EarlierBuild) {
                greeting = start(candidates)?;
            }
        }
        if let Greeting::Missing(system) = &greeting {
            let program = programs.for_system(system)?;
            with_retries(route, |route| copy(program, route))
                .map_err(|why| format!("cannot copy the program: {why}"))?;
            greeting = start(&own_copy)?;
        }
        match greeting {
            Greeting::Hello(opened) => Ok(*opened),
            Greeting::Missing(_) => Err(format!("this user cannot run `{own_copy}`")),
            Greeting::EarlierBuild => {
                Err("the host runs an earlier build; pass this one with `--program`".to_owned())
            }
        }
    }

    fn start(route: &Route<'_>, candidates: &str) -> Result<Greeting, SshFailure> {
        let version = &route.options.version;
        let (choose_sudo, errors) = match route.options.sudo_password {
            Some(_) => (SudoPassword::choose_sudo(), " 2>&1"),
            None => (CHOOSE_SUDO.to_owned(), ""),
        };
        let script = [
            &choose_sudo,
            &format!("for program in {candidates}"),
            &format!(r#"do [ "$($program --version 2>/dev/null)" = "{version}" ] && exec $sudo $program {HOST_COMMAND}{errors}"#),
            "done",
            &format!(r#"echo "{MARK}$(uname -sm)""#),
        ]
        .join("; ");
        let mut ssh = Ssh::start(route, &script, Stdio::piped(), Stdio::piped())?;
        let (mut input, mut output) = ssh.pipes();
        let line = ssh.first_answer(route, &mut input, &mut output)?;
        let Ok(mut hello) = serde_json::from_slice::<Hello>(&line) else {
            return Ok(Greeting::Missing(String::from_utf8_lossy(&line).trim().to_owned()));
        };
        let Some(host_key) = hello.key.take().filter(|_| hello.knows_projects) else {
            return Ok(Greeting::EarlierBuild);
        };
        let key = ConnectionKey::new();
        let request = Request::Encrypt(key.public());
        let mut session = Self { ssh, input, output, key, host_key, unread: VecDeque::new() };
        session.send(&request, &[])?;
        Ok(Greeting::Hello(Box::new((session, hello))))
    }

    pub(super) fn encrypt(&self, bundle: &[u8]) -> Result<Vec<u8>, String> {
        cipher::encrypt(&self.host_key, bundle)
            .map_err(|error| format!("cannot encrypt the bundle: {error}"))
    }

    pub(super) fn send(&mut self, request: &Request, bundle: &[u8]) -> Result<(), String> {
        let sent =
            protocol::write(&mut self.input, request).and_then(|()| self.input.write_all(bundle));
        sent.map_err(|_| self.ssh.failure().message)
    }

    pub(super) fn receive(&mut self) -> Result<Answer, String> {
        loop {
            if let Some(answer) = self.unread.pop_front() {
                return Ok(answer);
            }
            let answers = protocol::read_answers(&mut self.output, &self.key);
            self.unread = self.ssh.received(answers).map_err(|failure| failure.message)?.into();
        }
    }
}

/// The program gets its name only if it has arrived whole, and runs.
fn copy(program: &Path, route: &Route<'_>) -> Result<(), SshFailure> {
    let cannot_read = |error| format!("cannot read `{}`: {error}", program.display());
    let file = File::open(program).map_err(cannot_read)?;
    let size = file.metadata().map_err(cannot_read)?.len();
    let version = &route.options.version;
    let complaint =
        format!("it does not run there as {version}, so pass the static program with --program");
    let steps = [
        // With `log_input`, sudo reads its input even if the command does not.
        &format!("$sudo mkdir -p {DIRECTORY} </dev/null"),
        &format!("$sudo chmod 755 {DIRECTORY} </dev/null"),
        "$sudo tee $new >/dev/null",
        "$sudo chmod 755 $new",
        &format!("[ $(wc -c <$new) = {size} ]"),
        &format!(
            r#"{{ [ "$($new --version)" = "{version}" ] || {{ echo "{complaint}" >&2; false; }}; }}"#
        ),
        &format!("exec $sudo mv -f $new {DIRECTORY}/strata"),
    ];
    let script = format!(
        "{CHOOSE_SUDO}; umask 022; new={DIRECTORY}/.new-$$; {}; $sudo rm -f $new 2>/dev/null; exit 1",
        steps.join(" && ")
    );
    let mut ssh = match route.options.sudo_password {
        Some(_) => feed_to_root(route, &script, file)?,
        None => Ssh::start(route, &script, file.into(), Stdio::null())?,
    };
    if ssh.child.wait().is_ok_and(|status| status.success()) {
        return Ok(());
    }
    Err(ssh.failure())
}

/// Runs a script of one line as root, with a file as its input. So `sudo` asks only once.
fn feed_to_root(route: &Route<'_>, script: &str, mut file: File) -> Result<Ssh, SshFailure> {
    let shell = format!(
        r#"{}; exec $sudo sh -c "echo {MARK}root; exec sh" 2>&1"#,
        SudoPassword::choose_sudo()
    );
    let mut ssh = Ssh::start(route, &shell, Stdio::piped(), Stdio::piped())?;
    let (mut input, mut output) = ssh.pipes();
    ssh.first_answer(route, &mut input, &mut output)?;
    // A shell reads ahead, so the file waits until the script runs.
    writeln!(input, "echo {MARK}ready; {script}").map_err(|error| error.to_string())?;
    ssh.received(protocol::read(&mut output))?;
    // The script checks the size, and says why it has stopped reading.
    let _ = io::copy(&mut file, &mut input);
    drop(input);
    io::copy(&mut output.take(MAX_ERROR_BYTES), &mut ssh.errors)
        .map_err(|error| error.to_string())?;
    Ok(ssh)
}

impl Ssh {
    fn start(route: &Route<'_>, script: &str, input: Stdio, output: Stdio) -> Result<Self, String> {
        let mut command = route.command()?;
        // For each setting, the first value wins.
        command.arg("-T").args(SETTINGS.iter().flat_map(|setting| ["-o", setting]));
        if !route.has_timeout {
            command.args(["-o", DEFAULT_TIMEOUT]);
        }
        // A retry must hear why it fails. With `ControlPersist`, `ssh` discards the messages about a jump host.
        if route.is_retry {
            command.args(["-o", "LogLevel=INFO"]);
        }
        if route.sharing == Sharing::Never || route.is_retry {
            // Unlike `-o ControlPath`, this also replaces a path in the user's options.
            command.args(["-S", "none"]);
        }
        command.args(["--", route.host, &format!("exec sh -c '{script}'")]);
        let start = || {
            let errors = tempfile::tempfile()?;
            io::Result::Ok(Self {
                child: command.stdin(input).stdout(output).stderr(errors.try_clone()?).spawn()?,
                errors,
            })
        };
        start().map_err(|error| format!("cannot run `{}`: {error}", route.options.ssh[0]))
    }

    fn pipes(&mut self) -> (ChildStdin, BufReader<ChildStdout>) {
        let input = self.child.stdin.take().expect("it is piped");
        (input, BufReader::new(self.child.stdout.take().expect("it is piped")))
    }

    fn first_answer(
        &mut self,
        route: &Route<'_>,
        input: &mut ChildStdin,
        output: &mut BufReader<ChildStdout>,
    ) -> Result<Vec<u8>, SshFailure> {
        let read = match &route.options.sudo_password {
            Some(password) => password.log_in(output, input, &mut self.errors),
            None => protocol::read(output),
        };
        self.received(read)
    }

    /// Turns the end of the stream into an error.
    fn received<T>(&mut self, read: io::Result<Option<T>>) -> Result<T, SshFailure> {
        read.map_err(|error| error.to_string())?.ok_or_else(|| self.failure())
    }

    /// Waits for the end, and says what `ssh`, `sudo` or the shell has complained of.
    fn failure(&mut self) -> SshFailure {
        const SHOWN_BYTES: u64 = 2000;
        const SHOWN_LINES: usize = 2;
        let status = self.child.wait();
        let mut bytes = Vec::new();
        let length = self.errors.stream_position().unwrap_or(0);
        // Without its words, the status must do.
        let _ = self.errors.seek(io::SeekFrom::Start(length.saturating_sub(SHOWN_BYTES)));
        let _ = (&self.errors).take(SHOWN_BYTES).read_to_end(&mut bytes);
        let text = String::from_utf8_lossy(&bytes);
        let cause = Cause::of(status.as_ref().ok().and_then(ExitStatus::code), &text);
        let mut lines: Vec<_> =
            text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
        login::remove_consequences(&mut lines);
        let message = match (&lines[lines.len().saturating_sub(SHOWN_LINES)..], status) {
            ([], Ok(status)) => format!("the connection has ended ({status})"),
            ([], Err(error)) => format!("the connection has ended: {error}"),
            (last, _) => last.join("; "),
        };
        SshFailure { cause, message }
    }
}

impl Drop for Ssh {
    fn drop(&mut self) {
        // It has usually ended already. A run on the host goes on without it.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
