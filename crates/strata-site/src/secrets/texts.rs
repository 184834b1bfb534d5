//! Recognizes the text of a secret in other values.

use aho_corasick::AhoCorasick;
use hashbrown::HashSet;
use strata_value::{Kind, Value};

use super::content;

/// A shorter secret would be found inside other strings by chance. It hides only equal strings.
pub(crate) const MIN_CONTAINED_BYTES: usize = 6;

/// A longer run of letters is hardly the start of another word.
const MAX_WORD_BYTES: usize = 12;

/// A smaller number equals too many counts and ports to tell anything about a secret.
const MIN_SECRET_NUMBER: u64 = 1000;

/// Finds the hidden texts in other texts.
pub(crate) struct TextSearch<'t> {
    texts: &'t HashSet<String>,
    /// Those of them that also count inside other texts.
    searched: Vec<&'t str>,
    /// Finds the `searched` ones. `None` if there are too many texts to search for. Then every text counts as hidden.
    parts: Option<AhoCorasick>,
}

impl<'t> TextSearch<'t> {
    pub(crate) fn new(texts: &'t HashSet<String>) -> Self {
        // A text that has ciphertext or a private key in it is already hidden for its content.
        let is_searched =
            |text: &&str| text.len() >= MIN_CONTAINED_BYTES && !content::is_secret(text);
        let searched: Vec<_> = texts.iter().map(String::as_str).filter(is_searched).collect();
        Self { texts, parts: AhoCorasick::new(&searched).ok(), searched }
    }

    pub(crate) fn finds(&self, text: &str) -> bool {
        self.texts.contains(text.trim()) || self.finds_inside(text) || self.finds_beside_token(text)
    }

    /// A password such as `postgres` is also the start of harmless words such as `postgresql`. Hiding
    /// those would only give it away.
    fn finds_inside(&self, text: &str) -> bool {
        let Some(parts) = &self.parts else { return true };
        parts.find_overlapping_iter(text).any(|found| {
            let goes_on =
                text[found.end()..].starts_with(|c: char| c.is_alphanumeric() || c == '_');
            !(is_plain_word(&text[found.range()]) && goes_on)
        })
    }

    /// A diff writes a host's own strings as tokens, also inside a secret. For the secret `web1-orchid`, a
    /// command reads `dump -p %{trusted.hostname}-orchid`. So the text beside a token must be part of none.
    fn finds_beside_token(&self, text: &str) -> bool {
        text.match_indices("%{").any(|(start, _)| {
            let end = text[start..].find('}').map_or(text.len(), |at| start + at + 1);
            let before = start.checked_sub(MIN_CONTAINED_BYTES).and_then(|at| text.get(at..start));
            let after = text.get(end..end + MIN_CONTAINED_BYTES);
            before
                .into_iter()
                .chain(after)
                .any(|edge| self.searched.iter().any(|it| it.contains(edge)))
        })
    }
}

/// Returns the text by which a leaf is recognized elsewhere. A block of YAML adds a line break to it.
pub(crate) fn text_of(leaf: &Value) -> Option<String> {
    match leaf.kind() {
        Kind::Int(number) if number.unsigned_abs() >= MIN_SECRET_NUMBER => Some(number.to_string()),
        Kind::String(text) if !text.trim().is_empty() => Some(text.trim().to_owned()),
        _ => None,
    }
}

/// Whether a text may be a password. A short one, a number, an address and a path hardly are.
pub(crate) fn may_be_password(text: &str) -> bool {
    // Base64 can start with a slash too, but has capitals.
    let is_path = text.starts_with('/') && !text.contains(char::is_uppercase);
    text.len() >= MIN_CONTAINED_BYTES && text.contains(char::is_alphabetic) && !is_path
}

/// Whether another value would hardly have this text by chance, as it may have `8080` or `postgres`.
pub(crate) fn is_distinctive(text: &str) -> bool {
    may_be_password(text) && !is_plain_word(text)
}

pub(crate) fn is_plain_word(text: &str) -> bool {
    text.len() <= MAX_WORD_BYTES && text.bytes().all(|byte| byte.is_ascii_lowercase())
}
