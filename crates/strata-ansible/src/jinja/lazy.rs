//! Evaluates a written template when it is first used, and remembers the result.

use hashbrown::HashMap;
use strata_value::{Entry, Key, Kind, Origin, Value};

use super::parse::Escapes;
use super::special::{self, TEMPLATE, TEMPLATE_OF_HOST, UNKNOWN};
use super::{Binding, ENCRYPTED, Evaluator, Failure, Outcome, is_template, limits};
use crate::tagged;

/// Searching a collection of up to this size for templates is as quick as finding it in the cache.
const SMALL_COLLECTION: u32 = 32;

/// The types of the values that [`Evaluator::force`] replaces.
const LAZY: [&str; 5] =
    [TEMPLATE, TEMPLATE_OF_HOST, tagged::SECRET, tagged::SECRET_TEMPLATE, tagged::VAULT];

#[derive(Default)]
pub(super) struct Memory {
    /// The lazy form of each variable of the evaluator's own host.
    variables: HashMap<String, Value>,
    /// Each with whether it is a secret. `None` means that the template is being evaluated.
    results: HashMap<(Value, Origin, Extent), Option<(Value, bool)>>,
    /// The variable that was read last. It is part of a cycle that closes now.
    last_variable: String,
    pub(super) namespaces_made: u64,
    pub(super) modules: Vec<super::modules::Module>,
    /// Each with its symbol, and whether it is a secret.
    pub(super) sketches: HashMap<(Value, Origin, Extent), (Value, u64, bool)>,
    /// The included templates and the macros that are being sketched.
    pub(super) open: Vec<Value>,
}

/// How much of a template's result is evaluated.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Extent {
    Top,
    Whole,
    /// The top, as a sketch.
    Sketch,
    /// The whole, as a sketch.
    Settled,
    /// The sketch of a file that may be read.
    File,
}

impl Evaluator<'_> {
    /// Returns a variable of the own host or from `hostvars`, or a failure as a value.
    pub(super) fn variable(&self, host: Option<&str>, name: &str) -> Value {
        name.clone_into(&mut self.memory.borrow_mut().last_variable);
        if host.is_some() {
            return self.force(&self.bound(name, self.variables.find_in(host, name), host));
        }
        let known = self.memory.borrow().variables.get(name).cloned();
        if let Some(lazy) = known {
            return self.force(&lazy);
        }
        let (lazy, is_secret) = self.watching(|| self.bound(name, self.variables.find(name), None));
        if !is_secret {
            self.memory.borrow_mut().variables.insert(name.to_owned(), lazy.clone());
        }
        self.force(&lazy)
    }

    pub(super) fn bound(&self, name: &str, binding: Binding, host: Option<&str>) -> Value {
        match binding {
            Binding::Written(written) => self.defer(&written, host),
            Binding::Final(value) => value,
            Binding::Secret(value) => {
                self.count_secret();
                value
            }
            Binding::Unknown(unknown) => special::unknown(&unknown.reason, &unknown.shape),
            Binding::Undefined => special::new(special::UNDEFINED, name),
        }
    }

    /// Replaces the templates and the tagged parts of a written value with special objects.
    pub(super) fn defer(&self, written: &Value, host: Option<&str>) -> Value {
        let address = match written.kind() {
            _ if written.content_len() <= SMALL_COLLECTION => return deferred(written, host),
            Kind::List(elements) => elements.as_ptr().addr(),
            Kind::Map(map) => map.entries().as_ptr().addr(),
            _ => return deferred(written, host),
        };
        let make = || (written.clone(), deferred(written, None));
        let (_, lazy) = self.templates.collections.get_or_make(&address, make);
        if host.is_none() || !lazy.contains_capsule() {
            return lazy.at(written.origin());
        }
        match self.budget.spend_on(written) {
            Ok(()) => deferred(written, host),
            Err(failure) => special::failed(failure),
        }
    }

    /// Evaluates a value if it is a template. The parts of the result stay lazy, and a failure is a value.
    pub(super) fn force(&self, value: &Value) -> Value {
        match special::parts(value) {
            Some((tagged::SECRET_TEMPLATE, _)) => self.count_secret(),
            Some((tagged::SECRET, json)) => {
                self.count_secret();
                return tagged::revealed(json).at(value.origin());
            }
            Some((tagged::VAULT, ciphertext)) => {
                let Some(plaintext) = self.variables.decrypt(ciphertext) else {
                    return special::new(UNKNOWN, ENCRYPTED);
                };
                self.count_secret();
                return plaintext.at(value.origin());
            }
            _ => {}
        }
        let Some((host, text)) = template_in(value) else { return value.clone() };
        let render =
            |it: &Evaluator<'_>| it.render(text, Escapes::OnlyInBlocks, host, value.origin());
        let result = self.once(value, Extent::Top, &|| match host {
            Some(_) => render(self),
            None => self.shared_value((text, value.origin(), Extent::Top), &render),
        });
        self.push_operand(&result);
        result
    }

    /// Like [`Self::force`], but a result that is undefined, unknown or an error is a failure.
    pub(super) fn known(&self, lazy: &Value) -> Outcome {
        let value = self.force(lazy);
        special::raise(&value)?;
        Ok(value)
    }

    /// Evaluates all templates in a value, and raises the first failure.
    pub(super) fn resolve(&self, value: &Value) -> Outcome {
        if !value.contains_capsule() {
            return Ok(value.clone());
        }
        let _nesting = self.budget.enter()?;
        let resolved = match value.kind() {
            Kind::List(elements) => Value::list(self.resolve_all(elements)?),
            Kind::Tuple(elements) => Value::tuple(self.resolve_all(elements)?),
            Kind::Map(map) => {
                self.budget.spend(map.len() as u64)?;
                let mut entries = Vec::with_capacity(map.len());
                for entry in map {
                    entries.push(Entry { value: self.resolve(&entry.value)?, ..*entry });
                }
                Value::map(entries)
            }
            _ if special::parts(value).is_some_and(|(type_name, _)| LAZY.contains(&type_name)) => {
                let whole = || self.resolve(&self.force(value)).unwrap_or_else(special::failed);
                let result = self.once(value, Extent::Whole, &whole);
                self.push_operand(&result);
                if let Some(trail) = self.trail() {
                    trail.add_copy(&result, value.origin());
                }
                result
            }
            _ => value.clone(),
        };
        special::raise(&resolved)?;
        limits::check_size(&resolved)?;
        Ok(resolved.at(value.origin()))
    }

    fn resolve_all(&self, values: &[Value]) -> Outcome<Vec<Value>> {
        self.budget.spend(values.len() as u64)?;
        let mut resolved = Vec::with_capacity(values.len());
        for value in values {
            resolved.push(self.resolve(value)?);
        }
        Ok(resolved)
    }

    /// Resolves an operand of which Ansible may use only a part, and pays for reading it.
    pub(super) fn operand(&self, value: &Value) -> Outcome {
        let resolved = self.resolve(value).map_err(special::doubt)?;
        self.budget.spend_on(&resolved)?;
        Ok(resolved)
    }

    fn once(&self, template: &Value, extent: Extent, evaluate: &dyn Fn() -> Value) -> Value {
        let key = (template.clone(), template.origin(), extent);
        let earlier = self.memory.borrow().results.get(&key).cloned();
        match earlier {
            Some(Some((result, is_secret))) => {
                if is_secret {
                    self.count_secret();
                }
                return result;
            }
            Some(None) => {
                let message = format!("`{}` depends on itself", self.memory.borrow().last_variable);
                return special::failed(
                    self.budget.interrupt(Failure::Error(message, template.origin())),
                );
            }
            None => {}
        }
        self.memory.borrow_mut().results.insert(key.clone(), None);
        let interruptions = self.budget.interruptions();
        let (result, is_secret) = self.watching(evaluate);
        let results = &mut self.memory.borrow_mut().results;
        if self.budget.interruptions() == interruptions {
            results.insert(key, Some((result.clone(), is_secret)));
        } else {
            results.remove(&key);
        }
        result
    }
}

/// Returns the text of a template that is not evaluated yet, with its host if it comes from `hostvars`.
pub(super) fn template_in(value: &Value) -> Option<(Option<&str>, &str)> {
    match special::parts(value)? {
        (TEMPLATE | tagged::SECRET_TEMPLATE, text) => Some((None, text)),
        (TEMPLATE_OF_HOST, both) => both.split_once('\n').map(|(host, text)| (Some(host), text)),
        _ => None,
    }
}

fn deferred(written: &Value, host: Option<&str>) -> Value {
    let lazy = match (written.kind(), host) {
        (Kind::String(text), None) if is_template(text) => special::new(TEMPLATE, text.clone()),
        (Kind::String(text), Some(host)) if is_template(text) => {
            special::new(TEMPLATE_OF_HOST, format!("{host}\n{text}"))
        }
        (Kind::List(elements) | Kind::Tuple(elements) | Kind::Set(elements), _) => {
            let mut lazy = Vec::with_capacity(elements.len());
            for element in elements {
                lazy.push(deferred(element, host));
            }
            Value::list(lazy)
        }
        (Kind::Map(map) | Kind::Object(map), _) => {
            let mut lazy = Vec::with_capacity(map.len());
            for entry in map {
                let Some(key) = plain_key(entry.key) else {
                    return special::new(UNKNOWN, "a key of the map has a tag");
                };
                lazy.push(Entry { key, value: deferred(&entry.value, host), ..*entry });
            }
            Value::map(lazy)
        }
        (Kind::Capsule(_) | Kind::Marked(_) | Kind::Unknown(_), _) => match special::parts(written)
        {
            Some((tagged::UNSAFE, text)) => Value::string(text),
            Some((tagged::TIMESTAMP | tagged::SECRET | tagged::VAULT, _)) => written.clone(),
            Some((tagged::SECRET_TEMPLATE, _)) if host.is_none() => written.clone(),
            _ => special::new(UNKNOWN, "it needs a value that Strata cannot read"),
        },
        _ => return written.clone(),
    };
    lazy.at(written.origin())
}

fn plain_key(key: Key) -> Option<Key> {
    if key.is_text() {
        return Some(key);
    }
    let written = key.to_value();
    match tagged::text_of(tagged::UNSAFE, &written) {
        Some(text) => Some(Key::new(text)),
        None => (!written.contains_capsule() && !written.contains_marks()).then_some(key),
    }
}
