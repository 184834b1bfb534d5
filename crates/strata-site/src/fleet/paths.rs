//! Reads and writes the paths of a site's values.

use strata_diagnostics::Diagnostic;
use strata_lookup::{Explanation, LookupKey};
use strata_value::written_path::append_key;
use strata_value::{Key, Marks, Origin, Value};

use super::asked::{Asked, Merging};
use crate::{AnyFleet, HostId};

impl dyn AnyFleet {
    /// Reads a key or a path that a user has typed. If the text can mean several, it takes one that some host has.
    pub fn typed_key(&self, text: &str) -> Result<LookupKey, Box<Diagnostic>> {
        let key = LookupKey::parse_typed(text, self.dialect(), |key| self.has_value(key))?;
        if !self.takes_dots_in_root_keys() || key.segments().is_empty() {
            return Ok(key);
        }
        // A root key may have dots, so try `a.b.c` as `"a.b".c` and as `"a.b.c"`. The plain reading wins if it has a value.
        for (end, _) in text.match_indices(['.', '[']).skip(1).chain([(text.len(), "")]) {
            let (root, steps) = text.split_at(end);
            let Some(root) = Key::known(root) else { continue };
            let mut quoted = String::new();
            append_key(&mut quoted, root);
            if let Ok(other) = LookupKey::parse_typed(&(quoted + steps), self.dialect(), |_| false)
                && self.has_value(&other)
                && !self.has_value(&key)
            {
                return Ok(other);
            }
        }
        Ok(key)
    }

    /// Writes a root key as the start of a path.
    pub fn path_of_key(&self, root: &str) -> String {
        // The locals of a stack and the arguments of its calls have addresses as keys. These have a dot, and get no prefix.
        match self.about().variable_prefix {
            Some(_) if root.contains('.') => root.to_owned(),
            Some(prefix) => format!("{prefix}{root}"),
            None => {
                let mut path = String::new();
                append_key(&mut path, Key::new(root));
                path
            }
        }
    }

    /// Returns the part of a root key's value that a path leads to. A secret stays whole.
    pub fn part_of(&self, whole: &Value, key: &LookupKey) -> Option<Value> {
        if !whole.marks().is_empty() {
            return Some(whole.clone());
        }
        self.own_key(key).dig(whole, self.dialect()).ok()?
    }

    /// Returns what the level whose value starts at `origin` has for the key of an explanation.
    pub fn written_part(
        &self,
        host: HostId,
        key: &LookupKey,
        origin: Origin,
        explanation: &Explanation,
    ) -> Option<Value> {
        let root = self.own_key(key).root().to_string();
        let (_, whole) = self.written(host, &root, origin)?;
        let part = self.part_of(&whole?, key)?;
        // A value that loses against a secret is often a real password too, although it is not encrypted.
        let answer = explanation.result.as_ref().ok()?.as_ref()?;
        Some(if answer.value.contains_marks() { part.marked(Marks::SENSITIVE) } else { part })
    }

    /// Whether some host gets a value for a key.
    pub fn has_value(&self, key: &LookupKey) -> bool {
        let Ok(question) = self.ask(key, Merging::OfCode) else { return false };
        question.groups().iter().any(|hosts| question.state(hosts[0]).value().is_some())
    }

    /// Parses a key again as `typed_key` does. The first parse had no site, and so could not choose among its meanings.
    pub(crate) fn meant_key(&self, key: &LookupKey) -> LookupKey {
        self.typed_key(key.as_str()).unwrap_or_else(|_| key.clone())
    }

    /// Asks for a key that a user has typed, with the merge that a host's code would use.
    pub(crate) fn ask_typed(&self, key: &LookupKey) -> Box<dyn Asked + '_> {
        self.ask_as_code_does(&self.meant_key(key))
    }
}
