//! Hides the guessed secrets in a report of tests.

use super::{Observed, Problem, Verdict};
use crate::model::State;
use crate::model::marks::redacted;
use crate::secrets::PublishingFilter;

impl PublishingFilter {
    /// Like [`Self::hide`], for the results of tests.
    pub fn hide_in_verdicts(&self, verdicts: &mut [Verdict]) {
        let filter = self.filter();
        let hidden = |key: &str, state: &State| filter.marked_at(key, state).map(redacted);
        let hide =
            |observed: &mut Observed| observed.state = hidden(&observed.key, &observed.state);
        let failures = verdicts.iter_mut().flat_map(|verdict| &mut verdict.failures);
        for (problem, _) in failures.flat_map(|failure| &mut failure.problems) {
            match problem {
                Problem::NoHost => {}
                Problem::Value { expected, actual } => {
                    hide(actual);
                    *expected = hidden(&actual.key, expected);
                }
                Problem::Condition { text, error, lookups, .. } => {
                    let plain = lookups.clone();
                    lookups.iter_mut().for_each(hide);
                    // If a lookup had a secret, hide the condition and its error too, because they may quote what they read.
                    if *lookups != plain {
                        *text = None;
                        *error = error.take().map(|_| ("it cannot be evaluated".to_owned(), None));
                    }
                }
            }
        }
    }
}
