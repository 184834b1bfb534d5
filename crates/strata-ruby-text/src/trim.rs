//! The bytes that `strip`, `chomp` and `chop` keep.

use std::ops::Range;

/// The whitespace of `split` and `\s`.
pub const fn is_space(byte: u8) -> bool {
    matches!(byte, b'\t'..=b'\r' | b' ')
}

/// Whether `strip` removes a byte.
pub const fn is_blank(byte: u8) -> bool {
    byte == 0 || is_space(byte)
}

/// `String#lstrip`
pub fn lstrip(text: &[u8]) -> Range<usize> {
    text.iter().take_while(|it| is_blank(**it)).count()..text.len()
}

/// `String#rstrip`
pub fn rstrip(text: &[u8]) -> Range<usize> {
    0..text.iter().rposition(|it| !is_blank(*it)).map_or(0, |last| last + 1)
}

/// `String#strip`
pub fn strip(text: &[u8]) -> Range<usize> {
    lstrip(&text[rstrip(text)])
}

/// `String#chomp` without an argument.
pub fn chomp(text: &[u8]) -> Range<usize> {
    let ([kept @ .., b'\r', b'\n'] | [kept @ .., b'\r' | b'\n'] | kept) = text;
    0..kept.len()
}

/// `String#chop`
pub fn chop(text: &str) -> Range<usize> {
    0..text.strip_suffix("\r\n").or_else(|| text.strip_suffix(|_| true)).map_or(0, str::len)
}
