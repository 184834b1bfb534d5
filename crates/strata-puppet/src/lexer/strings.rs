//! Quoted strings and heredocs ("Strings" and "Heredoc" in the Puppet language specification).

use std::borrow::Cow;

use super::{Lexer, is_blank, is_word, run, variable_len};
use crate::MAX_DEPTH;
use crate::error::{Error, Result};
use crate::tree::{Expr, Kind};

#[derive(Default)]
struct Style<'a> {
    /// A heredoc has none.
    quote: Option<u8>,
    interpolates: bool,
    /// The characters that a backslash escapes. `L` stands for a line break.
    escapes: &'a str,
    margin: &'a str,
}

impl Lexer<'_> {
    pub(super) fn quoted(&mut self, quote: u8) -> Result<()> {
        let interpolates = quote == b'"';
        let escapes = if interpolates { "trnsuL$'\"" } else { "'" };
        self.at += 1;
        self.string(self.at - 1, &Style { quote: Some(quote), interpolates, escapes, margin: "" })
    }

    /// Emits the same tokens as a quoted string, but the first and last one cover the tag.
    pub(super) fn heredoc(&mut self) -> Result<()> {
        let invalid = || {
            self.error(2, "invalid heredoc tag")
                .hint("write it like `@(END)`, `@(\"END\")` or `@(END:json/nt)`")
        };
        let (header, _) = self.rest()[2..].split_once(')').ok_or_else(invalid)?;
        // After a missing `)`, Puppet uses the header of the next heredoc.
        let next = || heredoc_header(header.rsplit_once("@(")?.1);
        let (tag, mut style) = heredoc_header(header).or_else(next).ok_or_else(invalid)?;
        let range = self.at..self.at + header.len() + 3;
        let unclosed = || Error::unclosed(range.clone(), "heredoc", tag);
        let next_line = || Some(range.end + self.text[range.end..].find('\n')? + 1);
        let start = self.after_heredocs.or_else(next_line).ok_or_else(unclosed)?;
        let (body, len) =
            heredoc_body(&self.text[start..], tag, &mut style).ok_or_else(unclosed)?;

        let text = &self.text[..start + body.len()];
        let (depth, is_plan) = (self.depth, self.is_plan);
        let mut inner = Lexer { text, at: start, depth, is_plan, ..Lexer::default() };
        inner.string(start, &style)?;
        for index in [0, inner.tokens.len() - 1] {
            inner.tokens[index].range = range.clone();
        }
        self.tokens.append(&mut inner.tokens);
        self.after_heredocs = Some(start + len);
        self.at = range.end;
        Ok(())
    }

    fn string(&mut self, opening: usize, style: &Style<'_>) -> Result<()> {
        let (mut start, mut more, mut last) = (opening, Kind::StringStart, Kind::String);
        loop {
            let raw = &self.rest()[..style.literal_len(self.bytes())];
            self.at += raw.len();
            let text = style.decode(raw, start == opening);
            let kind = match (self.bytes(), style.quote) {
                ([b'$', ..], _) => more,
                ([], Some(_)) if self.is_cut => last,
                ([], Some(_)) => {
                    let quote = opening..opening + 1;
                    return Err(Error::unclosed(quote.clone(), "string", &self.text[quote]));
                }
                (_, quote) => {
                    self.at += usize::from(quote.is_some());
                    last
                }
            };
            self.tokens.push(Expr::leaf(kind, text, start..self.at));
            if kind == last {
                return Ok(());
            }
            self.interpolation()?;
            (start, more, last) = (self.at, Kind::StringMiddle, Kind::StringEnd);
        }
    }

    fn interpolation(&mut self) -> Result<()> {
        if !self.rest().starts_with("${") {
            self.variable();
            return Ok(());
        }
        if self.depth == MAX_DEPTH {
            return Err(Error::too_deep(self.at));
        }
        self.depth += 1;
        self.at += 2;
        let (first, mut braces) = (self.tokens.len(), 0_usize);
        while self.skip_blanks()? {
            match self.bytes()[0] {
                b'}' if braces == 0 => {
                    self.at += 1;
                    break;
                }
                b'}' => braces -= 1,
                b'{' => braces += 1,
                _ => {}
            }
            self.token()?;
        }
        self.depth -= 1;
        // `${x}`, `${x[0]}` and `${x.f}` name a variable.
        let is_closed = self.text[..self.at].ends_with('}');
        let may_follow = |next: &Expr<'_>| next.symbol() == "." || next.is(Kind::Symbol, "[");
        if let [head, rest @ ..] = &mut self.tokens[first..]
            && matches!(head.kind, Kind::Name | Kind::Word | Kind::Number | Kind::Keyword)
            && if is_closed { rest.first().is_none_or(may_follow) } else { self.is_cut }
        {
            head.kind = Kind::Variable;
        }
        Ok(())
    }
}

impl Style<'_> {
    /// Measures the text up to the closing quote or the next interpolation.
    fn literal_len(&self, bytes: &[u8]) -> usize {
        let is_quote = |byte: &u8| Some(*byte) == self.quote;
        // Puppet skips a leading quote that another delimiter follows: `'''` is a string.
        let mut len = usize::from(matches!(bytes, [first, next, ..]
            if is_quote(first) && (is_quote(next) || (self.interpolates && *next == b'$'))));
        loop {
            len += match &bytes[len..] {
                [] => return len,
                [byte, ..] if is_quote(byte) => return len,
                [b'\\', _, ..] if !self.interpolates || self.escapes.contains('$') => 2,
                [b'$', b'{', ..] if self.interpolates => return len,
                [b'$', name @ ..] if self.interpolates && variable_len(name) > 0 => return len,
                _ => 1,
            };
        }
    }

    fn decode<'t>(&self, raw: &'t str, starts_line: bool) -> Cow<'t, str> {
        let mut text = Cow::Borrowed(raw);
        if !self.margin.is_empty() {
            let lines = raw.split_inclusive('\n').enumerate().map(|(index, line)| {
                line.strip_prefix(self.margin).filter(|_| starts_line || index > 0).unwrap_or(line)
            });
            text = lines.collect();
        }
        if self.escapes.is_empty() || !text.contains('\\') {
            return text;
        }
        let (mut decoded, mut rest) = (String::new(), &*text);
        while let Some((before, after)) = rest.split_once('\\') {
            let (meaning, len) = self.escape(after).unwrap_or((Some('\\'), 0));
            decoded.push_str(before);
            decoded.extend(meaning);
            rest = &after[len..];
        }
        Cow::Owned(decoded + rest)
    }

    /// The meaning and the length of the escape that follows a backslash.
    fn escape(&self, text: &str) -> Option<(Option<char>, usize)> {
        let unicode = |hex: &str| char::from_u32(u32::from_str_radix(hex, 16).ok()?);
        let (flag, meaning, len) = match text.as_bytes() {
            [b'\\', ..] => return Some((Some('\\'), 1)),
            [b'\n', ..] => ('L', None, 1),
            [b'\r', b'\n', ..] => ('L', None, 2),
            [b'n', ..] => ('n', Some('\n'), 1),
            [b'r', ..] => ('r', Some('\r'), 1),
            [b't', ..] => ('t', Some('\t'), 1),
            [b's', ..] => ('s', Some(' '), 1),
            [b'u', b'{', hex @ ..] => {
                let len = hex.iter().take(7).position(|&byte| byte == b'}')?;
                ('u', Some(unicode(&text[2..2 + len])?), len + 3)
            }
            [b'u', ..] => ('u', Some(unicode(text.get(1..5)?)?), 5),
            &[byte @ (b'$' | b'\'' | b'"'), ..] => (byte.into(), Some(byte.into()), 1),
            _ => return None,
        };
        self.escapes.contains(flag).then_some((meaning, len))
    }
}

/// Reads `"TAG":syntax/escapes`.
fn heredoc_header(header: &str) -> Option<(&str, Style<'_>)> {
    let (head, escapes) = match header.trim_end_matches(is_blank).split_once('/') {
        Some((head, "")) => (head, "trnsuL$"),
        parts => parts.unwrap_or((header, "")),
    };
    let (tag, syntax) = head.split_once(':').unwrap_or((head, "text"));
    let syntax = syntax.trim_matches(is_blank).as_bytes();
    let quoted = tag.trim_ascii().strip_circumfix('"', '"');
    let tag = quoted.unwrap_or(tag).trim_ascii();
    let valid = !tag.is_empty()
        && !header.contains(['\r', '\n'])
        && matches!(syntax, [b'a'..=b'z', _, ..])
        && run(syntax, |byte| is_word(byte) || byte == b'+') == syntax.len()
        && "trnsuL$".chars().filter(|&flag| escapes.contains(flag)).count() == escapes.len();
    valid.then(|| (tag, Style { interpolates: quoted.is_some(), escapes, ..Style::default() }))
}

/// Returns the body and the length including the end line, and sets the margin.
/// As in Puppet, any line that ends with the tag is an end line.
fn heredoc_body<'a>(text: &'a str, tag: &str, style: &mut Style<'a>) -> Option<(&'a str, usize)> {
    let mut len = 0;
    text.split_inclusive('\n').find_map(|line| {
        let mut body = &text[..len];
        len += line.len();
        let mut marks = line.trim_end().strip_suffix(tag)?.trim_end();
        if let Some(rest) = marks.strip_suffix('-') {
            marks = rest.trim_end();
            body = body.strip_suffix("\r\n").or(body.strip_suffix('\n')).unwrap_or(body);
        }
        if let Some(rest) = marks.strip_suffix('|') {
            style.margin = &rest[rest.trim_end().len()..];
        }
        Some((body, len))
    })
}
