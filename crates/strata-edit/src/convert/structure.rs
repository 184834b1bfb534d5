//! Converts the structure of a body to data.

use std::borrow::Cow;
use std::collections::{HashMap, HashSet};
use std::ops::Range;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_syntax::ast::{self, Body, Expression, Item};
use strata_value::{Key, Map, Value};

use super::Texts;
use super::hints::Hints;
use super::schema::{Conversion, Converted, Place, Role};
use super::to_data::bare;

/// Converts a body in `file` to an object, calling `value` for each attribute's expression.
///
/// Attributes and block types become properties, in order of first appearance. A block becomes an
/// object nested under its type and labels, and repeated blocks become a tuple (HCL JSON
/// specification, "Structural Elements").
///
/// Returns the errors from `value`, plus any for duplicate names, too many labels or excessive
/// nesting.
pub fn body_to_data(
    body: Body<'_>,
    file: &SourceFile,
    value: &mut dyn FnMut(Expression<'_>) -> Result<Value, Diagnostics>,
) -> Result<Value, Diagnostics> {
    Conversion::new(Texts::Plain).body_to_data(body, file, value)
}

impl Conversion {
    /// Like [`body_to_data`], but the types and references that the dialect does not evaluate become
    /// strings.
    pub fn body_to_data(
        &self,
        body: Body<'_>,
        file: &SourceFile,
        value: &mut dyn FnMut(Expression<'_>) -> Result<Value, Diagnostics>,
    ) -> Result<Value, Diagnostics> {
        let value = &mut |expression: Expression<'_>, role| match role {
            Role::Bare => Ok(bare(expression)),
            Role::Requirement => self.attribute(expression, role, file, &|_| None),
            Role::Value | Role::Literal => value(expression),
        };
        Ok(self.structure(body, file, false, value)?.value)
    }

    /// `is_for_dialect` says whether the dialect's program will read the result.
    pub(super) fn structure(
        &self,
        body: Body<'_>,
        file: &SourceFile,
        is_for_dialect: bool,
        value: &mut AttributeValue<'_>,
    ) -> Result<Converted<Value>, Diagnostics> {
        let (errors, notes) = Default::default();
        let mut structure =
            Structure { conversion: self, is_for_dialect, file, value, errors, notes };
        let value = structure.body(body, self.file());
        let Structure { mut errors, notes, .. } = structure;
        if value.depth() > Value::MAX_DEPTH {
            errors.push(too_deep(0..0, file));
        }
        if errors.is_empty() { Ok(Converted { value, notes }) } else { Err(errors) }
    }
}

/// The labels of one block. More are an error, because each adds a level of nesting.
const MAX_LABELS: usize = 32;

type AttributeValue<'f> = dyn FnMut(Expression<'_>, Role) -> Result<Value, Diagnostics> + 'f;

struct Structure<'f, 'e, 'v> {
    conversion: &'f Conversion,
    is_for_dialect: bool,
    file: &'f SourceFile,
    value: &'e mut AttributeValue<'v>,
    errors: Diagnostics,
    notes: Diagnostics,
}

enum Property {
    Attribute(Value),
    Blocks(Vec<Labeled>),
}

/// A block's labels and body.
type Labeled = (Vec<String>, Value);

/// One of the objects of a body. There is only one, unless that would reorder blocks.
#[derive(Default)]
struct Part<'t> {
    properties: Vec<(&'t str, Property)>,
    indexes: HashMap<&'t str, usize>,
    /// For each sequence of blocks whose order matters, the property of its last block.
    sequences: HashMap<Cow<'t, str>, usize>,
}

impl Structure<'_, '_, '_> {
    fn body(&mut self, body: Body<'_>, place: Place<'_>) -> Value {
        let (mut objects, mut part) = (Vec::new(), Part::default());
        let mut is_block: HashMap<&str, bool> = HashMap::new();
        for item in body.items() {
            let (name, range) = match item {
                Item::Attribute(attribute) => (attribute.name(), attribute.name_range()),
                Item::Block(block) => (block.block_type(), block.type_range()),
            };
            let was_block = is_block.insert(name, matches!(item, Item::Block(_)));
            match item {
                Item::Attribute(attribute) if was_block.is_none() => {
                    let value =
                        attribute.expression().map(|it| self.expression(it, place.role(name)));
                    part.properties.push((name, Property::Attribute(value.unwrap_or(Value::NULL))));
                }
                Item::Block(block) if was_block != Some(false) => {
                    if self.is_out_of_order(block, &part) {
                        objects.push(self.object(std::mem::take(&mut part), place));
                    }
                    self.block(block, &mut part, place);
                }
                _ => self.errors.push(duplicate_name(name, range, self.file)),
            }
        }
        objects.push(self.object(part, place));
        one_or_tuple(objects)
    }

    /// Names the sequence that a block belongs to.
    fn sequence<'t>(&self, block: ast::Block<'t>) -> Cow<'t, str> {
        match block.block_type() {
            _ if self.conversion.keeps_order || !self.is_for_dialect => "".into(),
            "dynamic" => block.labels().next().map_or("".into(), ast::Label::value),
            // Packer runs these two in one sequence.
            "post-processors" => "post-processor".into(),
            name => name.into(),
        }
    }

    /// Whether a block needs a new object to stay after the last one of its sequence.
    fn is_out_of_order(&mut self, block: ast::Block<'_>, part: &Part<'_>) -> bool {
        let last = part.sequences.get(&*self.sequence(block));
        if part.indexes.get(block.block_type()).zip(last).is_none_or(|(index, last)| index >= last)
        {
            return false;
        }
        let splits = self.conversion.keeps_order || self.is_for_dialect;
        if !splits && self.notes.is_empty() {
            self.notes.push(
                Diagnostic::info(
                    "convert-order",
                    "blocks are grouped by type, which changes their order",
                )
                .at(self.file.span(block.def_range()), "this one moves up")
                .hint("add `--keep-order` if the order matters"),
            );
        }
        splits
    }

    fn block<'t>(&mut self, block: ast::Block<'t>, part: &mut Part<'t>, place: Place<'_>) {
        let name = block.block_type();
        let labels: Vec<String> = block.labels().map(|label| label.value().into_owned()).collect();
        if labels.len() > MAX_LABELS {
            let message = format!("the block has more than {MAX_LABELS} labels");
            let error = Diagnostic::error("limit-depth", message);
            return self
                .errors
                .push(error.at(self.file.span(block.def_range()), "").hint("use fewer labels"));
        }
        let inner = labels.iter().fold(place.block(name), |inner, label| inner.labeled(label));
        let mut value = block.body().map_or(Value::NULL, |body| self.body(body, inner));
        let required = place.required_in_json(name).filter(|_| self.is_for_dialect);
        if let Some((required, set)) = required.zip(value.as_map()) {
            let unset = required
                .into_iter()
                .filter(|key| set.get(*key).is_none())
                .map(|key| (key, Value::NULL));
            let set = set.iter().map(|entry| (entry.key, entry.value.clone()));
            value = Value::object(set.chain(unset).collect::<Map>());
        }
        let index = *part.indexes.entry(name).or_insert(part.properties.len());
        part.sequences.insert(self.sequence(block), index);
        match part.properties.get_mut(index) {
            Some((_, Property::Blocks(blocks))) => blocks.push((labels, value)),
            _ => part.properties.push((name, Property::Blocks(vec![(labels, value)]))),
        }
    }

    fn object(&self, part: Part<'_>, place: Place<'_>) -> Value {
        let mut hints = Hints::default();
        let mut entries = Vec::with_capacity(part.properties.len());
        for (name, property) in part.properties {
            let (labels, value) = match property {
                Property::Attribute(value) => (None, value),
                Property::Blocks(blocks) => {
                    (blocks.first().map(|block| block.0.len()), self.blocks(name, &blocks, place))
                }
            };
            if self.is_for_dialect && self.conversion.is_comment("//") {
                hints.note(place, name, labels, &value);
            }
            entries.push((Key::new(name), value));
        }
        Value::object(entries.into_iter().chain(hints.into_comment()).collect::<Map>())
    }

    fn blocks(&self, name: &str, blocks: &[Labeled], place: Place<'_>) -> Value {
        match blocks {
            _ if !self.is_for_dialect => nested(blocks, 0),
            // The array tells the way back that this is a block.
            [(labels, body)] if labels.is_empty() && place.is_foreign(name) => {
                Value::tuple(vec![body.clone()])
            }
            [_, _, ..] if place.is_ordered(name) => {
                let alone = |block: &Labeled| match block {
                    (labels, body) if labels.is_empty() => body.clone(),
                    _ => nested(std::slice::from_ref(block), 0),
                };
                Value::tuple(blocks.iter().map(alone).collect::<Vec<_>>())
            }
            _ if self.conversion.keeps_order => nested(blocks, 0),
            _ => nested(&grouped(blocks), 0),
        }
    }

    fn expression(&mut self, expression: Expression<'_>, role: Role) -> Value {
        (self.value)(expression, role).unwrap_or_else(|errors| {
            self.errors.extend(errors);
            Value::NULL
        })
    }
}

/// Moves each block up to the others that start with the same labels.
fn grouped(blocks: &[Labeled]) -> Vec<Labeled> {
    let mut firsts: HashMap<&[String], usize> = HashMap::new();
    let mut ranked: Vec<(Vec<usize>, &Labeled)> = Vec::with_capacity(blocks.len());
    for (at, block) in blocks.iter().enumerate() {
        let rank = (1..=block.0.len()).map(|len| *firsts.entry(&block.0[..len]).or_insert(at));
        ranked.push((rank.collect(), block));
    }
    ranked.sort_by(|a, b| a.0.cmp(&b.0));
    ranked.into_iter().map(|(_, block)| block.clone()).collect()
}

/// Nests blocks of one type under their labels, from index `level` on. Uses an array wherever an
/// object would reorder them.
fn nested(blocks: &[Labeled], level: usize) -> Value {
    let mut labeled = Vec::new();
    let mut elements = Vec::new();
    for run in blocks.chunk_by(|a, b| a.0.get(level) == b.0.get(level)) {
        if let Some(label) = run[0].0.get(level) {
            let entry = (Key::new(label), nested(run, level + 1));
            elements.push(Value::object(std::iter::once(entry.clone()).collect::<Map>()));
            labeled.push(entry);
        } else {
            elements.extend(run.iter().map(|(_, body)| body.clone()));
        }
    }
    let distinct: HashSet<Key> = labeled.iter().map(|(label, _)| *label).collect();
    match &elements[..] {
        _ if distinct.len() == elements.len() => {
            Value::object(labeled.into_iter().collect::<Map>())
        }
        // A body of several objects needs an array around it, or each would be a block.
        [only] if only.as_seq().is_none() => only.clone(),
        _ => Value::tuple(elements),
    }
}

pub(super) fn one_or_tuple(values: Vec<Value>) -> Value {
    <[Value; 1]>::try_from(values).map_or_else(Value::tuple, |[only]| only)
}

pub(super) fn duplicate_name(name: &str, range: Range<usize>, file: &SourceFile) -> Diagnostic {
    Diagnostic::error("convert-name", format!("`{name}` is used twice"))
        .at(file.span(range), "")
        .note("an object cannot have duplicate keys")
        .hint("rename one of them, or put repeated blocks in a list")
}

pub(super) fn too_deep(range: Range<usize>, file: &SourceFile) -> Diagnostic {
    let limit = Value::MAX_DEPTH;
    Diagnostic::error(
        "limit-depth",
        format!("collections are nested more than {limit} levels deep"),
    )
    .at(file.span(range), "")
    .hint("reduce the nesting or use fewer labels")
}
