//! Gives values to the doubts of a comparison, because "may differ" says less than git.
//!
//! The best is a [sketch](strata_terraform::Purpose::Sketch) of each side, such as `${aws_s3_bucket.logs.arn}/*`.
//! Where the sketches are equal or fail, a statement with other code shows that code. The doubt stays in both cases.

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
    let shown = Shown::of(found.changes.iter().filter(|it| !is_vague(it)).chain(&sketched));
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
            for mut change in
                Change::between_blocks(&path_in(item, steps), states.each_ref(), comparer.sources)
            {
                change.edit.key.clone_from(&item.address);
                change.edit.doubt = Some(REASON.to_owned());
                changes.push(change);
            }
        }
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
        texts.push(strata_terraform::without_comments(file.text().get(range)?));
    }
    let text = Value::text(&texts.join("\n"));
    (!texts.is_empty()).then(|| strata_site::secrets::content::mark(&text))
}
