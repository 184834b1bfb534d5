//! Matches and ranks names by the words that people type.
//!
//! A name matches if it contains every word. Each word gets the [`Rank`] of its best place in the
//! name, and the name gets that of its worst word. For `port`, the order is `port`, `web::port`,
//! `web::ports` and `web::support`.

/// Matches the names that contain all of some words, in any order and letter case.
#[derive(Clone, Debug)]
pub struct Words {
    text: String,
    words: Vec<String>,
}

/// How well a word fits a name, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    /// It is the whole name.
    Whole,
    /// It is one of the name's parts, such as `port` in `web::port`.
    Part,
    /// It starts a part.
    StartOfPart,
    /// It is anywhere else.
    Inside,
}

impl Words {
    /// Splits a text at spaces, and at `*` for people who know globs.
    pub fn new(text: &str) -> Self {
        let words = text.split(|c: char| c.is_whitespace() || c == '*');
        let mut words: Vec<_> =
            words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect();
        words.sort_unstable();
        words.dedup();
        Self { text: text.trim().to_owned(), words }
    }

    /// The text as it was typed, which may be a path.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Lists the distinct words, in lower case.
    pub fn all(&self) -> &[String] {
        &self.words
    }

    /// Without words, every name matches.
    pub fn matches(&self, name: &str) -> bool {
        // Most lists have no filter, and should not pay for a copy of each name.
        if self.words.is_empty() {
            return true;
        }
        let name = name.to_lowercase();
        self.words.iter().all(|word| name.contains(word))
    }

    /// Returns the matching names, best first. Among equals, shorter names come first.
    ///
    /// Without words, there are none.
    pub fn best<'n>(&self, names: impl IntoIterator<Item = &'n str>) -> Vec<(Rank, &'n str)> {
        let ranked = |name: &'n str| Some((self.rank(&name.to_lowercase())?, name));
        let mut found: Vec<_> = names.into_iter().filter_map(ranked).collect();
        found.sort_by_key(|(rank, name)| (*rank, name.len()));
        found
    }

    /// Takes a name in lower case. Returns `None` if it lacks a word, or if there are no words.
    pub(super) fn rank(&self, name: &str) -> Option<Rank> {
        let mut worst = None;
        for word in &self.words {
            // This is quicker than finding the places, and most names fail it.
            if !name.contains(word) {
                return None;
            }
            let places = name.match_indices(word.as_str());
            let best =
                places.map(|(start, _)| rank_of_place(name, start, start + word.len())).min();
            worst = worst.max(best);
        }
        worst
    }

    /// Like [`Self::rank`], for a path whose last name starts at `name_start`. Some word must reach into that name.
    ///
    /// Otherwise `db` would find every value below `db`.
    pub(super) fn rank_of_path(&self, path: &str, name_start: usize) -> Option<Rank> {
        let rank = self.rank(path)?;
        let reaches_name =
            |word: &String| path.rfind(word).is_some_and(|start| start + word.len() > name_start);
        self.words.iter().any(reaches_name).then_some(rank)
    }
}

fn rank_of_place(name: &str, start: usize, end: usize) -> Rank {
    if start == 0 && end == name.len() {
        return Rank::Whole;
    }
    let is_word_character = |c: char| c.is_alphanumeric() || c == '_';
    if name[..start].ends_with(is_word_character) {
        Rank::Inside
    } else if name[end..].starts_with(is_word_character) {
        Rank::StartOfPart
    } else {
        Rank::Part
    }
}
