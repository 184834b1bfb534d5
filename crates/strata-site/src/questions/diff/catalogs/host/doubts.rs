//! The reasons why a host may change besides its listed resources.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_puppet::catalog::{BlindSpot, Range};
use strata_puppet::opaque::{comparable, not_installed};
use strata_value::{Key, Value};

use super::{HostPair, NEW, OLD, Place, change};
use crate::kinds::puppet::catalog::{HostCatalog, reason_of};
use crate::model::State;
use crate::model::diff::{Change, Edit, Kind, WHOLE_HOST};
use crate::questions::diff::catalogs::reach;

impl HostPair<'_> {
    /// Adds all but the blind spots.
    pub(super) fn add_doubts(&mut self) {
        // An example needs no caveats beside its changes.
        if !self.sides.are_typical()
            || self.changes.iter().all(|it| it.edit.is_vague() || it.edit.parameter_key().is_some())
        {
            self.add_gaps();
            self.add_possible_errors();
        } else {
            self.add_errors_behind_losses();
        }
        self.add_tolerated_errors();
        self.add_unseen_reads();
        self.add_other_node();
        self.add_other_variables();
        self.add_new_types();
        self.add_failure_conditions();
    }

    /// Adds the places that may declare more, if they now get other inputs.
    fn add_gaps(&mut self) {
        for side in [NEW, OLD] {
            let identity = |cause: &Value| comparable(cause).unmark().0;
            let others = self.catalogs[1 - side].catalog.gaps.iter();
            let others: HashSet<_> = others.map(|it| identity(&it.cause)).collect();
            for gap in &self.catalogs[side].catalog.gaps {
                if !others.contains(&identity(&gap.cause)) {
                    let cause = self.causes.of_value(self.catalogs[side], &gap.cause);
                    self.push_doubt(reason_of(&gap.cause), cause, self.place(side, gap.span));
                }
            }
        }
    }

    fn add_possible_errors(&mut self) {
        for (value, span) in self.catalogs[NEW].catalog.retyped(&self.catalogs[OLD].catalog) {
            self.add_type(value, span);
        }
        self.add_errors_in_branches();
    }

    /// An opaque value may need a type for the first time. It is usually new itself, and then the host has a line already.
    fn add_new_types(&mut self) {
        if self.changes.is_empty() {
            let [old, new] = self.catalogs.map(|it| &it.catalog);
            for (value, span) in new.newly_typed(old) {
                self.add_type(value, span);
            }
        }
    }

    fn add_type(&mut self, value: &Value, span: Span) {
        let doubt = format!("it may start failing on this type: {}", reason_of(value));
        self.push_doubt(doubt, None, self.place(NEW, span));
    }

    /// The same error may now have another condition. That is worth a line only if the host has no other.
    fn add_failure_conditions(&mut self) {
        let [old, new] = self.catalogs.map(|it| &it.catalog.failure_conditions);
        if !self.changes.is_empty() || old == new {
            return;
        }
        let [in_old, in_new] =
            [old, new].map(|all| all.iter().map(comparable).collect::<HashSet<_>>());
        let added = new.iter().find(|it| !in_old.contains(&comparable(it)));
        if let Some(condition) =
            added.or_else(|| old.iter().find(|it| !in_new.contains(&comparable(it))))
        {
            let doubt = format!("it may start or stop failing: {}", reason_of(condition));
            self.push_doubt(doubt, self.causes.only_key(), (NEW, None));
        }
    }

    fn add_other_node(&mut self) {
        let node = self.sides.fleets[NEW].hosts()[self.hosts[NEW] as usize].node();
        if self.sides.has_reordered_nodes && node.is_some_and(|it| it.starts_with('/')) {
            let doubt = "the node definitions are in another order, so a host may run another one";
            self.push_doubt(doubt.to_owned(), None, (NEW, None));
        }
    }

    /// If the main manifest computes a variable of the hierarchy in another way, a host may move to another sample.
    fn add_other_variables(&mut self) {
        let [old, new] = self.sides.fleets;
        if !self.sides.are_samples() || std::ptr::eq(old, new) {
            return;
        }
        let roots = new.variables().into_iter().filter_map(|it| it.split('.').next());
        for name in roots.map(|it| it.trim_start_matches("::")).collect::<BTreeSet<_>>() {
            let key = Key::new(name);
            let [before, after] = self.catalogs.map(|HostCatalog { catalog, .. }| {
                let overruled = catalog.overruled.iter().filter(|it| it.0 == key).map(|it| &it.1);
                overruled.chain(catalog.variables.get(key)).map(comparable).collect::<Vec<_>>()
            });
            if before != after {
                let doubt =
                    format!("`${name}` is computed in another way, so a host may read other data");
                self.push_doubt(doubt, self.causes.only_key(), (NEW, None));
            }
        }
    }

    fn add_unseen_reads(&mut self) {
        let Some(names) = self.sides.changed_names else { return };
        for name in reach::read_unseen(self.catalogs[NEW], names) {
            self.push_doubt(
                format!("Ruby or the server may read the changed file `{name}`"),
                None,
                (NEW, None),
            );
        }
    }

    /// Adds the places that may read changed keys or run changed code unseen. Returns those keys.
    pub(super) fn add_blind_spots(&mut self, changed_keys: &HashSet<&str>) -> Vec<String> {
        let catalog = &self.catalogs[NEW].catalog;
        let mut keys: Vec<_> = changed_keys.iter().copied().collect();
        keys.extend(self.sides.reordered_keys);
        keys.sort_unstable();
        keys.dedup();
        let site = &self.sides.fleets[NEW].place(self.hosts[NEW]).0.site;
        let matters = |spot: &&BlindSpot| match (spot.range, &spot.starts) {
            (Range::Keys, Some(starts)) => {
                keys.iter().any(|key| starts.iter().any(|it| may_name(it, key)))
            }
            (_, Some(starts)) => {
                self.sides.has_other_files
                    && starts.iter().any(|it| self.sides.served.may_have_changed(it))
            }
            // If no typical host reaches the change, the diff says that instead.
            _ if self.sides.are_typical() => false,
            (Range::Files, None) => {
                self.sides.has_other_files
                    || keys.iter().any(|key| site.code.is_read_outside_classes(key))
            }
            (Range::Keys, None) => !keys.is_empty(),
            _ => !keys.is_empty() || self.sides.has_other_code,
        };
        let widest = |side: usize| {
            let spots = &self.catalogs[side].catalog.blind_spots;
            Some((side, spots.iter().filter(matters).max_by_key(|it| it.range)?))
        };
        if let Some((side, spot)) = widest(NEW).or_else(|| widest(OLD)) {
            let verb = match spot.range {
                Range::Files => "read any template or file",
                Range::Keys => "read any key",
                _ => "run any code",
            };
            let doubt = format!("this may {verb}: {}", reason_of(&spot.cause));
            self.push_doubt(doubt, None, self.place(side, spot.span)).is_of_blind_spot = true;
            self.set_missing_input(&reason_of(&spot.cause));
        } else if catalog.missing_modules.is_empty() {
            keys.clear();
        } else {
            // A missing module may also use the other missing ones.
            let lacks = |module: &str| {
                catalog.missing_modules.iter().any(|it| it == module)
                    || !self.sides.are_typical()
                        && site.code.environment().layout().missing_modules.contains(module)
            };
            keys.retain(|key| key.split_once("::").is_some_and(|(module, _)| lacks(module)));
            for key in &keys {
                let module = key.split("::").next().unwrap_or_default();
                self.push_doubt(not_installed(module), Some(key), (NEW, None));
            }
        }
        keys.into_iter().map(str::to_owned).collect()
    }

    pub(super) fn push_doubt(
        &mut self,
        doubt: String,
        cause: Option<&str>,
        place: Place,
    ) -> &mut Change {
        let at = self.changes.len();
        self.changes.push(change(doubt_of_host(doubt, None).edit, cause, place));
        &mut self.changes[at]
    }
}

/// Whether a key for `lookup` that starts so may be a root key, or dig into it.
fn may_name(start: &str, root: &str) -> bool {
    start.contains(['\'', '"']) || root.starts_with(start) || start.split('.').next() == Some(root)
}

pub(crate) fn doubt_of_host(doubt: String, cause: Option<&str>) -> Change {
    let edit = Edit::whole(WHOLE_HOST, Kind::Changed, State::Missing, State::Missing);
    change(Edit { doubt: Some(doubt), ..edit }, cause, (NEW, None))
}
