//! Finds the expressions in a string (vectors: `ccm/templates`).
//!
//! `{{` ends at the first `}}` outside a string literal, and `${` ends at its matching `}`. An
//! unclosed delimiter is literal text, and scanning resumes after it. There is no escape syntax.

use std::ops::Range;

/// A byte range of a template.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Piece {
    /// Literal text. Never empty, but two may be adjacent.
    Text(Range<usize>),
    /// An expression without its delimiters and surrounding whitespace.
    Expression(Range<usize>),
}

/// A quick check that may return false positives.
pub(crate) fn may_hold_expression(text: &str) -> bool {
    let bytes = text.as_bytes();
    bytes.contains(&b'{') && bytes.windows(2).any(|pair| pair == b"{{" || pair == b"${")
}

/// Splits a template in linear time.
pub(super) fn pieces(text: &str) -> Vec<Piece> {
    let openings = openings(text.as_bytes());
    let mut pieces = Vec::new();
    let mut done = 0;
    for opening in openings.into_iter().rev() {
        let Some(close) = opening.close.filter(|_| opening.at >= done) else { continue };
        if opening.at > done {
            pieces.push(Piece::Text(done..opening.at));
        }
        pieces.push(Piece::Expression(trimmed(text, opening.at + 2..close)));
        done = close + opening.form.close_len();
    }
    if done < text.len() {
        pieces.push(Piece::Text(done..text.len()));
    }
    pieces
}

fn trimmed(text: &str, range: Range<usize>) -> Range<usize> {
    let within = &text[range.clone()];
    let start = range.start + (within.len() - within.trim_start().len());
    start..start + within.trim().len()
}

/// A `{{` or `${`.
struct Opening {
    at: usize,
    form: Form,
    /// The offset of the closing delimiter.
    close: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Braces,
    Dollar,
}

impl Form {
    const fn close_len(self) -> usize {
        match self {
            Self::Braces => 2,
            Self::Dollar => 1,
        }
    }
}

/// A scanner state is the index of the open quote, or [`OUTSIDE`].
const QUOTES: [u8; 3] = *b"\"'`";
const OUTSIDE: usize = QUOTES.len();

/// The closing delimiters reachable from a position, for each scanner state.
#[derive(Clone, Copy, Default)]
struct Ahead {
    /// The next `}}` outside a string literal.
    braces: [Option<usize>; QUOTES.len() + 1],
    /// The index of the [`Balance`] that closes the innermost open brace.
    balance: [Option<usize>; QUOTES.len() + 1],
}

/// A `}` outside a string literal, linked to the `}` of the enclosing brace.
struct Balance {
    at: usize,
    outer: Option<usize>,
}

/// Returns all openings in reverse order.
///
/// Scanning backwards finds every closing delimiter in one pass, even if most openings are
/// unclosed.
fn openings(text: &[u8]) -> Vec<Opening> {
    let mut openings = Vec::new();
    let mut balances: Vec<Balance> = Vec::new();
    let (mut next, mut second) = (Ahead::default(), Ahead::default());
    for at in (0..text.len()).rev() {
        let pair = text.get(at..at + 2).unwrap_or_default();
        if pair == b"{{" {
            let close = second.braces[OUTSIDE];
            openings.push(Opening { at, form: Form::Braces, close });
        } else if pair == b"${" && text.get(at + 2) != Some(&b'{') {
            let close = second.balance[OUTSIDE].map(|index| balances[index].at);
            openings.push(Opening { at, form: Form::Dollar, close });
        }
        let here = step_back(text, at, &next, &second, &mut balances);
        second = next;
        next = here;
    }
    openings
}

/// Computes the state at `at` from the states of the next two positions.
fn step_back(
    text: &[u8],
    at: usize,
    next: &Ahead,
    second: &Ahead,
    balances: &mut Vec<Balance>,
) -> Ahead {
    let byte = text[at];
    let mut here = *next;
    for (state, quote) in QUOTES.into_iter().enumerate() {
        if byte == quote {
            here.braces[state] = next.braces[OUTSIDE];
            here.balance[state] = next.balance[OUTSIDE];
            here.braces[OUTSIDE] = next.braces[state];
            here.balance[OUTSIDE] = next.balance[state];
        } else if byte == b'\\' && quote != b'`' {
            here.braces[state] = second.braces[state];
            here.balance[state] = second.balance[state];
        }
    }
    match byte {
        b'}' => {
            if text.get(at + 1) == Some(&b'}') {
                here.braces[OUTSIDE] = Some(at);
            }
            balances.push(Balance { at, outer: next.balance[OUTSIDE] });
            here.balance[OUTSIDE] = Some(balances.len() - 1);
        }
        b'{' => {
            here.balance[OUTSIDE] = next.balance[OUTSIDE].and_then(|index| balances[index].outer);
        }
        _ => {}
    }
    here
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Shows expressions in angle brackets.
    fn shown(text: &str) -> String {
        let show = |piece| match piece {
            Piece::Text(range) => text[range].to_owned(),
            Piece::Expression(range) => format!("<{}>", &text[range]),
        };
        pieces(text).into_iter().map(show).collect()
    }

    #[track_caller]
    fn check(text: &str, expected: &str) {
        assert_eq!(shown(text), expected);
    }

    #[test]
    fn both_forms_are_found() {
        check("a{{ x }}b${ y }c", "a<x>b<y>c");
        check("{{x}}{{\ty\n}}", "<x><y>");
        check("{{}}${ }", "<><>");
        check("%{x} [[ x ]] $x $(x) } }}", "%{x} [[ x ]] $x $(x) } }}");
    }

    #[test]
    fn a_dollar_before_braces_is_text() {
        check("${{ x }}", "$<x>");
        check("$${ x }", "$<x>");
        check(r"\${ x }", r"\<x>");
    }

    #[test]
    fn braces_end_at_the_first_pair_and_the_dollar_form_at_balance() {
        check("{{ {a: {b: 2}} }}", "<{a: {b: 2> }}");
        check("${ {a: {b: 2}} }", "<{a: {b: 2}}>");
        check("{{{ x }}}", "<{ x>}");
        check("{${ x }}", "{<x>}");
        check("${ ${ x } }", "<${ x }>");
    }

    #[test]
    fn delimiters_in_strings_are_ignored() {
        check(r#"{{ "}}" }}"#, r#"<"}}">"#);
        check(r#"{{ "a\"}}" }}"#, r#"<"a\"}}">"#);
        check(r"${ `\` }", r"<`\`>");
        check("${ '}' + `}` }", "<'}' + `}`>");
        check("it's {{ x }}", "it's <x>");
    }

    #[test]
    fn unclosed_delimiters_are_literal() {
        check("{{ x } ${ y }", "{{ x } <y>");
        check(r#"{{ "x }} ${ y }"#, r#"{{ "x }} <y>"#);
        check("${ 'x } ${ y }", "${ 'x } <y>");
        check("{{ x }} {{ y", "<x> {{ y");
        check(r"{{ '\", r"{{ '\");
    }

    /// A naive forward scan, used as the oracle.
    fn close(text: &[u8], at: usize, form: Form) -> Option<usize> {
        let (mut at, mut open, mut quote) = (at + 2, 1, None);
        while at < text.len() {
            match quote {
                Some(q) if text[at] == q => quote = None,
                Some(q) if text[at] == b'\\' && q != b'`' => at += 1,
                None if QUOTES.contains(&text[at]) => quote = Some(text[at]),
                None if form == Form::Braces && text[at..].starts_with(b"}}") => return Some(at),
                None if form == Form::Dollar && text[at] == b'{' => open += 1,
                None if form == Form::Dollar && text[at] == b'}' => open -= 1,
                _ => {}
            }
            if open == 0 {
                return Some(at);
            }
            at += 1;
        }
        None
    }

    proptest! {
        #[test]
        fn the_backward_scan_matches_the_naive_scan(text in "[{}$\"'`\\\\ a]{0,40}") {
            for opening in openings(text.as_bytes()) {
                prop_assert_eq!(opening.close, close(text.as_bytes(), opening.at, opening.form));
            }
        }

        #[test]
        fn the_pieces_are_the_text_without_delimiters(text in "[{}$\"' a]{0,40}") {
            let mut end = 0;
            for piece in pieces(&text) {
                let (Piece::Text(range) | Piece::Expression(range)) = piece;
                prop_assert!(end <= range.start && range.end <= text.len());
                end = range.end;
            }
            prop_assert!(may_hold_expression(&text) || pieces(&text).len() <= 1);
        }
    }
}
