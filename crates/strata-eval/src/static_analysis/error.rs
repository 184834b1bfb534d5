//! Static analysis errors.

use std::ops::Range;

use strata_diagnostics::{Code, Diagnostic, SourceFile};

/// The expected form of an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wanted {
    /// `[a, b]`
    List,
    /// `{ a = b }`
    Map,
    /// `f(a)`
    Call,
    /// `a.b[0]`
    Reference,
}

/// An error for an expression that does not have the expected static form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotStatic {
    /// The expected form.
    pub wanted: Wanted,
    /// The byte range of the expression or its start.
    pub range: Range<usize>,
}

impl NotStatic {
    /// Returns the message code.
    pub const fn code(&self) -> Code {
        match self.wanted {
            Wanted::List => "hcl-static-list",
            Wanted::Map => "hcl-static-map",
            Wanted::Call => "hcl-static-call",
            Wanted::Reference => "hcl-static-reference",
        }
    }

    /// Builds a diagnostic. `file` must contain the expression.
    pub fn diagnostic(&self, file: &SourceFile) -> Diagnostic {
        let (message, hint) = match self.wanted {
            Wanted::List => ("expected a list literal", "list the elements in `[…]`"),
            Wanted::Map => ("expected a map literal", "write `{ name = … }`"),
            Wanted::Call => ("expected a function call", "write `name(…)`"),
            Wanted::Reference => (
                "expected a static reference",
                "write a reference such as `a.b[0]` or `a[\"key\"]`, with no surrounding quotes, parentheses or operators",
            ),
        };
        Diagnostic::error(self.code(), message)
            .at(file.span(self.range.clone()), "not allowed here")
            .note("this expression is read without being evaluated")
            .hint(hint)
    }
}

#[cfg(test)]
mod tests {
    use strata_syntax::parse_body;
    use strata_syntax::schema::{Body, Expression};

    use super::super::{absolute_traversal, call, list, map};
    use super::NotStatic;
    use crate::static_analysis::PAGES;

    type Reader = fn(Expression<'_>) -> Result<(), NotStatic>;

    fn code(text: &str, reader: Reader) -> Option<&'static str> {
        let tree = parse_body(text);
        assert!(tree.errors().is_empty(), "{text}");
        let (attributes, _) = Body::of_tree(&tree).just_attributes();
        let expression = attributes[0].expression.expect("an expression");
        reader(expression).err().map(|error| error.code())
    }

    #[test]
    fn every_code_has_a_page_with_working_examples() {
        let readers: [Reader; 4] = [
            |e| list(e).map(drop),
            |e| map(e).map(drop),
            |e| call(e).map(drop),
            |e| absolute_traversal(e).map(drop),
        ];
        for (page, reader) in PAGES.iter().zip(readers) {
            assert_eq!(code(page.right, reader), None, "{}", page.code);
            assert_eq!(code(page.wrong, reader), Some(page.code));
        }
    }
}
