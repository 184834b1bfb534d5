//! Explains each line of an attribute such as `content`: which line of a template wrote it, and from which keys.
//!
//! The evaluator records a rendered text as *pieces*, one for each literal or interpolation of the template. A piece may
//! span several lines, and a line may have several pieces. So this cuts the pieces into [`Fragment`]s at line breaks.

use strata_manifest::{Step, TemplatePiece};
use strata_site::model::reason::Reason;
use strata_site::model::{ExplainedLine, Location};
use strata_site::secrets::scalar_text;
use strata_value::{Key, Path, Value};

use super::{Compiled, CompiledResource};

/// The part of a piece that is in one line.
struct Fragment<'f> {
    piece: &'f TemplatePiece,
    /// All that the piece has written.
    whole: &'f str,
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
        let steps = self.steps(resource, Some(attribute));
        let pieces = trace.pieces_of(text).unwrap_or_else(|| one_piece(text, &steps));

        let fragments = fragments_of(text, &pieces);
        let mut by_line = fragments.split_inclusive(|fragment| fragment.text.ends_with('\n'));
        let mut lines = Vec::new();
        for line in text.split_inclusive('\n') {
            let own = by_line.next().unwrap_or_default();
            let mut reasons = Vec::new();
            for fragment in own {
                for reason in self.reasons_for(fragment, &steps) {
                    if !reasons.contains(&reason) {
                        reasons.push(reason);
                    }
                }
            }
            // Locate the line by its first fragment that is not blank, because the indentation may come from a directive above.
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

    /// Lists the keys and the facts whose values a fragment has, unchanged. `steps` is the derivation of the attribute.
    fn reasons_for(&self, fragment: &Fragment<'_>, steps: &[Step]) -> Vec<Reason> {
        let inputs = fragment.inputs();
        let mut reasons = Vec::new();
        for step in steps {
            let Some(whole) = &step.value else { continue };
            let is_fact = step.name.split('.').next() == Some("facts");
            for (path, leaf) in whole.leaves() {
                if !inputs.iter().any(|part| *part == leaf && part.origin() == leaf.origin()) {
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

    /// Finds the line of the template that has written a fragment.
    fn line_of(
        &self,
        Fragment { piece, whole, breaks_before, .. }: &Fragment<'_>,
    ) -> Option<Location> {
        let file = piece.file.clone().or_else(|| self.fleet.sources.file_at(piece.span.start))?;
        let start = piece.span.start.checked_sub(file.base())?;
        let end = piece.span.end.checked_sub(file.base())?;
        let mut line = file.line_at(start);
        // A literal is copied line by line. All lines of an interpolation belong to the line where it starts.
        if piece.inputs.is_empty() {
            let (before, source) = file.text().split_at_checked(start as usize)?;
            // `~}` has stripped the line breaks at the start of the literal.
            if before.ends_with("~}") {
                line += leading_breaks(source).saturating_sub(leading_breaks(whole));
            }
            // In quotes, `\n` adds line breaks that the source lacks, so stop at the last line of the piece.
            line = file.line_at(end).min(line + breaks_before);
        }
        Some(Location { file: file.name().to_owned(), line })
    }
}

impl Fragment<'_> {
    /// Lists the leaves that it was made from. A function that writes several lines has only some of its inputs in each.
    fn inputs(&self) -> Vec<&Value> {
        let all = self.piece.inputs.iter().flat_map(Value::leaves);
        let mut leaves: Vec<_> = all.map(|(_, leaf)| leaf).collect();
        if self.text != self.whole {
            leaves.retain(|leaf| shows(self.text, leaf));
        }
        leaves
    }
}

/// Whether a line has a scalar as a whole word. For a string with several lines, whether it is one of them.
fn shows(line: &str, leaf: &Value) -> bool {
    let Some(text) = scalar_text(leaf).filter(|text| !text.is_empty()) else { return false };
    if text.contains('\n') {
        return text.lines().any(|own| own.trim() == line.trim());
    }
    let is_of_word = |c: char| c.is_alphanumeric() || "._-".contains(c);
    for (start, _) in line.match_indices(&*text) {
        let before = &line[..start];
        // A suffix may follow, as in `web1.example.com` or `nginx.service`.
        let after = &line[start + text.len()..];
        if !before.ends_with(is_of_word) && !after.starts_with(char::is_alphanumeric) {
            return true;
        }
    }
    false
}

/// Counts the line breaks in the white space at the start of a text.
fn leading_breaks(text: &str) -> usize {
    text[..text.len() - text.trim_start().len()].matches('\n').count()
}

/// Makes a single piece for a text that no template has written. It points to the attribute's expression, and has all its inputs.
fn one_piece(text: &str, steps: &[Step]) -> Vec<TemplatePiece> {
    let Some(&span) = steps.first().and_then(|step| step.spans.first()) else { return Vec::new() };
    let inputs = steps.iter().filter_map(|step| step.value.clone()).collect();
    vec![TemplatePiece { length: text.len(), span, file: None, inputs }]
}

/// Divides the pieces of a text at its line breaks.
fn fragments_of<'f>(mut text: &'f str, pieces: &'f [TemplatePiece]) -> Vec<Fragment<'f>> {
    let mut fragments = Vec::new();
    for piece in pieces {
        let Some((own, rest)) = text.split_at_checked(piece.length) else { break };
        for (breaks_before, text) in own.split_inclusive('\n').enumerate() {
            fragments.push(Fragment { piece, whole: own, text, breaks_before });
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
