//! Compiling templates (HCL spec, "Templates").

use strata_diagnostics::Span;
use strata_syntax::ast::{self, Segment};
use strata_value::Value;

use super::code::{Instruction, InstructionId};
use super::compile::Compiler;

impl Compiler<'_> {
    pub(super) fn template(&mut self, template: ast::Template<'_>) -> InstructionId {
        let span = self.span(template.range());
        if let Some(expression) = template.wrapped() {
            let inner = self.expression(expression);
            return self.push(Instruction::Wrap(inner), span);
        }
        let (id, start) = if let Some(text) = template.literal() {
            let first = template.parts().next().map(|part| self.span(part.node().range()));
            let id = self.constant(Value::text(&text), span);
            // Go HCL locates the start of an empty string after its quotes.
            (id, first.unwrap_or_else(|| Span::at(span.end)))
        } else {
            let parts = template.segments().into_iter();
            let parts: Vec<InstructionId> = parts.map(|segment| self.segment(segment)).collect();
            let start = parts.first().map_or(span, |first| self.code.start_span(*first));
            let node = Instruction::Template(self.list(parts));
            (self.push(node, span), start)
        };
        self.code.starts.push((id, start));
        id
    }

    /// Compiles a directive's body. An empty body gets the location `instead`.
    fn parts_of(&mut self, segments: Vec<Segment<'_>>, instead: Span) -> InstructionId {
        let parts: Vec<InstructionId> = segments.into_iter().map(|s| self.segment(s)).collect();
        let span = match (parts.first(), parts.last()) {
            (Some(first), Some(last)) => {
                Span::new(self.code.span(*first).start, self.code.span(*last).end)
            }
            _ => instead,
        };
        let node = Instruction::Template(self.list(parts));
        self.push(node, span)
    }

    fn segment(&mut self, segment: Segment<'_>) -> InstructionId {
        match segment {
            Segment::Text { value, range } => {
                let span = self.span(range);
                self.constant(Value::text(&value), span)
            }
            Segment::Interpolation(view) => self.optional(view.expression(), view.range()),
            Segment::If { node, condition, then, otherwise } => {
                let span = self.span(node.range());
                let condition = self.optional(condition, node.range());
                let branches = [self.parts_of(then, span), self.parts_of(otherwise, span)];
                let parts = self.list([condition, branches[0], branches[1]]);
                self.push(Instruction::Conditional(parts), span)
            }
            Segment::For { node, names, collection, body } => {
                let span = self.span(node.range());
                let collection = self.optional(collection, node.range());
                let each = self.for_over(collection, names, |this| {
                    (None, this.parts_of(body, span), None, false)
                });
                let each = self.push(each, span);
                self.push(Instruction::Join(each), span)
            }
        }
    }
}
