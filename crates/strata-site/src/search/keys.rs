//! The part of a search that finds root keys by their names, and the lines of code that read them.

use strata_value::written_path::WrittenPath;

use super::{Rank, Words};
use crate::{AnyFleet, Location};

/// The most keys whose readers are listed.
const MAX_READ_KEYS: usize = 100;

/// Returns the matching root keys, best first.
pub fn find_keys<'f>(fleet: &'f dyn AnyFleet, words: &Words) -> Vec<(Rank, &'f str)> {
    let mut found = words.best(fleet.keys());
    // The text may also be the path of a root key, such as `var.zone` for `zone`. That key comes first.
    if let Ok(path) = WrittenPath::to_one_value(words.text()) {
        let is_meant = |key: &&str| {
            let steps = path.below(key).or_else(|| path.below(&fleet.path_of_key(key)));
            steps.is_some_and(<[_]>::is_empty)
        };
        if let Some(meant) = fleet.keys().into_iter().find(is_meant)
            && found.iter().all(|(_, key)| *key != meant)
        {
            found.insert(0, (Rank::Whole, meant));
        }
    }
    found
}

/// Lists the lines that read the first few `keys`, or that read the searched text itself.
pub fn find_readers<'k>(
    fleet: &dyn AnyFleet,
    words: &'k Words,
    keys: &[&'k str],
) -> Vec<(&'k str, Location)> {
    // Code may read a variable that is defined nowhere, so search for the text itself too.
    let mut read = if keys.contains(&words.text()) { Vec::new() } else { vec![words.text()] };
    read.extend(keys.iter().take(MAX_READ_KEYS));
    fleet.readers_of(&read)
}
