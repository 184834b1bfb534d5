//! Finds the places where a rejected value differs from its type.

use strata_diagnostics::did_you_mean;
use strata_value::{Key, Map, Marks, Origin, Value};

use super::branches::Branch;
use super::check::{Checker, Grade};
use super::instance::{Part, entry_of, is_kind, parts, strays};
use super::view::{View, view};
use super::{
    Field, MAX_DEPTH, MAX_PROBLEMS, Mismatch, PathStep, Problem, Type, Verdict, hint, wording,
};

pub(super) fn verdict<'t>(mut checker: Checker<'t>, ty: &'t Type, value: &Value) -> Verdict {
    let fit = checker.fit(Branch::new(ty), value, 0);
    let mut explainer = Explainer { checker, path: vec![], problems: vec![] };
    let whole = Place {
        grade: fit.grade,
        holder: Origin::NONE,
        depth: 0,
        is_secret: false,
        is_in_hint: false,
    };
    if fit.grade != Grade::Fits {
        explainer.value(Branch::new(ty), value, whole);
    }
    let problems = explainer.problems;
    Verdict { problems, needs_content: fit.needs_content, is_unresolved: fit.is_unresolved }
}

struct Explainer<'t> {
    checker: Checker<'t>,
    path: Vec<PathStep>,
    problems: Vec<Problem>,
}

/// The context of a rejected part.
#[derive(Clone, Copy)]
struct Place {
    grade: Grade,
    /// The origin of the key that holds it.
    holder: Origin,
    depth: usize,
    is_secret: bool,
    /// Comparisons with several variants do not nest, which would take exponential time.
    is_in_hint: bool,
}

impl<'t> Explainer<'t> {
    fn value(&mut self, branch: Branch<'t>, value: &Value, place: Place) {
        if place.depth >= MAX_DEPTH {
            let words = (format!("no more than {MAX_DEPTH} levels"), "deeper nesting".to_owned());
            return self.report(place, value.origin(), words, None);
        }
        let (seen, aliases) = (view(value), self.checker.aliases);
        let all = branch.alternatives(aliases, matches!(seen, View::Undef));
        let best =
            all.filter(|one| self.checker.fit(*one, value, place.depth).grade == place.grade);
        let near = nearest(best, &seen);
        let (origin, hint) = match (near.as_slice(), &seen) {
            ([only], View::Array(_) | View::Hash(_) | View::Sensitive(_)) => {
                return self.inside(*only, value, place);
            }
            ([_, ..], View::Array(_) | View::Hash(_)) if place.is_in_hint => (place.holder, None),
            ([_, ..], View::Array(_) | View::Hash(_)) => {
                let reasons: Vec<_> =
                    near.iter().filter_map(|one| self.first(*one, value, place)).collect();
                if let Some(problem) = shared(&reasons) {
                    return self.problems.push(problem);
                }
                (place.holder, Some(comparison(&reasons)))
            }
            _ => (value.origin(), hint::fix(&mut self.checker, branch, value, place.is_secret)),
        };
        let words = (wording::expected(branch.ty, aliases), wording::found(&near, &seen));
        self.report(place, origin, words, hint);
    }

    /// Explains the content of a collection or Sensitive of the right kind.
    fn inside(&mut self, branch: Branch<'t>, value: &Value, place: Place) {
        let seen = view(value);
        let typos = match (branch.ty, &seen) {
            (Type::Sensitive(Some(ty)), _) => {
                let content = Branch { ty, is_loose: self.checker.aliases.is_some() };
                let place = Place { is_secret: true, ..place };
                return self.value(content, &value.reveal(Marks::SENSITIVE), place);
            }
            (Type::Struct(fields), View::Hash(map)) => typos(fields, map),
            _ => vec![],
        };
        parts(branch.ty, &seen, &mut |part| {
            if self.problems.len() < MAX_PROBLEMS {
                match self.checker.part(branch, part, place.depth).grade {
                    Grade::Fits => {}
                    grade => self.part(branch, part, &typos, Place { grade, ..place }),
                }
            }
        });
    }

    fn part(&mut self, of: Branch<'t>, part: Part<'t, '_>, typos: &[(Key, &str)], place: Place) {
        let outer = self.path.len();
        self.path.extend(step(part).filter(|_| !place.is_secret));
        let below = |holder| Place { holder, depth: place.depth + 1, ..place };
        match part {
            Part::Value(ty, value, _, holder) => self.value(of.inner(ty), value, below(holder)),
            Part::Key(ty, entry) => {
                self.value(of.inner(ty), &self.checker.key(entry), below(entry.key_origin));
            }
            Part::Size(size, len) => {
                self.report(place, place.holder, wording::size(of.ty, size, len), None);
            }
            Part::Missing(field, _) if typos.iter().any(|(_, name)| field.name == *name) => {}
            Part::Missing(field, _) => {
                let words = (format!("the key '{}'", field.name), "none".to_owned());
                let ty = wording::expected(field.written(), self.checker.aliases);
                let hint = format!("add `{}` with a value of type {ty}", field.name);
                self.report(place, place.holder, words, Some(hint));
            }
            Part::Stray(entry) => {
                let typo = typos.iter().find(|(key, _)| *key == entry.key && !place.is_secret);
                let hint = typo.map(|(_, name)| format!("did you mean `{name}`?"));
                let words = (wording::keys(of.ty), "an unknown key".to_owned());
                self.report(place, entry.key_origin, words, hint);
            }
        }
        self.path.truncate(outer);
    }

    /// The first of the worst problems with one of several variants.
    fn first(&mut self, branch: Branch<'t>, value: &Value, place: Place) -> Option<Problem> {
        let reported = std::mem::take(&mut self.problems);
        self.inside(branch, value, Place { is_in_hint: true, ..place });
        let found = std::mem::replace(&mut self.problems, reported);
        found.into_iter().min_by_key(|problem| (!problem.is_enforced, problem.is_incomplete))
    }

    fn report(&mut self, at: Place, origin: Origin, words: (String, String), hint: Option<String>) {
        let (expected, mut found) = words;
        if at.is_secret {
            found.push_str(" inside a Sensitive");
        }
        self.problems.push(Problem {
            mismatch: Mismatch { path: self.path.clone(), expected, found, hint },
            origin,
            is_incomplete: matches!(at.grade, Grade::Incomplete | Grade::UnenforcedIncomplete),
            is_enforced: at.grade >= Grade::Incomplete,
        });
    }
}

/// The alternatives that the author may have meant: those of the right kind, and among them those
/// that know all the keys.
fn nearest<'t>(all: impl Iterator<Item = Branch<'t>>, value: &View<'_>) -> Vec<Branch<'t>> {
    let has_strays = |branch: &Branch<'t>| match (branch.ty, value) {
        (Type::Struct(fields), View::Hash(map)) => strays(fields, map).next().is_some(),
        _ => false,
    };
    let (far, near): (Vec<_>, Vec<_>) = all
        .filter(|branch| is_kind(branch.ty, value) && !matches!(branch.ty, Type::Init(Some(_), _)))
        .partition(has_strays);
    if near.is_empty() { far } else { near }
}

/// Combines the problems with several variants if they are all in the same place.
fn shared(reasons: &[Problem]) -> Option<Problem> {
    let mut problem = reasons.first()?.clone();
    let all = || reasons.iter().map(|reason| &reason.mismatch);
    let first = &mut problem.mismatch;
    if reasons.iter().any(|p| p.mismatch.path != first.path || p.origin != problem.origin) {
        return None;
    }
    if all().any(|other| other.found != first.found) {
        "a value that fits none of these".clone_into(&mut first.found);
    }
    first.expected = wording::either(all().map(|other| other.expected.clone()), " or ");
    first.hint = all().find_map(|other| other.hint.clone());
    Some(problem)
}

fn comparison(reasons: &[Problem]) -> String {
    let texts = reasons.iter().map(|p| Mismatch { hint: None, ..p.mismatch.clone() }.to_string());
    format!("make it fit one variant: {}", wording::either(texts, "; or "))
}

/// Pairs unknown keys with the absent keys that they resemble.
fn typos<'t>(fields: &'t [Field], map: &Map) -> Vec<(Key, &'t str)> {
    let absent = fields.iter().filter(|field| entry_of(field, map).is_none());
    let names = absent.map(|field| field.name.as_str());
    let typo = |key: Key| Some((key, did_you_mean(key.as_str()?, names.clone())?));
    strays(fields, map).take(MAX_PROBLEMS).filter_map(|entry| typo(entry.key)).collect()
}

const fn step(part: Part<'_, '_>) -> Option<PathStep> {
    match part {
        Part::Value(_, _, step, _) => Some(step),
        Part::Key(_, entry) | Part::Stray(entry) => Some(PathStep::Key(entry.key)),
        Part::Size(..) | Part::Missing(..) => None,
    }
}
