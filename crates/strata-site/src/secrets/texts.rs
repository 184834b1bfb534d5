//! Collects the texts of secrets, and recognizes their copies in other values.
//!
//! Equal text is a copy only if it cannot be a coincidence. So a region, an address or a guessed word is never searched for.
//! A text such as `shop-backend` may be a password or a name. It is found in `dump -p shop-backend`, but not in a path,
//! a title or the value of `user`.

use aho_corasick::AhoCorasick;
use hashbrown::HashSet;
use strata_guess::{Rarity, Secrets, describes_setting};
use strata_value::{Step, Value};

use super::filter::Filter;
use super::{content, scalar_text};
use crate::diff::Diff;

/// A shorter secret would be found inside other strings by chance. It hides only equal strings.
pub(crate) const MIN_CONTAINED_BYTES: usize = 6;

/// How much of a hidden text the automaton holds. It takes hundreds of bytes for each, and a text may be a whole file.
const MAX_START_BYTES: usize = 128;

/// The texts that are hidden wherever they appear. They are in plain text, so it has no `Debug`.
#[derive(Clone, Default)]
pub struct SecretTexts {
    /// The texts that count wherever they appear, even in a key or a title.
    certain: HashSet<String>,
    /// The texts that may be names, such as `shop-backend`. They count only as a whole word in a value.
    doubtful: HashSet<String>,
    /// The declared secrets that are words. Only a publication hides their copies, because those may be a coincidence.
    words: HashSet<String>,
}

impl SecretTexts {
    /// Adds the marked parts of a named value, and with `guesses` the parts whose names suggest a secret.
    pub fn add_named(&mut self, guesses: Option<&Secrets>, name: &str, value: &Value) {
        // The names in `lookup_options` are those of other keys, and `convert_to: Sensitive` is not a password.
        if name == "lookup_options" {
            return;
        }
        if value.contains_marks() {
            for (path, part) in value.leaves().filter(|(_, part)| part.contains_marks()) {
                let name = last_name(name, path.steps());
                self.add_declared(&name, part);
                if let Some(text) = part.unmark().0.as_str()
                    && may_be_password(text)
                    && !describes_setting(&name)
                {
                    self.words.insert(text.to_owned());
                }
            }
        }
        for leaf in guesses.map_or_default(|judge| judge.leaves_in(name, value)) {
            self.add_guessed(&scalar_text(&leaf).unwrap_or_default());
        }
    }

    /// Adds a declared or a used secret. If that is a map or a list, it also has public values, such as a user.
    pub fn add_declared(&mut self, name: &str, value: &Value) {
        for (path, leaf) in value.unmark_deep().0.leaves() {
            let Some(text) = scalar_text(leaf) else { continue };
            self.certain.extend(content::url_passwords(&text).map(str::to_owned));
            let is_short_code = text.len() < MIN_CONTAINED_BYTES
                && text.contains(char::is_numeric)
                && text.chars().any(char::is_alphabetic);
            let is_setting = describes_setting(&last_name(name, path.steps()));
            match Rarity::of(&text) {
                Rarity::Unique => self.add_certain(&text),
                Rarity::Name | Rarity::Common if is_setting => {}
                Rarity::Name if path.is_empty() => self.add_certain(&text),
                Rarity::Common if path.is_empty() && is_short_code => self.add_certain(&text),
                Rarity::Name | Rarity::Common => self.add_guessed(&text),
            }
        }
    }

    /// Adds a text that may be a secret. The rarer it is, the more of its copies are hidden.
    pub fn add_guessed(&mut self, text: &str) {
        match Rarity::of(text) {
            Rarity::Common => {}
            Rarity::Name => drop(self.doubtful.insert(text.to_owned())),
            Rarity::Unique => self.add_certain(text),
        }
    }

    /// Adds a text, however common it is. An excerpt may show only one of its lines, so those count too.
    pub fn add_certain(&mut self, text: &str) {
        if self.certain.insert(text.to_owned()) && text.contains('\n') {
            let lines = text.lines().map(str::trim);
            let rare_lines =
                lines.filter(|line| !line.contains(' ') && Rarity::of(line) == Rarity::Unique);
            self.certain.extend(rare_lines.map(str::to_owned));
        }
    }

    pub fn extend(&mut self, more: Self) {
        self.certain.extend(more.certain);
        self.doubtful.extend(more.doubtful);
        self.words.extend(more.words);
    }

    /// Hides their copies in a diff.
    pub fn hide_in(&self, diff: &mut Diff) {
        Filter::new(self).hide(diff);
    }

    pub fn is_empty(&self) -> bool {
        self.certain.is_empty() && self.doubtful.is_empty()
    }

    pub fn iter(&self) -> impl Iterator<Item = &str> {
        self.certain.iter().chain(&self.doubtful).map(String::as_str)
    }
}

/// Returns the last key of a path into a named value.
fn last_name(root: &str, steps: &[Step]) -> String {
    let last_key = steps.iter().rfind(|step| matches!(step, Step::Key(_)));
    last_key.map_or_else(|| root.to_owned(), ToString::to_string)
}

/// Finds some [`SecretTexts`] in other texts.
pub(crate) struct TextSearch<'t> {
    texts: &'t SecretTexts,
    /// The texts that are long enough to count inside other texts too.
    searched: Vec<&'t str>,
    /// Finds the first bytes of each `searched` text. `None` if there are too many. Then every text counts as hidden.
    starts: Option<AhoCorasick>,
}

impl<'t> TextSearch<'t> {
    pub(crate) fn new(texts: &'t SecretTexts) -> Self {
        Self::of(texts, texts.iter())
    }

    /// Also finds the declared words.
    pub(crate) fn for_publishing(texts: &'t SecretTexts) -> Self {
        Self::of(texts, texts.iter().chain(texts.words.iter().map(String::as_str)))
    }

    fn of(texts: &'t SecretTexts, wanted: impl Iterator<Item = &'t str>) -> Self {
        // A text that has ciphertext or a private key in it is already hidden for its content.
        let is_searched =
            |text: &&str| text.len() >= MIN_CONTAINED_BYTES && !content::is_secret(text);
        let searched: Vec<_> = wanted.filter(is_searched).collect();
        let starts =
            searched.iter().map(|text| &text.as_bytes()[..text.len().min(MAX_START_BYTES)]);
        Self { texts, starts: AhoCorasick::new(starts).ok(), searched }
    }

    /// Whether a value or a line is one of the secrets, or has one inside.
    pub(crate) fn finds(&self, text: &str) -> bool {
        self.finds_with(text, true)
    }

    /// Like [`Self::finds`], for a key, a title or a message. These contain names, so a doubtful text does not count.
    pub(crate) fn finds_in_name(&self, text: &str) -> bool {
        self.finds_with(text, false)
    }

    fn finds_with(&self, text: &str, counts_doubtful: bool) -> bool {
        let Some(starts) = &self.starts else { return true };
        for found in starts.find_overlapping_iter(text) {
            let secret = self.searched[found.pattern().as_usize()];
            let (before, rest) = text.split_at(found.start());
            let Some(after) = rest.strip_prefix(secret) else { continue };
            let is_in_name = |c: char| c.is_alphanumeric() || "-_./".contains(c);
            let stands_alone = !before.ends_with(is_in_name) && !after.starts_with(is_in_name);
            let is_certain =
                self.texts.certain.contains(secret) || self.texts.words.contains(secret);
            let is_copy = if is_certain {
                stands_alone || Rarity::of(secret) > Rarity::Common
            } else {
                stands_alone && counts_doubtful
            };
            if is_copy {
                return true;
            }
        }
        self.texts.certain.contains(text.trim()) || self.finds_beside_token(text)
    }

    /// Whether the bytes beside a token are part of a secret.
    ///
    /// A diff writes a host's own strings as tokens, also inside a secret. For the secret `web1-orchid`, a
    /// command reads `dump -p %{trusted.hostname}-orchid`.
    fn finds_beside_token(&self, text: &str) -> bool {
        for (start, _) in text.match_indices("%{") {
            let end = text[start..].find('}').map_or(text.len(), |at| start + at + 1);
            let before = start.checked_sub(MIN_CONTAINED_BYTES).and_then(|at| text.get(at..start));
            let after = text.get(end..end + MIN_CONTAINED_BYTES);
            for edge in before.into_iter().chain(after) {
                let has_edge =
                    |secret: &&str| !secret.contains(char::is_whitespace) && secret.contains(edge);
                if self.searched.iter().any(has_edge) {
                    return true;
                }
            }
        }
        false
    }
}

/// Whether a text may be a password. A short one, a number, an address and a path hardly are.
pub(super) fn may_be_password(text: &str) -> bool {
    let is_word = text.len() >= MIN_CONTAINED_BYTES && text.chars().all(char::is_alphabetic);
    is_word && !strata_guess::is_harmless(text) || is_distinctive(text)
}

/// Whether another value would hardly have this text by chance, as it may have `8080` or `postgres`.
pub fn is_distinctive(text: &str) -> bool {
    Rarity::of(text) > Rarity::Common
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_secrets_with_one_start_are_found_only_as_a_whole() {
        // The limit falls inside a character.
        let start = format!("x{}", "é".repeat(MAX_START_BYTES));
        let mut texts = SecretTexts::default();
        texts.add_certain(&format!("{start}-orchid"));
        texts.add_certain(&format!("{start}-tulip"));
        let search = TextSearch::new(&texts);
        assert!(search.finds(&format!("a {start}-orchids")));
        assert!(search.finds(&format!("{start}-rose {start}-tulip")));
        assert!(!search.finds(&format!("a {start}-rose")));
        assert!(!search.finds(&start));
    }

    #[test]
    fn the_search_for_a_whole_file_is_smaller_than_the_file() {
        let file = "line: 1\n".repeat(20_000);
        let mut texts = SecretTexts::default();
        texts.add_certain(&file);
        assert!(TextSearch::new(&texts).starts.unwrap().memory_usage() < file.len());
    }
}
