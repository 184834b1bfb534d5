//! Splits a Puppetfile into statements. It knows the part of Ruby that such files use.

use super::Flaw;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Token {
    /// A name, a keyword or a number.
    Word(String),
    /// `:git`
    Symbol(String),
    /// `git:`
    Label(String),
    String(Vec<Piece>),
    /// `=>`
    Arrow,
    /// Any other character.
    Mark(char),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Piece {
    Text(String),
    /// The code in `#{…}`.
    Code(String),
}

pub(super) struct Statement {
    pub line: usize,
    pub tokens: Vec<Token>,
    /// Whether a space follows the first token. Then `(` starts an expression, and not the arguments.
    pub is_spaced: bool,
}

struct Lexer<'t> {
    rest: &'t str,
    line: usize,
    /// Whether a literal may have begun that this lexer does not know, such as `%Q(…)` or a heredoc.
    may_be_in_literal: bool,
}

pub(super) fn statements(text: &str, flaws: &mut Vec<Flaw>) -> Vec<Statement> {
    let text = without_documents(text, flaws);
    let mut lexer = Lexer { rest: &text, line: 1, may_be_in_literal: false };
    let mut all = Vec::new();
    let mut open: Option<Statement> = None;
    let mut brackets = 0_usize;
    while let Some((line, token)) = lexer.token() {
        let last = open.as_ref().and_then(|it| it.tokens.last());
        let is_unfinished = last.is_some_and(needs_more);
        match &token {
            Token::Mark('\n') if is_unfinished => continue,
            Token::Mark('\n' | ';') if brackets == 0 => {
                all.extend(open.take());
                continue;
            }
            // Ruby would fail at the stray comma before this. The other modules are still of use.
            Token::Word(word)
                if word == "mod" && brackets == 0 && last == Some(&Token::Mark(',')) =>
            {
                all.extend(open.take());
            }
            Token::Mark('(' | '{' | '[') => brackets += 1,
            Token::Mark(')' | '}' | ']') => {
                brackets = brackets.saturating_sub(1);
                // A line may end before a closing bracket. Elsewhere in brackets, that ends an expression.
                if let Some(statement) = &mut open {
                    statement.tokens.pop_if(|last| *last == Token::Mark('\n'));
                }
            }
            _ => {}
        }
        let is_spaced = lexer.rest.starts_with([' ', '\t', '\\']);
        open.get_or_insert(Statement { line, tokens: Vec::new(), is_spaced }).tokens.push(token);
    }
    all.extend(open);
    all
}

/// Whether a line that ends in a token goes on.
const fn needs_more(token: &Token) -> bool {
    matches!(
        token,
        Token::Arrow
            | Token::Label(_)
            | Token::Mark(',' | '+' | '=' | '.' | '|' | '&' | '(' | '{' | '[' | '\n')
    )
}

/// Empties the lines from `=begin` to `=end`, and drops those after `__END__`.
fn without_documents(text: &str, flaws: &mut Vec<Flaw>) -> String {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text).replace("\r\n", "\n");
    if let Some(at) = text.lines().position(|line| line.trim_end().contains('\r')) {
        flaws.push(Flaw::new(at + 1, "a carriage return alone does not end a line", &text));
    }
    if let Some(encoding) = declared_encoding(&text).filter(|name| name != "utf-8") {
        flaws.push(Flaw::new(1, "a comment sets the encoding", encoding));
    }
    let mut code = String::new();
    let mut document_start = None;
    for (at, line) in text.split(['\n', '\r']).enumerate() {
        match (document_start, line.split([' ', '\t']).next()) {
            (None, _) if line == "__END__" => break,
            (None, Some("=begin")) => document_start = Some(at + 1),
            (None, _) => code.push_str(line),
            (Some(_), Some("=end")) => document_start = None,
            (Some(_), _) => {}
        }
        code.push('\n');
    }
    if let Some(line) = document_start {
        flaws.push(Flaw::new(line, "`=begin` has no `=end`", ""));
    }
    code
}

/// Reads a first comment such as `# encoding: utf-8`. Ruby fails if it does not know the name.
fn declared_encoding(text: &str) -> Option<String> {
    let line = text.lines().nth(usize::from(text.starts_with("#!")))?;
    let comment = line.trim_start().strip_prefix('#')?.to_ascii_lowercase();
    let rest = comment.split_once("coding")?.1.trim_start().strip_prefix([':', '='])?;
    rest.split_whitespace().next().map(str::to_owned)
}

impl Lexer<'_> {
    fn token(&mut self) -> Option<(usize, Token)> {
        loop {
            let line = self.line;
            let token = match self.next()? {
                ' ' | '\t' => continue,
                '\\' if self.eat('\n') => continue,
                '#' if self.may_be_in_literal && self.rest.starts_with('{') => Token::Mark('#'),
                '#' => {
                    self.rest = &self.rest[self.rest.find('\n').unwrap_or(self.rest.len())..];
                    continue;
                }
                '=' if self.eat('>') => Token::Arrow,
                quote @ ('\'' | '"') => self.string(quote),
                ':' if self.eat(':') => Token::Mark('.'),
                ':' if self.rest.starts_with(is_in_word) => Token::Symbol(self.word(String::new())),
                first if is_in_word(first) || matches!(first, '@' | '$') => {
                    let word = self.word(first.into());
                    let is_label = !self.rest.starts_with("::") && self.eat(':');
                    if is_label { Token::Label(word) } else { Token::Word(word) }
                }
                other => {
                    self.may_be_in_literal |= matches!(other, '%' | '/' | '<' | '`');
                    Token::Mark(other)
                }
            };
            return Some((line, token));
        }
    }

    fn word(&mut self, mut word: String) -> String {
        let (own, rest) =
            self.rest.split_at(self.rest.find(|it| !is_in_word(it)).unwrap_or(self.rest.len()));
        word.push_str(own);
        self.rest = rest;
        word
    }

    /// A string that does not end becomes code, which nothing understands.
    fn string(&mut self, quote: char) -> Token {
        let mut pieces = Vec::new();
        let mut text = String::new();
        while let Some(next) = self.next() {
            match next {
                _ if next == quote => {
                    pieces.push(Piece::Text(text));
                    return Token::String(pieces);
                }
                '\\' if self.eat(quote) => text.push(quote),
                '\\' if self.eat('\\') => text.push('\\'),
                '#' if quote == '"' && self.eat('{') => {
                    pieces.push(Piece::Text(std::mem::take(&mut text)));
                    let code = std::iter::from_fn(|| self.next()).take_while(|it| *it != '}');
                    pieces.push(Piece::Code(code.collect::<String>().trim().to_owned()));
                }
                // These start an escape or an interpolation that no Puppetfile needs.
                '\\' | '#'
                    if quote == '"' && (next == '\\' || self.rest.starts_with(['@', '$'])) =>
                {
                    pieces.push(Piece::Text(std::mem::take(&mut text)));
                    pieces.push(Piece::Code(next.into()));
                }
                _ => text.push(next),
            }
        }
        pieces.push(Piece::Code(format!("{quote}{text}")));
        Token::String(pieces)
    }

    fn eat(&mut self, wanted: char) -> bool {
        self.rest.starts_with(wanted) && self.next().is_some()
    }

    fn next(&mut self) -> Option<char> {
        let next = self.rest.chars().next()?;
        self.rest = &self.rest[next.len_utf8()..];
        self.line += usize::from(next == '\n');
        Some(next)
    }
}

const fn is_in_word(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}
