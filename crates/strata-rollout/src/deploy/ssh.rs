//! One connection to a host, and the two scripts that start the program there.
//!
//! `ssh` hands a command to the user's login shell, which may be fish or csh. So each script is one line
//! for `sh -c`, without a single quote, a backslash or an exclamation mark.

use std::fs::File;
use std::io::{self, BufReader, Read as _, Seek as _, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

use super::program::Programs;
use super::protocol::{self, Answer, Hello, MARK, Request};
use super::{DeployOptions, Failure, HOST_COMMAND};

/// Only root can write there, which matters for a program that root runs.
const DIRECTORY: &str = "/usr/local/lib/strata";

/// Many connections cannot share one terminal for questions, nor one port for forwarding. A dead connection ends after a minute.
const SETTINGS: [&str; 6] = [
    "BatchMode=yes",
    "ClearAllForwardings=yes",
    "RemoteCommand=none",
    "ConnectTimeout=20",
    "ServerAliveInterval=15",
    "ServerAliveCountMax=4",
];

const CHOOSE_SUDO: &str = r#"sudo=; [ "$(id -u)" = 0 ] || sudo="sudo -n""#;

/// The program at the other end of an `ssh`.
pub(super) struct Session {
    ssh: Ssh,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
}

/// The first line of a host.
enum Greeting {
    Hello(Hello),
    /// The shell has not found the program. This is what `uname -sm` says.
    Missing(String),
}

/// Dropping it ends the process.
struct Ssh {
    child: Child,
    /// Not a pipe, which a master connection that stays in the background could keep open.
    errors: File,
}

impl Session {
    /// Starts the program on a host, after copying it there if need be.
    pub(super) fn open(
        host: &str,
        options: &DeployOptions,
        programs: &Programs,
    ) -> Result<(Self, Hello), Failure> {
        let open = || {
            let system = match Self::start(host, options)? {
                (session, Greeting::Hello(hello)) => return Ok((session, hello)),
                (_, Greeting::Missing(system)) => system,
            };
            copy(programs.for_system(&system)?, host, options)?;
            match Self::start(host, options)? {
                (session, Greeting::Hello(hello)) => Ok((session, hello)),
                (_, Greeting::Missing(_)) => {
                    Err(format!("this user cannot run `{DIRECTORY}/strata`"))
                }
            }
        };
        open().map_err(Failure::Unreachable)
    }

    fn start(host: &str, options: &DeployOptions) -> Result<(Self, Greeting), String> {
        let version = &options.version;
        let script = [
            CHOOSE_SUDO,
            &format!("for program in $(command -v strata) {DIRECTORY}/strata"),
            &format!(r#"do [ "$($program --version 2>/dev/null)" = "{version}" ] && exec $sudo $program {HOST_COMMAND}"#),
            "done",
            &format!(r#"echo "{MARK}$(uname -sm)""#),
        ]
        .join("; ");
        let mut ssh = Ssh::start(host, options, &script, Stdio::piped(), Stdio::piped())?;
        let input = ssh.child.stdin.take().expect("it is piped");
        let output = BufReader::new(ssh.child.stdout.take().expect("it is piped"));
        let mut session = Self { ssh, input, output };
        let line = session.next_line()?;
        let missing = |_| Greeting::Missing(String::from_utf8_lossy(&line).trim().to_owned());
        Ok((session, serde_json::from_slice(&line).map_or_else(missing, Greeting::Hello)))
    }

    pub(super) fn send(&mut self, request: &Request, bundle: &[u8]) -> Result<(), String> {
        let sent =
            protocol::write(&mut self.input, request).and_then(|()| self.input.write_all(bundle));
        sent.map_err(|_| self.ssh.last_words())
    }

    pub(super) fn receive(&mut self) -> Result<Answer, String> {
        serde_json::from_slice(&self.next_line()?).map_err(|_| "the answer is not valid".to_owned())
    }

    fn next_line(&mut self) -> Result<Vec<u8>, String> {
        match protocol::read(&mut self.output) {
            Ok(Some(line)) => Ok(line),
            Ok(None) => Err(self.ssh.last_words()),
            Err(error) => Err(error.to_string()),
        }
    }
}

/// The program gets its name only if it has arrived whole, and runs.
fn copy(program: &Path, host: &str, options: &DeployOptions) -> Result<(), String> {
    let cannot_read = |error| format!("cannot read `{}`: {error}", program.display());
    let file = File::open(program).map_err(cannot_read)?;
    let size = file.metadata().map_err(cannot_read)?.len();
    let version = &options.version;
    let complaint =
        format!("it does not run there as {version}, so pass the static program with --program");
    let steps = [
        &format!("$sudo mkdir -p {DIRECTORY}"),
        &format!("$sudo chmod 755 {DIRECTORY}"),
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
    let mut ssh = Ssh::start(host, options, &script, file.into(), Stdio::null())?;
    if ssh.child.wait().is_ok_and(|status| status.success()) {
        return Ok(());
    }
    Err(format!("cannot copy the program: {}", ssh.last_words()))
}

impl Ssh {
    fn start(
        host: &str,
        options: &DeployOptions,
        script: &str,
        input: Stdio,
        output: Stdio,
    ) -> Result<Self, String> {
        let (program, own_options) =
            options.ssh.split_first().ok_or("the command for `ssh` is empty")?;
        let start = || {
            let errors = tempfile::tempfile()?;
            let mut command = Command::new(program);
            // For each setting, the first value wins.
            command
                .args(own_options)
                .arg("-T")
                .args(SETTINGS.iter().flat_map(|setting| ["-o", setting]));
            command.args(["--", host, &format!("exec sh -c '{script}'")]);
            io::Result::Ok(Self {
                child: command.stdin(input).stdout(output).stderr(errors.try_clone()?).spawn()?,
                errors,
            })
        };
        start().map_err(|error| format!("cannot run `{program}`: {error}"))
    }

    /// Waits for the end, and says what `ssh`, `sudo` or the shell has complained of.
    fn last_words(&mut self) -> String {
        const SHOWN_BYTES: u64 = 2000;
        const SHOWN_LINES: usize = 2;
        let status = self.child.wait();
        let mut bytes = Vec::new();
        let length = self.errors.stream_position().unwrap_or(0);
        // Without its words, the status must do.
        let _ = self.errors.seek(io::SeekFrom::Start(length.saturating_sub(SHOWN_BYTES)));
        let _ = (&self.errors).take(SHOWN_BYTES).read_to_end(&mut bytes);
        let text = String::from_utf8_lossy(&bytes);
        let lines: Vec<_> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
        match (&lines[lines.len().saturating_sub(SHOWN_LINES)..], status) {
            ([], Ok(status)) => format!("the connection has ended ({status})"),
            ([], Err(error)) => format!("the connection has ended: {error}"),
            (last, _) => last.join("; "),
        }
    }
}

impl Drop for Ssh {
    fn drop(&mut self) {
        // It has usually ended already. A run on the host goes on without it.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
