//! Splits a Puppetfile into statements. It knows the part of Ruby that such files use.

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
}

struct Lexer<'t> {
    rest: &'t str,
    line: usize,
}

pub(super) fn statements(text: &str) -> Vec<Statement> {
    let text = without_documents(text);
    let mut lexer = Lexer { rest: &text, line: 1 };
    let mut all = Vec::new();
    let mut open: Option<Statement> = None;
    let mut brackets = 0_usize;
    while let Some((line, token)) = lexer.token() {
        if matches!(token, Token::Mark('\n' | ';')) {
            let last = open.as_ref().and_then(|it| it.tokens.last());
            if brackets == 0 && !last.is_some_and(needs_more) {
                all.extend(open.take());
            }
            continue;
        }
        // Ruby would fail at the stray comma before this. The other modules are still of use.
        if brackets == 0
            && matches!(&token, Token::Word(word) if word == "mod")
            && open.as_ref().is_some_and(|it| it.tokens.last() == Some(&Token::Mark(',')))
        {
            all.extend(open.take());
        }
        match token {
            Token::Mark('(' | '{' | '[') => brackets += 1,
            Token::Mark(')' | '}' | ']') => brackets = brackets.saturating_sub(1),
            _ => {}
        }
        open.get_or_insert(Statement { line, tokens: Vec::new() }).tokens.push(token);
    }
    all.extend(open);
    all
}

/// Whether a line that ends in a token goes on.
const fn needs_more(token: &Token) -> bool {
    matches!(token, Token::Arrow | Token::Label(_) | Token::Mark(',' | '+' | '=' | '.' | '|' | '&'))
}

/// Empties the lines from `=begin` to `=end`, and drops those after `__END__`.
fn without_documents(text: &str) -> String {
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    let mut code = String::new();
    let mut is_document = false;
    for line in text.split(['\n', '\r']).take_while(|line| *line != "__END__") {
        is_document |= line.starts_with("=begin");
        if !is_document {
            code.push_str(line);
        }
        is_document &= !line.starts_with("=end");
        code.push('\n');
    }
    code
}

impl Lexer<'_> {
    fn token(&mut self) -> Option<(usize, Token)> {
        loop {
            let line = self.line;
            let token = match self.next()? {
                ' ' | '\t' => continue,
                '\\' if self.eat('\n') => continue,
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
                other => Token::Mark(other),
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

    /// Returns the quote itself if the string does not end.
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
                '\\' if quote == '"' => pieces.push(Piece::Code(String::new())),
                '#' if quote == '"' && self.rest.starts_with(['@', '$']) => {
                    pieces.push(Piece::Code(String::new()));
                }
                _ => text.push(next),
            }
        }
        Token::Mark(quote)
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
