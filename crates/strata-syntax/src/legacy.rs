//! Recognizes HCL 1, the syntax of Terraform 0.11 and of the settings of Vault, Consul and Nomad.
//!
//! HCL 1 has no expressions, but allows quoted and dotted names, commas between items, and several
//! items on one line. Its tokens are close enough to those of HCL 2 to share the lexer.

use crate::SyntaxKind::{self, *};
use crate::{ErrorKind, Lexer, MAX_DEPTH, Spaced, Tree};

impl Tree {
    /// Whether the text has errors only because it is in HCL 1.
    ///
    /// A repeated attribute does not count. HCL 1 allows it, but it is as likely an error in HCL 2.
    pub fn is_hcl_1(&self) -> bool {
        if self.errors().iter().all(|error| error.kind == ErrorKind::DuplicateAttribute) {
            return false;
        }
        let mut lexer = Lexer::new(self.text());
        let token = lexer.next_token();
        let mut recognizer = Recognizer { text: self.text(), lexer, token };
        recognizer.skip_trivia();
        recognizer.items(EndOfFile, 0)
    }
}

struct Recognizer<'t> {
    text: &'t str,
    lexer: Lexer<'t>,
    token: Spaced,
}

impl Recognizer<'_> {
    fn items(&mut self, close: SyntaxKind, depth: u32) -> bool {
        while !self.eat(close) {
            let mut is_valid = self.key();
            if !self.eat(Equal) {
                while is_valid && self.token.kind != LBrace {
                    is_valid = self.key();
                }
            }
            if !(is_valid && self.value(depth)) {
                return false;
            }
            self.eat(Comma);
        }
        true
    }

    fn key(&mut self) -> bool {
        self.word(Ident) || self.literal(QuoteOpen, QuoteClose)
    }

    fn value(&mut self, depth: u32) -> bool {
        let text = &self.text[self.token.start as usize..self.token.end as usize];
        match self.token.kind {
            _ if depth == MAX_DEPTH => false,
            QuoteOpen => self.literal(QuoteOpen, QuoteClose),
            HeredocOpen => self.literal(HeredocOpen, HeredocClose),
            Ident => matches!(text, "true" | "false") && self.eat(Ident),
            Minus => self.eat(Minus) && self.word(Number),
            LBrace => self.eat(LBrace) && self.items(RBrace, depth + 1),
            LBracket => self.eat(LBracket) && self.elements(depth + 1),
            _ => self.word(Number),
        }
    }

    fn elements(&mut self, depth: u32) -> bool {
        while !self.eat(RBracket) {
            if !(self.value(depth) && (self.eat(Comma) || self.token.kind == RBracket)) {
                return false;
            }
        }
        true
    }

    /// Consumes a name such as `a.b`, or a number such as `0x1F`, if it starts with `first`.
    fn word(&mut self, first: SyntaxKind) -> bool {
        if self.token.kind != first {
            return false;
        }
        self.token = self.lexer.next_token();
        while self.token.gap == self.token.start && matches!(self.token.kind, Ident | Number | Dot)
        {
            self.token = self.lexer.next_token();
        }
        self.skip_trivia();
        true
    }

    /// Consumes a string or heredoc. Its interpolations are only text to HCL 1.
    fn literal(&mut self, open: SyntaxKind, close: SyntaxKind) -> bool {
        let mut depth = usize::from(self.eat(open));
        while depth > 0 && !matches!(self.token.kind, EndOfFile | QuotedNewline) {
            depth += usize::from(self.token.kind == open);
            depth -= usize::from(self.token.kind == close);
            self.bump();
            if depth == 0 {
                return true;
            }
        }
        false
    }

    fn eat(&mut self, kind: SyntaxKind) -> bool {
        let is_there = self.token.kind == kind;
        if is_there {
            self.bump();
        }
        is_there
    }

    fn bump(&mut self) {
        self.token = self.lexer.next_token();
        self.skip_trivia();
    }

    fn skip_trivia(&mut self) {
        while self.token.kind <= Newline {
            self.token = self.lexer.next_token();
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::parse_body;

    #[test]
    fn only_valid_hcl_1_is_recognized() {
        for old in [
            "\"name\" = \"a\"\n",
            "meta { a.b.0 = 1 }\n",
            "ports { http = 80, dns = -53 }\n",
            "mode = 0x1F\n",
            "a = 1 b = [true, <<E\nx\nE\n,]\n",
            "service \"a\"\n{\n  id = \"${aws_instance.a.0.1}\"\n}\n",
        ] {
            assert!(parse_body(old).is_hcl_1(), "{old}");
        }
        for other in [
            "a = 1\n",
            "a = 1\na = 2\n",
            "\"a\" = var.b\n",
            "a {",
            "a = \"b\n",
            "a: 1\n",
            "a = [1 2]",
        ] {
            assert!(!parse_body(other).is_hcl_1(), "{other}");
        }
    }
}
