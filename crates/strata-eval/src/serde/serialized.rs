//! The serializer's intermediate form.

use strata_value::{Entry, Key, Map, Origin, Value};

/// A serialized value that remembers which parts are blocks.
pub(super) enum Serialized {
    /// Contains no blocks.
    Value(Value),
    Tuple(Vec<Serialized>),
    Object(Object),
    /// The contents of a [`Block`](super::Block).
    Block(Box<Serialized>),
}

pub(super) struct Object {
    /// In serialization order.
    pub(super) attributes: Vec<(Key, Serialized)>,
    /// True for a map, false for a struct.
    pub(super) is_map: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Order {
    /// Serialization order.
    Source,
    /// Sorted by name, like all HCL objects.
    Names,
}

impl Serialized {
    /// Converts to a value, replacing blocks with their contents.
    pub(super) fn into_value(self, order: Order) -> Value {
        match self {
            Self::Value(value) => value,
            Self::Tuple(elements) => {
                let elements = elements.into_iter().map(|element| element.into_value(order));
                Value::tuple(elements.collect::<Vec<_>>())
            }
            Self::Object(object) => Value::object(map_of(object.attributes, order)),
            Self::Block(content) => content.into_value(order),
        }
    }
}

fn map_of(attributes: Vec<(Key, Serialized)>, order: Order) -> Map {
    let entry = |(key, node): (Key, Serialized)| Entry {
        key,
        key_origin: Origin::NONE,
        value: node.into_value(order),
    };
    let mut entries: Vec<Entry> = attributes.into_iter().map(entry).collect();
    if order == Order::Names {
        entries.sort_by(|a, b| a.key.cmp_text(b.key));
    }
    Map::new(entries)
}
