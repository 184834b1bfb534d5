//! What a publisher finds in a store, and builds the next release on.

use strata_diagnostics::{Diagnostic, Diagnostics};

use super::index::{archive_name, archived_sequences};
use super::prune::Doomed;
use super::{Index, Part, PublishOptions, Signers, refusal};
use crate::store::{MAX_INDEX_BYTES, Versioned};
use crate::{ReleaseStore, Result};

/// The state of a store when a publisher began.
#[derive(Default)]
pub(super) struct Base {
    pub stored: Option<Versioned>,
    /// The current index, if it can be parsed.
    pub index: Option<Index>,
    /// The fingerprint of its key. With `--sequence`, an index can lack a known one, and is then not trusted.
    pub signer: Option<String>,
    /// The entries of a trusted index, as far as the store still has its parts.
    pub entries: Part,
    pub has_lost_parts: bool,
    pub doomed: Doomed,
}

impl Base {
    pub(super) fn read(store: &ReleaseStore, options: &PublishOptions) -> Result<Self> {
        let mut base = Self { stored: store.index()?, ..Self::default() };
        let Some(stored) = &base.stored else { return Ok(base) };
        match Index::verified(&stored.bytes, &options.signers) {
            Ok((index, signer)) => {
                if options.sequence.is_some_and(|it| it <= index.release.sequence) {
                    let message = format!("the store has {} already", index.release);
                    let error = Diagnostic::error("usage", message);
                    return Err(error.hint("pass a higher `--sequence`").into());
                }
                (base.entries, base.has_lost_parts) = index.surviving_entries(store)?;
                base.index = Some(index);
                base.signer = Some(signer);
            }
            Err(_) if options.sequence.is_some() => {
                base.index = Index::unverified(&stored.bytes).ok();
            }
            Err(errors) => {
                let hint =
                    "pass the other keys with `--signers FILE`, or start again with `--sequence N`";
                return Err(with_hint(errors, hint));
            }
        }
        if let Some(index) = &base.index {
            base.doomed = Doomed::read(index, store)?;
        }
        Ok(base)
    }

    /// The number of the current release, or 0.
    pub(super) fn sequence(&self) -> u64 {
        self.index.as_ref().map_or(0, |index| index.release.sequence)
    }

    /// Returns the highest archived release, if the archives show that the store had reached `next` before.
    /// Its index was then lost, or restored from a backup.
    pub(super) fn overtaken_by(
        &self,
        next: u64,
        signers: &Signers,
        store: &ReleaseStore,
    ) -> Result<Option<u64>> {
        // One request rules out the usual case, and needs no permission to list.
        if self.stored.is_some() && store.get(&archive_name(next), MAX_INDEX_BYTES)?.is_none() {
            return Ok(None);
        }
        for sequence in archived_sequences(store)?.range(next..).rev() {
            let bytes = store.get(&archive_name(*sequence), MAX_INDEX_BYTES)?.unwrap_or_default();
            if Index::verified(&bytes, signers).is_ok_and(|it| it.0.release.sequence == *sequence) {
                return Ok(Some(*sequence));
            }
        }
        Ok(None)
    }

    /// Copies the index to `releases`. Only one that was current is archived, so a killed publisher leaves no
    /// signed one behind.
    pub(super) fn archive(&self, store: &ReleaseStore) -> Result<()> {
        let (Some(stored), Some(index)) = (&self.stored, &self.index) else { return Ok(()) };
        let name = archive_name(index.release.sequence);
        // A forged index must not take the place of a real one.
        if self.signer.is_none() && store.get(&name, MAX_INDEX_BYTES)?.is_some() {
            return Ok(());
        }
        store.put(&name, &stored.bytes)
    }

    /// Reads an earlier index and its signer, by default the one that the current index replaced.
    pub(super) fn earlier(
        &self,
        sequence: Option<u64>,
        signers: &Signers,
        store: &ReleaseStore,
    ) -> Result<(Index, String)> {
        let previous = self.index.as_ref().and_then(|index| index.previous);
        let wanted = sequence.or(previous).unwrap_or(self.sequence().saturating_sub(1));
        let name = archive_name(wanted);
        let may_exist = wanted < self.sequence() && !self.doomed.has(&name);
        let bytes = if may_exist { store.get(&name, MAX_INDEX_BYTES)? } else { None };
        let Some(bytes) = bytes else {
            let number = sequence.map_or_default(|it| format!(" {it}"));
            let message = format!("`{}` has no earlier release{number}", store.name());
            let hint =
                "`strata status --from` shows the current release; `--keep` deletes old ones";
            return Err(Diagnostic::error("usage", message).hint(hint).into());
        };
        let hint =
            format!("if that key has signed release {wanted}, pass it with `--signers FILE`");
        let (index, signer) =
            Index::verified(&bytes, signers).map_err(|errors| with_hint(errors, &hint))?;
        if index.release.sequence != wanted {
            let message = format!("the store has {} instead of release {wanted}", index.release);
            return Err(refusal(message, "find out who else writes to the store"));
        }
        Ok((index, signer))
    }
}

fn with_hint(errors: Diagnostics, hint: &str) -> Diagnostics {
    errors.into_iter().map(|error| error.hint(hint)).collect()
}
