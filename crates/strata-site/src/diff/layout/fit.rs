//! Breaks nodes into lines of a given width.
//!
//! A node takes one line if it can. Otherwise its detail, the values after its name, goes on below the name.
//! Its place, the locations at the right edge, goes to the first of its lines that has room, and is never shortened.
//!
//! This file arranges names and places. [`super::fit_detail`] writes the details.

use super::fit_detail::natural_width;
use super::line_writer::{LineWriter, MIN_ROOM, empty_line};
use super::node::{Detail, Node, NodeKind};
use super::places::LOCATION_SEPARATOR;
use super::shorten::without_middle;
use super::sign::Sign;
use super::{LayoutOptions, Line, Piece, Style, length, width};
use crate::diff::outline::Weight;

/// The longest name that the values of its siblings are aligned to. A longer one does not push them to the right.
const MAX_ALIGNED: usize = 36;

/// The number of spaces between a name and its detail, and before a place.
const GAP: usize = 2;

/// A width that no line reaches. It is small enough to multiply without an overflow.
const UNLIMITED_COLUMNS: usize = usize::MAX / 8;

struct NodeWriter<'n> {
    out: LineWriter,
    /// The file of the last node that had a place.
    last_file: Option<&'n str>,
}

/// Writes the nodes of one block.
pub(super) fn lines(nodes: &[Node], options: &LayoutOptions<'_>) -> Vec<Line> {
    let columns = if options.is_whole() { UNLIMITED_COLUMNS } else { options.columns };
    let mut writer = NodeWriter { out: LineWriter::new(columns), last_file: None };
    writer.write_siblings(nodes, 0);
    writer.out.lines
}

impl<'n> NodeWriter<'n> {
    /// Writes some siblings. The values of adjacent keys or attributes start in the same column.
    fn write_siblings(&mut self, siblings: &'n [Node], parent_indent: usize) {
        for aligned in siblings.chunk_by(|node, next| can_align(node) && can_align(next)) {
            let name_width = aligned_name_width(aligned);
            for node in aligned {
                let indent = match node.kind {
                    NodeKind::Aside => parent_indent.max(2),
                    NodeKind::Text => parent_indent + 4,
                    _ => parent_indent + 2,
                };
                self.write_node(node, indent, name_width);
            }
        }
    }

    /// Writes a node and its children. Its name is padded to `name_width` if there is room.
    fn write_node(&mut self, node: &'n Node, indent: usize, name_width: usize) {
        let first_line = self.out.lines.len();
        let is_of_text = node.kind == NodeKind::Text;
        self.out.start_node(Line { is_of_text, ..empty_line(indent, node.sign) });
        self.write_name(node);

        let mut children = &node.children[..];
        if let Some(attribute) = only_attribute(node)
            && length(&attribute.name) + ": ".len() + natural_width(attribute)
                <= self.room_for_detail(node)
        {
            self.out.push_plain(format!("  {}: ", attribute.name));
            self.out.write_detail(attribute);
            children = &children[1..];
        } else {
            self.write_detail_after_name(node, name_width);
        }
        self.out.trim_end();

        // The place may share a line with an attribute, but not with any other child.
        let attribute_count =
            children.iter().take_while(|child| child.kind == NodeKind::Attribute).count();
        let (attributes, other_children) = children.split_at(attribute_count);
        self.write_siblings(attributes, indent);
        self.write_place(node, first_line);
        self.write_siblings(other_children, indent);
    }

    fn write_name(&mut self, node: &Node) {
        let style = match node.subjects.first() {
            Some(subject) => Style::Name(subject.clone()),
            None => Style::Plain,
        };
        // The name of several folded resources may wrap after each comma.
        let is_folded = node.subjects.len() > 1;
        let segments = if is_folded {
            node.name.split_inclusive(", ").collect()
        } else {
            vec![node.name.as_str()]
        };
        for segment in segments {
            self.out.make_room(length(segment));
            self.out.push(style.clone().on(without_middle(segment, self.out.room())));
        }
    }

    /// Writes the detail of a node, either in the line of its name or below it.
    fn write_detail_after_name(&mut self, node: &Node, name_width: usize) {
        let detail_width = natural_width(node);
        if detail_width == 0 {
            return;
        }
        if !node.name.is_empty() {
            let room = self.room_for_detail(node);
            let is_short = detail_width < MIN_ROOM && detail_width + GAP <= self.out.room();
            let place_fits = !node.place.is_empty() && place_width(node) <= self.out.room();
            if detail_width > room && place_fits && !is_short {
                // The name and its location matter most, so the detail moves down for them.
                self.out.break_line();
            } else {
                let padding = name_width.saturating_sub(length(&node.name));
                let spaces = if detail_width + padding <= room { GAP + padding } else { GAP };
                self.out.push_plain(" ".repeat(spaces));
            }
        }
        self.out.write_detail(node);
    }

    /// Counts the columns between the name of a node, which was just written, and its place.
    fn room_for_detail(&self, node: &Node) -> usize {
        self.out.room().saturating_sub(GAP + place_width(node))
    }

    /// Puts the place of a node on the first line that has room, starting at `first_line`.
    fn write_place(&mut self, node: &'n Node, first_line: usize) {
        if node.place.is_empty() {
            return;
        }
        let is_same_file = self.last_file.is_some() && self.last_file == node.file();
        self.last_file = node.file();

        let room = self.out.columns.saturating_sub(place_width(node));
        for line in &mut self.out.lines[first_line..] {
            if line.place.is_empty() && !line.is_of_text && line.width() <= room {
                line.place.clone_from(&node.place);
                return;
            }
        }

        // No line has room. A place that says little is not worth a line of its own.
        let is_gone = node.kind == NodeKind::Resource
            && (node.sign == Sign::Removed || node.weight == Weight::Unmanaged);
        let says_little = is_same_file || is_gone;
        if !says_little || node.weight == Weight::Failure {
            self.write_place_lines(&node.place);
        }
    }

    /// Writes a place on a line of its own. If it is too long for that, each location gets a line.
    fn write_place_lines(&mut self, place: &[Piece]) {
        const INDENT: usize = 2;
        const SIGN_WIDTH: usize = 2;
        let fits_one_line = INDENT + SIGN_WIDTH + GAP + width(place) <= self.out.columns;
        for pieces in place.chunk_by(|piece, _| fits_one_line || piece.text != LOCATION_SEPARATOR) {
            self.out.lines.push(Line { place: pieces.to_vec(), ..empty_line(INDENT, Sign::Blank) });
        }
    }
}

/// Estimates the number of lines of a node without its children.
pub(super) fn estimated_height(node: &Node) -> usize {
    const USUAL_ROOM: usize = 90;
    if node.kind == NodeKind::Text {
        return 1;
    }
    let max_height = match &node.detail {
        Detail::List(list) if list.max_lines == 1 => 2,
        _ => 3,
    };
    let total_width = length(&node.name) + natural_width(node) + width(&node.place);
    total_width.div_ceil(USUAL_ROOM).clamp(1, max_height)
}

/// Whether the value of a node may start in the same column as the values of its siblings.
fn can_align(node: &Node) -> bool {
    matches!(node.kind, NodeKind::Key | NodeKind::Attribute) && node.children.is_empty()
}

/// Returns the width to pad the names of some siblings to.
fn aligned_name_width(siblings: &[Node]) -> usize {
    let widths = siblings.iter().map(|node| length(&node.name));
    widths.filter(|&width| width <= MAX_ALIGNED).max().unwrap_or(0)
}

/// Counts the columns of a node's place, with the gap before it.
fn place_width(node: &Node) -> usize {
    if node.place.is_empty() { 0 } else { GAP + width(&node.place) }
}

/// Returns the only attribute of a resource, if it is simple enough to share the resource's line.
fn only_attribute(node: &Node) -> Option<&Node> {
    let (first, others) = node.children.split_first()?;
    let is_simple = first.kind == NodeKind::Attribute
        && !first.name.is_empty()
        && first.children.is_empty()
        && first.place.is_empty();
    let is_alone =
        natural_width(node) == 0 && others.iter().all(|other| other.kind == NodeKind::Aside);
    (node.kind == NodeKind::Resource && is_simple && is_alone).then_some(first)
}
