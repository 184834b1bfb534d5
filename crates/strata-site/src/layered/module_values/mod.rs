//! The values of a local, or of a variable of any module, for each host or stack.

mod evaluation;
mod judge;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use strata_puppet::follow::Share;

use super::LayeredFleet;
use crate::hosts::by_columns;
use crate::secrets::Names;
use crate::{Row, parallel};
use judge::Judge;

/// The most catalogs to evaluate for one question.
const MAX_EVALUATIONS: usize = 200;

/// The result of [`LayeredFleet::rows_in_module`].
#[doc(hidden)]
#[non_exhaustive]
pub struct ModuleRows {
    pub rows: Vec<Row>,
    /// Whether they hide something that may be no secret.
    pub has_guess: bool,
}

/// A variable or a local.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Name {
    /// The [identity](strata_files::Files::identity) of its module's directory.
    directory: String,
    /// `var.NAME` or `local.NAME`.
    address: String,
}

impl LayeredFleet {
    /// Evaluates `var.NAME` or `local.NAME` in the module whose directory has this [identity](strata_files::Files::identity).
    ///
    /// A host is in one row for each value that its instances of the module have. All that is computed from a secret is
    /// hidden, also from one that only `names` or `share_in_secret` know. That gets the directory and the address of an input.
    /// Returns `None` if too many hosts differ.
    #[doc(hidden)]
    pub fn rows_in_module(
        &self,
        identity: &str,
        address: &str,
        names: &Names,
        share_in_secret: impl Fn(&str, &str) -> Share,
    ) -> Option<ModuleRows> {
        let groups = by_columns(&self.all_hosts(), [self.catalog_column()]);
        if groups.len() > MAX_EVALUATIONS && self.stacks().is_none() {
            return None;
        }
        let wanted = &Name { directory: identity.to_owned(), address: address.to_owned() };
        let evaluations = parallel::map_deep(&groups, |hosts| match self.stacks() {
            Some(_) => self.evaluate_stack(hosts[0], wanted),
            None => self.evaluate_catalog(hosts[0], wanted),
        });

        let judge = Judge::new(self, wanted, names, &evaluations, share_in_secret);
        let evaluated: Vec<_> = groups.iter().zip(&evaluations).collect();
        let judged = parallel::map_deep(&evaluated, |(hosts, evaluation)| {
            judge.states_of(hosts[0], evaluation)
        });

        let has_guess = judged.iter().any(|(_, has_guess)| *has_guess);
        let mut rows: Vec<Row> = Vec::new();
        for (hosts, (states, _)) in groups.iter().zip(judged) {
            for state in states {
                if let Some(row) = rows.iter_mut().find(|row| row.state == state) {
                    row.hosts.extend(hosts);
                } else {
                    let (locations, depends_on) = (BTreeSet::new(), BTreeSet::new());
                    rows.push(Row { hosts: hosts.clone(), state, locations, depends_on });
                }
            }
        }
        for row in &mut rows {
            row.hosts.sort_unstable();
            row.hosts.dedup();
        }
        rows.sort_by_key(|row| (Reverse(row.hosts.len()), row.hosts[0]));
        Some(ModuleRows { rows, has_guess })
    }
}
