//! Tells Ruby's code from its comments and strings ("Literals" in Ruby's syntax documentation).
//!
//! Brackets become nodes that hold their tokens, and a string holds the tokens that it interpolates.
//! Ruby's symbols become strings. The end of a statement becomes `;`.

use crate::MAX_DEPTH;
use crate::error::{Error, Result};
use crate::lexer::{is_word, run};
use crate::pattern::HOLE;
use crate::tree::{Expr, Kind};

/// `list <<item` looks like a heredoc until the search for its end fails. This limits such searches.
const MAX_FALSE_HEREDOCS: u32 = 32;

pub(crate) fn tokenize(text: &str) -> Result<Vec<Expr<'_>>> {
    let at = text.len() - text.trim_start_matches('\u{feff}').len();
    let mut lexer = Lexer { text, at, ..Lexer::default() };
    let mut tokens = Vec::new();
    while lexer.at < text.len() {
        tokens.extend(lexer.group()?);
    }
    Ok(tokens)
}

#[derive(Default)]
struct Lexer<'a> {
    text: &'a str,
    at: usize,
    depth: u32,
    false_heredocs: u32,
    /// Where the next line of code starts, if this line has heredocs.
    after_heredocs: Option<usize>,
}

impl<'a> Lexer<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn next_char(&mut self) -> Option<char> {
        self.rest().chars().next().inspect(|c| self.at += c.len_utf8())
    }

    fn skip_to(&mut self, end: &str) {
        self.at += self.rest().find(end).unwrap_or(self.rest().len());
    }

    fn take(&mut self, kind: Kind, len: usize) -> Expr<'a> {
        let range = self.at..self.at + len;
        self.at = range.end;
        Expr::leaf(kind, &self.text[range.clone()], range)
    }

    /// Reads tokens up to and including an unmatched closing bracket.
    fn group(&mut self) -> Result<Vec<Expr<'a>>> {
        if self.depth == MAX_DEPTH {
            return Err(Error::too_deep(self.at));
        }
        self.depth += 1;
        let mut tokens: Vec<Expr<'a>> = Vec::new();
        loop {
            match self.rest().as_bytes() {
                [] | [b')' | b']' | b'}', ..] => break,
                [b' ' | b'\t' | b'\r', ..] => self.at += 1,
                [b'\\', b'\n', ..] => self.at += 2,
                [b'\\', b'\r', b'\n', ..] => self.at += 3,
                [b'#', ..] => self.skip_to("\n"),
                [b'\n', ..] => {
                    if tokens.last().is_some_and(|last| last.kind != Kind::Symbol) {
                        tokens.push(Expr::leaf(Kind::Symbol, ";", self.at..self.at));
                    }
                    self.at = self.after_heredocs.take().unwrap_or(0).max(self.at + 1);
                }
                [b'=', ..] if self.line_starts_with("=begin") => {
                    self.skip_to("\n=end");
                    self.next_char();
                    self.skip_to("\n");
                }
                [b'_', ..] if self.line_starts_with("__END__") => self.at = self.text.len(),
                _ => tokens.push(self.token(&tokens)?),
            }
        }
        self.next_char();
        self.depth -= 1;
        tokens.pop_if(|last| last.symbol() == ";");
        Ok(tokens)
    }

    fn line_starts_with(&self, word: &str) -> bool {
        self.rest().starts_with(word)
            && matches!(self.text[..self.at].chars().next_back(), None | Some('\n' | '\u{feff}'))
    }

    fn token(&mut self, before: &[Expr<'_>]) -> Result<Expr<'a>> {
        let bytes = self.rest().as_bytes();
        if let [b'/' | b'%' | b'?', ..] | [b'<', b'<', ..] = bytes
            && self.starts_value(before)
            && let Some(literal) = self.ambiguous_literal()?
        {
            return Ok(literal);
        }
        Ok(match bytes {
            [b'(', ..] => return self.brackets(Kind::Parentheses),
            [b'[', ..] => return self.brackets(Kind::List),
            [b'{', ..] => return self.brackets(Kind::Hash),
            [quote @ (b'\'' | b'"' | b'`'), ..] => return self.quoted(1, *quote != b'\''),
            [b':', quote @ (b'\'' | b'"'), ..] => return self.quoted(2, *quote == b'"'),
            [b':', b':', ..] | [b'=', b'>', ..] | [b'<', b'<', ..] => self.take(Kind::Symbol, 2),
            [b':', name @ ..] if name_len(name) > 0 => {
                self.at += 1;
                self.take(Kind::String, name_len(name))
            }
            [b'$' | b'@', name @ ..] if name_len(name) > 0 => {
                self.take(Kind::Variable, 1 + name_len(name))
            }
            [b'$', b'!'..=b'~', ..]
            | [b':', b'/' | b'%' | b'`', b',' | b')' | b']' | b' ' | b'\n', ..] => {
                self.take(Kind::Variable, 2)
            }
            [b'0'..=b'9', ..] => self.take(Kind::Number, run(bytes, is_word)),
            _ => match name_len(bytes) {
                0 => self.take(Kind::Symbol, 1),
                len => self.take(Kind::Name, len),
            },
        })
    }

    fn brackets(&mut self, kind: Kind) -> Result<Expr<'a>> {
        Ok(self.take(kind, 1).into_node(kind, self.group()?))
    }

    /// Whether a value comes next and not an operator. After a name, `f /x/` has a value, while
    /// `a / b` and `a/b` have an operator.
    fn starts_value(&self, before: &[Expr<'_>]) -> bool {
        let Some(last) = before.last() else { return true };
        match (last.kind, &*last.text) {
            (Kind::Symbol, ".") | (Kind::Name, "def" | "class" | "end" | "self") => false,
            (Kind::Symbol, _)
            | (
                Kind::Name,
                "and" | "or" | "not" | "if" | "elsif" | "unless" | "when" | "while" | "then"
                | "else" | "return",
            ) => true,
            (Kind::Name, _) => {
                last.range.end < self.at && !self.rest()[1..].starts_with([' ', '=', '\r', '\n'])
            }
            _ => false,
        }
    }

    /// Reads a literal that starts like an operator.
    fn ambiguous_literal(&mut self) -> Result<Option<Expr<'a>>> {
        Ok(Some(match self.rest().as_bytes() {
            [b'<', ..] => return self.heredoc(),
            [b'/', ..] => Expr { kind: Kind::Regex, ..self.quoted(1, true)? },
            [b'%', open, ..] if open.is_ascii_punctuation() => self.quoted(2, true)?,
            [b'%', letter, open, ..]
                if b"qQwWiIrsx".contains(letter) && open.is_ascii_punctuation() =>
            {
                let string = self.quoted(3, !b"qwis".contains(letter))?;
                if b"wWiI".contains(letter) { words(&string) } else { string }
            }
            [b'?', b'\\', b'!'..=b'~', ..] => self.take(Kind::Number, 3),
            [b'?', c, ..] if c.is_ascii_punctuation() => self.take(Kind::Number, 2),
            _ => return Ok(None),
        }))
    }

    /// The last byte of the prefix is the opening delimiter.
    fn quoted(&mut self, prefix: usize, interpolates: bool) -> Result<Expr<'a>> {
        let opening = self.take(Kind::String, prefix);
        let string = self.string(opening.text.chars().next_back(), interpolates)?;
        Ok(Expr { range: opening.range.start..self.at, ..string })
    }

    /// Reads to the end of the text if there is no delimiter.
    fn string(&mut self, open: Option<char>, interpolates: bool) -> Result<Expr<'a>> {
        let close = open.map(|open| "([{<".find(open).map_or(open, |index| b")]}>"[index].into()));
        let (mut text, mut code, mut nesting) = (String::new(), Vec::new(), 0_usize);
        while let Some(c) = self.next_char() {
            match (c, self.rest().as_bytes()) {
                ('\\', _) => text.extend(self.next_char()),
                ('#', [b'{', ..]) if interpolates => {
                    code.push(self.brackets(Kind::Block)?);
                    text.push_str(HOLE);
                }
                ('#', [b'@' | b'$', name @ ..]) if interpolates && run(name, is_word) > 0 => {
                    self.at += 1 + run(name, is_word);
                    text.push_str(HOLE);
                }
                _ if Some(c) == close && nesting == 0 => break,
                _ => {
                    nesting =
                        nesting + usize::from(Some(c) == open) - usize::from(Some(c) == close);
                    text.push(c);
                }
            }
        }
        Ok(Expr::leaf(Kind::String, text, 0..0).into_node(Kind::String, code))
    }

    fn heredoc(&mut self) -> Result<Option<Expr<'a>>> {
        let header = self.rest()[2..].trim_start_matches(['-', '~']);
        let (tag, after) = match header.chars().next() {
            Some(quote @ ('\'' | '"' | '`')) => header[1..].split_once(quote).unwrap_or_default(),
            _ => header.split_at(run(header.as_bytes(), is_word)),
        };
        if tag.is_empty() || self.false_heredocs == MAX_FALSE_HEREDOCS {
            return Ok(None);
        }
        let next_line = || self.text.len() - after.split_once('\n').unwrap_or_default().1.len();
        let start = self.after_heredocs.unwrap_or_else(next_line);
        let mut end = start;
        let mut lines = self.text[start..].split_inclusive('\n').inspect(|line| end += line.len());
        let Some(last) = lines.find(|line| line.trim() == tag) else {
            self.false_heredocs += 1;
            return Ok(None);
        };
        let text = &self.text[..end - last.len()];
        let mut body = Lexer { text, at: start, after_heredocs: None, ..*self };
        let string = body.string(None, !header.starts_with('\''))?;
        let range = self.at..self.text.len() - after.len();
        (self.at, self.after_heredocs) = (range.end, Some(end));
        Ok(Some(Expr { range, ..string }))
    }
}

fn name_len(bytes: &[u8]) -> usize {
    let len = run(bytes, |byte| is_word(byte) || !byte.is_ascii());
    len + usize::from(len > 0 && matches!(bytes.get(len), Some(b'?' | b'!')))
}

/// Turns `%w[a b]` into the tokens of `['a', 'b',]`.
fn words<'a>(string: &Expr<'a>) -> Expr<'a> {
    let token = |kind, text: &str| Expr::leaf(kind, text.to_owned(), string.range.clone());
    let words = string.text.split_whitespace();
    let tokens = words.flat_map(|word| [token(Kind::String, word), token(Kind::Symbol, ",")]);
    Expr::node(Kind::List, string.range.clone(), tokens.chain(string.children.clone()).collect())
}
