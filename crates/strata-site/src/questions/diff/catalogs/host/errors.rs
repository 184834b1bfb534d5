//! Compares the errors of a host that has two catalogs.
//!
//! An error counts only if one side has it and the other does not. It then [starts or stops](Trend), and its list says
//! how sure that is:
//!
//! | the error is | the diff has |
//! | --- | --- |
//! | one of the agent, which refuses the catalog | a failure, unless the catalog rests on assumptions |
//! | tolerated, so that a typical host could go on | a failure if its sample fails too, and otherwise a doubt |
//! | possible, in a branch that an opaque value chooses | a doubt |

use strata_diagnostics::{Diagnostic, Diagnostics, Span};

use super::{HostPair, NEW, OLD, Sides, change};
use crate::kinds::puppet::catalog::HostCatalog;
use crate::model::diff::{Edit, Kind, WHOLE_HOST};
use crate::model::state::is_among;
use crate::model::{Assumption, HostId, State};

const CUT_OFF: &str = "an error may have kept the old side from declaring it";

/// What a change does to an error.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::questions::diff::catalogs) enum Trend {
    Starts,
    Stops,
}

impl Trend {
    pub(in crate::questions::diff::catalogs) fn doubt(self, error: &Diagnostic) -> String {
        let verb = if self == Self::Starts { "start" } else { "stop" };
        format!("it may {verb} failing: {}", error.message)
    }
}

/// Lists the errors that only one side has, the new ones first.
fn changed([old, new]: [&Diagnostics; 2]) -> impl Iterator<Item = (Trend, &Diagnostic)> {
    let started = new.iter().filter(move |it| !is_among(it, old)).map(|it| (Trend::Starts, it));
    let stopped = old.iter().filter(move |it| !is_among(it, new)).map(|it| (Trend::Stops, it));
    started.chain(stopped)
}

/// Returns the error of each side, if the sample starts or stops failing whatever its other facts are.
pub(super) fn certain_errors(
    sides: &Sides<'_>,
    hosts: [HostId; 2],
    catalogs: [&HostCatalog; 2],
) -> Option<[Option<Diagnostics>; 2]> {
    let (trend, error) = changed(catalogs.map(|it| &it.catalog.tolerated_errors)).next()?;
    // Any host fails that has a class with a syntax error.
    let has_class = !catalogs[NEW].assumptions.contains(&Assumption::Classes);
    if trend == Trend::Starts && error.code == "puppet-syntax" && has_class {
        return Some([None, Some(error.clone().into())]);
    }
    let samples = sides.samples?;
    let errors = [OLD, NEW].map(|it| samples[it].catalog(hosts[it]).err());
    match (trend, &errors) {
        (Trend::Starts, [None, Some(_)]) | (Trend::Stops, [Some(_), None]) => Some(errors),
        _ => None,
    }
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
        errors.retain(|error| !is_among(error, &earlier));
        // Such a catalog may lack defaults, such as the `path` of `exec`.
        let is_guess = [Assumption::Classes, Assumption::NoErrors]
            .iter()
            .any(|it| new.assumptions.contains(it))
            || self.sides.are_typical() && self.sides.samples.is_none();
        for error in errors {
            if is_guess {
                self.add_error(Trend::Starts, &error, true);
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

    pub(super) fn add_tolerated_errors(&mut self) {
        let errors = self.catalogs.map(|it| &it.catalog.tolerated_errors);
        let Some((trend, error)) = changed(errors).next() else { return };
        // The error may have kept its side from declaring these.
        let cut_off = if trend == Trend::Starts { Kind::Removed } else { Kind::Added };
        self.changes.retain_mut(|change| {
            if change.edit.kind != cut_off || change.edit.path != change.edit.key {
                return true;
            }
            // A new one in a changed file may well be the point of the change.
            change.edit.doubt.get_or_insert_with(|| CUT_OFF.to_owned());
            change.new_locations.iter().any(|it| self.sides.changed_code.contains(&&*it.file))
        });
        self.add_error(trend, error, trend == Trend::Starts);
    }

    pub(super) fn add_errors_of_new_host(&mut self) {
        if let Some((Trend::Starts, error)) =
            changed(self.catalogs.map(|it| &it.catalog.tolerated_errors)).next()
        {
            self.add_error(Trend::Starts, error, true);
        }
        self.add_refusals();
    }

    pub(super) fn add_errors_in_branches(&mut self) {
        for (trend, error) in changed(self.catalogs.map(|it| &it.catalog.possible_errors)) {
            self.add_error(trend, error, false);
        }
    }

    /// A new error in an opaque branch drops its resources. That must not read as if they were only taken out.
    pub(super) fn add_errors_behind_losses(&mut self) {
        let has_loss =
            self.changes.iter().any(|it| it.edit.drops_resource() && it.edit.doubt.is_some());
        for (trend, error) in changed(self.catalogs.map(|it| &it.catalog.possible_errors)) {
            if trend == Trend::Starts && (has_loss || error.code == "puppet-syntax") {
                return self.add_error(trend, error, true);
            }
        }
    }

    fn add_error(&mut self, trend: Trend, error: &Diagnostic, may_break: bool) {
        let side = if trend == Trend::Starts { NEW } else { OLD };
        let place = self.place(side, error.primary.as_ref().map_or(Span::NONE, |it| it.span));
        self.push_doubt(trend.doubt(error), self.causes.only_key(), place).may_break |= may_break;
    }
}
