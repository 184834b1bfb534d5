//! The record of a run, in the format `strata-run/1`.
//!
//! A run writes its record twice: at its start, as unfinished, and at its end. So a killed run does not
//! leave an earlier success as the last word.

use std::time::Instant;

use serde::{Deserialize, Serialize};
use strata_apply::{Event, Leftover, Options, Outcome, Run, Tally};
use strata_diagnostics::{Diagnostic, Diagnostics};

use crate::{HostState, Result, code};

pub(crate) const FORMAT: &str = "strata-run/1";

/// The leftovers that a record lists. It counts the others, and `strata status` on the host names all.
const MAX_LEFTOVERS: usize = 100;

/// What one run did to a host. It has no secret, no content of a file and no output of a program.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Record {
    pub(crate) format: String,
    /// It is empty for an image without a name.
    pub host: String,
    /// The file or the address that the resources came from, without credentials.
    pub source: String,
    /// That of the bundle, or the SHA-256 of a manifest or its archive. `None` if there was neither.
    pub digest: Option<String>,
    /// The release that the bundle is part of.
    pub release: Option<Release>,
    /// The command that started the run.
    pub by: Trigger,
    /// As in RFC 3339.
    pub start: String,
    /// How long it took.
    pub seconds: f64,
    /// It is false while the run lasts, and if it was killed or interrupted.
    pub finished: bool,
    /// Whether `--only` has left resources out.
    pub partial: bool,
    /// The resources by their outcomes.
    pub counts: Counts,
    /// Those that changed or failed.
    pub resources: Vec<RecordedResource>,
    /// What has left the configuration, and is still on the host. A record lists at most 100.
    #[serde(default)]
    pub leftovers: Vec<Leftover>,
    /// The number of further leftovers.
    #[serde(default)]
    pub unlisted_leftovers: usize,
    /// Why no resource had its turn.
    pub error: Option<String>,
    /// What the run has made do with, such as earlier facts.
    pub notes: Vec<String>,
    /// Whether it is missing from the disk. The last note then says why.
    #[serde(skip)]
    pub(crate) is_unwritten: bool,
}

/// One state of a store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Release {
    /// It grows with each release.
    pub sequence: u64,
    /// What the publisher has called it, such as a commit.
    pub name: Option<String>,
}

/// The command that starts a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Trigger {
    /// `strata apply`
    #[default]
    Apply,
    /// `strata deploy`
    Deploy,
    /// `strata agent`
    Agent,
}

/// As in the summary of `strata apply --format json`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the others are those of `Outcome`")]
pub struct Counts {
    /// All that changed the host, including those that then failed.
    pub changed: usize,
    pub created: usize,
    pub modified: usize,
    pub removed: usize,
    pub refreshed: usize,
    pub failed: usize,
    pub skipped: usize,
    pub as_desired: usize,
}

/// A resource that changed or failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedResource {
    /// Such as `file.motd`.
    pub id: String,
    /// `created`, `modified`, `removed`, `refreshed` or `failed`.
    pub outcome: String,
    /// What changed, or why it failed.
    pub message: String,
}

/// Writes the record of a run that holds the lock.
pub struct Recorder<'s> {
    state: &'s HostState,
    /// The name of its file.
    name: Result<String>,
    record: Record,
    tally: Tally,
    start: Instant,
}

impl Record {
    /// Describes a run that starts now.
    pub fn new(by: Trigger, source: &str, options: &Options) -> Self {
        Self {
            format: FORMAT.to_owned(),
            host: options.host_name().unwrap_or_default(),
            source: strata_diagnostics::redact_url(source),
            by,
            start: crate::now(),
            partial: !options.only.is_empty(),
            ..Self::default()
        }
    }

    /// Returns the [digest](Self::digest) of a manifest.
    pub fn digest_of(bytes: &[u8]) -> String {
        format!("sha256:{}", crate::sha256(bytes))
    }

    /// Whether it has finished without a failure, and had all that it needed.
    pub fn is_clean(&self) -> bool {
        self.failures().is_empty() && self.notes.is_empty()
    }

    /// Names its leftovers, in at most two lines.
    pub fn leftover_lines(&self) -> Vec<String> {
        Leftover::summary(&self.leftovers, self.unlisted_leftovers)
    }

    /// Keeps at most so many leftovers, and counts the others. Those of a rollback stay longest.
    pub(crate) fn limit_leftovers(&mut self, most: usize) {
        self.leftovers.sort_by_key(|leftover| !leftover.undone);
        self.unlisted_leftovers += self.leftovers.len().saturating_sub(most);
        self.leftovers.truncate(most);
    }

    /// Says why the host may not be as desired, once for each cause.
    pub fn failures(&self) -> Vec<String> {
        let failed = self.resources.iter().filter(|it| it.has_failed());
        let mut causes: Vec<_> = failed.map(RecordedResource::cause).collect();
        match &self.error {
            Some(error) => causes.push(error.clone()),
            None if !self.finished => causes.push("the run did not finish".to_owned()),
            None => {}
        }
        causes
    }
}

impl RecordedResource {
    /// Whether its outcome is `failed`.
    pub fn has_failed(&self) -> bool {
        self.outcome == "failed"
    }

    /// Says why a resource has failed, as [`Record::failures`] does.
    pub fn failure_of(event: &Event) -> Option<String> {
        Self::of(event).filter(Self::has_failed).as_ref().map(Self::cause)
    }

    fn cause(&self) -> String {
        format!("{}: {}", self.id, self.message)
    }

    pub(crate) fn of(event: &Event) -> Option<Self> {
        let outcome = match event.outcome {
            Outcome::Failed => "failed",
            _ if event.noop => return None,
            Outcome::Created => "created",
            Outcome::Changed => "modified",
            Outcome::Removed => "removed",
            Outcome::Refreshed => "refreshed",
            Outcome::AsDesired | Outcome::Unknown | Outcome::Skipped => return None,
        };
        let mut message = event.reason.clone().unwrap_or_else(|| event.actions.join(", "));
        // The configuration may no longer say what it was.
        if let Some(subject) = event.subject.as_ref().filter(|_| event.outcome == Outcome::Removed)
        {
            message = format!("{subject} {message}").trim_end().into();
        }
        Some(Self { id: event.resource.clone(), outcome: outcome.to_owned(), message })
    }
}

impl Counts {
    fn of(tally: &Tally) -> Self {
        Self {
            changed: tally.changes(),
            created: tally.count(Outcome::Created),
            modified: tally.count(Outcome::Changed),
            removed: tally.count(Outcome::Removed),
            refreshed: tally.count(Outcome::Refreshed),
            failed: tally.count(Outcome::Failed),
            skipped: tally.count(Outcome::Skipped),
            as_desired: tally.count(Outcome::AsDesired),
        }
    }
}

impl std::fmt::Display for Counts {
    /// Such as `2 created, 1 failed; 7 as desired`.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let all = [
            (self.created, "created"),
            (self.modified, "changed"),
            (self.removed, "removed"),
            (self.refreshed, "refreshed"),
            (self.failed, "failed"),
            (self.skipped, "skipped"),
        ];
        let some = all.iter().filter(|it| it.0 > 0).map(|(count, word)| format!("{count} {word}"));
        let some = some.collect::<Vec<_>>().join(", ");
        let some = if some.is_empty() { "no changes" } else { &some };
        write!(f, "{some}; {} as desired", self.as_desired)
    }
}

impl std::fmt::Display for Release {
    /// Such as `release 12 (v1.4)`.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "release {}", self.sequence)?;
        self.name.iter().try_for_each(|name| write!(f, " ({name})"))
    }
}

impl<'s> Recorder<'s> {
    /// Writes the record as unfinished. A full disk must not stop the run that would free it, so errors wait for the end.
    pub fn start(state: &'s HostState, record: Record) -> Self {
        let name = state.next_record_name();
        match &name {
            Ok(name) => _ = state.write_record(name, &record),
            Err(_) => state.mark_unrecorded(true),
        }
        Self { state, name, record, tally: Tally::default(), start: Instant::now() }
    }

    /// Adds a resource.
    pub fn add(&mut self, event: &Event) {
        self.tally.add(event);
        self.record.resources.extend(RecordedResource::of(event));
        if event.reboot.is_some() {
            self.record.notes.push(format!("{} asks for a reboot", event.resource));
        }
    }

    /// Adds what a run knows after its last event.
    pub fn add_ending(&mut self, run: &Run<'_>) {
        self.record.leftovers = run.leftovers().to_vec();
        self.record.limit_leftovers(MAX_LEFTOVERS);
        self.record.notes.extend(run.record_warning().map(|warning| warning.message.clone()));
    }

    /// Writes the record. Returns it, with a warning if that has failed.
    pub fn finish(self, is_interrupted: bool) -> (Record, Diagnostics) {
        let record = Record {
            seconds: (self.start.elapsed().as_secs_f64() * 1e3).round() / 1e3,
            finished: !is_interrupted,
            counts: Counts::of(&self.tally),
            ..self.record
        };
        let mut warnings = Diagnostics::new();
        if let Err(errors) = self.name.and_then(|name| self.state.write_record(&name, &record)) {
            let message = format!("the run has no record: {}", crate::summary(&errors));
            warnings
                .push(Diagnostic::warning(code::RECORD, message).hint("check the free disk space"));
        }
        (record, warnings)
    }

    /// Like [`Self::finish`], with the warning among the notes.
    pub(crate) fn finish_with_notes(self, is_interrupted: bool) -> Record {
        let (mut record, warnings) = self.finish(is_interrupted);
        record.is_unwritten = !warnings.is_empty();
        record.notes.extend(warnings.into_iter().map(|warning| warning.message));
        record
    }

    pub(crate) const fn notes(&mut self) -> &mut Vec<String> {
        &mut self.record.notes
    }
}
