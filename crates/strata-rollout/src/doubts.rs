//! Why a host may not be healthy or as described, although its last record is clean.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::fleet::is_late;
use crate::{HostState, Record, Result, Trigger, to_json};

const AGENT: &str = "agent.json";
const DRAINED: &str = "drained";
const HEALTH: &str = "health.json";

/// The sticky bit of the lock says that a run has no record. A full disk still has room for that.
const UNRECORDED: u32 = 0o1000;
const LOCK: &str = "lock";

/// What an agent tells `strata status` on its host.
#[derive(Serialize, Deserialize)]
struct AgentNotice {
    /// The seconds between its runs.
    interval: u32,
    problems: Vec<String>,
}

impl HostState {
    /// Says what needs attention besides the failures and notes of the [last runs](Self::last_runs).
    pub fn doubts(&self, last_runs: &[Record]) -> Result<Vec<String>> {
        let mut doubts = self.doubts_since_record()?;
        let whole = last_runs.iter().find(|run| !run.partial);
        if last_runs.iter().any(|run| run.partial && whole.is_none_or(|it| run.departs_from(it))) {
            doubts.push(
                "`--only` has applied a part of a source that has had no whole run".to_owned(),
            );
        }
        if self.is_drained()? {
            doubts.push("`deploy` has drained the host, and has not enabled it again".to_owned());
        }
        if let Some(agent) = self.agent_notice()? {
            doubts.extend(agent.problems);
            for source in self.agent_sources()? {
                if last_runs.iter().all(|run| run.by != Trigger::Agent || run.source != source) {
                    doubts.extend(self.hidden_failure(&source)?);
                }
                doubts.extend(self.interference(&source)?);
            }
        }
        doubts.sort();
        doubts.dedup();
        Ok(doubts)
    }

    pub(crate) fn is_drained(&self) -> Result<bool> {
        Ok(self.directory.read(DRAINED)?.is_some())
    }

    pub(crate) fn set_drained(&self, is_drained: bool) -> Result<()> {
        if is_drained {
            self.directory.write(DRAINED, b"")
        } else {
            self.directory.remove(DRAINED).map(drop)
        }
    }

    /// Says what has gone wrong since the last record. Any whole run settles these.
    pub(crate) fn doubts_since_record(&self) -> Result<Vec<String>> {
        let mut doubts = Vec::new();
        let lock = self.directory.path(LOCK)?.symlink_metadata();
        if lock.is_ok_and(|lock| lock.mode() & UNRECORDED != 0) {
            doubts.push("a later run could not write its record".to_owned());
        }
        doubts.extend(self.read_json::<Vec<String>>(HEALTH)?.unwrap_or_default());
        Ok(doubts)
    }

    /// Keeps the failures of a round of health checks, until the next round or whole run.
    pub fn set_health(&self, failures: &[String]) -> Result<()> {
        if failures.is_empty() {
            return self.directory.remove(HEALTH).map(drop);
        }
        // Without a record there is nothing to contradict, and a check creates no state.
        if self.records()?.next().is_none() {
            return Ok(());
        }
        self.write_or_mark(HEALTH, &to_json(&failures))
    }

    pub(crate) fn set_agent_problems(&self, interval: u32, problems: Vec<String>) -> Result<()> {
        let json = to_json(&AgentNotice { interval, problems });
        if self.directory.read(AGENT)?.as_ref() == Some(&json) {
            return Ok(());
        }
        self.write_or_mark(AGENT, &json)
    }

    /// Says how `apply` or `deploy` has outdated the agent's last run of a source.
    pub(crate) fn interference(&self, source: &str) -> Result<Option<String>> {
        let Some((own, later)) = self.runs_since_agent(source)? else { return Ok(None) };
        for run in later {
            let command = if run.by == Trigger::Deploy { "deploy" } else { "apply" };
            let what = if !run.failures().is_empty() {
                "has failed or is not finished"
            } else if run.departs_from(&own) {
                "has applied something else"
            } else if run.repeats(&own) {
                break;
            } else {
                continue;
            };
            return Ok(Some(format!("after the agent's last run, `strata {command}` {what}")));
        }
        Ok(None)
    }

    /// The caller reports the failed write. If even this fails, nothing on the host can be written.
    pub(crate) fn mark_unrecorded(&self, is_unrecorded: bool) {
        let Ok(path) = self.directory.path(LOCK) else { return };
        if let Ok(lock) = path.symlink_metadata()
            && lock.is_file()
            && is_unrecorded != (lock.mode() & UNRECORDED != 0)
        {
            let _ = fs::set_permissions(path, Permissions::from_mode(lock.mode() ^ UNRECORDED));
        }
    }

    pub(crate) fn write_or_mark(&self, name: &str, content: &[u8]) -> Result<()> {
        self.directory.write(name, content).inspect_err(|_| self.mark_unrecorded(true))
    }

    /// An agent counts as retired if it is late, and another command has run since.
    fn agent_notice(&self) -> Result<Option<AgentNotice>> {
        let Some(notice) = self.read_json::<AgentNotice>(AGENT)? else { return Ok(None) };
        for (at, run) in self.records()?.enumerate() {
            let run = run?;
            if run.by == Trigger::Agent {
                let is_retired = at > 0 && is_late(&run.start, notice.interval, Timestamp::now());
                return Ok((!is_retired).then_some(notice));
            }
        }
        Ok(None)
    }

    /// The clean run of something else must not speak for a source of the agent.
    fn hidden_failure(&self, source: &str) -> Result<Option<String>> {
        let is_well = self.runs_since_agent(source)?.is_some_and(|(own, later)| {
            own.is_clean() || later.iter().any(|run| run.repeats(&own))
        });
        Ok((!is_well).then(|| format!("the agent has yet to apply `{source}` without a failure")))
    }

    /// Returns the agent's last run of a source, and the later ones of other commands, newest first.
    fn runs_since_agent(&self, source: &str) -> Result<Option<(Record, Vec<Record>)>> {
        let mut later = Vec::new();
        for run in self.records()? {
            let run = run?;
            if run.by != Trigger::Agent {
                later.push(run);
            } else if run.source == source {
                return Ok(Some((run, later)));
            }
        }
        Ok(None)
    }
}

impl Record {
    fn departs_from(&self, earlier: &Self) -> bool {
        self.digest != earlier.digest && self.counts.changed > 0
    }

    fn repeats(&self, earlier: &Self) -> bool {
        self.digest == earlier.digest && !self.partial
    }
}
