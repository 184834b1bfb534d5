//! The index from root keys to the calls that may read them.
//!
//! `lookup('users.alice')` reads the root key `users` exactly. `lookup("web::${name}::port")` becomes a
//! [`Wildcard`] of the pieces `web::` and `::port`, and is only tried for the keys of the module `web`.

use std::collections::BTreeMap;
use std::iter::repeat;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_puppet::{Lookup, Part, Pattern};

use super::CodeFile;

#[derive(Default)]
pub(crate) struct Calls {
    exact: BTreeMap<String, Vec<Lookup>>,
    /// The calls with a computed key, by the module that the key starts with. That is `""` if the module is computed too.
    computed: HashMap<String, BTreeMap<Wildcard, Vec<Lookup>>>,
}

/// How much of a key a call spells out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Precision {
    Exact,
    Partial,
    /// At most separators, as in `"${class}::${name}"`.
    Nothing,
}

/// One or more literal pieces, with any text between them.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Wildcard(Vec<String>);

impl Calls {
    pub(super) fn new(files: &[Arc<CodeFile>]) -> Self {
        let mut calls = Self::default();
        for file in files {
            for call in &file.found.lookups {
                let mut key = Wildcard::new(&call.key).root();
                let list = match key.precision() {
                    Precision::Exact => calls.exact.entry(key.0.remove(0)).or_default(),
                    Precision::Nothing if is_counted_elsewhere(file, call) => continue,
                    _ => {
                        let module = key.module().unwrap_or_default();
                        calls.computed.entry_ref(module).or_default().entry(key).or_default()
                    }
                };
                list.push(call.clone());
            }
        }
        calls
    }

    /// Lists the calls that read a root key, or may do so.
    pub(crate) fn of<'c>(&'c self, key: &str) -> impl Iterator<Item = (&'c Lookup, Precision)> {
        let exact = self.exact.get(key).into_iter().flatten().map(|call| (call, Precision::Exact));
        let modules = key.split_once("::").map(|(module, _)| module).into_iter().chain([""]);
        let patterns = modules.filter_map(|module| self.computed.get(module)).flatten();
        let matching = patterns.filter(move |(pattern, _)| pattern.matches(key));
        exact.chain(
            matching.flat_map(|(pattern, calls)| calls.iter().zip(repeat(pattern.precision()))),
        )
    }

    /// Whether some call has this root key as a literal.
    pub(crate) fn spell_out(&self, key: &str) -> bool {
        self.exact.contains_key(key)
    }

    /// Lists the keys that calls spell out and that start with a prefix.
    pub(crate) fn keys(&self, prefix: &str) -> impl Iterator<Item = &str> {
        let keys = self.exact.range(prefix.to_owned()..).map(|(key, _)| key.as_str());
        keys.take_while(move |key| key.starts_with(prefix))
    }

    /// Whether some call reads a key that starts with `namespace::`.
    pub(crate) fn read_in(&self, namespace: &str) -> bool {
        self.computed.contains_key(namespace)
            || self.keys(&format!("{namespace}::")).next().is_some()
    }
}

/// Whether a call with a wholly computed key belongs to a wrapper of `lookup`, and so says nothing by itself.
///
/// simplib's wrappers are indexed where they are called, so the calls in their bodies are skipped. For other
/// functions it is the reverse, because some, such as `dns::lookup`, read no data at all.
fn is_counted_elsewhere(file: &CodeFile, call: &Lookup) -> bool {
    let is_body = |name| file.place.path.ends_with(name);
    is_body("/simplib/lookup.rb")
        || is_body("/simplib/dlookup.rb")
        || call.function.split_once("::").is_some_and(|(module, _)| module != "simplib")
}

impl Wildcard {
    pub(crate) fn new(pattern: &Pattern) -> Self {
        let mut pieces = Vec::new();
        let mut piece = String::new();
        for part in pattern.parts() {
            match part {
                Part::Literal(text) => piece.push_str(text),
                _ => pieces.push(std::mem::take(&mut piece)),
            }
        }
        pieces.push(piece);
        Self(pieces)
    }

    pub(crate) fn matches(&self, text: &str) -> bool {
        let [first, middle @ .., last] = &self.0[..] else { return self.0[0] == text };
        let Some(after_first) = text.strip_prefix(first) else { return false };
        let Some(mut rest) = after_first.strip_suffix(last) else { return false };
        // The earliest match of each piece leaves the most room for the next.
        for piece in middle {
            let Some((_, after)) = rest.split_once(piece) else { return false };
            rest = after;
        }
        true
    }

    /// The text before the first computed part.
    pub(crate) fn prefix(&self) -> &str {
        &self.0[0]
    }

    /// The first segment, if it is literal.
    fn module(&self) -> Option<&str> {
        self.0[0].split_once("::").map(|(module, _)| module)
    }

    /// Cuts a dotted key down to its root, which may be quoted.
    pub(super) fn root(mut self) -> Self {
        let end = if self.0[0].starts_with(['"', '\'']) { self.0[0].remove(0) } else { '.' };
        let cut = self.0.iter().enumerate().find_map(|(at, piece)| Some((at, piece.find(end)?)));
        if let Some((at, length)) = cut {
            self.0.truncate(at + 1);
            self.0[at].truncate(length);
        }
        self
    }

    pub(crate) fn precision(&self) -> Precision {
        match &self.0[..] {
            [_] => Precision::Exact,
            pieces if pieces.iter().any(|piece| piece.contains(char::is_alphanumeric)) => {
                Precision::Partial
            }
            _ => Precision::Nothing,
        }
    }
}
