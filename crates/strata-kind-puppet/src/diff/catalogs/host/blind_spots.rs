//! Adds a doubt for code that may read what has changed without a trace in the catalog.
//!
//! A *blind spot* is a place that may read keys or files, or run code, that the catalog does not list.
//! For example, `lookup("web::${role}")` with an opaque `$role` may read any key that starts with
//! `web::`. A module that is not installed may read its own keys.

use strata_files::DiffSide;
use strata_puppet::catalog::{BlindSpot, Range};
use strata_puppet::opaque::not_installed;
use strata_site::diff::DoubtSource;

use super::HostPair;
use crate::catalog::reason_of;
use crate::diff::catalogs::changes::SideLocation;

impl HostPair<'_> {
    /// Adds a doubt if a blind spot may read changed keys or run changed code.
    ///
    /// Returns the keys that may take effect. If any spot applies, that is all of them.
    pub(super) fn add_blind_spots(&mut self) -> Vec<String> {
        let mut keys: Vec<_> = self.changed_keys.iter().copied().collect();
        keys.extend(self.comparison.reordered_keys);
        keys.sort_unstable();
        keys.dedup();

        // One doubt is enough: the widest spot, from the new side if that has any.
        for side in [DiffSide::New, DiffSide::Old] {
            let spots = self.catalogs[side].catalog.blind_spots.iter();
            let relevant = spots.filter(|spot| self.may_read_change(spot, &keys));
            if let Some(widest) = relevant.max_by_key(|spot| spot.range) {
                self.add_blind_spot(side, widest);
                return keys.into_iter().map(str::to_owned).collect();
            }
        }
        self.add_keys_of_missing_modules(&keys)
    }

    /// Whether a blind spot may read one of the changed `keys`, or a changed file.
    fn may_read_change(&self, spot: &BlindSpot, keys: &[&str]) -> bool {
        let comparison = self.comparison;
        // The code may spell out how the names start that it reads, as in `lookup("db::${name}")`.
        if let Some(prefixes) = &spot.starts {
            if spot.range == Range::Keys {
                return prefixes.iter().any(|prefix| may_name_any(prefix, keys));
            }
            return comparison.non_manifests_may_differ
                && prefixes.iter().any(|prefix| comparison.served.may_have_changed(prefix));
        }
        // Typical hosts ignore a spot without a prefix. The diff reports their unreached changes separately.
        if comparison.has_typical_hosts() {
            return false;
        }
        match spot.range {
            Range::Files => {
                // A template can look up keys too.
                let code = &self.site(DiffSide::New).code;
                comparison.non_manifests_may_differ
                    || keys.iter().any(|key| code.is_read_outside_classes(key))
            }
            Range::Keys => !keys.is_empty(),
            Range::Code => !keys.is_empty() || comparison.code_may_differ,
        }
    }

    fn add_blind_spot(&mut self, side: DiffSide, spot: &BlindSpot) {
        let action = match spot.range {
            Range::Files => "read any template or file",
            Range::Keys => "read any key",
            Range::Code => "run any code",
        };
        let reason = reason_of(&spot.cause);
        // `add_effects` finds an input by the bare reason. This doubt has more words, so set its input here.
        let missing_input = self.missing_inputs().remove(&reason);
        let doubt = format!("this may {action}: {reason}");
        let change = self.push_doubt(doubt, None, self.locate(side, spot.span));
        change.doubt_details.source = DoubtSource::BlindSpot;
        change.doubt_details.missing_input = missing_input;
    }

    /// Adds a doubt for each key of a missing module that the host may use. Returns those keys.
    fn add_keys_of_missing_modules(&mut self, keys: &[&str]) -> Vec<String> {
        let used_modules = &self.catalogs.new.catalog.missing_modules;
        let mut doubted_keys = Vec::new();
        if used_modules.is_empty() {
            return doubted_keys;
        }
        for &key in keys {
            let Some((module, _)) = key.split_once("::") else { continue };
            // A missing module may also use the other missing ones.
            let may_be_used = used_modules.iter().any(|used| used == module)
                || (!self.comparison.has_typical_hosts()
                    && self.layout(DiffSide::New).missing_modules.contains(module));
            if may_be_used {
                self.push_doubt(not_installed(module), Some(key), SideLocation::NONE);
                doubted_keys.push(key.to_owned());
            }
        }
        doubted_keys
    }
}

/// Whether a key for `lookup` with this start may be one of the `roots`, or a path into one, as in `users.${name}`.
fn may_name_any(start: &str, roots: &[&str]) -> bool {
    let is_quoted = start.contains(['\'', '"']);
    let first_segment = start.split('.').next();
    roots.iter().any(|root| is_quoted || root.starts_with(start) || first_segment == Some(root))
}
