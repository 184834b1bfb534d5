//! Lets a host that a run has renamed find its bundle, until a release has the new name.
//!
//! Any other new name may be that of a cloned disk, which must not get the bundle of its original.

use std::path::Path;

use serde::{Deserialize, Serialize};
use strata_apply::Options;

use super::guarded_file::on_disk;
use crate::{HostState, Result, to_json};

const FILE: &str = "renamed.json";

#[derive(Serialize, Deserialize)]
struct Renaming {
    /// The host's name in the release.
    from: String,
    to: Vec<String>,
}

/// Lists the name of the host now, and the one after a reboot.
pub(super) fn names(options: &Options) -> Vec<String> {
    let mut names = Vec::from_iter(options.host_name());
    if options.root.is_none() {
        let file = on_disk(Path::new("/etc/hostname")).unwrap_or_default();
        let text = String::from_utf8_lossy(&file);
        let mut lines = text.lines().map(str::trim);
        names.extend(lines.find(|it| !it.is_empty() && !it.starts_with('#')).map(str::to_owned));
    }
    names
}

/// Records that the bundle for `host` has run, if that has changed the [`names`].
pub(super) fn note(
    host: &str,
    before: &[String],
    options: &Options,
    state: &HostState,
) -> Result<()> {
    let after = names(options);
    if after == before {
        return Ok(());
    }
    state.directory.write(FILE, &to_json(&Renaming { from: host.to_owned(), to: after }))
}

/// Returns what the releases called the host before a run gave it this name.
pub(super) fn former_name(name: &str, state: &HostState) -> Result<Option<String>> {
    let renaming = state.read_json::<Renaming>(FILE)?;
    Ok(renaming.filter(|it| it.to.iter().any(|new| new == name)).map(|it| it.from))
}
