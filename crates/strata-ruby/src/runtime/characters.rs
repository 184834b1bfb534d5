//! The characters of a string. In binary strings and in invalid UTF-8, a stray byte counts as one.

use std::ops::Range;

use crate::{Encoding, Text};

impl Text {
    /// Whether each character has one byte.
    pub(crate) fn is_narrow(&self) -> bool {
        self.is_ascii() || self.encoding() == Encoding::Binary
    }

    /// Whether it is invalid UTF-8.
    pub(crate) fn is_broken(&self) -> bool {
        self.valid().is_none() && self.encoding() == Encoding::Utf8
    }

    /// Lists the bytes of each character.
    pub(crate) fn characters(&self) -> impl Iterator<Item = Range<usize>> {
        let mut end = 0;
        std::iter::from_fn(move || {
            let start = end;
            let window = &self.bytes()[start..self.size().min(start + 4)];
            let first = window.utf8_chunks().next()?.valid().chars().next();
            end += if self.is_narrow() { 1 } else { first.map_or(1, char::len_utf8) };
            Some(start..end)
        })
    }

    /// Counts the characters before a byte.
    pub(crate) fn index_of(&self, offset: usize) -> usize {
        match self.valid() {
            _ if self.is_narrow() => offset,
            Some(text) => text[..offset].chars().count(),
            None => self.characters().take_while(|it| it.start < offset).count(),
        }
    }

    /// Returns the first byte of a character, or the end.
    pub(crate) fn offset_of(&self, index: usize) -> usize {
        match self.valid() {
            _ if self.is_narrow() => index.min(self.size()),
            Some(text) => {
                let mut rest = text.chars();
                let width = rest.nth(index).map_or(0, char::len_utf8);
                text.len() - rest.as_str().len() - width
            }
            None => self.characters().nth(index).map_or(self.size(), |it| it.start),
        }
    }

    /// The number of characters.
    pub(crate) fn length(&self) -> usize {
        self.index_of(self.size())
    }

    /// The steps that a few conversions between characters and bytes take.
    pub(crate) fn price_of_counting(&self) -> usize {
        match self.valid() {
            _ if self.is_narrow() => 0,
            Some(text) => text.len() / 256,
            None => self.size() / 4,
        }
    }
}
