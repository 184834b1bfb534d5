//! Every node of a file as written, for tools that find and change values by path.

use std::ops::Range;

use granit_parser::{Event, Parser, ScalarStyle, StructureStyle};
use hashbrown::HashMap;
use strata_diagnostics::without_bom;
use strata_value::Value;

use super::loose::LooseInput;
use super::scalar::Scalar;
use super::{Flavor, events};
use crate::Limits;

/// A document, a map entry or a list element. All ranges are in bytes.
#[derive(Clone, Debug)]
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
    /// The tag of the value.
    pub tag: Option<String>,
    /// If the value is an alias, the position of the node with its anchor, unless that is in a key.
    pub alias_of: Option<usize>,
    /// The same for a key that is an alias.
    pub key_alias_of: Option<usize>,
}

/// The form of a [`WrittenNode`]. Aliases and `<<` are not expanded.
#[derive(Clone, Debug)]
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
///
/// It accepts what YAML 1.2 or libyaml does. Where they differ, libyaml decides, as most programs use it.
pub fn layout(text: &str) -> Option<Vec<WrittenNode>> {
    let options = events::options(Flavor::Cty, &Limits::default());
    let content = without_bom(text);
    let mut parser = Parser::with_options(LooseInput::new(content), options);
    let end = text.len() - content.len();
    let mut reader = Reader { text, end, ..Reader::default() };
    while let Some(next) = parser.next_event() {
        let (event, span) = next.ok()?;
        let at = span.byte_range().unwrap_or_default();
        reader.event(&event, at.start + end..at.end + end);
    }
    Some(reader.nodes)
}

#[derive(Default)]
struct Reader<'t> {
    text: &'t str,
    nodes: Vec<WrittenNode>,
    /// The open collections, and whether each is a key.
    open: Vec<(usize, bool)>,
    /// The key that waits for its value.
    key: Option<(String, Range<usize>)>,
    key_alias_of: Option<usize>,
    /// The node of each anchor, by the parser's number for it.
    anchors: HashMap<usize, usize>,
    /// The start of that key, with its `?`, anchor or tag.
    entry_start: usize,
    /// The end of the last scalar, alias, bracket or indicator.
    end: usize,
}

impl Reader<'_> {
    fn event(&mut self, event: &Event<'_>, at: Range<usize>) {
        match event {
            Event::DocumentStart { .. } if self.text[at.clone()].starts_with("---") => {
                self.end = at.start + 3;
            }
            Event::Scalar { value: text, style, anchor_id: anchor, tag, .. } => {
                let value = match style {
                    ScalarStyle::Plain { .. } => {
                        Scalar::plain(text, Flavor::Core).ok().map(Scalar::into_value)
                    }
                    _ => None,
                };
                let is_block =
                    matches!(style, ScalarStyle::Literal { .. } | ScalarStyle::Folded { .. });
                let value = value.unwrap_or_else(|| Value::string(&**text));
                self.begin(at, is_block, WrittenForm::Scalar(value));
                self.add_properties(*anchor, tag.as_deref());
                self.finish(Some(text));
            }
            Event::Alias { .. } | Event::UnresolvedAlias { .. } => {
                self.begin(at, false, WrittenForm::Alias(matches!(event, Event::Alias { .. })));
                if let (Event::Alias { anchor_id: anchor, .. }, Some(node)) =
                    (event, self.nodes.last_mut())
                {
                    node.alias_of = self.anchors.get(anchor).copied();
                }
                self.finish(None);
            }
            Event::MappingStart { style, anchor_id: anchor, tag, .. }
            | Event::SequenceStart { style, anchor_id: anchor, tag, .. } => {
                let is_flow = *style != StructureStyle::Block;
                let is_map = matches!(event, Event::MappingStart { .. });
                let form =
                    if is_map { WrittenForm::Map(is_flow) } else { WrittenForm::List(is_flow) };
                // A block collection starts with its first entry, which is yet to come.
                self.begin(at.start..if is_flow { at.end } else { at.start }, false, form);
                self.add_properties(*anchor, tag.as_deref());
            }
            Event::MappingEnd { .. } | Event::SequenceEnd { .. } => {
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
        self.nodes.push(WrittenNode {
            parent,
            key,
            head: head_start..head_end,
            value,
            form,
            tag: None,
            alias_of: None,
            key_alias_of: self.key_alias_of.take(),
        });
    }

    /// Completes the node that has just begun. The number 0 stands for no anchor.
    fn add_properties(&mut self, anchor: usize, tag: Option<&granit_parser::Tag>) {
        let at = self.nodes.len() - 1;
        self.nodes[at].tag = tag.map(|tag| format!("{}{}", tag.handle(), tag.suffix()));
        if anchor != 0 && !self.open.iter().any(|(_, is_key)| *is_key) {
            self.anchors.insert(anchor, at);
        }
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
            self.key_alias_of = self.nodes[at].alias_of;
            self.nodes.truncate(at);
        }
    }
}
