//! Evaluates a resource's attributes and nested blocks into one map.

use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Entry, Key, Map, Marks, Origin, Value};

use super::keys::KEYS;
use super::run::{Blocked, Run};
use super::scope::{Site, entry, object};
use crate::declaration::{Block, Body, Dynamic};
use crate::expression::Expression;
use crate::limits::MAX_BLOCKS;

/// The blocks of one type.
struct BlockGroup {
    ty: Key,
    /// The first block.
    span: Span,
    blocks: Vec<Value>,
    /// The marks of the `for_each` collections that generated the blocks.
    marks: Marks,
}

impl Run<'_> {
    /// Returns the attributes plus one list per block type, sorted by name.
    pub(super) fn body(&mut self, site: Site<'_>, body: &Body) -> Result<Map, Blocked> {
        let mut entries = self.entries(site, body)?;
        entries.sort_by(|a, b| a.key.cmp_text(b.key));
        Ok(Map::new(entries))
    }

    fn entries(&mut self, site: Site<'_>, body: &Body) -> Result<Vec<Entry>, Blocked> {
        let mut entries = Vec::with_capacity(body.attributes.len());
        let mut is_blocked = false;
        for attribute in &body.attributes {
            match self.attribute(site, attribute) {
                Ok(value) => entries.push(located(attribute.name, attribute.name_span, value)),
                Err(Blocked) => is_blocked = true,
            }
        }
        let mut types: Vec<BlockGroup> = Vec::new();
        for block in &body.blocks {
            let at = types.iter().position(|of| of.ty == block.ty).unwrap_or_else(|| {
                let (ty, span) = (block.ty, block.span);
                types.push(BlockGroup { ty, span, blocks: Vec::new(), marks: Marks::NONE });
                types.len() - 1
            });
            let evaluated = match &block.dynamic {
                None => self.block(site, block, &block.labels, &mut types[at]),
                Some(dynamic) => self.dynamic(site, block, dynamic, &mut types[at]),
            };
            is_blocked |= evaluated.is_err();
        }
        if is_blocked {
            return Err(Blocked);
        }
        let lists = types
            .into_iter()
            .map(|of| located(of.ty, of.span, Value::tuple(of.blocks).marked(of.marks)));
        entries.extend(lists);
        Ok(entries)
    }

    fn block(
        &mut self,
        site: Site<'_>,
        block: &Block,
        labels: &[Key],
        of: &mut BlockGroup,
    ) -> Result<(), Blocked> {
        let mut entries = self.entries(site, &block.body)?;
        if !labels.is_empty() {
            let labels: Vec<Value> = labels.iter().map(|label| label.to_value()).collect();
            entries.push(entry(KEYS.labels, Value::tuple(labels)));
        }
        of.blocks.push(object(entries));
        Ok(())
    }

    fn dynamic(
        &mut self,
        site: Site<'_>,
        block: &Block,
        dynamic: &Dynamic,
        of: &mut BlockGroup,
    ) -> Result<(), Blocked> {
        let (for_each, marks) = self.evaluate(site, &dynamic.for_each)?.unmark();
        of.marks |= marks;
        let span = dynamic.for_each.span;
        self.check_decided(&for_each, span)?;
        let Some(elements) = for_each.elements() else {
            let what = for_each.kind_phrase();
            let message = format!("`for_each` cannot iterate over {what}");
            let error = Diagnostic::error("hcl-dynamic-for-each", message).at(span, "");
            return Err(self.fail(error.hint(
                "use a list, set, map, tuple or object; `[x]` generates one block and `[]` none",
            )));
        };
        self.blocks += elements.len();
        if self.blocks > MAX_BLOCKS {
            let message =
                format!("`dynamic` blocks generate more than {MAX_BLOCKS} blocks for one host");
            return Err(self.fail(Diagnostic::error("config-limit", message).at(span, "")));
        }
        for (key, value) in elements {
            // The elements of a secret collection are secret too, and must stay out of messages.
            let item = vec![
                entry(KEYS.key, key.to_value().marked(marks)),
                entry(KEYS.value, value.clone().marked(marks)),
            ];
            let iterator = entry(dynamic.iterator, Value::object(Map::new(item)));
            let scope = site.scope.child().with_variables(Map::new(vec![iterator]));
            let site = Site { scope: &scope, ..site };
            let labels = dynamic.labels.iter().map(|label| self.label(site, label));
            let labels = labels.collect::<Result<Vec<Key>, Blocked>>()?;
            self.block(site, block, &labels, of)?;
        }
        Ok(())
    }

    fn label(&mut self, site: Site<'_>, label: &Expression) -> Result<Key, Blocked> {
        let value = self.evaluate(site, label)?;
        self.check_decided(&value, label.span)?;
        if let Some(text) = value.as_str() {
            return Ok(Key::new(text));
        }
        let what = if value.marks().is_empty() { "is not a string" } else { "is sensitive" };
        let error = Diagnostic::error("hcl-dynamic-label", format!("this label {what}"));
        Err(self.fail(error.at(label.span, "").hint("use a string that is not sensitive")))
    }
}

/// Warnings about a property point at its key.
fn located(key: Key, span: Span, value: Value) -> Entry {
    Entry { key, key_origin: Origin::at(span.start), value }
}
