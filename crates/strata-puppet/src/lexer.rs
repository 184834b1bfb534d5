//! Splits Puppet code into tokens ("Lexical Structure" in the Puppet language specification).

mod recovery;
mod strings;
mod template;

use strata_diagnostics::without_bom;

use crate::Language;
use crate::error::{Error, Result};
use crate::tree::{Expr, Kind};
pub(crate) use recovery::tokenize_leniently;

/// The last token is `Absent`.
pub(crate) fn tokenize(text: &str, language: Language) -> Result<Vec<Expr<'_>>> {
    if text.starts_with('\u{feff}') {
        return Err(Error::new(0..3, "Puppet rejects files that start with a byte order mark")
            .hint("save the file as UTF-8 without a BOM"));
    }
    let mut lexer = Lexer::new(text, language);
    // Real code has about one token in 15 bytes. Growing the list would copy it several times.
    lexer.tokens.reserve(text.len() / 8);
    if language == Language::Epp {
        lexer.template_text(false)?;
    }
    while lexer.skip_blanks()? {
        lexer.token()?;
    }
    if let Some(tag) = lexer.open_tag {
        return Err(Error::unclosed(tag..tag + 2, "tag", "%>"));
    }
    let end = text.trim_end().len();
    lexer.tokens.push(Expr::leaf(Kind::Absent, "", end..end));
    Ok(lexer.tokens)
}

#[derive(Default)]
struct Lexer<'a> {
    /// Inside a heredoc, this ends where the heredoc ends.
    text: &'a str,
    at: usize,
    tokens: Vec<Expr<'a>>,
    is_plan: bool,
    line_start: usize,
    /// Where the next line of code starts, if this line has heredocs.
    after_heredocs: Option<usize>,
    open_tag: Option<usize>,
    depth: u32,
    /// Whether the end of the text closes all strings.
    is_cut: bool,
}

impl<'a> Lexer<'a> {
    fn new(text: &'a str, language: Language) -> Self {
        let at = text.len() - without_bom(text).len();
        Self { text, at, is_plan: language == Language::Plan, ..Self::default() }
    }

    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn bytes(&self) -> &'a [u8] {
        &self.text.as_bytes()[self.at..]
    }

    fn emit(&mut self, kind: Kind, len: usize) {
        self.emit_as(kind, &self.rest()[..len], len);
    }

    fn emit_as(&mut self, kind: Kind, text: &'a str, len: usize) {
        self.tokens.push(Expr::leaf(kind, text, self.at..self.at + len));
        self.at += len;
    }

    fn error(&self, len: usize, message: impl Into<String>) -> Error {
        Error::new(self.at..self.at + len, message)
    }

    /// Skips comments too, and returns whether a token follows.
    fn skip_blanks(&mut self) -> Result<bool> {
        loop {
            match self.bytes() {
                [] => return Ok(false),
                [b' ' | b'\t' | b'\r', rest @ ..] => self.at += 1 + run(rest, |byte| byte == b' '),
                [b'\n', ..] => {
                    self.at = self.after_heredocs.take().unwrap_or(0).max(self.at + 1);
                    self.line_start = self.at;
                }
                rest @ [b'#', ..] => self.at += memchr::memchr(b'\n', rest).unwrap_or(rest.len()),
                [b'/', b'*', ..] => {
                    let Some(len) = self.rest()[2..].find("*/") else {
                        let error = Error::unclosed(self.at..self.at + 2, "comment", "*/");
                        return Err(error.hiding_rest());
                    };
                    self.at += len + 4;
                }
                [0x80..=0xff, ..] if self.rest().starts_with(is_blank) => {
                    self.at = self.text.len() - self.rest().trim_start_matches(is_blank).len();
                }
                _ => return Ok(true),
            }
        }
    }

    fn token(&mut self) -> Result<()> {
        match self.bytes() {
            [b'a'..=b'z' | b'_', ..] | [b':', b':', b'a'..=b'z' | b'_', ..] => self.word(),
            [b'A'..=b'Z', ..] | [b':', b':', ..] => self.type_name()?,
            [b'0'..=b'9', ..] => self.number()?,
            [b'$', ..] => self.variable(),
            [quote @ (b'\'' | b'"'), ..] => self.quoted(*quote)?,
            [b'@', b'(', ..] => self.heredoc().map_err(Error::hiding_rest)?,
            [b'%', b'>', ..] | [b'-', b'%', b'>', ..] if self.open_tag.is_some() => {
                self.close_tag()?;
            }
            [b'/', ..] => match self.regex_len() {
                Some(len) => self.emit_as(Kind::Regex, &self.rest()[1..len - 1], len),
                None => self.emit(Kind::Symbol, 1),
            },
            [bracket @ (b'[' | b'('), ..] => {
                let before = self.text[..self.at].trim_end_matches(is_blank).len();
                let detached = before <= self.line_start || (*bracket == b'[' && before < self.at);
                self.emit(if detached { Kind::Detached } else { Kind::Symbol }, 1);
            }
            [b'<', b'<', b'|', ..] | [b'|', b'>', b'>', ..] => self.emit(Kind::Symbol, 3),
            [b'=' | b'+' | b'-' | b'>', b'=' | b'>', ..]
            | [b'=' | b'!' | b'<', b'=' | b'~', ..]
            | [b'<', b'<' | b'|' | b'-', ..]
            | [b'|' | b'~', b'>', ..]
            | [b'@', b'@', ..] => self.emit(Kind::Symbol, 2),
            [byte, ..] if byte.is_ascii_punctuation() => self.emit(Kind::Symbol, 1),
            _ => return Err(self.unexpected_character()),
        }
        Ok(())
    }

    fn unexpected_character(&self) -> Error {
        let found = self.rest().chars().next().unwrap_or_default();
        let message = format!("unexpected character `{}`", found.escape_debug());
        self.error(found.len_utf8(), message).hint(match found {
            '‘' | '’' | '“' | '”' => "use straight quotes",
            _ => "remove it, or put it in a quoted string",
        })
    }

    fn word(&mut self) {
        let mut is_name = true;
        let len = qualified_len(self.bytes(), |rest| {
            let [first @ (b'a'..=b'z' | b'_'), ..] = rest else { return 0 };
            let plain = run(rest, is_word);
            let tail = &rest[plain..][..run(&rest[plain..], |byte| is_word(byte) || byte == b'-')];
            let more = tail.iter().rposition(|&byte| byte != b'-').map_or(0, |last| last + 1);
            is_name &= more == 0 && *first != b'_';
            plain + more
        });
        let kind = match &self.rest()[..len] {
            "and" | "attr" | "case" | "class" | "default" | "define" | "else" | "elsif"
            | "function" | "if" | "in" | "inherits" | "node" | "or" | "private" | "type"
            | "undef" | "unless" => Kind::Keyword,
            "plan" | "apply" if self.is_plan => Kind::Keyword,
            "true" | "false" => Kind::Boolean,
            _ if is_name => Kind::Name,
            _ => Kind::Word,
        };
        self.emit(kind, len);
    }

    fn type_name(&mut self) -> Result<()> {
        let len = qualified_len(self.bytes(), |rest| match rest {
            [b'A'..=b'Z', ..] => run(rest, is_word),
            _ => 0,
        });
        if self.rest()[len..].starts_with("::") {
            let wanted = if len == 0 { "a name" } else { "a capital letter" };
            return Err(self.error(len + 2, format!("expected {wanted} after `::`")));
        }
        self.emit(Kind::Type, len);
        Ok(())
    }

    fn variable(&mut self) {
        let name = &self.rest()[1..];
        let len = variable_len(name.as_bytes());
        self.emit_as(Kind::Variable, &name[..len], len + 1);
    }

    fn number(&mut self) -> Result<()> {
        let bytes = self.bytes();
        let digits = |from: usize| from + run(&bytes[from..], |byte| byte.is_ascii_digit());
        let mut len = digits(0);
        if let [b'.', b'0'..=b'9', ..] = bytes[len..] {
            len = digits(len + 1);
        }
        if let [b'e' | b'E', b'0'..=b'9', ..] | [b'e' | b'E', b'-', b'0'..=b'9', ..] = bytes[len..]
        {
            len = digits(len + 2);
        }
        let whole = len + run(&bytes[len..], is_word);
        let valid = match &bytes[..whole] {
            [b'0', b'x' | b'X', hex @ ..] => {
                !hex.is_empty() && hex.iter().all(u8::is_ascii_hexdigit)
            }
            [b'0', b'.', ..] | [b'1'..=b'9', ..] => whole == len,
            octal => octal.iter().all(|byte| matches!(byte, b'0'..=b'7')),
        };
        if !valid {
            return Err(self.error(whole, "invalid number").hint("if it is a string, quote it"));
        }
        self.emit(Kind::Number, whole);
        Ok(())
    }

    /// A slash after an operand divides. A `}` does not count, because a case option may follow it.
    fn regex_len(&self) -> Option<usize> {
        let divides = self.tokens.last().is_some_and(|last| match last.kind {
            Kind::Symbol | Kind::Detached => matches!(&*last.text, ")" | "]" | "|>" | "|>>"),
            Kind::Keyword | Kind::TemplateText | Kind::StringStart | Kind::StringMiddle => false,
            _ => true,
        });
        if divides {
            return None;
        }
        let mut len = 1;
        loop {
            match self.bytes().get(len)? {
                b'/' => return Some(len + 1),
                b'\\' => len += 2,
                _ => len += 1,
            }
        }
    }
}

/// Counts the leading bytes that pass the test.
pub(crate) fn run(bytes: &[u8], test: impl Fn(u8) -> bool) -> usize {
    bytes.iter().position(|&byte| !test(byte)).unwrap_or(bytes.len())
}

pub(crate) fn is_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}

/// A tab, a carriage return or any Unicode space, but no form feed (`text/form_feed.pp`).
fn is_blank(c: char) -> bool {
    c.is_whitespace() && !matches!(c, '\n'..='\x0c' | '\u{85}' | '\u{2028}' | '\u{2029}')
}

fn variable_len(bytes: &[u8]) -> usize {
    qualified_len(bytes, |rest| run(rest, is_word))
}

/// Measures segments that are joined by `::`, which may also come first.
fn qualified_len(bytes: &[u8], mut segment_len: impl FnMut(&[u8]) -> usize) -> usize {
    let mut len = 0;
    loop {
        let start = if bytes[len..].starts_with(b"::") { len + 2 } else { len };
        match segment_len(&bytes[start..]) {
            0 => return len,
            more => len = start + more,
        }
    }
}
