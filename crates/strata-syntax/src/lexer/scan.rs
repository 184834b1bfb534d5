//! Finds the end of a short run of bytes, 16 at a time.
//!
//! Names and strings are too short for `memchr`, and a byte loop mispredicts its exit once per token.

/// A set of bytes, as inclusive ranges.
pub(super) type Class = &'static [(u8, u8)];

pub(super) const BLANKS: Class = &[(b' ', b' '), (b'\t', b'\t')];
pub(super) const DIGITS: Class = &[(b'0', b'9')];
/// The ASCII characters that can continue an identifier.
pub(super) const WORD: Class =
    &[(b'a', b'z'), (b'A', b'Z'), (b'0', b'9'), (b'_', b'_'), (b'-', b'-')];
pub(super) const ENDS_PLAIN_TEXT: Class = &[(b'$', b'%'), (b'\n', b'\n'), (b'\r', b'\r')];
pub(super) const ENDS_QUOTED_TEXT: Class =
    &[(b'$', b'%'), (b'\n', b'\n'), (b'\r', b'\r'), (b'"', b'"'), (b'\\', b'\\')];

/// Returns the first offset from `at` on whose byte is in `class`, or the length.
#[inline(always)]
pub(super) fn find(bytes: &[u8], at: usize, class: Class) -> usize {
    scan(bytes, at, class, true)
}

/// Returns the first offset from `at` on whose byte is not in `class`, or the length.
#[inline(always)]
pub(super) fn skip(bytes: &[u8], at: usize, class: Class) -> usize {
    scan(bytes, at, class, false)
}

#[inline(always)]
fn scan(bytes: &[u8], mut at: usize, class: Class, is_member: bool) -> usize {
    while let Some(chunk) = bytes.get(at..).and_then(<[u8]>::first_chunk) {
        if let Some(found) = position(chunk, class, is_member) {
            return at + found;
        }
        at += chunk.len();
    }
    scan_tail(bytes, at, class, is_member)
}

#[cold]
fn scan_tail(bytes: &[u8], at: usize, class: Class, is_member: bool) -> usize {
    (at..bytes.len()).find(|at| contains(class, bytes[*at]) == is_member).unwrap_or(bytes.len())
}

#[inline(always)]
fn contains(class: Class, byte: u8) -> bool {
    class.iter().fold(false, |found, (low, high)| found | (byte.wrapping_sub(*low) <= high - low))
}

#[cfg(all(target_arch = "x86_64", target_feature = "sse2"))]
#[inline(always)]
fn position(chunk: &[u8; 16], class: Class, is_member: bool) -> Option<usize> {
    use safe_arch::{cmp_eq_mask_i8_m128i, min_u8_m128i, move_mask_i8_m128i, sub_i8_m128i};

    let (chunk, splat) = (safe_arch::m128i::from(*chunk), |byte| [byte; 16].into());
    let members = class.iter().fold(splat(0), |found, (low, high)| {
        let offsets = sub_i8_m128i(chunk, splat(*low));
        found | cmp_eq_mask_i8_m128i(min_u8_m128i(offsets, splat(high - low)), offsets)
    });
    let mask = move_mask_i8_m128i(members) ^ if is_member { 0 } else { 0xffff };
    (mask != 0).then_some(mask.trailing_zeros() as usize)
}

#[cfg(not(all(target_arch = "x86_64", target_feature = "sse2")))]
use portable_position as position;

/// The compiler turns this into vector comparisons too, but takes longer to extract the position.
#[cfg(any(test, not(all(target_arch = "x86_64", target_feature = "sse2"))))]
#[inline(always)]
fn portable_position(chunk: &[u8; 16], class: Class, is_member: bool) -> Option<usize> {
    let mask = chunk.map(|byte| if contains(class, byte) == is_member { 0xff } else { 0 });
    Some(u128::from_le_bytes(mask).trailing_zeros() as usize / 8).filter(|at| *at < 16)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn vectors_agree_with_a_byte_loop() {
        for class in [BLANKS, DIGITS, WORD, ENDS_PLAIN_TEXT, ENDS_QUOTED_TEXT] {
            for (byte, is_member) in (0..=255).flat_map(|byte| [(byte, false), (byte, true)]) {
                let mut chunk = [if is_member { 0 } else { class[0].0 }; 16];
                chunk[usize::from(byte) % 16] = byte;
                let expected = Some(scan_tail(&chunk, 0, class, is_member)).filter(|at| *at < 16);
                assert_eq!(position(&chunk, class, is_member), expected);
                assert_eq!(portable_position(&chunk, class, is_member), expected);
            }
        }
    }
}
