//! Finds the unquoted scalars that Strata reads by YAML 1.2, and that a reader of YAML 1.1 takes differently.
//!
//! Those readers differ among themselves. Helm's is go-yaml 2, which has `y` and `n` but no base 60. The others stand
//! for Ruby's Psych and Python's `yaml`. A file is for Helm if its name starts with `values`.

use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, SourceFile};

use crate::questions::lint::Rule;
use crate::secrets::suggests_secret;

/// How the two versions of YAML differ on a scalar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Difference {
    Boolean,
    Octal,
    /// Only YAML 1.1 reads it as a number.
    Number,
    /// Only YAML 1.2 does.
    Text,
}

pub(super) fn check(file: &SourceFile, outline: &Outline, is_secret: bool) -> Vec<Diagnostic> {
    let is_for_helm = file.name().rsplit('/').next().is_some_and(|it| it.starts_with("values"));
    let reader = if is_for_helm { "Helm" } else { "YAML 1.1" };
    let mut findings = Vec::new();
    for range in &outline.plain {
        let text = &file.text()[range.clone()];
        let Some(difference) = difference(text, is_for_helm) else { continue };
        let mut keys = outline.around(range.start).map(|it| &file.text()[it.key.clone()]);
        let subject = if is_secret || keys.any(suggests_secret) {
            "this".to_owned()
        } else {
            format!("`{text}`")
        };
        let (theirs, ours, instead) = match difference {
            Difference::Boolean => ("a boolean", "a string", "`true` or `false`"),
            Difference::Octal => ("an octal number", "a decimal one", "it in decimal"),
            Difference::Number => ("a number", "a string", "only its decimal digits"),
            Difference::Text => ("a string", "a number", "only its decimal digits"),
        };
        let finding = Rule::YamlSurprise
            .finding(format!("{reader} reads {subject} as {theirs}, and Strata as {ours}"))
            .at(file.span(range.clone()), "")
            .hint(format!("put it in quotes if it is a string, or write {instead}"));
        findings.push(finding);
    }
    findings
}

fn difference(text: &str, is_for_helm: bool) -> Option<Difference> {
    const WORDS: [&str; 12] =
        ["yes", "Yes", "YES", "no", "No", "NO", "on", "On", "ON", "off", "Off", "OFF"];
    if WORDS.contains(&text) || is_for_helm && ["y", "Y", "n", "N"].contains(&text) {
        return Some(Difference::Boolean);
    }
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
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
    let in_base = |prefix, radix| bare.strip_prefix(prefix).is_some_and(|it| has_digits(it, radix));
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
    let is_digit = |it: &str| has_digits(it, 10) && it.len() <= 2 && (it.len() == 1 || it < "60");
    has_digits(first, 10) && rest.split(':').all(is_digit)
}

/// Matches `1e3` and `1.5e3`. YAML 1.1 needs a point and the sign of the exponent.
fn has_short_exponent(text: &str) -> bool {
    let Some((mantissa, exponent)) = text.split_once(['e', 'E']) else { return false };
    let digits = exponent.strip_prefix(['+', '-']).unwrap_or(exponent);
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
