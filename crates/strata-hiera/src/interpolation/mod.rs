//! Interpolation of `%{…}` tokens in strings, list elements, map values and map keys.
//!
//! Each kind of token has a module: [`alias`], [`lookup`], [`literal`] and [`variables`] (which
//! includes `scope`). [`token`] has the grammar, and [`to_string`] formats inserted values.

mod alias;
mod errors;
mod literal;
mod lookup;
pub(crate) mod scan;
pub(crate) mod to_string;
mod token;
mod variables;

use strata_value::{Entry, Key, Kind as ValueKind, Map, Marks, Origin, Value};

use crate::error::Outcome;
use crate::host::Host;
use crate::index::Unknown;
use crate::limits::Budget;
use crate::lookup::invocation::Invocation;
use crate::types::UNKNOWN;
use token::{Function, Token};

/// A token and its position in a string.
#[derive(Clone, Copy)]
struct Occurrence<'a> {
    origin: Origin,
    /// The string that contains the token.
    subject: &'a str,
    /// The token with its braces.
    token: &'a str,
    offset: usize,
}

impl Occurrence<'_> {
    /// Stands in for a result that is unknown.
    fn unresolved(self) -> Value {
        Value::string(self.token).marked(UNKNOWN)
    }
}

/// The result of a token.
enum Resolved {
    Nothing,
    /// A value to insert into the string.
    Part(Value),
    /// A value that replaces the whole string.
    Whole(Value),
}

impl Host<'_> {
    /// Resolves all tokens in a value. Parts without tokens are shared, not copied.
    pub(crate) fn interpolate(&self, value: &Value, run: &mut Invocation<'_>) -> Outcome<Value> {
        match value.kind() {
            ValueKind::String(text) => self.interpolate_text(text, value, run),
            ValueKind::List(list) => run.deeper(value.origin(), |run| {
                run.within(value.origin(), |b| b.count_elements(list.len()))?;
                let mut changed: Option<Vec<Value>> = None;
                for (at, element) in list.iter().enumerate() {
                    let new = self.interpolate(element, run)?;
                    match &mut changed {
                        Some(elements) => elements.push(new),
                        None if is_same(&new, element) => {}
                        None => {
                            let mut elements = Vec::with_capacity(list.len());
                            elements.extend_from_slice(&list[..at]);
                            elements.push(new);
                            changed = Some(elements);
                        }
                    }
                }
                Ok(match changed {
                    Some(elements) => Value::list(elements).at(value.origin()),
                    None => value.clone(),
                })
            }),
            ValueKind::Map(map) => run.deeper(value.origin(), |run| {
                run.within(value.origin(), |b| b.count_elements(map.len()))?;
                Ok(match self.interpolate_map(map, run)? {
                    Some(map) => Value::map(map).at(value.origin()),
                    None => value.clone(),
                })
            }),
            _ if run.is_for_function => self.interpolate_marked(value, run),
            _ => Ok(value.clone()),
        }
    }

    /// Interpolates keys and values, or returns `None` if nothing changes. If keys collide, the
    /// last value wins and takes the first key's position.
    pub(crate) fn interpolate_map(
        &self,
        map: &Map,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Map>> {
        let mut entries: Option<Vec<Entry>> = None;
        for (at, entry) in map.iter().enumerate() {
            let key = self.interpolate_key(entry, run)?;
            let value = self.interpolate(&entry.value, run)?;
            let new = |value| Entry { key, key_origin: entry.key_origin, value };
            match &mut entries {
                Some(entries) => entries.push(new(value)),
                None if key == entry.key && is_same(&value, &entry.value) => {}
                None => {
                    let mut changed = Vec::with_capacity(map.len());
                    changed.extend_from_slice(&map.entries()[..at]);
                    changed.push(new(value));
                    entries = Some(changed);
                }
            }
        }
        Ok(entries.map(Map::new))
    }

    pub(crate) fn interpolate_key(&self, entry: &Entry, run: &mut Invocation<'_>) -> Outcome<Key> {
        match entry.key.as_str() {
            Some(text) if text.contains("%{") => {
                let key = Value::string(text).at(entry.key_origin);
                let key = self.interpolate(&key, run)?;
                if !key.marks().contains(UNKNOWN) {
                    Ok(Key::of(&key))
                } else if self.has_unknowns() {
                    Err(Unknown.into())
                } else {
                    Ok(Key::of(&key.reveal(UNKNOWN)))
                }
            }
            _ => Ok(entry.key),
        }
    }

    fn interpolate_text(
        &self,
        subject: &str,
        value: &Value,
        run: &mut Invocation<'_>,
    ) -> Outcome<Value> {
        let Some(first) = find_token(subject) else {
            return Ok(value.clone());
        };
        let origin = value.origin();
        let mut out = String::with_capacity(subject.len());
        let mut marks = Marks::NONE;
        let mut done = 0;
        let mut next = Some(first);
        while let Some(start) = next {
            let Some(length) = subject[start..].find('}') else {
                if self.dialect.is_puppet() {
                    break;
                }
                let at = Occurrence { origin, subject, token: &subject[start..], offset: start };
                return Err(self.unterminated(at, run).into());
            };
            let end = start + length + 1;
            let token = &subject[start..end];
            let at = Occurrence { origin, subject, token, offset: start };
            out.push_str(&subject[done..start]);
            run.within(origin, Budget::count_token)?;
            match self.resolve(at, run)? {
                Resolved::Nothing => {}
                Resolved::Whole(value) => return Ok(value),
                Resolved::Part(part) => {
                    let before = out.len();
                    marks |= self.splice(&part, at, &mut out);
                    run.within(origin, |b| b.count_text(out.len() - before))?;
                }
            }
            done = end;
            next = find_token(&subject[end..]).map(|at| end + at);
        }
        out.push_str(&subject[done..]);
        Ok(Value::string(out).at(origin).marked(marks))
    }

    fn resolve(&self, at: Occurrence<'_>, run: &mut Invocation<'_>) -> Outcome<Resolved> {
        let expression = &at.token[2..at.token.len() - 1];
        let (function, argument) = match Token::parse(expression, self.dialect) {
            Token::Empty => return Ok(Resolved::Nothing),
            Token::Variable(reference) => {
                return self.resolve_variable(reference, at, run);
            }
            Token::Malformed => return Err(self.malformed(at, run).into()),
            Token::UnknownFunction(name) => {
                return Err(self.unknown_function(name, at, run).into());
            }
            Token::Call(function, argument) => (function, argument),
        };
        if run.in_location && !self.is_allowed_in_path(function) {
            return Err(self.not_in_path(function, at, run).into());
        }
        match function {
            Function::Scope => self.resolve_variable(argument, at, run),
            Function::Literal => self.resolve_literal(argument, at, run),
            Function::Alias => self.resolve_alias(argument, at, run),
            Function::Lookup | Function::Hiera => self.resolve_lookup(argument, at, run),
        }
    }

    /// Interpolates a token's result again in the Puppet dialects. `name` detects cycles.
    fn rescan(
        &self,
        name: &str,
        value: Value,
        at: Occurrence<'_>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Resolved> {
        if !self.dialect.rescans() {
            return Ok(Resolved::Part(value));
        }
        run.guarded(&name.into(), at.origin, |run| self.interpolate(&value, run))
            .map(Resolved::Part)
    }

    fn is_allowed_in_path(&self, function: Function) -> bool {
        self.dialect.allows_scope_in_paths()
            && matches!(function, Function::Scope | Function::Literal)
    }
}

/// Compares by identity, to detect values that interpolation left unchanged.
fn is_same(a: &Value, b: &Value) -> bool {
    match (a.kind(), b.kind()) {
        (ValueKind::List(a), ValueKind::List(b)) => a.ptr_eq(b),
        (ValueKind::Map(a), ValueKind::Map(b)) => a.ptr_eq(b),
        (ValueKind::String(a), ValueKind::String(b)) => a.as_ptr() == b.as_ptr(),
        (ValueKind::String(_) | ValueKind::List(_) | ValueKind::Map(_), _)
        | (_, ValueKind::String(_) | ValueKind::List(_) | ValueKind::Map(_)) => false,
        // Of the other kinds, interpolation changes only the marked values of a function.
        _ => a.origin() == b.origin() && (!a.contains_marks() || a == b),
    }
}

/// Finds the first `%{`. Most strings are too short to repay the setup of a search for both bytes.
fn find_token(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    memchr::memchr_iter(b'%', bytes).find(|at| bytes.get(at + 1) == Some(&b'{'))
}
