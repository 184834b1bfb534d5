//! Finds the key of the base that a new key is probably meant as.
//!
//! An environment may add any key, so only a very near one counts: `timout` for `timeout`, or `logLevel` for
//! `log_level`. People also number names on purpose, as in `kafka1` and `zone_b`.

use std::cell::OnceCell;

use strata_diagnostics::SourceFile;
use strata_files::{Files, escape_glob, path};
use strata_value::{Entry, Key, Map};

/// A larger map is a table of names, which may be as near as they like.
const MAX_KEYS: usize = 1000;

/// Shorter names are too often one letter from another word, as `url` is from `uri`.
const MIN_LENGTH: usize = 4;

/// Returns an entry of `below` that `own` does not override, and whose key is nearly `key`.
pub(super) fn meant<'m>(key: Key, own: &Map, below: &'m Map) -> Option<&'m Entry> {
    let name = key.as_str().filter(|_| below.len() <= MAX_KEYS)?;
    let is_meant = |entry: &&Entry| entry.key.as_str().is_some_and(|it| is_near(name, it));
    below.iter().filter(is_meant).find(|entry| own.get(entry.key).is_none())
}

fn is_near(one: &str, other: &str) -> bool {
    let [one_letters, other_letters] = [one, other].map(letters);
    if one_letters == other_letters {
        return one_letters.len() > 1;
    }
    let length = one_letters.len().max(other_letters.len());
    let is_typo = match difference(&one_letters, &other_letters) {
        (a, b) if a.iter().chain(b).any(char::is_ascii_digit) => false,
        ([], [_]) | ([_], []) => length >= MIN_LENGTH,
        ([a, b], [c, d]) => a == d && b == c && length >= MIN_LENGTH,
        // `host` and `post` are both words.
        ([_], [_]) => length > MIN_LENGTH,
        _ => false,
    };
    is_typo && single_letters(one) == single_letters(other)
}

fn letters(name: &str) -> Vec<char> {
    name.chars().filter(|c| !matches!(c, '_' | '-')).flat_map(char::to_lowercase).collect()
}

/// Removes what two names have in common at their start and at their end.
fn difference<'n>(one: &'n [char], other: &'n [char]) -> (&'n [char], &'n [char]) {
    let start = one.iter().zip(other).take_while(|(a, b)| a == b).count();
    let (one, other) = (&one[start..], &other[start..]);
    let end = one.iter().rev().zip(other.iter().rev()).take_while(|(a, b)| a == b).count();
    (&one[..one.len() - end], &other[..other.len() - end])
}

/// Lists the letters that are words of their own, as in `zone_b` and `zoneB`.
fn single_letters(name: &str) -> Vec<char> {
    let all: Vec<_> = name.chars().collect();
    // Whether one word ends before this position.
    let is_boundary = |at: usize| match (at.checked_sub(1).map(|at| all[at]), all.get(at)) {
        (Some(before), Some(after)) if before.is_alphabetic() && after.is_alphabetic() => {
            before.is_lowercase() && after.is_uppercase()
        }
        _ => true,
    };
    let is_single =
        |at: &usize| all[*at].is_alphabetic() && is_boundary(*at) && is_boundary(at + 1);
    (0..all.len()).filter(is_single).map(|at| all[at]).collect()
}

/// The places that show a key to be real although the base does not set it: its comments, and the templates of its chart.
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
            // Prose has all kinds of words. A key is in `# name: value` or in `.Values.name`.
            let is_key = after.starts_with([':', '"']) || text[..at].ends_with('.');
            is_key && !text[..at].ends_with(is_in_word) && !after.starts_with(is_in_word)
        })
    }

    fn read(&self) -> String {
        let mut text = String::new();
        for file in self.lower {
            for line in file.text().lines() {
                let comment = line.split_once('#').or_else(|| line.split_once("//"));
                text.extend([comment.map_or("", |it| it.1), "\n"]);
            }
            let directory = escape_glob(path::parent(file.name()));
            // A template that cannot be read excuses nothing.
            let templates = self.files.glob(&path::join(&directory, "templates/**/*"));
            for template in templates.unwrap_or_default() {
                let contents = self.files.read(&template, u64::MAX).ok().flatten();
                text.extend(contents.map(|it| String::from_utf8_lossy(&it).into_owned()));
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
            ("x", "X"),
        ] {
            assert!(!is_near(one, other), "{one}");
        }
    }
}
