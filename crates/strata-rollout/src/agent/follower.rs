//! Follows the releases of a store, and keeps the host's last good bundle.
//!
//! Two files in the state directory outlive the agent. `sequence` has the highest number that it has accepted.
//! `release` has a line of JSON and the bundle as it was stored, and so is replaced at once.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use strata_apply::{Options, is_same_host};
use strata_diagnostics::Diagnostic;
use strata_manifest::bundle::Bundle;

use super::Config;
use crate::fleet::Report;
use crate::release::{Entry, Index, Part, Signers, refusal, unseal};
use crate::{HostState, Release, ReleaseStore, Result, code, sha256, to_json};

const SEQUENCE: &str = "sequence";
const RELEASE: &str = "release";
const FORMAT: &str = "strata-accepted/1";

pub(super) struct Follower {
    pub store: ReleaseStore,
    state: HostState,
    signers: PathBuf,
    identities: Vec<PathBuf>,
    /// The host's name, and whether a release must have exactly that.
    name: String,
    is_exact: bool,
    /// The highest sequence number so far, which a full disk may lack.
    sequence: u64,
    /// The SHA-256 of the index that `accepted` is from.
    index: Option<String>,
    accepted: Option<Accepted>,
    /// The stored bundle, while it cannot be written to the disk.
    unsaved: Option<Vec<u8>>,
}

/// The host's part in a release.
#[derive(Clone, Serialize, Deserialize)]
struct Accepted {
    format: String,
    release: Release,
    /// The fingerprint of the key that has signed it.
    signer: String,
    host: String,
    entry: Entry,
}

impl Follower {
    pub(super) fn new(
        store: ReleaseStore,
        config: &Config,
        options: &Options,
        state: HostState,
    ) -> Result<Self> {
        let default = |path| Config::default_path(path, options.root.as_deref());
        let signers = config.signers.clone().unwrap_or_else(|| default("/etc/strata/signers"));
        Signers::read(&signers)?;
        let Some(name) = config.node.clone().or_else(|| options.host_name()) else {
            let error = Diagnostic::error(code::AGENT_CONFIG, "the image has no name");
            return Err(error.hint("pass `--node NAME`").into());
        };
        let of_server =
            || ["/etc/ssh/ssh_host_ed25519_key", "/etc/ssh/ssh_host_rsa_key"].map(default).into();
        let mut follower = Self {
            store,
            state,
            signers,
            identities: config.identity.clone().map_or_else(of_server, |path| vec![path]),
            name,
            is_exact: config.node.is_some(),
            sequence: 0,
            index: None,
            accepted: None,
            unsaved: None,
        };
        follower.accepted = follower.saved()?.map(|(accepted, _)| accepted);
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
        report.sequence = Some(self.sequence);
    }

    /// Looks for a new release. Returns whether the host has another bundle now.
    pub(super) fn refresh(&mut self) -> Result<bool> {
        // The file is read each time, so that a release can bring the next key.
        let signers = Signers::read(&self.signers)?;
        let bytes = Index::bytes_in(&self.store)?;
        let (index, signer) = Index::verified(&bytes, &signers)?;
        let digest = sha256(&bytes);
        if self.index.as_ref() == Some(&digest) {
            return Ok(false);
        }
        self.accept_sequence(&index.release)?;
        let part = index.part_of(&self.name, &self.store)?;
        let (host, entry) = self.own_entry(part, &index.release)?;
        let new =
            Accepted { format: FORMAT.to_owned(), release: index.release, signer, host, entry };
        let is_same = |old: &Accepted| old.entry == new.entry && old.host == new.host;
        let known = self.saved()?.filter(|(old, _)| is_same(old));
        let has_moved = known.is_none();
        let is_saved = known
            .as_ref()
            .is_some_and(|(old, _)| old.release == new.release && old.signer == new.signer);
        let stored = match known {
            Some((_, stored)) => stored,
            None => new.entry.read(&self.store)?,
        };
        // A bundle that this host cannot open must not replace the last good one.
        self.open(&new, &stored)?;
        if !is_saved {
            self.unsaved = if self.save(&new, &stored).is_ok() { None } else { Some(stored) };
        }
        self.accepted = Some(new);
        self.index = Some(digest);
        Ok(has_moved)
    }

    /// Returns the last good bundle with its release, and what a record should note. `None` if there is none.
    pub(super) fn bundle(&mut self, notes: &mut Vec<String>) -> Result<Option<(Bundle, Release)>> {
        let Some((accepted, stored)) = self.saved()? else {
            // The file may have been lost, and the next look at the store replaces it.
            self.index = None;
            return Ok(None);
        };
        if !Signers::read(&self.signers)?.has(&accepted.signer) {
            let message = format!(
                "{} is signed by {}, which was removed from the signers",
                accepted.release, accepted.signer
            );
            return Err(refusal(message, "publish with another key"));
        }
        if self.unsaved.is_some() {
            match self.save_sequence().and_then(|()| self.save(&accepted, &stored)) {
                Ok(()) => self.unsaved = None,
                Err(errors) => notes
                    .push(format!("the release is only in memory: {}", crate::summary(&errors))),
            }
        }
        Ok(Some((self.open(&accepted, &stored)?, accepted.release)))
    }

    fn accept_sequence(&mut self, release: &Release) -> Result<()> {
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
        self.sequence = self.sequence.max(on_disk).max(of_bundle);
        if release.sequence < self.sequence {
            let message = format!(
                "the store has {release}, but this host has seen release {}",
                self.sequence
            );
            return Err(refusal(
                message,
                "if the store was restored or is new, publish with a higher `--sequence`",
            ));
        }
        self.sequence = release.sequence;
        if on_disk < self.sequence {
            // A full disk must not stop the release that would free it. `bundle` tries again, and notes a failure.
            let _ = self.save_sequence();
        }
        Ok(())
    }

    fn save(&self, accepted: &Accepted, stored: &[u8]) -> Result<()> {
        self.state.directory.write(RELEASE, &[&to_json(accepted), stored].concat())
    }

    /// Whether a name in a release may be this host's.
    fn answers_to(&self, host: &str) -> bool {
        host == self.name || !self.is_exact && is_same_host(host, &self.name)
    }

    fn save_sequence(&self) -> Result<()> {
        self.state.directory.write(SEQUENCE, format!("{}\n", self.sequence).as_bytes())
    }

    fn own_entry(&mut self, mut part: Part, release: &Release) -> Result<(String, Entry)> {
        if let Some(exact) = part.remove_entry(&self.name) {
            return Ok(exact);
        }
        let mut alike = part.into_iter().filter(|(host, _)| self.answers_to(host));
        let hint = "give the host's name in the release as `node`";
        match (alike.next(), alike.next()) {
            (Some(only), None) => Ok(only),
            (Some((one, _)), Some((other, _))) => {
                Err(refusal(format!("`{}` may be `{one}` or `{other}`", self.name), hint))
            }
            (None, _) => {
                // The agent must not keep applying the bundle of a removed host.
                self.accepted = None;
                self.unsaved = None;
                self.state.directory.remove(RELEASE)?;
                Err(refusal(format!("{release} has no bundle for `{}`", self.name), hint))
            }
        }
    }

    /// Returns the last good bundle as it was stored. A damaged file is as good as none.
    fn saved(&self) -> Result<Option<(Accepted, Vec<u8>)>> {
        if let (Some(accepted), Some(stored)) = (&self.accepted, &self.unsaved) {
            return Ok(Some((accepted.clone(), stored.clone())));
        }
        let mut bytes = self.state.directory.read(RELEASE)?.unwrap_or_default();
        let stored =
            bytes.split_off(bytes.iter().position(|byte| *byte == b'\n').map_or(0, |at| at + 1));
        let Ok(accepted) = serde_json::from_slice::<Accepted>(&bytes) else { return Ok(None) };
        // A disk may have been cloned from another host.
        let is_own = self.answers_to(&accepted.host);
        let is_whole = accepted.format == FORMAT && accepted.entry.object == sha256(&stored);
        Ok((is_own && is_whole).then_some((accepted, stored)))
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
