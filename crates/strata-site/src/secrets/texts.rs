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

/// How much of a hidden text the automaton holds. It takes hundreds of bytes for each, and a text may be a whole file.
const MAX_START_BYTES: usize = 128;

/// Finds the hidden texts in other texts.
pub(crate) struct TextSearch<'t> {
    texts: &'t HashSet<String>,
    /// The texts that are long enough to count inside other texts too.
    searched: Vec<&'t str>,
    /// Finds the starts of the `searched` ones. `None` if there are too many. Then every text counts as hidden.
    starts: Option<AhoCorasick>,
    /// Whether a key that is a plain word, such as `vault`, passes for a coincidence.
    spares_plain_keys: bool,
}

impl<'t> TextSearch<'t> {
    pub(crate) fn new(texts: &'t HashSet<String>) -> Self {
        // A text that has ciphertext or a private key in it is already hidden for its content.
        let is_searched =
            |text: &&str| text.len() >= MIN_CONTAINED_BYTES && !content::is_secret(text);
        let searched: Vec<_> = texts.iter().map(String::as_str).filter(is_searched).collect();
        let starts =
            searched.iter().map(|text| &text.as_bytes()[..text.len().min(MAX_START_BYTES)]);
        Self { texts, starts: AhoCorasick::new(starts).ok(), searched, spares_plain_keys: false }
    }

    /// Makes a search for whole values, in which one such key would hide all the values beside it.
    pub(crate) fn sparing_plain_keys(texts: &'t HashSet<String>) -> Self {
        Self { spares_plain_keys: true, ..Self::new(texts) }
    }

    /// Like [`Self::finds`], for the key of a map.
    pub(crate) fn finds_in_key(&self, key: &str) -> bool {
        !(self.spares_plain_keys && is_plain_word(key)) && self.finds(key)
    }

    /// Like [`Self::finds`], for a sentence of Strata's own. A plain word counts only in quotes or brackets there.
    pub(crate) fn finds_in_prose(&self, text: &str) -> bool {
        let mut quoted = text.split(['`', '"', '\'', '[', ']', ':']).skip(1);
        let has_distinctive =
            || self.searched.iter().any(|secret| !is_plain_word(secret) && text.contains(secret));
        self.finds(text) && (has_distinctive() || quoted.any(|piece| self.finds(piece)))
    }

    /// Whether a text is one of the hidden ones, or has one inside.
    pub(crate) fn finds(&self, text: &str) -> bool {
        self.texts.contains(text.trim()) || self.finds_inside(text) || self.finds_beside_token(text)
    }

    /// Whether a text has a hidden one inside, other than as the start of a longer word.
    ///
    /// A password such as `postgres` is also the start of harmless words such as `postgresql`. Hiding
    /// those would only give it away.
    fn finds_inside(&self, text: &str) -> bool {
        let Some(starts) = &self.starts else { return true };
        for found in starts.find_overlapping_iter(text) {
            let secret = self.searched[found.pattern().as_usize()];
            let Some(after) = text[found.start()..].strip_prefix(secret) else { continue };
            let word_goes_on = after.starts_with(|c: char| c.is_alphanumeric() || c == '_');
            if !(word_goes_on && is_plain_word(secret)) {
                return true;
            }
        }
        false
    }

    /// Whether the bytes beside a token are part of a hidden text.
    ///
    /// A diff writes a host's own strings as tokens, also inside a secret. For the secret `web1-orchid`, a
    /// command reads `dump -p %{trusted.hostname}-orchid`.
    fn finds_beside_token(&self, text: &str) -> bool {
        for (start, _) in text.match_indices("%{") {
            let end = text[start..].find('}').map_or(text.len(), |at| start + at + 1);
            let before = start.checked_sub(MIN_CONTAINED_BYTES).and_then(|at| text.get(at..start));
            let after = text.get(end..end + MIN_CONTAINED_BYTES);
            for edge in before.into_iter().chain(after) {
                if self.searched.iter().any(|secret| secret.contains(edge)) {
                    return true;
                }
            }
        }
        false
    }
}

/// Returns the text by which a leaf is recognized elsewhere. A block of YAML adds a line break to it.
pub fn text_of(leaf: &Value) -> Option<String> {
    match leaf.kind() {
        Kind::Int(number) if number.unsigned_abs() >= MIN_SECRET_NUMBER => Some(number.to_string()),
        Kind::String(text) if !text.trim().is_empty() => Some(text.trim().to_owned()),
        _ => None,
    }
}

/// Whether a text may be a password. A short one, a number, an address and a path hardly are.
pub fn may_be_password(text: &str) -> bool {
    // Base64 can start with a slash too, but has capitals.
    let is_path = text.starts_with('/') && !text.contains(char::is_uppercase);
    text.len() >= MIN_CONTAINED_BYTES && text.contains(char::is_alphabetic) && !is_path
}

/// Whether another value would hardly have this text by chance, as it may have `8080` or `postgres`.
pub fn is_distinctive(text: &str) -> bool {
    may_be_password(text) && !is_plain_word(text) && !is_region(text)
}

/// Whether a text names a region of a cloud, such as `eu-west-1` or `us-central1`. Paths often have one.
fn is_region(text: &str) -> bool {
    const DIRECTIONS: [&str; 5] = ["north", "south", "east", "west", "central"];
    let Some((area, rest)) = text.split_once('-') else { return false };
    let name = rest.trim_end_matches(|c: char| c.is_ascii_digit()).trim_end_matches('-');
    let is_direction = DIRECTIONS
        .iter()
        .any(|direction| name.starts_with(direction) && name.len() <= "southeast".len());
    is_plain_word(area)
        && is_direction
        && rest.len() <= name.len() + "-10".len()
        && rest.len() > name.len()
}

/// Keeps the texts that are [distinctive](is_distinctive).
pub(super) fn distinctive_among(texts: impl IntoIterator<Item = String>) -> HashSet<String> {
    texts.into_iter().filter(|text| is_distinctive(text)).collect()
}

pub(crate) fn is_plain_word(text: &str) -> bool {
    text.len() <= MAX_WORD_BYTES && text.bytes().all(|byte| byte.is_ascii_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_secrets_with_one_start_are_found_only_as_a_whole() {
        // The limit falls inside a character.
        let start = format!("x{}", "é".repeat(MAX_START_BYTES));
        let texts = HashSet::from([format!("{start}-orchid"), format!("{start}-tulip")]);
        let search = TextSearch::new(&texts);
        assert!(search.finds(&format!("a {start}-orchids")));
        assert!(search.finds(&format!("{start}-rose {start}-tulip")));
        assert!(!search.finds(&format!("a {start}-rose")));
        assert!(!search.finds(&start));
    }

    #[test]
    fn the_search_for_a_whole_file_is_smaller_than_the_file() {
        let file = "line: 1\n".repeat(20_000);
        let texts = HashSet::from([file.clone()]);
        assert!(TextSearch::new(&texts).starts.unwrap().memory_usage() < file.len());
    }
}
