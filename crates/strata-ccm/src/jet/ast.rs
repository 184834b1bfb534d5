//! The Jet syntax tree.
//!
//! Runs of same-precedence operators and postfix steps are stored flat, so a long chain never makes
//! the tree deep.

use strata_value::{Key, Value};

use super::error::Location;

pub(super) type List = Vec<Statement>;

#[derive(Debug)]
pub(super) enum Statement {
    Text(Location),
    Action {
        set: Option<Set>,
        pipe: Option<Pipe>,
    },
    If {
        branches: Vec<Branch>,
        otherwise: List,
    },
    Range(Box<Range>),
    Try {
        body: List,
        catch: Option<Catch>,
    },
    /// A block definition, which also renders the last block defined with this name.
    Block {
        name: Key,
        location: Location,
    },
    Yield(Box<Yield>),
    /// `yield content`.
    Content {
        context: Option<Expression>,
    },
    Include {
        name: Expression,
    },
    Return(Expression),
}

#[derive(Debug)]
pub(super) struct Branch {
    pub(super) set: Option<Set>,
    pub(super) condition: Expression,
    pub(super) body: List,
}

#[derive(Debug)]
pub(super) struct Range {
    pub(super) variables: Option<RangeVariables>,
    pub(super) over: Expression,
    pub(super) body: List,
    pub(super) otherwise: List,
}

/// For a map, `index` receives the key.
#[derive(Debug)]
pub(super) struct RangeVariables {
    pub(super) declares: bool,
    pub(super) index: Target,
    pub(super) element: Option<Target>,
}

#[derive(Debug)]
pub(super) struct Catch {
    pub(super) error: Option<Key>,
    pub(super) body: List,
}

#[derive(Debug)]
pub(super) struct Block {
    pub(super) parameters: Vec<Parameter>,
    pub(super) context: Option<Expression>,
    pub(super) body: List,
    pub(super) content: Option<List>,
}

#[derive(Debug)]
pub(super) struct Yield {
    pub(super) name: Key,
    pub(super) location: Location,
    pub(super) arguments: Vec<Parameter>,
    pub(super) context: Option<Expression>,
    pub(super) content: Option<List>,
}

/// A parameter with its default, or an argument. Arguments without a name bind nothing.
#[derive(Debug)]
pub(super) struct Parameter {
    pub(super) name: Option<Key>,
    pub(super) value: Option<Expression>,
    pub(super) location: Location,
}

/// `a, b := x, y` and `a, b = x, y`.
#[derive(Debug)]
pub(super) struct Set {
    pub(super) declares: bool,
    pub(super) targets: Vec<Target>,
    pub(super) values: Vec<Expression>,
    pub(super) location: Location,
}

#[derive(Debug)]
pub(super) enum Target {
    /// `_`.
    Nothing,
    Variable(Key, Location),
    Field(Expression),
}

/// `a | f: b | g`.
#[derive(Debug)]
pub(super) struct Pipe {
    pub(super) commands: Vec<Command>,
}

/// One stage of a pipe.
#[derive(Debug)]
pub(super) struct Command {
    pub(super) callee: Expression,
    pub(super) arguments: Option<Arguments>,
    pub(super) location: Location,
}

#[derive(Debug)]
pub(super) struct Arguments {
    pub(super) list: Vec<Expression>,
    /// Whether an argument is `_`, the placeholder for the piped value.
    pub(super) has_slot: bool,
}

#[derive(Debug)]
pub(super) struct Expression {
    pub(super) location: Location,
    pub(super) kind: Kind,
}

#[derive(Debug)]
pub(super) enum Kind {
    Nil,
    Literal(Value),
    Underscore,
    Name(Key),
    /// `.`
    Context,
    Steps(Box<Expression>, Vec<Step>),
    Not(Box<Expression>),
    Sign(Box<Expression>, Operator),
    /// Left-associative operators of the same precedence.
    Chain(Box<Expression>, Vec<(Operator, Expression)>),
    Conditional(Box<[Expression; 3]>),
}

/// A postfix operation.
#[derive(Debug)]
pub(super) enum Step {
    /// `.name`. Fields accessed directly on `.` are `strict` and must exist.
    Field {
        name: Key,
        strict: bool,
        location: Location,
    },
    Index(Expression),
    Slice {
        from: Option<Expression>,
        to: Option<Expression>,
        location: Location,
    },
    Call(Arguments, Location),
}

impl Step {
    pub(super) fn location(&self) -> Location {
        match self {
            Self::Index(index) => index.location,
            Self::Field { location, .. }
            | Self::Slice { location, .. }
            | Self::Call(_, location) => *location,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operator {
    And,
    Or,
    Equal,
    NotEqual,
    Greater,
    GreaterEqual,
    Less,
    LessEqual,
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
}

impl Operator {
    pub(super) const fn symbol(self) -> &'static str {
        match self {
            Self::And => "&&",
            Self::Or => "||",
            Self::Equal => "==",
            Self::NotEqual => "!=",
            Self::Greater => ">",
            Self::GreaterEqual => ">=",
            Self::Less => "<",
            Self::LessEqual => "<=",
            Self::Add => "+",
            Self::Subtract => "-",
            Self::Multiply => "*",
            Self::Divide => "/",
            Self::Remainder => "%",
        }
    }
}
