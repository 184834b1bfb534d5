//! Decides whether Ruby can parse a Puppetfile. r10k deploys nothing of an environment otherwise.

use strata_ruby::syntax::{self, Form, Kind, OTHER_ENCODING, ParseError};

use crate::dependencies::Flaw;

/// Returns the first error for which Ruby refuses a Puppetfile.
///
/// A file that exceeds a limit of Strata, or that names another encoding than UTF-8, has none.
pub fn puppetfile_error(bytes: &[u8]) -> Option<Flaw> {
    let text = String::from_utf8_lossy(bytes);
    let (offset, reason) = match syntax::parse(&text, Form::Ruby) {
        Err(ParseError::Syntax { message, span }) => (span.start as usize, message),
        Err(_) => return None,
        Ok(code) => {
            let has_other_encoding =
                matches!(code.body.kind, Kind::Unsupported { construct: OTHER_ENCODING, .. });
            if has_other_encoding || std::str::from_utf8(bytes).is_ok() {
                return None;
            }
            (first_stray_byte(&text)?, "invalid UTF-8".to_owned())
        }
    };
    // An error at the end of the file belongs to its last line with text.
    let before = &text.as_bytes()[..offset.min(text.trim_end().len())];
    Some(Flaw::new(memchr::memchr_iter(b'\n', before).count() + 1, &reason, ""))
}

/// Finds a replaced byte outside the comments. Ruby takes any bytes in a comment.
fn first_stray_byte(text: &str) -> Option<usize> {
    let comments = syntax::comments(text);
    let is_in_comment =
        |offset: u32| comments.iter().any(|span| (span.start..span.end).contains(&offset));
    let mut replaced = text.match_indices(char::REPLACEMENT_CHARACTER);
    Some(replaced.find(|(offset, _)| !is_in_comment(*offset as u32))?.0)
}
