//! The entry points that compare two Hiera fleets, or two hosts of one fleet.
//!
//! A *fleet* has all hosts of a site. Hosts that share a tree of data and code form a *part* of it.
//!
//! * `all_hosts` compares the keys of each host in two fleets.
//! * `two_hosts` compares the keys of two hosts in one fleet.
//! * `one_key` compares two results of a key, and `broken_layers` the hosts whose lookups all fail.

mod all_hosts;
mod broken_layers;
mod one_key;
mod two_hosts;

use strata_files::OldAndNew;
use strata_hiera::LookupKey;
use strata_site::diff::{Diff, Ledger};
use strata_site::layers::diff::WantedKeys;

use super::broken_files;
use super::remainder::{self, with_texts_filtered};
use super::tree_changes::TreeChanges;
use crate::question::Question;
use crate::{Fleet, Site};

/// Who decides how a key is merged.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum MergeSource {
    /// The `lookup_options` of the data.
    OfOptions,
    /// The calls that read the key, and else the options.
    OfCode,
}

impl MergeSource {
    /// Prepares the lookup of a key for all hosts of a site.
    fn ask<'s>(self, site: &'s Site, key: &LookupKey) -> Question<'s> {
        let question = match self {
            Self::OfOptions => Question::new(site, key, None),
            Self::OfCode => Question::as_code_asks(site, key),
        };
        question.with_placeholders()
    }
}

impl Fleet {
    /// Compares each host with the host at the same position in `new`, for the wanted root keys.
    ///
    /// Without `is_wanted`, it compares all root keys, and the catalogs if the site has any.
    /// The fleets may differ in their trees, as two revisions do, or in the facts of their hosts.
    ///
    /// # Panics
    ///
    /// If the fleets differ in their number of hosts, or in which hosts share a tree.
    pub fn diff(&self, new: &Self, is_wanted: WantedKeys<'_>) -> Diff {
        self.compare(new, Ledger::of_hosts(&new.names()), is_wanted, None)
    }

    /// Compares two fleets, with a ledger in which the caller has accounted for what is not part of the trees.
    ///
    /// If the hosts are typical ones, `samples` are the fleets that they stand for.
    pub(crate) fn compare(
        &self,
        new: &Self,
        mut ledger: Ledger<'_>,
        is_wanted: WantedKeys<'_>,
        samples: Option<OldAndNew<&Self>>,
    ) -> Diff {
        let fleets = OldAndNew { old: self, new };
        let wants_everything = is_wanted.is_none();
        if wants_everything && (self.has_catalogs() || new.has_catalogs()) {
            let found = self.compare_catalogs(new, samples, &mut ledger);
            let missing_modules = new
                .sites()
                .flat_map(|site| site.code.environment().layout().missing_modules.clone())
                .collect();
            let diff = Diff { missing_modules, ..ledger.settle(found) };
            return with_texts_filtered(diff, fleets);
        }
        let is_wanted = is_wanted.unwrap_or(&|_| true);
        let mut found = self.diff_keys(new, is_wanted, ledger.value_paths, MergeSource::OfOptions);
        if let Some(files) = TreeChanges::sort(fleets, &mut ledger) {
            files.close_without_catalogs(&mut ledger);
            if wants_everything {
                remainder::add_texts(&files, &[], &|_| Vec::new(), &ledger, &mut found);
                broken_files::add_errors(&files, &mut found, &ledger);
            }
        }
        for host in ledger.host_ids() {
            ledger.close_host(host);
        }
        with_texts_filtered(ledger.settle(found), fleets)
    }
}
