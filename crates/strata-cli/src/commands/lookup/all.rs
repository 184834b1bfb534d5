//! `--all`: every key of a host.

use strata_diagnostics::{Diagnostic, Diagnostics, Span, first_of};
use strata_hiera::{LookupKey, Query, UnknownLevel};
use strata_value::{Map, Value};

use super::{Command, status_of};
use crate::output;
use crate::report::{Failure, Status};

impl Command<'_> {
    /// Prints every value or explanation. A key that fails does not stop the others, and keys that
    /// depend on unknown levels share one error.
    pub(super) fn all(&self, query: &Query<'_>) -> Result<Status, Failure> {
        let (keys, unknown) = match self.host.keys() {
            Ok(all) => all,
            Err(errors) => return Ok(self.failed(errors)),
        };
        let is_of_unknown = |error: &Diagnostic| {
            let location = error.primary.as_ref().map(|label| label.span);
            unknown.iter().any(|level| Some(span(level)) == location)
        };
        let mut found: Vec<(LookupKey, Value)> = Vec::with_capacity(keys.len());
        let mut errors = Diagnostics::new();
        let mut in_doubt = Vec::new();
        let mut left_out = 0;
        let mut text = String::new();
        let mut values = Vec::new();
        for key in &keys {
            let answer = match self.args.explain {
                None => self.host.query_key(key, query),
                Some(detail) => {
                    let explanation = self.host.explain(key, query);
                    self.add_explanation(key, &explanation, detail.into(), &mut text, &mut values);
                    explanation.result
                }
            };
            match answer {
                Ok(Some(answer)) => found.push((key.clone(), answer.value)),
                Ok(None) if !self.host.doubts(key).is_empty() => {
                    in_doubt.push(key.as_str().to_owned());
                }
                Ok(None) => {}
                Err(errors) if errors.iter().all(is_of_unknown) => left_out += 1,
                // Otherwise one broken file would be reported for every key.
                Err(more) => more.into_iter().for_each(|error| errors.push_once(error)),
            }
        }
        errors.extend(keys_unknown(&unknown, left_out));
        if self.args.explain.is_none()
            && !self.args.blame
            && output::is_for_script(self.args.format())
        {
            errors.extend(self.host.unlisted_keys());
        }
        errors.sort();
        self.show(&self.host.safe_to_show(errors.clone()));
        for (key, _) in found.iter().filter(|(key, value)| self.host.is_unknown(key, value)) {
            in_doubt.push(key.as_str().to_owned());
        }
        let is_whole =
            errors.is_empty() && in_doubt.is_empty() && self.host.unread_levels().is_empty();
        if self.args.explain.is_some() {
            self.print_explanations(&text, values)?;
        } else if self.args.blame {
            self.blame(&found)?;
        } else if self.args.format().is_bare() && !is_whole {
            // A shell would go on with the variables that it gets.
        } else if !found.is_empty() || errors.is_empty() {
            self.print_all(found)?;
        }
        if !in_doubt.is_empty() {
            let message = format!("unknown, or not always the same: {}", first_of(&in_doubt));
            let hint = "`strata lookup KEY` says why, and `--explain` shows each level";
            self.show(&Diagnostic::error("value-unknown", message).hint(hint).into());
        }
        Ok(if !errors.is_empty() {
            status_of(&errors)
        } else if in_doubt.is_empty() {
            Status::Success
        } else {
            Status::Operational
        })
    }

    fn print_all(&self, mut found: Vec<(LookupKey, Value)>) -> Result<(), Failure> {
        let format = self.args.format();
        if output::is_for_script(format) {
            // The text of an unknown value only stands for it.
            found = found
                .into_iter()
                .filter_map(|(key, value)| {
                    self.host.known_part(&key, &value).map(|known| (key, known))
                })
                .collect();
        }
        let entries = found.into_iter().map(|(key, value)| (key.root(), value));
        let all = Value::map(entries.collect::<Map>());
        self.print(&all, &output::as_data(&all, self.revealed(), format)?)
    }
}

/// The most unknown levels that an error lists.
const SHOWN: usize = 5;

fn span(level: &UnknownLevel) -> Span {
    level.origin.address().map_or(Span::NONE, Span::at)
}

/// Returns one error for all unknown levels, and one for each function name that looks mistyped.
fn keys_unknown(levels: &[UnknownLevel], left_out: usize) -> Diagnostics {
    let mut errors = Diagnostics::new();
    levels.iter().filter_map(|level| level.mistake.clone()).for_each(|f| errors.push_once(f));
    let levels: Vec<_> = levels.iter().filter(|level| level.mistake.is_none()).collect();
    let Some((first, others)) = levels.split_first() else { return errors };
    let (message, unknown) = match others.len() {
        0 => (format!("the keys of the level `{}` are unknown", first.name), "this level"),
        more => (format!("the keys of {} levels are unknown", more + 1), "these levels"),
    };
    let mut error = Diagnostic::error(UnknownLevel::CODE, message)
        .at(span(first), format!("Strata cannot run `{}`", first.function));
    for level in others.iter().take(SHOWN - 1) {
        error = error.label(span(level), format!("nor `{}`", level.function));
    }
    if left_out > 0 {
        error = error.note(match left_out {
            1 => format!("1 other key is omitted, because its value depends on {unknown}"),
            more => {
                format!("{more} other keys are omitted, because their values depend on {unknown}")
            }
        });
    }
    let mut flags: Vec<String> = levels.iter().map(|level| level.flag()).collect();
    flags.dedup();
    flags.truncate(SHOWN);
    errors.push(error.hint(format!("to treat {unknown} as empty, add `{}`", flags.join(" "))));
    errors
}
