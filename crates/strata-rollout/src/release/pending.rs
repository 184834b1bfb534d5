//! Makes the next release of a store.

use std::num::NonZeroUsize;
use std::ops::RangeInclusive;
use std::sync::{Mutex, MutexGuard, PoisonError};

use strata_apply::{Decisions, Resources};
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_manifest::Catalog;
use strata_manifest::bundle::Project;
use strata_value::Map;

use super::base::Base;
use super::index::object_name;
use super::ownership::Ownership;
use super::prune::Prune;
use super::seal::HostKey;
use super::{
    Entry, Index, Part, Pruned, Signers, SigningKey, admission, lockout, project, refusal, some_of,
};
use crate::store::REQUESTS_AT_ONCE;
use crate::{Release, ReleaseStore, Result, code, sha256, workers};

/// The settings of a [`PendingRelease`].
#[derive(Clone, Default)]
pub struct PublishOptions {
    /// What to call the release, such as its commit.
    pub name: Option<String>,
    /// The other keys that may have signed earlier releases.
    pub signers: Signers,
    /// Whether a bundle with secrets may be stored in plain text, if its host has no SSH key.
    pub allows_plaintext: bool,
    /// Starts again at this number. The current index then needs no known signer.
    pub sequence: Option<u64>,
    /// Whether the hosts that get no bundle keep their current one. Otherwise they leave the release.
    pub keeps_other_hosts: bool,
    /// Deletes all but this many releases, which include the new one.
    pub keep: Option<NonZeroUsize>,
    /// The name under which hosts remember the resources, and whether the selected hosts prune. A rollback keeps
    /// the name that they have.
    pub project: Option<Project>,
    /// What the user has decided about the records of those hosts.
    pub decisions: Decisions,
}

/// A release in the making. No agent sees any of it before [`Self::finish`].
pub struct PendingRelease<'s> {
    store: &'s ReleaseStore,
    key: SigningKey,
    options: PublishOptions,
    base: Base,
    /// The number that it gets if it is new.
    sequence: u64,
    entries: Mutex<Part>,
    repaired: Mutex<Vec<String>>,
    restored: Option<Release>,
    problems: Diagnostics,
}

/// The result of a [`PendingRelease`].
#[derive(Debug)]
pub struct Published {
    /// The address, without credentials.
    pub store: String,
    /// Whether it had no release before.
    pub is_first: bool,
    /// The release that a rollback has taken the bundles from.
    pub restored: Option<Release>,
    /// The current release of the store.
    pub release: Release,
    /// It is false if the store had the same bundles already.
    pub is_new: bool,
    /// The number of hosts in it.
    pub hosts: usize,
    /// Those with another bundle than before.
    pub moved: Vec<String>,
    /// Those that the earlier release did not have.
    pub joined: Vec<String>,
    /// Those that only the earlier release had.
    pub left: Vec<String>,
    /// The number of bundles that are not encrypted.
    pub in_plain_text: usize,
    /// The hosts whose bundle the store had lost, and has again.
    pub repaired: Vec<String>,
    /// What [`PublishOptions::keep`] has deleted.
    pub pruned: Option<Pruned>,
    /// Warnings, and the errors that did not keep the release from going out: a host will refuse it, or
    /// pruning has failed.
    pub problems: Diagnostics,
}

impl<'s> PendingRelease<'s> {
    /// Reads and checks the current release. The new one copies from it, so it must have a known signer.
    pub fn begin(
        store: &'s ReleaseStore,
        key: SigningKey,
        mut options: PublishOptions,
    ) -> Result<Self> {
        options.signers = options.signers.with(&key);
        store.prepare()?;
        let base = Base::read(store, &options)?;
        let sequence = options.sequence.unwrap_or(base.sequence().saturating_add(1));
        let mut release = Self {
            store,
            key,
            options,
            base,
            sequence,
            entries: Mutex::default(),
            repaired: Mutex::default(),
            restored: None,
            problems: Diagnostics::new(),
        };
        match release.base.overtaken_by(sequence, &release.options.signers, store) {
            Ok(None) => {}
            Ok(Some(archived)) => {
                let message = format!(
                    "the store was past release {archived}, so agents would refuse release {sequence}"
                );
                let hint = format!(
                    "its index was lost or restored; publish with `--sequence {}`",
                    archived.saturating_add(2)
                );
                return Err(release.damage(message, &hint));
            }
            Err(errors) => release.note_unchecked("the store had later releases", &errors),
        }
        Ok(release)
    }

    /// Fails unless the project may publish its bundles to this store. A rollback needs no such check.
    pub fn check_project(&self) -> Result<()> {
        project::check_store(&self.base.entries, &self.options, self.store)
    }

    /// Uploads the bundle of a host, unless the store has it intact. Threads may call this at once.
    ///
    /// The bundle is encrypted if the facts have an SSH key, whether or not a secret is known to be in it.
    pub fn add(&self, host: &str, facts: &Map, catalog: &Catalog) -> Result<()> {
        admission::require_name(host)?;
        let key = HostKey::of(facts)?;
        if key.is_none() && !self.options.allows_plaintext {
            admission::require_no_secrets(catalog)?;
        }
        let encoded = admission::encode(catalog, Some(host), 0)?;
        let digest = encoded.digest.to_string();
        let fingerprint = key.as_ref().map(|key| key.fingerprint.clone());
        let signers = lockout::signers_in(catalog)?;
        let ownership = self.ownership_of_catalog(host, catalog)?;
        if let Some(known) = self.base.entries.get(host)
            && known.digest == digest
            && known.key == fingerprint
        {
            if known.is_intact(self.store)? {
                locked(&self.entries)
                    .insert(host.to_owned(), Entry { signers, ownership, ..known.clone() });
                return Ok(());
            }
            locked(&self.repaired).push(host.to_owned());
        }
        let bytes = match key {
            Some(key) => key.seal(&encoded.bytes)?,
            None => encoded.bytes,
        };
        let object = sha256(&bytes);
        self.base.doomed.require_spared(&object_name(&object), self.store)?;
        self.store.put(&object_name(&object), &bytes)?;
        let entry = Entry {
            digest,
            object,
            size: bytes.len() as u64,
            key: fingerprint,
            signers,
            ownership,
        };
        locked(&self.entries).insert(host.to_owned(), entry);
        Ok(())
    }

    /// Gives hosts their bundles of an earlier release, by default of the one before the current.
    ///
    /// `select` gets the names of its hosts, and returns the positions of those to take.
    pub fn restore(
        &mut self,
        sequence: Option<u64>,
        select: impl FnOnce(&[&str]) -> Result<Vec<usize>>,
    ) -> Result<()> {
        let hint = "publish the earlier configuration again";
        let (index, signer) = self.base.earlier(sequence, &self.options.signers, self.store)?;
        let (earlier, has_lost_parts) = index.surviving_entries(self.store)?;
        if has_lost_parts {
            return Err(
                self.damage(format!("the store has lost a part of {}", index.release), hint)
            );
        }
        let current = &self.base.entries;
        let mut names: Vec<_> = earlier.keys().map(String::as_str).collect();
        if self.options.keeps_other_hosts {
            // Otherwise a later host would be taken for a misspelled earlier one.
            names.extend(
                current.keys().filter(|host| !earlier.contains_key(*host)).map(String::as_str),
            );
        }
        let mut selected = Part::new();
        for host in select(&names)?.into_iter().map(|at| names[at]) {
            let problem = match (earlier.get(host), current.get(host)) {
                (None, _) => "has no bundle",
                (Some(old), Some(new)) if old.key.is_some() && old.key != new.key => {
                    "is encrypted to another key"
                }
                (Some(old), new) => {
                    selected.insert(
                        host.to_owned(),
                        self.restored_entry(old, index.release.sequence, new),
                    );
                    continue;
                }
            };
            let error =
                Diagnostic::error("usage", format!("{} {problem} for `{host}`", index.release));
            return Err(error
                .hint("select the other hosts, or publish the earlier configuration again")
                .into());
        }
        self.require_intact(&selected, hint)?;
        self.problems.extend(project::dropped_prune(&selected, &self.options));
        self.problems.extend(lockout::revived_signers(&selected, current));
        if signer != self.key.fingerprint() {
            self.problems.extend(lockout::unknown_signers(&selected, current));
        }
        locked(&self.entries).extend(selected);
        self.restored = Some(index.release);
        Ok(())
    }

    /// Returns the entry of a host that goes back to `old`, which is from the release `sequence`.
    fn restored_entry(&self, old: &Entry, sequence: u64, current: Option<&Entry>) -> Entry {
        let last = self.base.sequence();
        let undone = match current {
            // The host has this bundle, and has had no other that is still to undo. So a repeated rollback changes nothing.
            Some(current)
                if current.object == old.object
                    && current.ownership.has_undone_all(sequence + 1..=last.saturating_sub(1)) =>
            {
                current.ownership.undone.clone()
            }
            _ => old.ownership.undone_with(sequence + 1..=last),
        };
        let project =
            current.and_then(|it| it.ownership.project.as_ref()).or(old.ownership.project.as_ref());
        let ownership = Ownership {
            project: project.cloned(),
            prune: project::prunes(project.map(String::as_str), &self.options),
            facts: old.ownership.facts.clone(),
            ..self.ownership_after(current, undone)
        };
        Entry { ownership, ..old.clone() }
    }

    fn ownership_of_catalog(&self, host: &str, catalog: &Catalog) -> Result<Ownership> {
        let current = self.base.entries.get(host);
        if let Some(current) = current {
            project::check_host(current, &self.options)?;
        }
        let undone = current.map_or_default(|entry| entry.ownership.undone.clone());
        let mut ownership = self.ownership_after(current, undone);
        if let Some(project) = &self.options.project {
            ownership.project = Some(project.name.clone());
            ownership.prune = project.prunes;
            if project.prunes {
                ownership.facts.clone_from(&catalog.facts);
            }
        }
        if !ownership.decisions.forget.is_empty() {
            let resources = Resources::of_catalog(catalog, false)?;
            ownership.still_declared = Some(resources.still_declared(&ownership.decisions));
        }
        Ok(ownership)
    }

    /// Adds the decisions of this release to those of a host's current entry.
    fn ownership_after(
        &self,
        current: Option<&Entry>,
        undone: Vec<RangeInclusive<u64>>,
    ) -> Ownership {
        let decisions = self.options.decisions.clone();
        let earlier_decisions = current.map_or_default(|entry| {
            entry.ownership.decisions_before(self.base.sequence(), &decisions)
        });
        Ownership { decisions, earlier_decisions, undone, ..Ownership::default() }
    }

    /// Signs the index, replaces that of the store, and prunes.
    pub fn finish(mut self) -> Result<Published> {
        let entries = self.all_entries()?;
        let signer = self.key.fingerprint();
        lockout::require_own_signer(&entries, &signer)?;

        let unchanged = self.base.index.clone().filter(|_| self.is_current(&entries));
        let is_new = unchanged.is_none();
        let mut index = match unchanged {
            Some(index) => index,
            None => self.upload_index(&entries)?,
        };
        match lockout::objections(self.store, &entries, index.release.sequence, &signer) {
            Ok(objections) => self.problems.extend(objections),
            Err(errors) => self.note_unchecked("the agents will accept the release", &errors),
        }

        index.prunes = self.base.doomed.announcements();
        let prune = match self.options.keep {
            Some(keep) => Prune::prepare(self.store, &index, &entries, keep, &self.base.doomed)?,
            None => None,
        };
        index.prunes.extend(prune.as_ref().map(|prune| prune.announcement.clone()));
        let stored = self.base.stored.as_ref();
        if is_new || prune.is_some() {
            let version = stored.map(|it| it.version.as_str());
            self.store.replace_index(&index.signed(&self.key)?, version)?;
        } else {
            self.store.require_index(stored)?;
        }

        let store = self.store;
        let mut published = self.into_published(index.release, is_new, &entries);
        if let Some(prune) = &prune {
            published.problems.extend(prune.warning());
        }
        match prune.map(|prune| prune.finish(store)).transpose() {
            Ok(pruned) => published.pruned = pruned,
            Err(errors) => published.problems.extend(errors),
        }
        Ok(published)
    }

    /// Returns the added entries, and those of the hosts that keep their bundle.
    fn all_entries(&mut self) -> Result<Part> {
        let mut entries = std::mem::take(&mut *locked(&self.entries));
        if self.options.keeps_other_hosts {
            if self.base.has_lost_parts {
                let message = "the store has lost a part of the current release".to_owned();
                return Err(self.damage(message, "publish for all hosts, without a selection"));
            }
            let mut others = self.base.entries.clone();
            others.retain(|host, _| !entries.contains_key(host));
            self.require_intact(&others, "select these hosts too, or publish for all")?;
            self.problems.extend(project::partial_forget(&others, &self.options));
            entries.append(&mut others);
        }
        Ok(entries)
    }

    /// Reads bundles that cannot be uploaded again. A rule of expiry or a partial restore may have removed them.
    fn require_intact(&self, entries: &Part, hint: &str) -> Result<()> {
        let entries: Vec<_> = entries.iter().collect();
        let lost = workers::try_map(&entries, REQUESTS_AT_ONCE, |(host, entry)| -> Result<_> {
            let is_doomed = self.base.doomed.has(&object_name(&entry.object));
            Ok((is_doomed || !entry.is_intact(self.store)?).then_some(*host))
        })?;
        let lost: Vec<_> = lost.into_iter().flatten().collect();
        if lost.is_empty() {
            return Ok(());
        }
        Err(self.damage(format!("the store has lost the bundle of {}", some_of(&lost)), hint))
    }

    /// Returns the error for a damaged store, unless the work of another publisher explains what was found.
    fn damage(&self, message: String, hint: &str) -> Diagnostics {
        match self.store.require_index(self.base.stored.as_ref()) {
            Ok(()) => refusal(message, hint),
            Err(overtaken) => overtaken,
        }
    }

    /// A publisher may lack the permissions for a check, and can still publish.
    fn note_unchecked(&mut self, question: &str, errors: &Diagnostics) {
        let message = format!("it is unknown whether {question}: {}", crate::summary(errors));
        let hint = "check the hosts with `strata status --from`";
        self.problems.push(Diagnostic::warning(code::STORE, message).hint(hint));
    }

    /// Whether the current release has these bundles and this key. The same bundles are worth a release under
    /// another key, because the earlier one may be about to go.
    fn is_current(&self, entries: &Part) -> bool {
        let is_known = |(host, entry): (&String, &Entry)| {
            self.base.entries.get(host).is_some_and(|current| {
                current.object == entry.object && current.ownership.amounts_to(&entry.ownership)
            })
        };
        self.options.sequence.is_none()
            && self.base.signer == Some(self.key.fingerprint())
            && !self.base.has_lost_parts
            && entries.len() == self.base.entries.len()
            && entries.iter().all(is_known)
    }

    /// Makes the new index, and uploads all that it names.
    fn upload_index(&self, entries: &Part) -> Result<Index> {
        let release = Release { sequence: self.sequence, name: self.options.name.clone() };
        let (mut index, mut parts) = Index::new(release, entries, &self.base.doomed);
        if let Some(current) = &self.base.index {
            index.previous = Some(current.release.sequence);
            if self.base.signer.is_some() && !self.base.has_lost_parts {
                parts.retain(|part| !current.has_part(part));
            }
        }
        workers::try_map(&parts, REQUESTS_AT_ONCE, |part| {
            self.store.put(&object_name(&sha256(part)), part)
        })?;
        self.base.archive(self.store)?;
        Ok(index)
    }

    fn into_published(self, release: Release, is_new: bool, entries: &Part) -> Published {
        let mut repaired = locked(&self.repaired).clone();
        repaired.sort();
        let mut moved = Vec::new();
        let mut joined = Vec::new();
        for (host, entry) in entries {
            match self.base.entries.get(host) {
                Some(old) if old.digest == entry.digest && old.key == entry.key => {}
                None if !self.base.has_lost_parts => joined.push(host.clone()),
                _ => moved.push(host.clone()),
            }
        }
        Published {
            store: self.store.name().to_owned(),
            is_first: self.base.stored.is_none(),
            restored: self.restored,
            release,
            is_new,
            hosts: entries.len(),
            moved,
            joined,
            left: self.base.entries.into_keys().filter(|it| !entries.contains_key(it)).collect(),
            in_plain_text: entries.values().filter(|entry| entry.key.is_none()).count(),
            repaired,
            pruned: None,
            problems: self.problems,
        }
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
