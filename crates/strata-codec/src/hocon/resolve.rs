//! Resolves substitutions, concatenations and merges.

use strata_value::{Entry, Key, Value};

use super::tree::{Kind, Object, Text, Unresolved};
use super::{SYNTAX, error};
use crate::Limits;
use crate::limits::{Budget, too_deep};
use crate::source::{ReadError, Source};

mod join;
mod lookup;

/// This many bytes of a string count as one value in the budget.
const BYTES_PER_NODE: usize = 64;

pub(super) fn resolve(
    root: &Unresolved,
    source: Source<'_>,
    budget: &mut Budget,
    limits: &Limits,
) -> Result<Value, ReadError> {
    let mut resolver =
        Resolver { root, source, budget, limit: limits.depth, depth: 0, active: Vec::new() };
    let value = resolver.node(root, Some(&[]))?;
    Ok(value.map_or(Value::map(Vec::new()), |resolved| resolved.value))
}

/// `None` means that an optional substitution found nothing.
type Found = Option<Resolved>;

struct Resolved {
    value: Value,
    /// The spelling to use in a concatenation. Lists and maps have none.
    text: Option<Box<str>>,
    is_space: bool,
}

struct Resolver<'r, 't> {
    root: &'r Unresolved,
    source: Source<'t>,
    budget: &'r mut Budget,
    limit: u32,
    depth: u32,
    active: Vec<Active>,
}

/// A layer being resolved. A reference to its path sees only the earlier layers.
struct Active {
    path: Vec<Key>,
    /// The offset of the layer.
    at: usize,
    /// Whether a lookup is only passing through to a nested key.
    is_intermediate: bool,
}

impl<'r> Resolver<'r, '_> {
    fn deeper(&mut self, at: usize) -> Result<(), ReadError> {
        self.depth += 1;
        // Each nesting level may add one reference.
        if self.depth > self.limit.saturating_mul(2) {
            return Err(too_deep(self.limit, at, self.source));
        }
        self.budget.count(1, at, self.source)
    }

    /// `path` is `None` inside a list.
    fn node(&mut self, node: &'r Unresolved, path: Option<&[Key]>) -> Result<Found, ReadError> {
        self.deeper(node.at)?;
        let found = match &node.kind {
            Kind::Scalar(value, text) => {
                let shown: &str = match text {
                    Text::Written(written) => written,
                    Text::Own | Text::Space => value.as_str().unwrap_or_default(),
                };
                self.budget.count((shown.len() / BYTES_PER_NODE) as u64, node.at, self.source)?;
                Some(Resolved {
                    text: Some(shown.into()),
                    value: value.clone().at(self.source.origin(node.at)),
                    is_space: matches!(text, Text::Space),
                })
            }
            Kind::List(elements) | Kind::Append(elements) => {
                let elements = self.elements(elements)?;
                Some(self.collection(Value::list(elements), node.at))
            }
            Kind::Object(object) => Some(self.object(object, node.at, path)?),
            Kind::Concat(pieces) => self.concat(pieces, path)?,
            Kind::Reference { path: target, optional } => {
                let found = self.value_at(target, node.at)?;
                if found.is_none() && !optional {
                    return Err(self.undefined(node, target));
                }
                found
            }
        };
        self.depth -= 1;
        Ok(found)
    }

    fn collection(&self, value: Value, at: usize) -> Resolved {
        Resolved { value: value.at(self.source.origin(at)), text: None, is_space: false }
    }

    fn elements(&mut self, nodes: &'r [Unresolved]) -> Result<Vec<Value>, ReadError> {
        let mut elements = Vec::with_capacity(nodes.len());
        for node in nodes {
            elements.extend(self.node(node, None)?.map(|resolved| resolved.value));
        }
        Ok(elements)
    }

    fn object(
        &mut self,
        object: &'r Object,
        at: usize,
        path: Option<&[Key]>,
    ) -> Result<Resolved, ReadError> {
        let mut entries = Vec::with_capacity(object.fields.len());
        let mut inner: Option<Vec<Key>> = path.map(<[Key]>::to_vec);
        for field in &object.fields {
            if let Some(inner) = &mut inner {
                inner.push(field.key);
            }
            let layers: Vec<&Unresolved> = field.layers.iter().collect();
            let found = self.layers(&layers, inner.as_deref())?;
            if let Some(inner) = &mut inner {
                inner.pop();
            }
            if let Some(Resolved { value, .. }) = found {
                entries.push(Entry {
                    key: field.key,
                    key_origin: self.source.origin(field.at),
                    value,
                });
            }
        }
        Ok(self.collection(Value::map(entries), at))
    }

    /// Resolves a field: the last layer wins, and a map merges with the maps before it.
    fn layers(
        &mut self,
        layers: &[&'r Unresolved],
        path: Option<&[Key]>,
    ) -> Result<Found, ReadError> {
        let mut top: Found = None;
        let mut appended: Vec<Vec<Value>> = Vec::new();
        let mut append_at = None;
        for layer in layers.iter().rev() {
            if top.is_none()
                && let Kind::Append(elements) = &layer.kind
            {
                append_at.get_or_insert(layer.at);
                appended.push(self.within(layer, path, |s| s.elements(elements))?);
                continue;
            }
            let Some(below) = self.within(layer, path, |s| s.node(layer, path))? else { continue };
            match &mut top {
                None if append_at.is_some() || below.value.as_map().is_none() => {
                    top = Some(below);
                    break;
                }
                None => top = Some(below),
                Some(top) => match (top.value.as_map(), below.value.as_map()) {
                    (Some(over), Some(under)) => {
                        let merged = self.merge(under, over, layer.at)?;
                        top.value = merged.at(top.value.origin());
                    }
                    _ => break,
                },
            }
        }
        let Some(at) = append_at else { return Ok(top) };
        let below = top.map_or(Value::list(Vec::new()), |below| below.value);
        let Some(below) = below.as_seq() else {
            let hint = "use `=` to replace the value";
            return Err(error(SYNTAX, at..at, "`+=` can only append to a list", hint, self.source));
        };
        let mut elements = below.to_vec();
        elements.extend(appended.into_iter().rev().flatten());
        self.budget.count(elements.len() as u64, at, self.source)?;
        Ok(Some(self.collection(Value::list(elements), at)))
    }

    /// Runs a closure with the layer marked as active.
    fn within<T>(
        &mut self,
        layer: &Unresolved,
        path: Option<&[Key]>,
        work: impl FnOnce(&mut Self) -> Result<T, ReadError>,
    ) -> Result<T, ReadError> {
        let Some(path) = path.filter(|_| layer.is_open) else { return work(self) };
        self.active.push(Active { path: path.to_vec(), at: layer.at, is_intermediate: false });
        let result = work(self);
        self.active.pop();
        result
    }
}
