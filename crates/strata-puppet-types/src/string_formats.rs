//! The second argument of `String.new`: one format, or a map from types to formats.
//!
//! In `{Array => {format => '%(a', string_formats => {Integer => '%x'}}}`, the outer map is for the
//! value and for each collection in it. The inner map is for the other elements of an array.

use strata_value::{Map, Value};

use super::code::type_text;
use super::convert::{named, no_such_arguments, only_named};
use super::error::Reason;
use super::format::Format;
use super::view::{View, view};
use super::{Range, Type, parse};

pub(super) struct Formats {
    rules: Vec<Rule>,
    /// Whether the narrowest type wins instead of the first. That holds for a map with defaults.
    is_ranked: bool,
}

pub(super) struct Rule {
    ty: Type,
    pub format: Format,
    pub separator: Option<String>,
    /// Goes between a key and its value.
    pub association: Option<String>,
    pub elements: Option<Formats>,
}

static PLAIN: Rule = Rule::new(Type::Any, Format::of('s'));

impl Rule {
    const fn new(ty: Type, format: Format) -> Self {
        Self { ty, format, separator: None, association: None, elements: None }
    }

    fn read(ty: Type, given: &Value) -> Result<Self, Reason> {
        let View::Hash(map) = view(given) else {
            return Ok(Self::new(ty, Format::parse(given.as_str().ok_or_else(invalid)?)?));
        };
        only_named(map, &["format", "separator", "separator2", "string_formats"])?;
        let text = |name| match named(map, name) {
            Some(value) => value.as_str().map(|it| Some(it.to_owned())).ok_or_else(invalid),
            None => Ok(None),
        };
        let mut rule = Self::new(ty, Format::parse(&text("format")?.ok_or_else(invalid)?)?);
        rule.separator = text("separator")?;
        rule.association = text("separator2")?;
        if let Some(inner) = named(map, "string_formats") {
            rule.elements = Some(Formats::read(inner.as_map().ok_or_else(invalid)?)?);
        }
        Ok(rule)
    }
}

impl Formats {
    pub(super) fn new(value: &Value, arguments: &[Value]) -> Result<Self, Reason> {
        let format = match (arguments.first().map(view), arguments.len()) {
            (None | Some(View::Default), 0..=1) => Format::of(match view(value) {
                View::Float(_) => 'f',
                View::Binary(_) => 'B',
                _ => 's',
            }),
            (Some(View::Text(text)), 1) if !text.is_empty() => Format::parse(text)?,
            (Some(View::Hash(map)), 1) => return Ok(Self::read(map)?.with_defaults()),
            _ => return Err(invalid()),
        };
        let ty = match view(value) {
            View::Array(_) => any_array(),
            View::Hash(_) => any_hash(),
            _ => Type::Any,
        };
        Ok(Self { rules: vec![Rule::new(ty, format)], is_ranked: false })
    }

    fn read(map: &Map) -> Result<Self, Reason> {
        let mut rules = Vec::new();
        for entry in map {
            let key = entry.key.to_value();
            let text = type_text(&key).ok_or_else(invalid)?;
            let ty = parse(text).unwrap_or_else(|_| Type::Unknown(text.into()));
            rules.push(Rule::read(ty, &entry.value)?);
        }
        Ok(Self { rules, is_ranked: false })
    }

    fn with_defaults(mut self) -> Self {
        self.add_default(Type::Float(Range::ALL), 'f');
        self.add_default(Type::Numeric, 'd');
        self.add_default(Type::Binary, 'B');
        self.add_default(any_array(), 'a');
        self.add_default(any_hash(), 'h');
        self
    }

    /// A rule for a wider type replaces a default. One for the same type keeps its format for elements.
    fn add_default(&mut self, ty: Type, letter: char) {
        self.is_ranked = true;
        if self.rules.iter().any(|it| it.ty != ty && it.ty.includes(&ty) == Some(true)) {
            return;
        }
        match self.rules.iter_mut().find(|it| it.ty == ty) {
            Some(Rule { elements: Some(elements), .. }) => elements.add_default(Type::Any, 'p'),
            Some(_) => {}
            None => self.rules.push(Rule::new(ty, Format::of(letter))),
        }
    }

    pub(super) fn rule_for(&self, value: &Value) -> &Rule {
        self.certain_rule(value).unwrap_or(&PLAIN)
    }

    /// Whether Strata can tell which rule Puppet chooses for a value, in this map and in the inner ones.
    pub(super) fn is_certain(&self, value: &Value) -> bool {
        let is_plain = |ty: &Type| match ty {
            Type::Foreign(name) => name == "Type",
            _ => ty.is_decidable() && ty.includes(&Type::Default).is_some(),
        };
        let mut inner = self.rules.iter().filter_map(|it| it.elements.as_ref());
        self.rules.iter().all(|it| is_plain(&it.ty))
            && self.certain_rule(value).is_some()
            && inner.all(|it| it.is_certain(value))
    }

    fn certain_rule(&self, value: &Value) -> Option<&Rule> {
        let fitting: Vec<_> = self.rules.iter().filter(|it| it.ty.accepts(value)).collect();
        let wins = |rule: &&Rule| fitting.iter().all(|other| self.precedes(&rule.ty, &other.ty));
        match fitting[..] {
            [] => Some(&PLAIN),
            [first, ..] if !self.is_ranked => Some(first),
            _ => fitting.iter().copied().find(wins),
        }
    }

    /// Puppet sorts unrelated types by name. So a third type can put a wide one before a narrow one.
    fn precedes(&self, narrow: &Type, wide: &Type) -> bool {
        if narrow == wide || *wide == Type::Any {
            return true;
        }
        let between = wide.to_string()..narrow.to_string();
        let is_between = |rule: &Rule| rule.ty != *wide && between.contains(&rule.ty.to_string());
        wide.includes(narrow) == Some(true) && !self.rules.iter().any(is_between)
    }
}

fn any_array() -> Type {
    super::build::plain("Array")
}

fn any_hash() -> Type {
    super::build::plain("Hash")
}

fn invalid() -> Reason {
    no_such_arguments("one format string such as `%#x`")
}
