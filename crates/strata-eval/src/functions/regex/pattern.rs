//! Compiling and caching patterns.

use std::cell::RefCell;
use std::collections::HashMap;
use std::rc::Rc;

use regex::{Captures, Regex, RegexBuilder};
use strata_go::regexp::{PatternError, translate};
use strata_value::{Key, Map, Type, Value};

pub(super) struct Pattern {
    pub(super) regex: Regex,
    /// The group names, starting with group 1.
    pub(super) names: Vec<Option<Key>>,
}

/// The form of the value that a match produces.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// The matched string.
    Whole,
    /// A tuple of this many groups.
    Groups(usize),
    /// An object. Holds each group's name and number, sorted by name.
    Named(Vec<(Key, usize)>),
}

/// The number of patterns cached per thread.
const CACHE_SIZE: usize = 64;

/// The size limit for a compiled pattern, in bytes.
#[derive(Clone, Copy, Debug)]
pub(super) enum Size {
    /// Enough for nearly all patterns.
    Usual = 64 << 10,
    /// `\pL{50}`, for example, takes milliseconds to compile.
    Large = 2 << 20,
}

impl Size {
    /// Returns the cost of compiling a pattern of this size.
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

pub(super) fn cached(text: &str) -> Option<Rc<Pattern>> {
    PATTERNS.with_borrow(|patterns| patterns.get(text).cloned())
}

/// Compiles and caches a pattern. Returns `None` if it exceeds `size`.
pub(super) fn compiled(text: &str, size: Size) -> Result<Option<Rc<Pattern>>, PatternError> {
    let Some(pattern) = Pattern::new(text, size)? else { return Ok(None) };
    let pattern = Rc::new(pattern);
    PATTERNS.with_borrow_mut(|patterns| {
        if patterns.len() == CACHE_SIZE {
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
            // The original error would quote the translated pattern, which the user did not write.
            Err(_) => return Err(PatternError::new("the pattern is not supported")),
        };
        let names = translated.groups.iter().map(|name| name.as_deref().map(Key::new)).collect();
        Ok(Some(Self { regex, names }))
    }

    pub(super) fn shape(&self) -> Result<Shape, PatternError> {
        let named = self.names.iter().zip(1..).filter_map(|(name, at)| Some(((*name)?, at)));
        let mut named: Vec<(Key, usize)> = named.collect();
        if named.is_empty() {
            let groups = self.names.len();
            return Ok(if groups == 0 { Shape::Whole } else { Shape::Groups(groups) });
        }
        if named.len() < self.names.len() {
            return Err(PatternError::new("cannot mix named and unnamed groups"));
        }
        named.sort_unstable_by(|a, b| a.0.cmp_text(b.0));
        Ok(Shape::Named(named))
    }
}

impl Shape {
    pub(super) fn ty(&self) -> Type {
        match self {
            Self::Whole => Type::String,
            Self::Groups(groups) => Type::tuple(vec![Type::String; *groups]),
            Self::Named(names) => Type::object(names.iter().map(|(name, _)| (*name, Type::String))),
        }
    }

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
