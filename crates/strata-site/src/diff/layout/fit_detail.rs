//! Writes the *detail* of a node, which follows its name: prose, two values, a list, or a line of a file.
//!
//! Each kind has its own way to fit. Prose wraps, values are shortened around their difference, and a list counts
//! the items that have no room.

use strata_files::OldAndNew;

use super::line_writer::{LineWriter, MIN_ROOM};
use super::node::{Detail, ItemList, Node, NodeKind};
use super::shorten::{SplitText, shared_length, split_both, without_end, without_middle};
use super::sign::Sign;
use super::{Style, length};
use crate::diff::gaps::and_more;

const ARROW: &str = " → ";

const ITEM_SEPARATOR: &str = ", ";

/// The text between a detail and its remark.
const REMARK_GAP: &str = "  ";

impl LineWriter {
    /// Writes the detail of a node, and then its remark.
    pub(super) fn write_detail(&mut self, node: &Node) {
        let style = if node.kind == NodeKind::Aside {
            Style::Faint
        } else if node.weight.is_alarming() && node.sign != Sign::Changed {
            Style::Alarm
        } else {
            Style::Plain
        };
        match &node.detail {
            Detail::Words(text) => self.write_words(text, &style),
            Detail::Pair(values) => {
                let new_style = if style == Style::Alarm { Style::Alarm } else { Style::Gained };
                self.write_pair(values.as_ref().map(String::as_str), new_style);
            }
            Detail::List(list) => self.write_list(list, &style),
            Detail::Row { text, counterpart: Some(other) } if is_similar(text, other) => {
                let highlight =
                    if node.sign == Sign::Removed { Style::Lost } else { Style::Gained };
                self.push_split(SplitText::new(text, other, self.room()), highlight);
            }
            Detail::Row { text, .. } => self.push(style.on(without_end(text, self.room()))),
        }
        if !node.remark.is_empty() {
            if node.detail != Detail::NONE {
                self.push_plain(REMARK_GAP);
            }
            self.make_room(length(&node.remark));
            self.write_words(&node.remark, &Style::Plain);
        }
    }

    /// Writes prose, and wraps it between words.
    fn write_words(&mut self, text: &str, style: &Style) {
        self.make_room(length(text).min(MIN_ROOM));
        let mut rest = text;
        for word in text.split_inclusive(' ') {
            let word_width = length(word.trim_end());
            // A command stays on one line, so that it can be copied.
            self.make_room(word_width.max(leading_command_width(rest)));
            rest = &rest[word.len()..];

            // A word such as an address may be longer than a line, and then loses its middle. A command stays whole.
            let is_too_long = word_width > self.room() && !word.contains('`');
            let fitted = if is_too_long { &without_middle(word, self.room()) } else { word };
            self.push(style.clone().on(fitted));
        }
    }

    /// Writes `old → new`, and highlights where they differ. `new_style` is the highlight of the new value.
    fn write_pair(&mut self, values: OldAndNew<&str>, new_style: Style) {
        let full_width = pair_width(values);
        let unshortened = split_both(values, full_width);
        let difference_width =
            length(&unshortened.old.difference).max(length(&unshortened.new.difference));
        self.make_room(full_width.min(2 * difference_width + 3 * MIN_ROOM));

        let half_room = self.room().saturating_sub(length(ARROW)) / 2;
        let shorter_width = length(values.old).min(length(values.new));
        let longer_width = length(values.old).max(length(values.new));
        // Half a line must hold the difference with some context, and three fifths of each value.
        let half_is_enough =
            difference_width + MIN_ROOM <= half_room && 3 * longer_width <= 5 * half_room;

        let texts = if full_width <= self.room() {
            unshortened
        } else if half_is_enough {
            split_both(values, half_room)
        } else if shorter_width <= MIN_ROOM / 2 {
            // One value is very short, so the other gets the rest of the line.
            split_both(values, (2 * half_room).saturating_sub(shorter_width))
        } else {
            return self.write_pair_on_two_lines(values, new_style);
        };
        self.push_split(texts.old, Style::Lost);
        self.push_plain(ARROW);
        self.push_split(texts.new, new_style);
    }

    /// Gives each value a line, so that equal parts are above each other.
    fn write_pair_on_two_lines(&mut self, values: OldAndNew<&str>, new_style: Style) {
        // The old value is indented by the width of the arrow below it.
        const INDENT: &str = "  ";
        self.make_room(self.columns);
        let texts = split_both(values, self.room().saturating_sub(INDENT.len()));
        self.push_plain(INDENT);
        self.push_split(texts.old, Style::Lost);
        self.break_line();
        self.push_plain(ARROW.trim_start());
        self.push_split(texts.new, new_style);
    }

    /// Writes the items of a list until its lines are full, and counts the rest.
    fn write_list(&mut self, list: &ItemList, style: &Style) {
        self.make_room(list_width(list).min(3 * MIN_ROOM));
        self.write_words(&list.start, style);

        let mut lines_left = list.max_lines;
        for (index, item) in list.items.iter().enumerate() {
            if index > 0 {
                let reserved = ITEM_SEPARATOR.len() + width_after_item(list, index, lines_left);
                let room = self.room().saturating_sub(reserved);
                if lines_left == 1 && room < length(item).min(2 * MIN_ROOM) {
                    self.push(Style::Faint.on(and_more(list.items.len() - index)));
                    break;
                }
                self.push(style.clone().on(ITEM_SEPARATOR));
                if lines_left > 1 && room < length(item) {
                    self.break_line();
                    lines_left -= 1;
                }
            }
            let room = self.room().saturating_sub(width_after_item(list, index, lines_left));
            self.push(style.clone().on(without_end(item, room)));
        }
        self.push(style.clone().on(&list.end));
    }

    /// Appends a text, with `highlight` on the part that differs from the other side.
    fn push_split(&mut self, text: SplitText, highlight: Style) {
        self.push_plain(text.shared_start);
        self.push(highlight.on(text.difference));
        self.push_plain(text.shared_end);
    }
}

/// Counts the columns that a node needs after its name, if nothing is shortened.
pub(super) fn natural_width(node: &Node) -> usize {
    let detail_width = match &node.detail {
        Detail::Words(text) | Detail::Row { text, .. } => length(text),
        Detail::Pair(values) => pair_width(values.as_ref().map(String::as_str)),
        Detail::List(list) => list_width(list),
    };
    let gap = if detail_width > 0 && !node.remark.is_empty() { REMARK_GAP.len() } else { 0 };
    detail_width + gap + length(&node.remark)
}

fn pair_width(values: OldAndNew<&str>) -> usize {
    length(values.old) + length(ARROW) + length(values.new)
}

fn list_width(list: &ItemList) -> usize {
    let items: usize = list.items.iter().map(|item| length(item)).sum();
    let separators = list.items.len().saturating_sub(1) * ITEM_SEPARATOR.len();
    length(&list.start) + items + separators + length(&list.end)
}

/// Counts the columns to keep free after the item at `index`, for the text that may have to follow in its line.
fn width_after_item(list: &ItemList, index: usize, lines_left: usize) -> usize {
    let is_last_item = index + 1 == list.items.len();
    if is_last_item {
        length(&list.end)
    } else if lines_left > 1 {
        ",".len()
    } else {
        " and 100 more".len() + length(&list.end)
    }
}

/// Measures the command in backticks at the start of a text, with a punctuation mark after it. It is 0 without one.
fn leading_command_width(text: &str) -> usize {
    if let Some(after_backtick) = text.strip_prefix('`')
        && let Some(command_length) = after_backtick.find('`')
    {
        command_length + "``;".len()
    } else {
        0
    }
}

/// Whether two lines share enough for a highlight to help: a long stretch, or a quarter of the shorter line.
fn is_similar(text: &str, other: &str) -> bool {
    let shared = shared_length(text, other);
    shared >= MIN_ROOM || 4 * shared >= length(text.trim()).min(length(other.trim()))
}
