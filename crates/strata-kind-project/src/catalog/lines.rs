//! The lines of an attribute such as `content`, each with the line of its template and its keys.

use strata_manifest::{Step, TemplatePiece};
use strata_site::model::reason::Reason;
use strata_site::model::{ExplainedLine, Location};
use strata_value::{Key, Path, Value};

use super::{Compiled, CompiledResource};

/// A piece of a template, and the part of its text that is in one line.
struct Fragment<'f> {
    piece: &'f TemplatePiece,
    text: &'f str,
    /// The number of line breaks in the piece before it.
    breaks_before: usize,
}

impl Compiled<'_> {
    /// Explains a shown `value` of an attribute. Returns `None` unless it is a string with several lines.
    pub fn lines_of(
        &self,
        resource: &CompiledResource,
        attribute: Key,
        value: &Value,
    ) -> Option<Vec<ExplainedLine>> {
        let text = value.as_str().filter(|text| text.contains('\n'))?;
        let trace = self.trace.get_or_init(|| self.inspection.trace_templates());
        let pieces = trace.pieces_of(text).unwrap_or_default();
        let steps = self.steps(resource, Some(attribute));

        let mut fragments = fragments_of(text, &pieces).into_iter();
        let mut lines = Vec::new();
        for line in text.split_inclusive('\n') {
            let mut own = Vec::new();
            for fragment in fragments.by_ref() {
                let ends_line = fragment.text.ends_with('\n');
                own.push(fragment);
                if ends_line {
                    break;
                }
            }
            let mut reasons = Vec::new();
            for input in own.iter().flat_map(|fragment| &fragment.piece.inputs) {
                for reason in self.reasons_for(input, &steps) {
                    if !reasons.contains(&reason) {
                        reasons.push(reason);
                    }
                }
            }
            // The indentation may come from the line of a directive above.
            let writer =
                own.iter().find(|fragment| !fragment.text.trim().is_empty()).or(own.last());
            lines.push(ExplainedLine {
                text: line.to_owned(),
                location: writer.and_then(|fragment| self.line_of(fragment)),
                is_verbatim: own.iter().all(|fragment| fragment.piece.inputs.is_empty()),
                reasons,
            });
        }
        Some(lines)
    }

    /// Finds the keys and the facts among the `steps` of a derivation that have reached a template as they are.
    fn reasons_for(&self, input: &Value, steps: &[Step]) -> Vec<Reason> {
        let mut reasons = Vec::new();
        for step in steps {
            let Some(whole) = &step.value else { continue };
            let is_fact = step.name.split('.').next() == Some("facts");
            for (path, leaf) in whole.leaves() {
                let is_same =
                    |(_, part): (_, &Value)| part == leaf && part.origin() == leaf.origin();
                if !input.leaves().any(is_same) {
                    continue;
                }
                if let Some(start) = &step.input {
                    let place = self.fleet.place(leaf.origin());
                    reasons.push(Reason::Data(key_path(start, &path), place));
                } else if is_fact && path.is_empty() {
                    reasons.push(Reason::Host(step.name.clone()));
                }
            }
        }
        reasons
    }

    fn line_of(&self, Fragment { piece, text, breaks_before }: &Fragment<'_>) -> Option<Location> {
        let file = piece.file.clone().or_else(|| self.fleet.sources.file_at(piece.span.start))?;
        let start = file.line_at(piece.span.start.checked_sub(file.base())?);
        let end = file.line_at(piece.span.end.checked_sub(file.base())?);
        let mut line = start;
        if piece.inputs.is_empty() {
            // `~` drops line breaks of the source, and `\n` in quotes adds some to the result.
            let has_text =
                |number: &usize| file.line(*number).is_some_and(|line| line.contains(text.trim()));
            line = (start + breaks_before..=end).find(has_text).unwrap_or(start);
        }
        Some(Location { file: file.name().to_owned(), line })
    }
}

/// Divides the pieces of a text at its line breaks.
fn fragments_of<'f>(mut text: &'f str, pieces: &'f [TemplatePiece]) -> Vec<Fragment<'f>> {
    let mut fragments = Vec::new();
    for piece in pieces {
        let Some((own, rest)) = text.split_at_checked(piece.length) else { break };
        for (breaks_before, text) in own.split_inclusive('\n').enumerate() {
            fragments.push(Fragment { piece, text, breaks_before });
        }
        text = rest;
    }
    fragments
}

/// Writes the path to a leaf of a variable. It ends at a list, whose positions say little.
fn key_path(start: &Path, inside: &Path) -> String {
    let mut path = String::new();
    for step in start.steps().iter().chain(inside.steps()) {
        let strata_value::Step::Key(key) = step else { break };
        strata_value::written_path::append_key(&mut path, *key);
    }
    path
}
