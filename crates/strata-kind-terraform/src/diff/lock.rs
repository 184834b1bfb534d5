//! Compares the versions of providers in `.terraform.lock.hcl`. The rest of that file only verifies the downloads.

use strata_diagnostics::SourceMap;
use strata_files::{Contents, DiffSide, Files, OldAndNew, path};
use strata_repository::{DiffRequest, Sides};
use strata_site::State;
use strata_site::diff::{Change, Evidence};
use strata_terraform::locked_versions;
use strata_value::Value;

use super::paths::LOCK_FILE;
use super::verdicts::FileVerdicts;

const KEY: &str = "locked_providers";

/// Compares the lock file of a root module if it has changed, and marks the file as compared.
pub(crate) fn compare(
    directories: OldAndNew<&str>,
    revisions: &Sides,
    request: &DiffRequest<'_>,
    sources: &SourceMap,
    verdicts: &mut FileVerdicts,
) -> Vec<Change> {
    let lock_files = directories.map(|directory| path::join(directory, LOCK_FILE));
    let files = revisions.files();
    let identities = DiffSide::BOTH.map(|side| files[side].identity(&lock_files[side]));
    if !verdicts.files.iter().any(|file| identities.contains(&file.path)) {
        return Vec::new();
    }
    let versions =
        DiffSide::BOTH.map(|side| read_locked_versions(&*files[side], &lock_files[side], sources));
    let [Some(old), Some(new)] = &versions else { return Vec::new() };
    for verdict in &mut verdicts.files {
        if identities.contains(&verdict.path) {
            verdict.result = Ok(Evidence::Compared);
        }
    }
    if !request.wants(KEY) {
        return Vec::new();
    }
    Change::between(KEY, OldAndNew { old, new }, OldAndNew::same(sources))
}

/// Reads the version of each provider. A missing lock file counts as empty, and an invalid one gives `None`.
fn read_locked_versions(files: &dyn Files, lock_file: &str, sources: &SourceMap) -> Option<State> {
    let contents = files.read(lock_file, u64::MAX).ok()?;
    let text = String::from_utf8(contents.map_or_else(Vec::new, Contents::into_vec)).ok()?;
    let versions = locked_versions(&sources.add(lock_file, text.into()))?;
    Some(State::Value(Value::object(versions)))
}
