//! `--all`: every key of a host.

use strata_diagnostics::{Diagnostic, Diagnostics, Span, first_of};
use strata_lookup::UnknownLevel;
use strata_repository::lookup::LookupRequest;
use strata_site::Doubt;

use super::{Lookup, Output};

impl Lookup {
    /// A key that fails does not stop the others, and keys that depend on unknown levels share one error.
    pub(super) fn take_all(&mut self, request: &LookupRequest) {
        let levels = &self.host.unknown_levels;
        let is_of_unknown_level = |error: &Diagnostic| {
            let location = error.primary.as_ref().map(|label| label.span);
            levels.iter().any(|level| Some(span(level)) == location)
        };
        let mut values = Vec::with_capacity(self.host.keys.len());
        let mut has_value = false;
        let mut errors = Diagnostics::new();
        let mut unknown = Vec::new();
        let mut left_out = 0;
        for answer in &self.host.keys {
            match &answer.result {
                Err(more) if more.iter().all(is_of_unknown_level) => left_out += 1,
                // Otherwise one broken file would be reported for every key.
                Err(more) => more.iter().for_each(|error| errors.push_once(error.clone())),
                Ok(_) => {}
            }
            let mut value = answer.value();
            has_value |= value.is_some();
            if let Some(doubt) = &answer.unknown {
                unknown.push(answer);
                if request.is_for_script {
                    value = doubt.known_part.as_ref();
                }
            }
            values.extend(value.map(|value| (answer.key.clone(), value.clone())));
        }
        errors.extend(keys_unknown(levels, left_out));
        if request.is_for_script {
            errors.extend(self.host.unlisted_keys.clone());
        }

        if !unknown.is_empty() {
            unknown.sort_by_key(|answer| !answer.is_missing());
            let names: Vec<_> =
                unknown.iter().map(|answer| answer.key.as_str().to_owned()).collect();
            let message = format!("unknown, or not always the same: {}", first_of(&names));
            let hint = "`strata lookup KEY` says why, and `--explain` shows each level";
            self.doubts.push(Diagnostic::error(Doubt::UNKNOWN, message).hint(hint));
        }
        if !errors.is_empty() {
            self.fail(errors);
        }
        if request.is_explained {
            self.output = Output::Explanations;
        } else if has_value || self.errors.is_empty() {
            let is_whole = self.errors.is_empty()
                && self.doubts.is_empty()
                && self.host.unread_levels.is_empty();
            self.output = Output::All { values, is_whole };
        }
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
