//! Turns the bytes of a file into text.
//!
//! Editors of Windows start a file with a byte order mark. It ends here, so that no parser has to skip it.
//! Only [`as_text`] keeps it.

use std::borrow::Cow;
use std::sync::Arc;

use strata_diagnostics::Diagnostic;

/// Returns the offset at which the text of a file starts: after the byte order mark, if it has one.
pub fn text_start(bytes: &[u8]) -> usize {
    const MARK: &[u8] = b"\xEF\xBB\xBF";
    if bytes.starts_with(MARK) { MARK.len() } else { 0 }
}

/// Decodes a file as UTF-8, dropping a leading byte order mark.
///
/// Other encodings fail with the code `encoding`. The message gives `name` and either UTF-16,
/// if the mark says so, or the line and byte offset.
#[expect(clippy::result_large_err, reason = "there is at most one error per file")]
pub fn decode(name: &str, mut bytes: Vec<u8>) -> Result<Arc<str>, Diagnostic> {
    if is_utf16(&bytes) {
        return Err(utf16(name));
    }
    bytes.drain(..text_start(&bytes));
    match String::from_utf8(bytes) {
        Ok(text) => Ok(text.into()),
        Err(error) => Err(not_utf8(name, error.as_bytes(), error.utf8_error().valid_up_to())),
    }
}

/// Like [`decode`], but borrows the text, and returns `None` instead of an error.
pub fn decode_borrowed(bytes: &[u8]) -> Option<&str> {
    str::from_utf8(&bytes[text_start(bytes)..]).ok()
}

/// Like [`decode`], but replaces the bytes that are not UTF-8 with U+FFFD.
pub fn decode_lossy(bytes: &[u8]) -> Cow<'_, str> {
    String::from_utf8_lossy(&bytes[text_start(bytes)..])
}

/// Like [`decode`], but keeps the byte order mark for callers that write the file back.
#[expect(clippy::result_large_err, reason = "there is at most one error per file")]
pub fn as_text<'b>(name: &str, bytes: &'b [u8]) -> Result<&'b str, Diagnostic> {
    if is_utf16(bytes) {
        return Err(utf16(name));
    }
    std::str::from_utf8(bytes).map_err(|error| not_utf8(name, bytes, error.valid_up_to()))
}

fn is_utf16(bytes: &[u8]) -> bool {
    bytes.starts_with(&[0xFE, 0xFF]) || bytes.starts_with(&[0xFF, 0xFE])
}

#[cold]
fn utf16(name: &str) -> Diagnostic {
    Diagnostic::error("encoding", format!("{name} is UTF-16, not UTF-8"))
        .note("`>` in Windows PowerShell 5 writes UTF-16")
        .hint("save the file as UTF-8")
}

#[cold]
fn not_utf8(name: &str, bytes: &[u8], at: usize) -> Diagnostic {
    let line = 1 + memchr::memchr_iter(b'\n', &bytes[..at]).count();
    let byte = bytes[at];
    // From 0xA0 up, Latin-1 and Windows-1252 bytes equal their code points.
    let letter = char::from(byte);
    let note = match byte {
        0xA0.. => {
            format!("found byte 0x{byte:02X}, which is `{letter}` in Windows-1252 and Latin-1")
        }
        _ => format!("found byte 0x{byte:02X}"),
    };
    Diagnostic::error("encoding", format!("{name} is not UTF-8: line {line}, byte offset {at}"))
        .note(note)
        .hint("save the file as UTF-8, or encode binary data as Base64")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_byte_order_mark_is_dropped_unless_it_is_kept() {
        let bytes = b"\xEF\xBB\xBFk: v";
        assert_eq!(&*decode("a", bytes.to_vec()).expect("UTF-8"), "k: v");
        assert_eq!(decode_borrowed(bytes), Some("k: v"));
        assert_eq!(decode_lossy(b"\xEF\xBB\xBFk\xFF"), "k\u{fffd}");
        assert_eq!(as_text("a", bytes), Ok("\u{feff}k: v"));
    }

    #[test]
    fn utf_16_is_named_by_its_mark() {
        let utf16 = |text: &str, bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
            text.encode_utf16().flat_map(bytes).collect()
        };
        for text in ["\u{feff}a: ü\r\n", "\u{feff}"] {
            for bytes in [utf16(text, u16::to_le_bytes), utf16(text, u16::to_be_bytes)] {
                let error = as_text("a.yaml", &bytes).expect_err("UTF-16");
                assert_eq!(error.message, "a.yaml is UTF-16, not UTF-8", "{text:?}");
                assert_eq!(decode("a.yaml", bytes), Err(error));
            }
        }
        for text in ["", "a", "\0", "a: \0\n"] {
            assert_eq!(decode("a", text.into()).as_deref(), Ok(text));
        }
    }

    #[test]
    fn other_encodings_report_location_and_help() {
        let error = decode("a.yaml", b"a: 1\nb: \xFF\n".to_vec()).expect_err("no UTF-8");
        assert_eq!(error.message, "a.yaml is not UTF-8: line 2, byte offset 8");
        assert_eq!(
            error.hint.as_deref(),
            Some("save the file as UTF-8, or encode binary data as Base64")
        );
        let error = decode("a.yaml", b"a: Z\xFCrich\n".to_vec()).expect_err("Latin-1");
        assert_eq!(error.notes, ["found byte 0xFC, which is `ü` in Windows-1252 and Latin-1"]);
    }
}
