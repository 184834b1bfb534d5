//! Modifiers: `@reverse`, `@flatten:{"deep":true}`.

use strata_value::json;

use super::limits::{Budget, Limit};
use super::node::{JsonNode, Shape};
use super::options::{Layout, switch};
use super::path::{GetId, Path};
use super::pretty::{compact, pretty};
use super::render::render;
use super::reshape;
use super::scalar;
use super::search::Search;

#[derive(Clone, Debug)]
pub(super) enum Modifier {
    Pretty(Box<Layout>),
    Ugly,
    Reverse,
    This,
    Flatten { deep: bool },
    Join { preserve: bool },
    Valid,
    Keys,
    Values,
    ToString,
    FromString,
    Group,
    Dig(GetId),
}

const NAMES: [&str; 13] = [
    "dig", "flatten", "fromstr", "group", "join", "keys", "pretty", "reverse", "this", "tostr",
    "ugly", "valid", "values",
];

impl Modifier {
    pub(super) fn exists(name: &str) -> bool {
        NAMES.contains(&name)
    }

    /// Looks up a modifier by name. `dig` parses the argument as a path.
    pub(super) fn of(name: &str, argument: &str, dig: impl FnOnce() -> GetId) -> Option<Self> {
        Some(match name {
            "pretty" => Self::Pretty(Box::new(Layout::parse(argument))),
            "ugly" => Self::Ugly,
            "reverse" => Self::Reverse,
            "this" => Self::This,
            "flatten" => Self::Flatten { deep: switch(argument, "deep") },
            "join" => Self::Join { preserve: switch(argument, "preserve") },
            "valid" => Self::Valid,
            "keys" => Self::Keys,
            "values" => Self::Values,
            "tostr" => Self::ToString,
            "fromstr" => Self::FromString,
            "group" => Self::Group,
            "dig" => Self::Dig(dig()),
            _ => return None,
        })
    }

    pub(super) fn apply<'a>(
        &self,
        path: &'a Path,
        node: JsonNode<'a>,
        budget: &Budget,
    ) -> Result<JsonNode<'a>, Limit> {
        match self {
            Self::This => Ok(node),
            Self::Pretty(layout) => pretty(&node, layout, budget),
            Self::Ugly => compact(node, budget),
            Self::Reverse => reshape::reverse(node, budget),
            Self::Flatten { deep } => reshape::flatten(node, *deep, budget),
            Self::Join { preserve } => reshape::join(node, *preserve, budget),
            Self::Keys => reshape::keys(&node, budget),
            Self::Values => reshape::values(node, budget),
            Self::Group => reshape::group(&node, budget),
            Self::Dig(what) => dig(path, *what, &node, budget),
            Self::Valid => Ok(valid(node)),
            Self::ToString => {
                let mut text = String::new();
                render(&node, &mut text, budget)?;
                Ok(JsonNode::String(text.into()))
            }
            Self::FromString => Ok(from_string(node, budget)),
        }
    }
}

/// `@valid`. Only raw text can be invalid.
fn valid(node: JsonNode<'_>) -> JsonNode<'_> {
    match &node {
        JsonNode::Text(raw) if !json::is_valid(raw.as_str()) => JsonNode::Missing,
        _ => node,
    }
}

/// `@fromstr`: treats a string's content as JSON. Other values use their string form.
fn from_string<'a>(node: JsonNode<'a>, budget: &Budget) -> JsonNode<'a> {
    let node = valid(node);
    match node.shape(budget) {
        Shape::String(text) => JsonNode::shared(text.into_owned()),
        Shape::Null => JsonNode::Missing,
        Shape::Number(_) => match &node {
            JsonNode::Text(raw) => JsonNode::shared(scalar::number_text(raw.as_str().trim())),
            _ => node,
        },
        _ => node,
    }
}

/// `@dig`: applies a path to a value and all its descendants, parents first.
fn dig<'a>(
    path: &'a Path,
    what: GetId,
    root: &JsonNode<'a>,
    budget: &Budget,
) -> Result<JsonNode<'a>, Limit> {
    let mut found = Vec::new();
    visit(Search { path, budget }, what, root, &mut found)?;
    budget.spend_members(found.len())?;
    Ok(JsonNode::list(found))
}

fn visit<'a>(
    search: Search<'a, '_>,
    what: GetId,
    node: &JsonNode<'a>,
    found: &mut Vec<JsonNode<'a>>,
) -> Result<(), Limit> {
    search.budget.deeper(|| {
        let here = search.get(what, node.clone())?;
        found.extend(Some(here).filter(|here| !here.is_missing()));
        if node.container(search.budget).is_some() {
            for (_, item) in node.items(search.budget)? {
                visit(search, what, &item, found)?;
            }
        }
        Ok(())
    })
}
