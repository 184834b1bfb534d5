//! A lossless, error-tolerant HCL parser.
//!
//! Native syntax parses into a [`Tree`], a flat array of nodes that keeps whitespace, comments and
//! invalid input. Parsing never fails, and reports all errors together. This crate does not
//! evaluate anything. "Go HCL" in these docs is the reference implementation, `hashicorp/hcl`.
//!
//! * [`Parsed`] parses a named file and reports its errors.
//! * [`parse_body`], [`parse_expression`], [`parse_template`], [`parse_traversal_abs`] and
//!   [`parse_traversal_partial`] parse plain strings.
//! * [`ast`] has a typed view for each grammar production.
//! * [`json`] parses the JSON syntax, and [`schema`] reads bodies in either syntax.
//! * [`lex`] returns only the tokens, and a [`Lexer`] yields them one by one.
//! * [`Positions`] converts byte offsets to lines and columns.
//! * [`pages()`] explains each message code.
//!
//! ```
//! use strata_syntax::{Positions, ast::{Body, Expression}, parse_body};
//!
//! let tree = parse_body("service \"web\" {\n  port = 8_0\n  name = \"${var.name}\" # public\n}\n");
//!
//! // Parsing continues after an error.
//! let error = tree.errors()[0];
//! assert_eq!(error.kind.code(), "hcl-newline-expected");
//! assert_eq!(Positions::new(&tree).at(error.start).line, 2);
//!
//! // Every byte is in the tree.
//! let text: String = tree.leaves().map(|leaf| leaf.text()).collect();
//! assert_eq!(text, **tree.text());
//!
//! let body = Body::cast(tree.root()).expect("the root of a file is a body");
//! let service = body.blocks().next().expect("it has a block");
//! assert_eq!(service.labels().next().expect("it has a label").value(), "web");
//! let name = service.body().and_then(|body| body.attribute("name")).expect("it has a name");
//! let Some(Expression::Template(template)) = name.expression() else { panic!("a template") };
//! assert!(matches!(template.wrapped(), Some(Expression::Traversal(_))));
//! ```

#![cfg_attr(
    not(test),
    expect(
        clippy::enum_glob_use,
        reason = "the lexer and parser read better with unqualified kinds"
    )
)]

pub mod ast;
mod decode;
mod error;
pub mod json;
mod kind;
mod legacy;
mod lexer;
mod message;
mod node;
mod pages;
mod parsed;
mod parser;
mod positions;
pub mod schema;
mod tree;

pub use error::{ErrorKind, SyntaxError};
pub use kind::SyntaxKind;
pub use lexer::{Lexer, MAX_TEXT, Spaced, Token, is_identifier, lex, lex_template};
pub use pages::{page, pages};
pub use parsed::Parsed;
pub use parser::{
    MAX_DEPTH, MAX_ERRORS, parse_body, parse_body_bytes, parse_expression, parse_expression_bytes,
    parse_template, parse_template_bytes, parse_traversal_abs, parse_traversal_partial,
};
pub use positions::{Position, Positions};
pub use strata_diagnostics::{Report, SourceFile};
pub use tree::{Children, NodeRef, Tree};
