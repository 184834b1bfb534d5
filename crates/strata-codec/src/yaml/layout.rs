//! Every node of a file as written, for tools that find and change values by path.

use std::ops::Range;

use granit_parser::{Event, Parser, ScalarStyle, StructureStyle};
use strata_value::Value;

use super::scalar::Scalar;
use super::{Flavor, events};
use crate::Limits;

/// A document, a map entry or a list element. All ranges are in bytes.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct WrittenNode {
    /// The position of the enclosing node, or `None` for a document.
    pub parent: Option<usize>,
    /// The key, with its range. A key that is not a scalar is given as its source.
    pub key: Option<(String, Range<usize>)>,
    /// The range from its `?`, key or `-` to just after its `:` or `-`. It is empty if there is neither.
    pub head: Range<usize>,
    /// The value, without an anchor or a tag. It is empty if the value is omitted.
    pub value: Range<usize>,
    /// What the value is.
    pub form: WrittenForm,
}

/// The form of a [`WrittenNode`]. Aliases and `<<` are not expanded.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum WrittenForm {
    /// A map, which is in brackets if the flag is set.
    Map(bool),
    /// A list, which is in brackets if the flag is set.
    List(bool),
    /// A scalar, read by the core schema without regard to a tag.
    Scalar(Value),
    /// An alias, whose anchor exists if the flag is set.
    Alias(bool),
}

/// Lists the nodes of all documents, each before its contents. Returns `None` for a syntax error.
pub fn layout(text: &str) -> Option<Vec<WrittenNode>> {
    let options = events::options(Flavor::Core, &Limits::default());
    let content = text.trim_start_matches('\u{feff}');
    let (mut parser, end) =
        (Parser::new_from_str_with_options(content, options), text.len() - content.len());
    let mut reader =
        Reader { text, nodes: Vec::new(), open: Vec::new(), key: None, entry_start: 0, end };
    while let Some(next) = parser.next_event() {
        let (event, span) = next.ok()?;
        let at = span.byte_range().unwrap_or_default();
        reader.event(&event, at.start + end..at.end + end);
    }
    Some(reader.nodes)
}

struct Reader<'t> {
    text: &'t str,
    nodes: Vec<WrittenNode>,
    /// The open collections, and whether each is a key.
    open: Vec<(usize, bool)>,
    /// The key that waits for its value.
    key: Option<(String, Range<usize>)>,
    /// The start of that key, with its `?`, anchor or tag.
    entry_start: usize,
    /// The end of the last scalar, alias, bracket or indicator.
    end: usize,
}

impl Reader<'_> {
    fn event(&mut self, event: &Event<'_>, at: Range<usize>) {
        match event {
            Event::DocumentStart(..) if self.text[at.clone()].starts_with("---") => {
                self.end = at.start + 3;
            }
            Event::Scalar(text, style, ..) => {
                let value = match style {
                    ScalarStyle::Plain => {
                        Scalar::plain(text, Flavor::Core).ok().map(Scalar::into_value)
                    }
                    _ => None,
                };
                let is_block = matches!(style, ScalarStyle::Literal | ScalarStyle::Folded);
                let value = value.unwrap_or_else(|| Value::string(&**text));
                self.begin(at, is_block, WrittenForm::Scalar(value));
                self.finish(Some(text));
            }
            Event::Alias(_) | Event::UnresolvedAlias(_) => {
                self.begin(at, false, WrittenForm::Alias(matches!(event, Event::Alias(_))));
                self.finish(None);
            }
            Event::MappingStart(style, ..) | Event::SequenceStart(style, ..) => {
                let is_flow = *style != StructureStyle::Block;
                let is_map = matches!(event, Event::MappingStart(..));
                let form =
                    if is_map { WrittenForm::Map(is_flow) } else { WrittenForm::List(is_flow) };
                // A block collection starts with its first entry, which is yet to come.
                self.begin(at.start..if is_flow { at.end } else { at.start }, false, form);
            }
            Event::MappingEnd | Event::SequenceEnd => {
                let form = self.open.last().map(|(node, _)| &self.nodes[*node].form);
                if matches!(form, Some(WrittenForm::Map(true) | WrittenForm::List(true)))
                    && !at.is_empty()
                {
                    self.end = at.start + 1;
                }
                self.finish(None);
            }
            _ => {}
        }
    }

    fn begin(&mut self, at: Range<usize>, is_block_scalar: bool, form: WrittenForm) {
        let parent = self.open.last().map(|(node, _)| *node);
        let (key, outer) = (self.key.take(), parent.map(|it| &self.nodes[it].form));
        let is_key = matches!(outer, Some(WrittenForm::Map(_))) && key.is_none();
        let sign: &[u8] = match outer {
            Some(WrittenForm::List(false)) => b"-",
            _ if is_key => b"?",
            _ if key.is_some() => b":",
            _ => b"",
        };
        let find =
            |from: usize, signs| events::indicator_after(self.text, from..at.end.max(from), signs);
        // A plain key can begin with a question mark.
        let found = find(self.end, sign).filter(|found| !is_key || *found < at.start);
        let head_end = found.map_or(self.end, |at| at + 1);
        let head_start = key.as_ref().map(|_| self.entry_start).or(found).unwrap_or(head_end);
        let start = if is_block_scalar { find(head_end, b"|>") } else { None }.unwrap_or(at.start);
        // The range of a block scalar includes the blank lines after it.
        let len = self.text.get(start..at.end).map_or(0, |it| it.trim_ascii_end().len());
        let value = if len == 0 { head_end..head_end } else { start..start + len };
        self.end = value.end;
        self.open.push((self.nodes.len(), is_key));
        self.nodes.push(WrittenNode { parent, key, head: head_start..head_end, value, form });
    }

    fn finish(&mut self, scalar: Option<&str>) {
        let Some((at, is_key)) = self.open.pop() else { return };
        let first = self.nodes.get(at + 1).map(|first| first.head.start);
        let node = &mut self.nodes[at];
        let start = first.filter(|_| node.value.is_empty()).unwrap_or(node.value.start);
        node.value = start..self.end.max(start);
        if is_key {
            let range = node.value.clone();
            // An anchor or a tag before a key on its line belongs to the key.
            let before = self.text.get(node.head.end..range.start).unwrap_or_default();
            let before = before.rsplit('\n').next();
            let properties = before.unwrap_or_default().trim_start_matches([' ', '\t', ',']).len();
            self.entry_start =
                if node.head.is_empty() { range.start - properties } else { node.head.start };
            self.key = Some((scalar.unwrap_or(&self.text[range.clone()]).to_owned(), range));
            self.nodes.truncate(at);
        }
    }
}
