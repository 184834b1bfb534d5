//! Records which hosts each expression has listed, so that a derivation can name their files.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::Span;
use strata_eval::Scope;
use strata_value::{Map, Value};

use super::keys::KEYS;
use crate::functions::hosts::Listings;
use crate::inventory::Listing;

#[derive(Default)]
pub(super) struct Listed {
    latest: Listings,
    evaluations: Vec<Evaluation>,
}

/// One evaluation of an expression that has called `hosts`.
struct Evaluation {
    instance: usize,
    expression: Span,
    /// The value of `each` or `count`, which tells the instances of a block apart.
    each: Option<Value>,
    listings: Vec<Arc<Listing>>,
}

impl Listed {
    /// Returns the list to which the function must add its results.
    pub(super) fn listings(&self) -> Listings {
        self.latest.clone()
    }

    /// Takes the latest results as those of an expression.
    pub(super) fn record(&mut self, instance: usize, expression: Span, scope: &Scope<'_>) {
        let listings = self.latest.take();
        if !listings.is_empty() {
            let each = scope.variable(KEYS.each).or_else(|| scope.variable(KEYS.count)).cloned();
            self.evaluations.push(Evaluation { instance, expression, each, listings });
        }
    }

    /// Returns the positions of the hosts that the expression around a call has listed.
    pub(super) fn by(&self, instance: usize, call: Span, each: Option<&Map>) -> BTreeSet<usize> {
        let each = each.and_then(|variables| variables.iter().next()).map(|entry| &entry.value);
        let mut positions = BTreeSet::new();
        for it in &self.evaluations {
            let has_call = (it.expression.start..it.expression.end).contains(&call.start);
            if it.instance == instance && has_call && it.each.as_ref() == each {
                positions.extend(it.listings.iter().flat_map(|listing| &listing.positions));
            }
        }
        positions
    }
}
