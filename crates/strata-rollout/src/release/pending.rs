//! Makes the next release of a store.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_manifest::Catalog;
use strata_value::Map;

use super::index::object_name;
use super::seal::HostKey;
use super::{Entry, Index, Part, Signers, SigningKey, admission, refusal};
use crate::store::{MAX_INDEX_BYTES, REQUESTS_AT_ONCE, Versioned};
use crate::{Release, ReleaseStore, Result, sha256, workers};

/// The settings of a [`PendingRelease`].
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct PublishOptions {
    /// What to call the release, such as its commit.
    pub name: Option<String>,
    /// The other keys that may have signed earlier releases.
    pub signers: Signers,
    /// Whether a bundle with secrets may be stored in plain text, if its host has no SSH key.
    pub allows_plaintext: bool,
    /// Starts again at this number. Nothing in the store is then used or checked.
    pub sequence: Option<u64>,
    /// Whether the hosts that get no bundle keep their current one. Otherwise they leave the release.
    pub keeps_other_hosts: bool,
}

/// A release in the making. No agent sees any of it before [`Self::finish`].
pub struct PendingRelease<'s> {
    store: &'s ReleaseStore,
    key: SigningKey,
    options: PublishOptions,
    stored: Option<Versioned>,
    /// The release that this one follows, with all its entries.
    current: Option<(Index, Part)>,
    entries: Mutex<Part>,
    restored: Option<Release>,
}

/// The result of a [`PendingRelease`].
#[derive(Debug)]
#[non_exhaustive]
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
        let stored = store.index()?;
        let mut current = None;
        if let Some(stored) = &stored {
            let verified = Index::verified(&stored.bytes, &options.signers);
            match (options.sequence, verified) {
                (None, verified) => {
                    let hint = "pass the other keys with `--signers FILE`, or start again with `--sequence N`";
                    let (index, _) = verified.map_err(|errors| with_hint(errors, hint))?;
                    let entries = index.entries(store)?;
                    current = Some((index, entries));
                }
                (Some(sequence), Ok((index, _))) if sequence <= index.release.sequence => {
                    let message = format!("the store has {} already", index.release);
                    return Err(Diagnostic::error("usage", message)
                        .hint("pass a higher `--sequence`")
                        .into());
                }
                (Some(_), _) => {}
            }
        }
        Ok(Self { store, key, options, stored, current, entries: Mutex::default(), restored: None })
    }

    /// Uploads the bundle of a host, unless the current release has it. Threads may call this at once.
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
        let known = self.current.as_ref().and_then(|(_, entries)| entries.get(host));
        let entry =
            if let Some(known) = known.filter(|it| it.digest == digest && it.key == fingerprint) {
                known.clone()
            } else {
                let bytes = match key {
                    Some(key) => key.seal(&encoded.bytes)?,
                    None => encoded.bytes,
                };
                let object = sha256(&bytes);
                self.store.put(&object_name(&object), &bytes)?;
                Entry { digest, object, size: bytes.len() as u64, key: fingerprint }
            };
        self.entries().insert(host.to_owned(), entry);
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
        let (index, earlier) = self.earlier(sequence)?;
        let current = self.current.iter().flat_map(|(_, entries)| entries);
        let current: BTreeMap<_, _> = current.map(|(host, entry)| (host.as_str(), entry)).collect();
        let mut names: Vec<_> = earlier.keys().map(String::as_str).collect();
        if self.options.keeps_other_hosts {
            // Otherwise a later host would be taken for a misspelled earlier one.
            names.extend(current.keys().filter(|host| !earlier.contains_key(**host)));
        }
        let mut selected = Vec::new();
        for host in select(&names)?.into_iter().map(|at| names[at]) {
            let problem = match (earlier.get(host), current.get(host)) {
                (None, _) => "has no bundle",
                (Some(old), Some(new)) if old.key.is_some() && old.key != new.key => {
                    "is encrypted to another key"
                }
                (Some(old), _) => {
                    selected.push((host.to_owned(), old.clone()));
                    continue;
                }
            };
            let error =
                Diagnostic::error("usage", format!("{} {problem} for `{host}`", index.release));
            return Err(error
                .hint("select the other hosts, or publish the earlier configuration again")
                .into());
        }
        // A rule of the store may have removed old objects.
        workers::try_map(&selected, REQUESTS_AT_ONCE, |(_, entry)| {
            entry.read(self.store).map(drop)
        })?;
        self.entries().extend(selected);
        self.restored = Some(index.release);
        Ok(())
    }

    fn earlier(&self, sequence: Option<u64>) -> Result<(Index, Part)> {
        let current = self.current.as_ref().map_or(0, |(index, _)| index.release.sequence);
        let wanted = sequence.unwrap_or(current.saturating_sub(1));
        let bytes = if wanted < current {
            self.store.get(&archive_name(wanted), MAX_INDEX_BYTES)?
        } else {
            None
        };
        let Some(bytes) = bytes else {
            let number = sequence.map(|it| format!(" {it}")).unwrap_or_default();
            let message = format!("`{}` has no earlier release{number}", self.store.name());
            let hint = "`strata status --from` shows the current release";
            return Err(Diagnostic::error("usage", message).hint(hint).into());
        };
        let (index, _) = Index::verified(&bytes, &self.options.signers).map_err(|errors| {
            with_hint(
                errors,
                &format!("if that key has signed release {wanted}, pass it with `--signers FILE`"),
            )
        })?;
        if index.release.sequence != wanted {
            let message =
                format!("the store has {} in the place of release {wanted}", index.release);
            return Err(refusal(message, "find out who else writes to the store"));
        }
        let entries = index.entries(self.store)?;
        Ok((index, entries))
    }

    /// Signs the index, and replaces that of the store.
    pub fn finish(self) -> Result<Published> {
        let none = Part::new();
        let earlier = self.current.as_ref().map_or(&none, |(_, entries)| entries);
        let mut entries =
            if self.options.keeps_other_hosts { earlier.clone() } else { Part::new() };
        entries.append(&mut self.entries());
        let mut moved = Vec::new();
        let mut joined = Vec::new();
        for (host, entry) in &entries {
            match earlier.get(host) {
                Some(old) if old == entry => {}
                Some(_) => moved.push(host.clone()),
                None => joined.push(host.clone()),
            }
        }
        let left: Vec<_> =
            earlier.keys().filter(|host| !entries.contains_key(*host)).cloned().collect();
        let current = self.current.as_ref().map(|(index, _)| index);
        let unchanged = current.filter(|_| entries == *earlier && self.has_signed_current());
        Ok(Published {
            release: match unchanged {
                Some(index) => index.release.clone(),
                None => self.write(&entries)?,
            },
            is_new: unchanged.is_none(),
            hosts: entries.len(),
            in_plain_text: entries.values().filter(|entry| entry.key.is_none()).count(),
            moved,
            joined,
            is_first: self.stored.is_none(),
            store: self.store.name().to_owned(),
            restored: self.restored.clone(),
            left,
        })
    }

    /// Otherwise the same bundles are worth a release: the earlier key may be about to go.
    fn has_signed_current(&self) -> bool {
        let own = Signers::default().with(&self.key);
        self.stored.as_ref().is_some_and(|stored| Index::verified(&stored.bytes, &own).is_ok())
    }

    fn write(&self, entries: &Part) -> Result<Release> {
        let current = self.current.as_ref().map(|(index, _)| index);
        let next = current.map_or(1, |index| index.release.sequence.saturating_add(1));
        let release = Release {
            sequence: self.options.sequence.unwrap_or(next),
            name: self.options.name.clone(),
        };
        let (index, mut parts) = Index::new(release, entries);
        let signed = index.signed(&self.key)?;
        parts.retain(|part| current.is_none_or(|current| !current.has_part(part)));
        workers::try_map(&parts, REQUESTS_AT_ONCE, |part| {
            self.store.put(&object_name(&sha256(part)), part)
        })?;
        // Only an index that was current is archived, so a killed publisher leaves no signed one behind.
        if let (Some(current), Some(stored)) = (current, &self.stored) {
            self.store.put(&archive_name(current.release.sequence), &stored.bytes)?;
        }
        self.store.replace_index(&signed, self.stored.as_ref().map(|it| it.version.as_str()))?;
        Ok(index.release)
    }

    fn entries(&self) -> MutexGuard<'_, Part> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn archive_name(sequence: u64) -> String {
    format!("releases/{sequence}")
}

fn with_hint(errors: Diagnostics, hint: &str) -> Diagnostics {
    let mut all = Diagnostics::new();
    all.extend(errors.into_iter().map(|error| error.hint(hint)));
    all
}
