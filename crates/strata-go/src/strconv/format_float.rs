//! `strconv.FormatFloat` with precision -1.

use std::fmt::Write as _;

/// The notation of a formatted float.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FloatFormat {
    /// `'f'`: never uses an exponent.
    Fixed,
    /// `'g'`: uses an exponent of at least two digits below 1e-4 and from 1e6 up.
    General,
}

/// Formats a float with the fewest digits that round-trip (`strconv.FormatFloat(n, format, -1, 64)`).
///
/// Non-finite values are `+Inf`, `-Inf` and `NaN`.
pub fn format_float(n: f64, format: FloatFormat) -> String {
    let mut out = String::new();
    write_float(n, format, &mut out);
    out
}

/// Appends a float, formatted as by [`format_float`] (`strconv.AppendFloat`).
pub fn write_float(n: f64, format: FloatFormat, out: &mut String) {
    if n.is_nan() {
        out.push_str("NaN");
    } else if n.is_infinite() {
        out.push_str(if n > 0.0 { "+Inf" } else { "-Inf" });
    } else if format == FloatFormat::Fixed || n == 0.0 || (1e-4..1e6).contains(&n.abs()) {
        let start = out.len();
        _ = write!(out, "{n}");
        round_tie_to_even(n, start, out);
    } else {
        write_scientific(n, 2, out);
    }
}

/// Appends a finite float with a signed exponent, zero-padded to `width` digits.
pub(crate) fn write_scientific(n: f64, width: usize, out: &mut String) {
    let start = out.len();
    _ = write!(out, "{n:e}");
    round_tie_to_even(n, start, out);
    let at = out.rfind('e').map_or(out.len(), |e| e + 1);
    let exponent: i32 = out[at..].parse().unwrap_or(0);
    out.truncate(at);
    _ = write!(out, "{exponent:+0signed$}", signed = width + 1);
}

/// Corrects `out[start..]` if `n` is exactly halfway between two shortest forms. Rust rounds such a tie
/// up and Go rounds it to even, as Rust does when given a precision.
fn round_tie_to_even(n: f64, start: usize, out: &mut String) {
    let shortest = &out[start..];
    // A tie has an exact expansion of 17 or 18 digits, which allows at most 25 binary places.
    if shortest.len() < 17 || n.fract() == 0.0 || (n * f64::from(1 << 25)).fract() != 0.0 {
        return;
    }
    let Some((_, fraction)) = shortest.split_once('.') else { return };
    let even = match fraction.find('e') {
        Some(places) => format!("{n:.places$e}"),
        None => format!("{n:.places$}", places = fraction.len()),
    };
    if even.parse() == Ok(n) {
        out.replace_range(start.., &even);
    }
}
