//! The escapes of URLs and HTML, and `CGI`.

use super::options::parsed_str;
use crate::{Builtin, Encoding, OBJECT, Result, Ruby, Text, Value, method};

/// The punctuation that RFC 3986 never escapes.
pub(super) const UNRESERVED: &str = "-._~";

/// The punctuation that `URI::DEFAULT_PARSER.escape` keeps.
pub const SAFE_IN_URI: &str = "-_.!~*'();/?:@&=+$,[]";

pub(super) static CGI: Builtin = Builtin::class("CGI", &OBJECT).class_methods(&[&[
    method("escape", 1..=1, |vm, call| encode_form(vm, call.get(0), UNRESERVED)),
    method("unescape", 1..=2, |vm, call| {
        if call.arguments.len() > 1 {
            return Err(vm.unsupported("`CGI.unescape` with an encoding"));
        }
        Ok(vm.string(decode_form(&parsed_str(vm, call.get(0))?)))
    }),
    method("escapeHTML escape_html h", 1..=1, |vm, call| escape_html(vm, call.get(0))),
    method("unescapeHTML unescape_html", 1..=1, |vm, call| unescape_html(vm, call.get(0))),
]]);

/// Writes each byte as `%XX`, except for letters, digits and the `kept` punctuation.
pub fn percent_encode(bytes: &[u8], kept: &str) -> String {
    let mut out = String::with_capacity(bytes.len());
    for byte in bytes {
        if byte.is_ascii_alphanumeric() || kept.as_bytes().contains(byte) {
            out.push(char::from(*byte));
        } else {
            out.extend(escaped(*byte));
        }
    }
    out
}

pub(super) fn escaped(byte: u8) -> [char; 3] {
    let digit = |number: u8| char::from(b"0123456789ABCDEF"[usize::from(number)]);
    ['%', digit(byte >> 4), digit(byte & 15)]
}

/// Reads a string for [`percent_encode`].
pub(super) fn encode(ruby: &Ruby, string: Value, kept: &str) -> Result<String> {
    let text = ruby.text(string)?;
    ruby.spend(text.bytes().len() / 4)?;
    let out = percent_encode(text.bytes(), kept);
    ruby.check_bytes(out.len())?;
    Ok(out)
}

/// Like [`encode`], with `+` for a space.
pub(super) fn encode_form(ruby: &Ruby, string: Value, kept: &str) -> Result {
    Ok(ruby.string(encode(ruby, string, kept)?.replace("%20", "+")))
}

/// Reads the two digits after a `%`.
fn escaped_byte(rest: &str) -> Option<u8> {
    u8::from_str_radix(rest.get(..2).filter(|it| !it.starts_with('+'))?, 16).ok()
}

pub(super) fn has_valid_escapes(text: &str) -> bool {
    text.split('%').skip(1).all(|it| escaped_byte(it).is_some())
}

/// An invalid escape stays as it is.
pub(super) fn decode(text: &str) -> Text {
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next().unwrap_or_default());
    for part in parts {
        let (byte, rest) = escaped_byte(part).map_or((b'%', part), |it| (it, &part[2..]));
        bytes.push(byte);
        bytes.extend(rest.bytes());
    }
    Text::new(bytes, Encoding::Utf8)
}

pub(super) fn decode_form(text: &str) -> Text {
    decode(&text.replace('+', " "))
}

const ENTITIES: [(char, &str); 6] =
    [('&', "amp"), ('<', "lt"), ('>', "gt"), ('"', "quot"), ('\'', "#39"), ('\'', "apos")];

pub(super) fn escape_html(ruby: &Ruby, string: Value) -> Result {
    let mut out = String::new();
    for char in parsed_str(ruby, string)?.chars() {
        match ENTITIES.iter().find(|it| it.0 == char) {
            Some((_, name)) => out.extend(["&", name, ";"]),
            None => out.push(char),
        }
        ruby.check_bytes(out.len())?;
    }
    Ok(ruby.string(out))
}

fn unescape_html(ruby: &Ruby, string: Value) -> Result {
    let text = parsed_str(ruby, string)?;
    let mut parts = text.split('&').peekable();
    let mut out = String::from(parts.next().unwrap_or_default());
    while let Some(part) = parts.next() {
        if let Some((name, rest)) = part.split_once(';')
            && let Some(char) = entity(name)
        {
            out.push(char);
            out.push_str(rest);
        } else if part.starts_with('#') || part.len() < 2 && parts.peek().is_some() {
            // Ruby may overlook the entity after a broken one.
            return Err(ruby.unsupported("a broken entity in HTML"));
        } else {
            out.extend(["&", part]);
        }
    }
    Ok(ruby.string(out))
}

fn entity(name: &str) -> Option<char> {
    let Some(number) = name.strip_prefix('#').filter(|it| !it.contains('+')) else {
        return ENTITIES.iter().find(|it| it.1 == name).map(|it| it.0);
    };
    let (digits, radix) = number.strip_prefix(['x', 'X']).map_or((number, 10), |it| (it, 16));
    char::from_u32(u32::from_str_radix(digits, radix).ok()?).filter(|it| *it != char::MAX)
}
