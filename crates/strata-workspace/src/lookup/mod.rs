//! `strata lookup`, without its printing.
//!
//! [`Workspace::lookup`] asks the site's kind about one host, and [`Workspace::lookup_rows`] its fleet about all of them.
//! Both return what to show. `status.rs` turns that into a [`LookupStatus`].

mod all;
mod not_found;
mod rows;
mod status;

use strata_diagnostics::Diagnostics;
use strata_lookup::{Answer, Facts, FoundIn, LookupKey};
use strata_repository::lookup::{HostAnswers, KeyAnswer, LookupRequest};
use strata_value::Value;

use crate::Workspace;
pub use not_found::on_no_host;
pub use rows::KeyRows;
pub use status::LookupStatus;

/// The result of [`Workspace::lookup`].
pub struct Lookup {
    /// What the kind has answered. Its warnings and notes come last.
    pub host: HostAnswers,
    /// The warnings that come first, because they may explain a missing key.
    pub warnings: Diagnostics,
    /// The errors that come before the output.
    pub errors: Diagnostics,
    /// What to print.
    pub output: Output,
    /// The errors that qualify the output.
    pub doubts: Diagnostics,
}

/// What a lookup prints.
pub enum Output {
    /// There are only errors.
    Nothing,
    /// The value of the first key that has one.
    Value(LookupKey, Value),
    /// The values of all keys.
    All {
        /// In the order to print them.
        values: Vec<(LookupKey, Value)>,
        /// Whether no key is missing or unknown.
        is_whole: bool,
    },
    /// The options and the explanations in [`Lookup::host`].
    Explanations,
}

impl Workspace {
    /// Looks up keys for one host. It fails only if the site does not open.
    pub fn lookup(&self, host: &Facts, request: &LookupRequest) -> Result<Lookup, Diagnostics> {
        let mut lookup = Lookup {
            host: self.kind().look_up(self, host, request)?,
            warnings: Diagnostics::new(),
            errors: Diagnostics::new(),
            output: Output::Nothing,
            doubts: Diagnostics::new(),
        };
        if !lookup.host.errors.is_empty() {
            lookup.fail(lookup.host.errors.clone());
        } else if request.wants_all {
            lookup.take_all(request);
        } else if request.is_explained || request.wants_options {
            lookup.take_explanations();
        } else {
            lookup.take_value(self, request);
        }
        Ok(lookup)
    }
}

impl Lookup {
    fn fail(&mut self, mut errors: Diagnostics) {
        errors.sort();
        self.errors = errors;
    }

    /// Returns the key that the result is about. That is the first one, unless another has a value of its own.
    fn subject(&self) -> Option<&KeyAnswer> {
        let last = self.host.keys.last()?;
        match &last.result {
            Ok(None | Some(Answer { found_in: FoundIn::Default, .. })) => self.host.keys.first(),
            _ => Some(last),
        }
    }

    fn take_value(&mut self, site: &Workspace, request: &LookupRequest) {
        let (Some(subject), Some(last)) = (self.subject(), self.host.keys.last()) else { return };
        if let Err(errors) = &last.result {
            return self.fail(errors.clone());
        }
        let reasons = reasons_of(subject);
        if let Some(value) = last.value() {
            self.output = Output::Value(subject.key.clone(), value.clone());
            self.doubts = reasons;
        } else if self.host.unread_levels.is_empty() {
            self.warnings = std::mem::take(&mut self.host.warnings);
            self.doubts = reasons;
            if self.doubts.is_empty() {
                self.doubts.push(not_found::on_one_host(site, request, &self.host));
            }
        }
    }

    fn take_explanations(&mut self) {
        self.output = Output::Explanations;
        if let Some(last) = self.host.keys.last() {
            self.doubts = last.result.as_ref().err().cloned().unwrap_or_else(|| reasons_of(last));
        }
    }
}

fn reasons_of(answer: &KeyAnswer) -> Diagnostics {
    answer.unknown.as_ref().map_or_default(|unknown| unknown.reasons.clone())
}
