//! Finds the samples that are new or retired.
//!
//! If a change removes `node 'web1'`, and no data file has that name, nothing says that the host still exists. So it
//! does not matter that it would fail. A host with facts is never retired.
//!
//! If the change also adds or edits a node pattern, no host is retired.

use std::sync::OnceLock;

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_value::Value;

use super::{HostPair, NEW, OLD, Sides, change};
use crate::kinds::puppet::catalog::HostCatalog;
use crate::kinds::puppet::{Fleet, samples};
use crate::model::diff::{Edit, Kind, WHOLE_HOST};
use crate::model::records::{list, record};
use crate::model::{HostId, State};

/// The labels of the samples that one side alone would have.
#[derive(Default)]
pub(crate) struct OwnSamples(OnceLock<HashSet<String>>);

impl OwnSamples {
    fn labels(&self, fleet: &Fleet) -> &HashSet<String> {
        self.0.get_or_init(|| {
            let trees: Vec<_> = fleet.trees().map(strata_hiera::Tree::twin).collect();
            samples::of_trees(&trees).iter().map(|it| it.label().to_owned()).collect()
        })
    }
}

/// Returns the side that has a sample and its node definition, if the other has neither.
pub(super) fn only_side(
    sides: &Sides<'_>,
    host: HostId,
    catalogs: [&HostCatalog; 2],
) -> Option<usize> {
    let samples = sides.samples?;
    let side =
        match catalogs.map(|it| it.catalog.node_block.as_ref().is_some_and(|it| it != "default")) {
            [true, false] => OLD,
            [false, true] => NEW,
            _ => return None,
        };
    // A manifest that does not parse only seems to lack its definitions.
    let is_broken =
        catalogs[1 - side].catalog.tolerated_errors.iter().any(|it| it.code == "puppet-syntax");
    let [own, others] = [side, 1 - side].map(|it| sides.own_samples[it].labels(samples[it]));
    // The name may end with an environment, and a data file may have only its first part.
    let name = samples::label(samples[side].names()[host as usize]);
    let is_among = |labels: &HashSet<String>| {
        ['@', '.'].iter().filter_map(|end| name.split(*end).next()).any(|it| labels.contains(it))
    };
    // A new pattern may be meant to match the host.
    let is_pattern = |label: &str| label.ends_with('/') || label.contains("/@");
    let is_edited = others.difference(own).any(|it| is_pattern(it));
    // Without any definition, the manifest has probably moved.
    let code = samples[NEW].place(host).0.site.code.environment();
    let is_lost = code.nodes().next().is_none();
    (!is_broken && !is_edited && !is_lost && is_among(own) && !is_among(others)).then_some(side)
}

impl HostPair<'_> {
    /// Says that only one side has the host. A new one may still have errors.
    pub(super) fn add_presence(&mut self, side: usize) {
        if side == NEW {
            self.add_errors_of_new_host();
        }
        let kind = if side == NEW { Kind::Added } else { Kind::Removed };
        let mut edit = Edit::whole(WHOLE_HOST, kind, State::Missing, State::Missing);
        let catalog = &self.catalogs[side].catalog;
        let own = catalog.resources.iter().filter(|it| it.is_of_node && it.ty == "Class");
        let classes =
            list(own.filter_map(|it| Some(Value::string(it.title.as_str()?.to_lowercase()))));
        edit.declared.attributes = Some(record([("classes", classes)]));
        let node = catalog.roots.iter().find(|it| it.ty == "Node");
        let place = self.place(side, node.map_or(Span::NONE, |it| it.span));
        self.changes.push(change(edit, None, place));
    }
}
