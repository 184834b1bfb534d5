//! Decides which changed files a comparison of catalogs speaks for.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::path::Path;

use hashbrown::HashSet;
use strata_files::escape_glob;
use strata_hiera::Tree;
use strata_puppet::catalog::Range;
use strata_puppet::limits::MAX_FILE_BYTES;

use super::missing::MissingModules;
use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::catalog::HostCatalog;
use crate::kinds::puppet::code::module_directories;
use crate::model::diff::{Evidence, Gap, Ledger};
use crate::questions::diff::tree_changes::{PendingFile, TreeChanges};

/// The files that the catalogs of both sides have read.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Reads {
    paths: HashSet<&'static str>,
    served: BTreeSet<String>,
    missing_modules: BTreeSet<String>,
    has_unseen_reader: bool,
    /// Whether some host may read more: it has a blind spot, or no catalog on some side.
    pub is_partial: bool,
    /// Whether some host starts failing, which explains why it does not reach the changed lines.
    pub has_failure: bool,
    /// Whether a function of a level has left a question open, or unseen code may ask it more.
    has_open_level: bool,
}

impl Reads {
    pub(super) fn add_levels(&mut self, host: &HostCatalog, is_typical: bool) {
        let may_ask_more =
            !host.catalog.blind_spots.is_empty() || !host.catalog.missing_modules.is_empty();
        self.has_open_level |= host.has_unknown_level || may_ask_more && !is_typical;
    }

    /// Whether the catalogs show all that the site's own backends give to their hosts.
    pub(super) fn covers_levels(&self, fleets: [&Fleet; 2]) -> bool {
        !self.has_open_level
            && !backend_files(fleets).is_empty()
            && fleets.iter().all(|it| it.is_typical() || !it.has_samples() && has_all_variables(it))
    }

    /// Lists the files by the paths that git has for them.
    fn identities(&self, fleets: [&Fleet; 2]) -> HashSet<String> {
        let mut read = HashSet::new();
        for files in fleets.iter().filter_map(|fleet| fleet.trees().next().map(Tree::files)) {
            let paths = self.paths.iter().copied().chain(self.served.iter().map(String::as_str));
            read.extend(paths.map(|path| files.identity(path)));
        }
        read
    }

    pub(super) fn add(&mut self, served: Vec<String>, catalogs: [&HostCatalog; 2]) {
        self.served.extend(served);
        for HostCatalog { catalog, .. } in catalogs {
            self.paths.extend(&catalog.files);
            self.missing_modules.extend(catalog.missing_modules.iter().cloned());
            self.has_unseen_reader |= catalog.has_unseen_reader;
            self.is_partial |= catalog.blind_spots.iter().any(|it| it.range != Range::Keys);
        }
    }
}

/// Lists how the paths of the interpreted functions of levels end.
fn backend_files(fleets: [&Fleet; 2]) -> Vec<String> {
    let parts = fleets.into_iter().flat_map(|fleet| &fleet.parts);
    let levels = parts.flat_map(|part| part.site.interpreted_levels());
    levels.map(|it| format!("/functions/{}.rb", it.function().0.replace("::", "/"))).collect()
}

/// Accounts for the changed files outside the data and the code, after all hosts were compared.
pub(super) fn close_foreign(
    changes: &TreeChanges<'_>,
    fleets: [&Fleet; 2],
    reads: &Reads,
    ledger: &mut Ledger<'_>,
) {
    if changes.foreign.is_empty() {
        return;
    }
    let read = reads.identities(fleets);
    for path in changes.foreign.keys() {
        let evidence = if read.contains(*path) { Evidence::Compared } else { Evidence::NoInput };
        ledger.close(path, evidence);
    }
}

/// Accounts for the changed code, templates and served files.
///
/// A file that no catalog has read only gets a note, unless something may read it unseen.
pub(super) fn close_pending(
    changes: &TreeChanges<'_>,
    fleets: [&Fleet; 2],
    reads: &Reads,
    missing: &MissingModules,
    ledger: &mut Ledger<'_>,
) {
    let read = reads.identities(fleets);
    let homes = fleets[1].trees().map(|it| it.layout().environment_directory(it.files()));
    let covers_levels = reads.covers_levels(fleets);
    let open_backends = if covers_levels { Vec::new() } else { backend_files(fleets) };
    let coverage = Coverage {
        has_unseen_reader: reads.has_unseen_reader,
        has_unknown_level: !covers_levels
            && fleets.iter().any(|it| !it.unknown_level_flags().is_empty()),
        lacks_own_module: reads.missing_modules.iter().any(|it| !missing.is_public(it)),
        may_install_itself: missing.may_include_repository,
        own_files: homes.map(|it| strata_files::path::clean(&format!("{it}/files"))).collect(),
    };
    for path in &changes.loaded {
        // Ruby that has not run may load it for another host.
        if read.contains(*path) && !reads.has_unseen_reader {
            ledger.close(path, Evidence::Compared);
        } else {
            ledger.leave_open(path, Gap::Loaded);
        }
    }
    let libraries = LazyCell::new(|| libraries(fleets));
    let has_variables = fleets.into_iter().all(has_all_variables);
    for (path, file) in &changes.pending {
        let is_open_backend = open_backends.iter().any(|it| path.ends_with(it));
        let is_read =
            read.contains(*path) && !is_open_backend || file.name.ends_with("environment.conf");
        let is_covered = if is_read {
            coverage.includes(file)
                || file.gap == Gap::Code
                    && open_backends.is_empty()
                    && libraries.as_ref().is_some_and(|it| is_helper(&file.name, it))
        } else {
            coverage.includes(file) && !coverage.may_be_read_unseen(file)
        };
        if file.gap == Gap::Variable && has_variables {
            ledger.close(path, Evidence::Compared);
        } else if !is_covered {
            ledger.leave_open(path, file.gap);
        } else if fleets[1].is_of_module() {
            ledger.leave_open(path, Gap::OtherUses);
        } else if is_read || reads.is_partial {
            // A host that may read more than its catalog lists has a doubt, or is open itself.
            ledger.close(path, Evidence::Compared);
        } else {
            ledger.close(path, Evidence::Unread);
        }
    }
}

/// Whether the `lookup_options` of any file differ.
pub(in crate::questions::diff) fn has_other_options(fleets: [&Fleet; 2]) -> bool {
    let [old, new] = fleets.map(|fleet| {
        let files = fleet.parts.iter().flat_map(|part| &part.site.hierarchy.files);
        files.filter_map(|file| Some((file.text.name(), file.map.get("lookup_options".into())?)))
    });
    !old.eq(new)
}

/// What may read a changed file besides the catalogs.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
struct Coverage {
    has_unseen_reader: bool,
    has_unknown_level: bool,
    /// Whether a host uses a missing module that may be the site's own, and so declare its classes.
    lacks_own_module: bool,
    /// Whether code outside the module path may be installed into it.
    may_install_itself: bool,
    /// The `files` directory of each environment.
    own_files: Vec<String>,
}

impl Coverage {
    /// Whether a file of this kind can only act through a catalog.
    fn includes(&self, file: &PendingFile) -> bool {
        let path = &file.name;
        match file.gap {
            // Strata does not read the output of `puppet generate types`.
            Gap::Code => is_compiled(path) && !has_directory(path, ".resource_types"),
            // The server may serve the environment's own files through a mount that Strata does not know.
            Gap::File => {
                let is_own = self.own_files.iter().any(|it| Path::new(path).starts_with(it));
                let is_script = has_directory(path, "scripts") && !has_directory(path, "files");
                !is_own && !is_script
            }
            Gap::Template => true,
            _ => false,
        }
    }

    /// Whether Puppet may read a file although no catalog lists it.
    fn may_be_read_unseen(&self, file: &PendingFile) -> bool {
        if self.may_install_itself && !file.is_in_module {
            return true;
        }
        let path = &file.name;
        match file.gap {
            // Hiera runs the function of a level, and Strata has its own versions of those of stdlib.
            Gap::Code if has_directory(path, "functions") => {
                self.has_unseen_reader || self.has_unknown_level || has_directory(path, "stdlib")
            }
            Gap::Code => self.lacks_own_module,
            _ => self.has_unseen_reader,
        }
    }
}

/// Whether a file of code runs only in the compiler. Facts, types and providers run on the host.
pub(super) fn is_compiled(path: &str) -> bool {
    let path_in_lib = format!("/{path}");
    Path::new(path).extension().is_some_and(|it| it == "pp")
        || Path::new(path).ends_with("environment.conf")
        || ["/lib/puppet/functions/", "/lib/puppet/parser/functions/"]
            .iter()
            .any(|it| path_in_lib.contains(it))
}

/// Lists the path and the text of all Ruby of modules but their functions. It is `None` if some cannot be read.
fn libraries(fleets: [&Fleet; 2]) -> Option<BTreeSet<(String, String)>> {
    let mut all = BTreeSet::new();
    for tree in fleets.iter().flat_map(|fleet| fleet.trees()) {
        let files = tree.files();
        for module in module_directories(tree).values() {
            let paths = files.glob(&format!("{}/lib/**/*.rb", escape_glob(module))).ok()?;
            for path in paths.iter().filter(|it| !is_compiled(it)) {
                let bytes = files.read(path, MAX_FILE_BYTES).ok()??.into_vec();
                all.insert((files.display(path), String::from_utf8_lossy(&bytes).into_owned()));
            }
        }
    }
    Some(all)
}

/// Whether a file in `lib` serves only functions: no fact, type or provider loads it, not even through other files.
fn is_helper(path: &str, libraries: &BTreeSet<(String, String)>) -> bool {
    let mut others: Vec<_> = libraries.iter().map(|(name, text)| (&**name, &**text)).collect();
    let mut pending = vec![path];
    while let Some(path) = pending.pop() {
        let rooted = format!("/{path}");
        let Some((home, inside)) = rooted.rsplit_once("/lib/") else { return false };
        let is_plugin = inside.starts_with("puppet/") && !inside.starts_with("puppet/util/");
        if is_plugin || inside.starts_with("facter/") {
            return false;
        }
        let stem = Path::new(path).file_stem().and_then(|it| it.to_str()).unwrap_or_default();
        let module = home.rsplit('/').next().unwrap_or_default();
        let may_load = |(name, text): &mut (&str, &str)| {
            // Its own module may compute the name.
            if format!("/{name}").contains(&format!("/{module}/lib/")) {
                return [stem, "Dir[", "Dir.glob"].iter().any(|it| text.contains(it));
            }
            text.contains(inside.trim_end_matches(".rb"))
        };
        pending.extend(others.extract_if(.., may_load).map(|(name, _)| name));
    }
    true
}

fn has_directory(path: &str, name: &str) -> bool {
    path.split('/').any(|part| part == name)
}

/// Whether the hosts or the code set each variable of the levels and tokens.
pub(super) fn has_all_variables(fleet: &Fleet) -> bool {
    fleet.parts.iter().all(|part| {
        let site = &part.site;
        let of_levels = site.hierarchy.levels.iter().flat_map(|level| &level.tokens().variables);
        let tokens = site.hierarchy.files_in_use().flat_map(|file| file.tokens.iter());
        let mut variables = of_levels.chain(tokens.flat_map(|it| &it.variables));
        variables.all(|it| !site.hosts.may_get_later(&it.name) || site.code.sets_variable(&it.name))
    })
}
