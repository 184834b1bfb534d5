//! Chooses what a run uses: the current version of each ingredient if it can start with that, or else the last good one.
//!
//! An error does not say which ingredient is at fault, so the combinations are tried in the order of
//! binary numbers. With a new manifest and new data, those are: both new, the old manifest, the old data,
//! both old. The first that starts is the only one that runs. There are at most three ingredients.

use super::last_good::{LastGood, Versions};
use super::runner::{Findings, Obstacle};
use crate::Record;

/// A bundle or a manifest, its external data or its facts.
pub(super) struct Ingredient<'a> {
    /// Precedes the reason if the last good version is used.
    pub note: &'static str,
    /// Precedes the reason if there is no version at all.
    pub lack: &'static str,
    /// `None` asks for the last good one. The error says why there is no current one.
    pub current: Option<Result<&'a [u8], &'a String>>,
    pub last_good: &'a LastGood,
}

/// Calls `run` with a version of each ingredient until it starts. If none does, the first error counts.
pub(super) fn run_newest(
    ingredients: &[Ingredient<'_>],
    record: &mut Record,
    run: impl Fn(&Versions<'_>, &mut Record) -> Result<Findings, Obstacle>,
) -> Result<Findings, Obstacle> {
    let earlier: Vec<_> = ingredients.iter().map(|it| it.last_good.read()).collect();
    let mut newest = Vec::new();
    for (ingredient, earlier) in ingredients.iter().zip(&earlier) {
        let bytes = match (ingredient.current, earlier.as_deref()) {
            (Some(Ok(bytes)), _) | (None, Some(bytes)) => bytes,
            (Some(Err(why)), Some(bytes)) => {
                record.notes.push(format!("{}: {why}", ingredient.note));
                bytes
            }
            (Some(Err(why)), None) => return Err(format!("{}{why}", ingredient.lack).into()),
            (None, None) => return Err(Obstacle::NoCopy),
        };
        newest.push((ingredient.last_good, bytes));
    }
    let blank = record.clone();
    let why = match run(&newest, record) {
        Err(Obstacle::Refused(why)) => why,
        result => return result,
    };

    let mut alternatives = Vec::new();
    for (at, earlier) in earlier.iter().enumerate() {
        if let Some(bytes) = earlier.as_deref().filter(|bytes| *bytes != newest[at].1) {
            alternatives.push((at, bytes));
        }
    }
    for combination in 1..1_u32 << alternatives.len() {
        let mut versions = newest.clone();
        let mut record = blank.clone();
        for (bit, &(at, bytes)) in alternatives.iter().enumerate() {
            if combination & (1 << bit) != 0 {
                versions[at].1 = bytes;
                record.notes.push(format!("{}: {why}", ingredients[at].note));
            }
        }
        match run(&versions, &mut record) {
            Ok(findings) => return Ok(Findings { refusal: Some(why), ..findings }),
            Err(Obstacle::Refused(_)) => {}
            Err(other) => return Err(other),
        }
    }
    Err(why.into())
}
