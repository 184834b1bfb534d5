//! What an opaque value can be, where the code or the data bounds it.
//!
//! ```puppet
//! $flavor = $facts['offline'] ? { true => 'local', default => 'ldap' }
//! file { '/etc/auth.conf': source => "puppet:///modules/base/${flavor}" }
//! ```
//!
//! The source is opaque, but it is one of two strings. So a change of any other file cannot reach it.

use std::borrow::Cow;

use hashbrown::HashMap;
use strata_value::{Kind, Value};

use super::{UNKNOWN, is, parts};
use crate::value::content;

/// A value that takes more steps to unfold counts as unbounded.
const MAX_STEPS: usize = 4096;

const MAX_TERMS: usize = 16;

/// The keys are opaque values without their marks.
#[derive(Default)]
pub(crate) struct Bounds {
    /// The values that each is chosen or put together from.
    sources: HashMap<Value, Vec<Value>>,
    /// For a sum such as `['base'] + $unknown`, all of its terms.
    terms: HashMap<Value, Vec<Value>>,
}

impl Bounds {
    /// Notes that each leaf of `result` is a leaf of one of the `sources`.
    pub(crate) fn add(&mut self, result: &Value, sources: &[&Value]) {
        if is(result) && !sources.contains(&result) {
            self.sources.insert(result.unmark().0, sources.iter().copied().cloned().collect());
        }
    }

    /// Like [`either`](super::either), and notes both values.
    pub(crate) fn either(&mut self, cause: &Value, first: &Value, second: &Value) -> Value {
        let result = super::either(cause, first, second);
        self.add(&result, &[first, second]);
        result
    }

    /// Notes the operands of an opaque `+`, if it joins arrays.
    pub(crate) fn add_sum(&mut self, sum: &Value, left: &Value, right: &Value) {
        let terms = [self.terms(left), self.terms(right)].concat();
        let is_joined = terms.iter().all(|it| it.as_seq().is_some() || super::is_any(it));
        if is_joined && terms.len() <= MAX_TERMS && terms.iter().any(|it| it.as_seq().is_some()) {
            self.terms.insert(sum.unmark().0, terms);
        }
    }

    /// Returns the terms of such a sum, or else the value itself.
    pub(crate) fn terms<'v>(&'v self, value: &'v Value) -> &'v [Value] {
        if value.marks() == UNKNOWN
            && let Some(terms) = self.terms.get(&value.unmark().0)
        {
            return terms;
        }
        std::slice::from_ref(value)
    }

    /// Replaces each such sum with its terms.
    pub(crate) fn with_sums_split<'v>(&self, values: &'v [Value]) -> Cow<'v, [Value]> {
        if self.terms.is_empty() {
            return Cow::Borrowed(values);
        }
        values.iter().flat_map(|it| self.terms(it)).cloned().collect()
    }

    /// Lists all that a value can be, or can have in its arrays, besides undef. Unbounded parts stay opaque.
    pub(crate) fn leaves(&self, value: &Value) -> Vec<Value> {
        let mut leaves = Vec::new();
        let mut pending = vec![value.clone()];
        for _ in 0..MAX_STEPS {
            let Some(next) = pending.pop() else { return leaves };
            if let Some(list) = next.as_seq() {
                pending.extend(list.iter().rev().cloned());
            } else if let Some(sources) = self.unfolded(&next) {
                pending.extend(sources.into_iter().rev());
            } else if !next.is_null() && !leaves.contains(&next) {
                leaves.push(next);
            }
        }
        vec![value.clone()]
    }

    /// Replaces an opaque value, or the first bounded part of a string, with each of its sources.
    fn unfolded(&self, value: &Value) -> Option<Vec<Value>> {
        // A secret stays as it is.
        if value.marks() != UNKNOWN {
            return None;
        }
        if let Some(sources) = self.sources.get(&value.unmark().0) {
            return Some(sources.clone());
        }
        let Kind::String(text) = content(value) else { return None };
        let (part, sources) = parts(text).find_map(|part| {
            let sources = self.sources.get(&Value::string(&text[part.clone()]))?;
            Some((part, sources))
        })?;
        let mut all = Vec::new();
        for source in sources {
            let Kind::String(inner) = content(source) else { return None };
            let whole = [&text[..part.start], inner.as_str(), &text[part.end..]].concat();
            let is_known = parts(&whole).next().is_none();
            let whole = Value::string(whole);
            all.push(if is_known { whole } else { whole.marked(UNKNOWN) });
        }
        Some(all)
    }
}
