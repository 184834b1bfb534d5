//! Chooses the modules to search for secrets when only the catalog of one host is wanted.
//!
//! Any code can make any key a secret: `profile::db` may wrap a key that `profile::web` uses as it is.
//! But to read all modules takes many times longer than one catalog. So a first evaluation shows what
//! the host uses, and the [libraries](super::layout::Module::is_library) beyond that stay unread.
//! A library is written without knowledge of the site, so it declares only the keys that it owns.
//! The host is evaluated again only if the search finds a secret that the first evaluation did not know.
//!
//! | the host | the code that is searched |
//! | --- | --- |
//! | asks for no key | none |
//! | asks for a key that no module owns, with a name such as `db_password` | all |
//! | asks for a module's key with such a name | as below, and those that only look like libraries |
//! | asks for other keys | the site's own modules, those that it uses, and the module of each key |

use std::collections::BTreeSet;

use strata_hiera::Facts;
use strata_hiera::index::Reader;
use strata_puppet::loading::module_of;
use strata_site::secrets::suggests_secret;

use crate::Site;
use crate::catalog::HostCatalog;

impl Site {
    /// Lists the modules whose code may declare a secret of a catalog. Returns `None` if any may.
    pub(crate) fn modules_for(
        &self,
        host: &Facts,
        compiled: &HostCatalog,
    ) -> Option<BTreeSet<String>> {
        let mut names = BTreeSet::new();
        // A host that asks for no key needs no search, unless a node classifier gives it classes: their parameters count as keys.
        if compiled.root_keys().next().is_none() && host.classes().is_empty() {
            return Some(names);
        }
        let layout = self.code.layout();
        for key in compiled.root_keys() {
            if key.contains("::") && layout.module(module_of(key)).is_some() {
                names.insert(module_of(key).to_owned());
            } else if suggests_secret(key) {
                return None;
            }
        }
        let files = self.tree.files();
        let is_cautious = compiled.root_keys().any(suggests_secret);
        for module in &layout.roots {
            let is_used = compiled.catalog.files.iter().any(|path| module.contains(path));
            let is_library =
                || !is_cautious && module.is_like_library(files) || module.is_library(files);
            if is_used || !is_library() {
                names.insert(module.name().to_owned());
            }
        }
        Some(names)
    }

    /// Lists the modules of the keys that may share a value with another key.
    ///
    /// A token or a YAML alias copies a value. If the options of such a module make the original secret, so is the copy.
    pub(crate) fn modules_of_shared_values(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for file in &self.hierarchy.files {
            let may_copy = file.text.text().contains('&') || file.reader == Some(Reader::Hocon);
            for (at, key, _) in file.entries() {
                let tokens = &file.tokens[at].keys;
                if key.contains("::") && (may_copy || !tokens.is_empty()) {
                    names.insert(module_of(key).to_owned());
                }
                let modules = tokens.iter().filter_map(|token| token.name.module());
                names.extend(modules.map(str::to_owned));
            }
        }
        names
    }
}
