//! Compares the errors of a host that has two catalogs. One that may come from assumptions is only a doubt.

use strata_diagnostics::{Diagnostic, Diagnostics, Span};

use super::{HostPair, NEW, OLD, Sides, change};
use crate::catalog::HostCatalog;
use crate::diff::{Edit, Kind, WHOLE_HOST};
use crate::samples::Assumption;
use crate::{HostId, State};

/// Returns the error of each side, if the sample starts or stops failing whatever its other facts are.
pub(super) fn certain_errors(
    sides: &Sides<'_>,
    hosts: [HostId; 2],
    catalogs: [&HostCatalog; 2],
) -> Option<[Option<Diagnostics>; 2]> {
    let (side, error) =
        [NEW, OLD].into_iter().find_map(|side| Some((side, own_error(catalogs, side)?)))?;
    // Any host fails that has a class with a syntax error.
    let is_certain =
        error.code == "puppet-syntax" && !catalogs[side].assumptions.contains(&Assumption::Classes);
    if is_certain && side == NEW {
        return Some([None, Some(error.clone().into())]);
    }
    let samples = sides.samples?;
    let errors = [OLD, NEW].map(|it| samples[it].catalog(hosts[it]).err());
    (errors[side].is_some() && errors[1 - side].is_none()).then_some(errors)
}

/// Finds the first error that the other side does not have.
fn own_error(catalogs: [&HostCatalog; 2], side: usize) -> Option<&Diagnostic> {
    let [own, others] = [side, 1 - side].map(|it| &catalogs[it].catalog.tolerated_errors);
    own.iter().find(|error| others.iter().all(|other| other.message != error.message))
}

pub(in crate::diff::catalogs) fn doubt_of(verb: &str, error: &Diagnostic) -> String {
    format!("it may {verb} failing: {}", error.message)
}

impl HostPair<'_> {
    /// Adds what the agent refuses only in the new catalog.
    pub(super) fn add_refusals(&mut self) {
        let [old, new] = self.catalogs;
        if std::ptr::eq(old, new) {
            return;
        }
        let check = |side: usize| {
            self.sides.fleets[side].check_run(self.hosts[side], self.catalogs[side]).errors
        };
        let mut errors = check(NEW);
        if errors.is_empty() {
            return;
        }
        let earlier = check(OLD);
        errors.retain(|error| earlier.iter().all(|it| it.message != error.message));
        // Such a catalog may lack defaults, such as the `path` of `exec`.
        let is_guess = [Assumption::Classes, Assumption::NoErrors]
            .iter()
            .any(|it| new.assumptions.contains(it))
            || self.sides.are_typical() && self.sides.samples.is_none();
        for error in errors {
            if is_guess {
                self.add_error(NEW, "start", &error);
                continue;
            }
            let edit = Edit::whole(
                WHOLE_HOST,
                Kind::Fails,
                State::Missing,
                State::failed(&error.into(), &new.sources),
            );
            self.changes.push(change(edit, None, (NEW, None)));
        }
    }

    /// A new error in an opaque branch drops its resources. That must not read as if they were only taken out.
    pub(super) fn add_errors_behind_losses(&mut self) {
        let [old, new] = self.catalogs.map(|it| &it.catalog.possible_errors);
        let has_loss =
            self.changes.iter().any(|it| it.edit.drops_resource() && it.edit.doubt.is_some());
        let mut added = new.iter().filter(|error| old.iter().all(|it| it.message != error.message));
        if let Some(error) = added.find(|it| has_loss || it.code == "puppet-syntax") {
            self.add_error(NEW, "start", error);
        }
    }

    fn add_error(&mut self, side: usize, verb: &str, error: &Diagnostic) {
        let place = self.place(side, error.primary.as_ref().map_or(Span::NONE, |it| it.span));
        self.push_doubt(doubt_of(verb, error), self.causes.only_key(), place).may_break =
            side == NEW;
    }

    pub(super) fn add_tolerated_errors(&mut self) {
        for (side, verb, cut_off) in [(NEW, "start", Kind::Removed), (OLD, "stop", Kind::Added)] {
            let Some(error) = own_error(self.catalogs, side) else { continue };
            // The error may have kept its side from declaring these.
            self.changes.retain(|it| it.edit.kind != cut_off || it.edit.path != it.edit.key);
            return self.add_error(side, verb, error);
        }
    }
}
