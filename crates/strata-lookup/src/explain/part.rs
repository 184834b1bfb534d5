//! Narrows the explanation of a root key to the part that a path digs into.

use strata_value::{Origin, Value};

use super::{Explanation, Outcome};
use crate::{Dialect, LookupKey};

/// What a level has at a path.
enum Part {
    Written(Value),
    Absent,
    /// A token, a template or a secret is on the way. Or a list is, whose positions shift in a merge.
    Unknown,
}

impl Explanation {
    /// Credits only the levels that have the part which a key digs into.
    ///
    /// `written` returns what a level has for the root key, given its position and the origin of its outcome.
    pub fn credit_part(
        &mut self,
        key: &LookupKey,
        joins_lists: bool,
        written: impl Fn(usize, Origin) -> Option<Value>,
    ) {
        if !key.is_path() && key.segments().is_empty() {
            return;
        }
        let mut merged = Vec::new();
        let mut is_ranked = true;
        for (position, level) in self.levels.iter_mut().enumerate() {
            let is_merged = matches!(level.outcome, Outcome::Merged(_));
            let (Outcome::Won(at) | Outcome::Merged(at) | Outcome::Shadowed(at)) =
                &mut level.outcome
            else {
                continue;
            };
            let whole = written(position, *at);
            let shifts = is_merged && joins_lists;
            match whole.map_or(Part::Unknown, |whole| part_of(&whole, key, shifts)) {
                Part::Absent => level.outcome = Outcome::NoSuchKey,
                Part::Unknown => is_ranked &= !is_merged,
                Part::Written(part) => {
                    *at = part.origin().or(*at);
                    if is_merged {
                        merged.push((position, *at, part));
                    }
                }
            }
        }
        if !is_ranked {
            return;
        }

        // Only maps merge, and perhaps lists. For anything else, the highest level wins.
        let joins = |part: &Value| {
            self.strategy == "deep"
                && (part.as_map().is_some() || joins_lists && part.as_seq().is_some())
        };
        let joined = merged.iter().take_while(|(.., part)| joins(part)).count();
        let has_answer = matches!(self.result, Ok(Some(_)));
        for (rank, (position, at, _)) in merged.into_iter().enumerate() {
            if rank == 0 && joined < 2 && has_answer {
                self.levels[position].outcome = Outcome::Won(at);
            } else if rank >= joined {
                self.levels[position].outcome = Outcome::Shadowed(at);
            }
        }
    }
}

fn part_of(whole: &Value, key: &LookupKey, positions_shift: bool) -> Part {
    let has_token = |text: &str| text.contains('{');
    let mut on_the_way = Some(whole);
    for segment in key.segments() {
        let Some(value) = on_the_way else { break };
        let has_computed_key = |map: &strata_value::Map| {
            map.iter().any(|entry| entry.key.as_str().is_some_and(has_token))
        };
        if value.as_str().is_some_and(has_token)
            || value.as_map().is_some_and(has_computed_key)
            || positions_shift && value.as_seq().is_some()
            || !value.marks().is_empty()
        {
            return Part::Unknown;
        }
        on_the_way = value.as_map().and_then(|map| map.get(segment.key()));
    }
    match key.dig(whole, Dialect::Hiera) {
        Ok(Some(part)) => Part::Written(part),
        _ if key.is_path() && on_the_way.is_some_and(|value| value.as_seq().is_none()) => {
            Part::Unknown
        }
        _ => Part::Absent,
    }
}
