//! Guesses what code may do from the names of the functions in its text.
//!
//! This is for code that cannot be parsed, or where a wrong "yes" is harmless. A name counts
//! anywhere, also in a comment or as part of a word.

use super::{Effect, entries};

/// Whether the text names a function that looks up a key.
pub fn may_look_up(text: &str) -> bool {
    entries().any(|it| matches!(it.effect, Effect::LooksUp(_)) && text.contains(it.name))
}

/// Whether the text names a function that reads YAML or JSON without Hiera.
pub fn may_load_data(text: &str) -> bool {
    entries().any(|it| {
        matches!(it.effect, Effect::LoadsData | Effect::ParsesData) && text.contains(it.name)
    })
}

/// Lists the top-level facts that the functions in the text read by themselves.
pub fn facts_of_functions(text: &str) -> Vec<&'static str> {
    let mut facts = Vec::new();
    for function in entries() {
        if let Effect::ReadsFacts(paths) = function.effect
            && text.contains(function.name)
        {
            facts.extend(paths.iter().filter_map(|path| path.split('.').next()));
        }
    }
    facts
}

/// Lists the functions whose first argument may name a fact.
pub fn fact_readers() -> impl Iterator<Item = &'static str> {
    entries()
        .filter(|it| matches!(it.effect, Effect::ReadsVariable | Effect::ReadsNamedFact))
        .map(|it| it.name)
}
