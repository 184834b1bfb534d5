//! The syntax tree, before substitutions are resolved.

use hashbrown::HashMap;
use strata_value::{Key, Value};

/// A value as it was written.
#[derive(Debug)]
pub(super) struct Unresolved {
    pub(super) kind: Kind,
    /// The start offset, which is unique among the values of one field.
    pub(super) at: usize,
    /// Whether it contains a substitution.
    pub(super) is_open: bool,
}

#[derive(Debug)]
pub(super) enum Kind {
    Scalar(Value, Text),
    List(Vec<Unresolved>),
    Object(Object),
    Concat(Vec<Unresolved>),
    /// Elements that `+=` appends to the field's earlier value.
    Append(Vec<Unresolved>),
    Reference {
        path: Vec<Key>,
        optional: bool,
    },
}

/// The spelling of a scalar in a concatenation.
#[derive(Debug)]
pub(super) enum Text {
    /// The value is its own spelling.
    Own,
    /// A spelling that differs from the value, such as `1.50`.
    Written(Box<str>),
    /// Whitespace, which is significant only between scalars.
    Space,
}

/// The fields of an object, each with all its assigned values in source order.
#[derive(Debug, Default)]
pub(super) struct Object {
    pub(super) fields: Vec<Field>,
    /// The positions of the fields.
    index: HashMap<Key, usize>,
}

#[derive(Debug)]
pub(super) struct Field {
    pub(super) key: Key,
    pub(super) at: usize,
    pub(super) layers: Vec<Unresolved>,
}

impl Object {
    pub(super) fn field(&self, key: Key) -> Option<&Field> {
        self.index.get(&key).map(|at| &self.fields[*at])
    }

    pub(super) fn add(&mut self, key: Key, at: usize, node: Unresolved) {
        let position = *self.index.entry(key).or_insert(self.fields.len());
        match self.fields.get_mut(position) {
            Some(field) => field.add(node),
            None => self.fields.push(Field { key, at, layers: vec![node] }),
        }
    }
}

impl Field {
    /// Adds a value, eagerly doing the work that no substitution can affect: merging objects,
    /// appending elements and overriding with scalars.
    fn add(&mut self, node: Unresolved) {
        let Some(last) = self.layers.last_mut() else {
            self.layers.push(node);
            return;
        };
        match (&mut last.kind, node.kind) {
            (Kind::Object(object), Kind::Object(more)) => {
                last.is_open |= node.is_open;
                for field in more.fields {
                    for layer in field.layers {
                        object.add(field.key, field.at, layer);
                    }
                }
            }
            (Kind::List(elements) | Kind::Append(elements), Kind::Append(more))
                if !node.is_open && !last.is_open =>
            {
                elements.extend(more);
            }
            (_, kind @ Kind::Scalar(..)) => {
                self.layers.clear();
                self.layers.push(Unresolved { kind, ..node });
            }
            (_, kind) => self.layers.push(Unresolved { kind, ..node }),
        }
    }
}
