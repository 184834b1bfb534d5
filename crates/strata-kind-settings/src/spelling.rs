//! Finds the unquoted scalars that a program may read differently from Strata, such as `no`, `0644` and `1.10`.
//!
//! Strata reads YAML 1.2. Readers of YAML 1.1 differ from that, and among themselves. Helm's is go-yaml 2, which has `y`
//! and `n` but no base 60. For all other programs, this module assumes Ruby's Psych or Python's `yaml`.
//!
//! Lint warns of such scalars, a diff notices when their spelling changes, and Spring's files are read with these rules.

use strata_codec::span;
use strata_diagnostics::{Diagnostic, SourceFile};
use strata_files::OldAndNew;
use strata_site::layers::Layer;
use strata_site::model::source::offset;
use strata_value::{Path, Step, Value};

use crate::file::is_yaml;

/// How the two versions of YAML differ on a scalar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Difference {
    /// YAML 1.1 reads a word such as `no` as a boolean.
    Boolean,
    /// YAML 1.1 reads `0644` in base 8.
    Octal,
    /// Only YAML 1.1 reads it as a number.
    Number,
    /// Only YAML 1.2 reads it as a number, as with `1e3`.
    Text,
}

/// Whether a scalar is hexadecimal and exceeds 64 bits, as a hash or the address of a wallet does.
fn is_long_hex(text: &str) -> bool {
    let digits = text.strip_prefix("0x").unwrap_or_default();
    digits.trim_start_matches('0').len() > 16 && has_digits(digits, 16)
}

/// Warns of the numbers that are probably meant as text, such as `mode: 0644` and `tag: 1.10`.
pub(super) fn lost_digits(file: &SourceFile, whole: &Value) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    whole.visit(&mut |path, value| {
        let (Some(text), None) = (written(file, value), value.as_str()) else { return };
        let has_leading_zero = text.starts_with('0') && has_digits(text, 10);
        let is_octal = has_leading_zero && difference(text, false).is_some();
        if is_octal || is_lossy_name(path, text) || is_long_hex(text) {
            let message = "YAML reads this as a number, which does not keep its digits";
            let warning = Diagnostic::warning("yaml-unintended", message);
            warnings.push(warning.at(span(value.origin()), "").hint("put it in quotes"));
        }
    });
    warnings.sort_by_key(|warning| warning.primary.as_ref().map(|label| label.span));
    // An alias repeats the warning of its anchor.
    warnings.dedup();
    warnings
}

/// Lists the values that are equal in two versions of a file, but that another reader would find changed.
pub(crate) fn respelled(OldAndNew { old, new }: OldAndNew<&Layer>) -> Vec<Value> {
    let (Some(old_file), Some(new_file)) = (&old.source, &new.source) else { return Vec::new() };
    if old_file.text() == new_file.text() || !is_yaml(new_file) {
        return Vec::new();
    }
    let earlier = Value::map(old.values.clone());
    let mut found = Vec::new();
    Value::map(new.values.clone()).visit(&mut |path, value| {
        let Some(before) = path.get(&earlier) else { return };
        let is_fragile =
            |text: &&str| difference(text, false).is_some() || is_lossy_name(path, text);
        let old_text = written(old_file, before).filter(is_fragile);
        let new_text = written(new_file, value).filter(is_fragile);
        if old_text != new_text && before == value {
            found.push(value.clone());
        }
    });
    found
}

/// Returns a scalar of one word as it is written, unless it is in quotes.
pub(super) fn written<'f>(file: &'f SourceFile, value: &Value) -> Option<&'f str> {
    if value.as_map().is_some() || value.as_seq().is_some() || !value.marks().is_empty() {
        return None;
    }
    let rest = file.text().get(offset(file, span(value.origin()))..)?;
    let word = rest.split(|c: char| c.is_whitespace() || ",]}".contains(c)).next()?;
    value.as_str().is_none_or(|text| text == word).then_some(word)
}

/// Whether a version or an id reads as a number with other digits, as `1.10` and `12e345` do.
fn is_lossy_name(path: &Path, text: &str) -> bool {
    const ENDINGS: [&str; 6] = ["version", "tag", "release", "revision", "commit", "sha"];
    let (whole, fraction) = text.split_once('.').unwrap_or_default();
    let is_decimal = has_digits(whole, 10) && has_digits(fraction, 10);
    let loses_zero = is_decimal && fraction.len() > 1 && fraction.ends_with('0');
    if !loses_zero && !has_short_exponent(text) {
        return false;
    }
    let Some(Step::Key(key)) = path.steps().last() else { return false };
    let name = key.to_string().to_lowercase();
    ENDINGS.iter().any(|ending| name.ends_with(ending))
}

/// Says how a reader of YAML 1.1 takes an unquoted scalar. Returns `None` if it agrees with YAML 1.2.
pub(crate) fn difference(text: &str, is_for_helm: bool) -> Option<Difference> {
    const WORDS: [&str; 12] =
        ["yes", "Yes", "YES", "no", "No", "NO", "on", "On", "ON", "off", "Off", "OFF"];
    if WORDS.contains(&text) || is_for_helm && ["y", "Y", "n", "N"].contains(&text) {
        return Some(Difference::Boolean);
    }
    let unsigned = text.trim_prefix(['+', '-']);
    if !unsigned.starts_with(|c: char| c.is_ascii_digit()) {
        return None;
    }
    if has_digits(unsigned, 10) && unsigned.starts_with('0') {
        if !has_digits(unsigned, 8) {
            return (!is_for_helm).then_some(Difference::Text);
        }
        // `007` is the same in both bases.
        return (unsigned.trim_start_matches('0').len() > 1).then_some(Difference::Octal);
    }

    let bare = unsigned.replace('_', "");
    let in_base =
        |prefix, radix| bare.strip_prefix(prefix).is_some_and(|digits| has_digits(digits, radix));
    let is_decimal = has_digits(&bare.replacen('.', "", 1), 10);
    let has_underscores = bare != unsigned;
    let has_sign = unsigned != text;
    if in_base("0b", 2)
        || has_underscores && is_decimal
        || in_base("0x", 16) && (has_underscores || has_sign)
        || !is_for_helm && is_base_60(unsigned)
    {
        return Some(Difference::Number);
    }
    let is_only_in_new = in_base("0o", 8) && !has_sign || has_short_exponent(unsigned);
    (is_only_in_new && !is_for_helm).then_some(Difference::Text)
}

fn has_digits(text: &str, radix: u32) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_digit(radix))
}

/// Matches `12:30` and `1:05:00`, but not `8080:80`.
fn is_base_60(text: &str) -> bool {
    let Some((first, rest)) = text.split_once(':') else { return false };
    let is_digit =
        |text: &str| has_digits(text, 10) && text.len() <= 2 && (text.len() == 1 || text < "60");
    has_digits(first, 10) && rest.split(':').all(is_digit)
}

/// Matches `1e3` and `1.5e3`. YAML 1.1 needs a point and the sign of the exponent.
fn has_short_exponent(text: &str) -> bool {
    let Some((mantissa, exponent)) = text.split_once(['e', 'E']) else { return false };
    let digits = exponent.trim_prefix(['+', '-']);
    let is_number = has_digits(&mantissa.replacen('.', "", 1), 10) && has_digits(digits, 10);
    is_number && (digits == exponent || !mantissa.contains('.'))
}

#[cfg(test)]
mod tests {
    use super::Difference::{Boolean, Number, Octal, Text};
    use super::difference;

    #[test]
    fn each_reader_has_its_own_surprises() {
        for (text, for_helm, for_others) in [
            ("NO", Some(Boolean), Some(Boolean)),
            ("y", Some(Boolean), None),
            ("0644", Some(Octal), Some(Octal)),
            ("007", None, None),
            ("089", None, Some(Text)),
            ("1_000", Some(Number), Some(Number)),
            ("1_0_x", None, None),
            ("0b101", Some(Number), Some(Number)),
            ("0x1F", None, None),
            ("-0x1F", Some(Number), Some(Number)),
            ("0o17", None, Some(Text)),
            ("12:30", None, Some(Number)),
            ("8080:80", None, None),
            ("1e3", None, Some(Text)),
            ("1.5e+3", None, None),
            ("0.5", None, None),
            ("2026-01-01", None, None),
        ] {
            assert_eq!(difference(text, true), for_helm, "{text}");
            assert_eq!(difference(text, false), for_others, "{text}");
        }
    }
}
