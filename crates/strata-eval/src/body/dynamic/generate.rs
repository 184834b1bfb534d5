//! Generating blocks from a `dynamic` block.

use std::borrow::Cow;

use strata_diagnostics::{Diagnostic, SourceFile};
use strata_syntax::schema::{self, BlockSchema};
use strata_value::{Entry, Key, Map, Origin, Type, Value, convert};

use super::Expansion;
use crate::body::expression::Context;
use crate::body::part::Part;
use crate::body::{Block, Body, Expression, Label};

pub(in crate::body) struct Generator<'a, 't> {
    pub(in crate::body) file: &'t SourceFile,
    pub(in crate::body) context: &'a Context,
    pub(in crate::body) expansion: &'a Expansion<'t>,
}

impl<'t> Generator<'_, 't> {
    /// Appends the generated blocks. Stops at the first invalid label, so it is reported only once.
    pub(in crate::body) fn generate(
        &self,
        dynamic: &schema::Block<'t>,
        wanted: &BlockSchema,
        blocks: &mut Vec<Block<'t>>,
    ) -> Result<(), Vec<Diagnostic>> {
        let settings = self.settings(&dynamic.body, wanted)?;
        let marks = settings.for_each.marks();
        let for_each = settings.for_each.reveal(marks);
        let elements = match for_each.elements() {
            Some(known) => known.map(|(key, value)| (key.to_value(), value.clone())).collect(),
            // The number of blocks is unknown, so one placeholder represents them all.
            None => vec![(Value::dynamic(), Value::dynamic())],
        };
        for (key, value) in elements {
            let outer = self.context.iterators.as_ref();
            let iterators = with_iterator(outer, settings.iterator, key, value);
            let labels = settings.labels.iter().map(|label| self.label(*label, &iterators));
            let labels = labels.collect::<Result<_, _>>()?;
            let context = Context {
                iterators: Some(iterators),
                marks: self.context.marks | marks,
                unknown: self.context.unknown || !for_each.is_known(),
            };
            let mut body = Part::new(settings.content.clone(), self.file);
            body.context = context;
            body.expansion = Some(self.expansion.inside());
            blocks.push(Block {
                block_type: Cow::Owned(wanted.block_type.clone()),
                labels,
                type_span: self.file.span(dynamic.labels[0].range.clone()),
                def_span: self.file.span(dynamic.def_range.clone()),
                body: Body::of_part(body),
            });
        }
        Ok(())
    }

    fn label(
        &self,
        label: schema::Expression<'t>,
        iterators: &Map,
    ) -> Result<Label<'t>, Vec<Diagnostic>> {
        let span = self.file.span(label.range());
        let context = Context { iterators: Some(iterators.clone()), ..Context::default() };
        let label = Expression::new(Some(label), self.file, span, context);
        let value = label.evaluate(self.expansion.scope)?;
        let wrong = |message: &str, hint: &str| {
            let found = Diagnostic::error("hcl-dynamic-label", format!("this label {message}"));
            vec![found.at(span, "label of the generated block").hint(hint)]
        };
        let text = convert(&value, &Type::String)
            .map_err(|_| wrong("is not a string", "use a string, number or bool"))?;
        if !text.marks().is_empty() {
            return Err(wrong(
                "is marked",
                "labels cannot be hidden, so use a value without marks",
            ));
        }
        if text.is_null() {
            return Err(wrong("is null", "use a string"));
        }
        let Some(text) = text.as_str() else {
            return Err(wrong(
                "is not known yet",
                "use a value that is known when the block is expanded",
            ));
        };
        Ok(Label { value: Cow::Owned(text.to_owned()), span })
    }
}

/// Adds an iterator, an object with `key` and `value`, to those of the enclosing blocks.
pub(super) fn with_iterator(outer: Option<&Map>, name: Key, key: Value, value: Value) -> Map {
    let attributes = [(Key::new("key"), key), (Key::new("value"), value)];
    let value = Value::object(attributes.into_iter().collect::<Map>());
    let own = Entry { key: name, key_origin: Origin::NONE, value };
    match outer {
        Some(outer) => outer.with_changes([], vec![own]),
        None => Map::new(vec![own]),
    }
}

/// The dynamic type counts, because it may turn out to be a collection.
pub(super) fn has_elements(ty: &Type) -> bool {
    !matches!(ty, Type::Bool | Type::Number | Type::String | Type::Capsule(_))
}
