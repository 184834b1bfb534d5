//! Compiling JSON expressions (HCL JSON spec, "Expressions"). Strings and property names are
//! templates.

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_syntax::json::{Value as Json, ValueKind};
use strata_syntax::{Tree, parse_template};
use strata_value::Value;

use super::code::{Instruction, InstructionId, Pairs};
use super::compile::{Compiler, Location};
use crate::message::relocate;

impl Compiler<'_> {
    pub(super) fn json(&mut self, value: Json<'_>) -> InstructionId {
        self.deeper(|compiler| compiler.lowered_json(value))
    }

    fn lowered_json(&mut self, value: Json<'_>) -> InstructionId {
        let span = self.span(value.range());
        let node = match value.kind() {
            ValueKind::Object => {
                let mut pairs = Vec::new();
                for property in value.properties() {
                    pairs.push(self.string(&property.name(), property.name_range()));
                    pairs.push(self.json(property.value()));
                }
                Instruction::JsonObject(Pairs(self.list(pairs)))
            }
            ValueKind::Array => {
                let elements: Vec<_> = value.elements().map(|element| self.json(element)).collect();
                Instruction::Tuple(self.list(elements))
            }
            ValueKind::String => {
                return self.string(&value.as_str().unwrap_or_default(), value.range());
            }
            ValueKind::Number => {
                return self.number_or(
                    value.as_number().and_then(|text| Value::parse_number(text).ok()),
                    span,
                );
            }
            ValueKind::Bool => {
                return self.constant(Value::bool(value.as_bool() == Some(true)), span);
            }
            ValueKind::Null => return self.constant(Value::NULL, span),
            ValueKind::Invalid => return self.constant(Value::dynamic(), span),
        };
        self.push(node, span)
    }

    fn string(&mut self, text: &str, range: std::ops::Range<usize>) -> InstructionId {
        let span = self.span(range.clone());
        let is_plain = !text.contains("${") && !text.contains("%{");
        if !self.templates || is_plain {
            return self.constant(Value::text(text), span);
        }
        let tree = parse_template(text);
        // Without escapes, offsets in the string map directly to offsets in the file.
        let location = match self.file.text().get(range.start + 1..range.end.saturating_sub(1)) {
            Some(written) if written == text => Location::Offset(range.start + 1),
            _ => Location::Within(span),
        };
        let outside = std::mem::replace(&mut self.location, location);
        let id = if tree.errors().is_empty() {
            self.add_tree(&tree).0
        } else {
            let errors = self.moved(&tree);
            self.broken(errors, span)
        };
        self.location = outside;
        id
    }

    /// Returns a template's syntax errors with their locations in the enclosing file.
    fn moved(&self, tree: &Tree) -> Vec<Diagnostic> {
        let alone = SourceMap::default().add("", tree.text().clone());
        let location = |range| self.span(range);
        let errors = tree.diagnostics(&alone).into_iter();
        errors.map(|error| relocate(error, &alone, &location)).collect()
    }
}
