//! Compares the errors of a host that has a catalog on both sides.
//!
//! Such a host can still have errors. For example, Strata *tolerates* an error of a typical host and goes on, because
//! the error may come from the assumed facts.
//!
//! An error counts only if one side has it and the other does not. It then [starts or stops](ErrorTrend). The diff
//! reports it as a failure if it is certain, and otherwise as a *doubt*, which says that the host may fail:
//!
//! | the error is | the diff has |
//! | --- | --- |
//! | from the agent, which refuses the catalog | a failure, unless the catalog rests on assumptions |
//! | tolerated, so that a typical host could go on | a failure if its sample fails too, and otherwise a doubt |
//! | possible, in a branch that an opaque value chooses | a doubt |
//! | in old code that only the new module path shows | a doubt |
//! | excused, because unseen code may declare the resource | a doubt, if it starts |

use std::iter::repeat;

use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_files::{DiffSide, OldAndNew};
use strata_puppet::Catalog;
use strata_site::diff::change::host_fails;
use strata_site::diff::{Change, Kind, Risk};
use strata_site::model::state::is_among;
use strata_site::model::{Assumption, Location};

use super::HostPair;
use crate::catalog::HostCatalog;

/// Says whether a change introduces an error or removes it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ErrorTrend {
    Starts,
    Stops,
}

impl ErrorTrend {
    pub(crate) fn doubt(self, error: &Diagnostic) -> String {
        let verb = match self {
            Self::Starts => "start",
            Self::Stops => "stop",
        };
        format!("it may {verb} failing: {}", error.message)
    }

    /// Returns the side that has the error.
    const fn side(self) -> DiffSide {
        match self {
            Self::Starts => DiffSide::New,
            Self::Stops => DiffSide::Old,
        }
    }
}

/// Lists the errors that only one side has, the new ones first.
fn changed_errors<'e>(
    old: &'e Diagnostics,
    new: &'e Diagnostics,
) -> impl Iterator<Item = (ErrorTrend, &'e Diagnostic)> {
    let started = new.iter().filter(move |error| !is_among(error, old));
    let stopped = old.iter().filter(move |error| !is_among(error, new));
    repeat(ErrorTrend::Starts).zip(started).chain(repeat(ErrorTrend::Stops).zip(stopped))
}

/// Returns the one tolerated error that the diff reports for a host.
fn first_changed_tolerated_error(
    OldAndNew { old, new }: OldAndNew<&HostCatalog>,
) -> Option<(ErrorTrend, &Diagnostic)> {
    let errors = changed_errors(&old.catalog.tolerated_errors, &new.catalog.tolerated_errors);
    // Prefer a new error that is not about unlisted code. An error about such code may be excused later if other
    // samples had it already, so it must not hide a real one.
    errors.min_by_key(|(trend, error)| {
        *trend == ErrorTrend::Stops || is_of_unlisted_code(error, &new.catalog)
    })
}

pub(super) fn has_new_tolerated_error(catalogs: OldAndNew<&HostCatalog>) -> bool {
    matches!(first_changed_tolerated_error(catalogs), Some((ErrorTrend::Starts, _)))
}

/// Whether a tolerated error only names code that the repository neither has nor lists. The server may have it.
pub(crate) fn is_of_unlisted_code(error: &Diagnostic, catalog: &Catalog) -> bool {
    // Any other kind of error would have ended its statement.
    if !catalog.has_failed_statement {
        return true;
    }
    // At an unlisted name, the evaluation records an error and a gap, and goes on. A second error at the same place
    // belongs to another class of the same `include`.
    let span = span_of(error);
    let first_there = catalog.tolerated_errors.iter().find(|other| span_of(other) == span);
    first_there == Some(error) && catalog.gaps.iter().any(|gap| gap.span == span)
}

fn span_of(error: &Diagnostic) -> Span {
    error.primary.as_ref().map_or(Span::NONE, |label| label.span)
}

fn changed_possible_errors(
    OldAndNew { old, new }: OldAndNew<&HostCatalog>,
) -> impl Iterator<Item = (ErrorTrend, &Diagnostic)> {
    changed_errors(&old.catalog.possible_errors, &new.catalog.possible_errors)
}

pub(super) fn is_syntax_error(error: &Diagnostic) -> bool {
    error.code == "puppet-syntax"
}

impl HostPair<'_> {
    /// Returns the error of each side, if the sample starts or stops failing whatever its other facts are.
    pub(super) fn certain_errors(&self) -> Option<OldAndNew<Option<Diagnostics>>> {
        let (trend, error) = first_changed_tolerated_error(self.catalogs)?;
        if trend == ErrorTrend::Starts && self.may_have_been_hidden(error) {
            return None;
        }
        // A syntax error fails every host that has the class. So it is certain, unless the host's classes are only assumed.
        let has_known_classes = !self.catalogs.new.assumptions.contains(&Assumption::Classes);
        if trend == ErrorTrend::Starts && is_syntax_error(error) && has_known_classes {
            return Some(OldAndNew { old: None, new: Some(error.clone().into()) });
        }
        // The sample has no assumed facts, so it must confirm the error of the typical host.
        let samples = self.comparison.samples?;
        let errors = OldAndNew::from_fn(|side| samples[side].errors_of_catalog(self.hosts[side]));
        let failing_side = trend.side();
        let is_confirmed = errors[failing_side].is_some() && errors[failing_side.other()].is_none();
        is_confirmed.then_some(errors)
    }

    /// Whether an error may have been there before, in a module that the old module path hid from a typical host.
    fn may_have_been_hidden(&self, error: &Diagnostic) -> bool {
        if !self.comparison.has_typical_hosts() || self.is_in_changed_code(error) == Some(true) {
            return false;
        }
        let old_files = self.site(DiffSide::Old).tree.files();
        let new_code = self.site(DiffSide::New).code.environment();
        let missing_before = self.catalogs.old.catalog.missing_modules.iter();
        let mut directories = missing_before.filter_map(|module| new_code.module_directory(module));
        directories.any(|directory| old_files.exists(&format!("{directory}/manifests")))
    }

    /// Whether an error of the new side is in a changed file. Returns `None` if it has no location.
    fn is_in_changed_code(&self, error: &Diagnostic) -> Option<bool> {
        let location = Location::at(span_of(error).start, &self.catalogs.new.sources)?;
        Some(self.comparison.is_in_changed_code(&location))
    }

    /// Adds the errors for which the agent refuses the new catalog, but not the old one.
    pub(super) fn add_refusals(&mut self) {
        let OldAndNew { old, new } = self.catalogs;
        if std::ptr::eq(old, new) {
            return;
        }
        let fleets = self.comparison.fleets;
        let mut errors = fleets.new.check_run(self.hosts.new, new).errors;
        if errors.is_empty() {
            return;
        }
        let old_errors = fleets.old.check_run(self.hosts.old, old).errors;
        errors.retain(|error| !is_among(error, &old_errors));
        // A guessed catalog may lack defaults, such as the `path` of `exec`. So its refusals are only doubts.
        let is_guessed = new.assumptions.contains(&Assumption::Classes)
            || new.assumptions.contains(&Assumption::NoErrors)
            || (self.comparison.has_typical_hosts() && self.comparison.samples.is_none());
        for error in errors {
            if is_guessed || self.may_have_been_hidden(&error) {
                self.add_likely_failure(&error);
            } else {
                self.changes.push(host_fails(error, &new.sources));
            }
        }
    }

    /// Adds the first tolerated error that starts or stops, and drops the changes that only follow from it.
    pub(super) fn add_tolerated_errors(&mut self) {
        let Some((trend, error)) = first_changed_tolerated_error(self.catalogs) else { return };
        // The error may have kept its side from declaring some resources.
        let cut_off_kind = match trend {
            ErrorTrend::Starts => Kind::Removed,
            ErrorTrend::Stops => Kind::Added,
        };
        let comparison = self.comparison;
        self.changes.retain_mut(|change| {
            let is_of_whole_resource = change.edit.path == change.edit.key;
            if change.edit.kind != cut_off_kind || !is_of_whole_resource {
                return true;
            }
            // A new resource in a changed file may well be the point of the change, so it stays.
            let doubt = "an error may have kept the old side from declaring it";
            change.edit.doubt.get_or_insert_with(|| doubt.to_owned());
            change.new_locations.iter().any(|location| comparison.is_in_changed_code(location))
        });
        match trend {
            ErrorTrend::Starts => {
                let is_regression = !is_of_unlisted_code(error, &self.catalogs.new.catalog);
                self.add_likely_failure(error).doubt_details.is_regression = is_regression;
            }
            ErrorTrend::Stops => {
                self.add_error(trend, error);
            }
        }
    }

    /// Adds the errors of a host that only the new side has.
    pub(super) fn add_errors_of_new_host(&mut self) {
        let catalog = &self.catalogs.new.catalog;
        // If unchanged code names an unknown module, that is not a new typo. The server has the module.
        let only_lacks_module = |error: &Diagnostic| {
            is_of_unlisted_code(error, catalog) && self.is_in_changed_code(error) == Some(false)
        };
        let errors = catalog.tolerated_errors.iter().filter(|error| !only_lacks_module(error));
        if let Some(error) = errors.min_by_key(|error| is_of_unlisted_code(error, catalog)) {
            self.add_likely_failure(error);
        }
        self.add_refusals();
    }

    /// Adds a doubt for each new reference to a resource that only unseen code could declare.
    pub(super) fn add_excused_errors(&mut self) {
        // A new error cuts off declarations, and the references to those say nothing more.
        if has_new_tolerated_error(self.catalogs) {
            return;
        }
        let OldAndNew { old, new } = self.catalogs.map(|host| &host.catalog);
        for error in &new.excused_errors {
            if !is_among(error, &old.excused_errors) {
                let doubt = ErrorTrend::Starts.doubt(error);
                let doubt = format!("{doubt}, unless code that Strata cannot see declares it");
                let at = self.locate(DiffSide::New, span_of(error));
                // A failed lookup may have kept the old side from getting that far. The error may then be old, and does not count as a risk.
                let risk =
                    if self.catalogs.old.has_failed_lookup { Risk::None } else { Risk::MayFail };
                self.push_doubt(doubt, self.causes.only_key(), at).doubt_details.risk = risk;
            }
        }
    }

    /// Adds the errors that start or stop in branches that an opaque value chooses.
    pub(super) fn add_errors_in_branches(&mut self) {
        for (trend, error) in changed_possible_errors(self.catalogs) {
            self.add_error(trend, error);
        }
    }

    /// Adds the first new error in an opaque branch, if it is a syntax error or the host may lose a resource.
    ///
    /// Such an error drops the resources of its branch. That must not read as if they were only taken out.
    pub(super) fn add_errors_behind_losses(&mut self) {
        let mut edits = self.changes.iter().map(|change| &change.edit);
        let may_lose_resource = edits.any(|edit| edit.drops_resource() && edit.doubt.is_some());
        for (trend, error) in changed_possible_errors(self.catalogs) {
            if trend == ErrorTrend::Starts && (may_lose_resource || is_syntax_error(error)) {
                self.add_likely_failure(error);
                return;
            }
        }
    }

    /// Adds a doubt for a new error, and marks it as one that may break the host, unless the error may be old.
    fn add_likely_failure(&mut self, error: &Diagnostic) -> &mut Change {
        let may_break = !self.may_have_been_hidden(error);
        let change = self.add_error(ErrorTrend::Starts, error);
        if may_break {
            change.doubt_details.risk = Risk::MayBreak;
        }
        change
    }

    fn add_error(&mut self, trend: ErrorTrend, error: &Diagnostic) -> &mut Change {
        let at = self.locate(trend.side(), span_of(error));
        let change = self.push_doubt(trend.doubt(error), self.causes.only_key(), at);
        if trend == ErrorTrend::Starts {
            change.doubt_details.risk = Risk::MayFail;
        }
        change
    }
}
