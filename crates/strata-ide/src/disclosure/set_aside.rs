//! The half-typed parts of a file, which an editor has left out of the text that it gave the workspace.

/// Without a part that has one of these, a secret could look like a plain value.
const SECRET_WORDS: [&str; 2] = ["sensitive", "ephemeral"];

/// The parts of one file of YAML or HCL.
#[derive(Default)]
pub(crate) struct SetAside(String);

impl SetAside {
    /// Adds a part, unless that may declare a secret. The workspace must then get the file with its error.
    #[must_use]
    pub(crate) fn try_add(&mut self, part: &str) -> bool {
        let lower_case = part.to_ascii_lowercase();
        if SECRET_WORDS.iter().any(|word| lower_case.contains(word)) {
            return false;
        }
        self.0.push_str(part);
        true
    }

    /// Whether a part may have an anchor of YAML.
    pub(crate) fn may_have_anchor(&self) -> bool {
        self.0.contains('&')
    }

    /// Whether a part has a name.
    pub(crate) fn has_word(&self, name: &str) -> bool {
        let is_in_name = |c: char| c.is_alphanumeric() || matches!(c, '_' | '-' | ':');
        self.0.split(|c| !is_in_name(c)).any(|word| word.trim_end_matches(':') == name)
    }

    /// Whether a part may have a token of Hiera that looks up a key.
    pub(super) fn may_look_up(&self, key: &str) -> bool {
        self.0.contains("%{") && self.has_word(key)
    }
}
