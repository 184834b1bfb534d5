//! Measuring, slicing and searching strings. Lengths count grapheme clusters.

use strata_value::{Bound, Kind, Refinements, Type, Unknown, Value};
use unicode_segmentation::UnicodeSegmentation;

use super::argument::{check_size, text, whole};
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "strlen",
        "Returns the number of characters (grapheme clusters) in a string.",
        &[Parameter::new("str", ParameterType::String, "The string to measure.")
            .or_unknown()
            .or_dynamic()],
        Body::Fixed(ParameterType::Number, strlen),
    ),
    Builtin::new(
        "strrev",
        "Reverses the characters of a string.",
        &[Parameter::new("str", ParameterType::String, "The string to reverse.").or_dynamic()],
        Body::Fixed(ParameterType::String, strrev),
    ),
    Builtin::new(
        "substr",
        "Returns a substring.",
        &[
            Parameter::new("str", ParameterType::String, "The source string.").or_dynamic(),
            Parameter::new(
                "offset",
                ParameterType::Number,
                "The zero-based start, in characters. Negative offsets count from the end.",
            )
            .or_dynamic(),
            Parameter::new(
                "length",
                ParameterType::Number,
                "The maximum number of characters, or a negative number for the rest of the string.",
            )
            .or_dynamic(),
        ],
        Body::Fixed(ParameterType::String, substr),
    ),
    Builtin::new(
        "chomp",
        "Removes trailing line breaks from a string.",
        &[Parameter::new("str", ParameterType::String, "The string to trim.")],
        Body::Fixed(ParameterType::String, chomp),
    ),
    Builtin::new(
        "indent",
        "Indents every line of a string except the first.",
        &[
            Parameter::new("spaces", ParameterType::Number, "The number of spaces to add."),
            Parameter::new("str", ParameterType::String, "The string to indent."),
        ],
        Body::Fixed(ParameterType::String, indent),
    ),
];

pub(super) fn strlen(args: &[Value]) -> Result<Value, FunctionError> {
    let Some(Kind::Unknown(unknown)) = args.first().map(Value::kind) else {
        return Ok(count(clusters(text(args, 0)?)));
    };
    // The string is at least as long as its known prefix.
    let prefix = unknown.refinements.string_prefix.as_deref().unwrap_or_default();
    let least = Bound { limit: count(clusters(prefix)), inclusive: true };
    let refinements = Refinements { number_min: Some(least), ..Refinements::default() };
    Ok(Value::unknown(Unknown { ty: Type::Number, refinements }))
}

fn count(clusters: usize) -> Value {
    Value::count(i64::try_from(clusters).unwrap_or(i64::MAX))
}

fn strrev(args: &[Value]) -> Result<Value, FunctionError> {
    let text = text(args, 0)?;
    Ok(if one_byte_each(text) {
        Value::string(text.bytes().rev().map(char::from).collect::<String>())
    } else {
        Value::text(&text.graphemes(true).rev().collect::<String>())
    })
}

fn substr(args: &[Value]) -> Result<Value, FunctionError> {
    let text = text(args, 0)?;
    let mut offset = whole(args, 1, "offset")?;
    let length = whole(args, 2, "length")?;
    if offset < 0 {
        offset = offset.saturating_add_unsigned(clusters(text) as u64).max(0);
    } else if length == 0 {
        return Ok(Value::string(""));
    }
    let rest = &text[cluster_offset(text, size(offset)).unwrap_or(text.len())..];
    // As in go-cty, a negative offset with a length of 0 selects the rest of the string.
    let end = if length > 0 { cluster_offset(rest, size(length)) } else { None };
    Ok(Value::string(&rest[..end.unwrap_or(rest.len())]))
}

fn size(number: i64) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}

fn chomp(args: &[Value]) -> Result<Value, FunctionError> {
    Ok(Value::string(text(args, 0)?.trim_end_matches(['\r', '\n'])))
}

fn indent(args: &[Value]) -> Result<Value, FunctionError> {
    let spaces = whole(args, 0, "spaces")?;
    let text = text(args, 1)?;
    let Ok(spaces) = usize::try_from(spaces) else {
        return Err(FunctionError::new("`spaces` must not be negative"));
    };
    // Too many spaces are an error even for a single line, which is not indented.
    let lines = text.bytes().filter(|byte| *byte == b'\n').count().max(1);
    check_size(lines.checked_mul(spaces).and_then(|added| added.checked_add(text.len())))?;
    Ok(Value::string(text.replace('\n', &format!("\n{}", " ".repeat(spaces)))))
}

/// CRLF is the only ASCII grapheme cluster longer than one byte.
pub(super) fn one_byte_each(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii() && byte != b'\r')
}

pub(super) fn clusters(text: &str) -> usize {
    if one_byte_each(text) { text.len() } else { text.graphemes(true).count() }
}

/// Returns the byte offset after `count` grapheme clusters, or `None` if there are fewer.
pub(super) fn cluster_offset(text: &str, count: usize) -> Option<usize> {
    if one_byte_each(text) {
        return (count <= text.len()).then_some(count);
    }
    let ends = text.grapheme_indices(true).map(|(start, cluster)| start + cluster.len());
    std::iter::once(0).chain(ends).nth(count)
}

const HAYSTACK: Parameter<'static> =
    Parameter::new("str", ParameterType::String, "The string to search.");

pub(super) const TERRAFORM: &[Builtin] = &[
    Builtin::new(
        "startswith",
        "Returns whether a string starts with a prefix.",
        &[HAYSTACK.or_unknown(), Parameter::new("prefix", ParameterType::String, "The prefix.")],
        Body::Fixed(ParameterType::Bool, starts_with),
    ),
    Builtin::new(
        "endswith",
        "Returns whether a string ends with a suffix.",
        &[HAYSTACK, Parameter::new("suffix", ParameterType::String, "The suffix.")],
        Body::Fixed(ParameterType::Bool, |args| {
            Ok(Value::bool(text(args, 0)?.ends_with(text(args, 1)?)))
        }),
    ),
    Builtin::new(
        "strcontains",
        "Returns whether a string contains a substring.",
        &[HAYSTACK, Parameter::new("substr", ParameterType::String, "The substring to look for.")],
        Body::Fixed(ParameterType::Bool, |args| {
            Ok(Value::bool(text(args, 0)?.contains(text(args, 1)?)))
        }),
    ),
];

fn starts_with(args: &[Value]) -> Result<Value, FunctionError> {
    let prefix = text(args, 1)?;
    if !matches!(args.first().map(Value::kind), Some(Kind::Unknown(_))) {
        return Ok(Value::bool(text(args, 0)?.starts_with(prefix)));
    }
    // An unknown string may have a known prefix.
    let known = args[0].known_prefix();
    Ok(if known.starts_with(prefix) {
        Value::bool(true)
    } else if prefix.starts_with(known) {
        Value::unknown_not_null(strata_value::Type::Bool)
    } else {
        Value::bool(false)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn part(text: &str, offset: i64, length: i64) -> String {
        let result = substr(&[Value::string(text), Value::int(offset), Value::int(length)]);
        result.expect("whole numbers").as_str().expect("a string").to_owned()
    }

    #[test]
    fn substr_counts_grapheme_clusters() {
        assert_eq!(part("hello", 1, 3), "ell");
        assert_eq!(part("hello", -3, 2), "ll");
        assert_eq!(part("hello", -10, 2), "he");
        assert_eq!(part("hello", 5, 1), "");
        assert_eq!(part("hello", 9, -1), "");
        assert_eq!(part("👩‍👩‍👧x", 1, 1), "x");
        assert_eq!(part("a\r\nb", 1, 1), "\r\n");
        assert_eq!(part("hello", 0, 0), "");
        assert_eq!(part("hello", i64::MIN, i64::MAX), "hello");
    }

    #[test]
    fn negative_offset_with_zero_length_takes_the_rest() {
        // go-cty checks for a length of 0 only if the offset is not negative.
        assert_eq!(part("hello", -3, 0), "llo");
    }

    #[test]
    fn an_indent_is_bounded() {
        let huge = indent(&[Value::int(i64::MAX), Value::string("a\nb\n")]);
        assert!(huge.expect_err("too large").message.contains("larger"));
        let negative = indent(&[Value::int(-1), Value::string("a")]);
        assert!(negative.expect_err("negative").message.contains("`spaces`"));
        let ok = indent(&[Value::int(2), Value::string("a\nb\n")]).expect("small");
        assert_eq!(ok.as_str(), Some("a\n  b\n  "));
    }

    proptest::proptest! {
        #[test]
        fn substrings_concatenate_to_the_original(text in ".*", at in 0i64..12) {
            let (start, end) = (part(&text, 0, at), part(&text, at, -1));
            proptest::prop_assert_eq!(start + &end, text);
        }
    }
}
