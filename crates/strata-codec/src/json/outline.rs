//! Checks JSON and locates the members of its objects, without building a value or interning a key.
//!
//! The members are listed in source order, each before those inside it. For
//! `{"os": {"name": "Debian"}, "disks": [{"size": 1}]}` and two levels, they are `os`, `name` and `disks`.
//! `size` is checked but not listed, because it is inside an array.
//!
//! The grammar is that of [`Mode::Strict`](super::Mode::Strict). An error is only an offset: to explain
//! it, [read](super::read) the text. `serde_json` can skip values too, but it gives no offsets.

use std::ops::Range;

use crate::Limits;

/// The offset after what was checked, or that of the first byte that does not fit.
type Checked = Result<usize, usize>;

/// The locations in one JSON value.
#[derive(Debug)]
pub struct Outline {
    members: Vec<Located>,
    end: usize,
}

#[derive(Debug, Default)]
struct Located {
    name: Range<usize>,
    value: Range<usize>,
    /// How many of the following members are inside this one.
    descendants: usize,
}

/// A member of an object.
#[derive(Clone, Debug)]
pub struct Member<'o> {
    /// The name as it is written, without its quotes.
    pub name: Range<usize>,
    /// The value.
    pub value: Range<usize>,
    /// The members of the value, if it is an object within the listed levels.
    pub members: Members<'o>,
}

/// The members of one object, duplicates included.
#[derive(Clone, Debug)]
pub struct Members<'o>(&'o [Located]);

impl Outline {
    /// Checks the value at the start of `bytes`, and lists the members of its first `levels` of objects.
    ///
    /// It ignores what follows the value, and does not check that strings are UTF-8. The error is the
    /// offset of the first byte that does not fit, or the length if the value is cut off.
    pub fn of(bytes: &[u8], levels: u32) -> Result<Self, usize> {
        // Growing the list would copy it several times. `bytes` may go on far beyond the value.
        let expected = (bytes.len() / 16).min(4096);
        let mut scanner = Scanner { bytes, members: Vec::with_capacity(expected) };
        let end = scanner.value(skip_space(bytes, 0), 0, levels)?;
        Ok(Self { members: scanner.members, end })
    }

    /// The offset after the value.
    pub fn end(&self) -> usize {
        self.end
    }

    /// The members of the value, if it is an object.
    pub fn members(&self) -> Members<'_> {
        Members(&self.members)
    }
}

impl<'o> Iterator for Members<'o> {
    type Item = Member<'o>;

    #[inline]
    fn next(&mut self) -> Option<Member<'o>> {
        let (first, rest) = self.0.split_first()?;
        let (inside, later) = rest.split_at(first.descendants);
        self.0 = later;
        Some(Member {
            name: first.name.clone(),
            value: first.value.clone(),
            members: Members(inside),
        })
    }
}

/// Returns the first offset from `at` on that is not JSON's whitespace.
#[inline]
pub fn skip_space(bytes: &[u8], mut at: usize) -> usize {
    while let Some(b' ' | b'\n' | b'\r' | b'\t') = bytes.get(at) {
        at += 1;
    }
    at
}

struct Scanner<'b> {
    bytes: &'b [u8],
    members: Vec<Located>,
}

impl Scanner<'_> {
    /// `depth` counts the collections around the value, and `levels` those that are still to be listed.
    #[expect(clippy::inline_always, reason = "the call costs more than the usual case")]
    #[inline(always)]
    fn value(&mut self, at: usize, depth: u32, levels: u32) -> Checked {
        // Most values are strings, which then need no call.
        if self.bytes.get(at) == Some(&b'"') {
            string(self.bytes, at)
        } else {
            self.other_value(at, depth, levels)
        }
    }

    #[inline(never)]
    fn other_value(&mut self, at: usize, depth: u32, levels: u32) -> Checked {
        match self.bytes.get(at) {
            Some(b'{' | b'[') if depth >= Limits::DEPTH => Err(at),
            Some(b'{') => self.object(at, depth + 1, levels),
            Some(b'[') => self.array(at, depth + 1),
            Some(b't') => keyword(self.bytes, at, b"true"),
            Some(b'f') => keyword(self.bytes, at, b"false"),
            Some(b'n') => keyword(self.bytes, at, b"null"),
            _ => number(self.bytes, at),
        }
    }

    #[inline(never)]
    fn object(&mut self, open: usize, depth: u32, levels: u32) -> Checked {
        let bytes = self.bytes;
        let mut at = skip_space(bytes, open + 1);
        if bytes.get(at) == Some(&b'}') {
            return Ok(at + 1);
        }
        loop {
            if bytes.get(at) != Some(&b'"') {
                return Err(at);
            }
            let after_name = string(bytes, at)?;
            let colon = skip_space(bytes, after_name);
            if bytes.get(colon) != Some(&b':') {
                return Err(colon);
            }
            let start = skip_space(bytes, colon + 1);
            let end = if levels == 0 {
                self.value(start, depth, 0)?
            } else {
                // The member comes before those inside it, but its end is known only after them.
                let index = self.members.len();
                self.members.push(Located::default());
                let end = self.value(start, depth, levels - 1)?;
                let descendants = self.members.len() - index - 1;
                self.members[index] =
                    Located { name: at + 1..after_name - 1, value: start..end, descendants };
                end
            };
            at = skip_space(bytes, end);
            match bytes.get(at) {
                Some(b',') => at = skip_space(bytes, at + 1),
                Some(b'}') => return Ok(at + 1),
                _ => return Err(at),
            }
        }
    }

    #[inline(never)]
    fn array(&mut self, open: usize, depth: u32) -> Checked {
        let bytes = self.bytes;
        let mut at = skip_space(bytes, open + 1);
        if bytes.get(at) == Some(&b']') {
            return Ok(at + 1);
        }
        loop {
            at = skip_space(bytes, self.value(at, depth, 0)?);
            match bytes.get(at) {
                Some(b',') => at = skip_space(bytes, at + 1),
                Some(b']') => return Ok(at + 1),
                _ => return Err(at),
            }
        }
    }
}

#[inline]
fn string(bytes: &[u8], quote: usize) -> Checked {
    let mut at = quote + 1;
    loop {
        at = skip_plain_text(bytes, at);
        match bytes.get(at) {
            Some(b'"') => return Ok(at + 1),
            Some(b'\\') => at = escape(bytes, at)?,
            _ => return Err(at),
        }
    }
}

/// Returns the offset of the next quote, backslash or control character, or else the length.
///
/// Most strings are too short for `memchr` to pay off, so this tests eight bytes in one integer.
/// Subtracting `n` from a byte below `n` sets its high bit, which the byte itself lacks. A byte equals
/// `"` if it is below 1 after an exclusive or with `"`. A borrow can flag later bytes by mistake, but
/// only the first flag is used.
#[inline]
fn skip_plain_text(bytes: &[u8], mut at: usize) -> usize {
    let each = |byte: u8| u64::from_le_bytes([byte; 8]);
    let below = |word: u64, limit: u8| word.wrapping_sub(each(limit)) & !word & each(0x80);
    while let Some(eight) = bytes.get(at..).and_then(<[u8]>::first_chunk) {
        let word = u64::from_le_bytes(*eight);
        let flags = below(word ^ each(b'"'), 1) | below(word ^ each(b'\\'), 1) | below(word, b' ');
        if flags != 0 {
            return at + flags.trailing_zeros() as usize / 8;
        }
        at += 8;
    }
    while bytes.get(at).is_some_and(|byte| !matches!(byte, b'"' | b'\\' | ..b' ')) {
        at += 1;
    }
    at
}

#[cold]
fn escape(bytes: &[u8], backslash: usize) -> Checked {
    const LENGTH: usize = r"\uXXXX".len();
    if let Some(b'"' | b'\\' | b'/' | b'b' | b'f' | b'n' | b'r' | b't') = bytes.get(backslash + 1) {
        return Ok(backslash + 2);
    }
    let next = backslash + LENGTH;
    // A high surrogate needs a low one after it.
    match code_unit(bytes, backslash)? {
        0xD800..0xDC00 if matches!(code_unit(bytes, next)?, 0xDC00..0xE000) => Ok(next + LENGTH),
        0xD800..0xE000 => Err(backslash),
        _ => Ok(next),
    }
}

/// Reads `\uXXXX`.
fn code_unit(bytes: &[u8], backslash: usize) -> Result<u32, usize> {
    let first_digit = keyword(bytes, backslash, br"\u")?;
    let mut unit = 0;
    for at in first_digit..first_digit + 4 {
        let digit = bytes.get(at).and_then(|byte| char::from(*byte).to_digit(16));
        unit = unit * 16 + digit.ok_or(at)?;
    }
    Ok(unit)
}

fn keyword(bytes: &[u8], start: usize, word: &[u8]) -> Checked {
    for (at, expected) in (start..).zip(word) {
        if bytes.get(at) != Some(expected) {
            return Err(at);
        }
    }
    Ok(start + word.len())
}

fn number(bytes: &[u8], mut at: usize) -> Checked {
    if bytes.get(at) == Some(&b'-') {
        at += 1;
    }
    at = if bytes.get(at) == Some(&b'0') { at + 1 } else { digits(bytes, at)? };
    if bytes.get(at) == Some(&b'.') {
        at = digits(bytes, at + 1)?;
    }
    if let Some(b'e' | b'E') = bytes.get(at) {
        let has_sign = matches!(bytes.get(at + 1), Some(b'+' | b'-'));
        at = digits(bytes, at + 1 + usize::from(has_sign))?;
    }
    Ok(at)
}

/// Skips one or more digits.
fn digits(bytes: &[u8], start: usize) -> Checked {
    let mut at = start;
    while bytes.get(at).is_some_and(u8::is_ascii_digit) {
        at += 1;
    }
    if at == start { Err(at) } else { Ok(at) }
}
