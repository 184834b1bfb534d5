//! Jet templates.
//!
//! Parse a [`Template`] once and render it any number of times. The language is Jet 6.3 without
//! includes, and maps iterate in key order. Unlike in CCM, `lookup` accepts a default and comments
//! are never printed.
//!
//! ```
//! use strata_diagnostics::SourceMap;
//! use strata_ccm::jet::{Delimiters, Template};
//! use strata_value::{Key, Map, Value};
//!
//! let text = "[[ range i, name := Data.names ]][[ if i ]], [[ end ]][[ name | upper ]][[ end ]]";
//! let file = SourceMap::default().add("motd.jet", text.into());
//! let template = Template::parse(&file, &Delimiters::default()).expect("a valid template");
//!
//! let names = Value::list(vec![Value::string("ann"), Value::string("bob")]);
//! let data: Map = [(Key::new("names"), names)].into_iter().collect();
//! let environment: Map = [(Key::new("Data"), Value::map(data))].into_iter().collect();
//! assert_eq!(template.render(&environment), Ok(Value::string("ANN, BOB")));
//! ```

mod ast;
mod builtins;
mod equality;
mod error;
mod evaluate;
mod lexer;
mod limits;
mod number;
mod parser;
mod term;
mod text;

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceFile};
use strata_expr::Environment;
use strata_value::Value;

use error::{Error, ErrorKind, Location};
use evaluate::render;

use parser::{Parsed, parse};

pub(crate) use builtins::Writer;
pub use limits::{Limits, MAX_NESTING};
pub use strata_diagnostics::messages::JET as PAGES;

/// A parsed template, which may be rendered any number of times.
#[derive(Debug)]
pub struct Template {
    file: Arc<SourceFile>,
    parsed: Parsed,
}

impl Template {
    /// Parses a file, stopping at the first error.
    pub fn parse(file: &Arc<SourceFile>, delimiters: &Delimiters) -> Result<Self, Box<Diagnostic>> {
        if u32::try_from(file.text().len()).is_err() {
            let message = "the template is larger than 4 GiB";
            return Err(
                Error::new(ErrorKind::OutputSize, Location::default(), message).diagnostic(file)
            );
        }
        match parse(file.text(), delimiters) {
            Ok(parsed) => Ok(Self { file: Arc::clone(file), parsed }),
            Err(error) => Err(error.diagnostic(file)),
        }
    }

    /// Calls [`Template::render_within`] with the default limits.
    pub fn render(&self, environment: &dyn Environment) -> Result<Value, Box<Diagnostic>> {
        self.render_within(environment, Limits::default())
    }

    /// Renders to a string that carries the marks of every value printed or branched on.
    ///
    /// The template sees the environment's `Data`, `Facts` and `Environ`, also in lower case. It
    /// can call the environment's `lookup`, `readFile`, `file`, `template`, `kvGet` and
    /// `registrations`.
    pub fn render_within(
        &self,
        environment: &dyn Environment,
        limits: Limits,
    ) -> Result<Value, Box<Diagnostic>> {
        render(&self.parsed, self.file.text(), environment, limits, &[], None)
            .map_err(|error| error.diagnostic(&self.file))
    }

    /// Also lets the template call the environment's `render` and `write`. `context` replaces `.`.
    pub(crate) fn render_in_scaffold(
        &self,
        environment: &dyn Environment,
        context: Option<&Value>,
    ) -> Result<Value, Box<Diagnostic>> {
        render(
            &self.parsed,
            self.file.text(),
            environment,
            Limits::default(),
            &builtins::SCAFFOLD,
            context,
        )
        .map_err(|error| error.diagnostic(&self.file))
    }
}

/// The delimiters around an action. The default is `[[` and `]]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delimiters {
    left: String,
    right: String,
}

impl Delimiters {
    /// Creates custom delimiters. An empty string selects Jet's own `{{` or `}}`.
    pub fn new(left: impl Into<String>, right: impl Into<String>) -> Self {
        let or = |text: String, own: &str| if text.is_empty() { own.to_owned() } else { text };
        Self { left: or(left.into(), "{{"), right: or(right.into(), "}}") }
    }

    pub(crate) fn pair(&self) -> (&str, &str) {
        (&self.left, &self.right)
    }
}

impl Default for Delimiters {
    fn default() -> Self {
        Self::new("[[", "]]")
    }
}
