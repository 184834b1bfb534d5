//! Records the files that the catalogs of a comparison have read, and whether they may read more.
//!
//! Each compared host adds to this record. Afterwards, `coverage` uses it to tell which changed files were compared.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_files::OldAndNew;
use strata_puppet::catalog::Range;

use crate::Fleet;
use crate::catalog::HostCatalog;

/// The files that the catalogs of both sides have read.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct CatalogReads {
    /// The code, templates and files that the compiler has read or looked for.
    paths: HashSet<&'static str>,
    /// The changed files that resources get through `source`.
    served: BTreeSet<String>,
    /// The modules that code has asked for, but that are not installed.
    pub missing_modules: BTreeSet<String>,
    /// Whether Ruby, a missing module, the server or the agent may read further files.
    pub has_unseen_reader: bool,
    /// Whether some host may read more: it has a blind spot, or no catalog on some side.
    pub is_partial: bool,
    /// Whether some host starts failing, which explains why it does not reach the changed lines.
    pub has_failure: bool,
    /// Whether the function of a level gave an unknown result, or code that Strata cannot see may ask it for more keys.
    has_open_level: bool,
}

impl CatalogReads {
    /// Records the files of one host.
    pub(super) fn add_files(&mut self, served: Vec<String>, catalogs: OldAndNew<&HostCatalog>) {
        self.served.extend(served);
        for HostCatalog { catalog, .. } in catalogs {
            self.paths.extend(&catalog.files);
            self.missing_modules.extend(catalog.missing_modules.iter().cloned());
            self.has_unseen_reader |= catalog.has_unseen_reader;
            self.is_partial |= catalog.blind_spots.iter().any(|spot| spot.range != Range::Keys);
        }
    }

    /// Records whether a catalog shows all that its host gets from the functions of levels.
    pub(super) fn add_levels(&mut self, host: &HostCatalog, is_typical: bool) {
        let may_ask_more =
            !host.catalog.blind_spots.is_empty() || !host.catalog.missing_modules.is_empty();
        self.has_open_level |= host.has_unknown_level || (may_ask_more && !is_typical);
    }

    /// Whether the catalogs show all that the site's own backends give to their hosts.
    pub(super) fn covers_levels(&self, fleets: OldAndNew<&Fleet>) -> bool {
        let has_known_hosts = |fleet: &Fleet| {
            fleet.is_typical() || (!fleet.has_samples() && has_all_variables(fleet))
        };
        !self.has_open_level
            && !backend_suffixes(fleets).is_empty()
            && fleets.into_iter().all(has_known_hosts)
    }

    /// Lists the files by the paths that git has for them.
    pub(super) fn identities(&self, fleets: OldAndNew<&Fleet>) -> HashSet<String> {
        let mut identities = HashSet::new();
        for fleet in fleets {
            let Some(tree) = fleet.trees().next() else { continue };
            for path in self.paths.iter().copied().chain(self.served.iter().map(String::as_str)) {
                identities.insert(tree.files().identity(path));
            }
        }
        identities
    }
}

/// Lists the end of the path of each *backend*: a Ruby function of a level that Strata interprets.
pub(super) fn backend_suffixes(fleets: OldAndNew<&Fleet>) -> Vec<String> {
    let mut suffixes = Vec::new();
    for site in fleets.into_iter().flat_map(Fleet::sites) {
        for level in site.interpreted_levels() {
            let (function, _) = level.function();
            suffixes.push(format!("/functions/{}.rb", function.replace("::", "/")));
        }
    }
    suffixes
}

/// Whether the hosts or the code set each variable of the levels and tokens.
pub(super) fn has_all_variables(fleet: &Fleet) -> bool {
    for site in fleet.sites() {
        let names: BTreeSet<_> = site.hierarchy.used_variables().map(|used| &used.name).collect();
        for name in names {
            // `may_get_later` comes second, because it may run the main manifest for each host.
            if !site.code.sets_variable(name) && site.hosts.may_get_later(name) {
                return false;
            }
        }
    }
    true
}
