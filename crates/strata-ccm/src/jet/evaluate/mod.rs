//! The Jet interpreter.

mod access;
mod arguments;
mod assign;
mod block;
mod call;
mod control;
mod expression;
mod pipe;
mod scope;
mod special;

use strata_expr::Environment;
use strata_expr::missing::Missing;
use strata_value::{Key, Marks, Value};

use super::ast::List;
use super::builtins::{Function, Supplied};
use super::error::{Error, ErrorKind, Location, Result};
use super::limits::{Budget, Limits};
use super::parser::Parsed;
use super::term::Term;
use super::text::{self, Unprintable};
use block::Content;
use scope::Scopes;

/// Returns a string with the marks of every value it depends on.
pub(super) fn render(
    template: &Parsed,
    text: &str,
    environment: &dyn Environment,
    limits: Limits,
    functions: &'static [Supplied],
    context: Option<&Value>,
) -> Result<Value> {
    let mut renderer = Renderer {
        template,
        text,
        environment,
        budget: Budget::new(limits),
        out: String::new(),
        marks: Marks::NONE,
        roots: [None, None, None],
        scopes: Scopes::new(),
        context: Term::Environment,
        contents: Vec::new(),
        content: None,
    };
    if let Some(context) = context {
        renderer.context = renderer.result(context.clone());
    }
    for function in functions {
        renderer
            .scopes
            .declare(Key::new(function.name), Term::Function(Function::Supplied(function)));
    }
    renderer.list(&template.list)?;
    Ok(Value::string(renderer.out).marked(renderer.marks))
}

struct Renderer<'t> {
    template: &'t Parsed,
    text: &'t str,
    environment: &'t dyn Environment,
    budget: Budget,
    out: String,
    /// The marks of every value printed or branched on.
    marks: Marks,
    /// Indexed by [`Root`]. Assignments modify these copies.
    /// Each is `None` until the template assigns to it.
    roots: [Option<Value>; 3],
    scopes: Scopes,
    /// The value of `.`.
    context: Term,
    /// The content passed to each active block.
    contents: Vec<Content<'t>>,
    /// The index in `contents` that `yield content` renders.
    content: Option<usize>,
}

impl<'t> Renderer<'t> {
    /// Runs the statements. Returns whether a `return` is in effect at the end.
    fn list(&mut self, list: &'t List) -> Result<bool> {
        self.budget.enter()?;
        let mut has_scope = false;
        let mut returned = false;
        for statement in list {
            self.budget.spend(1)?;
            self.statement(statement, &mut has_scope, &mut returned)?;
        }
        if has_scope {
            self.scopes.close();
        }
        self.budget.leave();
        Ok(returned)
    }

    fn print(&mut self, term: &Term, location: Location) -> Result<()> {
        let value = match term {
            Term::Missing | Term::Hidden => return Ok(()),
            Term::Value(value) | Term::Error(value) => value,
            Term::Root(root) => &self.root_value(*root),
            Term::Function(_) | Term::Environment | Term::Integers(..) => {
                return Err(unprintable(&term.phrase(), location));
            }
        };
        let mut out = std::mem::take(&mut self.out);
        let marks = value.all_marks();
        let printed =
            text::print(&value.reveal(value.marks()), &mut out, self.budget.limits.output);
        self.out = out;
        self.marks |= marks;
        self.written(printed, location)?;
        self.refuse_missing(value, location)
    }

    /// Finds the part of a value that has no text, if the environment tracks missing values.
    fn missing_in(&self, value: &Value) -> Option<Missing> {
        if self.environment.tracks_missing() { Missing::in_text_of(value) } else { None }
    }

    fn refuse_missing(&self, printed: &Value, location: Location) -> Result<()> {
        match self.missing_in(printed) {
            Some(missing) => Err(Error::new(ErrorKind::Output, location, missing.message())
                .hint("check the name, or test it with `if` or `isset` first")),
            None => Ok(()),
        }
    }

    fn written(
        &self,
        result: std::result::Result<(), Unprintable>,
        location: Location,
    ) -> Result<()> {
        result.map_err(|no| match no {
            Unprintable::TooLong => self.budget.too_large(),
            Unprintable::Kind(kind) => unprintable(kind, location),
        })
    }

    fn push(&mut self, text: &str) -> Result<()> {
        if self.out.len() + text.len() > self.budget.limits.output {
            return Err(self.budget.too_large());
        }
        self.out.push_str(text);
        Ok(())
    }
}

fn unprintable(kind: &str, location: Location) -> Error {
    Error::new(ErrorKind::Output, location, format!("cannot print {kind}"))
}
