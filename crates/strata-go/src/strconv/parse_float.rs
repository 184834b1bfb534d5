//! `strconv.ParseFloat`.

use std::borrow::Cow;

/// Parses a float (`strconv.ParseFloat(text, 64)`). Returns `None` if it is malformed or overflows.
///
/// Accepts decimal and hexadecimal (`0x1.8p3`) notation with underscores between digits, and `inf`,
/// `infinity` and `nan` in any case.
pub fn parse_float(text: &str) -> Option<f64> {
    let unsigned = text.trim_prefix(['+', '-']);
    let magnitude = match unsigned.as_bytes() {
        [b'0', b'x' | b'X', ..] => {
            // An underscore may also follow the prefix.
            let is_digit = |byte: u8| byte.is_ascii_hexdigit() || byte.eq_ignore_ascii_case(&b'x');
            hexadecimal(&without_underscores(unsigned, is_digit)?[2..])?
        }
        [b'0'..=b'9' | b'.', ..] => {
            let digits = without_underscores(unsigned, |byte| byte.is_ascii_digit())?;
            digits.parse().ok().filter(|n: &f64| n.is_finite())?
        }
        [b'i' | b'I', ..] => unsigned.parse().ok()?,
        // Unlike Rust, Go rejects a signed NaN.
        _ => return text.eq_ignore_ascii_case("nan").then_some(f64::NAN),
    };
    Some(if text.starts_with('-') { -magnitude } else { magnitude })
}

/// Returns `None` if an underscore is not between two digits.
fn without_underscores(text: &str, is_digit: fn(u8) -> bool) -> Option<Cow<'_, str>> {
    if !text.contains('_') {
        return Some(text.into());
    }
    let is_separator = |at: usize| {
        text[..at].bytes().next_back().is_some_and(is_digit)
            && text[at + 1..].bytes().next().is_some_and(is_digit)
    };
    text.match_indices('_').all(|(at, _)| is_separator(at)).then(|| text.replace('_', "").into())
}

/// Parses `HEX [. HEX] p [+-] DIGITS`.
fn hexadecimal(text: &str) -> Option<f64> {
    let (digits, power) = text.split_once(['p', 'P'])?;
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    let unsigned = power.trim_prefix(['+', '-']);
    let is_number = !unsigned.is_empty() && unsigned.bytes().all(|byte| byte.is_ascii_digit());
    if !is_number || whole.is_empty() && fraction.is_empty() {
        return None;
    }
    let magnitude = i64::from(unsigned.parse().unwrap_or(u32::MAX));
    let mut exponent = if power.starts_with('-') { -magnitude } else { magnitude };
    exponent -= 4 * i64::try_from(fraction.len()).ok()?;
    let mut mantissa = 0u64;
    for c in whole.chars().chain(fraction.chars()) {
        let digit = u64::from(c.to_digit(16)?);
        if mantissa < 1 << 60 {
            mantissa = mantissa << 4 | digit;
        } else {
            // Further digits only matter for breaking a tie.
            mantissa |= u64::from(digit != 0);
            exponent += 4;
        }
    }
    nearest(mantissa, exponent)
}

/// Rounds `mantissa * 2^exponent` to the nearest float, ties to even. Returns `None` on overflow.
fn nearest(mantissa: u64, exponent: i64) -> Option<f64> {
    /// The exponent of the smallest subnormal.
    const MIN_EXPONENT: i64 = -1074;
    if mantissa == 0 {
        return Some(0.0);
    }
    let zeros = mantissa.leading_zeros();
    let (mantissa, exponent) = (u128::from(mantissa << zeros), exponent - i64::from(zeros));
    // Keep 53 of the 64 bits, or fewer for a subnormal.
    let last_place = (exponent + 11).max(MIN_EXPONENT);
    let dropped = (last_place - exponent).min(65);
    let is_odd = mantissa >> dropped & 1;
    let rounded = (mantissa + (1 << (dropped - 1)) - 1 + is_odd) >> dropped;
    // The leading bit, and any carry from rounding, add to the exponent field.
    let bits = (u128::from(last_place.abs_diff(MIN_EXPONENT)) << 52) + rounded;
    (bits < u128::from(f64::INFINITY.to_bits())).then(|| f64::from_bits(bits as u64))
}
