//! Fills Spring's placeholders from the files of one environment.
//!
//! With `db.host = cellar`, the value `${db.host}:${db.port:5432}/${DB_NAME}` becomes `cellar:5432/${DB_NAME}`.
//! The last placeholder stays, since only the environment of a run can fill it. That makes the value unknown.

use std::cell::OnceCell;

use hashbrown::HashMap;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::Files;
use strata_site::model::marks::{has_leaf, hidden_if};
use strata_value::{Map, Marks, Origin, Value, json};

use super::properties::typed;
use crate::conventions::tree::split_key;
use crate::conventions::{Convention, PlacedSection};

/// Placeholders nest and refer to each other at most this deep, which limits the recursion.
const MAX_DEPTH: usize = 64;

/// The values of one environment have at most this many placeholders, counting those that they refer to.
const MAX_PLACEHOLDERS: usize = 100_000;

/// A filled value has at most this many bytes.
const MAX_LENGTH: usize = 64 << 10;

/// The JVM and Spring define the names that start like this, so neither a file nor a default applies.
const OF_THE_RUN: [&str; 6] = ["random.", "java.", "os.", "user.home", "user.dir", "user.name"];

/// One use of a name in a value, directly or through other values.
pub(crate) struct Placeholder {
    pub name: String,
    /// The value that needs it.
    pub asked_at: Origin,
    /// Where the files define the name.
    pub found_at: Option<Origin>,
    /// The value or default that takes its place. Without one, the value that needs it is unknown.
    pub filling: Option<Value>,
}

pub(in crate::conventions) struct Resolver<'r> {
    sections: &'r [PlacedSection],
    files: &'r dyn Files,
    definitions: OnceCell<Definitions>,
    /// The definitions that are being filled, to find a cycle.
    open: Vec<Origin>,
    /// The value that is being filled, and the marks of all that it has taken in.
    asked_at: Origin,
    marks: Marks,
    pub placeholders: Vec<Placeholder>,
}

/// The highest value of each property.
#[derive(Default)]
struct Definitions {
    by_uniform_name: HashMap<Vec<String>, Value>,
    by_written_name: HashMap<Vec<String>, Value>,
}

impl<'r> Resolver<'r> {
    /// The sections are lowest first.
    pub(in crate::conventions) fn new(sections: &'r [PlacedSection], files: &'r dyn Files) -> Self {
        Self {
            sections,
            files,
            definitions: OnceCell::new(),
            open: Vec::new(),
            asked_at: Origin::NONE,
            marks: Marks::NONE,
            placeholders: Vec::new(),
        }
    }

    pub(in crate::conventions) fn fill_all(&mut self, values: &Map) -> Result<Map, Diagnostics> {
        let whole = Value::map(values.clone());
        if !has_leaf(&whole, &|leaf| has_placeholder(leaf)) {
            return Ok(values.clone());
        }
        let filled = whole.replace_leaves(&mut |_, leaf| self.fill(leaf))?;
        Ok(filled.as_map().cloned().unwrap_or_default())
    }

    /// Fills the placeholders of one scalar. Returns `None` if it has none.
    pub(super) fn fill(&mut self, value: &Value) -> Result<Option<Value>, Diagnostics> {
        if !has_placeholder(value) {
            return Ok(None);
        }
        self.asked_at = value.origin();
        self.marks = value.marks();
        self.open = vec![value.origin()];
        let text = self.fill_text(&text_of(value), 0)?;
        Ok(Some(typed(&text).at(value.origin()).marked(self.marks)))
    }

    fn fill_text(&mut self, text: &str, depth: usize) -> Result<String, Diagnostics> {
        let mut filled = String::new();
        let mut rest = text;
        while let Some((before, after)) = rest.split_once("${")
            && let Some(end) = outside_braces(after, '}')
        {
            let inner = &after[..end];
            let (before, filling) = match before.strip_suffix('\\') {
                Some(unescaped) => (unescaped, None),
                None => (before, self.fill_placeholder(inner, depth + 1)?),
            };
            filled += before;
            filled += &filling.unwrap_or_else(|| format!("${{{inner}}}"));
            if filled.len() > text.len().max(MAX_LENGTH) {
                return Err(self.past_limit(&format!("make a value of over {MAX_LENGTH} bytes")));
            }
            rest = &after[end + 1..];
        }
        Ok(filled + rest)
    }

    /// `inner` is `name` or `name:default`. Returns `None` if only a run can fill it.
    fn fill_placeholder(
        &mut self,
        inner: &str,
        depth: usize,
    ) -> Result<Option<String>, Diagnostics> {
        if depth > MAX_DEPTH {
            return Err(self.past_limit(&format!("are more than {MAX_DEPTH} deep")));
        }
        if self.placeholders.len() >= MAX_PLACEHOLDERS {
            return Err(self.past_limit(&format!("are more than {MAX_PLACEHOLDERS}")));
        }
        let (name, default) = match outside_braces(inner, ':') {
            Some(colon) => (&inner[..colon], Some(&inner[colon + 1..])),
            None => (inner, None),
        };
        let name = self.fill_text(name, depth)?;
        let is_of_run =
            name.contains("${") || OF_THE_RUN.iter().any(|start| name.starts_with(start));
        let definition = if is_of_run { None } else { self.definition(&name) };
        let filling = match (&definition, default) {
            // A name that refers to itself, as in `PORT: ${PORT}`, works if the environment sets it. So leave it unfilled.
            (Some(value), _) if self.open.contains(&value.origin()) => None,
            (Some(value), _) => {
                self.marks |= value.marks();
                self.open.push(value.origin());
                let text = self.fill_text(&text_of(value), depth)?;
                self.open.pop();
                Some(text)
            }
            (None, Some(default)) if !is_of_run => Some(self.fill_text(default, depth)?),
            (None, _) => None,
        };
        self.placeholders.push(Placeholder {
            // Once a secret is involved, the name may be a part of it, so hide the name.
            name: if self.marks.is_empty() { name } else { "…".to_owned() },
            asked_at: self.asked_at,
            found_at: definition.map(|value| value.origin()),
            filling: filling.as_deref().map(Value::string),
        });
        Ok(filling)
    }

    /// Finds the value of a name. A canonical name such as `db.pool-size` finds any spelling, and `db.poolSize` only itself.
    fn definition(&self, name: &str) -> Option<Value> {
        let definitions =
            self.definitions.get_or_init(|| Definitions::of(self.sections, self.files));
        let parts = split_key(name, Origin::NONE, Convention::Spring).into_iter();
        let is_canonical =
            |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "-.[]".contains(c);
        let found = if name.chars().all(is_canonical) {
            let uniform: Vec<_> =
                parts.map(|part| Convention::Spring.uniform(&part.name)).collect();
            definitions.by_uniform_name.get(&uniform)
        } else {
            definitions.by_written_name.get(&parts.map(|part| part.name).collect::<Vec<_>>())
        };
        found.cloned()
    }

    fn past_limit(&self, what: &str) -> Diagnostics {
        let error = Diagnostic::error("settings-placeholder", format!("the placeholders {what}"));
        error.at(span(self.asked_at), "").hint("write some of the values out").into()
    }
}

impl Definitions {
    fn of(sections: &[PlacedSection], files: &dyn Files) -> Self {
        let mut definitions = Self::default();
        for placed in sections {
            let is_secret = files.is_secret(&placed.file);
            for property in &placed.section.properties {
                let value = hidden_if(is_secret, &property.value);
                let written: Vec<_> = property.path.iter().map(|part| part.name.clone()).collect();
                let uniform = written.iter().map(|name| Convention::Spring.uniform(name)).collect();
                definitions.by_uniform_name.insert(uniform, value.clone());
                definitions.by_written_name.insert(written, value);
            }
        }
        definitions
    }
}

fn has_placeholder(value: &Value) -> bool {
    value.reveal(value.marks()).as_str().is_some_and(|text| text.contains("${"))
}

/// Returns the text that Spring inserts for a value. That is empty for `null` and for an empty collection.
fn text_of(value: &Value) -> String {
    let value = value.reveal(value.marks());
    match value.as_str() {
        Some(text) => text.to_owned(),
        None if value.is_null() || value.as_map().is_some() || value.as_seq().is_some() => {
            String::new()
        }
        None => json::write(&value, &json::Options::default()).unwrap_or_default(),
    }
}

/// Finds a character that is not inside a pair of braces.
fn outside_braces(text: &str, wanted: char) -> Option<usize> {
    let mut depth = 0_usize;
    for (at, character) in text.char_indices() {
        match character {
            _ if character == wanted && depth == 0 => return Some(at),
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    None
}
