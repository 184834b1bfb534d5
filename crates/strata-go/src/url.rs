//! Percent-encoding, as in Go's [`net/url`](https://pkg.go.dev/net/url) package.

/// Escapes a string for use in a URL query; a space becomes `+` (`url.QueryEscape`).
pub fn query_escape(text: &str) -> String {
    let digit = |value: u8| char::from(b"0123456789ABCDEF"[usize::from(value & 15)]);
    let mut out = String::with_capacity(text.len());
    for byte in text.bytes() {
        match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' | b'.' | b'~' => {
                out.push(char::from(byte));
            }
            b' ' => out.push('+'),
            _ => out.extend(['%', digit(byte >> 4), digit(byte)]),
        }
    }
    out
}

/// Decodes `%41` and `+` (`url.QueryUnescape`). Returns `None` if a `%` lacks its two hex digits.
pub fn query_unescape(text: &str) -> Option<Vec<u8>> {
    unescape(text, b' ')
}

/// Like [`query_unescape`], but leaves `+` unchanged (`url.PathUnescape`).
pub fn path_unescape(text: &str) -> Option<Vec<u8>> {
    unescape(text, b'+')
}

fn unescape(text: &str, plus: u8) -> Option<Vec<u8>> {
    let mut out = Vec::with_capacity(text.len());
    let mut bytes = text.bytes();
    while let Some(byte) = bytes.next() {
        out.push(match byte {
            b'+' => plus,
            b'%' => {
                let mut digit = || char::from(bytes.next()?).to_digit(16);
                (digit()? << 4 | digit()?) as u8
            }
            _ => byte,
        });
    }
    Some(out)
}
