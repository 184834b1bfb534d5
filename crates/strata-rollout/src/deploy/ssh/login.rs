//! Tries a login again if the server has dropped it.
//!
//! By default, `sshd` drops new connections while ten others have not logged in yet (`MaxStartups` in
//! `sshd_config(5)`). A deployment gets there by itself, on a jump host or on a balancer that runs the steps of many
//! hosts. Strata sends no request before a host's greeting, so it is safe to start over.
//!
//! `ssh` has one status for all its failures, so only its messages tell a busy server from a refusal.
//! A refusal is final: each further try could count towards a ban.
//!
//! Ctrl-C does not end the tries, because a drained host still needs its steps `after`.

use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use super::Route;

/// How long a login is tried again while no other one succeeds. After that, it fails.
const PATIENCE: Duration = Duration::from_secs(10);

/// How long a login is tried again while others succeed, and so may be what keeps the server busy.
const MAX_WAIT: Duration = Duration::from_mins(2);

/// With `-q`, a refusal looks like a dropped login, so that gets only a few tries.
const MAX_SILENT_TRIES: usize = 4;

const FIRST_PAUSE: Duration = Duration::from_millis(250);
const LONGEST_PAUSE: Duration = Duration::from_secs(2);

/// The status of `ssh` if the failure is its own, and not the command's.
const OWN_FAILURE: i32 = 255;

/// What OpenSSH's client says if the server ends the connection (`kex.c`, `packet.c` and `clientloop.c`).
const DROPS: [&str; 6] = [
    // It starts with `ssh` or `kex`. Newer versions leave this line out, unless a read has failed.
    "_exchange_identification: ",
    "banner exchange: ",
    "Connection closed by ",
    "Connection reset by ",
    "closed by remote host",
    "Broken pipe",
];

/// The causes that another try does not cure. Through a jump host, one of [`DROPS`] follows each.
const REFUSALS: [&str; 14] = [
    "Permission denied (",
    "Too many authentication failures",
    "Host key verification failed",
    "Unable to negotiate",
    "Could not resolve hostname",
    "Connection refused",
    "Connection timed out",
    "Operation timed out",
    "No route to host",
    "Network is unreachable",
    "open failed: ",
    "stdio forwarding failed",
    "invalid format",
    // The shell says this about a `ProxyCommand`.
    " not found",
];

/// When any login of this process last succeeded.
static LAST_SUCCESS: Mutex<Option<Instant>> = Mutex::new(None);

/// Why a connection has ended early.
pub(super) struct SshFailure {
    pub cause: Cause,
    pub message: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    /// The server has ended the connection without a reason.
    Dropped,
    /// `ssh` has failed without a word.
    Silent,
    /// Anything else, such as a refused key or a failure of `sudo`.
    Final,
}

impl Cause {
    /// Tells the cause from the exit status of `ssh`, and from what it has printed.
    pub(super) fn of(status: Option<i32>, errors: &str) -> Self {
        if status != Some(OWN_FAILURE) || errors.lines().any(is_refusal) {
            Self::Final
        } else if errors.lines().any(is_drop) {
            Self::Dropped
        } else if errors.trim().is_empty() {
            Self::Silent
        } else {
            Self::Final
        }
    }
}

impl From<String> for SshFailure {
    fn from(message: String) -> Self {
        Self { cause: Cause::Final, message }
    }
}

/// Calls `log_in` until it succeeds, or until the server is unlikely to be only busy.
pub(super) fn with_retries<T>(
    route: &Route<'_>,
    log_in: impl Fn(&Route<'_>) -> Result<T, SshFailure>,
) -> Result<T, String> {
    let start = Instant::now();
    let mut pause = FIRST_PAUSE;
    let mut tries = 0;
    loop {
        let result = log_in(&Route { is_retry: tries > 0, ..*route });
        tries += 1;
        let SshFailure { cause, message } = match result {
            Ok(opened) => {
                *LAST_SUCCESS.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
                return Ok(opened);
            }
            Err(failure) => failure,
        };
        if cause == Cause::Final || cause == Cause::Silent && tries >= MAX_SILENT_TRIES {
            return Err(message);
        }
        if has_waited_enough(start) {
            return Err(format!(
                "{message}\nhelp: each new try was dropped too; see the log of `sshd` on the host, or on its jump host"
            ));
        }
        // Logins that were dropped together must not return together.
        thread::sleep(pause.mul_f64(f64::midpoint(fastrand::f64(), 1.0)));
        pause = (pause * 2).min(LONGEST_PAUSE);
    }
}

/// Leaves out the lines of `ssh` that only follow from a jump host's refusal, and would hide it.
pub(super) fn remove_consequences(lines: &mut Vec<&str>) {
    if lines.iter().any(|line| is_refusal(line)) {
        lines.retain(|line| is_refusal(line) || !is_drop(line));
    }
}

fn has_waited_enough(start: Instant) -> bool {
    let last_success = *LAST_SUCCESS.lock().unwrap_or_else(PoisonError::into_inner);
    let last_progress = last_success.map_or(start, |success| success.max(start));
    last_progress.elapsed() > PATIENCE || start.elapsed() > MAX_WAIT
}

fn is_drop(line: &str) -> bool {
    DROPS.iter().any(|words| line.contains(words))
}

fn is_refusal(line: &str) -> bool {
    REFUSALS.iter().any(|words| line.contains(words))
}

#[cfg(test)]
mod tests {
    use super::Cause;

    const AFTER_JUMP: &str = "Connection closed by UNKNOWN port 65535\r\n";

    #[test]
    fn each_wording_of_a_dropped_login_is_known() {
        for errors in [
            "ssh_exchange_identification: Connection closed by remote host\r\n",
            "ssh_exchange_identification: read: Connection reset by peer\r\n",
            "kex_exchange_identification: Connection closed by remote host\r\n",
            "kex_exchange_identification: write: Broken pipe\r\n",
            "banner exchange: Connection to 192.0.2.1 port 22: Software caused connection abort\r\n",
            "Connection closed by 192.0.2.1 port 22\r\n",
            "Connection reset by 192.0.2.1 port 22\r\n",
        ] {
            let through_jump_host = format!("{errors}{AFTER_JUMP}");
            assert_eq!(Cause::of(Some(255), &through_jump_host), Cause::Dropped, "{errors}");
            assert_eq!(Cause::of(Some(255), errors), Cause::Dropped, "{errors}");
            assert_eq!(Cause::of(Some(1), errors), Cause::Final, "{errors}");
        }
    }

    #[test]
    fn a_refusal_is_final_also_through_a_jump_host() {
        for errors in [
            "admin@192.0.2.1: Permission denied (publickey,password).\r\n",
            "Host key verification failed.\r\n",
            "ssh: connect to host 192.0.2.1 port 22: Connection refused\r\n",
            "ssh: Could not resolve hostname web1: Name or service not known\r\n",
            "Connection timed out during banner exchange\r\n",
            "channel 0: open failed: administratively prohibited: open failed\r\n",
            "stdio forwarding failed\r\n",
        ] {
            assert_eq!(Cause::of(Some(255), errors), Cause::Final, "{errors}");
            assert_eq!(Cause::of(Some(255), &format!("{errors}{AFTER_JUMP}")), Cause::Final);
        }
    }
}
