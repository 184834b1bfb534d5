//! Type aliases, and checks against types as manifests write them.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, OnceLock, PoisonError, RwLock};

use strata_value::{Origin, Value};

use super::check::Checker;
use super::parse::parse_declared;
use super::patterns::Patterns;
use super::{Mismatch, Type, explain};

/// The type aliases of an environment. Types are parsed once, on first use.
///
/// ```
/// use strata_puppet_types::Aliases;
/// use strata_value::Value;
///
/// let mut aliases = Aliases::default();
/// aliases.insert("Web::Port", "Integer[1, 65535]");
/// let verdict = aliases.check("Web::Port", &Value::int(0));
/// assert_eq!(
///     verdict.problems[0].mismatch.to_string(),
///     "expected Web::Port (Integer[1, 65535]), found an Integer below 1"
/// );
/// ```
#[derive(Debug, Default)]
pub struct Aliases {
    by_name: HashMap<String, Alias>,
    by_text: RwLock<HashMap<Box<str>, Arc<Declared>>>,
    patterns: Patterns,
}

/// The result of [`Aliases::check`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Verdict {
    /// The mismatches that are certain, up to [`MAX_PROBLEMS`](super::MAX_PROBLEMS).
    pub problems: Vec<Problem>,
    /// Whether a part could not be checked without the content of an `UNKNOWN` string.
    pub needs_content: bool,
    /// Whether a part could not be checked because an alias is missing, a type needs evaluation or
    /// a regular expression cannot be run.
    pub is_unresolved: bool,
}

/// A mismatch and its location.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    /// The description. Its path ends at a Sensitive, whose keys are secret.
    pub mismatch: Mismatch,
    /// The origin of the wrong value or key.
    ///
    /// A collection that lacks a key, has the wrong size or fits none of several variants is
    /// located by the key that holds it. In a list it has its own origin, and as the whole value
    /// [`Origin::NONE`].
    pub origin: Origin,
    /// Whether merging in more data could fix it, as with a missing key or too few elements.
    pub is_incomplete: bool,
    /// Whether Puppet fails. It ignores ranges and `Enum` values written inside `Sensitive[…]`.
    pub is_enforced: bool,
}

#[derive(Debug)]
struct Alias {
    text: Box<str>,
    ty: OnceLock<Type>,
}

#[derive(Debug)]
struct Declared {
    ty: Type,
    is_sensitive: OnceLock<bool>,
}

impl Aliases {
    /// Defines or replaces an alias. Names are case-insensitive, and aliases may be recursive.
    pub fn insert(&mut self, name: &str, text: &str) {
        self.by_name.insert(normalize(name), Alias { text: text.into(), ty: OnceLock::new() });
        self.by_text = RwLock::default();
    }

    /// Checks a value against the type of a class parameter.
    pub fn check(&self, type_text: &str, value: &Value) -> Verdict {
        explain::verdict(Checker::new(Some(self)), &self.declared(type_text).ty, value)
    }

    /// Whether the type mentions `Sensitive` anywhere, directly or through aliases.
    pub fn is_sensitive(&self, type_text: &str) -> bool {
        let declared = self.declared(type_text);
        *declared.is_sensitive.get_or_init(|| self.reaches_sensitive(&declared.ty))
    }

    /// Lists the members of each `Enum` that a value of the type may be, or have as its elements.
    pub fn choices(&self, type_text: &str) -> Vec<String> {
        let declared = self.declared(type_text);
        let mut choices = Vec::new();
        let mut pending = vec![&declared.ty];
        let mut seen = HashSet::new();
        while let Some(ty) = pending.pop() {
            match ty {
                Type::Enum { values, .. } => choices.extend(values.iter().map(ToString::to_string)),
                Type::Literal(value) => choices.push(value.to_string()),
                Type::Optional(Some(inner))
                | Type::NotUndef(Some(inner))
                | Type::Array(inner, _) => {
                    pending.push(inner);
                }
                Type::Variant(all) => pending.extend(all),
                Type::Unknown(name) if seen.insert(name) => pending.extend(self.resolve(name)),
                _ => {}
            }
        }
        choices
    }

    pub(super) fn resolve(&self, name: &str) -> Option<&Type> {
        let alias = self.by_name.get(&normalize(name))?;
        Some(alias.ty.get_or_init(|| parse_declared(&alias.text, &self.patterns)))
    }

    fn declared(&self, text: &str) -> Arc<Declared> {
        if let Some(known) = self.by_text.read().unwrap_or_else(PoisonError::into_inner).get(text) {
            return Arc::clone(known);
        }
        let ty = parse_declared(text, &self.patterns);
        let declared = Arc::new(Declared { ty, is_sensitive: OnceLock::new() });
        let mut by_text = self.by_text.write().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(by_text.entry(text.into()).or_insert(declared))
    }

    fn reaches_sensitive(&self, ty: &Type) -> bool {
        let (mut pending, mut seen) = (vec![ty], HashSet::new());
        while let Some(next) = pending.pop() {
            for ty in next.descendants() {
                let text = match ty {
                    Type::Sensitive(_) => return true,
                    Type::Unknown(text) => text,
                    _ => continue,
                };
                // A type that cannot be evaluated may still guard a secret, so look at each word.
                for word in text.split(|c: char| !c.is_alphanumeric() && c != '_' && c != ':') {
                    if word.trim_start_matches("::") == "Sensitive" {
                        return true;
                    }
                    pending.extend(self.resolve(word).filter(|_| seen.insert(word)));
                }
            }
        }
        false
    }
}

fn normalize(name: &str) -> String {
    name.trim_start_matches("::").to_ascii_lowercase()
}
