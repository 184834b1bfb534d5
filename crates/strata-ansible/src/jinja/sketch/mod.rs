//! Goes on where an exact evaluation stops, to find all that a run may read.
//!
//! A *sketch* takes both branches of an unknown condition, and the body of an unknown loop. It has two results:
//!
//! * the value, in which each unknown part has only its [shape](crate::shape);
//! * the *symbol*, a hash of all that those parts are computed from.
//!
//! For `{{ ansible_fqdn | upper }}:{{ port }}`, the shape ends with `:80`, and the symbol stands for `upper` of that
//! fact. If two revisions have the same shape and the same symbol, each run gives both the same value.

mod expressions;
mod lookups;
mod statements;

use std::hash::{DefaultHasher, Hash, Hasher as _};

use strata_value::{Kind, Value};

use super::lazy::Extent;
use super::parse::Syntax;
use super::render::{Rendering, newlines};
use super::special::{self, HOST, HOSTVARS, VARS};
use super::{Binding, Evaluator};
use crate::shape::{self, HOLE};
use crate::tagged;

/// What is known of a value.
pub(crate) struct Sketch {
    pub value: Value,
    /// It is zero if all of the value is known.
    pub symbol: u64,
}

impl Sketch {
    pub(crate) fn shape(&self) -> String {
        special::shape(&self.value)
    }

    pub(crate) fn is_omitted(&self) -> bool {
        special::is(special::OMIT, &self.value)
    }

    /// Returns a hash of the known parts.
    pub(crate) fn digest(&self) -> u64 {
        digest_of_value(&self.value)
    }
}

pub(crate) fn digest(value: &(impl Hash + ?Sized)) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Unlike the hash of a [`Value`], it covers all levels and the order of keys.
pub(crate) fn digest_of_value(value: &Value) -> u64 {
    let of_parts =
        |parts: &mut dyn Iterator<Item = u64>| parts.fold(1, |all, it| digest(&(all, it)));
    match value.kind() {
        Kind::List(members) | Kind::Tuple(members) => {
            of_parts(&mut members.iter().map(digest_of_value))
        }
        Kind::Map(map) => {
            !of_parts(&mut map.iter().map(|it| digest(&(it.key, digest_of_value(&it.value)))))
        }
        _ if special::is_failure(value) => digest(&special::shape(value)),
        Kind::String(text) => digest(text.as_str()),
        _ => digest(value),
    }
}

fn unknown() -> Value {
    special::partial(HOLE)
}

/// Whether an exact evaluation has given up on no part of a value. Lazy parts may still fail.
fn is_settled(value: &Value) -> bool {
    !value.contains_capsule() || !value.leaves().any(|(_, leaf)| special::is_failure(leaf))
}

/// Chooses between an exact result that is not settled, and the sketch of the same.
///
/// A list with unknown members still has a length, and `default` still replaces what is undefined.
fn better(exact: Option<Value>, sketch: Value) -> Value {
    let says_more =
        |exact: &Value| !special::is_failure(exact) || special::is(special::UNDEFINED, exact);
    let says_nothing = special::is_failure(&sketch) && !special::has_shape(&sketch);
    exact.filter(|exact| says_nothing && says_more(exact)).unwrap_or(sketch)
}

impl Evaluator<'_> {
    pub(crate) fn sketch(&self, written: &Value) -> Sketch {
        self.start(|| self.defer(written, None))
    }

    /// Sketches the expressions in a keyword such as `when`.
    pub(crate) fn sketch_expressions(&self, written: &Value) -> Sketch {
        self.start(|| {
            let mut results = Vec::new();
            for (_, leaf) in written.leaves() {
                // Ansible evaluates braces first, and their result again.
                let expression = self.open(&self.defer(leaf, None));
                results.push(match expression.as_str() {
                    Some(text) => {
                        self.sketch_text(&format!("{{{{ ({text}) }}}}"), Syntax::OF_FILES, None)
                    }
                    None => expression,
                });
            }
            Value::list(results)
        })
    }

    /// Whether a condition is false, whatever its unknown parts are.
    pub(crate) fn is_false(&self, condition: &str) -> bool {
        let text = format!("{{{{ true if ({condition}) else false }}}}");
        let sketch = || self.start(|| self.sketch_text(&text, Syntax::OF_FILES, None));
        let is_plain = !super::is_template(condition) && !condition.trim().is_empty();
        is_plain && sketch().value == Value::bool(false)
    }

    /// Sketches the template of a task. Without a syntax, its delimiters are unknown.
    pub(crate) fn sketch_file(&self, text: &str, syntax: Option<Syntax>) -> Sketch {
        self.start(|| {
            let Some(syntax) = syntax else {
                return self.sketch_unparsed(text, shape::words(text), None);
            };
            let body = self.sketch_text(text, syntax, None);
            self.joined(&[body, Value::string("\n".repeat(newlines(text)))])
        })
    }

    fn start(&self, work: impl FnOnce() -> Value) -> Sketch {
        self.budget.restart();
        self.symbol.set(0);
        let value = self.consume(&work());
        let is_known = |leaf: &Value| !special::is_failure(leaf) || special::is_exact(leaf);
        let is_known = !value.contains_capsule() || value.leaves().all(|(_, leaf)| is_known(leaf));
        Sketch { value, symbol: if is_known { 0 } else { self.symbol.get() } }
    }

    /// Adds something to the symbol.
    fn note(&self, input: &(impl Hash + ?Sized)) {
        self.symbol.set(digest(&(self.symbol.get(), input)));
    }

    /// Reads all of a value, as an operation does that Strata does not know. Returns it without lazy parts.
    fn consume(&self, lazy: &Value) -> Value {
        let value = self.settle(lazy);
        self.note(&digest_of_value(&value));
        value
    }

    fn settle(&self, lazy: &Value) -> Value {
        if !lazy.contains_capsule() {
            return lazy.clone();
        }
        let Some(_nesting) = self.budget.nest() else { return self.give_up() };
        if let Ok(value) = self.resolve(lazy)
            && !value.contains_capsule()
        {
            return value;
        }
        self.memoized(lazy, Extent::Settled, || {
            let value = self.open(lazy);
            match (value.kind(), special::parts(&value)) {
                (Kind::List(members) | Kind::Tuple(members), _) => {
                    Value::list(members.iter().map(|it| self.settle(it)).collect::<Vec<_>>())
                }
                (Kind::Map(map), _) => Value::map(map.map_values(|_, it| self.settle(&it.value))),
                (_, Some((kind @ (HOST | HOSTVARS | VARS), _))) => {
                    self.note(&(kind == HOSTVARS).then(|| self.variables.hosts()));
                    self.variables_of(&value, HOLE);
                    unknown()
                }
                (_, Some((special::UNDEFINED, name))) => {
                    self.note(name);
                    unknown()
                }
                // Anything may call it.
                (_, Some((special::MACRO, _))) => {
                    let nothing = self.templates.parsed("", Syntax::OF_FILES);
                    Rendering::new(self, &nothing, Syntax::OF_FILES).sketch_macro(&value, None);
                    unknown()
                }
                _ => value.clone(),
            }
        })
    }

    /// Like [`Self::force`], and sketches a template that is unknown.
    fn open(&self, lazy: &Value) -> Value {
        let value = self.force(lazy);
        if is_settled(&value) {
            return value;
        }
        if let Some(ciphertext) = tagged::text_of(tagged::VAULT, lazy) {
            self.note(ciphertext);
        }
        let Some((host, text)) = super::lazy::template_in(lazy) else { return value };
        let work =
            |it: &Evaluator<'_>| it.with_symbol(&it.sketch_text(text, Syntax::OF_VALUES, host));
        let sketch = self.memoized(lazy, Extent::Sketch, || {
            self.without_symbol(&match host {
                Some(_) => work(self),
                None => self.shared_value((text, lazy.origin(), Extent::Sketch), &work),
            })
        });
        better(Some(value), sketch)
    }

    /// Moves the symbol so far into a value, which another evaluator may get.
    fn with_symbol(&self, value: &Value) -> Value {
        Value::tuple(vec![value.clone(), Value::int(self.symbol.take().cast_signed())])
    }

    fn without_symbol(&self, both: &Value) -> Value {
        let Some([value, symbol]) = both.as_seq().map(|it| &it[..]) else { return unknown() };
        self.note(symbol);
        value.clone()
    }

    /// Runs `work` once for a template, with a symbol of its own. A cycle gives an unknown value.
    fn memoized(&self, lazy: &Value, extent: Extent, work: impl FnOnce() -> Value) -> Value {
        if super::lazy::template_in(lazy).is_none() {
            return work();
        }
        let key = (lazy.clone(), lazy.origin(), extent);
        let known = self.memory.borrow().sketches.get(&key).cloned();
        let (value, symbol, is_secret) = known.unwrap_or_else(|| {
            self.memory.borrow_mut().sketches.insert(key.clone(), (unknown(), 0, false));
            let outer = self.symbol.take();
            let (value, is_secret) = self.watching(work);
            let result = (value, self.symbol.replace(outer), is_secret);
            self.memory.borrow_mut().sketches.insert(key, result.clone());
            result
        });
        if is_secret {
            self.count_secret();
        }
        self.note(&symbol);
        value
    }

    /// Beyond the limit on nesting, a template may read any file in reach.
    fn give_up(&self) -> Value {
        self.may_read("files", HOLE);
        unknown()
    }

    fn may_read(&self, folder: &'static str, name: &str) {
        self.note(&self.variables.changes_at(folder, name).digest);
    }

    /// Returns a variable of the own host or of another one.
    fn sketch_variable(&self, host: Option<&str>, name: &str) -> Value {
        let binding = self.variables.find_in(host, name);
        if let Binding::Unknown(unknown) = &binding {
            self.note(&(host, name));
            for candidate in &unknown.candidates {
                self.consume(&self.defer(candidate, host));
            }
        }
        self.open(&self.bound(name, binding, host))
    }

    /// Joins printed values to a string, or to its shape.
    fn joined(&self, parts: &[Value]) -> Value {
        let mut text = String::new();
        for part in parts {
            let part = self.settle(part);
            let shape = special::shape(&part);
            // A shape has nothing of a collection with an unknown member.
            if special::is_failure(&part) && shape.contains(shape::OR) || shape == HOLE {
                self.note(&digest_of_value(&part));
                text += HOLE;
            } else {
                text += &shape;
            }
            if text.len() > super::limits::MAX_BYTES {
                self.note(&std::mem::replace(&mut text, HOLE.to_owned()));
            }
        }
        let is_known = shape::is_exact(&text) && !text.contains(shape::TOP);
        if is_known { Value::string(text) } else { special::partial(&text) }
    }
}
