//! Finds where two texts differ, and shortens them around that place.
//!
//! `registry.example.com/shop/worker:1.8` and `registry.example.com/shop/worker:1.9` differ in their last word. In 19
//! columns, the first becomes `regist…p/worker:1.8`, and `8` is highlighted.

use similar::{Algorithm, DiffTag, capture_diff_slices};
use strata_files::OldAndNew;

use super::length;

/// The most characters by which a difference grows at each end, so that it covers whole words.
const MAX_WORD: usize = 12;

/// The most words of a difference that are searched for further shared parts. That search takes quadratic time.
const MAX_WORDS: usize = 2000;

/// A text in three parts, according to what it shares with another text.
pub(super) struct SplitText {
    pub shared_start: String,
    /// The part that the other text does not have.
    pub difference: String,
    pub shared_end: String,
}

/// Shortens two texts to `room` columns each, so that the place where they differ stays visible.
pub fn shortened_pair(texts: OldAndNew<&str>, room: usize) -> OldAndNew<String> {
    split_both(texts, room).map(|text| text.shared_start + &text.difference + &text.shared_end)
}

/// Splits two texts at their difference, and shortens each to `room` columns.
pub(super) fn split_both(
    OldAndNew { old, new }: OldAndNew<&str>,
    room: usize,
) -> OldAndNew<SplitText> {
    OldAndNew { old: SplitText::new(old, new, room), new: SplitText::new(new, old, room) }
}

impl SplitText {
    /// Splits `text` where it differs from `other`, and shortens the parts to at most `room` columns in all.
    pub(super) fn new(text: &str, other: &str, room: usize) -> Self {
        let own_chars: Vec<_> = text.chars().collect();
        let other_chars: Vec<_> = other.chars().collect();
        let start_length = count_shared(own_chars.iter(), other_chars.iter());
        let (shared_start, own_rest) = own_chars.split_at(start_length);
        let other_rest = &other_chars[start_length..];
        let end_length = count_shared(own_rest.iter().rev(), other_rest.iter().rev());
        let (difference, shared_end) = own_rest.split_at(own_rest.len() - end_length);

        // Both texts must show the same start, so the longer difference decides how the room is divided.
        let longer_difference = own_rest.len().max(other_rest.len()) - end_length;
        // The difference comes first, but it leaves up to a third of the room to the shared parts.
        let reserved = (start_length + end_length).min(room / 3);
        let difference_room = longer_difference.min(room - reserved);
        let shared_room = room - difference_room;
        // The end gets a quarter of the rest, or more if the start does not need it.
        let end_room =
            end_length.min((shared_room / 4).max(shared_room.saturating_sub(start_length)));
        let start_room = shared_room - end_room;
        let unused_room = difference_room.saturating_sub(difference.len());
        let other_difference = &other_rest[..other_rest.len() - end_length];

        Self {
            shared_start: without_middle(&String::from_iter(shared_start), start_room),
            difference: without_shared_parts(
                &String::from_iter(difference),
                &String::from_iter(other_difference),
                difference_room,
            ),
            shared_end: without_end(&String::from_iter(shared_end), end_room + unused_room),
        }
    }
}

/// Shortens a text to `room` columns by cutting the parts that `other` has too, the longest first.
///
/// A text may differ in several places. Cutting its middle would hide all but the first and the last.
fn without_shared_parts(text: &str, other: &str, room: usize) -> String {
    if length(text) <= room {
        return text.to_owned();
    }
    let own_words = words(text);
    let other_words = words(other);
    if own_words.len().max(other_words.len()) > MAX_WORDS {
        return without_middle(text, room);
    }
    let mut parts = Vec::new();
    for operation in capture_diff_slices(Algorithm::Myers, &own_words, &other_words) {
        parts.push((operation.tag(), own_words[operation.old_range()].concat()));
    }
    for shared_room in (1..room).rev() {
        let mut shortened = String::new();
        for (tag, part) in &parts {
            let part_room = if *tag == DiffTag::Equal { shared_room } else { usize::MAX };
            shortened.push_str(&without_middle(part, part_room));
        }
        if length(&shortened) <= room {
            return shortened;
        }
    }
    // The changed words alone need more room.
    without_middle(text, room)
}

/// Splits a text into its words, and the single characters between them.
fn words(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let word_end = rest.find(|character| !is_in_word(Some(character))).unwrap_or(rest.len());
        let (word, after) = rest.split_at(word_end.max(first.len_utf8()));
        words.push(word);
        rest = after;
    }
    words
}

/// Counts the characters that two texts have in common at their start and at their end.
///
/// Spaces around the shared start do not count, since unrelated lines often have the same indentation.
pub(super) fn shared_length(text: &str, other: &str) -> usize {
    let ample_room = length(text) + length(other);
    let split = SplitText::new(text, other, ample_room);
    length(split.shared_start.trim()) + length(&split.shared_end)
}

/// Counts the equal characters at the start of two sequences, up to the start of the word that differs.
fn count_shared<'c>(
    mut own: impl Iterator<Item = &'c char>,
    mut other: impl Iterator<Item = &'c char>,
) -> usize {
    let mut equal = 0;
    let mut equal_in_word = 0;
    let word_goes_on = loop {
        let own_next = own.next().copied();
        let other_next = other.next().copied();
        if own_next.is_none() || own_next != other_next {
            break is_in_word(own_next) || is_in_word(other_next);
        }
        equal += 1;
        equal_in_word = if is_in_word(own_next) { equal_in_word + 1 } else { 0 };
    };
    if word_goes_on && equal_in_word <= MAX_WORD { equal - equal_in_word } else { equal }
}

/// Whether a character is part of a word. `None` stands for the end of the text.
fn is_in_word(character: Option<char>) -> bool {
    character.is_some_and(char::is_alphanumeric)
}

/// Shortens a text to `room` columns by replacing its middle with `…`.
///
/// It keeps both ends, and more of the last. The first words name a setting, and the last ones a file.
pub(super) fn without_middle(text: &str, room: usize) -> String {
    let total = length(text);
    if total <= room {
        return text.to_owned();
    }
    let kept = room.saturating_sub(1);
    let kept_at_start = kept * 2 / 5;
    let kept_at_end = kept - kept_at_start;
    let start = text.chars().take(kept_at_start);
    let end = text.chars().skip(total - kept_at_end);
    start.chain(['…']).chain(end).collect()
}

/// Shortens a text to `room` columns by replacing its end with `…`.
pub(super) fn without_end(text: &str, room: usize) -> String {
    if length(text) <= room {
        text.to_owned()
    } else {
        text.chars().take(room.saturating_sub(1)).chain(['…']).collect()
    }
}
