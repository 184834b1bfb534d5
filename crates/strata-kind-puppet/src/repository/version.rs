//! One version of a site's files.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::{Files, OldAndNew};
use strata_hiera::{Facts, Store, Tree};
use strata_puppet::ParsedFiles;

use super::{TreeSetup, layout};
use crate::{Builder, Fleet};

/// The working tree or a revision, with all that was parsed from it. Clones share that.
#[derive(Clone)]
pub(crate) struct Version {
    pub files: Arc<dyn Files>,
    pub store: Arc<Store>,
    pub builder: Arc<Builder>,
}

impl Version {
    pub(crate) fn of(files: Arc<dyn Files>) -> Self {
        Self { files, store: Arc::default(), builder: Arc::default() }
    }

    /// Makes the two sides of a diff. They share a source map, and the code that is the same in both.
    pub(crate) fn pair(files: OldAndNew<Arc<dyn Files>>) -> OldAndNew<Self> {
        let sources = Arc::default();
        let parsed = ParsedFiles::pair(&sources);
        let version = |files, parsed| Self {
            files,
            store: Arc::new(Store::new(Arc::clone(&sources))),
            builder: Arc::new(Builder::with_parsed_files(parsed)),
        };
        OldAndNew { old: version(files.old, parsed.old), new: version(files.new, parsed.new) }
    }

    /// Opens a tree in this version. `of_host` is the environment that a host's facts name.
    pub(crate) fn tree(
        &self,
        options: &TreeSetup,
        of_host: Option<&str>,
    ) -> Result<Tree, Diagnostics> {
        let tree = layout::open(options, of_host, Arc::clone(&self.files))?;
        Ok(self.builder.share_code_with(tree.with_store(Arc::clone(&self.store))))
    }

    /// Adapts what was guessed from the working tree to this version.
    pub(crate) fn adapted_setup(&self, setup: &TreeSetup) -> TreeSetup {
        let mut own = setup.clone();
        // `fleet` reports a tree that does not open.
        if let (Some(Ok(found)), Ok(tree)) = (&setup.search, self.tree(setup, None)) {
            found.add_modules_of(&tree, &mut own);
        }
        own
    }

    /// Opens the tree, or with several environments, that of each host.
    pub(crate) fn fleet(
        &self,
        options: &TreeSetup,
        hosts: &Arc<[Facts]>,
    ) -> Result<Fleet, Diagnostics> {
        let fleet = if options.has_several_trees() {
            self.builder.fleet_of_environments(hosts, |name| self.tree(options, Some(name)))?
        } else {
            self.builder.fleet(self.tree(options, None)?, hosts)
        };
        Ok(fleet.with_systems(&options.systems))
    }
}
