//! A server that `lookup --open` leaves behind. It is the same command, run again with a variable set.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::net::SocketAddr;
use std::process::Command;
use std::time::Duration;
use std::{env, thread};

use strata_diagnostics::Diagnostic;
use strata_repository::Settings;
use strata_server::Access;
use strata_workspace::Options;

use super::Server;
use super::access::DEFAULT_ADDRESS;
use super::registry::{Record, random_word};
use crate::browser::detached;
use crate::report::{Failure, Report, Status};

const VARIABLE: &str = "STRATA_SERVE_IN_BACKGROUND";

/// The server ends after this time without a request.
const IDLE_MINUTES: u64 = 15;

/// How the start of a server went.
enum Launch {
    Serving { record: Record, process_id: u32 },
    Ended { exit_code: Option<i32>, messages: Vec<u8> },
}

pub(crate) fn is_server() -> bool {
    env::var_os(VARIABLE).is_some()
}

/// Serves on any loopback port until it is idle, and only to those who have its token.
///
/// It prints only its record, into a pipe to the process that started it. So the token is in no list
/// of arguments, which all users could read.
pub(crate) fn run(site: &Settings, options: &Options, report: &Report) -> Result<Status, Failure> {
    let token = random_word().map_err(|error| cannot_start(&error, report))?;
    let access = Access::loopback().with_path_token(&token);
    let addresses = [DEFAULT_ADDRESS, SocketAddr::new(DEFAULT_ADDRESS.ip(), 0)];
    let server = Server::start(site, options, &addresses, access, Some(token), report)?;
    writeln!(io::stdout(), "{}", server.record.line())?;
    Ok(server.follow(Duration::from_secs(60 * IDLE_MINUTES)))
}

/// Starts the server, and says so. If it cannot start, this shows why.
pub(crate) fn start(report: &Report) -> Result<Record, Status> {
    match spawn() {
        Ok(Launch::Serving { record, process_id }) => {
            let message = format!("started the explorer as process {process_id}");
            let note = Diagnostic::info("serve-ready", message)
                .note(format!("it ends after {IDLE_MINUTES} minutes without an open page"));
            report.show_plain(note);
            Ok(record)
        }
        Ok(Launch::Ended { exit_code, messages }) => {
            // Nothing can be done if standard error is gone.
            let _ = io::stderr().write_all(&messages);
            Err(if exit_code == Some(2) { Status::Invalid } else { Status::Operational })
        }
        Err(error) => Err(cannot_start(&error, report)),
    }
}

fn cannot_start(error: &io::Error, report: &Report) -> Status {
    let message = format!("cannot start the explorer: {error}");
    let error = Diagnostic::error("serve-open", message).hint("run `strata serve` first");
    report.show_plain(error);
    Status::Operational
}

/// The server gets pipes of its own, so that it does not keep a caller waiting for the end of ours.
fn spawn() -> io::Result<Launch> {
    let (output, output_end) = io::pipe()?;
    let (mut errors, error_end) = io::pipe()?;
    let mut child = detached(Command::new(env::current_exe()?))
        .args(env::args_os().skip(1))
        .env(VARIABLE, "1")
        .stdout(output_end)
        .stderr(error_end)
        .spawn()?;
    // Many warnings would fill their pipe, and stop the server before it prints its record.
    let messages = thread::spawn(move || {
        let mut text = Vec::new();
        errors.read_to_end(&mut text).map(|_| text)
    });
    let mut line = String::new();
    BufReader::new(output).read_line(&mut line)?;
    if let Some(record) = Record::parse(&line) {
        return Ok(Launch::Serving { record, process_id: child.id() });
    }
    let exit_code = child.wait()?.code();
    let messages = messages.join().expect("reading does not panic")?;
    Ok(Launch::Ended { exit_code, messages })
}
