//! Matches one wildcard segment against a file name.

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Wild {
    pieces: Vec<Piece>,
}

#[derive(Debug, PartialEq, Eq)]
enum Piece {
    Literal(char),
    AnyOne,
    AnyRun,
    /// The ranges are inclusive.
    Set {
        ranges: Vec<(char, char)>,
        negated: bool,
    },
    /// An unclosed `[`.
    Never,
}

impl Wild {
    pub(super) fn compile(text: &str) -> Wild {
        let mut pieces = Vec::new();
        let mut rest = text.chars();
        while let Some(next) = rest.next() {
            let piece = match next {
                '*' if pieces.last() == Some(&Piece::AnyRun) => continue,
                '*' => Piece::AnyRun,
                '?' => Piece::AnyOne,
                '[' => set(&mut rest),
                // A trailing backslash is ignored.
                '\\' => match rest.next() {
                    Some(escaped) => Piece::Literal(escaped),
                    None => break,
                },
                other => Piece::Literal(other),
            };
            pieces.push(piece);
        }
        Wild { pieces }
    }

    /// A leading dot in the name matches only a literal dot.
    ///
    /// Only the most recent `*` backtracks, so this takes at most pattern × name steps.
    pub(super) fn matches(&self, name: &str) -> bool {
        if name.starts_with('.') && self.pieces.first() != Some(&Piece::Literal('.')) {
            return false;
        }
        let mut piece = 0;
        let mut rest = name.chars();
        // On a mismatch, resume here with the most recent `*` consuming one more character.
        let mut retry: Option<(usize, std::str::Chars<'_>)> = None;
        loop {
            if self.pieces.get(piece) == Some(&Piece::AnyRun) {
                piece += 1;
                retry = Some((piece, rest.clone()));
                continue;
            }
            let matched = match (self.pieces.get(piece), rest.next()) {
                (None, None) => return true,
                (Some(piece), Some(found)) => piece.matches(found),
                _ => false,
            };
            if matched {
                piece += 1;
                continue;
            }
            let Some((after_run, from)) = &mut retry else {
                return false;
            };
            if from.next().is_none() {
                return false;
            }
            piece = *after_run;
            rest = from.clone();
        }
    }
}

impl Piece {
    fn matches(&self, found: char) -> bool {
        match self {
            Piece::Literal(wanted) => *wanted == found,
            Piece::AnyOne | Piece::AnyRun => true,
            Piece::Set { ranges, negated } => {
                // As in Ruby, a reversed range still matches its endpoints.
                let within = |(low, high): &(char, char)| {
                    found == *low || found == *high || (*low..=*high).contains(&found)
                };
                ranges.iter().any(within) != *negated
            }
            Piece::Never => false,
        }
    }
}

/// Parses a set, starting after the `[`. As in Ruby, the first `]` closes it even if it is empty.
fn set(rest: &mut std::str::Chars<'_>) -> Piece {
    let negated = matches!(rest.clone().next(), Some('^' | '!'));
    if negated {
        rest.next();
    }
    let mut ranges = Vec::new();
    loop {
        let low = match rest.next() {
            Some(']') => return Piece::Set { ranges, negated },
            Some(low) => unescape(low, rest),
            None => return Piece::Never,
        };
        let Some(low) = low else { return Piece::Never };
        let mut ahead = rest.clone();
        let high = match (ahead.next(), ahead.next()) {
            (Some('-'), Some(high)) if high != ']' => {
                *rest = ahead;
                unescape(high, rest)
            }
            _ => Some(low),
        };
        let Some(high) = high else { return Piece::Never };
        ranges.push((low, high));
    }
}

fn unescape(found: char, rest: &mut std::str::Chars<'_>) -> Option<char> {
    if found == '\\' { rest.next() } else { Some(found) }
}

#[cfg(test)]
mod tests {
    use super::Wild;

    #[test]
    fn a_long_run_of_stars_is_quick() {
        let pattern = "*a".repeat(2000);
        let name = "a".repeat(255);
        assert!(!Wild::compile(&(pattern + "b")).matches(&name));
    }
}
