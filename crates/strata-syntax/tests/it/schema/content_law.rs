//! Schema properties that hold for any input. Shared by a test and a fuzz target.

use std::collections::BTreeMap;
use std::ops::Range;

use strata_syntax::schema::{Body, Content, Schema};
use strata_syntax::{ast, json, parse_body};

const MAX_DEPTH: usize = 8;

/// Checks in both syntaxes that a partial schema and its remainder yield the same as the full
/// schema, with valid ranges. `mask` selects the partial schema's names.
pub(crate) fn any_text_has_content(text: &str, mask: u32) {
    let tree = parse_body(text);
    let document = json::parse(text);
    check(&Body::of_tree(&tree), &native_names(&tree), text, mask, 0);
    check(&Body::of_json(&document), &json_names(document.root()), text, mask, 0);
}

/// The attribute names in a body, and its block types with their label counts.
#[derive(Default)]
struct Names {
    attributes: Vec<String>,
    blocks: BTreeMap<String, usize>,
}

fn native_names(tree: &strata_syntax::Tree) -> Names {
    let mut names = Names::default();
    for node in tree.root().descendants() {
        if let Some(attribute) = ast::Attribute::cast(node) {
            names.attributes.push(attribute.name().to_owned());
        } else if let Some(block) = ast::Block::cast(node) {
            names.blocks.insert(block.block_type().to_owned(), block.labels().count());
        }
    }
    names.unique()
}

/// JSON does not mark blocks, so treat names of odd length as blocks.
fn json_names(value: json::Value<'_>) -> Names {
    let mut names = Names::default();
    let mut open = vec![value];
    while let Some(value) = open.pop() {
        for property in value.properties() {
            let name = property.name().into_owned();
            if name.len() % 2 == 1 {
                let labels = name.len() / 2 % 3;
                names.blocks.insert(name, labels);
            } else {
                names.attributes.push(name);
            }
            open.push(property.value());
        }
        open.extend(value.elements());
    }
    names.unique()
}

impl Names {
    /// Removes duplicates, including names used for both an attribute and a block.
    fn unique(mut self) -> Self {
        self.attributes.sort_unstable();
        self.attributes.dedup();
        self.attributes.retain(|name| !self.blocks.contains_key(name));
        self
    }

    /// Builds a schema from the selected names.
    fn schema(&self, takes: impl Fn(usize) -> bool) -> Schema {
        let mut schema = Schema::new();
        for (at, name) in self.attributes.iter().enumerate().filter(|(at, _)| takes(*at)) {
            schema = if at % 2 == 0 { schema.required(name) } else { schema.optional(name) };
        }
        let blocks = self.blocks.iter().enumerate().filter(|(at, _)| takes(at + 1));
        blocks.fold(schema, |schema, (_, (name, labels))| {
            schema.block(name, (0..*labels).map(|at| format!("l{at}")))
        })
    }
}

fn check(body: &Body<'_>, names: &Names, text: &str, mask: u32, depth: usize) {
    let takes = |at: usize| mask >> (at % 32) & 1 == 1;
    let (first, second) = (names.schema(takes), names.schema(|at| !takes(at)));
    let (whole, errors) = body.content(&names.schema(|_| true));
    let (some, rest, some_errors) = body.partial_content(&first);
    let (others, other_errors) = rest.content(&second);

    let mut found = ranges(&some);
    found.extend(ranges(&others));
    found.sort_unstable_by_key(|(name, range)| (range.start, range.end, name.clone()));
    let mut all = ranges(&whole);
    all.sort_unstable_by_key(|(name, range)| (range.start, range.end, name.clone()));
    assert_eq!(found, all, "content and remainder do not add up");

    // Extracted items are no longer in the remainder.
    let (again, _) = rest.content(&first);
    assert!(again.attributes.is_empty() && again.blocks.is_empty(), "{again:?}");

    let (attributes, attribute_errors) = body.just_attributes();
    let errors = [errors, some_errors, other_errors, attribute_errors].concat();
    let mut ranges: Vec<Range<usize>> = errors.into_iter().map(|error| error.range).collect();
    ranges.extend(attributes.into_iter().flat_map(|a| [a.name_range, a.range]));
    for block in &whole.blocks {
        ranges.extend([block.type_range.clone(), block.def_range.clone()]);
        ranges.extend(block.labels.iter().map(|label| label.range.clone()));
    }
    ranges.extend([whole.missing_item_range.clone()]);
    for range in ranges {
        assert!(text.get(range.clone()).is_some(), "{range:?} is not a valid range");
    }
    if depth < MAX_DEPTH {
        for block in &whole.blocks {
            check(&block.body, names, text, mask.rotate_left(1), depth + 1);
        }
    }
}

/// Returns the name and range of every item.
fn ranges(content: &Content<'_>) -> Vec<(String, Range<usize>)> {
    let attributes = content.attributes.iter().map(|a| (a.name.to_string(), a.name_range.clone()));
    let blocks = content.blocks.iter().map(|block| {
        let labels: Vec<&str> = block.labels.iter().map(|label| &*label.value).collect();
        (format!("{} {labels:?}", block.block_type), block.def_range.clone())
    });
    attributes.chain(blocks).collect()
}
