//! Case conversion.
//!
//! Like Go, these functions use Unicode's simple one-to-one mappings, so `ß` is unchanged.

use strata_go::unicode::{to_lower, to_title, to_upper};
use strata_value::Value;

use super::argument::text;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

const TEXT: Parameter<'static> =
    Parameter::new("str", ParameterType::String, "The string to convert.");

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "upper",
        "Converts a string to upper case.",
        &[TEXT.or_dynamic()],
        Body::Fixed(ParameterType::String, upper),
    ),
    Builtin::new(
        "lower",
        "Converts a string to lower case.",
        &[TEXT.or_dynamic()],
        Body::Fixed(ParameterType::String, lower),
    ),
    Builtin::new(
        "title",
        "Capitalizes the first letter of each word.",
        &[TEXT],
        Body::Fixed(ParameterType::String, title),
    ),
];

fn upper(args: &[Value]) -> Result<Value, FunctionError> {
    let text = text(args, 0)?;
    Ok(if !text.is_ascii() {
        Value::text(&text.chars().map(to_upper).collect::<String>())
    } else if text.bytes().any(|byte| byte.is_ascii_lowercase()) {
        Value::string(text.to_ascii_uppercase())
    } else {
        args[0].clone()
    })
}

fn lower(args: &[Value]) -> Result<Value, FunctionError> {
    let text = text(args, 0)?;
    Ok(if !text.is_ascii() {
        Value::text(&text.chars().map(to_lower).collect::<String>())
    } else if text.bytes().any(|byte| byte.is_ascii_uppercase()) {
        Value::string(text.to_ascii_lowercase())
    } else {
        args[0].clone()
    })
}

fn title(args: &[Value]) -> Result<Value, FunctionError> {
    let mut before = ' ';
    let titled = text(args, 0)?.chars().map(|c| {
        let begins = separates(before);
        before = c;
        if begins { to_title(c) } else { c }
    });
    Ok(Value::text(&titled.collect::<String>()))
}

fn separates(c: char) -> bool {
    if c.is_ascii() { !(c.is_ascii_alphanumeric() || c == '_') } else { c.is_whitespace() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn call(function: fn(&[Value]) -> Result<Value, FunctionError>, text: &str) -> String {
        let result = function(&[Value::string(text)]).expect("a string");
        result.as_str().expect("a string").to_owned()
    }

    #[test]
    fn one_character_becomes_one_character() {
        assert_eq!(call(upper, "straße ﬁ ʼn"), "STRAßE ﬁ ʼN");
        assert_eq!(call(upper, "\u{1f80}\u{1ff3}"), "\u{1f88}\u{1ffc}");
        assert_eq!(call(lower, "İSTANBUL Σ"), "istanbul σ");
        assert_eq!(call(upper, "ALREADY"), "ALREADY");
    }

    #[test]
    fn words_start_after_spaces_and_punctuation() {
        assert_eq!(call(title, "a_b c-d 3rd é'é x/y"), "A_b C-D 3rd É'É X/Y");
        assert_eq!(call(title, "ǆungla\u{2003}ǳ"), "ǅungla\u{2003}ǲ");
        assert_eq!(call(title, "\u{10d0} HELLO"), "\u{10d0} HELLO");
    }

    proptest::proptest! {
        #[test]
        fn case_mappings_are_idempotent(text in ".*") {
            for function in [upper, lower, title] {
                let once = call(function, &text);
                proptest::prop_assert_eq!(call(function, &once), once);
            }
        }
    }
}
