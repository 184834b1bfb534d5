//! How Ruby 3.1 writes floats, strings and symbols.

use std::fmt::Write as _;
use std::sync::OnceLock;

use fancy_regex::Regex;

/// Appends a float like Ruby: always with a fraction, and with an exponent outside `1e-4..1e15`.
///
/// A larger number that has digits after the point keeps them instead.
pub fn ruby_float(n: f64, out: &mut String) {
    if n.is_nan() {
        return out.push_str("NaN");
    }
    if n.is_infinite() {
        return out.push_str(if n > 0.0 { "Infinity" } else { "-Infinity" });
    }
    let text = with_even_tie(n, format!("{n:e}"), |places| format!("{n:.places$e}"));
    let (mantissa, exponent) = text.split_once('e').unwrap_or((&text, "0"));
    let exponent: i32 = exponent.parse().unwrap_or(0);
    let is_plain = (-4..15).contains(&exponent) || exponent > 0 && n.fract() != 0.0;
    let point = if is_plain {
        let text = with_even_tie(n, format!("{n}"), |places| format!("{n:.places$}"));
        out.push_str(&text);
        !text.contains('.')
    } else {
        out.push_str(mantissa);
        !mantissa.contains('.')
    };
    if point {
        out.push_str(".0");
    }
    if !is_plain {
        let sign = if exponent < 0 { '-' } else { '+' };
        let _ = write!(out, "e{sign}{:02}", exponent.abs());
    }
}

/// If two shortest forms are equally near, Ruby takes the even one. Rust does that only for a given precision.
fn with_even_tie(n: f64, shortest: String, to_places: impl Fn(usize) -> String) -> String {
    if shortest.len() <= f64::DIGITS as usize {
        return shortest;
    }
    let fraction = shortest.split_once('.').unwrap_or_default().1;
    let even = to_places(fraction.bytes().take_while(u8::is_ascii_digit).count());
    if even.parse() == Ok(n) { even } else { shortest }
}

/// Appends a double-quoted string like Ruby's `String#inspect`.
pub fn ruby_inspect(text: &str, out: &mut String) {
    inspect_broken(text.as_bytes(), out);
}

/// Like [`ruby_inspect`], for UTF-8 that may be invalid.
pub fn inspect_broken(bytes: &[u8], out: &mut String) {
    quoted(bytes, out, escaped);
}

/// Like [`ruby_inspect`], for a binary string. This is also its `dump`.
pub fn inspect_binary(bytes: &[u8], out: &mut String) {
    quoted(bytes, out, |c, next, out| {
        if c.is_ascii() {
            dumped(c, next, out);
        } else {
            hexadecimal(c.encode_utf8(&mut [0; 4]).as_bytes(), out);
        }
    });
}

/// `String#dump`, for UTF-8 that may be invalid.
pub fn dump(bytes: &[u8], out: &mut String) {
    quoted(bytes, out, dumped);
}

/// `write` gets each character with the next one.
fn quoted(bytes: &[u8], out: &mut String, write: impl Fn(char, Option<char>, &mut String)) {
    out.reserve(bytes.len() + 2);
    out.push('"');
    for chunk in bytes.utf8_chunks() {
        let mut chars = chunk.valid().chars().peekable();
        while let Some(c) = chars.next() {
            write(c, chars.peek().copied(), out);
        }
        hexadecimal(chunk.invalid(), out);
    }
    out.push('"');
}

fn hexadecimal(bytes: &[u8], out: &mut String) {
    for byte in bytes {
        // Writing to a string cannot fail.
        let _ = write!(out, "\\x{byte:02X}");
    }
}

fn dumped(c: char, next: Option<char>, out: &mut String) {
    if !c.is_ascii() {
        code_point(c, out);
    } else if c.is_ascii_control() && byte_escape(c as u8).is_none() {
        hexadecimal(&[c as u8], out);
    } else {
        escaped(c, next, out);
    }
}

/// Like [`ruby_inspect`], for a symbol.
pub fn inspect_symbol(name: &str, out: &mut String) {
    out.push(':');
    if is_plain_symbol(name) {
        out.push_str(name);
    } else if name.is_ascii() {
        dump(name.as_bytes(), out);
    } else {
        ruby_inspect(name, out);
    }
}

fn escaped(c: char, next: Option<char>, out: &mut String) {
    match c {
        '"' => out.push_str("\\\""),
        '\\' => out.push_str("\\\\"),
        // These would start a Ruby interpolation.
        '#' if matches!(next, Some('{' | '$' | '@')) => out.push_str("\\#"),
        c if c.is_ascii() => match byte_escape(c as u8) {
            Some(letter) => out.extend(['\\', letter]),
            None if c.is_ascii_control() => code_point(c, out),
            None => out.push(c),
        },
        c if is_printable(c) => out.push(c),
        c => code_point(c, out),
    }
}

fn code_point(c: char, out: &mut String) {
    let code = u32::from(c);
    let _ =
        if code > 0xFFFF { write!(out, "\\u{{{code:X}}}") } else { write!(out, "\\u{code:04X}") };
}

const fn byte_escape(byte: u8) -> Option<char> {
    Some(match byte {
        b'\n' => 'n',
        b'\r' => 'r',
        b'\t' => 't',
        0x0c => 'f',
        0x0b => 'v',
        0x08 => 'b',
        0x07 => 'a',
        0x1b => 'e',
        _ => return None,
    })
}

/// Whether Ruby 3.1 (Unicode 13) leaves this non-ASCII character unescaped.
pub fn is_printable(c: char) -> bool {
    static PRINTABLE: OnceLock<Option<Regex>> = OnceLock::new();
    // Latin letters need not wait for the table.
    if matches!(c, '\u{a0}'..='\u{377}') {
        return true;
    }
    let class = r"\A[\x{85}[\p{age:13.0}&&[^\p{Cc}\p{Cn}\p{Zl}\p{Zp}]]]\z";
    let regex = PRINTABLE.get_or_init(|| Regex::new(class).ok());
    let mut buffer = [0; 4];
    let text = c.encode_utf8(&mut buffer);
    regex.as_ref().is_some_and(|regex| regex.is_match(&*text).unwrap_or(false))
}

/// Whether Ruby writes the symbol without quotes.
fn is_plain_symbol(name: &str) -> bool {
    const OPERATORS: [&str; 28] = [
        "+", "-", "*", "/", "%", "**", "==", "===", "=~", "!", "!=", "!~", "<", "<=", "<=>", ">",
        ">=", "<<", ">>", "[]", "[]=", "&", "|", "^", "~", "+@", "-@", "`",
    ];
    let word = |text: &str| {
        let mut chars = text.chars();
        chars.next().is_some_and(|c| c.is_ascii_alphabetic() || c == '_' || !c.is_ascii())
            && chars.all(|c| c.is_ascii_alphanumeric() || c == '_' || !c.is_ascii())
            && text.chars().all(|c| c.is_ascii() || is_printable(c))
    };
    match name.as_bytes() {
        [b'$', special] if b"~*$?!@/\\;,.=:<>\"&`'+0".contains(special) => return true,
        [b'$', b'-', option] => return option.is_ascii_alphanumeric() || *option == b'_',
        [b'$', b'1'..=b'9', digits @ ..] => return digits.iter().all(u8::is_ascii_digit),
        _ => {}
    }
    let variable = ["@@", "@", "$"].into_iter().find_map(|sigil| name.strip_prefix(sigil));
    match variable {
        Some(name) => word(name),
        None => word(name.trim_suffix(['?', '!', '='])) || OPERATORS.contains(&name),
    }
}
