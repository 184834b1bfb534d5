//! Properties of changes by path that hold for any input. Shared by a test and a fuzz target.

use strata_diagnostics::SourceFile;
use strata_edit::select::{Change, Found, NewValue, Outline, Selector};
use strata_value::Value;

const HCL_VALUES: [&str; 4] = ["1", "{\n  k = [f(1), \"a\"]\n}", "<<E\nx\nE", "a ?\n b : c"];
const JSON_VALUES: [&str; 4] = ["1", "{\n  \"k\": [\"a\"]\n}", "\"x\\ny\"", "[]"];
const YAML_VALUES: [&str; 4] = ["1", "k:\n- a\n- b: 1", "|\n  x\n  y", "{k: [a]}"];

/// Changes the place that `choice` picks in each way, and returns how many changes were refused.
///
/// A change that is made has its effect, and leaves every other value and comment line as it was.
pub(crate) fn changes_are_exact_or_refused(text: &str, choice: usize) -> usize {
    let readable = Language::ALL.into_iter().find_map(|it| Some((it, it.read(text)?)));
    let Some((language, outline)) = readable else { return 0 };
    let all = outline.find(&selector("**"));
    let Some(target) = all.get(choice % all.len().max(1)) else { return 0 };
    let path = target.path();
    let selected = outline.find(&selector(&path));
    assert!(selected.iter().any(|it| it.range() == target.range()), "`{path}` misses its node");
    if selected.len() > 1 {
        return 0;
    }
    let source = language.values()[choice % 4];
    let string = NewValue::string("a \"b\": ${c}, #d\n");
    let is_attribute = language == Language::Hcl && !target.is_block();
    let elsewhere = if is_attribute { "moved" } else { "moved.here" };
    let trials = [
        (path.clone(), Change::Set(NewValue::source(source))),
        (path.clone(), Change::Set(string.clone())),
        (format!("{path}.added"), Change::Set(NewValue::source(source))),
        (format!("{path}[+]"), Change::Set(string)),
        (format!("{path}.added[+]"), Change::Set(NewValue::source(source))),
        (path.clone(), Change::Remove),
        (path.clone(), Change::Move(selector(elsewhere))),
    ];
    let is_refused = |(at, change): &(String, Change)| {
        let changed = match outline.change(&selector(at), change) {
            Ok(changed) => changed,
            // The trials also add to scalars, which have no such place.
            Err(errors) => return errors.iter().any(|error| error.code != "edit-skipped"),
        };
        let after =
            language.read(&changed.text).unwrap_or_else(|| panic!("invalid: {}", changed.text));
        let is_removal = !matches!(change, Change::Set(_));
        let kept = if is_removal || *at == path { Some(*target) } else { None };
        let (before, left) = (leaves(&outline, kept), leaves(&after, None));
        let mut rest = left.iter();
        assert!(
            before.iter().all(|it| rest.any(|other| other == it)),
            "{change:?} at {at}: {}",
            changed.text
        );
        match change {
            Change::Set(_) if changed.count > 0 && !at.ends_with(']') => {
                assert_eq!(after.find(&selector(at)).len(), 1, "{at}: {}", changed.text);
            }
            Change::Move(to) => assert!(
                after.find(to).iter().any(|it| shown(*it) == shown(*target)),
                "{}",
                changed.text
            ),
            Change::Remove => {
                assert!(after.find(&selector("**")).len() < all.len(), "{}", changed.text);
            }
            _ => {}
        }
        if !matches!(change, Change::Move(_)) {
            let outside = [&text[..target.range().start], &text[target.range().end..]];
            let lines = outside.iter().flat_map(|part| part.split_inclusive('\n').skip(1));
            for comment in lines.map(str::trim).filter(|line| line.starts_with('#')) {
                assert!(changed.text.contains(comment), "{comment} is lost: {}", changed.text);
            }
        }
        false
    };
    trials.iter().filter(|change| is_refused(change)).count()
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Language {
    Hcl,
    Json,
    Yaml,
}

impl Language {
    /// YAML comes last, because it accepts the most.
    const ALL: [Self; 3] = [Self::Hcl, Self::Json, Self::Yaml];

    fn read(self, text: &str) -> Option<Outline> {
        let file = SourceFile::new("file", text);
        match self {
            Self::Hcl => Outline::hcl(file).ok(),
            Self::Json => Outline::json(file).ok(),
            Self::Yaml => Outline::yaml(file).ok(),
        }
    }

    const fn values(self) -> [&'static str; 4] {
        match self {
            Self::Hcl => HCL_VALUES,
            Self::Json => JSON_VALUES,
            Self::Yaml => YAML_VALUES,
        }
    }
}

fn selector(path: &str) -> Selector {
    path.parse().unwrap_or_else(|error| panic!("`{path}`: {error}"))
}

/// Lists the names and values that are not collections, outside of `except`.
fn leaves(outline: &Outline, except: Option<Found<'_>>) -> Vec<(Vec<String>, String)> {
    let is_outside = |it: &Found<'_>| {
        except.is_none_or(|other| {
            it.range().end <= other.range().start || other.range().end <= it.range().start
        })
    };
    let is_leaf =
        |value: Value| value.as_map().is_none() && value.as_seq().is_none() && !value.is_null();
    let all = outline.find(&selector("**")).into_iter().filter(is_outside);
    all.filter(|it| is_leaf(it.value())).map(|it| (it.names().to_vec(), shown(it))).collect()
}

/// The code in a value keeps its meaning when it is indented differently.
fn shown(found: Found<'_>) -> String {
    format!("{:?}", found.value()).replace("\\t", "").replace("\\r", "").replace(' ', "")
}
