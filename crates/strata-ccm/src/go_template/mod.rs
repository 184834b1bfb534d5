//! Go's [`text/template`](https://pkg.go.dev/text/template) with the common functions of
//! [Sprig](https://masterminds.github.io/sprig/), for scaffolds.
//!
//! Where Go would print its own error message into the file, such as `%!d(string=a)`, rendering
//! fails instead. `tests/go_template` holds results recorded from Go.

mod ast;
mod evaluate;
mod functions;
mod lexer;
mod literal;
mod parser;
mod printf;
mod state;

use strata_expr::Environment;
use strata_value::Value;

use crate::jet::Delimiters;

pub(crate) use state::State;

/// An error is a message that contains no value, since any value may be a secret.
type Result<T> = std::result::Result<T, String>;

pub(crate) struct Error {
    /// A byte offset in the template.
    pub(crate) at: usize,
    pub(crate) message: String,
}

/// Renders `text` with `data` as `.`. The template can include itself by its `name`.
///
/// The result carries the marks of every value that was printed or branched on.
pub(crate) fn render(
    name: &str,
    text: &str,
    delimiters: &Delimiters,
    data: &Value,
    environment: &dyn Environment,
    state: &State,
) -> std::result::Result<Value, Error> {
    let tokens = lexer::tokens(text, delimiters)?;
    let templates = parser::parse(name, &tokens)?;
    evaluate::render(&templates, name, data, environment, state)
}
