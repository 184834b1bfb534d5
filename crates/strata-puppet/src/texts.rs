//! The pieces that strings were joined from.
//!
//! `"user=${user}\npassword=${password}\n"` is marked [`SECRET`] as a whole, so code that does not know this table
//! hides all of it. The table says that only the bytes of the password are secret, and where each piece comes from.
//!
//! A string keeps its address while code passes it on, so that is the key. Any function that changes the text makes
//! a new string, which has no entry.

use std::ops::Range;

use arcstr::ArcStr;
use hashbrown::HashMap;
use memchr::memmem::Finder;
use strata_value::{Kind, Marks, Origin, Value};

use crate::catalog::forms;
use crate::value::text::Text;
use crate::value::{content, marks_in};
use crate::{SECRET, opaque};

/// Bounds the memory of one host's table, counted in pieces and origins. Later strings are one piece each.
const MAX_SIZE: usize = 1 << 20;

/// A part of a string.
#[derive(Clone)]
pub(crate) struct Piece {
    /// Its bytes. Those of an opaque piece are its reason and identity.
    pub range: Range<usize>,
    pub is_secret: bool,
    /// Its place in a template, its inputs, and those of the conditions and loops around it.
    /// Without any, the origin of the whole string holds.
    pub origins: Vec<Origin>,
}

impl Piece {
    const fn plain(range: Range<usize>) -> Self {
        Self { range, is_secret: false, origins: Vec::new() }
    }
}

#[derive(Default)]
pub(crate) struct Texts {
    /// Each entry keeps its string alive, so that no other gets the address.
    by_address: HashMap<usize, (ArcStr, Vec<Piece>)>,
    explains: bool,
    size: usize,
}

impl Texts {
    pub(crate) fn new(explains: bool) -> Self {
        Self { by_address: HashMap::new(), explains, size: 0 }
    }

    /// Whether a string with these marks needs its pieces. If not, nobody has to list them.
    #[inline]
    pub(crate) fn wants(&self, marks: Marks) -> bool {
        (self.explains || marks.contains(SECRET)) && self.size < MAX_SIZE
    }

    /// Notes the pieces of a string, in their order. If one is secret, the string must be marked [`SECRET`].
    ///
    /// The string must be newly allocated: one that shares its bytes with another value would share its entry.
    pub(crate) fn record(&mut self, string: &Value, pieces: Vec<Piece>) {
        let Kind::String(text) = content(string) else { return };
        if self.wants(string.marks()) && !text.is_empty() && covers(&pieces, text) {
            self.size += pieces.iter().map(|it| 1 + it.origins.len()).sum::<usize>();
            self.by_address.insert(text.as_ptr().addr(), (text.clone(), pieces));
        }
    }

    /// Returns pieces that cover a string. With `None`, it is one piece with the marks and the origin of the value.
    pub(crate) fn pieces(&self, string: &Value) -> Option<&[Piece]> {
        let Kind::String(text) = content(string) else { return None };
        let (_, pieces) = self.by_address.get(&text.as_ptr().addr())?;
        let is_secret_as_a_whole = string.marks().contains(Marks::SENSITIVE)
            || string.marks().contains(SECRET) && !pieces.iter().any(|it| it.is_secret);
        (!is_secret_as_a_whole).then_some(pieces)
    }

    /// Notes that a value has been appended to a text from `start` on. `around` are the origins of that place.
    #[inline]
    pub(crate) fn note(&mut self, text: &mut Text, start: usize, value: &Value, around: &[Origin]) {
        // The origin of a whole string explains a single line well enough.
        let is_explained =
            self.explains && (!around.is_empty() || text.text[start..].contains('\n'));
        if is_explained || marks_in(value).contains(SECRET) {
            self.list(text, start, value, around);
        }
    }

    fn list(&mut self, text: &mut Text, start: usize, value: &Value, around: &[Origin]) {
        if self.size >= MAX_SIZE {
            return;
        }
        fill_up(&mut text.pieces, start);
        let whole = [Piece {
            is_secret: marks_in(value).contains(SECRET),
            ..Piece::plain(0..text.text.len() - start)
        }];
        let mut size = 0;
        for piece in self.pieces(value).unwrap_or(&whole) {
            let mut origins = piece.origins.clone();
            if self.explains {
                if origins.is_empty() {
                    origins.push(value.origin());
                }
                origins.extend(around);
            }
            size += 1 + origins.len();
            let range = start + piece.range.start..start + piece.range.end;
            text.pieces.push(Piece { range, is_secret: piece.is_secret, origins });
        }
        self.size += size;
    }

    /// Appends a value to a text, with its pieces.
    pub(crate) fn push(&mut self, text: &mut Text, value: &Value) {
        let start = text.text.len();
        text.push(value);
        self.note(text, start, value, &[]);
    }

    /// Empties a text into a string. Each secret in it must have been [noted](Self::note).
    #[inline]
    pub(crate) fn finish(&mut self, text: &mut Text) -> Value {
        let length = text.text.len();
        let string = text.take_value();
        if !text.pieces.is_empty() {
            fill_up(&mut text.pieces, length);
            self.record(&string, std::mem::take(&mut text.pieces));
        }
        string
    }

    /// Returns a copy of a string in which each of some texts is a secret piece, if it shows any.
    pub(crate) fn with_hidden(&mut self, string: &Value, secrets: &[Finder<'_>]) -> Option<Value> {
        let Kind::String(text) = content(string) else { return None };
        secrets.iter().find_map(|secret| secret.find(text.as_bytes()))?;
        let mut is_hidden = vec![false; text.len()];
        for secret in secrets {
            for at in secret.find_iter(text.as_bytes()) {
                is_hidden[at..at + secret.needle().len()].fill(true);
            }
        }
        for part in opaque::parts(text) {
            is_hidden[part].fill(false);
        }
        let whole = [Piece::plain(0..text.len())];
        let earlier = match self.pieces(string) {
            Some(pieces) => pieces,
            None if forms::has_secret(string) => return None,
            None => &whole,
        };
        let mut pieces = Vec::new();
        for piece in earlier {
            let mut end = piece.range.start;
            for run in is_hidden[piece.range.clone()].chunk_by(bool::eq) {
                let range = end..end + run.len();
                end = range.end;
                pieces.push(Piece { range, is_secret: piece.is_secret || run[0], ..piece.clone() });
            }
        }
        let copy = Value::string(text.as_str()).marked(string.marks() | SECRET).at(string.origin());
        self.record(&copy, pieces);
        is_hidden.contains(&true).then_some(copy)
    }

    /// Makes each string in a value one piece, because all of the value is a secret.
    pub(crate) fn forget(&mut self, value: &Value) {
        match content(value) {
            Kind::String(text) => drop(self.by_address.remove(&text.as_ptr().addr())),
            Kind::List(list) => list.iter().for_each(|it| self.forget(it)),
            Kind::Map(map) => map.iter().for_each(|it| self.forget(&it.value)),
            _ => {}
        }
    }
}

/// Makes the pieces reach up to `end`.
fn fill_up(pieces: &mut Vec<Piece>, end: usize) {
    let start = pieces.last().map_or(0, |it| it.range.end);
    if start < end {
        pieces.push(Piece::plain(start..end));
    }
}

/// Ruby can join a character from single bytes. Such pieces cannot be shown apart.
fn covers(pieces: &[Piece], text: &str) -> bool {
    let mut end = 0;
    for piece in pieces {
        if piece.range.start != end || text.get(piece.range.clone()).is_none() {
            return false;
        }
        end = piece.range.end;
    }
    end == text.len()
}
