//! Follows the releases of a store, and keeps the host's last good bundle.
//!
//! Two files in the state directory outlive the agent. `sequence` has the highest number that it has accepted.
//! `release` has a line of JSON and the bundle as it was stored, and so is replaced at once.

use std::cell::Cell;
use std::path::PathBuf;
use std::rc::Rc;

use serde::{Deserialize, Serialize};
use strata_apply::{Options, is_same_host};
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_manifest::bundle::Bundle;

use super::last_good::{LastGood, Place};
use super::{Config, renaming};
use crate::fleet::Report;
use crate::release::{Entry, Index, Signers, fingerprint_of_identity, refusal, unseal};
use crate::reread::with_index;
use crate::{HostState, Release, ReleaseStore, Result, code, sha256, to_json};

const SEQUENCE: &str = "sequence";
const RELEASE: &str = "release";
const FORMAT: &str = "strata-accepted/1";
const SET_NODE: &str = "give the host's name in the release as `node`";

pub(super) struct Follower {
    pub store: Rc<ReleaseStore>,
    state: HostState,
    signers: PathBuf,
    identities: Vec<PathBuf>,
    /// The fingerprint of the key that the store's latest bundle is encrypted to.
    wanted_key: Option<String>,
    /// The host's name, and whether a release must have exactly that.
    name: String,
    is_exact: bool,
    /// See [`renaming`].
    former_name: Option<String>,
    /// The highest sequence number so far, which a full disk may lack.
    sequence: u64,
    /// The SHA-256 of the index that `accepted` is from.
    pub index: Option<String>,
    accepted: Option<Accepted>,
    /// The file `release` for `accepted`, until its bundle has worked.
    pub untried: Option<Vec<u8>>,
    /// The bundle in `untried` until its first run, which thus need not decrypt it again.
    opened: Cell<Option<Bundle>>,
    pub last_good: LastGood,
}

/// The host's part in a release.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Accepted {
    format: String,
    pub release: Release,
    /// The fingerprint of the key that has signed it.
    pub signer: String,
    pub host: String,
    pub entry: Entry,
}

impl Follower {
    pub(super) fn new(
        address: &str,
        config: &Config,
        options: &Options,
        state: &HostState,
    ) -> Result<Self> {
        let store = Rc::new(ReleaseStore::open(address, &options.fetch)?);
        let Some(name) = config.node.clone().or_else(|| options.host_name()) else {
            let error = Diagnostic::error(code::AGENT_CONFIG, "the image has no name");
            return Err(error.hint("pass `--node NAME`").into());
        };
        let former_name = match config.node {
            Some(_) => None,
            None => renaming::former_name(&name, state)?,
        };
        let mut follower = Self {
            store,
            state: state.clone(),
            signers: config.signers_path(options),
            identities: config.identity_paths(options),
            wanted_key: None,
            name,
            is_exact: config.node.is_some(),
            former_name,
            sequence: 0,
            index: None,
            accepted: None,
            untried: None,
            opened: Cell::new(None),
            last_good: LastGood::new(Place::State(state.clone(), RELEASE)),
        };
        let file = follower.last_good.read().unwrap_or_default();
        follower.accepted = follower.parse(&file).map(|(accepted, _)| accepted);
        Ok(follower)
    }

    /// The name to report under.
    pub(super) fn host(&self) -> &str {
        self.accepted.as_ref().map_or(&self.name, |accepted| &accepted.host)
    }

    /// Adds what a publisher must know to a report.
    pub(super) fn describe(&self, report: &mut Report) {
        // A look at the store reports a file that cannot be read.
        report.signers = Some(Signers::read(&self.signers).unwrap_or_default().fingerprints());
        report.sequence = Some(self.highest_sequence().unwrap_or(self.sequence));
        let files = self.identities.iter().filter_map(|path| std::fs::read(path).ok());
        let mut own_keys = files.filter_map(fingerprint_of_identity);
        report.missing_key = self.wanted_key.clone().filter(|key| !own_keys.any(|it| it == *key));
    }

    /// The sequence number of the last release that the host has fetched its bundle of.
    pub(super) fn accepted(&self) -> Option<u64> {
        self.accepted.as_ref().map(|it| it.release.sequence)
    }

    /// Looks for a new release. Returns whether it needs a run.
    pub(super) fn refresh(&mut self) -> Result<bool> {
        // The file is read each time, so that a release can bring the next key.
        let signers = Signers::read(&self.signers)?;
        with_index(&Rc::clone(&self.store), |index| self.follow(index, &signers))
    }

    /// Fails unless the store has a release that this host would take. It changes nothing.
    pub(super) fn probe(&self, signers: &Signers) -> Result<()> {
        with_index(&self.store, |bytes| {
            let (index, _) = Index::verified(bytes, signers)?;
            self.require_recent(&index.release)?;
            self.own_entry(&index)?.map(drop).ok_or_else(|| self.not_listed(&index))
        })
    }

    /// Opens one version of the file `release`. Returns `None` if it is damaged.
    pub(super) fn bundle(&self, file: &[u8]) -> Result<Option<(Bundle, Accepted)>> {
        let Some((accepted, stored)) = self.parse(file) else { return Ok(None) };
        if !Signers::read(&self.signers)?.has(&accepted.signer) {
            let message = format!(
                "{} is signed by {}, which was removed from the signers",
                accepted.release, accepted.signer
            );
            return Err(refusal(message, "publish with another key"));
        }
        let bundle = match self.opened.take() {
            Some(bundle) if self.untried.as_deref() == Some(file) => bundle,
            _ => self.open(&accepted, stored)?,
        };
        Ok(Some((bundle, accepted)))
    }

    fn follow(&mut self, bytes: &[u8], signers: &Signers) -> Result<bool> {
        let (index, signer) = Index::verified(bytes, signers)?;
        let digest = sha256(bytes);
        if self.index.as_ref() == Some(&digest) {
            return Ok(false);
        }
        if self.require_recent(&index.release)? < index.release.sequence {
            self.sequence = index.release.sequence;
            // A full disk must not stop the release that would free it. The file `release` has the number too.
            let _ = self.state.directory.write(SEQUENCE, format!("{}\n", self.sequence).as_bytes());
        }
        let Some((host, entry)) = self.own_entry(&index)? else {
            // The agent must not keep applying the bundle of a removed host.
            self.accepted = None;
            self.index = None;
            self.last_good = LastGood::new(Place::State(self.state.clone(), RELEASE));
            self.state.directory.remove(RELEASE)?;
            return Err(self.not_listed(&index));
        };
        self.wanted_key.clone_from(&entry.key);
        let new =
            Accepted { format: FORMAT.to_owned(), release: index.release, signer, host, entry };
        let has_bundle =
            |old: &Accepted| old.entry.object == new.entry.object && old.host == new.host;
        let is_same =
            |old: &Accepted| has_bundle(old) && old.entry.ownership == new.entry.ownership;
        let good_file = self.last_good.read().unwrap_or_default();
        let known = self.parse(&good_file).filter(|(old, _)| has_bundle(old));
        let stored = match &known {
            Some((_, stored)) => stored.to_vec(),
            None => new.entry.read(&self.store)?,
        };
        let bundle = self.open(&new, &stored)?;
        let file = [to_json(&new), stored].concat();

        // Under another key, the same bundle may remove its own signer.
        let has_worked = known.is_some_and(|(old, _)| is_same(&old) && old.signer == new.signer);
        let was_current =
            self.untried.take().is_none() && self.accepted.as_ref().is_some_and(is_same);
        if !has_worked {
            self.untried = Some(file);
            self.opened.set(Some(bundle));
        } else if file != good_file {
            // The next run tries again, and notes a failure.
            let _ = self.last_good.write(&file);
        }
        self.accepted = Some(new);
        self.index = Some(digest);
        Ok(!(has_worked && was_current))
    }

    fn highest_sequence(&self) -> Result<u64> {
        let on_disk = match self.state.directory.read(SEQUENCE)? {
            None => 0,
            Some(bytes) => String::from_utf8_lossy(&bytes).trim().parse().map_err(|_| {
                refusal(
                    format!("the state file `{SEQUENCE}` is not a number"),
                    "write the number of the current release into it",
                )
            })?,
        };
        let of_bundle = self.accepted.as_ref().map_or(0, |it| it.release.sequence);
        Ok(self.sequence.max(on_disk).max(of_bundle))
    }

    /// Returns the highest sequence number so far, unless the release is older.
    fn require_recent(&self, release: &Release) -> Result<u64> {
        let highest = self.highest_sequence()?;
        if release.sequence < highest {
            let message =
                format!("the store has {release}, but this host has seen release {highest}");
            return Err(refusal(
                message,
                "if the store was restored or is new, publish with a higher `--sequence`",
            ));
        }
        Ok(highest)
    }

    /// Whether a name in a release may be this host's.
    fn answers_to(&self, host: &str) -> bool {
        host == self.name || !self.is_exact && is_same_host(host, &self.name)
    }

    fn own_entry(&self, index: &Index) -> Result<Option<(String, Entry)>> {
        match (self.entry_by_name(index)?, &self.former_name) {
            (None, Some(former)) => Ok(index.part_of(former, &self.store)?.remove_entry(former)),
            (entry, _) => Ok(entry),
        }
    }

    fn entry_by_name(&self, index: &Index) -> Result<Option<(String, Entry)>> {
        let mut part = index.part_of(&self.name, &self.store)?;
        if let Some(exact) = part.remove_entry(&self.name) {
            return Ok(Some(exact));
        }
        let mut alike = part.into_iter().filter(|(host, _)| self.answers_to(host));
        match (alike.next(), alike.next()) {
            (Some((one, _)), Some((other, _))) => {
                Err(refusal(format!("`{}` may be `{one}` or `{other}`", self.name), SET_NODE))
            }
            (only, _) => Ok(only),
        }
    }

    fn not_listed(&self, index: &Index) -> Diagnostics {
        refusal(format!("{} has no bundle for `{}`", index.release, self.name), SET_NODE)
    }

    /// Splits the file `release`. A damaged one is as good as none.
    fn parse<'f>(&self, file: &'f [u8]) -> Option<(Accepted, &'f [u8])> {
        let (json, stored) = file.split_at(file.iter().position(|byte| *byte == b'\n')? + 1);
        let accepted = serde_json::from_slice::<Accepted>(json).ok()?;
        // A disk may have been cloned from another host.
        let is_own =
            self.answers_to(&accepted.host) || self.former_name.as_ref() == Some(&accepted.host);
        let is_whole = accepted.format == FORMAT && accepted.entry.object == sha256(stored);
        (is_own && is_whole).then_some((accepted, stored))
    }

    fn open(&self, accepted: &Accepted, stored: &[u8]) -> Result<Bundle> {
        let bundle = match &accepted.entry.key {
            Some(key) => Bundle::read(&unseal(stored, key, &self.identities)?),
            None => Bundle::read(stored),
        };
        let bundle = bundle.map_err(|damage| damage.diagnostic(&accepted.release.to_string()))?;
        if bundle.host() != Some(&accepted.host)
            || bundle.digest().to_string() != accepted.entry.digest
        {
            return Err(refusal(
                "the bundle is not the one that the index names",
                "publish again with `--sequence`",
            ));
        }
        Ok(bundle)
    }
}
