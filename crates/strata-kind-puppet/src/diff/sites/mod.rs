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

use std::collections::BTreeMap;

use strata_files::{DiffSide, OldAndNew};
use strata_hiera::LookupKey;
use strata_site::diff::{Diff, DiffPaths, Ledger};
use strata_site::model::HostId;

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

/// One data file in two fleets.
#[derive(Default)]
struct DataFileVersions<'f> {
    /// A side has `None` if it lacks the file.
    texts: OldAndNew<Option<&'f str>>,
    /// Whether some host reads the file on either side.
    is_read: bool,
}

impl Fleet {
    /// Compares each host with the host at the same position in `new`, for the wanted root keys.
    ///
    /// The fleets may differ in their trees, as two revisions do, or in the facts of their hosts.
    ///
    /// # Panics
    ///
    /// If the fleets differ in their number of hosts, or in which hosts share a tree.
    pub fn diff(&self, new: &Self, is_wanted: impl Fn(&str) -> bool) -> Diff {
        self.diff_in(new, Ledger::of_hosts(&new.names()), Some(&is_wanted))
    }

    /// Like [`Self::diff`], with a ledger in which the caller has accounted for what is not part of the trees.
    ///
    /// Without `is_wanted`, it compares all root keys and the [catalogs](Self::diff_catalogs).
    pub fn diff_in(
        &self,
        new: &Self,
        ledger: Ledger<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Diff {
        self.compare(new, ledger, is_wanted, None)
    }

    /// Does the work of [`Self::diff_in`]. If the hosts are typical ones, `samples` are the fleets that
    /// they stand for.
    pub(super) fn compare(
        &self,
        new: &Self,
        mut ledger: Ledger<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
        samples: Option<OldAndNew<&Self>>,
    ) -> Diff {
        let wants_everything = is_wanted.is_none();
        if wants_everything && (self.has_catalogs() || new.has_catalogs()) {
            let found = self.compare_catalogs(new, samples.map(OldAndNew::into_array), &mut ledger);
            return with_texts_filtered(ledger.settle(found), [self, new]);
        }
        let is_wanted = is_wanted.unwrap_or(&|_| true);
        let mut found = self.diff_keys(new, is_wanted, ledger.value_paths, MergeSource::OfOptions);
        if let Some(files) = TreeChanges::sort([self, new], &mut ledger) {
            files.close_without_catalogs(&mut ledger);
            if wants_everything {
                remainder::add_texts(&files, &[], &|_| Vec::new(), &ledger, &mut found);
                if !ledger.others_may_change() {
                    broken_files::add_code(&files, &mut found);
                }
                broken_files::add_puppetfiles(&files, &mut found);
            }
        }
        for host in ledger.host_ids() {
            ledger.close_host(host);
        }
        with_texts_filtered(ledger.settle(found), [self, new])
    }

    /// Compares two hosts, for the wanted root keys. The result has one host, whose id is 0.
    pub fn diff_hosts(&self, hosts: [HostId; 2], is_wanted: impl Fn(&str) -> bool) -> Diff {
        self.diff_hosts_at(hosts, is_wanted, DiffPaths::default())
    }

    /// Like [`Self::diff_hosts`], for some paths into the values.
    pub fn diff_hosts_at(
        &self,
        hosts: [HostId; 2],
        is_wanted: impl Fn(&str) -> bool,
        paths: DiffPaths<'_>,
    ) -> Diff {
        self.diff_values_of_hosts(hosts.into(), &is_wanted, paths, MergeSource::OfOptions)
    }

    /// Like [`Self::diff_hosts`], with each key merged as the code that reads it does.
    pub fn diff_hosts_as_code_merges(
        &self,
        hosts: [HostId; 2],
        is_wanted: impl Fn(&str) -> bool,
    ) -> Diff {
        self.diff_values_of_hosts(
            hosts.into(),
            &is_wanted,
            DiffPaths::default(),
            MergeSource::OfCode,
        )
    }

    /// Lists the data files that differ in `new`, but that no host reads on either side.
    pub fn unread_changes<'f>(&'f self, new: &'f Self) -> Vec<&'f str> {
        let fleets = OldAndNew { old: self, new };
        let mut files: BTreeMap<&str, DataFileVersions<'_>> = BTreeMap::new();
        for side in DiffSide::BOTH {
            for part in &fleets[side].parts {
                for file in &part.site.hierarchy.files {
                    let versions = files.entry(file.text.name()).or_default();
                    versions.texts[side] = Some(file.text.text());
                    versions.is_read |= file.is_read;
                }
            }
        }
        files.retain(|_, file| file.texts.old != file.texts.new && !file.is_read);
        files.into_keys().collect()
    }
}
