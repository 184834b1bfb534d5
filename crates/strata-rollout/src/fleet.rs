//! What the agents of a fleet report, in the format `strata-report/1`, and what follows from it.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::release::{Index, Signers};
use crate::reread::with_index;
use crate::store::MAX_REPORT_BYTES;
use crate::{Pause, Record, Release, ReleaseStore, Result, to_json};

const FORMAT: &str = "strata-report/1";

/// A host is late after two intervals and this many seconds, which also allow for its clock.
const GRACE_SECONDS: i64 = 60;

/// The latest word of one agent.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Report {
    format: String,
    /// As in RFC 3339.
    pub time: String,
    /// The seconds between its runs.
    pub interval: u32,
    /// Whether somebody has paused it.
    pub paused: Option<Pause>,
    /// Why it cannot fetch or refuses a source, and what has gone wrong since its last runs.
    pub problems: Vec<String>,
    /// The last run of each of its sources, with at most a few of the resources.
    pub runs: Vec<Record>,
    /// The fingerprints of the keys that it trusts after those runs. Earlier agents do not say.
    pub signers: Option<Vec<String>>,
    /// The highest sequence number that it has seen. Earlier agents do not say.
    pub sequence: Option<u64>,
    /// The sequence number of the last release that it has fetched and dealt with, which takes no run
    /// if its bundle is the same. For earlier agents, that of their last run counts.
    pub release: Option<u64>,
    /// The fingerprint of the key that its bundle is encrypted to, if the host no longer has that.
    pub missing_key: Option<String>,
}

/// The hosts of a store.
#[derive(Debug)]
pub struct FleetStatus {
    /// The current release.
    pub release: Release,
    /// When it was published, as in RFC 3339.
    pub published: String,
    /// Those of the release, and any others that still report. They are sorted by name.
    pub hosts: Vec<FleetHost>,
}

/// One host of a [`FleetStatus`].
#[derive(Debug, Serialize)]
pub struct FleetHost {
    /// As in the release.
    pub name: String,
    /// How it is doing.
    pub standing: Standing,
    /// Why it has failed, or why it is paused.
    pub causes: Vec<String>,
    /// `None` if it has none that can be read.
    pub report: Option<Report>,
    /// Whether its agent may yet take the current release without anybody's help.
    #[serde(skip)]
    pub is_awaited: bool,
}

/// The first of these that is true of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Standing {
    /// It reports, but the release has no bundle for it.
    Unlisted,
    /// It has never reported.
    NeverSeen,
    /// It has not reported for two of its intervals.
    Late,
    /// Somebody is at work on it.
    Paused,
    /// It cannot get or apply its current bundle, or its last run is not [clean](Record::is_clean).
    Failed,
    /// It has not accepted the current release, or not applied its bundle yet.
    Behind,
    /// It has, and the last run changed something.
    Changed,
    /// It has, and the last run changed nothing.
    Current,
}

/// What the current release asks of one host.
struct Goal<'a> {
    sequence: u64,
    /// The fingerprint of its key.
    signer: Option<&'a String>,
    /// That of the host's bundle.
    digest: Option<&'a str>,
}

impl Standing {
    /// Whether a host of the release may not be as desired.
    pub const fn needs_attention(self) -> bool {
        !matches!(self, Self::Changed | Self::Current | Self::Unlisted)
    }
}

impl Report {
    pub(crate) fn new(
        interval: u32,
        paused: Option<Pause>,
        problems: Vec<String>,
        runs: Vec<Record>,
    ) -> Self {
        Self {
            format: FORMAT.to_owned(),
            time: crate::now(),
            interval,
            paused,
            problems,
            runs,
            signers: None,
            sequence: None,
            release: None,
            missing_key: None,
        }
    }

    /// Reads the reports of a store, by host. One that is not valid is `None`.
    pub(crate) fn all_in(store: &ReleaseStore) -> Result<BTreeMap<String, Option<Self>>> {
        Ok(store.reports()?.into_iter().map(|(host, json)| (host, Self::parse(&json))).collect())
    }

    fn parse(json: &[u8]) -> Option<Self> {
        serde_json::from_slice::<Self>(json).ok().filter(|report| report.format == FORMAT)
    }

    /// Returns its JSON. If that is too long, each run keeps fewer resources, and the failed ones longest.
    pub(crate) fn into_json(mut self) -> Vec<u8> {
        /// The resources of one run that a report lists, failed ones first. Its `counts` cover the rest too.
        const MAX_RESOURCES: usize = 64;
        const MAX_MESSAGE_BYTES: usize = 500;
        for run in &mut self.runs {
            run.resources.sort_by_key(|resource| !resource.has_failed());
            let messages = run.resources.iter_mut().map(|resource| &mut resource.message);
            for text in messages.chain(&mut run.notes).chain(&mut run.error) {
                shorten(text, MAX_MESSAGE_BYTES);
            }
        }
        let texts = self.problems.iter_mut().chain(self.paused.as_mut().map(|it| &mut it.reason));
        texts.for_each(|text| shorten(text, MAX_MESSAGE_BYTES));
        let mut kept = MAX_RESOURCES;
        loop {
            for run in &mut self.runs {
                run.resources.truncate(kept);
                run.limit_leftovers(kept);
            }
            let json = to_json(&self);
            if json.len() as u64 <= MAX_REPORT_BYTES || kept == 1 {
                return json;
            }
            kept /= 2;
        }
    }

    pub(crate) fn is_late(&self, now: Timestamp) -> bool {
        is_late(&self.time, self.interval, now)
    }

    fn has_answered(&self, goal: &Goal<'_>) -> bool {
        let of_run = || self.runs.iter().find_map(|run| Some(run.release.as_ref()?.sequence));
        self.release.or_else(of_run) == Some(goal.sequence)
    }

    /// An index can be signed again, so its sequence number does not tell.
    fn trusts(&self, signer: Option<&String>) -> bool {
        signer.is_some_and(|key| self.signers.as_ref().is_none_or(|all| all.contains(key)))
    }
}

/// Whether an agent that was last heard of at `time` has missed two of its intervals.
pub(crate) fn is_late(time: &str, interval: u32, now: Timestamp) -> bool {
    let allowed = 2 * i64::from(interval) + GRACE_SECONDS;
    // A time in the future would never become late.
    time.parse::<Timestamp>()
        .map_or(true, |time| (now.as_second() - time.as_second()).abs() > allowed)
}

/// Counts the failed resources that a report had no room for.
fn unlisted_failures(run: &Record) -> Option<String> {
    let listed = run.resources.iter().filter(|resource| resource.has_failed()).count();
    // A report lists failures first, so it has lost none if it lists anything else.
    if listed == 0 || listed < run.resources.len() || listed >= run.counts.failed {
        return None;
    }
    let rest = strata_diagnostics::count(run.counts.failed - listed, "more resource");
    Some(format!("{rest} failed; run `strata status` on the host"))
}

fn shorten(text: &mut String, bytes: usize) {
    if let Some((at, _)) = text.char_indices().find(|(at, _)| *at >= bytes) {
        text.replace_range(at.., "…");
    }
}

impl FleetStatus {
    /// Reads the current release and all reports. Without `signers`, it takes the index on trust.
    pub fn read(store: &ReleaseStore, signers: Option<&Signers>) -> Result<Self> {
        let (entries, index, signer) = with_index(store, |bytes| {
            let index = match signers {
                Some(signers) => Index::verified(bytes, signers)?.0,
                None => Index::unverified(bytes)?,
            };
            Ok((index.entries(store)?, index, Signers::claimed_by(bytes)))
        })?;
        let mut known: BTreeMap<String, (Option<String>, Option<Vec<u8>>)> = BTreeMap::new();
        for (name, entry) in entries {
            known.entry(name).or_default().0 = Some(entry.digest);
        }
        for (name, report) in store.reports()? {
            known.entry(name).or_default().1 = Some(report);
        }
        let now = Timestamp::now();
        let mut hosts = Vec::new();
        for (name, (digest, report)) in known {
            let goal = Goal {
                sequence: index.release.sequence,
                signer: signer.as_ref(),
                digest: digest.as_deref(),
            };
            let host = FleetHost::new(name, &goal, report.as_deref(), now);
            // A host that has left the release and gone quiet is retired.
            if digest.is_some() {
                hosts.push(host);
            } else if host.standing != Standing::Late && host.report.is_some() {
                hosts.push(FleetHost {
                    standing: Standing::Unlisted,
                    causes: Vec::new(),
                    is_awaited: false,
                    ..host
                });
            }
        }
        Ok(Self { release: index.release, published: index.time, hosts })
    }
}

impl FleetHost {
    fn new(name: String, goal: &Goal<'_>, json: Option<&[u8]>, now: Timestamp) -> Self {
        let Some(report) = json.and_then(Report::parse) else {
            let (standing, causes) = match json {
                Some(_) => (Standing::Failed, vec!["its report cannot be read".to_owned()]),
                None => (Standing::NeverSeen, Vec::new()),
            };
            return Self { name, standing, causes, report: None, is_awaited: true };
        };
        let has_bundle =
            |run: &Record| run.release.is_some() && run.digest.as_deref() == goal.digest;
        let has_answered = report.has_answered(goal) && report.trusts(goal.signer);
        let is_current = has_answered && report.runs.iter().any(has_bundle);
        // The failure of an earlier bundle is what the current one may be for.
        let runs = report.runs.iter().filter(|run| run.release.is_none() || has_bundle(run));
        let mut causes = report.problems.clone();
        for run in runs {
            causes.extend(run.failures());
            causes.extend(unlisted_failures(run));
            // A run with old data or facts proves nothing. Its notes repeat any problem.
            if report.problems.is_empty() {
                causes.extend(run.notes.iter().cloned());
            }
        }
        if causes.is_empty() && is_current && report.missing_key.is_some() {
            causes.push("its SSH key has changed; save its facts, and publish again".to_owned());
        }
        causes.dedup();
        let standing = if report.is_late(now) {
            causes.clear();
            Standing::Late
        } else if let Some(pause) = &report.paused {
            causes = vec![pause.to_string()];
            Standing::Paused
        } else if !causes.is_empty() {
            Standing::Failed
        } else if !is_current {
            Standing::Behind
        } else if report.runs.iter().any(|run| run.counts.changed > 0) {
            Standing::Changed
        } else {
            Standing::Current
        };
        let has_refused = has_answered && standing == Standing::Failed;
        let is_awaited =
            !is_current && !has_refused && !matches!(standing, Standing::Late | Standing::Paused);
        Self { name, standing, causes, report: Some(report), is_awaited }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn standing(
        digest: &str,
        age: i64,
        change: impl FnOnce(&mut Report),
    ) -> (Standing, Vec<String>) {
        let run = Record {
            digest: Some("a".into()),
            release: Some(Release { sequence: 2, name: None }),
            finished: true,
            ..Record::default()
        };
        let mut report = Report::new(300, None, Vec::new(), vec![run]);
        change(&mut report);
        let now = Timestamp::from_second(Timestamp::now().as_second() + age).unwrap();
        let key = "key".to_owned();
        let goal = Goal { sequence: 2, signer: Some(&key), digest: Some(digest) };
        let host = FleetHost::new("web1".into(), &goal, Some(&report.into_json()), now);
        (host.standing, host.causes)
    }

    #[test]
    fn only_a_recent_and_whole_run_of_the_current_bundle_is_fine() {
        assert_eq!(standing("a", 600, |_| {}).0, Standing::Current);
        assert_eq!(standing("a", 700, |_| {}).0, Standing::Late);
        assert_eq!(standing("a", -700, |_| {}).0, Standing::Late);
        assert_eq!(standing("b", 0, |_| {}).0, Standing::Behind);
        assert_eq!(standing("a", 0, |it| it.runs.clear()).0, Standing::Behind);
        assert_eq!(standing("a", 0, |it| it.runs[0].finished = false).0, Standing::Failed);
        assert_eq!(standing("b", 0, |it| it.runs[0].finished = false).0, Standing::Behind);
        assert_eq!(standing("a", 0, |it| it.runs[0].notes.push("old".into())).0, Standing::Failed);
        assert_eq!(standing("a", 0, |it| it.problems.push("refused".into())).0, Standing::Failed);
        assert_eq!(standing("a", 0, |it| it.format = "strata-report/2".into()).0, Standing::Failed);
    }

    #[test]
    fn an_equal_bundle_counts_once_the_agent_has_accepted_the_release() {
        for (release, key, expected) in [
            (None, "key", Standing::Behind),
            (Some(1), "key", Standing::Behind),
            (Some(2), "key", Standing::Current),
            (Some(2), "other", Standing::Behind),
            (Some(3), "key", Standing::Behind),
        ] {
            let (found, _) = standing("a", 0, |it| {
                it.runs[0].release = Some(Release { sequence: 1, name: None });
                it.release = release;
                it.signers = Some(vec![key.to_owned()]);
            });
            assert_eq!(found, expected, "{release:?} {key}");
        }
    }

    #[test]
    fn failures_that_a_report_leaves_out_are_counted() {
        let failed = crate::RecordedResource {
            id: "file.motd".into(),
            outcome: "failed".into(),
            message: "no space".into(),
        };
        let (_, causes) = standing("a", 0, |report| {
            report.runs[0].resources = vec![failed; 70];
            report.runs[0].counts.failed = 70;
        });
        assert!(causes.last().unwrap().starts_with("6 more resources failed"), "{causes:?}");
    }

    #[test]
    fn a_failure_survives_the_shortening_of_a_long_report() {
        let resource = |outcome: &str| crate::RecordedResource {
            id: "x".repeat(2000),
            outcome: outcome.into(),
            message: "é".repeat(900),
        };
        let (standing, causes) = standing("a", 0, |it| {
            it.runs[0].resources = vec![resource("created"); 5000];
            it.runs[0].resources.push(resource("failed"));
            assert!(it.clone().into_json().len() as u64 <= MAX_REPORT_BYTES);
        });
        assert_eq!((standing, causes.len()), (Standing::Failed, 1));
    }
}
