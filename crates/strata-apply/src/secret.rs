//! Keeps secrets out of events.
//!
//! Properties that usually hold secrets are read as [`Text`], and their types leave them out of
//! every message. Any other property may be marked too, and any program may print a secret that it
//! finds on the host. [`KnownSecrets`] covers those two cases by replacing known secrets in finished text.
//!
//! That replacement misses short or encoded secrets. Sensitive content also hides its size and its
//! digest. A new file at a sensitive `path` keeps the `SELinux` label that the kernel gives it,
//! because looking up a label would show the path.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Bound::{Included, Unbounded};
use std::path::Path;

use strata_value::Value;

pub(crate) const HIDDEN: &str = "(sensitive)";

/// Shorter lines of a secret, such as `}`, occur in any output.
const MIN_LINE_BYTES: usize = 8;

/// Hiding every `1` in all output would give that secret away.
const MIN_SECRET_BYTES: usize = 4;

/// A string that may be a secret. It displays as `(sensitive)` if it is.
#[derive(Clone)]
pub(crate) struct Text {
    value: String,
    pub(crate) is_secret: bool,
}

impl Text {
    pub(crate) fn new(value: impl Into<String>, is_secret: bool) -> Self {
        Self { value: value.into(), is_secret }
    }

    pub(crate) fn reveal(&self) -> &str {
        &self.value
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.is_secret { HIDDEN } else { &self.value })
    }
}

/// Strings that must not be shown.
#[derive(Clone, Default)]
pub(crate) struct KnownSecrets(BTreeSet<String>);

impl KnownSecrets {
    pub(crate) fn add(&mut self, secret: &str) {
        let secret = secret.trim();
        let lines = secret.lines().map(str::trim).filter(|line| line.len() >= MIN_LINE_BYTES);
        self.0.extend(lines.chain([secret]).filter(|text| !text.is_empty()).map(str::to_owned));
    }

    /// Also adds the directories above, since messages name them.
    pub(crate) fn add_path(&mut self, path: &Path) {
        for path in path.ancestors().filter(|path| path.parent().is_some()) {
            self.add(&path.to_string_lossy());
        }
    }

    /// Adds the marked strings in `value`, at any depth.
    pub(crate) fn add_marked(&mut self, value: &Value) {
        if !value.contains_marks() {
            return;
        }
        let (value, marks) = value.unmark();
        if let Some(text) = value.as_str().filter(|text| text.len() >= MIN_SECRET_BYTES) {
            self.add(text);
            self.0.extend(tokens(text).map(str::to_owned));
        }
        let elements = value.as_seq().into_iter().flat_map(|list| list.iter());
        let members = value.as_map().into_iter().flat_map(|map| map.iter().map(|e| &e.value));
        for part in elements.chain(members) {
            self.add_marked(&part.clone().marked(marks));
        }
    }

    pub(crate) fn extend(&mut self, other: &Self) {
        self.0.extend(other.0.iter().cloned());
    }

    /// Replaces every secret in `text`. Secrets that overlap become one replacement.
    pub(crate) fn hide(&self, text: &mut String) {
        if self.0.is_empty() {
            return;
        }
        let (mut shown, mut done) = (String::new(), 0);
        for (start, _) in text.char_indices() {
            let Some(secret) = self.longest_prefix(&text[start..]) else { continue };
            if start >= done {
                shown.extend([&text[done..start], HIDDEN]);
            }
            done = done.max(start + secret.len());
        }
        *text = shown + &text[done..];
    }

    pub(crate) fn occur_in(&self, text: &str) -> bool {
        text.char_indices().any(|(at, _)| self.longest_prefix(&text[at..]).is_some())
    }

    /// A secret that starts `text` also starts every secret that sorts between the two.
    fn longest_prefix(&self, mut text: &str) -> Option<&str> {
        while !text.is_empty() {
            let before = self.0.range::<str, _>((Unbounded, Included(text))).next_back()?;
            match text.char_indices().zip(before.chars()).find(|((_, a), b)| a != b) {
                Some(((at, _), _)) => text = &text[..at],
                None => return Some(before),
            }
        }
        None
    }
}

/// A mark covers a whole template. These are the words in it that may be the actual secret.
fn tokens(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|c: char| c.is_whitespace() || "=:;,@'\"<>".contains(c));
    let is_name = |word: &str| word.chars().all(|c| c.is_ascii_lowercase() || "_./".contains(c));
    words.filter(move |word| word.len() >= MIN_LINE_BYTES && !is_name(word))
}

#[cfg(test)]
mod tests {
    use super::KnownSecrets;

    #[test]
    fn overlapping_secrets_leave_no_part() {
        let mut secrets = KnownSecrets::default();
        for secret in ["abcd", "abcda", "abcdeb", "ä", "cdef", "bc", "", "{\n  token = 12345\n}\n"]
        {
            secrets.add(secret);
        }
        let mut text = "x abcdef { token = 12345 }".to_owned();
        secrets.hide(&mut text);
        assert_eq!(text, "x (sensitive) { (sensitive) }");
    }
}
