//! Tokens.

use crate::jet::error::Location;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Token {
    pub(crate) kind: TokenKind,
    pub(crate) location: Location,
    /// Whether whitespace precedes the token inside an action.
    pub(crate) spaced: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TokenKind {
    /// Literal text between actions.
    Text,
    Left,
    Right,
    /// A name, or `.` alone.
    Identifier,
    /// `.name`.
    Field,
    Underscore,
    Number,
    Character,
    String,
    RawString,
    True,
    False,
    Keyword(Keyword),
    /// `=` or `:=`.
    Assign,
    Equal,
    NotEqual,
    Greater,
    GreaterEqual,
    Less,
    LessEqual,
    Comma,
    Semicolon,
    Colon,
    Question,
    Plus,
    Minus,
    Star,
    Slash,
    Percent,
    /// `&&`, `and`.
    And,
    /// `||`, `or`.
    Or,
    /// `!`, `not`.
    Not,
    Pipe,
    LeftParen,
    RightParen,
    LeftBracket,
    RightBracket,
    /// A character that starts no valid token.
    Other,
    /// The lexer stopped at an error.
    Error,
    End,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Keyword {
    Extends,
    Import,
    Include,
    Block,
    End,
    Yield,
    Content,
    If,
    Else,
    Range,
    Try,
    Catch,
    Return,
    Nil,
    /// `msg` and `trans`, which are reserved but unused.
    Reserved,
}

pub(super) fn name_kind(name: &str) -> TokenKind {
    use Keyword as K;
    TokenKind::Keyword(match name {
        "true" => return TokenKind::True,
        "false" => return TokenKind::False,
        "and" => return TokenKind::And,
        "or" => return TokenKind::Or,
        "not" => return TokenKind::Not,
        "extends" => K::Extends,
        "import" => K::Import,
        "include" => K::Include,
        "block" => K::Block,
        "end" => K::End,
        "yield" => K::Yield,
        "content" => K::Content,
        "if" => K::If,
        "else" => K::Else,
        "range" => K::Range,
        "try" => K::Try,
        "catch" => K::Catch,
        "return" => K::Return,
        "nil" => K::Nil,
        "msg" | "trans" => K::Reserved,
        _ => return TokenKind::Identifier,
    })
}
