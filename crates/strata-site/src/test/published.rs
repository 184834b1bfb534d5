//! Hides the guessed secrets in a report of tests.

use super::{Observed, Problem, Verdict};
use crate::secrets::PublishingFilter;
use crate::secrets::texts::TextSearch;

impl PublishingFilter<'_> {
    /// Like [`Self::hide`], for the results of tests.
    pub fn hide_in_verdicts(&self, verdicts: &mut [Verdict]) {
        let search = TextSearch::new(&self.hidden_texts);
        let hide = |observed: &mut Observed| {
            let place = self.filter.place_at(&observed.key);
            observed.state = self.filter.hidden_state(&place, &observed.state, &search);
        };
        let failures = verdicts.iter_mut().flat_map(|it| &mut it.failures);
        for (problem, _) in failures.flat_map(|it| &mut it.problems) {
            match problem {
                Problem::NoHost => {}
                Problem::Value { expected, actual } => {
                    hide(actual);
                    let place = self.filter.place_at(&actual.key);
                    *expected = self.filter.hidden_state(&place, expected, &search);
                }
                Problem::Condition { text, error, lookups, .. } => {
                    let plain = lookups.clone();
                    lookups.iter_mut().for_each(hide);
                    // The condition and its error may quote what they read.
                    if *lookups != plain {
                        *text = None;
                        *error = error.take().map(|_| ("it cannot be evaluated".to_owned(), None));
                    }
                }
            }
        }
    }
}
