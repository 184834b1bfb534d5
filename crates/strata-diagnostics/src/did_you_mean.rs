//! Suggestions for misspelled names.

/// Longer names get no suggestion, which bounds the quadratic comparison.
const MAX_LEN: usize = 100;

/// Returns the candidate closest to `name`, if any is close enough.
///
/// A candidate that differs only in `_`, `-` and case is the best match. Otherwise the edit
/// distance must be at most a third of the longer name (minimum 1), and less than the length of
/// `name`. Each insertion, deletion, substitution or transposition costs 1, and case is ignored.
/// The first candidate wins a tie.
pub fn did_you_mean<'a>(
    name: &str,
    candidates: impl IntoIterator<Item = &'a str>,
) -> Option<&'a str> {
    let wanted: Vec<_> = letters_of(name).collect();
    if wanted.is_empty() || wanted.len() > MAX_LEN {
        return None;
    }
    let mut best: Option<(usize, &str)> = None;
    let mut letters = Vec::new();
    for candidate in candidates.into_iter().filter(|c| *c != name && c.len() <= 4 * MAX_LEN) {
        letters.clear();
        letters.extend(letters_of(candidate));
        let longer = wanted.len().max(letters.len());
        let limit = (longer / 3).max(1);
        if letters.len().abs_diff(wanted.len()) > limit {
            continue;
        }
        let distance = if without_separators(&wanted).eq(without_separators(&letters)) {
            0
        } else if unmatched_letters(&wanted, &letters) > limit {
            continue;
        } else {
            strsim::osa_distance(&String::from_iter(&wanted), &String::from_iter(&letters))
        };
        let close = distance <= limit && distance < wanted.len();
        if close && best.is_none_or(|(least, _)| distance < least) {
            best = Some((distance, candidate));
        }
    }
    best.map(|(_, candidate)| candidate)
}

/// Whether `name` is probably a misspelling of `known`, and not a name of its own.
///
/// This is for errors, so it is stricter than [`did_you_mean`]. Names often differ on purpose in a
/// number or in a whole word: `disk1` and `disk2`, or `is_db` and `is_web`.
pub fn is_near_miss(name: &str, known: &str) -> bool {
    let is_close = |name: &str, known: &str| did_you_mean(name, [known]).is_some();
    let without_digits = |text: &str| text.replace(|c: char| c.is_ascii_digit(), "");
    if !is_close(name, known) || without_digits(name) == without_digits(known) {
        return false;
    }
    let words: Vec<&str> = name.split(['_', '-']).collect();
    let known_words: Vec<&str> = known.split(['_', '-']).collect();
    words.len() != known_words.len()
        || words
            .iter()
            .zip(known_words)
            .all(|(word, known)| *word == known || is_close(word, known))
}

fn without_separators(letters: &[char]) -> impl Iterator<Item = &char> {
    letters.iter().filter(|c| !matches!(c, '_' | '-'))
}

/// Returns a lower bound of the edit distance in linear time: the letters of one name that the other lacks.
fn unmatched_letters(a: &[char], b: &[char]) -> usize {
    // Letters that share a counter only lower the bound.
    let mut unused = [0_usize; 64];
    for letter in b {
        unused[*letter as usize % 64] += 1;
    }
    let mut only_in_a = 0;
    for letter in a {
        match &mut unused[*letter as usize % 64] {
            0 => only_in_a += 1,
            count => *count -= 1,
        }
    }
    only_in_a.max(unused.iter().sum())
}

fn letters_of(name: &str) -> impl Iterator<Item = char> {
    name.chars().flat_map(char::to_lowercase)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_number_or_word_is_no_near_miss() {
        for (name, known) in
            [("rolle", "role"), ("Role", "role"), ("is_wbe", "is_web"), ("isweb", "is_web")]
        {
            assert!(is_near_miss(name, known), "{name}");
        }
        for (name, known) in
            [("role", "role"), ("disk2", "disk1"), ("role2", "role"), ("is_db", "is_web")]
        {
            assert!(!is_near_miss(name, known), "{name}");
        }
    }

    #[test]
    fn close_names_are_found() {
        let functions = ["lookup", "hiera", "literal", "scope", "alias"];
        let rows = [
            ("lokup", Some("lookup")),
            ("loookup", Some("lookup")),
            ("heira", Some("hiera")),
            ("Alias", Some("alias")),
            ("litteral", Some("literal")),
            ("scop", Some("scope")),
            ("fact", None),
            ("lookup", None),
            ("", None),
            ("x", None),
        ];
        for (name, expected) in rows {
            assert_eq!(did_you_mean(name, functions), expected, "{name}");
        }
    }

    #[test]
    fn the_closest_wins_and_then_the_first() {
        assert_eq!(did_you_mean("profiles", ["profils", "profile"]), Some("profils"));
        assert_eq!(did_you_mean("hash", ["dash", "hasg"]), Some("dash"));
        assert_eq!(did_you_mean("deep_merge", ["deep-merg", "deep-merge"]), Some("deep-merge"));
        assert_eq!(did_you_mean("größe", ["grösse", "grüße"]), Some("grüße"));
    }

    #[test]
    fn a_very_long_name_costs_nothing() {
        let long = "x".repeat(1_000_000);
        assert_eq!(did_you_mean(&long, ["x"]), None);
        assert_eq!(did_you_mean("x", [long.as_str()]), None);
    }
}
