//! Bodies and attributes (specification, "Structural Elements").

use super::Parser;
use crate::SyntaxKind::*;
use crate::error::ErrorKind;

impl Parser<'_> {
    /// A whole file: `Body EndOfFile`.
    pub(super) fn file(&mut self) {
        let names = self.names.len();
        self.items(None);
        self.check_duplicates(names);
    }

    /// Parses items up to the closing brace or the end of the file. `block` is the range of the
    /// opening brace, if any.
    pub(super) fn items(&mut self, block: Option<(u32, u32)>) {
        loop {
            match self.current {
                Newline => self.bump(),
                Ident => self.item(block.is_some()),
                RBrace if block.is_some() => return,
                EndOfFile => {
                    if let Some(open) = block {
                        self.unclosed_block(open);
                    }
                    return;
                }
                _ => self.expected_item(block.is_some()),
            }
        }
    }

    /// Reports an unclosed block at its opening brace, unless an earlier error may be the cause.
    pub(super) fn unclosed_block(&mut self, open: (u32, u32)) {
        if self.unclosed {
            return;
        }
        self.unclosed = true;
        if self.recovered {
            self.error_here_with(ErrorKind::UnclosedBlock, open);
        } else {
            self.error_with(ErrorKind::UnclosedBlock, open, (self.start, self.end));
        }
        self.set_recovery();
    }

    fn expected_item(&mut self, in_block: bool) {
        self.recovery = false;
        self.error_here(match self.current {
            QuoteOpen => ErrorKind::QuotedName,
            RBrace | SequenceClose => ErrorKind::StrayBrace,
            _ => ErrorKind::ItemExpected,
        });
        self.skip_item(in_block);
    }

    /// `Attribute | Block`; both begin with a name.
    fn item(&mut self, in_block: bool) {
        self.recovery = false;
        self.build.make_room(self.start);
        let mark = self.open();
        let name = (self.start, self.end);
        self.bump();
        match self.current {
            Equal => self.attribute(mark, name, in_block, false),
            QuoteOpen | LBrace | Ident => self.block(mark, name, in_block),
            _ => {
                let kind = match self.current {
                    Colon => ErrorKind::ColonInBody,
                    _ => ErrorKind::EqualsExpected,
                };
                self.error_with(kind, name, (self.start, self.end));
                self.close(mark, Error);
                self.skip_item(in_block);
            }
        }
    }

    /// `Attribute = Identifier "=" Expression Newline`, starting after the name.
    ///
    /// In a single-line block, the closing brace replaces the newline.
    pub(super) fn attribute(
        &mut self,
        mark: super::Mark,
        name: (u32, u32),
        in_block: bool,
        one_line: bool,
    ) {
        self.bump();
        let count = self.error_count;
        self.expression();
        self.build.insert_wraps();
        self.close(mark, Attribute);
        self.add_name(name);
        if self.out_of_sync(count) {
            if !self.at_attribute_start() {
                self.skip_heredoc();
                self.skip_item(in_block);
            }
        } else if !one_line && !matches!(self.current, Newline | EndOfFile) {
            if !self.recovery {
                let kind = match self.current {
                    Comma => ErrorKind::CommaAfterAttribute,
                    _ => ErrorKind::NewlineAfterAttribute,
                };
                self.error_here_with(kind, name);
            }
            self.skip_item(in_block);
        }
    }
}
