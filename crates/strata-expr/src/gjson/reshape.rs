//! Modifiers that reorder or restructure collections.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use super::limits::{Budget, Limit};
use super::node::{Container, JsonNode};

/// Reverses an array or object. Other values are unchanged.
pub(super) fn reverse<'a>(node: JsonNode<'a>, budget: &Budget) -> Result<JsonNode<'a>, Limit> {
    match node.container(budget) {
        Some(Container::Array) => Ok(JsonNode::list(reversed(node.elements(budget)?))),
        Some(Container::Object) => Ok(JsonNode::object(reversed(node.members(budget)?))),
        None => Ok(node),
    }
}

fn reversed<T>(mut items: Vec<T>) -> Vec<T> {
    items.reverse();
    items
}

/// Flattens one level of nested arrays, or every level with `deep`.
pub(super) fn flatten<'a>(
    node: JsonNode<'a>,
    deep: bool,
    budget: &Budget,
) -> Result<JsonNode<'a>, Limit> {
    if node.container(budget) != Some(Container::Array) {
        return Ok(node);
    }
    let mut flat = Vec::new();
    flatten_into(&node, if deep { usize::MAX } else { 1 }, &mut flat, budget)?;
    Ok(JsonNode::list(flat))
}

fn flatten_into<'a>(
    node: &JsonNode<'a>,
    levels: usize,
    flat: &mut Vec<JsonNode<'a>>,
    budget: &Budget,
) -> Result<(), Limit> {
    budget.deeper(|| {
        for element in node.elements(budget)? {
            if levels > 0 && element.container(budget) == Some(Container::Array) {
                flatten_into(&element, levels - 1, flat, budget)?;
            } else {
                flat.push(element);
            }
        }
        Ok(())
    })
}

/// Merges the objects in an array. A duplicate key keeps its first position and last value, unless
/// `preserve` keeps all duplicates.
pub(super) fn join<'a>(
    node: JsonNode<'a>,
    preserve: bool,
    budget: &Budget,
) -> Result<JsonNode<'a>, Limit> {
    if node.container(budget) != Some(Container::Array) {
        return Ok(node);
    }
    let mut joined: Vec<(JsonNode<'a>, JsonNode<'a>)> = Vec::new();
    let mut places = HashMap::new();
    for element in node.elements(budget)? {
        for (key, value) in element.members(budget)? {
            if preserve {
                joined.push((key, value));
                continue;
            }
            match places.entry(key.key_text().into_owned()) {
                Entry::Occupied(place) => {
                    let place: &usize = place.get();
                    joined[*place].1 = value;
                }
                Entry::Vacant(place) => {
                    place.insert(joined.len());
                    joined.push((key, value));
                }
            }
        }
    }
    Ok(JsonNode::object(joined))
}

/// Returns an object's keys. For other values, returns one null per element.
pub(super) fn keys<'a>(node: &JsonNode<'a>, budget: &Budget) -> Result<JsonNode<'a>, Limit> {
    let items = node.items(budget)?;
    Ok(JsonNode::list(items.into_iter().map(|(key, _)| key.unwrap_or(JsonNode::Null)).collect()))
}

/// Returns an object's values. An array is unchanged, and a scalar is wrapped in an array.
pub(super) fn values<'a>(node: JsonNode<'a>, budget: &Budget) -> Result<JsonNode<'a>, Limit> {
    if node.container(budget) == Some(Container::Array) {
        return Ok(node);
    }
    let items = node.items(budget)?;
    Ok(JsonNode::list(items.into_iter().map(|(_, value)| value).collect()))
}

/// Transposes an object of arrays into an array of objects.
pub(super) fn group<'a>(node: &JsonNode<'a>, budget: &Budget) -> Result<JsonNode<'a>, Limit> {
    if node.container(budget) != Some(Container::Object) {
        return Ok(JsonNode::Missing);
    }
    let mut groups: Vec<Vec<(JsonNode<'a>, JsonNode<'a>)>> = Vec::new();
    for (key, value) in node.members(budget)? {
        if value.container(budget) != Some(Container::Array) {
            continue;
        }
        for (at, element) in value.elements(budget)?.into_iter().enumerate() {
            if at == groups.len() {
                groups.push(Vec::new());
            }
            groups[at].push((key.clone(), element));
        }
    }
    Ok(JsonNode::list(groups.into_iter().map(JsonNode::object).collect()))
}
