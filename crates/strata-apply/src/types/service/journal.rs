//! The log lines of a unit, to explain why a job failed.

use std::time::{Duration, SystemTime};

use super::Name;
use crate::host::Host;
use crate::schema::command::Command;

/// A journal that does not answer must not hold up the run.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Returns the last lines since a job began, or none if the journal cannot be read.
///
/// The time selects them, not `_SYSTEMD_INVOCATION_ID`: a reload keeps the old invocation, and
/// `Restart=` may already have begun another one.
pub(super) fn last_lines(host: &Host, name: &Name, began: SystemTime) -> Vec<String> {
    let journalctl = |arguments: &[&str]| {
        let mut command = Command::system("journalctl").args(arguments.iter().copied());
        command.timeout = Some(TIMEOUT);
        host.run(&command)?.success()
    };
    // Waits for the lines that are still on their way. Without it, there may only be fewer.
    let _ = journalctl(&["--sync"]);
    let began = began.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    // `systemd.time(7)`, "Parsing Timestamps".
    let since = format!("--since=@{}.{:06}", began.as_secs(), began.subsec_micros());
    let unit = format!("--unit={}", name.full());
    let output =
        journalctl(&[&unit, &since, "--lines=20", "--output=cat", "--quiet", "--no-pager"]);
    output.map_or_default(|output| output.lines())
}
