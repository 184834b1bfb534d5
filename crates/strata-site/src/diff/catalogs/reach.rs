//! Which hosts a change can reach, and which changed files a catalog covers.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::path::Path;

use hashbrown::HashSet;
use strata_files::Changes;
use strata_hiera::Tree;
use strata_puppet::NodeMatch;
use strata_puppet::catalog::Range;

use crate::catalog::HostCatalog;
use crate::diff::ledger::{Ledger, is_incidental};
use crate::diff::{Diff, Gap, Gaps};
use crate::{Fleet, HostId, parallel};

/// Whether anything has changed that code can read, besides the data.
pub(super) fn has_other_code(gaps: &Gaps, changes: &Changes) -> bool {
    let is_metadata = |path: &String| Path::new(path).ends_with("metadata.json");
    [Gap::Code, Gap::Template, Gap::File, Gap::Puppetfile, Gap::Loaded, Gap::Submodule]
        .iter()
        .any(|gap| gaps.contains_key(gap))
        || changes.changed.iter().any(is_metadata)
}

/// Whether any of that is not a manifest.
pub(super) fn has_other_files(gaps: &Gaps) -> bool {
    let is_manifest = |path: &String| has_directory(path, "manifests");
    [Gap::Template, Gap::File, Gap::Puppetfile, Gap::Submodule]
        .iter()
        .any(|gap| gaps.contains_key(gap))
        || gaps.get(&Gap::Code).is_some_and(|paths| !paths.iter().all(is_manifest))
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
    hosts.extend(diff.possible.values().flatten());
    hosts.into_iter().collect()
}

/// Whether the patterns that both sides have in their node definitions come in another order.
pub(super) fn has_reordered_nodes([old, new]: [&Fleet; 2]) -> bool {
    old.parts.iter().zip(&new.parts).any(|(old, new)| {
        let [old, new] = [old, new].map(|part| {
            let nodes = part.site.code.environment().nodes();
            nodes.filter(|it| matches!(it, NodeMatch::Regex(_))).collect::<Vec<_>>()
        });
        !old.iter().filter(|it| new.contains(it)).eq(new.iter().filter(|it| old.contains(it)))
    })
}

/// Adds the hosts for which Ruby or the server may read a file with one of these names.
pub(super) fn with_unseen_readers(
    fleet: &Fleet,
    hosts: &[HostId],
    names: &BTreeSet<String>,
) -> Vec<HostId> {
    fleet.prepare_catalogs();
    let mut all: Vec<_> = (0..fleet.hosts().len() as HostId).collect();
    let is_reached = parallel::map_deep(&all, |id| {
        hosts.binary_search(id).is_ok()
            || fleet.catalog(*id).is_ok_and(|it| !read_unseen(&it, names).is_empty())
    });
    all.retain(|id| is_reached[*id as usize]);
    all
}

/// Lists the names that occur in a path on the server, or in Ruby that reads files.
pub(super) fn read_unseen<'n>(
    catalog: &HostCatalog,
    names: &'n BTreeSet<String>,
) -> BTreeSet<&'n String> {
    let mut found = BTreeSet::new();
    for path in &catalog.catalog.unseen_paths {
        let plain = path.unmark().0;
        let parts = plain.as_str().unwrap_or_default().split(['/', '\\', '"', '\'', ' ', '`']);
        found.extend(parts.filter_map(|part| names.get(part)));
    }
    found
}

/// The files that the catalogs of both sides have read.
#[derive(Default)]
pub(super) struct Reads {
    paths: HashSet<&'static str>,
    served: Vec<String>,
    has_unseen_reader: bool,
    /// Whether some host may read more: it has a blind spot, or no catalog on some side.
    pub is_partial: bool,
}

impl Reads {
    pub(super) fn add(&mut self, served: Vec<String>, catalogs: &[HostCatalog; 2]) {
        self.served.extend(served);
        for HostCatalog { catalog, .. } in catalogs {
            self.paths.extend(&catalog.files);
            self.has_unseen_reader |= catalog.has_unseen_reader;
            self.is_partial |= catalog.blind_spots.iter().any(|it| it.range != Range::Keys);
        }
    }
}

/// Removes the gaps of a comparison of keys that the catalogs have closed.
///
/// A changed file that no catalog has read only gets a note, unless something may read it unseen.
pub(super) fn remove_compared(diff: &mut Diff, fleets: [&Fleet; 2], reads: &Reads) {
    diff.gaps.remove(&Gap::Merge);
    if fleets.into_iter().all(has_all_variables) {
        diff.gaps.remove(&Gap::Variable);
    }
    let Some(files) = fleets[1].trees().next().map(Tree::files) else { return };
    let paths = reads.paths.iter().copied().chain(reads.served.iter().map(String::as_str));
    let read = OnceCell::new();
    let is_read = |path: &str| {
        let read: &HashSet<_> =
            read.get_or_init(|| paths.clone().map(|it| files.identity(it)).collect());
        read.contains(&files.identity(path)) || path.ends_with("environment.conf")
    };
    let homes = fleets[1].trees().map(|it| it.layout().environment_directory(it.files()));
    let coverage = Coverage {
        has_unseen_reader: reads.has_unseen_reader,
        has_unknown_level: fleets.iter().any(|it| !it.unknown_level_flags().is_empty()),
        own_files: homes.map(|it| strata_files::path::clean(&format!("{it}/files"))).collect(),
    };
    let is_module = is_own_module(fleets[1]);
    for gap in [Gap::Code, Gap::Template, Gap::File] {
        for path in diff.gaps.remove(&gap).unwrap_or_default() {
            let is_hidden = || coverage.may_be_read_unseen(gap, &path) && !is_read(&path);
            if !coverage.includes(gap, &path) || is_hidden() {
                diff.gaps.entry(gap).or_default().insert(path);
            } else if is_module {
                diff.gaps.entry(Gap::OtherUses).or_default().insert(path);
            } else if !reads.is_partial && !is_read(&path) {
                diff.unread.insert(path);
            }
        }
    }
}

/// Whether the hosts are the samples of a module's own repository. They declare only its main class.
pub(super) fn is_own_module(fleet: &Fleet) -> bool {
    let mut layouts = fleet.parts.iter().map(|part| part.site.code.environment().layout());
    fleet.has_samples() && layouts.any(|layout| layout.own_module.is_some())
}

/// Whether the `lookup_options` of any file differ.
pub(super) fn has_other_options(fleets: [&Fleet; 2]) -> bool {
    let [old, new] = fleets.map(|fleet| {
        let files = fleet.parts.iter().flat_map(|part| &part.site.hierarchy.files);
        files.filter_map(|file| Some((file.text.name(), file.map.get("lookup_options".into())?)))
    });
    !old.eq(new)
}

/// Decides which changed files a comparison of catalogs speaks for.
struct Coverage {
    has_unseen_reader: bool,
    has_unknown_level: bool,
    /// The `files` directory of each environment.
    own_files: Vec<String>,
}

impl Coverage {
    /// Whether a file of this kind can only act through a catalog.
    fn includes(&self, gap: Gap, path: &str) -> bool {
        match gap {
            Gap::Code => is_compiled(path),
            // The server may serve the environment's own files through a mount that Strata does not know.
            Gap::File => {
                let is_own = self.own_files.iter().any(|it| Path::new(path).starts_with(it));
                let is_script = has_directory(path, "scripts") && !has_directory(path, "files");
                !is_own && !is_script
            }
            _ => true,
        }
    }

    /// Whether Puppet may read a file although no catalog lists it.
    fn may_be_read_unseen(&self, gap: Gap, path: &str) -> bool {
        match gap {
            // Hiera runs the function of a level, and Strata has its own versions of those of stdlib.
            Gap::Code if has_directory(path, "functions") => {
                self.has_unseen_reader || self.has_unknown_level || has_directory(path, "stdlib")
            }
            Gap::Code => false,
            _ => self.has_unseen_reader,
        }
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

/// Lists the names of the changed files, without their directories.
pub(super) fn changed_names(changes: &Changes) -> BTreeSet<String> {
    let paths = changes.changed.iter().filter(|path| !is_incidental(path, changes));
    paths.filter_map(|path| Some(Path::new(path).file_name()?.to_str()?.to_owned())).collect()
}
