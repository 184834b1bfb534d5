//! Turns a text into a syntax tree that owns its data.

mod dialect;
mod lower;
mod skim;

use std::sync::Arc;

use minijinja::machinery;
use minijinja::syntax::SyntaxConfig;
use strata_value::Value;

use super::Mentions;

/// Starts a line that changes the syntax of its template.
pub(super) const HEADER: &str = "#jinja2:";

/// Where a backslash in a string constant starts an escape.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Escapes {
    /// As in a YAML value: in `{% %}`, but not in `{{ }}`.
    OnlyInBlocks,
    /// As in a file or a condition.
    Everywhere,
}

pub(super) struct Template {
    pub body: Body,
    pub mentions: Arc<Mentions>,
    /// The error for a filter or test that Ansible lacks. Outside of an `if`, it fails even if it is not reached.
    pub missing_plugin: Option<String>,
}

pub(super) enum Body {
    Statements(Vec<Statement>),
    /// With the syntax error.
    Invalid(String),
    /// With the reason.
    Unsupported(&'static str),
}

pub(super) enum Statement {
    Print(Expr),
    If { condition: Expr, then: Vec<Statement>, otherwise: Vec<Statement> },
    For(Box<Loop>),
    Set(Target, Expr),
    SetBlock(Target, Vec<Statement>),
}

pub(super) struct Loop {
    pub target: Target,
    pub source: Expr,
    pub condition: Option<Expr>,
    pub body: Vec<Statement>,
    pub otherwise: Vec<Statement>,
}

pub(super) enum Target {
    Name(String),
    Several(Vec<Target>),
    Attribute { namespace: String, name: String },
}

pub(super) enum Expr {
    Constant(Value),
    Name(String),
    /// An attribute of `loop`.
    Loop(String),
    List(Vec<Expr>),
    Tuple(Vec<Expr>),
    /// Keys and values in turn.
    Map(Vec<Expr>),
    Attribute(Box<Expr>, String),
    Item(Box<[Expr; 2]>),
    /// The sequence, and the start, stop and step.
    Slice(Box<[Expr; 4]>),
    Not(Box<Expr>),
    Negative(Box<Expr>),
    And(Box<[Expr; 2]>),
    Or(Box<[Expr; 2]>),
    /// With the symbol of the operator.
    Binary(&'static str, Box<[Expr; 2]>),
    Concat(Vec<Expr>),
    /// The condition, and the results for true and false.
    If(Box<[Expr; 3]>),
    Call(Box<Call>),
}

pub(super) struct Call {
    pub callee: Callee,
    pub name: String,
    /// Starts with the subject, except for a function.
    pub positional: Vec<Expr>,
    pub named: Vec<(String, Expr)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Callee {
    Filter,
    Test,
    Method,
    Function,
}

pub(super) fn template(text: &str, escapes: Escapes) -> Template {
    parsed(text, escapes).unwrap_or_else(|body| {
        let mut mentions = Mentions::default();
        skim::skim(text, &mut mentions);
        Template { body, mentions: Arc::new(mentions), missing_plugin: None }
    })
}

fn parsed(text: &str, escapes: Escapes) -> Result<Template, Body> {
    let syntax = SyntaxConfig::builder().trim_blocks(true).build();
    let (false, Ok(syntax)) = (text.starts_with(HEADER), syntax) else {
        return Err(Body::Unsupported("a `#jinja2:` line changes its syntax"));
    };
    let source = dialect::translate(text, escapes).ok_or(Body::Unsupported(lower::RARE_SYNTAX))?;
    let may_be_valid = dialect::survey(&source, syntax.clone()).map_err(Body::Unsupported)?;
    match machinery::parse(&source, "", syntax) {
        Ok(tree) => lower::template(&tree).map_err(Body::Unsupported),
        Err(_) if may_be_valid => Err(Body::Unsupported(lower::RARE_SYNTAX)),
        Err(error) => {
            Err(Body::Invalid(format!("invalid Jinja: {}", error.detail().unwrap_or("bad escape"))))
        }
    }
}
