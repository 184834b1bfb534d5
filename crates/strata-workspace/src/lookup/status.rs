//! [`LookupStatus`]: how a lookup ends, for one host or for many.

use strata_diagnostics::Diagnostics;
use strata_lookup::UnknownLevel;
use strata_repository::lookup::{KeyAnswer, LookupRequest};
use strata_site::{Doubt, State};

use super::{Lookup, Output, reasons_of};

/// The errors that say only that Strata cannot read or decrypt something.
const OF_UNKNOWN_VALUES: [&str; 6] =
    ["io", "hiera-io", "hiera-decrypt", "sops-decrypt", Doubt::UNKNOWN, UnknownLevel::CODE];

/// For several keys, hosts or sites, the greatest one counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LookupStatus {
    /// It is certain that there is no value.
    NotFound,
    /// The value is certain.
    Found,
    /// The host may get another result.
    Unknown,
    /// The data or the question is wrong.
    Invalid,
}

impl LookupStatus {
    /// Judges the errors of a lookup that has failed.
    pub fn of_errors(errors: &Diagnostics) -> Self {
        let is_unknown = errors.iter().all(|error| OF_UNKNOWN_VALUES.contains(&error.code));
        if is_unknown && !errors.is_empty() { Self::Unknown } else { Self::Invalid }
    }

    /// Judges the result of one among many hosts.
    pub const fn of_state(state: &State) -> Self {
        match state {
            State::Missing => Self::NotFound,
            State::Value(_) => Self::Found,
            State::Unknown => Self::Unknown,
            State::Failed(_) => Self::Invalid,
        }
    }

    /// Judges the answer for one key of one host.
    fn of_answer(answer: &KeyAnswer) -> Self {
        match &answer.result {
            Err(errors) => Self::of_errors(errors),
            Ok(_) if answer.unknown.is_some() => Self::Unknown,
            Ok(Some(_)) => Self::Found,
            Ok(None) => Self::NotFound,
        }
    }

    /// Past a level that Strata cannot read, neither a value nor its absence is certain.
    #[must_use]
    pub fn past(self, unread_levels: &Diagnostics) -> Self {
        if unread_levels.is_empty() { self } else { self.max(Self::Unknown) }
    }
}

impl Lookup {
    /// Decides how the lookup of one host ends.
    pub fn status(&self, request: &LookupRequest) -> LookupStatus {
        match self.status_of_keys(request).past(&self.host.unread_levels) {
            LookupStatus::Found if self.host.warnings.has_errors() => LookupStatus::Invalid,
            status => status,
        }
    }

    fn status_of_keys(&self, request: &LookupRequest) -> LookupStatus {
        if !self.errors.is_empty() {
            return LookupStatus::of_errors(&self.errors);
        }
        if request.wants_all {
            let has_unknown = self.host.keys.iter().any(|answer| answer.unknown.is_some());
            return if has_unknown { LookupStatus::Unknown } else { LookupStatus::Found };
        }
        let (Some(subject), Some(last)) = (self.subject(), self.host.keys.last()) else {
            return LookupStatus::Found;
        };
        if matches!(self.output, Output::Explanations) {
            LookupStatus::of_answer(last)
        } else if !reasons_of(subject).is_empty() {
            LookupStatus::Unknown
        } else if last.is_missing() {
            LookupStatus::NotFound
        } else {
            LookupStatus::Found
        }
    }
}
