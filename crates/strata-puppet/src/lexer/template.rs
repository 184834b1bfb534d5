//! The text between EPP tags ("Templates" in the Puppet language specification).

use super::{Lexer, run};
use crate::error::{Error, Result};
use crate::tree::{Expr, Kind};

impl Lexer<'_> {
    pub(super) fn close_tag(&mut self) -> Result<()> {
        let trims = self.rest().starts_with('-');
        self.at += usize::from(trims);
        if self.open_tag.take().is_some_and(|tag| self.text[tag..].starts_with("<%=")) {
            self.emit(Kind::Symbol, 2);
        } else {
            self.at += 2;
        }
        self.template_text(trims)
    }

    /// Moves into the next tag with code. The grammar only cares whether any text is left after
    /// trimming: there must be none before the parameters, an `else` or a case option.
    pub(super) fn template_text(&mut self, mut trims: bool) -> Result<()> {
        let start = self.at;
        let (mut has_blanks, mut has_more) = (false, false);
        loop {
            if std::mem::take(&mut trims) {
                self.at += run(self.bytes(), |byte| matches!(byte, b' ' | b'\t'));
                self.at += usize::from(self.rest().starts_with('\r'));
                self.at += usize::from(self.rest().starts_with('\n'));
            }
            let text = self.rest().split_once("<%").map_or(self.rest(), |(text, _)| text);
            self.at += text.len();
            has_more |= text.contains(|c| c != ' ' && c != '\t');
            has_blanks |= !text.is_empty();
            has_blanks &= !self.rest().starts_with("<%-") && !self.rest().starts_with("<%#-");
            match self.bytes().get(2) {
                Some(b'#') => trims = self.template_comment()?,
                Some(b'%') => (self.at, has_more) = (self.at + 3, true),
                _ => break,
            }
        }
        // The end of the file counts as text even if trimming empties it.
        let trimmed_at_end = self.rest().is_empty() && !self.text.ends_with("%>");
        if has_blanks || has_more || trimmed_at_end {
            self.tokens.push(Expr::leaf(Kind::TemplateText, "", start..self.at));
        }
        self.open_tag = (self.at < self.text.len()).then_some(self.at);
        match self.bytes() {
            [] => {}
            [_, _, b'=', ..] => self.emit(Kind::Symbol, 3),
            [_, _, b'-', ..] => self.at += 3,
            _ => self.at += 2,
        }
        Ok(())
    }

    /// Returns whether the comment trims the text after it.
    fn template_comment(&mut self) -> Result<bool> {
        let rest = self.rest();
        let mut candidates = rest.match_indices("%>").map(|(end, _)| &rest[..end]);
        let comment = candidates
            .find(|comment| !comment.ends_with('%'))
            .ok_or_else(|| Error::unclosed(self.at..self.at + 3, "comment", "%>"))?;
        self.at += comment.len() + 2;
        Ok(comment.ends_with('-'))
    }
}
