//! Serializing to HCL source.
//!
//! Quoting and layout come from `strata-edit`, so that those rules exist only once.

use serde::Serialize;
use strata_edit::convert::{quote, value_to_expression};
use strata_edit::format::format;
use strata_syntax::is_identifier;
use strata_value::{Key, Kind, Value};

use super::Error;
use super::serialized::{Object, Order, Serialized};
use super::write_value::serialized;
use super::{LABEL, LABELS};

/// Serializes a struct or map as a formatted HCL file.
///
/// Fields become attributes, in order, with the values that [`to_value`](super::to_value) gives
/// them. A field becomes blocks if it is a [`Block`](super::Block), or if it holds structs with a
/// field renamed to `$label` (one label) or `$labels` (all labels). Empty collections of blocks and
/// `None` blocks are omitted.
///
/// Fails on marked or unknown values, infinities, bytes, and names that are not identifiers.
///
/// ```
/// use serde::{Deserialize, Serialize};
///
/// #[derive(Serialize)]
/// struct Config { region: String, service: Vec<Service> }
///
/// #[derive(Serialize)]
/// struct Service {
///     #[serde(rename = "$label")]
///     name: String,
///     port: u16,
///     tags: Vec<String>,
/// }
///
/// let web = Service { name: "web".into(), port: 80, tags: vec!["a".into()] };
/// let text = strata_eval::to_string(&Config { region: "eu".into(), service: vec![web] })?;
/// assert_eq!(text, "region = \"eu\"\n\nservice \"web\" {\n  port = 80\n  tags = [\"a\"]\n}\n");
/// # Ok::<(), strata_eval::serde::Error>(())
/// ```
pub fn to_string<T: Serialize + ?Sized>(data: &T) -> Result<String, Error> {
    let mut out = String::new();
    let attributes = attributes(serialized(data)?).map_err(|node| {
        let what = node.into_value(Order::Source).kind_phrase();
        Error::new(format!("cannot serialize {what} as an HCL file")).hint("use a struct or a map")
    })?;
    body(attributes, &mut out)?;
    Ok(format(&out).into_owned())
}

/// Gives the input back if it is not an object.
fn attributes(node: Serialized) -> Result<Vec<(Key, Serialized)>, Serialized> {
    match node {
        Serialized::Object(object) => Ok(object.attributes),
        Serialized::Block(content) => attributes(*content),
        Serialized::Value(value) => match value.kind() {
            Kind::Map(map) | Kind::Object(map) => {
                Ok(map.iter().map(|e| (e.key, Serialized::Value(e.value.clone()))).collect())
            }
            _ => Err(Serialized::Value(value)),
        },
        Serialized::Tuple(elements) => Err(Serialized::Tuple(elements)),
    }
}

fn body(attributes: Vec<(Key, Serialized)>, out: &mut String) -> Result<(), Error> {
    for (key, node) in attributes {
        let name = key.as_str().filter(|name| is_identifier(name)).ok_or_else(|| {
            Error::new(format!("`{key}` is not a valid attribute or block name"))
                .hint("rename the field, or nest the map in an attribute")
        })?;
        let within = |error: Error| error.within(key);
        match blocks_of(node) {
            Ok(blocks) => {
                for block in blocks {
                    block.write(name, out).map_err(within)?;
                }
            }
            Err(node) => {
                if out.ends_with("}\n") {
                    out.push('\n');
                }
                let text = expression(&node.into_value(Order::Source)).map_err(within)?;
                out.extend([name, " = ", &text, "\n"]);
            }
        }
    }
    Ok(())
}

fn expression(value: &Value) -> Result<String, Error> {
    value_to_expression(value)
        .map_err(|why| Error::new(format!("cannot write the value as HCL: {why}")))
}

struct BlockText {
    labels: Vec<String>,
    attributes: Vec<(Key, Serialized)>,
}

impl BlockText {
    fn write(self, block_type: &str, out: &mut String) -> Result<(), Error> {
        if !out.is_empty() {
            out.push('\n');
        }
        out.push_str(block_type);
        for label in &self.labels {
            out.extend([" ", &quote(label)]);
        }
        let mut content = String::new();
        body(self.attributes, &mut content)?;
        out.extend([" {\n", &content, "}\n"]);
        Ok(())
    }
}

/// Gives the input back if the field is an attribute.
fn blocks_of(node: Serialized) -> Result<Vec<BlockText>, Serialized> {
    match node {
        Serialized::Block(content) => blocks_within(*content),
        Serialized::Object(object) if is_labelled(&object) => Ok(vec![block(object.attributes)]),
        Serialized::Tuple(elements)
            if !elements.is_empty()
                && elements
                    .iter()
                    .all(|e| matches!(e, Serialized::Object(o) if is_labelled(o))) =>
        {
            blocks_within(Serialized::Tuple(elements))
        }
        node => Err(node),
    }
}

/// Converts the contents of a [`Block`](super::Block) wrapper.
fn blocks_within(node: Serialized) -> Result<Vec<BlockText>, Serialized> {
    match node {
        Serialized::Value(value) if value.is_null() => Ok(Vec::new()),
        Serialized::Tuple(elements) => {
            let blocks: Result<Vec<_>, Serialized> =
                elements.into_iter().map(blocks_within).collect();
            Ok(blocks?.into_iter().flatten().collect())
        }
        Serialized::Object(Object { attributes, is_map: true })
            if attributes.iter().all(|(_, content)| matches!(content, Serialized::Object(_))) =>
        {
            let mut blocks = Vec::new();
            for (key, content) in attributes {
                for mut block in blocks_within(content)? {
                    block.labels.insert(0, key.to_string());
                    blocks.push(block);
                }
            }
            Ok(blocks)
        }
        node => attributes(node).map(|attributes| vec![block(attributes)]),
    }
}

fn is_labelled(object: &Object) -> bool {
    object.attributes.iter().any(|(key, _)| matches!(key.as_str(), Some(LABEL | LABELS)))
}

/// Builds a block, moving the label fields into its header.
fn block(attributes: Vec<(Key, Serialized)>) -> BlockText {
    let mut block = BlockText { labels: Vec::new(), attributes: Vec::new() };
    for (key, node) in attributes {
        match (key.as_str(), node) {
            (Some(LABEL | LABELS), Serialized::Value(label)) => {
                block.labels.extend(label.as_str().map(str::to_owned));
            }
            (Some(LABEL | LABELS), Serialized::Tuple(labels)) => {
                let text = |node| match node {
                    Serialized::Value(label) => label.as_str().map(str::to_owned),
                    _ => None,
                };
                block.labels.extend(labels.into_iter().filter_map(text));
            }
            (_, node) => block.attributes.push((key, node)),
        }
    }
    block
}
