//! A server that `lookup --open` leaves behind. It is the same command, run again with a variable set.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::net::SocketAddr;
use std::process::Command;
use std::time::Duration;
use std::{env, thread};

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_server::Access;
use strata_workspace::Options;

use super::Server;
use super::access::DEFAULT_ADDRESS;
use crate::browser::detached;
use crate::report::{Failure, Report, Status};

const VARIABLE: &str = "STRATA_SERVE_IN_BACKGROUND";

/// The server ends after this time without a request.
const IDLE_MINUTES: u64 = 15;

enum Outcome {
    /// With its process id.
    Serving(SocketAddr, u32),
    /// With its exit code and its messages.
    Ended(Option<i32>, Vec<u8>),
}

pub(crate) fn is_server() -> bool {
    env::var_os(VARIABLE).is_some()
}

/// Serves on any loopback port until it is idle. It prints only its socket address.
pub(crate) fn run(options: Options, report: &Report) -> Result<Status, Failure> {
    let addresses = [DEFAULT_ADDRESS, SocketAddr::new(DEFAULT_ADDRESS.ip(), 0)];
    let server = match Server::start(options, &addresses, Access::loopback(), report) {
        Ok(server) => server,
        Err(status) => return Ok(status),
    };
    writeln!(io::stdout(), "{}", server.address)?;
    Ok(server.follow(Duration::from_secs(60 * IDLE_MINUTES)))
}

/// Starts the server, and says so. If it cannot start, this shows why.
pub(crate) fn start(report: &Report) -> Result<SocketAddr, Status> {
    let show = |message: Diagnostic| report.show(&message.into(), &SourceMap::default());
    match spawn() {
        Ok(Outcome::Serving(address, id)) => {
            let note =
                Diagnostic::info("serve-ready", format!("started the explorer as process {id}"));
            show(note.note(format!("it ends after {IDLE_MINUTES} minutes without an open page")));
            Ok(address)
        }
        Ok(Outcome::Ended(code, messages)) => {
            // Nothing can be done if standard error is gone.
            let _ = io::stderr().write_all(&messages);
            Err(if code == Some(2) { Status::Invalid } else { Status::Operational })
        }
        Err(error) => {
            let message = format!("cannot start the explorer: {error}");
            show(Diagnostic::error("serve-open", message).hint("run `strata serve` first"));
            Err(Status::Operational)
        }
    }
}

/// The server gets pipes of its own, so that it does not keep a caller waiting for the end of ours.
fn spawn() -> io::Result<Outcome> {
    let ((mut errors, error_end), (output, output_end)) = (io::pipe()?, io::pipe()?);
    let mut child = detached(Command::new(env::current_exe()?))
        .args(env::args_os().skip(1))
        .env(VARIABLE, "1")
        .stdout(output_end)
        .stderr(error_end)
        .spawn()?;
    let messages = thread::spawn(move || {
        let mut text = Vec::new();
        errors.read_to_end(&mut text).map(|_| text)
    });
    let mut line = String::new();
    BufReader::new(output).read_line(&mut line)?;
    Ok(match line.trim_end().parse() {
        Ok(address) => Outcome::Serving(address, child.id()),
        Err(_) => {
            Outcome::Ended(child.wait()?.code(), messages.join().expect("reading does not panic")?)
        }
    })
}
