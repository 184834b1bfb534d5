//! Templates (HCL spec, "Templates").

use std::ops::Range;

use strata_value::{ConvertError, Kind, Marks, Refinements, Type, Unknown, Value, convert};

use super::Evaluation;
use super::budget::BYTES_PER_STEP;
use crate::message;
use crate::program::{InstructionId, List};

/// The maximum length in bytes of an unknown string's known prefix, as in Go HCL.
const MAX_PREFIX: usize = 128;

impl Evaluation<'_> {
    pub(super) fn template(&mut self, id: InstructionId, parts: List) -> Value {
        let code = self.code;
        let before = self.errors.mark();
        // Nested templates share the buffer and truncate it when they finish.
        let start = self.buffer.len();
        let (mut marks, mut known) = (Marks::NONE, true);
        let mut pieces = Vec::new();
        let mut secrets = Vec::new();
        for part in code.list(parts) {
            let earlier_arguments = self.traced_arguments.len();
            let value = self.value(*part);
            let (value, part_marks) = value.unmark();
            if value.is_null() {
                let error = message::null_in_template(code.span(*part));
                self.fail_with_values(error, *part);
                continue;
            }
            marks |= part_marks;
            if matches!(value.kind(), Kind::Unknown(_)) {
                known = false;
                continue;
            }
            if !known {
                // The known prefix ends here, but a type that cannot become a string is still an
                // error.
                if let Err(error) = convert(&value, &Type::String) {
                    self.not_text(&value, part_marks, &error, *part);
                }
                continue;
            }
            // Parts after an error are not appended.
            let failed = self.errors.since(before);
            let part_start = self.buffer.len();
            match value.kind() {
                Kind::String(part) if !failed => self.buffer.push_str(part),
                Kind::Int(number) if !failed => {
                    use std::fmt::Write;
                    let written = write!(self.buffer, "{number}");
                    debug_assert!(written.is_ok(), "writing to a String cannot fail");
                }
                _ => match convert(&value, &Type::String) {
                    Ok(part) if !failed => {
                        self.buffer.push_str(part.as_str().unwrap_or_default());
                    }
                    Ok(_) => {}
                    Err(error) => self.not_text(&value, part_marks, &error, *part),
                },
            }
            secrets.extend(self.secrets_of_part(&value, start, part_start));
            if let Some(trace) = self.trace {
                pieces.extend(self.trace_part(trace, *part, &value, part_start, earlier_arguments));
            }
            if (self.buffer.len() - start) as u64 > self.budget.bytes {
                break;
            }
        }
        let len = self.buffer.len() - start;
        let value = if !self.spend(len as u64 / BYTES_PER_STEP, len as u64, code.span(id)) {
            Value::dynamic()
        } else if known {
            Value::text(&self.buffer[start..])
        } else if self.errors.since(before) {
            unknown_text("")
        } else {
            unknown_text(&self.buffer[start..])
        };
        if let Some(trace) = self.trace.filter(|_| known) {
            trace.record(&self.buffer[start..], pieces);
        }
        self.finish_text(start, secrets);
        value.marked(marks)
    }

    /// Concatenates the results of a `for` directive.
    pub(super) fn join(&mut self, id: InstructionId, each: InstructionId) -> Value {
        let tuple = self.value(each);
        let (tuple, mut marks) = tuple.unmark();
        let Some(elements) = tuple.as_seq() else {
            // Go HCL drops the marks here. That is safe: an unknown value has no content
            // to leak.
            return Value::unknown_of(Type::String);
        };
        let start = self.buffer.len();
        let outer = marks;
        let mut pieces = Vec::new();
        let mut secrets = Vec::new();
        for element in elements {
            let (element, element_marks) = element.unmark();
            let Kind::String(part) = element.kind() else {
                // The error has already been reported.
                self.buffer.truncate(start);
                return Value::unknown_of(Type::String).marked(outer);
            };
            let part_start = self.buffer.len();
            self.buffer.push_str(part);
            secrets.extend(self.secrets_of_part(&element, start, part_start));
            marks |= element_marks;
            if let Some(trace) = self.trace {
                pieces.extend(trace.part(part, self.code.span(id), vec![Value::clone(&element)]));
            }
            if (self.buffer.len() - start) as u64 > self.budget.bytes {
                break;
            }
        }
        let len = self.buffer.len() - start;
        let value = if self.spend(len as u64 / BYTES_PER_STEP, len as u64, self.code.span(id)) {
            Value::text(&self.buffer[start..]).marked(marks)
        } else {
            Value::dynamic()
        };
        if let Some(trace) = self.trace {
            trace.record(&self.buffer[start..], pieces);
        }
        self.finish_text(start, secrets);
        value
    }

    /// Locates the secrets of the part that ends the buffer, from the `start` of its template.
    fn secrets_of_part(&self, part: &Value, start: usize, part_start: usize) -> Vec<Range<usize>> {
        let Some(trail) = &self.trail else { return Vec::new() };
        let offset = part_start - start;
        let mut pieces = trail.pieces_of(&self.buffer[part_start..], part.origin());
        for piece in &mut pieces {
            *piece = piece.start + offset..piece.end + offset;
        }
        pieces
    }

    /// Takes the text of a template out of the buffer.
    fn finish_text(&mut self, start: usize, secrets: Vec<Range<usize>>) {
        if let Some(trail) = &self.trail {
            trail.add_computed(&self.buffer[start..], secrets);
        }
        self.buffer.truncate(start);
    }

    fn not_text(&mut self, value: &Value, marks: Marks, error: &ConvertError, part: InstructionId) {
        let error = message::not_text(value, marks, error, self.code.span(part));
        self.fail_with_values(error, part);
    }
}

fn unknown_text(prefix: &str) -> Value {
    let refinements = Refinements { not_null: true, ..Refinements::default() };
    let value = Value::unknown(Unknown { ty: Type::String, refinements });
    if prefix.is_empty() {
        return value;
    }
    let end = prefix.floor_char_boundary(MAX_PREFIX);
    value.refine().string_prefix(&prefix[..end]).finish().unwrap_or(value)
}
