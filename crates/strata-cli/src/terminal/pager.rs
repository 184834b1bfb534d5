//! Runs the user's pager, as git does.

use std::env;
use std::io::{self, Write as _};
use std::process::{Command, Stdio};

use super::unless_unread;
use crate::interrupt;

/// Quit if the text fits after all, pass colors, and leave the text on the screen. See less(1).
const LESS_OPTIONS: &str = "FRX";

/// Returns `false` if there is no pager, or if it cannot start.
pub(super) fn show(text: &str) -> io::Result<bool> {
    let Some(mut command) = command() else { return Ok(false) };
    if env::var_os("LESS").is_none() {
        command.env("LESS", LESS_OPTIONS);
    }
    let Ok(mut pager) = command.stdin(Stdio::piped()).spawn() else { return Ok(false) };
    // Ctrl-C is for the pager. If Strata ended first, the shell and the pager would share the terminal.
    interrupt::catch_key()?;
    let written = pager.stdin.take().expect("it is piped").write_all(text.as_bytes());
    pager.wait()?;
    unless_unread(written).map(|()| true)
}

/// An empty variable turns the pager off.
fn command() -> Option<Command> {
    if env::var_os("TERM").is_some_and(|name| name == "dumb") {
        return None;
    }
    let line = env::var("STRATA_PAGER").or_else(|_| env::var("PAGER"));
    let words = shlex::split(line.as_deref().unwrap_or("less"))?;
    let (program, arguments) = words.split_first()?;
    let mut command = Command::new(program);
    // A user's own `LESS` may lack `R`, and would then show the escape codes.
    if program == "less" {
        command.arg("-R");
    }
    command.args(arguments);
    Some(command)
}
