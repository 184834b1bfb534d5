//! Describes a file's structure in the format of `hcl-structure.md` and the corpus.

use std::ops::Range;

use serde_json::{Value, json};
use strata_syntax::ast::{Attribute, Block, Body, Expression, Item};
use strata_syntax::json as hcl_json;
use strata_syntax::{Positions, Tree};

use super::location::Locator;

/// Describes a valid native syntax file as a `BODY`.
pub(super) fn native(tree: &Tree) -> Result<Value, String> {
    let body = Body::cast(tree.root()).ok_or("the root is not a body")?;
    let mut writer = Native(Positions::new(tree));
    let range = writer.range(Some(body.file_range()))?;
    Ok(json!({ "range": range, "items": writer.items(body)? }))
}

struct Native<'t>(Positions<'t>);

impl Native<'_> {
    fn range(&mut self, range: Option<Range<usize>>) -> Result<Value, String> {
        let range = range.ok_or("part of an item has no location")?;
        let (start, end) = (self.0.at(range.start as u32), self.0.at(range.end as u32));
        Ok(json!([start.line, start.column, start.byte, end.line, end.column, end.byte]))
    }

    fn items(&mut self, body: Body<'_>) -> Result<Vec<Value>, String> {
        let items = body.items().map(|item| match item {
            Item::Attribute(attribute) => self.attribute(attribute),
            Item::Block(block) => self.block(block),
        });
        items.collect()
    }

    fn attribute(&mut self, attribute: Attribute<'_>) -> Result<Value, String> {
        Ok(json!({
            "attr": attribute.name(),
            "name_range": self.range(Some(attribute.name_range()))?,
            "equals_range": self.range(attribute.equals_range())?,
            "expr_range": self.range(attribute.expression().map(Expression::range))?,
            "range": self.range(Some(attribute.range()))?,
        }))
    }

    fn block(&mut self, block: Block<'_>) -> Result<Value, String> {
        let mut labels = Vec::new();
        for label in block.labels() {
            let kind = if label.is_quoted() { "quoted" } else { "bare" };
            let range = self.range(Some(label.range()))?;
            labels.push(json!({ "value": label.value(), "kind": kind, "range": range }));
        }
        Ok(json!({
            "block": block.block_type(),
            "labels": labels,
            "type_range": self.range(Some(block.type_range()))?,
            "open_range": self.range(block.open_range())?,
            "close_range": self.range(block.close_range())?,
            "def_range": self.range(Some(block.def_range()))?,
            "range": self.range(Some(block.range()))?,
            "body": {
                "range": self.range(block.body_range())?,
                "items": self.items(block.body().ok_or("a block has no body")?)?,
            },
        }))
    }
}

/// Describes the properties of a JSON file, except top-level comments.
pub(super) fn json_properties(
    root: hcl_json::Value<'_>,
    locator: &mut Locator<'_>,
) -> Result<Vec<Value>, String> {
    let objects: Vec<_> = match root.kind() {
        hcl_json::ValueKind::Array => root.elements().collect(),
        _ => vec![root],
    };
    let all = objects.into_iter().flat_map(hcl_json::Value::properties);
    all.filter(|property| property.name() != "//").map(|p| json_property(p, locator)).collect()
}

fn json_property(
    property: hcl_json::Property<'_>,
    locator: &mut Locator<'_>,
) -> Result<Value, String> {
    Ok(json!({
        "key": property.name(),
        "key_range": locator.range(&property.name_range()),
        "value": json_node(property.value(), locator)?,
    }))
}

/// Describes a value as a corpus `NODE`. The parser's depth limit bounds the recursion.
fn json_node(value: hcl_json::Value<'_>, locator: &mut Locator<'_>) -> Result<Value, String> {
    let range = locator.range(&value.range());
    let mut node = json!({ "range": range });
    let (kind, content) = match value.kind() {
        hcl_json::ValueKind::Object => {
            let properties = value.properties().map(|p| json_property(p, locator));
            ("object", properties.collect::<Result<Value, String>>()?)
        }
        hcl_json::ValueKind::Array => {
            let elements = value.elements().map(|e| json_node(e, locator));
            ("array", elements.collect::<Result<Value, String>>()?)
        }
        hcl_json::ValueKind::String => ("string", json!(value.as_str())),
        hcl_json::ValueKind::Number => {
            ("number", plain_decimal(value.as_number().unwrap_or_default())?.into())
        }
        hcl_json::ValueKind::Bool => ("bool", json!(value.as_bool())),
        hcl_json::ValueKind::Null => ("null", true.into()),
        hcl_json::ValueKind::Invalid => return Err("an invalid value without an error".to_owned()),
    };
    node[kind] = content;
    Ok(node)
}

/// The largest exponent that [`plain_decimal`] expands.
const MAX_EXPONENT: usize = 10_000;

/// Rewrites a JSON number without an exponent or redundant zeros: `1.50e1` becomes `15`.
fn plain_decimal(number: &str) -> Result<String, String> {
    let (sign, rest) = number.strip_prefix('-').map_or(("", number), |rest| ("-", rest));
    let (digits, exponent) = rest.split_once(['e', 'E']).unwrap_or((rest, "0"));
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    let (down, size) = match exponent.strip_prefix('-') {
        Some(size) => (true, size),
        None => (false, exponent.strip_prefix('+').unwrap_or(exponent)),
    };
    let size = size.parse().ok().filter(|size| *size <= MAX_EXPONENT);
    let size: usize = size.ok_or_else(|| format!("the exponent of {number} is too large"))?;
    let zeros = "0".repeat(size);
    let all = format!("{zeros}{whole}{fraction}{zeros}");
    let point = if down { whole.len() } else { zeros.len() + whole.len() + size };
    let (whole, fraction) = all.split_at(point);
    let whole = whole.trim_start_matches('0');
    let fraction = fraction.trim_end_matches('0');
    let whole = if whole.is_empty() { "0" } else { whole };
    let dot = if fraction.is_empty() { "" } else { "." };
    Ok(format!("{sign}{whole}{dot}{fraction}"))
}

#[cfg(test)]
mod tests {
    use super::plain_decimal;

    #[test]
    fn removes_exponents_and_redundant_zeros() {
        for (number, decimal) in [
            ("0", "0"),
            ("-0", "-0"),
            ("1.50e1", "15"),
            ("1.5e-3", "0.0015"),
            ("100", "100"),
            ("1E+2", "100"),
            ("-12.340", "-12.34"),
        ] {
            assert_eq!(plain_decimal(number).as_deref(), Ok(decimal), "{number}");
        }
        assert!(plain_decimal("1e999999999").is_err());
    }
}
