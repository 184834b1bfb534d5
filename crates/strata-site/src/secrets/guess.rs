//! Guesses from names what may be a secret, although nothing declares it.

use super::words::is_exempt;
use super::{Names, content};
use crate::model::records::SENSITIVE;

/// Returns the code of a default or an assignment, or a placeholder if [that has a secret](Names::hides_code).
pub fn shown_code<'c>(name: &str, code: &'c str) -> &'c str {
    if Names::default().hides_code(name, code) { SENSITIVE } else { code }
}

impl Names {
    /// Whether the code that sets a name has a secret by its content, or a guessed one.
    pub fn hides_code(&self, name: &str, code: &str) -> bool {
        let is_empty = matches!(code, "undef" | "null" | "''" | "\"\"" | "[]" | "{}");
        let is_variable = code.starts_with('$') && !code.contains([' ', '(']);
        if is_empty || is_variable || is_exempt(code.trim_matches(['"', '\''])) {
            return false;
        }
        self.is_secret(name) || self.is_guessed_in(code) || content::is_secret(code)
    }
}

/// Whether the name of a file or of its directory says that it is for secrets.
pub fn is_suspect_path(path: &str) -> bool {
    let mut parts = path.rsplit('/').take(2);
    parts.any(|part| part.contains("eyaml") || part.starts_with("secret"))
}
