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
use strata_value::{Kind, Marks, Origin, Value};

use crate::SECRET;
use crate::value::content;

/// Bounds the memory of one host's table, counted in pieces and origins. Later strings are one piece each.
const MAX_SIZE: usize = 1 << 20;

/// A part of a string.
#[derive(Clone)]
pub(crate) struct Piece {
    /// Its bytes. Those of an opaque piece are its reason and identity.
    pub range: Range<usize>,
    pub is_secret: bool,
    /// Its place in a template, its inputs, and those of the conditions and loops around it.
    pub origins: Vec<Origin>,
}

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
