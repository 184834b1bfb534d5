//! The spacing between adjacent tokens on a line.

use strata_syntax::SyntaxKind::{
    self, Ampersand, AndAnd, Apostrophe, Backtick, Bang, BangEqual, BlockComment, Caret, Colon,
    ColonColon, Comma, DirectiveOpen, Dot, Ellipsis, Equal, EqualEqual, FatArrow, Greater,
    GreaterEqual, HeredocClose, HeredocOpen, Ident, InterpolationOpen, Invalid, LBrace, LBracket,
    LParen, Less, LessEqual, Minus, Newline, Number, OrOr, Percent, Pipe, PlainText, Plus,
    Question, QuoteClose, QuoteOpen, QuotedNewline, QuotedText, RBrace, RBracket, RParen,
    Semicolon, SequenceClose, Slash, Star, Tilde,
};

/// The spacing that a pair of token kinds calls for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(super) enum Spacing {
    Joined,
    /// One space.
    Apart,
    /// One space after a binary minus, none after a unary one.
    Minus,
    /// Between an identifier and a bracket: one space only after the `in` of a `for`.
    Word,
}

#[inline]
pub(super) fn spacing(left: SyntaxKind, right: SyntaxKind) -> Spacing {
    TABLE[left as usize % KINDS][right as usize % KINDS].0
}

/// Returns the number of spaces between two tokens, or -1 if their kinds alone do not settle it, or
/// if the second affects more than its gap.
#[inline]
pub(super) fn settled_gap(left: SyntaxKind, right: SyntaxKind) -> i64 {
    TABLE[left as usize % KINDS][right as usize % KINDS].1.into()
}

/// Returns 1 for an opening bracket, -1 for a closing one, and otherwise 0.
#[inline]
pub(super) fn brackets(kind: SyntaxKind) -> i64 {
    static BRACKETS: [i8; KINDS] = {
        let mut table = [0; KINDS];
        let mut at = 0;
        while at < TOKEN_KINDS.len() {
            let kind = TOKEN_KINDS[at];
            table[kind as usize] = opens(kind) as i8 - closes(kind) as i8;
            at += 1;
        }
        table
    };
    BRACKETS[kind as usize % KINDS].into()
}

/// Checks whether a minus after this token is unary. `None` means that the minus comes first.
pub(super) fn is_sign_after(before: Option<SyntaxKind>) -> bool {
    let Some(before) = before else { return true };
    let arithmetic = matches!(before, Plus | Minus | Star | Slash | Percent);
    let comparison =
        matches!(before, EqualEqual | BangEqual | Greater | GreaterEqual | Less | LessEqual);
    let logic = matches!(before, AndAnd | OrOr | Bang | Question);
    let separator = matches!(before, LParen | LBrace | LBracket | Equal | Colon | Comma);
    arithmetic || comparison || logic || separator
}

/// The first matching rule wins.
#[expect(clippy::match_same_arms, reason = "the order of the arms matters")]
const fn rule(left: SyntaxKind, right: SyntaxKind) -> Spacing {
    use Spacing::{Apart, Joined, Word};
    match (left, right) {
        (_, Newline) | (Ident, LParen | ColonColon) | (ColonColon, Ident) => Joined,
        (Dot, _) | (_, Dot | Comma | Ellipsis) => Joined,
        (Comma, _) => Apart,
        _ if is_literal(left, right) => Joined,
        (Ident, LBracket) => Word,
        (Number, LBracket) => Joined,
        (_, LBracket) if closes(left) => Joined,
        (Bang, _) => Joined,
        (Minus, _) => Spacing::Minus,
        (LBrace, RBrace) => Joined,
        (LBrace, _) | (_, RBrace) => Apart,
        // An interpolated object: `${ {} }`.
        (InterpolationOpen | DirectiveOpen, LBrace) | (RBrace, SequenceClose) => Apart,
        _ if opens(left) => Joined,
        (Ident, _) if closes(right) => Word,
        _ if closes(right) => Joined,
        _ => Apart,
    }
}

const fn is_literal(left: SyntaxKind, right: SyntaxKind) -> bool {
    matches!(left, QuoteOpen | QuotedText | HeredocOpen | PlainText)
        || matches!(right, QuoteClose | QuotedText | HeredocClose | PlainText)
        || matches!((left, right), (SequenceClose, InterpolationOpen | DirectiveOpen))
}

const fn opens(kind: SyntaxKind) -> bool {
    matches!(kind, LBrace | LBracket | LParen | InterpolationOpen | DirectiveOpen)
}

const fn closes(kind: SyntaxKind) -> bool {
    matches!(kind, RBrace | RBracket | RParen | SequenceClose)
}

/// At least the number of token kinds, and a power of two so that indexing needs no bounds check.
const KINDS: usize = 64;

/// The token kinds that have table entries. All others default to one space, unsettled.
#[rustfmt::skip]
const TOKEN_KINDS: [SyntaxKind; 50] = [
    Newline, Ident, Number, LBrace, RBrace, LBracket, RBracket, LParen, RParen, QuoteOpen,
    QuoteClose, HeredocOpen, HeredocClose, QuotedText, PlainText, InterpolationOpen,
    DirectiveOpen, SequenceClose, Star, Slash, Percent, Plus, Minus, Equal, EqualEqual, BangEqual,
    Less, LessEqual, Greater, GreaterEqual, AndAnd, OrOr, Bang, Question, Colon, ColonColon, Dot,
    Ellipsis, FatArrow, Comma, QuotedNewline, Ampersand, Pipe, Tilde, Caret, Semicolon, Backtick,
    Apostrophe, Invalid, BlockComment,
];

/// Precomputes [`rule`], replacing a dozen branches per token with one load.
static TABLE: [[(Spacing, i8); KINDS]; KINDS] = {
    let mut table = [[(Spacing::Apart, -1); KINDS]; KINDS];
    let mut left = 0;
    while left < TOKEN_KINDS.len() {
        let mut right = 0;
        while right < TOKEN_KINDS.len() {
            let pair = (TOKEN_KINDS[left], TOKEN_KINDS[right]);
            let spacing = rule(pair.0, pair.1);
            let settled = match (pair, spacing) {
                ((Newline, _) | (_, Newline | Equal | HeredocOpen | BlockComment), _)
                | (_, Spacing::Minus | Spacing::Word) => -1,
                (_, Spacing::Joined) => 0,
                (_, Spacing::Apart) => 1,
            };
            table[pair.0 as usize][pair.1 as usize] = (spacing, settled);
            right += 1;
        }
        left += 1;
    }
    table
};

/// Checks whether two tokens would lex differently without a space between them.
///
/// Go HCL removes such a space and merges the tokens. That only happens in invalid source or in
/// `a.0 .1`. We keep one space, so formatting never changes the tokens.
///
/// `before` is the token before `left`, and `rest` is the source from `right` onwards.
pub(super) fn would_merge(
    before: Option<SyntaxKind>,
    left: SyntaxKind,
    right: SyntaxKind,
    rest: &str,
) -> bool {
    match (left, right) {
        (Bang, Equal | EqualEqual | FatArrow)
        | (Dot | Ellipsis, Dot | Ellipsis)
        | (Tilde, SequenceClose) => true,
        (InterpolationOpen | DirectiveOpen, _) => rest.starts_with('~'),
        (Number, Dot) => continues_number(rest),
        (Number, Ellipsis) => ends_in_dot(rest) && continues_number(rest),
        (Dot, Number | Ident) => {
            matches!(before, Some(Number | Dot | Ellipsis)) && continues_number(rest)
        }
        _ => false,
    }
}

/// Checks whether the leading dots end in a `.` token. A final `...` would get a space after it
/// anyway.
fn ends_in_dot(rest: &str) -> bool {
    rest.bytes().take_while(|byte| *byte == b'.').count() % 3 != 0
}

/// Checks whether `rest`, which may start with dots, would continue a preceding number.
fn continues_number(rest: &str) -> bool {
    let mut chars = rest.trim_start_matches('.').chars();
    match chars.next() {
        Some('0'..='9') => true,
        // Accept an exponent whose sign is spaced apart, since formatting may have added that
        // space.
        Some('e' | 'E') => !chars.next().is_some_and(|c| c.is_alphabetic() || c == '_'),
        _ => false,
    }
}
