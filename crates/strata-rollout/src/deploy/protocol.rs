//! What the two sides of a deployment say to each other. Both are the same version of the program.
//!
//! Each message is a line of JSON, and a bundle follows its request. The host starts its lines with a mark,
//! because a shell's startup files may print to the same stream.

use std::io::{self, BufRead, Read as _, Write};

use serde::{Deserialize, Serialize};
use strata_apply::{Diffs, Event, Outcome};

use crate::Pause;

pub(super) const MARK: &str = "strata-deploy: ";

/// A host is not trusted with all of this machine's memory.
const MAX_LINE_BYTES: u64 = 64 << 20;

#[derive(Serialize, Deserialize)]
pub(super) enum Request {
    Facts,
    Run(RunRequest),
}

#[derive(Serialize, Deserialize)]
pub(super) struct RunRequest {
    pub is_plan: bool,
    #[serde(with = "DiffsForm")]
    pub diffs: Diffs,
    /// The length of the bundle.
    pub bytes: u64,
}

#[derive(Serialize, Deserialize)]
pub(super) enum Answer {
    Facts { json: String, warnings: Vec<String> },
    Event(EventForm),
    Done { is_finished: bool, notes: Vec<String> },
    Refused(String),
}

/// The first message of a host.
#[derive(Serialize, Deserialize)]
pub(super) struct Hello {
    /// The name that the host has for itself.
    pub host: Option<String>,
    pub paused: Option<Pause>,
    pub has_agent: bool,
}

/// The parts of an [`Event`] that are shown.
#[derive(Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "those of `Event`")]
pub(super) struct EventForm {
    resource: String,
    subject: Option<String>,
    #[serde(with = "OutcomeForm")]
    outcome: Outcome,
    changed: bool,
    noop: bool,
    actions: Vec<String>,
    reason: Option<String>,
    messages: Vec<String>,
    because: Vec<String>,
    owed: bool,
    diff: Option<String>,
    is_recheck: bool,
    duration: std::time::Duration,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Outcome")]
enum OutcomeForm {
    AsDesired,
    Created,
    Changed,
    Removed,
    Refreshed,
    Unknown,
    Failed,
    Skipped,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Diffs")]
enum DiffsForm {
    None,
    Public,
    All,
}

impl RunRequest {
    pub(super) const fn new(is_plan: bool, diffs: Diffs, bytes: usize) -> Self {
        Self { is_plan, diffs: if is_plan { diffs } else { Diffs::None }, bytes: bytes as u64 }
    }
}

impl From<Event> for EventForm {
    fn from(event: Event) -> Self {
        let Event {
            resource,
            subject,
            outcome,
            changed,
            noop,
            actions,
            reason,
            messages,
            because,
            owed,
            diff,
            is_recheck,
            duration,
            ..
        } = event;
        Self {
            resource,
            subject,
            outcome,
            changed,
            noop,
            actions,
            reason,
            messages,
            because,
            owed,
            diff,
            is_recheck,
            duration,
        }
    }
}

impl From<EventForm> for Event {
    fn from(form: EventForm) -> Self {
        let mut event = Self::default();
        event.resource = form.resource;
        event.subject = form.subject;
        event.outcome = form.outcome;
        event.changed = form.changed;
        event.noop = form.noop;
        event.actions = form.actions;
        event.reason = form.reason;
        event.messages = form.messages;
        event.because = form.because;
        event.owed = form.owed;
        event.diff = form.diff;
        event.is_recheck = form.is_recheck;
        event.duration = form.duration;
        event
    }
}

pub(super) fn write(out: &mut impl Write, message: &impl Serialize) -> io::Result<()> {
    out.write_all(&[MARK.as_bytes(), &crate::to_json(message)].concat())?;
    out.flush()
}

/// Reads what follows the next mark on its line. Returns `None` at the end of the stream.
pub(super) fn read(input: &mut impl BufRead) -> io::Result<Option<Vec<u8>>> {
    let mut limited = input.take(MAX_LINE_BYTES);
    loop {
        let mut line = Vec::new();
        limited.read_until(b'\n', &mut line)?;
        if !line.ends_with(b"\n") {
            let is_too_long = limited.limit() == 0;
            return if is_too_long {
                Err(io::Error::other("the answer is too long"))
            } else {
                Ok(None)
            };
        }
        // What was printed before may lack its newline.
        if let Some(at) = line.windows(MARK.len()).position(|it| it == MARK.as_bytes()) {
            return Ok(Some(line.split_off(at + MARK.len())));
        }
    }
}
