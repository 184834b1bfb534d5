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
            distance(&wanted, &letters)
        };
        let close = distance <= limit && distance < wanted.len();
        if close && best.is_none_or(|(least, _)| distance < least) {
            best = Some((distance, candidate));
        }
    }
    best.map(|(_, candidate)| candidate)
}

fn without_separators(letters: &[char]) -> impl Iterator<Item = &char> {
    letters.iter().filter(|c| !matches!(c, '_' | '-'))
}

/// Returns a lower bound of [`distance`] in linear time: the letters of one name that the other lacks.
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

/// Computes the restricted Damerau–Levenshtein distance, in which no character is edited twice.
fn distance(a: &[char], b: &[char]) -> usize {
    // Only the last three rows of the table are needed.
    let mut before = vec![0; b.len() + 1];
    let mut last: Vec<usize> = (0..=b.len()).collect();
    let mut row = vec![0; b.len() + 1];
    for (i, x) in a.iter().enumerate() {
        row[0] = i + 1;
        for (j, y) in b.iter().enumerate() {
            let replaced = last[j] + usize::from(x != y);
            let mut cost = replaced.min(last[j + 1] + 1).min(row[j] + 1);
            if i > 0 && j > 0 && *x == b[j - 1] && a[i - 1] == *y {
                cost = cost.min(before[j - 1] + 1);
            }
            row[j + 1] = cost;
        }
        std::mem::swap(&mut before, &mut last);
        std::mem::swap(&mut last, &mut row);
    }
    last[b.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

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
    fn distances_match_the_definition() {
        let letters = |name| letters_of(name).collect::<Vec<_>>();
        let of = |a, b| distance(&letters(a), &letters(b));
        assert_eq!(of("", "abc"), 3);
        assert_eq!(of("ca", "abc"), 3);
        assert_eq!(of("ab", "ba"), 1);
        assert_eq!(of("kitten", "sitting"), 3);
    }

    #[test]
    fn a_very_long_name_costs_nothing() {
        let long = "x".repeat(1_000_000);
        assert_eq!(did_you_mean(&long, ["x"]), None);
        assert_eq!(did_you_mean("x", [long.as_str()]), None);
    }
}
