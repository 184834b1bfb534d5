//! Compiled patterns, and what a match of one gives.

use std::cell::RefCell;
use std::collections::HashMap;
use std::rc::Rc;

use regex::{Captures, Regex, RegexBuilder};
use strata_go::regexp::{PatternError, translate};
use strata_value::{Key, Map, Type, Value};

/// A regular expression, ready to match.
pub(super) struct Pattern {
    pub(super) regex: Regex,
    /// The names of the groups from 1.
    pub(super) names: Vec<Option<Key>>,
}

/// What a match gives.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// What was matched.
    Whole,
    /// A tuple of so many groups.
    Groups(usize),
    /// An object of the groups from 1, in the order of their names.
    Named(Vec<(Key, usize)>),
}

/// So many patterns are kept by each thread.
const KEPT: usize = 64;

/// How large a pattern may be, in bytes.
#[derive(Clone, Copy, Debug)]
pub(super) enum Size {
    /// As nearly all are.
    Usual = 64 << 10,
    /// `\pL{50}`, for example, takes milliseconds to compile.
    Large = 2 << 20,
}

impl Size {
    /// The steps that compiling such a pattern counts as.
    pub(super) const fn steps(self) -> u64 {
        match self {
            Self::Usual => 2_000,
            Self::Large => 100_000,
        }
    }
}

thread_local! {
    static PATTERNS: RefCell<HashMap<Box<str>, Rc<Pattern>>> = RefCell::default();
}

/// The pattern of a text if an earlier call has compiled it.
pub(super) fn kept(text: &str) -> Option<Rc<Pattern>> {
    PATTERNS.with_borrow(|patterns| patterns.get(text).cloned())
}

/// The pattern of a text, which is kept; none if it is larger than that.
pub(super) fn compiled(text: &str, size: Size) -> Result<Option<Rc<Pattern>>, PatternError> {
    let Some(pattern) = Pattern::new(text, size)? else { return Ok(None) };
    let pattern = Rc::new(pattern);
    PATTERNS.with_borrow_mut(|patterns| {
        if patterns.len() == KEPT {
            patterns.clear();
        }
        patterns.insert(text.into(), Rc::clone(&pattern));
    });
    Ok(Some(pattern))
}

impl Pattern {
    fn new(text: &str, size: Size) -> Result<Option<Self>, PatternError> {
        let translated = translate(text)?;
        let built = RegexBuilder::new(&translated.pattern).size_limit(size as usize).build();
        let regex = match built {
            Ok(regex) => regex,
            Err(regex::Error::CompiledTooBig(_)) => return Ok(None),
            // What is wrong with the translation would show what the user did not write.
            Err(_) => return Err(PatternError::new("it is not supported")),
        };
        let names = translated.groups.iter().map(|name| name.as_deref().map(Key::new)).collect();
        Ok(Some(Self { regex, names }))
    }

    /// What a match gives. Groups with names and without cannot stand in one pattern.
    pub(super) fn shape(&self) -> Result<Shape, PatternError> {
        let named = self.names.iter().zip(1..).filter_map(|(name, at)| Some(((*name)?, at)));
        let mut named: Vec<(Key, usize)> = named.collect();
        if named.is_empty() {
            let groups = self.names.len();
            return Ok(if groups == 0 { Shape::Whole } else { Shape::Groups(groups) });
        }
        if named.len() < self.names.len() {
            return Err(PatternError::new("either all of its groups have names or none has"));
        }
        named.sort_unstable_by(|a, b| a.0.cmp_text(b.0));
        Ok(Shape::Named(named))
    }
}

impl Shape {
    /// The type of what a match gives.
    pub(super) fn ty(&self) -> Type {
        match self {
            Self::Whole => Type::String,
            Self::Groups(groups) => Type::tuple(vec![Type::String; *groups]),
            Self::Named(names) => Type::object(names.iter().map(|(name, _)| (*name, Type::String))),
        }
    }

    /// What this match gives.
    pub(super) fn result(&self, found: &Captures<'_>) -> Value {
        let group = |at: usize| {
            found
                .get(at)
                .map_or_else(|| Value::null_of(Type::String), |part| Value::string(part.as_str()))
        };
        match self {
            Self::Whole => group(0),
            Self::Groups(groups) => Value::tuple((1..=*groups).map(group).collect::<Vec<_>>()),
            Self::Named(names) => {
                Value::object(names.iter().map(|&(name, at)| (name, group(at))).collect::<Map>())
            }
        }
    }
}
