//! [`DiffRequest`]: what a command or the explorer asks [`OpenSite::diff`](crate::OpenSite::diff) to compare.

use std::sync::Arc;

use strata_files::OldAndNew;
use strata_lookup::Facts;
use strata_site::diff::DiffPaths;
use strata_site::layers::diff::WantedKeys;
use strata_site::secrets::Audience;

/// The arguments of `strata diff`.
#[derive(Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct DiffRequest<'r> {
    /// Who reads the result.
    pub audience: Audience,
    /// As for git-diff(1): none, one revision, two, `A..B` or `A...B`.
    pub revisions: &'r [String],
    /// Whether the staged files take the place of the working tree.
    pub is_staged: bool,
    /// Two hosts or environments to compare instead of revisions.
    pub between: Option<OldAndNew<&'r str>>,
    /// Whether to evaluate no code.
    pub is_data_only: bool,
    /// Selects the root keys to compare.
    pub keys: Option<&'r (dyn Fn(&str) -> bool + Sync)>,
    /// Selects parts of the values of those keys.
    pub paths: DiffPaths<'r>,
    /// Tells whether a key that the user has named is still unmatched, and so may be misspelled.
    ///
    /// A diff of stacks calls `keys` only for the stacks that the change reaches. While this returns true, it also
    /// calls `keys` with the addresses of the other stacks.
    pub awaits_key: Option<&'r (dyn Fn() -> bool + Sync)>,
    /// Whether the diff must find each new error. It then compiles every sample that the change reaches.
    pub is_gate: bool,
    /// Counts the hosts whose catalogs are compared.
    pub progress: Option<&'r strata_site::diff::Progress>,
    /// Whether to fill in `SiteDiff::plans`.
    pub wants_plans: bool,
    /// The facts of the two hosts of `between`, if the caller has them. They need not be among the site's own.
    pub pair: Option<&'r Arc<[Facts]>>,
    /// What git has answered for other sites, with the same `revisions` and `is_staged`.
    pub opened: Option<&'r super::OpenedRevisions>,
}

impl DiffRequest<'_> {
    /// Asks for all that the working tree changes since the last commit.
    pub fn new(audience: Audience) -> Self {
        Self { audience, ..Self::default() }
    }

    /// Returns the filter for root keys. `None` asks for all keys, and for the catalogs too.
    pub fn wanted_keys(&self) -> WantedKeys<'_> {
        match self.keys {
            Some(is_wanted) => Some(is_wanted),
            None if self.is_data_only => Some(&|_| true),
            None => None,
        }
    }

    pub fn wants(&self, key: &str) -> bool {
        self.keys.is_none_or(|is_wanted| is_wanted(key))
    }
}
