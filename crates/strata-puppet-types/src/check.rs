//! Decides how well a value fits a type.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::ptr;

use strata_value::{Entry, Marks, Value};

use super::branches::Branch;
use super::code::{OPAQUE, foreign_accepts};
use super::instance::{Part, allows, is_kind, parts};
use super::names::is_resource_type;
use super::view::{View, view};
use super::{Aliases, MAX_DEPTH, Range, Type, UNKNOWN, convert};

/// The most `Init` and `Iterable` types inside each other. Each one doubles the work.
const MAX_INDIRECT: usize = 8;

impl Type {
    /// Whether the value is an instance of this type.
    ///
    /// A value marked as sensitive is a Sensitive; other marks are ignored. Only `Any` accepts
    /// values nested deeper than [`MAX_DEPTH`]. An unknown type accepts nothing.
    pub fn accepts(&self, value: &Value) -> bool {
        Checker::new(None).fit(Branch::new(self), value, 0).grade == Grade::Fits
    }
}

/// The worst certain mismatch in a value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Grade {
    Fits,
    UnenforcedIncomplete,
    Unenforced,
    Incomplete,
    Wrong,
}

/// A grade, and the reasons why the true grade may be worse.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Fit {
    pub(super) grade: Grade,
    pub(super) needs_content: bool,
    pub(super) is_unresolved: bool,
}

impl Fit {
    const YES: Self = Self::of(Grade::Fits);
    const NO: Self = Self::of(Grade::Wrong);
    const NEEDS_CONTENT: Self = Self { needs_content: true, ..Self::YES };
    const UNRESOLVED: Self = Self { is_unresolved: true, ..Self::YES };

    const fn of(grade: Grade) -> Self {
        Self { grade, needs_content: false, is_unresolved: false }
    }

    fn and(self, other: Self) -> Self {
        Self {
            grade: self.grade.max(other.grade),
            needs_content: self.needs_content || other.needs_content,
            is_unresolved: self.is_unresolved || other.is_unresolved,
        }
    }

    fn or(self, other: Self) -> Self {
        match self.grade.cmp(&other.grade) {
            Ordering::Less => self,
            Ordering::Equal => self.and(other),
            Ordering::Greater => other,
        }
    }
}

pub(super) struct Checker<'t> {
    /// Without aliases, the checker answers yes or no as Puppet's `=~` does, and doubt means no.
    pub(super) aliases: Option<&'t Aliases>,
    /// Results by the addresses of a type and a collection, or recursive variants would take
    /// exponential time. Holding the collection keeps its address from being reused.
    known: BTreeMap<(usize, usize), (Fit, Value)>,
}

impl<'t> Checker<'t> {
    pub(super) const fn new(aliases: Option<&'t Aliases>) -> Self {
        Self { aliases, known: BTreeMap::new() }
    }

    /// Checks a value that is inside `depth` collections.
    pub(super) fn fit(&mut self, branch: Branch<'t>, value: &Value, depth: usize) -> Fit {
        if depth >= MAX_DEPTH && *branch.ty != Type::Any {
            return self.doubt();
        }
        let seen = view(value);
        if is_plain_fit(branch.ty, &seen, self.is_unknown(value)) {
            return Fit::YES;
        }
        let address = match seen {
            View::Array(elements) if depth > 1 => elements.as_ptr().addr(),
            View::Hash(map) if depth > 1 => map.entries().as_ptr().addr(),
            _ => return self.best(branch, value, depth),
        };
        let pair = (ptr::from_ref(branch.ty).addr(), address);
        if let Some((fit, _)) = self.known.get(&pair) {
            return *fit;
        }
        let fit = self.best(branch, value, depth);
        self.known.insert(pair, (fit, value.clone()));
        fit
    }

    fn best(&mut self, branch: Branch<'t>, value: &Value, depth: usize) -> Fit {
        let mut best: Option<Fit> = None;
        for branch in branch.alternatives(self.aliases, matches!(view(value), View::Undef)) {
            match self.alternative(branch, value, depth) {
                Fit::YES => return Fit::YES,
                fit => best = Some(best.map_or(fit, |best| best.or(fit))),
            }
        }
        // Aliases that only name each other have no alternatives.
        best.unwrap_or(self.doubt())
    }

    fn alternative(&mut self, branch: Branch<'t>, value: &Value, depth: usize) -> Fit {
        let seen = view(value);
        match (branch.ty, &seen) {
            (Type::Any, _) => Fit::YES,
            (_, View::Other(OPAQUE)) if self.aliases.is_some() => Fit::NEEDS_CONTENT,
            (Type::Foreign(ty), View::Other(capsule)) => {
                match foreign_accepts(ty, capsule, value) {
                    Some(true) => Fit::YES,
                    Some(false) => Fit::NO,
                    None => self.doubt(),
                }
            }
            (Type::Unknown(name), _) if !is_resource_type(name) => self.doubt(),
            (ty, seen) if is_disputed(ty, seen) || is_too_indirect(ty) => self.doubt(),
            (ty, seen) if !is_kind(ty, seen) => Fit::NO,
            (Type::Sensitive(Some(ty)), _) => {
                let is_loose = self.aliases.is_some();
                self.fit(Branch { ty, is_loose }, &value.reveal(Marks::SENSITIVE), depth)
            }
            (ty, View::Text(text)) if self.is_unknown(value) => unknown_string(ty, text),
            (Type::Init(Some(ty), arguments), seen) => {
                let fits = ty.accepts(value) || convert::is_convertible(ty, seen, arguments);
                if fits { Fit::YES } else { self.refusal(branch, seen) }
            }
            (ty, View::Array(_) | View::Hash(_)) => {
                let mut fit = Fit::YES;
                parts(ty, &seen, &mut |part| fit = fit.and(self.part(branch, part, depth)));
                fit
            }
            (ty, seen) => match allows(ty, seen) {
                Some(true) => Fit::YES,
                Some(false) => self.refusal(branch, seen),
                None => self.doubt(),
            },
        }
    }

    pub(super) fn part(&mut self, of: Branch<'t>, part: Part<'t, '_>, depth: usize) -> Fit {
        match part {
            Part::Value(ty, value, ..) => self.fit(of.inner(ty), value, depth + 1),
            Part::Key(ty, entry) => self.fit(of.inner(ty), &self.key(entry), depth + 1),
            Part::Size(_, len) if is_size_disputed(of.ty, len) => self.doubt(),
            Part::Size(size, len) => Fit::of(size_grade(of, size, len)),
            Part::Missing(field, map) => {
                let implied = field.deferred().map(|ty| self.fit(of.inner(ty), &Value::NULL, 0));
                match implied {
                    Some(fit) if fit.grade == Grade::Fits => fit,
                    _ if map.iter().any(|entry| self.has_token(entry)) => Fit::NEEDS_CONTENT,
                    _ => Fit::of(Grade::Incomplete),
                }
            }
            Part::Stray(entry) if self.has_token(entry) => Fit::NEEDS_CONTENT,
            Part::Stray(_) => Fit::NO,
        }
    }

    /// Grades a value of the right kind that the type does not allow.
    fn refusal(&self, branch: Branch<'t>, value: &View<'_>) -> Fit {
        let is_dropped = match (branch.ty, value) {
            (Type::Init(..) | Type::Iterable(_), _) if branch.ty.has_unknown() => {
                return self.doubt();
            }
            (Type::Init(Some(ty), _), _) if !is_decided_by_signature(ty) => return self.doubt(),
            // The signature takes `0` and binary numbers, on which the conversion fails.
            (Type::Init(Some(ty), _), View::Text(text))
                if matches!(**ty, Type::Float(_) | Type::Numeric)
                    && (*text == "0" || text.contains("0b") || text.contains("0B")) =>
            {
                return self.doubt();
            }
            // Puppet reduces an `Enum` to the range of its lengths.
            (Type::Enum { values, .. }, View::Text(text)) if branch.is_loose => {
                let lengths = values.iter().map(|value| value.chars().count());
                Range { min: lengths.clone().min(), max: lengths.max() }
                    .contains(text.chars().count())
            }
            (
                Type::Integer(_)
                | Type::Float(_)
                | Type::Boolean(_)
                | Type::String(_)
                | Type::Literal(_),
                _,
            ) => branch.is_loose,
            _ => false,
        };
        if is_dropped { Fit::of(Grade::Unenforced) } else { Fit::NO }
    }

    pub(super) fn key(&self, entry: &Entry) -> Value {
        let marks = if self.has_token(entry) { UNKNOWN } else { Marks::NONE };
        entry.key.to_value().at(entry.key_origin).marked(marks)
    }

    fn has_token(&self, entry: &Entry) -> bool {
        self.aliases.is_some() && entry.key.as_str().is_some_and(|key| key.contains("%{"))
    }

    const fn is_unknown(&self, value: &Value) -> bool {
        self.aliases.is_some() && value.marks().contains(UNKNOWN)
    }

    const fn doubt(&self) -> Fit {
        if self.aliases.is_some() { Fit::UNRESOLVED } else { Fit::NO }
    }
}

/// Answers most checks without weighing the alternatives. `false` decides nothing.
fn is_plain_fit(ty: &Type, value: &View<'_>, is_unknown: bool) -> bool {
    match (ty, value) {
        (Type::Any, _) | (Type::Optional(_) | Type::Undef, View::Undef) => true,
        (Type::Optional(Some(ty)), _) => is_plain_fit(ty, value, is_unknown),
        (Type::Variant(types), _) => types.iter().any(|ty| is_plain_fit(ty, value, is_unknown)),
        (Type::String(size), View::Text(_)) if size.is_open() => true,
        (Type::String(_) | Type::Enum { .. }, View::Text(_))
        | (Type::Boolean(_), View::Bool(_))
        | (Type::Integer(_), View::Int(_)) => !is_unknown && allows(ty, value) == Some(true),
        _ => false,
    }
}

/// Whether a class takes the value although `=~` rejects it.
fn is_disputed(ty: &Type, value: &View<'_>) -> bool {
    match (ty, value) {
        (Type::Optional(None), value) => !matches!(value, View::Undef),
        (Type::Variant(types), _) => types.is_empty(),
        (Type::Iterable(None), View::Int(n)) => *n < 0,
        _ => false,
    }
}

/// Whether a class ignores a wrong size, which Puppet loses when it normalizes the type.
fn is_size_disputed(ty: &Type, len: usize) -> bool {
    match ty {
        Type::Collection(_) => true,
        Type::Array(element, size) => **element == Type::Any && len > 0 && size.max != Some(0),
        _ => false,
    }
}

/// `Init` only checks the signature of `new`, so a failed conversion proves nothing for most types.
fn is_decided_by_signature(ty: &Type) -> bool {
    match ty {
        Type::Integer(range) => range.is_open(),
        Type::Float(range) => range.is_open(),
        Type::SemVer(ranges) => ranges.is_empty(),
        ty => matches!(ty, Type::Numeric | Type::Boolean(None)),
    }
}

fn is_too_indirect(ty: &Type) -> bool {
    let is_indirect = |ty: &&Type| matches!(ty, Type::Init(..) | Type::Iterable(_));
    is_indirect(&ty) && ty.descendants().filter(is_indirect).count() > MAX_INDIRECT
}

fn size_grade(of: Branch<'_>, size: Range<i64>, len: usize) -> Grade {
    let is_dropped = of.is_loose && !matches!(of.ty, Type::Tuple(..));
    let is_short = Range { min: None, ..size }.contains_len(len);
    match (is_dropped, is_short) {
        (true, true) => Grade::UnenforcedIncomplete,
        (true, false) => Grade::Unenforced,
        (false, true) => Grade::Incomplete,
        (false, false) => Grade::Wrong,
    }
}

fn unknown_string(ty: &Type, text: &str) -> Fit {
    let fits = match ty {
        Type::String(size) => size.max.is_none() && size.contains_len(certain_length(text)),
        Type::Pattern(patterns) => patterns.is_empty(),
        Type::Literal(_) | Type::Enum { .. } | Type::Init(Some(_), _) | Type::Iterable(Some(_)) => {
            false
        }
        _ => true,
    };
    if fits { Fit::YES } else { Fit::NEEDS_CONTENT }
}

/// Counts the characters outside tokens. Cipher text says nothing about its plain text.
fn certain_length(text: &str) -> usize {
    if !text.contains("%{") || text.contains("ENC[") {
        return 0;
    }
    let mut pieces = text.split("%{");
    let first = pieces.next();
    let after_tokens = pieces.filter_map(|piece| Some(piece.split_once('}')?.1));
    after_tokens.chain(first).map(|piece| piece.chars().count()).sum()
}
