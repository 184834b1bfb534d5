//! Base64 and URL encoding.

use base64ct::{Base64, Encoding as _};
use strata_go::url::{query_escape, query_unescape};
use strata_value::Value;

use super::argument::text;
use super::charset::Charset;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

const TEXT: Parameter<'static> =
    Parameter::new("str", ParameterType::String, "The string to encode.");
const ENCODED: Parameter<'static> =
    Parameter::new("source", ParameterType::String, "The Base64 string to decode.");
const CHARSET: Parameter<'static> = Parameter::new(
    "encoding",
    ParameterType::String,
    "The encoding: `UTF-8`, `UTF-16LE`, `UTF-16BE`, `ISO-8859-1` or `US-ASCII`.",
);

pub(super) const TERRAFORM: &[Builtin] = &[
    Builtin::new(
        "base64encode",
        "Encodes a string's UTF-8 bytes as Base64.",
        &[TEXT],
        Body::Fixed(ParameterType::String, |args| {
            Ok(Value::string(Base64::encode_string(text(args, 0)?.as_bytes())))
        }),
    ),
    Builtin::new(
        "base64decode",
        "Decodes Base64 into a UTF-8 string.",
        &[ENCODED],
        Body::Fixed(ParameterType::String, |args| decoded(Charset::Utf8, &bytes(args)?)),
    ),
    Builtin::new(
        "textencodebase64",
        "Converts a string to a character encoding, then encodes it as Base64.",
        &[TEXT, CHARSET],
        Body::Fixed(ParameterType::String, |args| {
            let bytes = charset(args)?.encode(text(args, 0)?).ok_or_else(|| {
                FunctionError::argument(
                    0,
                    "the string contains a character that the encoding cannot represent",
                )
                .hint("use a Unicode encoding such as `UTF-8`")
            })?;
            Ok(Value::string(Base64::encode_string(&bytes)))
        }),
    ),
    Builtin::new(
        "textdecodebase64",
        "Decodes Base64 into a string, using the given character encoding.",
        &[ENCODED, CHARSET],
        Body::Fixed(ParameterType::String, |args| decoded(charset(args)?, &bytes(args)?)),
    ),
    Builtin::new(
        "urlencode",
        "Escapes a string for use in a URL query.",
        &[TEXT],
        Body::Fixed(ParameterType::String, |args| Ok(Value::string(query_escape(text(args, 0)?)))),
    ),
    Builtin::new(
        "urldecode",
        "Decodes the escapes in a URL query.",
        &[Parameter::new("source", ParameterType::String, "The string to decode.")],
        Body::Fixed(ParameterType::String, |args| {
            let bytes = query_unescape(text(args, 0)?).ok_or_else(|| {
                FunctionError::argument(0, "expected two hexadecimal digits after `%`")
                    .hint("write `%25` for a percent sign")
            })?;
            decoded(Charset::Utf8, &bytes)
        }),
    ),
];

/// Decodes the first argument as Base64, ignoring line breaks.
fn bytes(args: &[Value]) -> Result<Vec<u8>, FunctionError> {
    let text: String = text(args, 0)?.chars().filter(|c| !matches!(c, '\r' | '\n')).collect();
    Base64::decode_vec(&text).map_err(|_| {
        FunctionError::argument(0, "invalid Base64")
            .hint("use groups of four letters, digits, `+` or `/`, padded with `=`")
    })
}

fn decoded(charset: Charset, bytes: &[u8]) -> Result<Value, FunctionError> {
    let text = charset.decode(bytes).ok_or_else(|| {
        FunctionError::argument(0, "the decoded bytes are not valid in this character encoding")
            .hint("use `textdecodebase64` to choose another encoding")
    })?;
    Ok(Value::text(&text))
}

fn charset(args: &[Value]) -> Result<Charset, FunctionError> {
    let name = text(args, 1)?;
    Charset::named(name).ok_or_else(|| {
        FunctionError::argument(1, "unsupported encoding")
            .detail(format!("the encoding is {name:?}"))
            .hint("use `UTF-8`, `UTF-16LE`, `UTF-16BE`, `ISO-8859-1` or `US-ASCII`")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn call(name: &str, args: &[&str]) -> Result<String, FunctionError> {
        let row = TERRAFORM.iter().find(|row| row.name == name).expect("a row");
        let args: Vec<Value> = args.iter().map(|text| Value::string(*text)).collect();
        let Body::Fixed(_, body) = row.body else { panic!("a fixed type") };
        body(&args).map(|text| text.as_str().expect("a string").to_owned())
    }

    #[test]
    fn base64_encodes_bytes() {
        assert_eq!(call("base64encode", &["Hello Wörld"]).as_deref(), Ok("SGVsbG8gV8O2cmxk"));
        assert_eq!(call("base64decode", &["SGVsbG8g\r\nV8O2cmxk\n"]).as_deref(), Ok("Hello Wörld"));
        assert_eq!(call("textencodebase64", &["é", "UTF-16LE"]).as_deref(), Ok("6QA="));
        assert_eq!(call("textdecodebase64", &["6Q==", "iso-8859-1"]).as_deref(), Ok("é"));
        for wrong in ["SGVsbG8gV8O2cmx", "SGV$", "/w==", "6Q"] {
            assert_eq!(call("base64decode", &[wrong]).expect_err(wrong).argument, Some(0));
        }
        assert_eq!(
            call("textencodebase64", &["日", "US-ASCII"]).expect_err("none").argument,
            Some(0)
        );
        assert_eq!(call("textencodebase64", &["a", "EBCDIC"]).expect_err("none").argument, Some(1));
    }

    #[test]
    fn url_queries_are_escaped() {
        assert_eq!(call("urlencode", &["a b/é~&"]).as_deref(), Ok("a+b%2F%C3%A9~%26"));
        assert_eq!(call("urldecode", &["a+b%2f%C3%A9%7e"]).as_deref(), Ok("a b/é~"));
        for wrong in ["%", "%2", "%zz", "%+1", "%ff"] {
            assert!(call("urldecode", &[wrong]).is_err(), "{wrong}");
        }
    }

    proptest::proptest! {
        #[test]
        fn encoding_round_trips(text in ".*") {
            let text = Value::text(&text);
            let text = text.as_str().expect("a string");
            let base64 = call("base64encode", &[text]).expect("text");
            let again = call("base64decode", &[&base64]);
            proptest::prop_assert_eq!(again.as_deref(), Ok(text));
            let url = call("urlencode", &[text]).expect("text");
            let again = call("urldecode", &[&url]);
            proptest::prop_assert_eq!(again.as_deref(), Ok(text));
            for charset in ["UTF-8", "UTF-16LE", "utf-16be"] {
                let encoded = call("textencodebase64", &[text, charset]).expect("Unicode");
                let again = call("textdecodebase64", &[&encoded, charset]);
                proptest::prop_assert_eq!(again.as_deref(), Ok(text));
            }
        }
    }
}
