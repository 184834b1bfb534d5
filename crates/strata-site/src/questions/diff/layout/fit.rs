//! Breaks nodes into lines of a given width.
//!
//! A node takes one line if it can. Otherwise its values go on below its name. Its location goes to the first of its
//! lines that has room, and is never shortened.

use super::node::{Detail, Node, NodeKind};
use super::shorten::{beside, shared_length, without_end, without_middle};
use super::subjects::file_of;
use super::{LayoutOptions, Line, Piece, Style, length, width};
use crate::model::diff::outline::Weight;

const ARROW: &str = " → ";

/// A value starts on a new line rather than in fewer columns.
const MIN_ROOM: usize = 24;

/// A longer name does not push the values of its siblings to the right.
const MAX_ALIGNED: usize = 36;

struct Writer<'n> {
    columns: usize,
    lines: Vec<Line>,
    /// That of the further lines of the current node.
    hanging_indent: usize,
    /// The file of the last location.
    file: Option<&'n str>,
}

pub(super) fn lines(nodes: &[Node], options: &LayoutOptions<'_>) -> Vec<Line> {
    let columns = if options.is_whole() { usize::MAX / 8 } else { options.columns };
    let mut writer = Writer { columns, lines: Vec::new(), hanging_indent: 0, file: None };
    writer.siblings(nodes, 0);
    writer.lines
}

impl<'n> Writer<'n> {
    /// `outer` is the indentation of their parent.
    fn siblings(&mut self, nodes: &'n [Node], outer: usize) {
        let is_aligned = |it: &Node| {
            matches!(it.kind, NodeKind::Key | NodeKind::Attribute) && it.children.is_empty()
        };
        for run in nodes.chunk_by(|a, b| is_aligned(a) && is_aligned(b)) {
            let names = run.iter().map(|it| length(&it.name)).filter(|it| *it <= MAX_ALIGNED);
            let name_width = names.max().unwrap_or(0);
            for node in run {
                let indent = match node.kind {
                    NodeKind::Aside => outer.max(2),
                    NodeKind::Text => outer + 4,
                    _ => outer + 2,
                };
                self.node(node, indent, name_width);
            }
        }
    }

    fn node(&mut self, node: &'n Node, indent: usize, name_width: usize) {
        let first = self.lines.len();
        let is_of_text = node.kind == NodeKind::Text;
        self.lines.push(Line {
            indent,
            sign: node.sign,
            is_of_text,
            pieces: Vec::new(),
            place: Vec::new(),
        });
        self.hanging_indent = indent + 2;
        let style = node.subjects.first().cloned().map_or(Style::Plain, Style::Name);
        // A folded name may go on in the next lines.
        let names = match node.subjects.len() {
            0 | 1 => vec![node.name.as_str()],
            _ => node.name.split_inclusive(", ").collect(),
        };
        for name in names {
            self.make_room(length(name));
            self.push(style.clone().on(without_middle(name, self.room())));
        }

        // The name and its location matter most, so the rest moves down for them.
        let for_place = if node.place.is_empty() { 0 } else { width(&node.place) + 2 };
        let room = self.room().saturating_sub(for_place + 2);
        let mut children = &node.children[..];
        if let Some(only) = only_attribute(node)
            && length(&only.name) + 2 + natural_width(only) <= room
        {
            self.push(Style::Plain.on(format!("  {}: ", only.name)));
            self.detail(only);
            children = &children[1..];
        } else if natural_width(node) > 0 {
            let padding = name_width.saturating_sub(length(&node.name));
            let is_short = natural_width(node) < MIN_ROOM && natural_width(node) + 2 <= self.room();
            let has_place = (1..=self.room()).contains(&for_place);
            if !node.name.is_empty() && natural_width(node) > room && has_place && !is_short {
                self.break_line();
            } else if !node.name.is_empty() {
                self.push(Style::Plain.on(
                    " ".repeat(2 + if natural_width(node) + padding <= room { padding } else { 0 }),
                ));
            }
            self.detail(node);
        }
        self.trim();
        let attributes = children.iter().take_while(|it| it.kind == NodeKind::Attribute).count();
        self.siblings(&children[..attributes], indent);
        self.place(node, first);
        self.siblings(&children[attributes..], indent);
    }

    fn detail(&mut self, node: &Node) {
        let style = match node.kind {
            NodeKind::Aside => Style::Faint,
            _ if node.weight <= Weight::Removal && node.sign != '~' => Style::Alarm,
            _ => Style::Plain,
        };
        match &node.detail {
            Detail::Words(text) => self.words(text, &style),
            Detail::Pair(texts) => {
                self.pair(texts, if style == Style::Alarm { &style } else { &Style::Gained });
            }
            Detail::List { start, items, end, lines } => {
                self.list([start, end], items, *lines, &style);
            }
            Detail::Row { text, other: Some(other) } if is_similar(text, other) => {
                let style = if node.sign == '-' { Style::Lost } else { Style::Gained };
                self.extend(beside(text, other, style, self.room()));
            }
            Detail::Row { text, .. } => self.push(style.on(without_end(text, self.room()))),
        }
        if !node.remark.is_empty() {
            if node.detail != Detail::NONE {
                self.push(Style::Plain.on("  "));
            }
            self.make_room(length(&node.remark));
            self.words(&node.remark, &Style::Plain);
        }
    }

    fn words(&mut self, text: &str, style: &Style) {
        self.make_room(length(text).min(MIN_ROOM));
        let mut rest = text;
        for word in text.split_inclusive(' ') {
            // A command stays on one line, so that it can be copied.
            let quoted = rest
                .strip_prefix('`')
                .and_then(|it| it.find('`'))
                .map_or(0, |end| end + "``;".len());
            rest = &rest[word.len()..];
            self.make_room(length(word.trim_end()).max(quoted));
            // An address may be longer than a line.
            let is_too_long = length(word.trim_end()) > self.room() && !word.contains('`');
            let fitted = if is_too_long { &without_middle(word, self.room()) } else { word };
            self.push(style.clone().on(fitted));
        }
    }

    fn pair(&mut self, [old, new]: &[String; 2], of_new: &Style) {
        let needed = length(old) + length(ARROW) + length(new);
        let sides =
            |room| [beside(old, new, Style::Lost, room), beside(new, old, of_new.clone(), room)];
        let whole = sides(needed);
        let difference = length(&whole[0][1].text).max(length(&whole[1][1].text));
        self.make_room(needed.min(2 * difference + 3 * MIN_ROOM));
        let half = self.room().saturating_sub(length(ARROW)) / 2;
        let shortest = length(old).min(length(new));
        let longest = length(old).max(length(new));
        let [before, after] = if needed <= self.room() {
            whole
        } else if difference + MIN_ROOM <= half && 3 * longest <= 5 * half {
            sides(half)
        } else if shortest <= MIN_ROOM / 2 {
            sides((2 * half).saturating_sub(shortest))
        } else {
            // Each side gets a line, so that equal parts are above each other.
            self.make_room(self.columns);
            let [before, after] = sides(self.room().saturating_sub(2));
            self.push(Style::Plain.on("  "));
            self.extend(before);
            self.break_line();
            self.push(Style::Plain.on(ARROW.trim_start()));
            return self.extend(after);
        };
        self.extend(before);
        self.push(Style::Plain.on(ARROW));
        self.extend(after);
    }

    fn list(&mut self, [start, end]: [&str; 2], items: &[String], mut lines: usize, style: &Style) {
        let total: usize = items.iter().map(|it| length(it) + ", ".len()).sum();
        self.make_room((length(start) + total + length(end)).saturating_sub(2).min(3 * MIN_ROOM));
        self.words(start, style);
        for (at, item) in items.iter().enumerate() {
            let is_last = at + 1 == items.len();
            let reserved = |lines| {
                if is_last {
                    length(end)
                } else if lines > 1 {
                    ",".len()
                } else {
                    " and 100 more".len() + length(end)
                }
            };
            if at > 0 {
                let room = self.room().saturating_sub(reserved(lines) + ", ".len());
                if lines == 1 && room < length(item).min(2 * MIN_ROOM) {
                    self.push(Style::Faint.on(format!(" and {} more", items.len() - at)));
                    break;
                }
                self.push(style.clone().on(", "));
                if lines > 1 && room < length(item) {
                    self.break_line();
                    lines -= 1;
                }
            }
            self.push(
                style.clone().on(without_end(item, self.room().saturating_sub(reserved(lines)))),
            );
        }
        self.push(style.clone().on(end));
    }

    fn place(&mut self, node: &'n Node, first: usize) {
        if node.place.is_empty() {
            return;
        }
        let is_same_file = self.file.is_some() && self.file == file_of(node);
        let is_gone = node.kind == NodeKind::Resource
            && (node.sign == '-' || node.weight == Weight::Unmanaged);
        self.file = file_of(node);
        let room = self.columns.saturating_sub(width(&node.place) + 2);
        let mut own =
            self.lines[first..].iter_mut().filter(|it| it.place.is_empty() && !it.is_of_text);
        if let Some(line) = own.find(|it| it.width() <= room) {
            line.place.clone_from(&node.place);
        } else if !(is_same_file || is_gone) || node.weight == Weight::Failure {
            self.add_place_lines(&node.place);
        }
    }

    fn add_place_lines(&mut self, place: &[Piece]) {
        let is_short = width(place) + 6 <= self.columns;
        for part in place.chunk_by(|a, _| is_short || a.text != ", ") {
            self.lines.push(Line {
                indent: 2,
                sign: ' ',
                is_of_text: false,
                pieces: Vec::new(),
                place: part.to_vec(),
            });
        }
    }

    fn last(&mut self) -> &mut Line {
        self.lines.last_mut().expect("each node starts a line")
    }

    fn room(&self) -> usize {
        self.columns.saturating_sub(self.lines.last().map_or(0, Line::width))
    }

    fn make_room(&mut self, needed: usize) {
        if needed > self.room() && !self.last().pieces.is_empty() {
            self.break_line();
        }
    }

    fn break_line(&mut self) {
        self.trim();
        self.lines.push(Line {
            indent: self.hanging_indent,
            sign: ' ',
            is_of_text: false,
            pieces: Vec::new(),
            place: Vec::new(),
        });
    }

    fn trim(&mut self) {
        let pieces = &mut self.last().pieces;
        if let Some(last) = pieces.last_mut() {
            last.text.truncate(last.text.trim_end_matches(' ').len());
        }
        pieces.retain(|it| !it.text.is_empty());
    }

    fn push(&mut self, piece: Piece) {
        let pieces = &mut self.last().pieces;
        match pieces.last_mut() {
            Some(last) if last.style == piece.style => last.text += &piece.text,
            _ if piece.text.is_empty() => {}
            _ => pieces.push(piece),
        }
    }

    fn extend(&mut self, pieces: Vec<Piece>) {
        for piece in pieces {
            self.push(piece);
        }
    }
}

/// Estimates the lines of a node without its children.
pub(super) fn height(node: &Node) -> usize {
    const USUAL_ROOM: usize = 90;
    if node.kind == NodeKind::Text {
        return 1;
    }
    let most = match node.detail {
        Detail::List { lines: 1, .. } => 2,
        _ => 3,
    };
    (length(&node.name) + natural_width(node) + width(&node.place))
        .div_ceil(USUAL_ROOM)
        .clamp(1, most)
}

/// Returns the attribute that may share the line of its resource.
fn only_attribute(node: &Node) -> Option<&Node> {
    let (first, others) = node.children.split_first()?;
    let is_plain = first.kind == NodeKind::Attribute
        && !first.name.is_empty()
        && first.children.is_empty()
        && first.place.is_empty();
    let is_alone = natural_width(node) == 0 && others.iter().all(|it| it.kind == NodeKind::Aside);
    (node.kind == NodeKind::Resource && is_plain && is_alone).then_some(first)
}

/// The columns that a node needs after its name, if nothing is shortened.
fn natural_width(node: &Node) -> usize {
    let of_detail = match &node.detail {
        Detail::Words(text) | Detail::Row { text, .. } => length(text),
        Detail::Pair([old, new]) => length(old) + length(ARROW) + length(new),
        Detail::List { start, items, end, .. } => {
            length(start) + length(&items.join(", ")) + length(end)
        }
    };
    let gap = if of_detail > 0 && !node.remark.is_empty() { 2 } else { 0 };
    of_detail + gap + length(&node.remark)
}

/// Whether two lines share enough for a highlight to help.
fn is_similar(text: &str, other: &str) -> bool {
    let shared = shared_length(text, other);
    shared >= MIN_ROOM || 4 * shared >= length(text.trim()).min(length(other.trim()))
}
