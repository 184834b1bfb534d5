//! Builds a value from parser events.

use strata_diagnostics::Diagnostic;
use strata_value::{Entry, Key, Value};

use self::maps::{NodeKind, cannot_merge, merged_entries};
use super::psych::SYMBOL;
use super::scalar::Scalar;
use super::tags::{self, Shape, Tag};
use super::{Flavor, goccy, helm, pyyaml};
use crate::duplicates::MapBuilder;
use crate::limits::Budget;
use crate::source::{ReadError, Source};

mod maps;

/// The lists and maps that one file uses as keys. More are an error, because they are interned
/// permanently and compared one by one.
const MAX_COLLECTION_KEYS: usize = 10_000;

/// Builds the value of one document.
pub(super) struct Builder<'f> {
    pub(super) source: Source<'f>,
    flavor: Flavor,
    budget: Budget,
    pub(super) maps: MapBuilder,
    open: Vec<Open>,
    root: Option<Value>,
    /// Values by anchor id. An entry is `None` while its value is still open.
    anchors: Vec<Option<Anchored>>,
    merge_key: Key,
    collection_keys: usize,
}

struct Anchored {
    value: Value,
    /// The number of values it expands to.
    nodes: u64,
}

/// A collection that has not ended yet.
struct Open {
    content: Content,
    at: usize,
    anchor: usize,
    shape: Shape,
    nodes_before: u64,
}

enum Content {
    List(Vec<Value>),
    Map {
        entries: Vec<Entry>,
        key: Option<PendingKey>,
        /// The ranges of entries that came from merge keys.
        merged: Vec<std::ops::Range<usize>>,
    },
}

#[derive(Clone, Copy)]
struct PendingKey {
    key: Key,
    at: usize,
    can_merge: bool,
}

/// A scalar as written in the source.
pub(super) struct ScalarNode<'t> {
    pub(super) text: &'t str,
    pub(super) is_plain: bool,
    /// Empty for an omitted value.
    pub(super) at: std::ops::Range<usize>,
    /// The origin of an omitted value that has no key: the `-` of its list entry.
    pub(super) missing_at: usize,
    pub(super) anchor: usize,
    pub(super) tag: Option<Tag>,
}

impl<'f> Builder<'f> {
    pub(super) fn new(source: Source<'f>, flavor: Flavor, budget: Budget) -> Self {
        Self {
            source,
            flavor,
            budget,
            maps: MapBuilder::new(super::DUPLICATE_KEY, source),
            open: Vec::new(),
            root: None,
            anchors: Vec::new(),
            merge_key: Key::new("<<"),
            collection_keys: 0,
        }
    }

    pub(super) fn finish(&mut self) -> Value {
        self.root.take().unwrap_or(Value::NULL)
    }

    /// Returns the offset of the key whose value comes next.
    pub(super) fn pending_key(&self) -> Option<usize> {
        match &self.open.last()?.content {
            Content::Map { key, .. } => key.map(|key| key.at),
            Content::List(_) => None,
        }
    }

    /// Returns the start of the innermost open collection.
    pub(super) fn open_at(&self) -> Option<usize> {
        self.open.last().map(|open| open.at)
    }

    pub(super) fn is_in_braces(&self) -> bool {
        self.open_at().is_some_and(|at| self.source.text()[at..].starts_with('{'))
    }

    /// Whether the next node is a key.
    pub(super) fn wants_key(&self) -> bool {
        matches!(self.open.last(), Some(Open { content: Content::Map { key: None, .. }, .. }))
    }

    pub(super) fn scalar(&mut self, node: ScalarNode<'_>) -> Result<(), ReadError> {
        let ScalarNode { text, is_plain, at, missing_at, anchor, tag } = node;
        self.budget.count(1, at.start, self.source)?;
        let start = if at.is_empty() { self.pending_key().unwrap_or(missing_at) } else { at.start };
        if let Some(tag) = tag {
            let is_str = tag.is_str();
            let value = tags::scalar(&tag, text, is_plain, at, self.flavor, self.source)?;
            return self.complete(value, start, anchor, NodeKind::Scalar, !is_str);
        }
        // `PyYAML` rejects `=` only as a value.
        let scalar = if is_plain && !(text == "=" && self.wants_key()) {
            Scalar::plain(text, self.flavor)
                .map_err(|error| error.into_error(text, at, self.source))?
        } else {
            Scalar::Text(text)
        };
        let can_merge = matches!(scalar, Scalar::Text("<<"))
            && (is_plain || self.flavor.is_psych() || self.flavor == Flavor::Cty);
        if anchor == 0 && self.wants_key() && scalar.can_be_key(self.flavor) {
            self.key(scalar.into_key(self.flavor), start, can_merge);
            return Ok(());
        }
        self.complete(scalar.into_value(), start, anchor, NodeKind::Scalar, can_merge)
    }

    fn key(&mut self, name: Key, at: usize, can_merge: bool) {
        if let Some(Open { content: Content::Map { key, .. }, .. }) = self.open.last_mut() {
            *key = Some(PendingKey { key: name, at, can_merge });
        }
    }

    pub(super) fn begin_list(
        &mut self,
        at: usize,
        anchor: usize,
        tag: Option<&Tag>,
    ) -> Result<(), ReadError> {
        let shape =
            tag.map_or(Ok(Shape::Plain), |t| tags::sequence(t, self.flavor, self.source))?;
        self.begin(Content::List(Vec::new()), at, anchor, shape)
    }

    pub(super) fn begin_map(
        &mut self,
        at: usize,
        anchor: usize,
        tag: Option<&Tag>,
    ) -> Result<(), ReadError> {
        let shape = tag.map_or(Ok(Shape::Plain), |t| tags::mapping(t, self.flavor, self.source))?;
        let content = Content::Map { entries: Vec::new(), key: None, merged: Vec::new() };
        self.begin(content, at, anchor, shape)
    }

    fn begin(
        &mut self,
        content: Content,
        at: usize,
        anchor: usize,
        shape: Shape,
    ) -> Result<(), ReadError> {
        let nodes_before = self.budget.used();
        self.budget.count(1, at, self.source)?;
        self.budget.depth(self.open.len() + 1, at, self.source)?;
        self.define(anchor, None);
        let shape = if self.is_unsafe() { Shape::Unsafe } else { shape };
        self.open.push(Open { content, at, anchor, shape, nodes_before });
        Ok(())
    }

    fn is_unsafe(&self) -> bool {
        self.open.last().is_some_and(|open| open.shape == Shape::Unsafe)
    }

    /// Ends the innermost collection.
    pub(super) fn end(&mut self) -> Result<(), ReadError> {
        let Some(Open { content, at, anchor, shape, nodes_before }) = self.open.pop() else {
            return Ok(());
        };
        let (value, node) = match content {
            Content::List(elements) if shape == Shape::OrderedMap => {
                (self.ordered_map(&elements, at)?, NodeKind::Sequence)
            }
            Content::List(elements) => (Value::list(elements), NodeKind::Sequence),
            Content::Map { entries, merged, .. } => {
                (self.map(entries, &merged, shape, at)?, NodeKind::Mapping)
            }
        };
        if anchor != 0 {
            let value = value.clone().at(self.source.origin(at));
            let nodes = self.budget.used() - nodes_before;
            self.define(anchor, Some(Anchored { value, nodes }));
        }
        self.complete(value, at, 0, node, false)
    }

    /// Adds a finished value to its parent.
    fn complete(
        &mut self,
        value: Value,
        at: usize,
        anchor: usize,
        node: NodeKind,
        can_merge: bool,
    ) -> Result<(), ReadError> {
        let value = if self.is_unsafe() { pyyaml::as_unsafe(value) } else { value };
        let value = value.at(self.source.origin(at));
        if anchor != 0 {
            self.define(anchor, Some(Anchored { value: value.clone(), nodes: 1 }));
        }
        self.insert_value(value, at, node, can_merge)
    }

    fn insert_value(
        &mut self,
        value: Value,
        at: usize,
        node: NodeKind,
        can_merge: bool,
    ) -> Result<(), ReadError> {
        let Some(open) = self.open.last_mut() else {
            self.root = Some(value);
            return Ok(());
        };
        match &mut open.content {
            Content::List(elements) => elements.push(value),
            Content::Map { key: None, .. }
                if self.flavor == Flavor::Strict && value.as_str().is_none()
                    || self.flavor == Flavor::Helm && value.is_null() =>
            {
                return Err(non_string_key(&value, at, self.source));
            }
            Content::Map { key: key @ None, .. } => {
                let can_merge = can_merge && value.as_str() == Some("<<");
                *key = Some(PendingKey { key: key_of(&value, self.flavor), at, can_merge });
                if value.as_map().is_some() || value.as_seq().is_some() {
                    self.count_collection_key(at)?;
                }
            }
            Content::Map { entries, key, merged } => {
                let Some(PendingKey { key, at: key_at, can_merge }) = key.take() else {
                    return Ok(());
                };
                if can_merge && self.flavor == Flavor::PyYaml {
                    // It is merged when the map ends, after any duplicate has replaced it.
                    merged.push(entries.len()..entries.len() + 1);
                } else if can_merge
                    && self.flavor != Flavor::Strict
                    && key == self.merge_key
                    && let Some(more) = merged_entries(&value, node, self.flavor)
                {
                    self.budget.count(more.len() as u64, at, self.source)?;
                    merged.push(entries.len()..entries.len() + more.len());
                    entries.extend(more);
                    return Ok(());
                } else if can_merge && self.flavor == Flavor::Helm {
                    return Err(cannot_merge(self.source.span(key_at..key_at)));
                }
                entries.push(Entry { key, key_origin: self.source.origin(key_at), value });
            }
        }
        Ok(())
    }

    fn count_collection_key(&mut self, at: usize) -> Result<(), ReadError> {
        if matches!(self.flavor, Flavor::PyYaml | Flavor::Helm) {
            return Err(Diagnostic::error("yaml-key", "a key cannot be a list or a map")
                .at(self.source.span(at..at), "")
                .hint("put it in quotes if it is a string")
                .into());
        }
        self.collection_keys += 1;
        if self.collection_keys <= MAX_COLLECTION_KEYS {
            return Ok(());
        }
        Err(Diagnostic::error(
            "limit-keys",
            format!("more than {MAX_COLLECTION_KEYS} keys are lists or maps"),
        )
        .at(self.source.span(at..at), "")
        .hint("use strings as keys")
        .into())
    }

    fn define(&mut self, anchor: usize, value: Option<Anchored>) {
        if anchor == 0 {
            return;
        }
        if self.anchors.len() <= anchor {
            self.anchors.resize_with(anchor + 1, || None);
        }
        self.anchors[anchor] = value;
    }

    /// Inserts the anchored value. `anchor` is `None` if the alias is undefined.
    pub(super) fn alias(
        &mut self,
        anchor: Option<usize>,
        at: std::ops::Range<usize>,
    ) -> Result<(), ReadError> {
        let error = |message: &str| {
            Diagnostic::error("yaml-alias", message).at(self.source.span(at.clone()), "")
        };
        let Some(anchor) = anchor else {
            let hint = "if it is a string, put it in quotes; otherwise define the anchor above it";
            return Err(error("the alias refers to an undefined anchor").hint(hint).into());
        };
        let Some(Some(Anchored { value, nodes })) = self.anchors.get(anchor) else {
            return Err(error("the alias is inside the value it refers to")
                .hint("replace the alias with a value: a value cannot contain itself")
                .into());
        };
        // Keep the anchored value's origin, since that is where it was written.
        let (value, nodes) = (value.clone(), *nodes);
        self.budget.count(nodes, at.start, self.source)?;
        // An alias counts as if its value were written out.
        self.budget.depth(self.open.len() + value.depth() as usize, at.start, self.source)?;
        let origin = value.origin();
        let can_merge = value.as_str() == Some("<<");
        self.insert_value(value.at(origin), at.start, NodeKind::Alias, can_merge)
    }
}

#[cold]
fn non_string_key(value: &Value, at: usize, source: Source<'_>) -> ReadError {
    let message = format!("a key must be a string, not {}", value.kind_phrase());
    Diagnostic::error("yaml-key", message)
        .at(source.span(at..at), "")
        .hint("put the key in quotes")
        .into()
}

/// A symbol becomes a string key, as in Puppet. So does an unsafe string.
fn key_of(value: &Value, flavor: Flavor) -> Key {
    match value.kind() {
        _ if flavor == Flavor::Goccy => goccy::key_of(value),
        _ if flavor == Flavor::Helm => helm::key(value),
        strata_value::Kind::Capsule(capsule)
            if matches!(capsule.type_name, SYMBOL | pyyaml::UNSAFE) =>
        {
            match &capsule.data {
                strata_value::CapsuleData::Text(name) => Key::new(name),
                strata_value::CapsuleData::Bytes(_) => Key::of(value),
            }
        }
        _ => Key::of(value),
    }
}
