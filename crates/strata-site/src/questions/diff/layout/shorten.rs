//! Finds where two texts differ, and shortens them around that place.
//!
//! `registry.example.com/shop/worker:1.8` and `registry.example.com/shop/worker:1.9` differ in their last word. In 19
//! columns, the first becomes `regist…p/worker:1.8`, and `8` is highlighted.

use super::{Piece, Style, length};

/// A difference grows to whole words, but by no more than this on each side.
const MAX_WORD: usize = 12;

/// Shortens two texts to `room` columns each, so that the place where they differ stays visible.
pub fn shortened_pair([old, new]: [&str; 2], room: usize) -> [String; 2] {
    let shortened = |text, other| {
        beside(text, other, Style::Plain, room).into_iter().map(|it| it.text).collect()
    };
    [shortened(old, new), shortened(new, old)]
}

/// Returns `text` in at most `room` columns, with `style` on the part that `other` does not have.
pub(super) fn beside(text: &str, other: &str, style: Style, room: usize) -> Vec<Piece> {
    let own: Vec<_> = text.chars().collect();
    let others: Vec<_> = other.chars().collect();
    let start = shared(own.iter(), others.iter());
    let end = shared(own[start..].iter().rev(), others[start..].iter().rev());
    let [before, middle, after] =
        [&own[..start], &own[start..own.len() - end], &own[own.len() - end..]]
            .map(String::from_iter);

    // Both sides must have the same start, so the longer one decides.
    let longest = own.len().max(others.len()) - start - end;
    let for_middle = longest.min(room - (start + end).min(room / 3));
    let left = room - for_middle;
    let for_after = end.min((left / 4).max(left.saturating_sub(start)));
    let before = without_middle(&before, left - for_after);
    let for_after = for_after + for_middle.saturating_sub(length(&middle));
    vec![
        Style::Plain.on(before),
        style.on(without_middle(&middle, for_middle)),
        Style::Plain.on(without_end(&after, for_after)),
    ]
}

/// Counts the characters that two texts have in common at their start and at their end.
pub(super) fn shared_length(text: &str, other: &str) -> usize {
    let parts = beside(text, other, Style::Plain, length(text) + length(other));
    length(parts[0].text.trim()) + length(&parts[2].text)
}

/// Counts the equal characters, up to the start of the word that differs.
fn shared<'c>(
    one: impl Iterator<Item = &'c char>,
    mut other: impl Iterator<Item = &'c char>,
) -> usize {
    let mut equal = 0;
    let mut in_word = 0;
    let mut goes_on = None;
    for own in one {
        let next = other.next();
        if next != Some(own) {
            goes_on = Some(own.is_alphanumeric() || next.is_some_and(|it| it.is_alphanumeric()));
            break;
        }
        equal += 1;
        in_word = if own.is_alphanumeric() { in_word + 1 } else { 0 };
    }
    let is_in_word = goes_on.unwrap_or_else(|| other.next().is_some_and(|it| it.is_alphanumeric()));
    if is_in_word && in_word <= MAX_WORD { equal - in_word } else { equal }
}

/// Keeps both ends, and more of the last. The first words name a setting, and the last ones a file.
pub(super) fn without_middle(text: &str, room: usize) -> String {
    let total = length(text);
    if total <= room {
        return text.to_owned();
    }
    let kept = room.saturating_sub(1);
    let start = kept * 2 / 5;
    text.chars().take(start).chain(['…']).chain(text.chars().skip(total - (kept - start))).collect()
}

pub(super) fn without_end(text: &str, room: usize) -> String {
    if length(text) <= room {
        text.to_owned()
    } else {
        text.chars().take(room.saturating_sub(1)).chain(['…']).collect()
    }
}
