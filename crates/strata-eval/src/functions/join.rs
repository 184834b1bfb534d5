//! Joining, splitting, sorting and replacing strings.

use strata_value::{Kind, Refinements, Seq, Type, Unknown, Value};

use super::argument::{MAX_TEXT, check_size, collected, text};
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

const STRINGS: ParameterType<'static> = ParameterType::List(&ParameterType::String);

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "join",
        "Joins lists of strings with a separator.",
        &[Parameter::new(
            "separator",
            ParameterType::String,
            "The string to put between elements.",
        )],
        Body::Fixed(ParameterType::String, join),
    )
    .variadic(Parameter::new("lists", STRINGS, "The lists of strings to join.")),
    Builtin::new(
        "split",
        "Splits a string at every separator.",
        &[
            Parameter::new(
                "separator",
                ParameterType::String,
                "The separator. An empty string splits between code points.",
            ),
            Parameter::new("str", ParameterType::String, "The string to split."),
        ],
        Body::Fixed(STRINGS, split),
    ),
    Builtin::new(
        "sort",
        "Sorts a list of strings by code point.",
        &[Parameter::new("list", STRINGS, "The strings to sort.").or_unknown()],
        Body::Fixed(STRINGS, sort),
    ),
    Builtin::new(
        "replace",
        "Replaces every occurrence of a substring.",
        &[
            Parameter::new("str", ParameterType::String, "The string to search."),
            Parameter::new("substr", ParameterType::String, "The substring to replace."),
            Parameter::new("replace", ParameterType::String, "The replacement."),
        ],
        Body::Fixed(ParameterType::String, replace),
    ),
];

fn join(args: &[Value]) -> Result<Value, FunctionError> {
    let separator = text(args, 0)?;
    if args.len() < 2 {
        return Err(FunctionError::new("at least one list is required after the separator"));
    }
    if args.iter().any(Value::contains_unknown) {
        return Ok(Value::unknown_of(Type::String));
    }
    let mut bytes = Some(0usize);
    for (at, list) in args.iter().enumerate().skip(1) {
        for (element, value) in list.as_seq().into_iter().flatten().enumerate() {
            let text = value.as_str().ok_or_else(|| {
                FunctionError::argument(at, "cannot join a null element")
                    .at(element)
                    .hint("filter out nulls: `[for v in list : v if v != null]`")
            })?;
            bytes = bytes.and_then(|n| n.checked_add(text.len() + separator.len()));
        }
    }
    check_size(bytes)?;
    let mut joined = String::with_capacity(bytes.unwrap_or(0));
    for text in args[1..].iter().filter_map(Value::as_seq).flatten().filter_map(Value::as_str) {
        joined.push_str(text);
        joined.push_str(separator);
    }
    // Remove the trailing separator.
    joined.truncate(joined.len().saturating_sub(separator.len()));
    Ok(Value::text(&joined))
}

fn split(args: &[Value]) -> Result<Value, FunctionError> {
    let (separator, text) = (text(args, 0)?, text(args, 1)?);
    let parts: Vec<Value> = if separator.is_empty() {
        let mut buffer = [0; 4];
        collected(text.chars().map(|c| Value::string(&*c.encode_utf8(&mut buffer))))?
    } else {
        collected(text.split(separator).map(Value::string))?
    };
    Ok(strings(parts))
}

/// Builds a `list(string)` that keeps its type when empty.
pub(super) fn strings(texts: Vec<Value>) -> Value {
    let element = texts.is_empty().then_some(Type::String);
    Value::list(Seq::typed(texts, element))
}

fn sort(args: &[Value]) -> Result<Value, FunctionError> {
    let list = args.first().ok_or_else(|| FunctionError::argument(0, "a list is required"))?;
    if list.contains_unknown() {
        return Ok(of_same_length(list));
    }
    let mut elements: Vec<Value> = list.as_seq().into_iter().flatten().cloned().collect();
    if let Some(at) = elements.iter().position(Value::is_null) {
        return Err(FunctionError::new(format!("cannot sort: element {at} is null"))
            .hint("filter out nulls: `[for v in list : v if v != null]`"));
    }
    elements.sort_unstable_by(|a, b| a.as_str().cmp(&b.as_str()));
    Ok(strings(elements))
}

/// Returns a list of unknown strings with the same length as `list`.
fn of_same_length(list: &Value) -> Value {
    match list.kind() {
        Kind::List(elements) => Value::list(
            elements.iter().map(|_| Value::unknown_of(Type::String)).collect::<Vec<_>>(),
        ),
        Kind::Unknown(list) => {
            let Refinements { length_min, length_max, .. } = list.refinements;
            let refinements = Refinements { length_min, length_max, ..Refinements::default() };
            Value::unknown(Unknown { ty: Type::list(Type::String), refinements })
        }
        _ => Value::unknown_of(Type::list(Type::String)),
    }
}

pub(super) fn replace(args: &[Value]) -> Result<Value, FunctionError> {
    let (text, part, by) = (text(args, 0)?, text(args, 1)?, text(args, 2)?);
    // There is at most one match per byte, plus one at the end.
    if (text.len() + 1).checked_mul(by.len()).is_none_or(|most| most > MAX_TEXT) {
        let places = text.matches(part).count();
        let removed = places * part.len();
        check_size(places.checked_mul(by.len()).map(|added| added + text.len() - removed))?;
    }
    Ok(Value::text(&text.replace(part, by)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(texts: &[&str]) -> Value {
        strings(texts.iter().map(|t| Value::string(*t)).collect())
    }

    #[test]
    fn lists_are_joined_in_order() {
        let args = [Value::string("--"), texts(&["a", "b"]), texts(&[]), texts(&["c"])];
        assert_eq!(join(&args).expect("strings"), Value::string("a--b--c"));
        assert_eq!(join(&[Value::string("-"), texts(&[])]).expect("strings"), Value::string(""));
        // Normalization composes characters across the join.
        let args = [Value::string("\u{301}"), texts(&["e", "x"])];
        assert_eq!(join(&args).expect("strings"), Value::string("éx"));
    }

    #[test]
    fn a_null_element_reports_its_index() {
        let list = Value::list(vec![Value::string("a"), Value::null_of(Type::String)]);
        let error = join(&[Value::string("-"), texts(&["x"]), list]).expect_err("null");
        assert_eq!(error.argument, Some(2));
        assert_eq!(error.path.to_string(), FunctionError::new("").at(1).path.to_string());
    }

    #[test]
    fn an_empty_separator_splits_code_points() {
        let parts = split(&[Value::string(""), Value::string("é👍🏽")]).expect("strings");
        assert_eq!(parts, texts(&["é", "👍", "🏽"]));
        assert_eq!(split(&[Value::string(""), Value::string("")]).expect("strings"), texts(&[]));
    }

    #[test]
    fn sorting_preserves_length() {
        let list = Value::list(vec![Value::unknown_of(Type::String), Value::string("a")]);
        let sorted = sort(&[list]).expect("strings");
        assert_eq!(
            sorted,
            Value::list(vec![Value::unknown_of(Type::String), Value::unknown_of(Type::String)])
        );
    }

    #[test]
    fn a_replacement_is_bounded() {
        let text = Value::string("a".repeat(1 << 16));
        assert!(replace(&[text.clone(), Value::string("a"), text.clone()]).is_err());
        let few = replace(&[text.clone(), Value::string("b"), text.clone()]).expect("no match");
        assert_eq!(few, text);
    }

    proptest::proptest! {
        #[test]
        fn split_and_join_are_inverse(text in "[a-c,]{0,20}") {
            let parts = split(&[Value::string(","), Value::string(text.as_str())]).expect("strings");
            let joined = join(&[Value::string(","), parts]).expect("strings");
            proptest::prop_assert_eq!(joined.as_str(), Some(text.as_str()));
        }
    }
}
