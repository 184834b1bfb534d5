//! The table of levels in an explanation.

use std::borrow::Cow;
use std::fmt::Write as _;

use strata_value::Origin;

use super::text::Locator;
use super::{LevelReport, Outcome, Terms};
use crate::hierarchy::Layer;

/// Levels that share a line.
struct Line<'a> {
    levels: &'a [LevelReport],
    /// The outcome, location and name, unless the line summarizes several levels.
    row: Option<[String; 3]>,
}

/// Writes the levels under their layers. Folding summarizes adjacent levels that lack the key.
pub(super) fn level_lines(
    levels: &[LevelReport],
    terms: Terms,
    is_folded: bool,
    locator: &Locator<'_>,
    out: &mut String,
) {
    let share_line = |a: &LevelReport, b: &LevelReport| {
        is_folded && same_layer(a, b) && lacks_key(a) && lacks_key(b)
    };
    let lines: Vec<Line<'_>> = levels
        .chunk_by(share_line)
        .map(|levels| match levels {
            [level] => Line { levels, row: Some(row(level, terms, locator)) },
            _ => Line { levels, row: None },
        })
        .collect();
    let widest = |column: usize| {
        let rows = lines.iter().filter_map(|line| line.row.as_ref());
        rows.map(|row| row[column].chars().count()).max().unwrap_or(0)
    };
    let (first, second) = (widest(0), widest(1));
    let mut hint = "; `-v` shows them";
    let mut above: Option<&LevelReport> = None;
    for Line { levels, row } in &lines {
        if above.is_none_or(|above| !same_layer(above, &levels[0])) {
            let _ = writeln!(out, "  {}", heading(&levels[0], terms));
        }
        above = levels.last();
        let line = match row {
            Some([outcome, place, name]) => format!("{outcome:first$}  {place:second$}  {name}"),
            None => format!("({}{})", count(levels), std::mem::take(&mut hint)),
        };
        // The name of a level must not control the terminal.
        let _ = writeln!(out, "    {}", line.replace(char::is_control, " ").trim_end());
    }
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
    let parts = counts.iter().filter(|(count, _)| *count > 0);
    let parts: Vec<String> = parts.map(|(count, what)| format!("{count} {what}")).collect();
    parts.join(", ")
}

fn row(level: &LevelReport, terms: Terms, locator: &Locator<'_>) -> [String; 3] {
    let (outcome, origin) = outcome(&level.outcome, terms);
    let shown = match (&level.outcome, &level.place) {
        (Outcome::Failed(why), None) => why.clone(),
        (Outcome::Failed(why), Some(place)) => format!("{}: {why}", locator.shorten(place)),
        _ if origin != Origin::NONE => locator.of(origin),
        (_, place) => locator.shorten(place.as_ref().unwrap_or(&level.template)).to_owned(),
    };
    [outcome.into_owned(), shown, level.name.clone()]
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
