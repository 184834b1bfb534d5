//! Helps with `misspelled-key`: an environment sets a key that the files below it lack, but they have a similar one.
//!
//! An environment may add any key, so only a very near one counts: `timout` for `timeout`, or `logLevel` for
//! `log_level`. People also number names on purpose, as in `kafka1` and `zone_b`.

use std::cell::OnceCell;

use strata_diagnostics::SourceFile;
use strata_files::{Files, escape_glob, path};
use strata_value::{Entry, Key, Map};

/// A map with more keys is skipped with a note. It is a table of names, which may be similar on purpose.
pub(super) const MAX_KEYS: usize = 1000;

/// Shorter names are too often one letter from another word, as `url` is from `uri`.
const MIN_LENGTH: usize = 4;

/// Returns an entry of `below` that `own` does not override, and whose key is nearly `key`.
pub(super) fn meant<'m>(key: Key, own: &Map, below: &'m Map) -> Option<&'m Entry> {
    if below.len() > MAX_KEYS {
        return None;
    }
    let name = key.as_str()?;
    let is_meant = |entry: &&Entry| entry.key.as_str().is_some_and(|other| is_near(name, other));
    below.iter().filter(is_meant).find(|entry| own.get(entry.key).is_none())
}

/// Whether two names differ only in case and separators, or by one typo in a word that is long enough.
fn is_near(one: &str, other: &str) -> bool {
    let [one_letters, other_letters] = [one, other].map(letters);
    if one_letters == other_letters {
        return one_letters.len() > 1;
    }
    // If only one word differs, only its length counts: `app_key` and `api_key` are as far apart as `app` and `api`.
    let [one_words, other_words] = [one, other].map(words);
    let length = match difference(&one_words, &other_words) {
        // `http_port` and `https_port` are two settings.
        ([a], [b]) if a.trim_end_matches('s') == "http" && b.starts_with("http") => return false,
        ([a], [b]) => a.len().max(b.len()),
        _ => one_letters.len().max(other_letters.len()),
    };
    let is_typo = match difference(&one_letters, &other_letters) {
        (a, b) if a.iter().chain(b).any(char::is_ascii_digit) => false,
        ([], [_]) | ([_], []) => length >= MIN_LENGTH,
        ([a, b], [c, d]) => a == d && b == c && length >= MIN_LENGTH,
        // One replaced letter needs a longer word, because short pairs such as `host` and `post` are both words.
        ([_], [_]) => length > MIN_LENGTH,
        _ => false,
    };
    // A word of one letter numbers a name, as in `zone_a` and `zone_b`.
    let single_letters = |words: Vec<String>| words.into_iter().filter(|word| word.len() == 1);
    is_typo && single_letters(one_words).eq(single_letters(other_words))
}

fn letters(name: &str) -> Vec<char> {
    name.chars().filter(|c| !matches!(c, '_' | '-')).flat_map(char::to_lowercase).collect()
}

/// Removes what two names have in common at their start and at their end.
fn difference<'n, T: PartialEq>(one: &'n [T], other: &'n [T]) -> (&'n [T], &'n [T]) {
    let start = one.iter().zip(other).take_while(|(a, b)| a == b).count();
    let (one, other) = (&one[start..], &other[start..]);
    let end = one.iter().rev().zip(other.iter().rev()).take_while(|(a, b)| a == b).count();
    (&one[..one.len() - end], &other[..other.len() - end])
}

/// Splits `zone_b` and `zoneB` into `zone` and `b`.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut is_after_lower_case = false;
    for c in name.chars() {
        if c.is_uppercase() && is_after_lower_case {
            spaced.push(' ');
        }
        is_after_lower_case = c.is_lowercase();
        spaced.extend(c.to_lowercase());
    }
    spaced
        .split(|c: char| !c.is_alphabetic())
        .filter(|word| !word.is_empty())
        .map(String::from)
        .collect()
}

/// The comments of the lower files and the templates of their chart. A key that they mention is real, although no
/// lower file sets it.
pub(super) struct Mentions<'m> {
    lower: &'m [&'m SourceFile],
    files: &'m dyn Files,
    text: OnceCell<String>,
}

impl<'m> Mentions<'m> {
    pub(super) fn new(lower: &'m [&'m SourceFile], files: &'m dyn Files) -> Self {
        Self { lower, files, text: OnceCell::new() }
    }

    pub(super) fn has(&self, name: &str) -> bool {
        let text = self.text.get_or_init(|| self.read());
        let is_in_word = |c: char| c.is_alphanumeric() || c == '_';
        text.match_indices(name).any(|(at, _)| {
            let after = &text[at + name.len()..];
            // Prose has all kinds of words. A key is in `# name: value`, `# name = value` or `.Values.name`.
            let is_key = after.starts_with([':', '"'])
                || after.starts_with(" =")
                || text[..at].ends_with('.');
            is_key && !text[..at].ends_with(is_in_word) && !after.starts_with(is_in_word)
        })
    }

    fn read(&self) -> String {
        let mut text = String::new();
        for file in self.lower {
            for line in file.text().lines() {
                let comment = line.split_once('#').or_else(|| line.split_once("//"));
                text.extend([comment.map_or("", |comment| comment.1), "\n"]);
            }
            let directory = escape_glob(path::parent(file.name()));
            // A template that cannot be read excuses nothing.
            let templates = self.files.glob(&path::join(&directory, "templates/**/*"));
            for template in templates.unwrap_or_default() {
                let contents = self.files.read(&template, u64::MAX).ok().flatten();
                text.extend(contents.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()));
            }
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::is_near;

    #[test]
    fn slips_are_near() {
        for (one, other) in [
            ("timout", "timeout"),
            ("prot", "port"),
            ("replica", "replicas"),
            ("logLevel", "log_level"),
            ("Host", "host"),
            ("enabked", "enabled"),
            ("replicaCout", "replicaCount"),
        ] {
            assert!(is_near(one, other), "{one}");
        }
    }

    #[test]
    fn other_words_and_numbered_names_are_not() {
        for (one, other) in [
            ("uri", "url"),
            ("post", "host"),
            ("kafka1", "kafka2"),
            ("kafka", "kafka2"),
            ("zone_a", "zone_b"),
            ("zoneA", "zoneB"),
            ("minReplicas", "maxReplicas"),
            ("APP_KEY", "API_KEY"),
            ("httpsPort", "httpPort"),
            ("x", "X"),
        ] {
            assert!(!is_near(one, other), "{one}");
        }
    }
}
