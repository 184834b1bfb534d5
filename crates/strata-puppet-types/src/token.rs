//! The lexer for type expressions.

use super::TypeError;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Token {
    /// A capitalized name, as written.
    Name(String),
    /// A bare lowercase word or a quoted string.
    Text(String),
    /// `true`, `false`, `undef` or `default`.
    Keyword(&'static str),
    Int(i64),
    Float(f64),
    Regex(String),
    Open(char),
    Close(char),
    Comma,
    Arrow,
    Minus,
    Variable,
    End,
}

pub(super) struct Lexer<'t> {
    text: &'t str,
    /// The offset of the next token, or of the whitespace before it.
    pub(super) at: usize,
}

/// Puppet keywords that cannot be bare strings. `type` and `function` can.
const RESERVED: &[&str] = &[
    "and", "attr", "case", "class", "define", "else", "elsif", "if", "in", "inherits", "node",
    "or", "private", "unless",
];

impl<'t> Lexer<'t> {
    pub(super) const fn new(text: &'t str) -> Self {
        Self { text, at: 0 }
    }

    fn rest(&self) -> &'t str {
        &self.text[self.at..]
    }

    /// Skips whitespace and comments, and returns whether there were any.
    pub(super) fn skip_space(&mut self) -> bool {
        let start = self.at;
        loop {
            let rest = self.rest();
            self.at +=
                rest.len() - rest.trim_start_matches([' ', '\t', '\r', '\n', '\u{a0}']).len();
            let rest = self.rest();
            if rest.starts_with('#') {
                self.at += rest.find('\n').unwrap_or(rest.len());
            } else if let Some(comment) = rest.strip_prefix("/*") {
                self.at += comment.find("*/").map_or(rest.len(), |end| end + 4);
            } else {
                return self.at > start;
            }
        }
    }

    /// Returns the next token and its offset.
    pub(super) fn next(&mut self) -> Result<(usize, Token), TypeError> {
        self.skip_space();
        let start = self.at;
        let rest = self.rest();
        let Some(c) = rest.chars().next() else {
            return Ok((start, Token::End));
        };
        let token = match c {
            '[' | '{' => self.taken(1, Token::Open(c)),
            ']' | '}' => self.taken(1, Token::Close(c)),
            ',' => self.taken(1, Token::Comma),
            '-' => self.taken(1, Token::Minus),
            '=' if rest.starts_with("=>") => self.taken(2, Token::Arrow),
            '\'' => self.single_quoted()?,
            '"' => self.double_quoted()?,
            '$' => {
                let after = rest[1..].trim_start_matches(is_in_variable);
                self.taken(rest.len() - after.len(), Token::Variable)
            }
            '/' => self.regex()?,
            '0'..='9' => self.number()?,
            'A'..='Z' | 'a'..='z' | '_' | ':' => self.word()?,
            other => {
                let message = format!("unexpected `{other}` in a type");
                return Err(TypeError::new(start, message));
            }
        };
        Ok((start, token))
    }

    fn taken(&mut self, len: usize, token: Token) -> Token {
        self.at += len;
        token
    }

    fn word(&mut self) -> Result<Token, TypeError> {
        let start = self.at;
        let rest = self.rest();
        let ends = |c: char| !(c.is_ascii_alphanumeric() || matches!(c, '_' | ':' | '-'));
        let word = &rest[..rest.find(ends).unwrap_or(rest.len())];
        let word = word.trim_end_matches(['-', ':']);
        let segments = word.trim_prefix("::");
        let first = segments.as_bytes().first().copied().unwrap_or(b':');
        let capital = first.is_ascii_uppercase();
        let valid = segments.split("::").all(|s| {
            let begins = s.as_bytes().first().is_some_and(|b| {
                if capital { b.is_ascii_uppercase() } else { b.is_ascii_lowercase() || *b == b'_' }
            });
            begins && !s.contains(':') && !(capital && s.contains('-'))
        });
        if !valid {
            let message = format!("`{word}` is not a valid type name or bare word");
            return Err(TypeError::new(start, message));
        }
        self.at += word.len();
        if capital {
            return Ok(Token::Name(segments.to_owned()));
        }
        for keyword in ["true", "false", "undef", "default"] {
            if word == keyword {
                return Ok(Token::Keyword(keyword));
            }
        }
        if RESERVED.contains(&word) {
            let message = format!("`{word}` is a reserved word; put it in quotes");
            return Err(TypeError::new(start, message));
        }
        Ok(Token::Text(word.to_owned()))
    }

    fn number(&mut self) -> Result<Token, TypeError> {
        let start = self.at;
        let rest = self.rest();
        let mut len = rest.find(|c: char| !c.is_ascii_alphanumeric()).unwrap_or(rest.len());
        let hex = rest.starts_with("0x") || rest.starts_with("0X");
        let digit = |at: usize| rest.as_bytes().get(at).is_some_and(u8::is_ascii_digit);
        let more = |from: usize| {
            let tail = &rest[from..];
            from + tail.find(|c: char| !c.is_ascii_alphanumeric()).unwrap_or(tail.len())
        };
        if !hex && rest[len..].starts_with('.') && digit(len + 1) {
            len = more(len + 1);
        }
        if !hex
            && rest[..len].ends_with(['e', 'E'])
            && rest[len..].starts_with('-')
            && digit(len + 1)
        {
            len = more(len + 1);
        }
        let word = &rest[..len];
        let int = |digits: &str, radix| i64::from_str_radix(digits, radix).ok().map(Token::Int);
        let token = if hex {
            int(&word[2..], 16)
        } else if word.bytes().all(|b| b.is_ascii_digit()) {
            if len > 1 && word.starts_with('0') { int(&word[1..], 8) } else { int(word, 10) }
        } else {
            // Only Puppet number literals get here: not `1_000`, `inf` or `1e+5`.
            word.parse().ok().filter(|n: &f64| n.is_finite()).map(Token::Float)
        };
        self.at += len;
        token.ok_or_else(|| TypeError::new(start, format!("`{word}` is not a valid 64-bit number")))
    }

    fn single_quoted(&mut self) -> Result<Token, TypeError> {
        let start = self.at;
        let mut text = String::new();
        let mut chars = self.rest().char_indices().skip(1).peekable();
        while let Some((at, c)) = chars.next() {
            match (c, chars.peek()) {
                ('\'', _) => {
                    self.at = start + at + 1;
                    return Ok(Token::Text(text));
                }
                ('\\', Some((_, next @ ('\'' | '\\')))) => {
                    text.push(*next);
                    chars.next();
                }
                (c, _) => text.push(c),
            }
        }
        Err(TypeError::new(start, "unterminated string; add `'`"))
    }

    fn double_quoted(&mut self) -> Result<Token, TypeError> {
        let start = self.at;
        let mut text = String::new();
        let mut chars = self.rest().char_indices().skip(1);
        while let Some((at, c)) = chars.next() {
            match c {
                '"' => {
                    self.at = start + at + 1;
                    return Ok(Token::Text(text));
                }
                '\\' => match chars.next() {
                    Some((_, 'n')) => text.push('\n'),
                    Some((_, 't')) => text.push('\t'),
                    Some((_, 'r')) => text.push('\r'),
                    Some((at, 'u')) => match code_point(&self.rest()[at + 1..]) {
                        Some((c, len)) => {
                            text.push(c);
                            chars.nth(len - 1);
                        }
                        None => text.push_str("\\u"),
                    },
                    Some((_, 's')) => text.push(' '),
                    Some((_, c @ ('"' | '\'' | '$' | '\\'))) => text.push(c),
                    Some((_, c)) => text.extend(['\\', c]),
                    None => break,
                },
                '$' if self.rest()[at + 1..].starts_with(|c| c == '{' || is_in_variable(c)) => {
                    let message = "a type in data cannot use variables; use single quotes";
                    return Err(TypeError::new(start + at, message));
                }
                c => text.push(c),
            }
        }
        Err(TypeError::new(start, "unterminated string; add `\"`"))
    }

    fn regex(&mut self) -> Result<Token, TypeError> {
        let start = self.at;
        let mut source = String::new();
        let mut chars = self.rest().char_indices().skip(1);
        while let Some((at, c)) = chars.next() {
            match c {
                '/' => {
                    self.at = start + at + 1;
                    return Ok(Token::Regex(source));
                }
                '\\' => match chars.next() {
                    Some((_, '/')) => source.push('/'),
                    Some((_, c)) => source.extend(['\\', c]),
                    None => break,
                },
                c => source.push(c),
            }
        }
        Err(TypeError::new(start, "unterminated regular expression; add `/`"))
    }
}

const fn is_in_variable(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | ':')
}

/// Reads the `00e9` or `{e9}` of a Unicode escape, and returns its length too.
fn code_point(text: &str) -> Option<(char, usize)> {
    let (digits, braces) = match text.strip_prefix('{') {
        Some(rest) => (&rest[..rest.bytes().take(7).position(|b| b == b'}')?], 2),
        None => (text.get(..4)?, 0),
    };
    Some((char::from_u32(u32::from_str_radix(digits, 16).ok()?)?, digits.len() + braces))
}
