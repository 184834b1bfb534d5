//! Goes on after an error, so that a file which is half typed keeps its other tokens.
//!
//! An unclosed quote pairs with the one that opens the next string. From there on, strings read as code and
//! code as strings. So a string that spans lines counts as unclosed if no code could follow its end:
//!
//! ```puppet
//! owner => 'roo
//! group => 'adm',    # the quote before `adm` seems to close the string
//! ```
//!
//! Such a string ends with its first line. So does an EPP tag that has no `%>` before the next `<%`.

use super::{Lexer, is_word, run};
use crate::Language;
use crate::error::{Error, MAX_ERRORS};
use crate::tree::{Expr, Kind};

/// Like [`tokenize`](super::tokenize), and returns all errors.
pub(crate) fn tokenize_leniently(text: &str, language: Language) -> (Vec<Expr<'_>>, Vec<Error>) {
    let lexer = Lexer::new(text, language);
    let mut recovery = Recovery { lexer, errors: Vec::new(), unclosed_tag: None };
    if language == Language::Epp {
        recovery.attempt(|lexer| lexer.template_text(false));
    }
    recovery.tokens();
    let Recovery { mut lexer, errors, .. } = recovery;
    let end = text.trim_end().len();
    lexer.tokens.push(Expr::leaf(Kind::Absent, "", end..end));
    (lexer.tokens, errors)
}

struct Recovery<'a> {
    lexer: Lexer<'a>,
    errors: Vec<Error>,
    /// The start of the latest tag, and the end of its line if it has no `%>`.
    unclosed_tag: Option<(usize, Option<usize>)>,
}

impl<'a> Recovery<'a> {
    fn tokens(&mut self) {
        while self.errors.len() < MAX_ERRORS {
            if self.end_unclosed_tag() {
                continue;
            }
            match self.lexer.skip_blanks() {
                Ok(false) => return,
                Ok(true) if matches!(self.lexer.bytes(), [b'\'' | b'"', ..]) => self.string(),
                Ok(true) => self.attempt(Lexer::token),
                Err(error) => {
                    self.errors.push(error);
                    self.lexer.at = self.end_of_line();
                }
            }
        }
    }

    /// After an error, the text that caused it becomes one word.
    fn attempt(&mut self, read: fn(&mut Lexer<'a>) -> crate::error::Result<()>) {
        let start = self.lexer.at;
        let count = self.lexer.tokens.len();
        let Err(error) = read(&mut self.lexer) else { return };
        self.errors.push(error);
        let lexer = &mut self.lexer;
        lexer.tokens.truncate(count);
        lexer.at = start;
        lexer.depth = 0;
        let first = lexer.rest().chars().next().unwrap_or_default();
        let word = run(lexer.bytes(), |byte| is_word(byte) || byte == b':');
        let kind = if first.is_ascii_uppercase() { Kind::Type } else { Kind::Word };
        lexer.emit(kind, word.max(first.len_utf8()).min(lexer.rest().len()));
    }

    fn string(&mut self) {
        let start = self.lexer.at;
        let count = self.lexer.tokens.len();
        let Lexer { line_start, after_heredocs, open_tag, .. } = self.lexer;
        let is_read = self.lexer.token().is_ok();
        let has_one_line = || !self.lexer.text[start..self.lexer.at].contains('\n');
        if is_read && (may_follow_string(self.lexer.bytes()) || has_one_line()) {
            return;
        }

        let tokens = std::mem::take(&mut self.lexer.tokens);
        self.lexer = Lexer {
            at: start,
            tokens,
            line_start,
            after_heredocs,
            open_tag,
            depth: 0,
            ..self.lexer
        };
        self.lexer.tokens.truncate(count);
        let end = self.end_of_line();
        let text = self.lexer.text;
        self.errors.push(Error::unclosed(start..start + 1, "string", &text[start..=start]));
        let mut line = Lexer { text: &text[..end], at: start, is_cut: true, ..Lexer::default() };
        if line.token().is_ok() {
            self.lexer.tokens.append(&mut line.tokens);
            self.lexer.at = end;
        } else {
            self.lexer.emit(Kind::String, end - start);
        }
    }

    /// Returns whether it has moved on to the text after the tag.
    fn end_unclosed_tag(&mut self) -> bool {
        let Some(tag) = self.lexer.open_tag else { return false };
        if self.unclosed_tag.is_none_or(|(known, _)| known != tag) {
            let rest = self.lexer.rest();
            let code = rest.split_once("<%").map_or(rest, |(code, _)| code);
            self.unclosed_tag = Some((tag, (!code.contains("%>")).then(|| self.end_of_line())));
        }
        let Some((_, Some(end))) = self.unclosed_tag else { return false };
        let lexer = &mut self.lexer;
        if lexer.text.get(lexer.at..end).is_some_and(|rest| !rest.trim().is_empty()) {
            return false;
        }
        self.errors.push(Error::unclosed(tag..tag + 2, "tag", "%>"));
        if lexer.text[tag..].starts_with("<%=") {
            lexer.emit_as(Kind::Symbol, "%>", 0);
        }
        lexer.open_tag = None;
        self.attempt(|lexer| lexer.template_text(false));
        true
    }

    /// In a template, the next tag or the end of this one may come first.
    fn end_of_line(&self) -> usize {
        let mut line = self.lexer.rest().split(['\r', '\n']).next().unwrap_or_default();
        if self.lexer.open_tag.is_some() {
            for mark in ["%>", "<%"] {
                line = line.split_once(mark).map_or(line, |(before, _)| before);
            }
        }
        self.lexer.at + line.len()
    }
}

fn may_follow_string(rest: &[u8]) -> bool {
    rest.first().is_none_or(|byte| b" \t\r\n,;:)]}.[?=!+<>|#%-~".contains(byte))
}
