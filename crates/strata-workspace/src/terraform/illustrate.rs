//! Gives values to the doubts of a comparison, because "may differ" says less than git.
//!
//! The best is a [sketch](strata_terraform::Purpose::Sketch) of each side, such as `${aws_s3_bucket.logs.arn}/*`.
//! Where the sketches are equal or fail, a statement with other code shows that code. The doubt stays in both cases.

use std::cell::LazyCell;

use strata_diagnostics::{SourceMap, Span};
use strata_site::State;
use strata_site::diff::{Change, Kind, Role};
use strata_terraform::{Item, addresses_in_placeholder, exact_numbers};
use strata_value::{Path, Step, Value};

use super::compare::{Comparer, Found, Shown, by_address, path_in};
use super::plan::Side;

const REASON: &str = "a part is known only after apply";

/// Moves the doubts about code and files to the changes, unless something there says more.
pub(super) fn add_values(found: &mut Found, sides: &[Side; 2], comparer: &Comparer<'_>) {
    let code = std::mem::take(&mut found.code);
    let readers = std::mem::take(&mut found.readers);
    let mut sketched = Vec::new();
    if !code.is_empty()
        || !readers.is_empty()
        || found.changes.iter().any(|it| is_vague(it) || has_placeholder(it))
    {
        sketched = of_sketches(sides, comparer);
    }
    let shown = Shown::of(found.changes.iter().filter(|it| says_what_changes(it)).chain(&sketched));
    // A template has its effect elsewhere than the local or the argument of a call that reads it.

    let readers = readers.into_iter().filter(|it| sketched.is_empty() && !shown.covers(it));
    let mut others: Vec<_> = readers.collect();
    for (mut change, concern) in code.into_iter().filter(|(it, _)| !shown.covers(it)) {
        if let [Some(old), Some(new)] = concern.code.map(|it| text_of(&it, comparer.sources)) {
            change.edit.old = State::Value(old);
            change.edit.new = State::Value(new);
        }
        others.push(change);
    }
    sketched.extend(others);
    let better = Shown::of(&sketched);
    found.changes.retain(|it| !is_vague(it) || !better.covers(it));
    sketched.retain(|sketch| !found.changes.iter().any(|known| says_as_much(known, sketch)));
    for known in found.changes.iter_mut().filter(|it| has_placeholder(it)) {
        let below = format!("{}.", known.edit.path);
        if sketched
            .iter()
            .any(|it| it.edit.path == known.edit.path || it.edit.path.starts_with(&below))
        {
            known.edit.role = Role::Repeated;
        }
    }
    sketched.extend(of_new_items(&found.changes, &sides[1], comparer));
    found.changes.extend(sketched);
}

fn is_vague(change: &Change) -> bool {
    change.edit.doubt.is_some() && change.edit.new.value().is_none()
}

/// Whether a value or a member of a list is unknown as a whole on some side.
fn has_placeholder(change: &Change) -> bool {
    !matches!(change.edit.kind, Kind::Added | Kind::Removed)
        && strings(change).any(|it| addresses_in_placeholder(it).is_some())
}

/// Whether a placeholder in the new value names several addresses, which says little.
fn has_many_causes(change: &Change) -> bool {
    let leaves = change.edit.new.value().into_iter().flat_map(Value::leaves);
    leaves.filter_map(|(_, it)| addresses_in_placeholder(it.as_str()?)).any(|it| it.len() > 1)
}

fn says_what_changes(change: &Change) -> bool {
    !(is_vague(change) || has_placeholder(change) && has_many_causes(change))
}

fn strings(change: &Change) -> impl Iterator<Item = &str> {
    [&change.edit.old, &change.edit.new].into_iter().filter_map(|it| it.value()?.as_str())
}

/// Whether a change of the plans makes one of the sketches needless.
fn says_as_much(known: &Change, sketch: &Change) -> bool {
    if is_vague(known) || known.edit.path != sketch.edit.path || known.edit.kind != sketch.edit.kind
    {
        return false;
    }
    let has_stand_in = |text: &str| text.contains("${");
    if !has_placeholder(known) {
        return known.edit.kind == Kind::Changed
            || !strings(sketch).any(has_stand_in)
            || strings(known).eq(strings(sketch));
    }
    // A placeholder names a plain reference too.
    let is_plain =
        |text: &str| !has_stand_in(text) || text.rfind("${") == Some(0) && text.ends_with('}');
    known.edit.kind == Kind::Changed && strings(sketch).all(is_plain)
}

/// Compares the sketches of the values that are unknown on some side.
fn of_sketches(sides: &[Side; 2], comparer: &Comparer<'_>) -> Vec<Change> {
    let sketches = sides.each_ref().map(|side| by_address(side.sketch()));
    let old_items = by_address(&sides[0].plan.items);
    let mut changes = Vec::new();
    for item in sides[1].plan.items.iter().filter(|it| (comparer.is_wanted)(&it.address)) {
        let Some(&before) = old_items.get(&*item.address) else { continue };
        let drawn = |steps: &[Step]| {
            if part(before, steps)?.contains_marks() || part(item, steps)?.contains_marks() {
                return None;
            }
            let [old, new] = sketches.each_ref().map(|all| {
                part(all.get(&*item.address)?, steps).filter(|it| !it.contains_unknown())
            });
            Some([old?, new?])
        };
        let mut done: Vec<&[Step]> = Vec::new();
        let mut unknown: Vec<_> = item.unknown_paths().chain(before.unknown_paths()).collect();
        unknown.sort_by_key(|it| it.len());
        for steps in unknown {
            if done.iter().any(|it| steps.starts_with(it)) {
                continue;
            }
            // Members may shift, so the outermost list around the value is compared as a whole.
            let lists = (0..steps.len()).filter(|at| matches!(steps[*at], Step::Index(_)));
            let mut outer = lists.map(|end| &steps[..end]).chain([steps]);
            let Some((steps, values)) = outer.find_map(|it| Some((it, drawn(it)?))) else {
                continue;
            };
            done.push(steps);
            let states = values.map(|it| State::Value(exact_numbers(it)));
            changes.extend(doubts(item, steps, &states, comparer));
        }
    }
    changes
}

fn of_new_items(known: &[Change], side: &Side, comparer: &Comparer<'_>) -> Vec<Change> {
    let items = LazyCell::new(|| [by_address(&side.plan.items), by_address(side.sketch())]);
    let mut changes = Vec::new();
    for change in known.iter().filter(|it| it.edit.kind == Kind::Added && has_many_causes(it)) {
        if let [Some(item), Some(sketch)] = items.each_ref().map(|all| all.get(&*change.edit.path))
        {
            changes.extend(of_new_item(item, sketch, comparer));
        }
    }
    changes
}

/// Sketches the plain arguments of a new resource for which a placeholder says little.
fn of_new_item(item: &Item, sketch: &Item, comparer: &Comparer<'_>) -> Vec<Change> {
    let unclear = item.unknown_paths().filter(|it| item.has_objects && item.causes(it).len() > 1);
    let mut arguments: Vec<_> = unclear.filter_map(|it| it.get(..1)).collect();
    arguments.dedup();
    let mut changes = Vec::new();
    for steps in arguments {
        if part(item, steps).is_some_and(|it| !it.contains_marks())
            && let Some(value) =
                part(sketch, steps).filter(|it| it.depth() <= 1 && !it.contains_unknown())
        {
            changes.extend(doubts(
                item,
                steps,
                &[State::Missing, State::Value(exact_numbers(value))],
                comparer,
            ));
        }
    }
    changes
}

fn doubts(
    item: &Item,
    steps: &[Step],
    states: &[State; 2],
    comparer: &Comparer<'_>,
) -> Vec<Change> {
    let mut changes =
        Change::between_blocks(&path_in(item, steps), states.each_ref(), comparer.sources);
    for change in &mut changes {
        change.edit.key.clone_from(&item.address);
        change.edit.doubt = Some(REASON.to_owned());
    }
    changes
}

fn part<'i>(item: &'i Item, steps: &[Step]) -> Option<&'i Value> {
    steps.iter().copied().collect::<Path>().get(item.value.as_ref().ok()?)
}

/// Joins some expressions. Their comments are left out, because one may have an old secret.
fn text_of(spans: &[Span], sources: &SourceMap) -> Option<Value> {
    let mut texts = Vec::new();
    for span in spans {
        let (file, range) = sources.resolve(*span)?;
        let code = strata_terraform::without_comments(file.text().get(range)?);
        texts.extend(code.lines().map(|it| it.trim_end().to_owned()));
    }
    let text = Value::text(&texts.join("\n"));
    (!texts.is_empty()).then(|| strata_site::secrets::content::mark(&text))
}
