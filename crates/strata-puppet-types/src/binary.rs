//! `Binary.new`, Base64 and the formatting of binary values.

use strata_ruby_text::inspect_broken;
use strata_value::Value;
use strata_value::base64::{decode_leniently, encode};

use super::convert::{capsule, named, no_such_arguments, only_named};
use super::error::Reason;
use super::format::Format;
use super::view::{View, view};
use crate::ruby::ruby_inspect;

/// Converts a Base64 string or an array of bytes.
///
/// The argument selects the decoding: `%B` (strict, the default), `%b` (lenient), `%u` (URL-safe),
/// `%s` or `%r` (the string's own bytes). The named form is a hash with `value` and `format`.
pub(super) fn new(value: &View<'_>, arguments: &[Value]) -> Result<Value, Reason> {
    let bytes = match (value, arguments) {
        (View::Hash(map), []) => {
            only_named(map, &["value", "format"])?;
            let value = named(map, "value").ok_or("the argument hash needs the key `value`")?;
            of(&view(value), named(map, "format").filter(|format| !format.is_null()))?
        }
        (value, []) => of(value, None)?,
        (value, [format]) => of(value, Some(format))?,
        _ => return Err(known_formats()),
    };
    Ok(capsule("binary", encode(&bytes)))
}

fn known_formats() -> Reason {
    no_such_arguments("one of `%B`, `%b`, `%u`, `%s`, `%r`")
}

fn of(value: &View<'_>, format: Option<&Value>) -> Result<Vec<u8>, Reason> {
    let letter = match format.map(view) {
        None => "%B",
        Some(View::Text(text)) => text,
        Some(_) => return Err(known_formats()),
    };
    match (value, letter) {
        (View::Text(text), "%B") => decode(text)
            .ok_or_else(|| "the string is not strict Base64; try the format `%b`".into()),
        (View::Text(text), "%b") => Ok(decode_leniently(text.as_bytes())),
        (View::Text(text), "%u") => {
            decode_url_safe(text).ok_or_else(|| "the string is not URL-safe Base64".into())
        }
        (View::Text(text), "%s" | "%r") => Ok(text.as_bytes().to_vec()),
        (View::Bytes(bytes), "%r") => Ok(bytes.to_vec()),
        (View::Text(_), _) => Err(known_formats()),
        (View::Array(list), _) if format.is_none() => list
            .iter()
            .map(|v| v.as_int().and_then(|n| u8::try_from(n).ok()))
            .collect::<Option<Vec<u8>>>()
            .ok_or_else(|| "a byte array can only contain integers from 0 to 255".into()),
        _ => Err("expected a Base64 string or an array of bytes".into()),
    }
}

/// Decodes strict Base64: padded, with no other characters and no leftover bits.
pub(super) fn decode(text: &str) -> Option<Vec<u8>> {
    let bytes = decode_leniently(text.as_bytes());
    (encode(&bytes) == text).then_some(bytes)
}

fn decode_url_safe(text: &str) -> Option<Vec<u8>> {
    let mut text = text.replace('-', "+").replace('_', "/");
    if !text.ends_with('=') {
        while !text.len().is_multiple_of(4) {
            text.push('=');
        }
    }
    decode(&text)
}

/// Formats a Binary that is given as Base64.
pub(super) fn format(base64: &str, format: &Format) -> Result<String, Reason> {
    format.check_for_ruby()?;
    let bytes = decode(base64).ok_or("the binary value is not valid Base64")?;
    let text = match format.letter {
        's' => match String::from_utf8(bytes) {
            Ok(text) => text,
            Err(error) if format.alt => {
                let mut inspected = String::new();
                inspect_broken(error.as_bytes(), &mut inspected);
                return Ok(format.pad(&inspected));
            }
            Err(_) => return Err("the bytes are not UTF-8; use the format `%B`".into()),
        },
        'p' => return Ok(format!("Binary(\"{}\")", format.pad(base64))),
        'b' => {
            let mut lines = String::new();
            for line in base64.as_bytes().chunks(60) {
                lines.push_str(&String::from_utf8_lossy(line));
                lines.push('\n');
            }
            lines
        }
        'B' => base64.to_owned(),
        'u' => base64.replace('+', "-").replace('/', "_"),
        't' => "Binary".to_owned(),
        'T' => "BINARY".to_owned(),
        _ => return format.no_such_letter("Binary", "bButTsp"),
    };
    if format.alt {
        let mut inspected = String::new();
        ruby_inspect(&text, &mut inspected);
        return Ok(format.pad(&inspected));
    }
    Ok(format.pad(&text))
}
