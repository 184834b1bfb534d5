//! Turns a text into a syntax tree that owns its data.

mod dialect;
mod header;
mod lower;
mod skim;
mod statements;

use std::sync::Arc;

use minijinja::machinery;
use minijinja::syntax::SyntaxConfig;
use strata_value::Value;

use super::Mentions;
pub(super) use header::without_header;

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

/// How to read a template.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Syntax {
    pub(super) escapes: Escapes,
    pub trim_blocks: bool,
    pub lstrip_blocks: bool,
}

impl Syntax {
    pub(crate) const OF_FILES: Self = Self::usual(Escapes::Everywhere);
    pub(crate) const OF_VALUES: Self = Self::usual(Escapes::OnlyInBlocks);
    pub(super) const COUNT: usize = 8;

    pub(super) const fn usual(escapes: Escapes) -> Self {
        Self { escapes, trim_blocks: true, lstrip_blocks: false }
    }

    /// Returns a number below [`Self::COUNT`] that no other syntax has.
    pub(super) fn number(self) -> usize {
        usize::from(self.escapes == Escapes::Everywhere)
            + 2 * usize::from(self.trim_blocks)
            + 4 * usize::from(self.lstrip_blocks)
    }
}

pub(super) struct Template {
    pub body: Body,
    pub mentions: Arc<Mentions>,
    /// The error for a filter or test that Ansible lacks. Outside of an `if`, it fails even if it is not reached.
    pub missing_plugin: Option<String>,
    pub macros: Vec<Macro>,
    pub mutations: Mutations,
}

/// What a template changes in place.
#[derive(Default)]
pub(super) struct Mutations {
    /// The names of its own lists and maps that a method such as `.append` changes.
    pub names: Vec<String>,
    /// Whether such a method may change any other value.
    pub is_open: bool,
    /// Whether it sets an attribute of a namespace.
    pub has_attributes: bool,
}

pub(super) struct Macro {
    /// Each with its default.
    pub parameters: Vec<(String, Option<Expr>)>,
    pub body: Vec<Statement>,
}

pub(super) enum Body {
    Statements(Vec<Statement>),
    /// With the syntax error and its line.
    Invalid(String, usize),
    /// With the reason.
    Unsupported(&'static str),
}

pub(super) struct Statement {
    pub action: Action,
    pub line: usize,
    /// What stands between its braces. It is empty for plain text.
    pub tag: String,
}

pub(super) enum Action {
    Print(Expr),
    If {
        condition: Expr,
        then: Vec<Statement>,
        otherwise: Vec<Statement>,
    },
    For(Box<Loop>),
    Set(Target, Expr),
    SetBlock(Target, Vec<Statement>),
    /// With its name, and its position among the macros of the template.
    Macro(Target, usize),
    Include {
        name: Expr,
        is_optional: bool,
    },
    /// Each target comes with the name to import, or else gets the whole module.
    Import {
        name: Expr,
        targets: Vec<(Target, Option<String>)>,
        has_context: bool,
    },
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

pub(super) fn template(text: &str, syntax: Syntax) -> Template {
    parsed(text, syntax).unwrap_or_else(|body| {
        let mut mentions = Mentions::default();
        skim::skim(text, &mut mentions);
        Template {
            body,
            mentions: Arc::new(mentions),
            missing_plugin: None,
            macros: Vec::new(),
            mutations: Mutations::default(),
        }
    })
}

fn parsed(text: &str, syntax: Syntax) -> Result<Template, Body> {
    let config = SyntaxConfig::builder()
        .trim_blocks(syntax.trim_blocks)
        .lstrip_blocks(syntax.lstrip_blocks)
        .build();
    let (false, Ok(config)) = (text.starts_with(HEADER), config) else {
        return Err(Body::Unsupported(header::UNSUPPORTED));
    };
    let source =
        dialect::translate(text, syntax.escapes).ok_or(Body::Unsupported(lower::RARE_SYNTAX))?;
    let rare_tags = dialect::survey(&source, config.clone()).map_err(Body::Unsupported)?;
    let error = match machinery::parse(&source, "", config) {
        Ok(tree) => return lower::template(&tree, &source).map_err(Body::Unsupported),
        Err(error) => error,
    };
    let (detail, line) = (error.detail().unwrap_or("bad escape"), error.line().unwrap_or(1));
    let is_unclosed = detail.starts_with("unexpected end of input");
    if !is_unclosed && rare_tags.iter().any(|lines| lines.contains(&line)) {
        return Err(Body::Unsupported(lower::RARE_SYNTAX));
    }
    Err(Body::Invalid(format!("invalid Jinja: {detail}"), line))
}
