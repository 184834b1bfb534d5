//! Gives values to the doubts of a comparison, because "may differ" says less than git.
//!
//! The best is a [sketch](strata_terraform::Purpose::Sketch) of each side, such as `${aws_s3_bucket.logs.arn}/*`.
//! Where the sketches are equal or fail, a statement with other code shows that code. The doubt stays in both cases.

use strata_diagnostics::{SourceMap, Span};
use strata_site::State;
use strata_site::diff::Change;
use strata_terraform::{Item, exact_numbers};
use strata_value::{Path, Step, Value};

use super::compare::{Comparer, Found, Shown, by_address, path_in};
use super::plan::Side;

const REASON: &str = "a part is known only after apply";

/// Moves the doubts about code and files to the changes, unless something there says more.
pub(super) fn add_values(found: &mut Found, sides: &[Side; 2], comparer: &Comparer<'_>) {
    let code = std::mem::take(&mut found.code);
    let readers = std::mem::take(&mut found.readers);
    let mut sketched = Vec::new();
    if !code.is_empty() || !readers.is_empty() || found.changes.iter().any(is_vague) {
        sketched = of_sketches(sides, &found.changes, comparer);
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
    found.changes.extend(sketched);
}

fn is_vague(change: &Change) -> bool {
    change.edit.doubt.is_some() && change.edit.new.value().is_none()
}

/// Compares the sketches of the values that are unknown on both sides, and that `known` has no values for.
fn of_sketches(sides: &[Side; 2], known: &[Change], comparer: &Comparer<'_>) -> Vec<Change> {
    let sketches = sides.each_ref().map(|side| by_address(side.sketch()));
    let old_items = by_address(&sides[0].plan.items);
    let mut changes = Vec::new();
    for item in sides[1].plan.items.iter().filter(|it| (comparer.is_wanted)(&it.address)) {
        let Some(before) = old_items.get(&*item.address) else { continue };
        for steps in item.unknown_paths() {
            let is_plain_unknown = |it: &Item| {
                part(it, steps).is_some_and(|it| !it.is_known() && !it.contains_marks())
            };
            let drawn = sketches.each_ref().map(|all| part(all.get(&*item.address)?, steps));
            let [Some(old), Some(new)] = drawn else { continue };
            if old == new || old.contains_unknown() || new.contains_unknown() {
                continue;
            }
            let path = path_in(item, steps);
            let is_shown = known.iter().any(|it| it.edit.path == path && !is_vague(it));
            if is_shown || !is_plain_unknown(before) || !is_plain_unknown(item) {
                continue;
            }
            let states = [old, new].map(|it| State::Value(exact_numbers(it)));
            for mut change in Change::between(&path, states.each_ref(), [comparer.sources; 2]) {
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
