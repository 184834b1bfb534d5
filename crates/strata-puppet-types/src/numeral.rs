//! Parses numbers like Ruby's `Integer()` and `Float()`.

use dashu_int::IBig;
use strata_value::{BigNumber, Value};

/// The characters that Ruby's `\s` matches.
const SPACE: [char; 6] = [' ', '\t', '\n', '\u{b}', '\u{c}', '\r'];

/// The maximum length of a numeral in bytes, far beyond any real number. A longer string is not a
/// numeral, so its conversion fails.
const MAX_LEN: usize = 4096;

pub(super) struct Numeral<'t> {
    pub(super) negative: bool,
    pub(super) digits: &'t str,
}

impl<'t> Numeral<'t> {
    /// Splits off a leading `[+-]?\s*`.
    pub(super) fn new(text: &'t str) -> Option<Self> {
        let unsigned = text.trim_prefix(['+', '-']);
        let digits = unsigned.trim_start_matches(SPACE);
        (!digits.is_empty() && text.len() <= MAX_LEN)
            .then_some(Self { negative: text.starts_with('-'), digits })
    }

    /// The digits after a case-insensitive prefix such as `0x`.
    pub(super) fn after(&self, prefix: &str) -> Option<&'t str> {
        let head = self.digits.get(..prefix.len())?;
        head.eq_ignore_ascii_case(prefix).then(|| &self.digits[prefix.len()..])
    }

    pub(super) fn integer(&self, digits: &str, radix: u32) -> Option<Value> {
        if digits.is_empty() || !digits.chars().all(|c| c.is_digit(radix)) {
            return None;
        }
        let n = IBig::from_str_radix(digits, radix).ok()?;
        Some(Value::big(BigNumber::Integer(if self.negative { -n } else { n })))
    }

    /// Parses decimal digits. Overflow gives infinity.
    pub(super) fn float(&self, digits: &str) -> Option<f64> {
        let n: f64 = digits.parse().ok()?;
        Some(if self.negative { -n } else { n })
    }

    /// Whether this is a decimal number such as `1.5` or `2e-3`. `whole` checks the integer part.
    pub(super) fn is_decimal(&self, whole: fn(&str) -> bool) -> bool {
        let mantissa_end = self.digits.find(['e', 'E']).unwrap_or(self.digits.len());
        let (mantissa, exponent) = self.digits.split_at(mantissa_end);
        let (integer, fraction) = match mantissa.split_once('.') {
            Some((integer, fraction)) => (integer, Some(fraction)),
            None => (mantissa, None),
        };
        whole(integer)
            && fraction.is_none_or(is_digits)
            && (exponent.is_empty() || is_digits(exponent[1..].trim_prefix('-')))
    }
}

pub(super) fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit())
}
