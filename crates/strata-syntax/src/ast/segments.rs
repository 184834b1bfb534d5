//! Templates after whitespace stripping.

use std::borrow::Cow;
use std::ops::Range;

use unicode_segmentation::UnicodeSegmentation;

use super::{Expression, ForNames, Interpolation, Template, TextPart};
use crate::NodeRef;
use crate::SyntaxKind as K;

/// A template part with its final literal text: escapes are decoded, `~` and `<<-` are applied, and
/// adjacent literals are joined.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Segment<'t> {
    /// Literal text, possibly empty.
    Text {
        /// The text, borrowed unless it had to be decoded or joined.
        value: Cow<'t, str>,
        /// The byte range in the source.
        range: Range<usize>,
    },
    /// `${ a }`
    Interpolation(Interpolation<'t>),
    /// `%{ if a }…%{ else }…%{ endif }`
    If {
        /// The directive's node.
        node: NodeRef<'t>,
        /// The condition after `if`.
        condition: Option<Expression<'t>>,
        /// The segments used when the condition is true.
        then: Vec<Segment<'t>>,
        /// The segments after `else`.
        otherwise: Vec<Segment<'t>>,
    },
    /// `%{ for v in c }…%{ endfor }`
    For {
        /// The directive's node.
        node: NodeRef<'t>,
        /// The loop variables.
        names: Option<ForNames<'t>>,
        /// The collection after `in`.
        collection: Option<Expression<'t>>,
        /// The segments repeated for each element.
        body: Vec<Segment<'t>>,
    },
}

impl<'t> Template<'t> {
    /// Returns the template's segments.
    ///
    /// A strip marker (`~`) trims only the adjacent text token, which in a heredoc never extends
    /// past one line. `<<-` removes the smallest indentation among non-blank lines, counted in
    /// whitespace characters.
    pub fn segments(self) -> Vec<Segment<'t>> {
        let mut flat = Vec::new();
        flatten(self.node(), &mut flat);
        strip(&mut flat);
        if self.is_flush() {
            flush(&mut flat);
        }
        nest(&mut join(flat).into_iter(), &mut None)
    }

    /// Returns the string if the template has no interpolations or directives.
    pub fn literal(self) -> Option<Cow<'t, str>> {
        let mut children = self.node().children().filter(|child| !is_frame(child.kind()));
        let text = match (children.next(), children.next()) {
            (None, _) => return Some(Cow::Borrowed("")),
            (Some(one), None) if !self.is_flush() => return Some(TextPart::cast(one)?.value()),
            _ => self.segments(),
        };
        match <[Segment<'t>; 1]>::try_from(text) {
            Ok([Segment::Text { value, .. }]) => Some(value),
            _ => None,
        }
    }

    /// Returns the expression if the template is a single interpolation. `"${a}"` evaluates to `a`
    /// without conversion to a string.
    pub fn wrapped(self) -> Option<Expression<'t>> {
        let mut children = self.node().children().filter(|child| !is_frame(child.kind()));
        match (children.next(), children.next()) {
            (Some(one), None) => Interpolation::cast(one)?.expression(),
            _ => None,
        }
    }
}

fn is_frame(kind: K) -> bool {
    kind.is_trivia()
        || matches!(kind, K::QuoteOpen | K::QuoteClose | K::HeredocOpen | K::HeredocClose)
}

/// A template part in source order, before directives are nested.
enum Flat<'t> {
    Text(Cow<'t, str>, Range<usize>),
    Interpolation(Interpolation<'t>),
    /// A marker and the directive that it belongs to.
    Marker(NodeRef<'t>, NodeRef<'t>),
}

fn flatten<'t>(parent: NodeRef<'t>, out: &mut Vec<Flat<'t>>) {
    for child in parent.children() {
        match child.kind() {
            K::QuotedText | K::PlainText => {
                let Some(part) = TextPart::cast(child) else { continue };
                out.push(Flat::Text(part.value(), part.range()));
            }
            K::Interpolation => out.extend(Interpolation::cast(child).map(Flat::Interpolation)),
            K::IfDirective | K::ForDirective => flatten(child, out),
            K::IfMarker | K::ElseMarker | K::EndIfMarker | K::ForMarker | K::EndForMarker => {
                out.push(Flat::Marker(child, parent));
            }
            _ => {}
        }
    }
}

/// Applies the `~` strip markers.
fn strip(flat: &mut [Flat<'_>]) {
    for at in 0..flat.len() {
        let (before, after) = match &flat[at] {
            Flat::Text(..) => continue,
            Flat::Interpolation(view) => (view.strips_before(), view.strips_after()),
            Flat::Marker(marker, _) => super::template::strips(*marker),
        };
        if let Some(Flat::Text(text, _)) =
            at.checked_sub(1).filter(|_| before).map(|at| &mut flat[at])
        {
            let len = text.trim_end().len();
            keep(text, 0..len);
        }
        if let Some(Flat::Text(text, _)) = flat.get_mut(at + 1).filter(|_| after) {
            let start = text.len() - text.trim_start().len();
            let end = text.len();
            keep(text, start..end);
        }
    }
}

fn keep(text: &mut Cow<'_, str>, range: Range<usize>) {
    match text {
        Cow::Borrowed(text) => *text = &text[range],
        Cow::Owned(text) => {
            text.truncate(range.end);
            text.drain(..range.start);
        }
    }
}

/// Removes the common indentation.
fn flush(flat: &mut [Flat<'_>]) {
    let mut least = None;
    let mut line_start = true;
    let mut indented = Vec::new();
    for (at, part) in flat.iter().enumerate() {
        let text = match part {
            Flat::Text(text, _) => &**text,
            _ => "",
        };
        let spaces = &text[..text.len() - text.trim_start().len()];
        let blank = spaces.len() == text.len() && text.ends_with('\n');
        if line_start && !blank {
            let count = spaces.graphemes(true).count();
            least = Some(least.map_or(count, |least: usize| least.min(count)));
            indented.push(at);
        }
        line_start = text.ends_with('\n');
    }
    for at in indented {
        let Flat::Text(text, range) = &mut flat[at] else { continue };
        let cut = text.graphemes(true).take(least.unwrap_or(0)).map(str::len).sum::<usize>();
        let len = text.len();
        keep(text, cut..len);
        range.start = (range.start + cut).min(range.end);
    }
}

fn join(flat: Vec<Flat<'_>>) -> Vec<Flat<'_>> {
    let mut joined: Vec<Flat<'_>> = Vec::with_capacity(flat.len());
    for part in flat {
        match (joined.last_mut(), part) {
            (Some(Flat::Text(text, range)), Flat::Text(more, after)) => {
                if text.is_empty() {
                    *text = more;
                } else if !more.is_empty() {
                    text.to_mut().push_str(&more);
                }
                range.end = after.end;
            }
            (_, part) => joined.push(part),
        }
    }
    joined
}

/// Rebuilds nested directives, stopping at an `else` or end marker and storing its kind in `end`.
/// [`MAX_DEPTH`](crate::MAX_DEPTH) bounds the recursion.
fn nest<'t>(parts: &mut std::vec::IntoIter<Flat<'t>>, end: &mut Option<K>) -> Vec<Segment<'t>> {
    let mut segments = Vec::new();
    while let Some(part) = parts.next() {
        let (marker, node) = match part {
            Flat::Text(value, range) => {
                segments.push(Segment::Text { value, range });
                continue;
            }
            Flat::Interpolation(view) => {
                segments.push(Segment::Interpolation(view));
                continue;
            }
            Flat::Marker(marker, node) => (marker, node),
        };
        let mut expression = marker.children().filter_map(Expression::cast);
        match marker.kind() {
            K::IfMarker => {
                let mut divided = None;
                let then = nest(parts, &mut divided);
                let otherwise = match divided {
                    Some(K::ElseMarker) => nest(parts, &mut None),
                    _ => Vec::new(),
                };
                segments.push(Segment::If { node, condition: expression.next(), then, otherwise });
            }
            K::ForMarker => {
                let names = ForNames::of(marker);
                let body = nest(parts, &mut None);
                segments.push(Segment::For { node, names, collection: expression.next(), body });
            }
            kind => {
                *end = Some(kind);
                break;
            }
        }
    }
    segments
}

#[cfg(test)]
mod tests {
    use super::{Segment, Template};
    use crate::{SyntaxKind, parse_expression, parse_template};

    /// Prints literals unchanged, interpolations as `@` and directives in brackets.
    fn show(segments: &[Segment<'_>], out: &mut String) {
        for segment in segments {
            match segment {
                Segment::Text { value, .. } => out.push_str(value),
                Segment::Interpolation(_) => out.push('@'),
                Segment::If { then, otherwise, .. } => {
                    out.push('[');
                    show(then, out);
                    out.push('|');
                    show(otherwise, out);
                    out.push(']');
                }
                Segment::For { body, .. } => {
                    out.push('(');
                    show(body, out);
                    out.push(')');
                }
            }
        }
    }

    fn shown(template: Template<'_>) -> String {
        let mut out = String::new();
        show(&template.segments(), &mut out);
        out
    }

    #[test]
    fn strip_markers_trim_the_adjacent_token() {
        let rows = [
            ("a ${b} c", "a @ c"),
            ("a ${~b~} c", "a@c"),
            ("a\n  ${~b~}\n  c", "a\n@  c"),
            ("%{ if a ~}\n yes %{~ else ~} no %{~ endif }.", "[ yes|no]."),
            ("%{ for x in y }${x},%{ endfor }", "(@,)"),
            ("%{ if a }1%{ if b }2%{ else }3%{ endif }%{ endif }", "[1[2|3]|]"),
            ("$${a} %%{b}", "${a} %{b}"),
        ];
        for (source, expected) in rows {
            let tree = parse_template(source);
            assert!(tree.errors().is_empty(), "{source}");
            let template = Template::cast(tree.root()).expect("a template");
            assert_eq!(shown(template), expected, "{source}");
        }
    }

    #[test]
    fn flush_heredocs_lose_the_indentation_of_the_least_indented_line() {
        let rows = [
            ("<<-E\n    a\n      b\n  E\n", "a\n  b\n"),
            ("<<-E\n    a\n\n  \n      b\n  E\n", "a\n\n  \n  b\n"),
            ("<<-E\n    a\n${b}\n  E\n", "    a\n@\n"),
            ("<<-E\n    a ${b}\n      ${c} d\n  E\n", "a @\n  @ d\n"),
            ("<<E\n    a\n  E\n", "    a\n"),
            ("<<-E\nE\n", ""),
        ];
        for (source, expected) in rows {
            let tree = parse_expression(source);
            assert!(tree.errors().is_empty(), "{source} {:?}", tree.errors());
            let node = tree.root().child(SyntaxKind::Heredoc).expect("a heredoc");
            let template = Template::cast(node).expect("a template");
            assert_eq!(shown(template), expected, "{source}");
        }
    }

    #[test]
    fn detects_literals_and_wrapped_expressions() {
        let rows = [
            (r#""""#, Some(""), false),
            (r#""a""#, Some("a"), false),
            (r#""a$b\n$${""#, Some("a$b\n${"), false),
            (r#""${a}""#, None, true),
            (r#""${a} ""#, None, false),
            ("<<-E\n  a\n  b\n  E\n", Some("a\nb\n"), false),
        ];
        for (source, literal, wrapped) in rows {
            let tree = parse_expression(source);
            let template = tree.root().children().find_map(Template::cast).expect("a template");
            assert_eq!(template.wrapped().is_some(), wrapped, "{source}");
            assert_eq!(template.literal().as_deref(), literal, "{source}");
        }
    }
}
