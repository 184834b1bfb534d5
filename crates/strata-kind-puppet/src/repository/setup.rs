//! [`TreeSetup`]: all that says how to open a tree.

use std::ops::{Deref, DerefMut};
use std::path::PathBuf;

use strata_diagnostics::Diagnostics;
use strata_fetch::Cache;
use strata_hiera::Dialect;
use strata_repository::TreeOptions;

use super::dialect::GuessedDialect;
use super::find::Found;
use crate::samples::System;

/// The options of a tree, with what the site file and the search add.
#[derive(Clone, Default)]
pub(crate) struct TreeSetup {
    pub options: TreeOptions,
    /// `assume-missing` of the site file. Unlike the option it is not checked, since it may name levels that only some revisions have.
    pub assume_missing_of_site: Vec<String>,
    /// The dialect to use unless `options.dialect` is set.
    pub guessed_dialect: Option<GuessedDialect>,
    /// From the site file: the systems that samples run.
    pub systems: Vec<System>,
    /// Where the user works, and where a tree is by default.
    pub directory: PathBuf,
    /// The result of the search, if neither an option nor the site file names the tree.
    pub search: Option<Result<Found, Diagnostics>>,
}

impl TreeSetup {
    /// Returns the chosen dialect, or else the guessed one, or else `hiera`.
    pub(super) fn dialect(&self) -> Dialect {
        let guessed = self.guessed_dialect.as_ref().map(|guess| guess.dialect);
        self.options.dialect.or(guessed).unwrap_or_default()
    }

    pub(super) fn cache(&self) -> Option<Cache> {
        self.options.cache.clone().map(Cache::new)
    }

    /// Whether the tree was found in a git repository, without an option or a site file that names it.
    pub(super) fn is_found_in_checkout(&self) -> bool {
        matches!(&self.search, Some(Ok(found)) if found.is_checkout)
    }

    /// Whether real hosts may read another hierarchy than the one that was found.
    pub(super) fn is_a_guess(&self) -> bool {
        matches!(&self.search, Some(Ok(found)) if found.is_a_guess())
    }

    /// Returns the same for another environment.
    pub(super) fn in_environment(&self, name: Option<&str>) -> Self {
        let mut setup = self.clone();
        setup.environment = name.map(str::to_owned);
        setup
    }
}

impl Deref for TreeSetup {
    type Target = TreeOptions;

    fn deref(&self) -> &TreeOptions {
        &self.options
    }
}

impl DerefMut for TreeSetup {
    fn deref_mut(&mut self) -> &mut TreeOptions {
        &mut self.options
    }
}
