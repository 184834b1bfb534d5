//! Gives values to the doubts of a comparison, because a bare "may differ" tells the reader less than `git diff` does.
//!
//! In a plan, a value that is known only after apply is a *placeholder*, which only names the addresses that it
//! depends on. A [sketch](strata_terraform::Purpose::Sketch) is another evaluation that keeps the known parts around a
//! *stand-in*, as in `${aws_s3_bucket.logs.arn}/*`.
//!
//! A doubt shows the sketch of each side. Where the sketches are equal or fail, it shows the code that differs.
//! If only the text around the same stand-ins differs, as in `${x.arn}/a` and `${x.arn}/b`, the change is certain.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use strata_diagnostics::{SourceMap, Span};
use strata_files::OldAndNew;
use strata_site::State;
use strata_site::diff::{Change, Kind, Role};
use strata_terraform::{Item, exact_numbers};
use strata_value::opaque::addresses_in_placeholder;
use strata_value::{Marks, Path, Step, Value};

use super::addresses::{ShownPaths, by_address, path_in, value_at};
use super::compare::{CodeDoubt, StackComparer, StackDifferences};
use super::known_text;
use super::side::EvaluatedSide;

const PARTLY_UNKNOWN: &str = "a part is known only after apply";

/// Adds the sketches, and the doubts about code and files, to the changes. At each path, the most telling ones stay.
pub(super) fn add_values(
    found: &mut StackDifferences,
    sides: &OldAndNew<EvaluatedSide>,
    comparer: &StackComparer<'_>,
) {
    let code_doubts = std::mem::take(&mut found.code_doubts);
    let file_doubts = std::mem::take(&mut found.file_doubts);
    let changes = &mut found.changes;

    let needs_sketches = !code_doubts.is_empty()
        || !file_doubts.is_empty()
        || changes.iter().any(|change| is_bare_doubt(change) || has_placeholder(change));
    let mut additions = if needs_sketches { compare_sketches(sides, comparer) } else { Vec::new() };

    let telling_changes = changes.iter().filter(|change| says_what_changes(change));
    let shown = ShownPaths::of(telling_changes.chain(&additions));
    // A template has its effect elsewhere than at the local or the argument that reads it.
    // So a sketch at any path replaces the doubts about files.
    if additions.is_empty() {
        additions.extend(file_doubts.into_iter().filter(|doubt| !shown.covers(doubt)));
    }
    for doubt in code_doubts {
        if !shown.covers(&doubt.change) {
            additions.push(with_code_as_values(doubt, comparer.sources));
        }
    }

    remove_overlap(changes, &mut additions);
    known_text::add(changes, sides);
    additions.extend(sketch_new_items(changes, &sides.new, comparer));
    changes.extend(additions);
}

/// Where a change and an addition are about the same path, drops or demotes the one that says less.
fn remove_overlap(changes: &mut Vec<Change>, additions: &mut Vec<Change>) {
    let added_paths = ShownPaths::of(&*additions);
    changes.retain(|change| !(is_bare_doubt(change) && added_paths.covers(change)));
    additions.retain(|addition| !changes.iter().any(|change| says_as_much(change, addition)));
    for change in changes {
        if has_placeholder(change) && has_change_at_or_below(additions, &change.edit.path) {
            change.edit.role = Role::Repeated;
        }
    }
}

fn has_change_at_or_below(changes: &[Change], path: &str) -> bool {
    let prefix = format!("{path}.");
    changes.iter().any(|change| change.edit.path == path || change.edit.path.starts_with(&prefix))
}

/// Whether a change is a doubt without a new value.
fn is_bare_doubt(change: &Change) -> bool {
    change.edit.doubt.is_some() && change.edit.new.value().is_none()
}

/// Whether a value or a member of a list is unknown as a whole on some side.
fn has_placeholder(change: &Change) -> bool {
    !matches!(change.edit.kind, Kind::Added | Kind::Removed)
        && strings(change).any(|text| addresses_in_placeholder(text).is_some())
}

/// Whether a placeholder in the new value names several addresses, which says little.
fn has_many_causes(change: &Change) -> bool {
    let Some(value) = change.edit.new.value() else { return false };
    let strings = value.leaves().filter_map(|(_, leaf)| leaf.as_str());
    strings.filter_map(addresses_in_placeholder).any(|addresses| addresses.len() > 1)
}

fn says_what_changes(change: &Change) -> bool {
    let is_vague = is_bare_doubt(change) || (has_placeholder(change) && has_many_causes(change));
    !is_vague
}

/// Yields the old value and the new one, if they are strings.
fn strings(change: &Change) -> impl Iterator<Item = &str> {
    [&change.edit.old, &change.edit.new].into_iter().filter_map(|state| state.value()?.as_str())
}

/// Whether a change between the plans makes a change between the sketches needless.
fn says_as_much(planned: &Change, sketched: &Change) -> bool {
    if is_bare_doubt(planned)
        || planned.edit.path != sketched.edit.path
        || planned.edit.kind != sketched.edit.kind
    {
        return false;
    }
    if has_placeholder(planned) {
        // A placeholder names a plain reference just as well, so the sketch says more only if it has text around its stand-ins.
        return planned.edit.kind == Kind::Changed
            && strings(sketched).all(is_literal_or_reference);
    }
    planned.edit.kind == Kind::Changed
        || !strings(sketched).any(has_stand_in)
        || strings(planned).eq(strings(sketched))
}

pub(super) fn has_stand_in(text: &str) -> bool {
    text.contains("${")
}

/// Whether a sketched string has no stand-in, or is nothing but one, as `${aws_vpc.main.id}` is.
pub(super) fn is_literal_or_reference(text: &str) -> bool {
    let is_one_stand_in = text.rfind("${") == Some(0) && text.ends_with('}');
    is_one_stand_in || !has_stand_in(text)
}

/// An item that both sides have, as planned and as sketched.
struct SketchedItem<'i> {
    planned: OldAndNew<&'i Item>,
    sketched: OldAndNew<Option<&'i Item>>,
}

/// The sketches of one part of an item's value.
struct SketchedPart<'i> {
    steps: &'i [Step],
    /// The sketch of each side, without marks.
    values: OldAndNew<Value>,
    /// Whether the value has a secret on some side.
    is_secret: bool,
}

/// The strings of a sketch, split into their stand-ins and the rest.
#[derive(Default)]
struct SketchedText {
    stand_ins: BTreeSet<String>,
    known: String,
}

impl SketchedText {
    /// `causes` are the addresses of the unknown values. Any other `${…}` is text, as in a shell script.
    fn of(value: &Value, causes: &[String]) -> Self {
        let mut text = Self::default();
        for (_, leaf) in value.leaves() {
            let mut rest = leaf.as_str().unwrap_or_default();
            while let Some((before, inside)) = rest.split_once("${") {
                text.known.push_str(before);
                rest = inside;
                let Some((name, after)) = inside.split_once('}') else { continue };
                let name = with_dots(name);
                if causes.iter().any(|cause| name.starts_with(cause)) {
                    text.stand_ins.insert(name);
                    rest = after;
                }
            }
            text.known.push_str(rest);
        }
        text
    }

    /// Whether it has fewer characters than another, whatever the stand-ins are.
    fn is_shorter_than(&self, other: &Self) -> bool {
        self.known.len() < other.known.len() && self.stand_ins.is_subset(&other.stand_ins)
    }
}

/// Compares the sketches of the values that are unknown on some side.
fn compare_sketches(sides: &OldAndNew<EvaluatedSide>, comparer: &StackComparer<'_>) -> Vec<Change> {
    let sketches = sides.as_ref().map(|side| by_address(side.sketch()));
    let old_items = by_address(&sides.old.plan.items);
    let mut changes = Vec::new();
    for new in &sides.new.plan.items {
        let address = new.address.as_str();
        if !comparer.request.wants(address) {
            continue;
        }
        let Some(&old) = old_items.get(address) else { continue };
        let mut unknown_paths: Vec<_> = new.unknown_paths().chain(old.unknown_paths()).collect();
        if unknown_paths.is_empty() {
            continue;
        }
        unknown_paths.sort_by_key(|steps| steps.len());
        let item = SketchedItem {
            planned: OldAndNew { old, new },
            sketched: sketches.as_ref().map(|items| items.get(address).copied()),
        };
        let mut compared_paths: Vec<&[Step]> = Vec::new();
        for steps in unknown_paths {
            if compared_paths.iter().any(|outer| steps.starts_with(outer)) {
                continue;
            }
            let Some(part) = item.part_around(steps) else { continue };
            compared_paths.push(part.steps);
            if part.values.old == part.values.new {
                continue;
            }
            let is_certain = item.differs_in_known_text(&part);
            if part.is_secret && !is_certain {
                continue;
            }
            let marks = if part.is_secret { Marks::SENSITIVE } else { Marks::NONE };
            let states = part.values.map(|value| State::Value(exact_numbers(&value).marked(marks)));
            let mut differences = doubts_between(new, part.steps, &states, comparer);
            if is_certain {
                for change in &mut differences {
                    change.edit.doubt = None;
                }
            }
            changes.extend(differences);
        }
    }
    changes
}

impl<'i> SketchedItem<'i> {
    /// Returns the outermost list around a path that has sketches, or else the value at the path itself.
    ///
    /// The members of a list may shift, so it is best compared as a whole.
    fn part_around(&self, steps: &'i [Step]) -> Option<SketchedPart<'i>> {
        for (depth, step) in steps.iter().enumerate() {
            if matches!(step, Step::Index(_))
                && let Some(list) = self.part_at(&steps[..depth])
                && !list.is_secret
            {
                return Some(list);
            }
        }
        self.part_at(steps)
    }

    /// Whether a part changes whatever its unknown values are.
    ///
    /// Each unknown value must appear as a stand-in, and decide no condition. Otherwise the sketch may have taken a wrong branch.
    fn differs_in_known_text(&self, part: &SketchedPart<'_>) -> bool {
        let texts = OldAndNew::from_fn(|side| {
            let causes = names_of_causes(self.planned[side], part.steps)?;
            let text = SketchedText::of(&part.values[side], &causes.concat());
            let is_shown = |name: &String| text.stand_ins.iter().any(|own| own.starts_with(name));
            causes.iter().all(|names| names.iter().any(is_shown)).then_some(text)
        });
        let OldAndNew { old: Some(old), new: Some(new) } = texts else { return false };
        old.stand_ins == new.stand_ins && old.known != new.known
            || old.is_shorter_than(&new)
            || new.is_shorter_than(&old)
    }

    /// Returns both sketches at a path, unless one is incomplete.
    fn part_at(&self, steps: &'i [Step]) -> Option<SketchedPart<'i>> {
        let mut is_secret = false;
        for item in self.planned {
            is_secret |= value_at(item, steps)?.contains_marks();
        }
        let (old, old_marks) = value_at(self.sketched.old?, steps)?.unmark_deep();
        let (new, new_marks) = value_at(self.sketched.new?, steps)?.unmark_deep();
        if old.contains_unknown() || new.contains_unknown() {
            return None;
        }
        is_secret |= !(old_marks | new_marks).is_empty();
        Some(SketchedPart { steps, values: OldAndNew { old, new }, is_secret })
    }
}

/// Lists the [names](Item::names_of) of each cause of the unknown values at or below a path.
///
/// Returns `None` if a sketch may be wrong there: a value has no known cause, or depends on a condition.
fn names_of_causes(item: &Item, outer: &[Step]) -> Option<Vec<Vec<String>>> {
    // With `[*]`, the instance itself may not exist, so no difference in it is certain.
    if item.address.contains("[*]") {
        return None;
    }
    let mut names = Vec::new();
    for steps in item.unknown_paths().filter(|steps| steps.starts_with(outer)) {
        if item.causes(steps).is_empty() || item.has_condition_behind(steps) {
            return None;
        }
        for cause in item.causes(steps) {
            names.push(item.names_of(steps, cause).into_iter().map(with_dots).collect());
        }
    }
    Some(names)
}

/// Spells all steps of an address alike: `web["a"].id` becomes `web.a.id`.
fn with_dots(address: &str) -> String {
    let mut dotted = String::with_capacity(address.len());
    for character in address.chars() {
        match character {
            '[' => dotted.push('.'),
            ']' | '"' => {}
            _ => dotted.push(character),
        }
    }
    dotted
}

/// Sketches the arguments of the added items whose placeholders say little.
fn sketch_new_items(
    changes: &[Change],
    new_side: &EvaluatedSide,
    comparer: &StackComparer<'_>,
) -> Vec<Change> {
    let items = LazyCell::new(|| by_address(&new_side.plan.items));
    let sketches = LazyCell::new(|| by_address(new_side.sketch()));
    let mut additions = Vec::new();
    for change in changes {
        if change.edit.kind != Kind::Added || !has_many_causes(change) {
            continue;
        }
        let path = change.edit.path.as_str();
        if let (Some(item), Some(sketch), Some(shown)) =
            (items.get(path), sketches.get(path), change.edit.new.value())
        {
            additions.extend(sketch_arguments(item, sketch, shown, comparer));
        }
    }
    additions
}

/// Sketches the flat arguments of a new resource whose `shown` value has a placeholder with several causes.
fn sketch_arguments(
    item: &Item,
    sketch: &Item,
    shown: &Value,
    comparer: &StackComparer<'_>,
) -> Vec<Change> {
    if !item.has_objects {
        return Vec::new();
    }
    let mut arguments = Vec::new();
    for steps in item.unknown_paths() {
        let path: Path = steps.iter().copied().collect();
        let text = path.get(shown).and_then(Value::as_str);
        if item.causes(steps).len() > 1 && text.and_then(addresses_in_placeholder).is_some() {
            // The first step names the argument.
            arguments.extend(steps.get(..1));
        }
    }
    arguments.dedup();

    let mut changes = Vec::new();
    for argument in arguments {
        if let Some(planned) = value_at(item, argument)
            && !planned.contains_marks()
            && let Some(value) = value_at(sketch, argument)
            && value.depth() <= 1
            && !value.contains_unknown()
        {
            let states = OldAndNew { old: State::Missing, new: State::Value(exact_numbers(value)) };
            changes.extend(doubts_between(item, argument, &states, comparer));
        }
    }
    changes
}

/// Compares two sketches of a part of an item, and returns the differences as doubts.
fn doubts_between(
    item: &Item,
    steps: &[Step],
    states: &OldAndNew<State>,
    comparer: &StackComparer<'_>,
) -> Vec<Change> {
    let path = path_in(item, steps);
    let mut changes = Change::between_blocks(&path, states.as_ref(), comparer.sources);
    for change in &mut changes {
        change.edit.key.clone_from(&item.address);
        change.edit.doubt = Some(PARTLY_UNKNOWN.to_owned());
    }
    changes
}

/// Shows the old code and the new code as the values of a doubt, if both sides have some.
fn with_code_as_values(doubt: CodeDoubt, sources: &SourceMap) -> Change {
    let CodeDoubt { mut change, expressions } = doubt;
    let code = expressions.map(|spans| code_at(&spans, sources));
    if let OldAndNew { old: Some(old), new: Some(new) } = code {
        change.edit.old = State::Value(old);
        change.edit.new = State::Value(new);
    }
    change
}

/// Joins the code of some expressions. It leaves out their comments, because one may have an old secret.
fn code_at(spans: &[Span], sources: &SourceMap) -> Option<Value> {
    let mut lines = Vec::new();
    for span in spans {
        let (file, range) = sources.resolve(*span)?;
        let code = strata_terraform::without_comments(file.text().get(range)?);
        for line in code.lines().filter(|line| !line.trim().is_empty()) {
            lines.push(line.trim_end().to_owned());
        }
    }
    if lines.is_empty() {
        return None;
    }
    Some(strata_site::secrets::content::mark(&Value::text(&lines.join("\n"))))
}
