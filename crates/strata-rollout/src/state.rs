//! What a host keeps in its state directory: the records of its last runs, and whether it is paused.

use std::path::Path;
use std::time::SystemTime;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use strata_apply::StateDirectory;
use strata_diagnostics::{Diagnostic, Diagnostics};

use crate::record::FORMAT;
use crate::{Record, Result, Trigger, code, to_json};

const RUNS: &str = "runs";
const PAUSE: &str = "paused.json";
const SOURCES: &str = "sources";
const KEPT_RECORDS: usize = 100;

/// The state of the running system, or of an image.
#[derive(Clone, Debug)]
pub struct HostState {
    pub(crate) directory: StateDirectory,
    is_personal: bool,
}

/// Somebody is at work on the host. Neither its agent nor a deployment changes it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pause {
    /// As that person has given it.
    pub reason: String,
    /// The name of their account, or empty.
    pub by: String,
    /// As in RFC 3339, or empty.
    pub since: String,
}

impl HostState {
    /// Reads nothing yet. It fails if `root` is not a directory.
    pub fn new(root: Option<&Path>) -> Result<Self> {
        Ok(Self {
            directory: StateDirectory::new(root)?,
            is_personal: root.is_none() && !rustix::process::geteuid().is_root(),
        })
    }

    /// The lock and the owed refreshes.
    pub const fn directory(&self) -> &StateDirectory {
        &self.directory
    }

    /// Reads the records one by one, newest first.
    pub(crate) fn records(&self) -> Result<impl Iterator<Item = Result<Record>>> {
        let names = self.directory.list(RUNS)?.into_iter().rev();
        // A run may just have removed the oldest.
        Ok(names
            .filter(|name| !name.starts_with('.'))
            .filter_map(|name| self.record(&name).transpose()))
    }

    fn record(&self, name: &str) -> Result<Option<Record>> {
        let name = format!("{RUNS}/{name}");
        let Some(bytes) = self.directory.read(&name)? else { return Ok(None) };
        match serde_json::from_slice::<Record>(&bytes) {
            Ok(record) if record.format == FORMAT => Ok(Some(record)),
            _ => {
                Err(unreadable(&self.directory.path(&name)?, &format!("in the format `{FORMAT}`")))
            }
        }
    }

    pub(crate) fn read_json<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>> {
        let Some(bytes) = self.directory.read(name)? else { return Ok(None) };
        match serde_json::from_slice(&bytes) {
            Ok(value) => Ok(Some(value)),
            Err(_) => Err(unreadable(&self.directory.path(name)?, "valid")),
        }
    }

    pub(crate) fn records_changed_at(&self) -> Option<SystemTime> {
        self.directory.path(RUNS).ok()?.metadata().ok()?.modified().ok()
    }

    /// Returns the last run, and the earlier ones that it does not make obsolete.
    ///
    /// After `--only`, those are the last whole run, and the runs since then that have changed something or failed.
    /// For an agent, they include the last run of each other source.
    pub fn last_runs(&self) -> Result<Vec<Record>> {
        let mut runs = Vec::new();
        let mut records = self.records()?;
        for run in &mut records {
            let run = run?;
            if !run.partial {
                runs.push(run);
                break;
            }
            if runs.is_empty() || run.counts.changed > 0 || !run.is_clean() {
                runs.push(run);
            }
        }
        let Some(last) = runs.last().filter(|run| run.by == Trigger::Agent) else {
            return Ok(runs);
        };
        let mut others = self.agent_sources()?;
        others.retain(|source| *source != last.source);
        if !others.is_empty() {
            let earlier = records.collect::<Result<Vec<_>>>()?;
            for source in others {
                runs.extend(earlier.iter().find(|run| run.source == source).cloned());
            }
        }
        Ok(runs)
    }

    /// Whether the last run was that of an agent.
    pub fn has_agent(&self) -> bool {
        self.records()
            .is_ok_and(|mut runs| matches!(runs.next(), Some(Ok(run)) if run.by == Trigger::Agent))
    }

    /// Whether this is the state of a user other than root, which root's runs do not see.
    pub const fn is_personal(&self) -> bool {
        self.is_personal
    }

    pub(crate) fn agent_sources(&self) -> Result<Vec<String>> {
        Ok(self.read_json(SOURCES)?.unwrap_or_default())
    }

    pub(crate) fn set_agent_sources<'s>(
        &self,
        sources: impl Iterator<Item = &'s str>,
    ) -> Result<()> {
        self.directory.write(SOURCES, &to_json(&sources.collect::<Vec<_>>()))
    }

    /// Returns the pause, if there is one. A file that an editor has written is one too.
    pub fn pause(&self) -> Result<Option<Pause>> {
        let Some(bytes) = self.directory.read(PAUSE)? else { return Ok(None) };
        let unknown = |_| Pause { reason: format!("`{PAUSE}` exists"), ..Pause::default() };
        Ok(Some(serde_json::from_slice(&bytes).unwrap_or_else(unknown)))
    }

    /// Starts a pause, or gives it a new reason. A run that has begun goes on.
    pub fn start_pause(&self, reason: &str, by: &str) -> Result<()> {
        let pause = Pause { reason: reason.to_owned(), by: by.to_owned(), since: crate::now() };
        self.directory.write(PAUSE, &to_json(&pause))
    }

    /// Ends the pause. Returns whether there was one.
    pub fn end_pause(&self) -> Result<bool> {
        self.directory.remove(PAUSE)
    }

    /// Removes the oldest records to make room for one more, and returns its name.
    ///
    /// Names count up, because a clock can be set back. The agent records a run that could not start
    /// without the lock, so a name also has the id of its process.
    pub(crate) fn next_record_name(&self) -> Result<String> {
        let number_of =
            |name: &str| name.trim_start_matches('.').split('-').next()?.parse::<u64>().ok();
        let names = self.directory.list(RUNS)?;
        let next =
            names.iter().filter_map(|name| number_of(name)).max().unwrap_or(0).saturating_add(1);
        for name in &names {
            if number_of(name).is_some_and(|number| next - number >= KEPT_RECORDS as u64) {
                self.directory.remove(&format!("{RUNS}/{name}"))?;
            }
        }
        Ok(format!("{RUNS}/{next:010}-{}.json", std::process::id()))
    }

    pub(crate) fn write_record(&self, name: &str, record: &Record) -> Result<()> {
        self.write_or_mark(name, &to_json(record))?;
        // A whole run outdates what was known before it.
        if record.finished && !record.partial {
            self.mark_unrecorded(false);
            self.set_health(&[])?;
        }
        Ok(())
    }
}

fn unreadable(path: &Path, expected: &str) -> Diagnostics {
    Diagnostic::error(code::RECORD, format!("`{}` is not {expected}", path.display()))
        .hint("use the Strata that wrote it, or delete the file")
        .into()
}

impl std::fmt::Display for Pause {
    /// Such as `paused by ann: replacing a disk`.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let by = if self.by.is_empty() { "" } else { " by " };
        write!(f, "paused{by}{}: {}", self.by, self.reason)
    }
}

#[cfg(test)]
mod tests {
    use strata_apply::{Mode, Options};

    use super::*;
    use crate::Recorder;

    #[test]
    fn the_last_hundred_records_stay_and_a_killed_run_shows() {
        let root = tempfile::tempdir().unwrap();
        let state = HostState::new(Some(root.path())).unwrap();
        let record = |number: usize| {
            Record::new(Trigger::Apply, &number.to_string(), &Options::new(Mode::Apply))
        };
        for number in 0..120 {
            assert!(Recorder::start(&state, record(number)).finish(false).1.is_empty());
        }
        drop(Recorder::start(&state, record(120)));

        let records: Vec<_> = state.records().unwrap().map(Result::unwrap).collect();
        let sources: Vec<usize> = records.iter().map(|it| it.source.parse().unwrap()).collect();
        assert_eq!(sources, (21..=120).rev().collect::<Vec<_>>());
        assert_eq!(records[0].failures(), ["the run did not finish"]);
        assert_eq!(records[1].failures(), [] as [std::string::String; 0]);
    }
}
