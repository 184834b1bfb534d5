//! Guesses from names what may be a secret, although nothing declares it.

use super::content;
use crate::data_file::DataFile;
use crate::records::SENSITIVE;

/// A generous guess, for places where a hidden value is hardly missed: excerpts, comments and hints.
pub(crate) fn suggests_secret(text: &str) -> bool {
    const PARTS: [&str; 6] = ["passw", "phrase", "secret", "token", "credential", "private"];
    const ENDINGS: [&str; 10] =
        ["pass", "pw", "pwd", "pin", "key", "code", "psk", "salt", "otp", "community"];
    let text = text.to_ascii_lowercase();
    let words = text.split(|c: char| !c.is_ascii_alphabetic());
    let mut words = words.flat_map(|word| [word, word.trim_end_matches('s')]);
    PARTS.iter().any(|part| text.contains(part))
        || words.any(|word| ENDINGS.iter().any(|ending| word.ends_with(ending)))
}

/// Returns the code of a default or an assignment, or a placeholder if its name or its text suggests a secret.
pub fn shown_code<'c>(name: &str, code: &'c str) -> &'c str {
    if matches!(code, "true" | "false" | "undef" | "null" | "''" | "\"\"" | "[]" | "{}") {
        return code;
    }
    let may_be_secret = suggests_secret(name) || suggests_secret(code) || content::is_secret(code);
    if may_be_secret { SENSITIVE } else { code }
}

/// Whether a file's name or directory says that it is for secrets.
pub(crate) fn is_suspect_file(file: &DataFile) -> bool {
    is_suspect_path(file.text.name())
}

pub(crate) fn is_suspect_path(path: &str) -> bool {
    let mut parts = path.rsplit('/').take(2);
    parts.any(|part| part.contains("eyaml") || part.starts_with("secret"))
}
