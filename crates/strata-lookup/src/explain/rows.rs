//! The table of levels in an explanation.

use std::borrow::Cow;
use std::fmt::Write as _;

use strata_value::{Origin, Value};

use super::table::{FAINT, PlaceRow, Standing, painted};
use super::text::{Locator, TextOptions};
use super::{LevelReport, Outcome, Terms, brief};
use crate::Layer;

/// In a long hierarchy, the levels without the key are summarized.
pub(super) fn is_long(levels: &[LevelReport]) -> bool {
    levels.len() > 12
}

/// Writes the levels under their layers. Adjacent levels that lack the key may share a line.
pub(super) fn level_lines(
    levels: &[LevelReport],
    answer: Option<&Value>,
    options: &TextOptions<'_>,
    locator: &Locator<'_>,
    out: &mut String,
) {
    let is_folded = !options.is_full && is_long(levels);
    let share_line = |a: &LevelReport, b: &LevelReport| {
        is_folded && same_layer(a, b) && lacks_key(a) && lacks_key(b)
    };
    let scalar = scalar_origin(levels, answer, options);
    let runs: Vec<_> = levels.chunk_by(share_line).collect();
    let single = runs.iter().filter(|run| run.len() == 1);
    let rows: Vec<_> = single.map(|run| row(&run[0], scalar, options, locator)).collect();
    let mut rows = PlaceRow::lines(&rows, options.color).into_iter();

    let mut hint = "; `-v` shows them";
    let mut above: Option<&LevelReport> = None;
    for run in runs {
        if above.is_none_or(|above| !same_layer(above, &run[0])) {
            let _ = writeln!(out, "  {}", heading(&run[0], options.terms));
        }
        above = run.last();
        let line = if run.len() == 1 {
            rows.next().unwrap_or_default()
        } else {
            let summary = format!("({}{})", count(run), std::mem::take(&mut hint));
            painted(&summary, FAINT, options.color)
        };
        let _ = writeln!(out, "    {line}");
    }
}

/// Returns the location of a level's value, or [`Origin::NONE`].
pub(super) fn origin_of(level: &LevelReport) -> Origin {
    outcome(&level.outcome, Terms::Hiera).1
}

fn same_layer(a: &LevelReport, b: &LevelReport) -> bool {
    a.layer == b.layer && a.is_default == b.is_default
}

fn heading(level: &LevelReport, terms: Terms) -> String {
    let layer = match &level.layer {
        _ if terms == Terms::Layers => "layers".to_owned(),
        _ if terms == Terms::Document => "sections".to_owned(),
        Layer::Global => "global".to_owned(),
        Layer::Environment => "environment".to_owned(),
        Layer::Module(name) if level.is_default => format!("module {name}, default hierarchy"),
        Layer::Module(name) => format!("module {name}"),
    };
    if level.root == "." { layer } else { format!("{layer:<10} {}", level.root) }
}

fn lacks_key(level: &LevelReport) -> bool {
    matches!(
        level.outcome,
        Outcome::NoSuchKey
            | Outcome::NoKeys
            | Outcome::Missing
            | Outcome::NoMatch
            | Outcome::Undefined(_)
    )
}

/// Summarizes levels that lack the key.
fn count(levels: &[LevelReport]) -> String {
    let mut counts =
        [(0, "without the key"), (0, "files missing"), (0, "with undefined variables")];
    for level in levels {
        let kind = match level.outcome {
            Outcome::Missing | Outcome::NoMatch => 1,
            Outcome::Undefined(_) => 2,
            _ => 0,
        };
        counts[kind].0 += 1;
    }
    if counts[1].0 == 1 {
        counts[1].1 = "file missing";
    }
    let parts = counts.iter().filter(|(count, _)| *count > 0);
    let parts: Vec<String> = parts.map(|(count, what)| format!("{count} {what}")).collect();
    parts.join(", ")
}

/// Returns the origin of an answer that is one scalar inside a merged value, such as `limits.files`.
///
/// The levels are merged for the root key, but only one of them supplies that scalar.
fn scalar_origin(
    levels: &[LevelReport],
    answer: Option<&Value>,
    options: &TextOptions<'_>,
) -> Option<Origin> {
    // A secret hides its kind.
    let answer = answer.filter(|it| !it.contains_marks() && it.depth() == 0)?;
    let written = options.written?;
    let mut parts = levels.iter().filter_map(|level| match level.outcome {
        Outcome::Merged(origin) => written(origin),
        _ => None,
    });
    let origin = answer.origin();
    (origin != Origin::NONE && parts.any(|part| part.origin() == origin)).then_some(origin)
}

fn row(
    level: &LevelReport,
    scalar: Option<Origin>,
    options: &TextOptions<'_>,
    locator: &Locator<'_>,
) -> PlaceRow {
    let (outcome, origin) = outcome(&level.outcome, options.terms);
    let shown = match (&level.outcome, &level.place) {
        (Outcome::Failed(why), None) => why.clone(),
        (Outcome::Failed(why), Some(place)) => format!("{}: {why}", locator.shorten(place)),
        _ if origin != Origin::NONE => locator.of(origin),
        (_, place) => locator.shorten(place.as_ref().unwrap_or(&level.template)).to_owned(),
    };
    let standing = match level.outcome {
        Outcome::Won(_) | Outcome::Merged(_) => Standing::Counts,
        Outcome::Shadowed(_) | Outcome::Present(_) => Standing::Lost,
        Outcome::Failed(_) => Standing::Unknown,
        _ => Standing::Absent,
    };
    let mut row = PlaceRow::new(standing, outcome.into_owned(), shown, level.name.clone());
    // The first line has the value that won.
    if let (Outcome::Merged(_) | Outcome::Shadowed(_), Some(written)) =
        (&level.outcome, options.written)
        && let Some(value) = written(origin)
    {
        match scalar {
            Some(winner) if value.origin() == winner => "won".clone_into(&mut row.outcome),
            Some(_) => {
                row.standing = Standing::Lost;
                "shadowed".clone_into(&mut row.outcome);
                row.value = brief(&value, options.width / 2);
            }
            None => row.value = brief(&value, options.width / 2),
        }
    }
    row
}

/// Returns an outcome's label and the location of its value.
fn outcome(outcome: &Outcome, terms: Terms) -> (Cow<'static, str>, Origin) {
    let (words, origin) = match outcome {
        Outcome::Won(origin) => ("won", *origin),
        Outcome::Merged(origin) => ("merged", *origin),
        Outcome::Shadowed(origin) => ("shadowed", *origin),
        Outcome::Present(origin) => ("has the key", *origin),
        Outcome::NoSuchKey => ("no such key", Origin::NONE),
        Outcome::NoKeys => ("holds no keys", Origin::NONE),
        Outcome::Missing if terms == Terms::Document => ("no section", Origin::NONE),
        Outcome::NoMatch if terms == Terms::Document => ("not searched", Origin::NONE),
        Outcome::Missing => ("file missing", Origin::NONE),
        Outcome::NoMatch => ("no file", Origin::NONE),
        Outcome::Undefined(names) => {
            return (format!("skipped: {} undefined", names.join(", ")).into(), Origin::NONE);
        }
        Outcome::Failed(_) => ("unknown", Origin::NONE),
    };
    (words.into(), origin)
}
