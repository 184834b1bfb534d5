//! The filter that people type into `q`.

/// Matches the names that contain all of some words, in any order and letter case.
pub(super) struct Words(pub Vec<String>);

impl Words {
    /// People who know globs type `*`.
    pub(super) fn new(text: &str) -> Self {
        let words = text.split(|c: char| c.is_whitespace() || c == '*');
        let mut words: Vec<_> = words.filter(|it| !it.is_empty()).map(str::to_lowercase).collect();
        words.sort_unstable();
        words.dedup();
        Self(words)
    }

    pub(super) fn matches(&self, name: &str) -> bool {
        // Most lists have no filter, and should not pay for a copy of each name.
        if self.0.is_empty() {
            return true;
        }
        let name = name.to_lowercase();
        self.0.iter().all(|word| name.contains(word))
    }
}
