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

    /// Moves into the next tag with code. No text may be left after
    /// trimming before the parameters, an `else` or a case option.
    pub(super) fn template_text(&mut self, mut trims: bool) -> Result<()> {
        let start = self.at;
        let mut rendered = String::new();
        loop {
            if std::mem::take(&mut trims) {
                self.at += run(self.bytes(), |byte| matches!(byte, b' ' | b'\t'));
                self.at += usize::from(self.rest().starts_with('\r'));
                self.at += usize::from(self.rest().starts_with('\n'));
            }
            let text = self.rest().split_once("<%").map_or(self.rest(), |(text, _)| text);
            self.at += text.len();
            rendered.push_str(&text.replace("%%>", "%>"));
            if self.rest().starts_with("<%-") || self.rest().starts_with("<%#-") {
                rendered.truncate(rendered.trim_end_matches([' ', '\t']).len());
            }
            match self.bytes().get(2) {
                Some(b'#') => {
                    trims = self.template_comment()?;
                    // Puppet loses the text before a comment that ends the file.
                    if self.rest().is_empty() {
                        rendered.clear();
                    }
                }
                Some(b'%') => {
                    self.at += 3;
                    rendered.push_str("<%");
                }
                _ => break,
            }
        }
        // The end of the file counts as text even if trimming empties it.
        let trimmed_at_end = self.rest().is_empty() && !self.text.ends_with("%>");
        if !rendered.is_empty() || trimmed_at_end {
            self.tokens.push(Expr::leaf(Kind::TemplateText, rendered, start..self.at));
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
            .ok_or_else(|| Error::unclosed(self.at..self.at + 3, "comment", "%>").hiding_rest())?;
        self.at += comment.len() + 2;
        Ok(comment.ends_with('-'))
    }
}
