//! Starts the [`SecretTrail`] on which an evaluation of HCL or Jinja follows the secrets that have no mark.

use hashbrown::HashSet;
use strata_guess::Secrets;
use strata_value::{SecretTrail, Value};

use super::scalar_text;

/// Returns a trail that takes as secrets the `guesses`, and each string or number that equals a marked one in `known`.
pub fn trail_of(guesses: Option<&Secrets>, known: &[Value]) -> SecretTrail {
    let guesses = guesses.cloned();
    let mut texts = HashSet::new();
    for (_, part) in known.iter().flat_map(Value::leaves).filter(|(_, part)| part.contains_marks())
    {
        for (_, leaf) in part.unmark_deep().0.leaves() {
            texts.extend(scalar_text(leaf).map(String::from));
        }
    }
    SecretTrail::new(move |name, value| {
        let mut leaves = guesses.as_ref().map_or_default(|judge| judge.leaves_in(name, value));
        if !texts.is_empty() {
            for (_, leaf) in value.leaves() {
                if scalar_text(leaf).is_some_and(|text| texts.contains(&*text)) {
                    leaves.push(leaf.clone());
                }
            }
        }
        leaves
    })
}
