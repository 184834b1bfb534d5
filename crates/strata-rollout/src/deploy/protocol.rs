//! What the two sides of a deployment say to each other.
//!
//! Each message is a line of JSON, and a bundle follows its request. The host starts its lines with a mark,
//! because a shell's startup files may print to the same stream. After [`Request::Encrypt`], the bundle is
//! encrypted, and each line of the host is the length of an encrypted list of answers that follows it.
//!
//! Both sides have the same version, but builds without a commit share theirs. So a host still answers an
//! earlier build, which does not ask for encryption, and the fields that such a build lacks have defaults.

use std::io::{self, BufRead, Read as _, Write};

use serde::{Deserialize, Serialize};
use strata_apply::{Decisions, Diffs, Event, HealthResult, Leftover, Outcome, Reboot};
use strata_value::Value;

use super::MachineIdentity;
use super::cipher::{self, ConnectionKey};
use crate::Pause;

pub(super) const MARK: &str = "strata-deploy: ";

/// The size of a host's facts, or of one event. A larger one fails the host, which is not trusted
/// with all of this machine's memory.
const MAX_LINE_BYTES: u64 = 64 << 20;

#[derive(Serialize, Deserialize)]
pub(super) enum Request {
    /// With the public key for the answers.
    Encrypt(String),
    Facts,
    /// Sets or removes the mark of a host that is drained.
    Mark(bool),
    /// With the host whose turn it is.
    Step {
        command: String,
        host: String,
    },
    /// With the command.
    Reboot(String),
    Run(RunRequest),
}

#[derive(Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct RunRequest {
    pub is_plan: bool,
    #[serde(with = "DiffsForm")]
    pub diffs: Diffs,
    /// The length of the bundle.
    pub bytes: u64,
    /// The [plan](Ending::plan) that the user has agreed to. A host with another one answers with that.
    pub approved: Option<String>,
    /// Whether a plan runs health checks even if it has changes.
    #[serde(default)]
    pub always_checks_health: bool,
    /// Those patterns of `--only` that name a resource of this host.
    #[serde(default)]
    pub only: Vec<String>,
    /// Whether a warning fails its resource.
    #[serde(default)]
    pub is_strict: bool,
    #[serde(flatten)]
    pub decisions: Decisions,
    /// The facts that the bundle depends on.
    #[serde(default)]
    pub facts: Option<strata_manifest::FactDigests>,
    /// Whether a plan without changes saves the host's record, since no run may follow.
    #[serde(default)]
    pub saves_record: bool,
    /// Whether it wants [`Answer::Working`].
    #[serde(default)]
    pub shows_progress: bool,
}

#[derive(Serialize, Deserialize)]
pub(super) enum Answer {
    Facts {
        json: String,
        warnings: Vec<String>,
    },
    Event(#[serde(with = "EventForm")] Event),
    /// With what the run is at.
    Working(String),
    Done(Ending),
    Paused(Pause),
    Refused(String),
}

/// The last answer of a plan or a run.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Ending {
    pub is_finished: bool,
    pub notes: Vec<String>,
    /// If the events were those of a plan, its fingerprint.
    pub plan: Option<String>,
    /// What is wrong with the host, apart from the events.
    pub trouble: Option<String>,
    /// Whether a health check fails before the planned changes, which may be the cure.
    pub seems_unhealthy: bool,
    #[serde(default)]
    pub leftovers: Vec<Leftover>,
    /// The machine after a run, which may have changed its name or its keys.
    pub machine: Option<MachineIdentity>,
    /// What the run has asked for.
    #[serde(default)]
    pub reboots: Vec<RebootRequest>,
    /// Whether a part of a run leaves refreshes for a later one, or will by its plan.
    #[serde(default)]
    pub owes_refreshes: bool,
}

#[derive(Serialize, Deserialize)]
pub(super) struct RebootRequest {
    pub resource: String,
    pub command: String,
    pub timeout: std::time::Duration,
}

/// The first message of a host.
#[derive(Serialize, Deserialize)]
pub(super) struct Hello {
    /// The name that the host has for itself.
    pub host: Option<String>,
    pub paused: Option<Pause>,
    pub has_agent: bool,
    /// The public key for the bundle. A build that lacks it also lacks the checks of a deployment.
    pub key: Option<String>,
    #[serde(default)]
    pub machine: MachineIdentity,
    /// The id of this boot, in which even exact clones differ.
    pub boot: Option<String>,
    /// What the records of its last runs say is wrong.
    pub trouble: Option<String>,
    #[serde(default)]
    pub is_drained: bool,
    /// Whether it reads bundles that name their project. A build that does not is replaced.
    #[serde(default)]
    pub knows_projects: bool,
}

/// The parts of an [`Event`] that are shown.
#[derive(Serialize, Deserialize)]
#[serde(remote = "Event")]
#[expect(clippy::struct_excessive_bools, reason = "those of `Event`")]
struct EventForm {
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
    #[serde(skip)]
    writes_secret: bool,
    is_recheck: bool,
    duration: std::time::Duration,
    #[serde(skip)]
    health: Vec<HealthResult>,
    #[serde(skip)]
    registrations: Vec<Value>,
    #[serde(skip)]
    reboot: Option<Reboot>,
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

pub(super) fn write(out: &mut impl Write, message: &impl Serialize) -> io::Result<()> {
    out.write_all(&[MARK.as_bytes(), &crate::to_json(message)].concat())?;
    out.flush()
}

pub(super) fn write_answers(
    out: &mut impl Write,
    answers: &[Answer],
    public_key: Option<&str>,
) -> io::Result<()> {
    let Some(public_key) = public_key else {
        return answers.iter().try_for_each(|answer| write(out, answer));
    };
    let encrypted = cipher::encrypt(public_key, &crate::to_json(&answers))?;
    write(out, &encrypted.len())?;
    out.write_all(&encrypted)?;
    out.flush()
}

/// Returns `None` at the end of the stream.
pub(super) fn read_answers(
    input: &mut impl BufRead,
    key: &ConnectionKey,
) -> io::Result<Option<Vec<Answer>>> {
    let invalid = |_| io::Error::other("the answer is not valid");
    let Some(line) = read(input)? else { return Ok(None) };
    let length: u64 = serde_json::from_slice(&line).map_err(invalid)?;
    if length > MAX_LINE_BYTES {
        return Err(io::Error::other("the answer is too long"));
    }
    let mut encrypted = Vec::new();
    if input.take(length).read_to_end(&mut encrypted)? as u64 != length {
        return Ok(None);
    }
    serde_json::from_slice(&key.decrypt(&encrypted)?).map(Some).map_err(invalid)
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
