//! Which hosts a change can reach, and which changed files a catalog covers.

use std::collections::BTreeSet;
use std::path::Path;

use strata_files::Changes;

use crate::diff::ledger::Ledger;
use crate::diff::{Diff, Gap, Gaps};
use crate::{Fleet, HostId};

/// Whether anything has changed that code can read, besides the data.
pub(super) fn has_other_code(gaps: &Gaps, changes: &Changes) -> bool {
    let is_metadata = |path: &String| Path::new(path).ends_with("metadata.json");
    [Gap::Code, Gap::Template, Gap::File, Gap::Puppetfile, Gap::Loaded, Gap::Submodule]
        .iter()
        .any(|gap| gaps.contains_key(gap))
        || changes.changed.iter().any(is_metadata)
}

/// Lists the hosts whose catalogs may differ. Only an evaluation can tell who runs a piece of code.
pub(super) fn hosts(
    fleets: [&Fleet; 2],
    diff: &Diff,
    ledger: Option<&Ledger<'_>>,
    has_other_code: bool,
) -> Vec<HostId> {
    let has_unknown_readers =
        [Gap::Variable, Gap::Level].iter().any(|it| diff.gaps.contains_key(it));
    let readers =
        ledger.filter(|_| !has_other_code && !has_unknown_readers).and_then(Ledger::readers);
    let Some(mut hosts) = readers else { return (0..fleets[1].hosts().len() as HostId).collect() };
    hosts.extend(diff.groups.iter().flat_map(|group| &group.hosts));
    hosts.into_iter().collect()
}

/// Removes the gaps of a comparison of keys that the catalogs have closed.
pub(super) fn remove_compared(gaps: &mut Gaps, fleets: [&Fleet; 2]) {
    gaps.remove(&Gap::Template);
    gaps.remove(&Gap::Merge);
    if fleets.into_iter().all(has_all_variables) {
        gaps.remove(&Gap::Variable);
    }
    retain(gaps, Gap::Code, |path| !is_compiled(path));
    // The server may serve the environment's own files through a mount that Strata does not know.
    let homes = fleets[1].trees().map(|it| it.layout().environment_directory(it.files()));
    let own_files: BTreeSet<_> =
        homes.map(|it| strata_files::path::clean(&format!("{it}/files"))).collect();
    retain(gaps, Gap::File, |path| {
        own_files.iter().any(|it| Path::new(path).starts_with(it))
            || has_directory(path, "scripts") && !has_directory(path, "files")
    });
}

fn retain(gaps: &mut Gaps, gap: Gap, is_kept: impl Fn(&str) -> bool) {
    let mut items = gaps.remove(&gap).unwrap_or_default();
    items.retain(|item| is_kept(item));
    if !items.is_empty() {
        gaps.insert(gap, items);
    }
}

/// Whether a file of code runs only in the compiler. Facts, types and providers run on the host.
fn is_compiled(path: &str) -> bool {
    let path_in_lib = format!("/{path}");
    Path::new(path).extension().is_some_and(|it| it == "pp")
        || Path::new(path).ends_with("environment.conf")
        || ["/lib/puppet/functions/", "/lib/puppet/parser/functions/"]
            .iter()
            .any(|it| path_in_lib.contains(it))
}

fn has_directory(path: &str, name: &str) -> bool {
    path.split('/').any(|part| part == name)
}

/// Whether the hosts or the code set each variable of the levels and tokens.
fn has_all_variables(fleet: &Fleet) -> bool {
    fleet.parts.iter().all(|part| {
        let site = &part.site;
        let of_levels = site.hierarchy.levels.iter().flat_map(|level| &level.tokens().variables);
        let tokens = site.hierarchy.files_in_use().flat_map(|file| file.tokens.iter());
        let mut variables = of_levels.chain(tokens.flat_map(|it| &it.variables));
        variables.all(|it| !site.hosts.may_get_later(&it.name) || site.code.sets_variable(&it.name))
    })
}
