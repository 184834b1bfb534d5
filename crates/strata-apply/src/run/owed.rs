//! The record of owed refreshes, `owed.json`.
//!
//! A refresh is on disk before the change that causes it, and leaves after it succeeds. So a run
//! that ends at any moment may cause one refresh too many, but never one too few.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;

use rustix::time::{ClockId, clock_gettime};
use serde_json::{Value as Json, json};

use crate::host::Host;
use crate::problem::{Problem, Result};

const FORMAT: &str = "strata-owed/1";

/// See [`Owed::reserve`].
const MANY_DEBTS: usize = 8;

#[derive(Clone, Default)]
pub(super) struct Owed {
    path: PathBuf,
    /// The boot that the recorded times belong to.
    boot: Option<String>,
    /// By subscriber, then by the id of the resource that changed.
    debts: BTreeMap<String, BTreeMap<String, Debt>>,
    /// Causes that the file lists in advance, by subscriber.
    reserved: BTreeMap<String, BTreeSet<String>>,
    is_dirty: bool,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Debt {
    /// When the change ended, on `CLOCK_MONOTONIC`, which setting the clock does not affect.
    pub(super) changed_at: Option<Duration>,
    /// Whether an earlier run recorded it.
    pub(super) is_old: bool,
    /// Whether other subscribers got a copy, because this one was no longer declared.
    pub(super) is_passed_on: bool,
    /// Whether its cause is a pruned leftover, which no resource subscribes to any more.
    pub(super) is_of_prune: bool,
}

impl Owed {
    pub(super) fn load(host: &Host, path: PathBuf) -> Result<Self> {
        let mut owed = Self { path, boot: boot_id(), ..Self::default() };
        let bytes = host.files.read_if_present(&owed.path)?;
        if bytes.is_some_and(|bytes| owed.parse(&bytes).is_none()) {
            let path = host.files.on_disk(&owed.path);
            return Err(Problem::new(format!(
                "`{}` is not in the format `{FORMAT}`",
                path.display()
            ))
            .help("restart the services that may need it, then delete the file"));
        }
        Ok(owed)
    }

    pub(super) fn of(&self, subscriber: &str) -> impl Iterator<Item = (&String, &Debt)> {
        self.debts.get(subscriber).into_iter().flatten()
    }

    /// Returns each debt with its subscriber and cause.
    pub(super) fn all(&self) -> impl Iterator<Item = (&str, &str, Debt)> {
        self.debts.iter().flat_map(|(name, debts)| {
            debts.iter().map(move |(cause, debt)| (&**name, &**cause, *debt))
        })
    }

    /// Records or clears a debt in memory, and returns the previous one.
    pub(super) fn set(
        &mut self,
        subscriber: &str,
        cause: &str,
        debt: Option<Debt>,
    ) -> Option<Debt> {
        if debt.is_none() {
            self.reserved.remove(subscriber);
        }
        self.is_dirty |= !self.is_reserved(subscriber, cause);
        let debts = self.debts.entry(subscriber.to_owned()).or_default();
        match debt {
            Some(debt) => debts.insert(cause.to_owned(), debt),
            None => debts.remove(cause),
        }
    }

    /// Lists all causes of a subscriber that already owes many, so that more changes need no write.
    pub(super) fn reserve(&mut self, subscriber: &str, causes: &BTreeSet<&str>) {
        if !self.reserved.contains_key(subscriber) && self.of(subscriber).count() >= MANY_DEBTS {
            self.reserved.insert(subscriber.into(), causes.iter().map(|&id| id.into()).collect());
            self.is_dirty = true;
        }
    }

    /// Saves only the actual debts.
    pub(super) fn release(&mut self, host: &Host) -> Result<()> {
        self.is_dirty |= !std::mem::take(&mut self.reserved).is_empty();
        self.save(host)
    }

    fn is_reserved(&self, subscriber: &str, cause: &str) -> bool {
        self.reserved.get(subscriber).is_some_and(|causes| causes.contains(cause))
    }

    /// Makes the record durable, except in a plan. There is no file while nothing is owed.
    pub(super) fn save(&mut self, host: &Host) -> Result<()> {
        if !self.is_dirty || host.is_plan() {
            return Ok(());
        }
        let reserved = self.reserved.iter().flat_map(|(name, causes)| {
            causes.iter().map(move |cause| (&**name, &**cause, Debt::default()))
        });
        let others = self.all().filter(|(name, cause, _)| !self.is_reserved(name, cause));
        let entries = others.chain(reserved).map(|(subscriber, cause, debt)| {
            let changed_at = debt.changed_at.map(|time| time.as_micros() as u64);
            let mut entry = json!({
                "subscriber": subscriber,
                "because": cause,
                "changed_at": changed_at,
                "passed_on": debt.is_passed_on,
            });
            if debt.is_of_prune {
                entry["pruned"] = true.into();
            }
            entry
        });
        let entries: Vec<_> = entries.collect();
        if entries.is_empty() {
            host.files.remove_if_present(&self.path)?;
        } else {
            let text =
                format!("{:#}\n", json!({"format": FORMAT, "boot": self.boot, "owed": entries}));
            host.files.write(&self.path, text.as_bytes())?;
        }
        self.is_dirty = false;
        Ok(())
    }

    fn parse(&mut self, bytes: &[u8]) -> Option<()> {
        let record =
            serde_json::from_slice::<Json>(bytes).ok().filter(|json| json["format"] == FORMAT)?;
        for entry in record["owed"].as_array()? {
            let changed_at = match (record["boot"].as_str(), &self.boot) {
                (Some(then), Some(now)) if then == now => {
                    entry["changed_at"].as_u64().map(Duration::from_micros)
                }
                (Some(_), Some(_)) => Some(Duration::ZERO),
                _ => None,
            };
            let debts = self.debts.entry(entry["subscriber"].as_str()?.to_owned()).or_default();
            debts.insert(
                entry["because"].as_str()?.to_owned(),
                Debt {
                    changed_at,
                    is_old: true,
                    is_passed_on: entry["passed_on"] == true,
                    is_of_prune: entry["pruned"] == true,
                },
            );
        }
        Some(())
    }
}

/// Identifies this boot (`random(4)`).
pub(crate) fn boot_id() -> Option<String> {
    Some(std::fs::read_to_string("/proc/sys/kernel/random/boot_id").ok()?.trim().to_owned())
}

impl Debt {
    /// The debt for a change that has just ended.
    pub(super) fn now() -> Self {
        Self { changed_at: clock_gettime(ClockId::Monotonic).try_into().ok(), ..Self::default() }
    }
}
