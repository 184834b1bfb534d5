//! Tells a [`TemplateTrace`] about the parts of templates.

use strata_value::Value;

use super::Evaluation;
use crate::program::{Instruction, InstructionId};
use crate::{TemplatePiece, TemplateTrace};

impl Evaluation<'_> {
    /// A template without interpolations is a constant, and so is such a branch of `%{ if }`.
    #[cold]
    pub(super) fn trace_constant(&self, trace: &TemplateTrace, id: InstructionId, value: &Value) {
        if let Some(text) = value.as_str().filter(|text| text.contains('\n')) {
            trace.record(text, trace.part(text, self.code.span(id), Vec::new()));
        }
    }

    /// The text of the part is in the buffer from `start` on. The `earlier_arguments` are not those of its calls.
    #[cold]
    pub(super) fn trace_part(
        &mut self,
        trace: &TemplateTrace,
        part: InstructionId,
        value: &Value,
        start: usize,
        earlier_arguments: usize,
    ) -> Vec<TemplatePiece> {
        let mut inputs = Vec::new();
        if !matches!(self.code.instruction(part), Instruction::Constant(_)) {
            inputs.push(value.clone());
            inputs.extend(self.traced_arguments.drain(earlier_arguments..));
        }
        trace.part(&self.buffer[start..], self.code.span(part), inputs)
    }
}
