//! The result of reading one file. Names never have a leading `::` or `$`.

use strata_diagnostics::Span;
use strata_value::Value;

use crate::Pattern;
use crate::flows::Flows;

/// Everything in one file that concerns Hiera data.
#[derive(Clone, Debug, Default)]
pub struct Signatures {
    /// Class definitions.
    pub classes: Vec<Definition>,
    /// Defined resource types.
    pub defined_types: Vec<Definition>,
    /// Type aliases.
    pub aliases: Vec<Alias>,
    /// One entry for each key of each call that looks data up.
    pub lookups: Vec<Lookup>,
    /// One entry for each declared class, except those that a [`Lookup::included`] stands for.
    pub declarations: Vec<Declaration>,
    /// Node definitions.
    pub nodes: Vec<Node>,
    /// Variables assigned at top scope, in a node definition or in a class, outside lambdas.
    pub assignments: Vec<Assignment>,
    /// Qualified variables that the code reads, such as `web::port`. Sorted and distinct.
    pub variables: Vec<String>,
    /// The first segment of each class name and other qualified name that the code refers to.
    /// Lower case, sorted and distinct.
    pub modules: Vec<String>,
    /// Reasons why Puppet rejects the file after parsing it.
    pub refusals: Vec<Refusal>,
    pub(crate) flows: Flows,
}

/// A class or a defined type.
#[derive(Clone, Debug)]
pub struct Definition {
    /// The full name, including that of an enclosing class.
    pub name: String,
    /// From the keyword to the end of the name.
    pub span: Span,
    /// In source order.
    pub parameters: Vec<Parameter>,
    /// The parent class.
    pub inherits: Option<String>,
}

/// A parameter of a class or a defined type.
#[derive(Clone, Debug)]
pub struct Parameter {
    /// Without `$`.
    pub name: String,
    /// The name with its `$`.
    pub span: Span,
    /// The declared type.
    pub ty: Option<Excerpt>,
    /// The default expression. For a heredoc, this is its tag.
    pub default: Option<Excerpt>,
}

/// A piece of source code.
#[derive(Clone, Debug)]
pub struct Excerpt {
    /// As written, with line breaks and comments.
    pub text: String,
    /// Covers exactly `text`.
    pub span: Span,
}

/// `type Name = …`
#[derive(Clone, Debug)]
pub struct Alias {
    /// As written, such as `Stdlib::Port`.
    pub name: String,
    /// Covers the name.
    pub span: Span,
    /// The right side.
    pub ty: Excerpt,
    /// The names in the right side that are `Sensitive`, or may be other aliases.
    pub names: Vec<String>,
}

/// A key that a call looks up.
#[derive(Clone, Debug)]
pub struct Lookup {
    /// `lookup`, `hiera`, `hiera_array`, `hiera_hash` or `hiera_include`; a wrapper such as
    /// `simplib::lookup`; or `%{}` for a Hiera token in a Ruby string.
    pub function: String,
    /// As written, so it may have dots that dig into the value.
    pub key: Pattern,
    /// Covers the function's name, or `Deferred`. In an inline template, covers the template.
    pub span: Span,
    /// The merge that the call asks for.
    pub merge: Merge,
    /// The type that `lookup` requires of the value, if the call spells it out.
    pub ty: Option<Excerpt>,
    /// Whether the call is certain to fail without the key: it has no default, and no other key.
    pub must_find: bool,
    /// Whether the call is in the text of `inline_epp` or `inline_template`.
    pub inline: bool,
    /// Where the code declares the result as classes, if it does.
    pub included: Option<Context>,
}

/// The merge argument of a lookup.
#[derive(Clone, Debug)]
pub enum Merge {
    /// The call names no merge.
    Unspecified,
    /// A strategy name or a map of options. `hiera_array` and `hiera_include` imply `unique`, and
    /// `hiera_hash` implies `hash`.
    Literal(Value),
    /// Only evaluation can tell.
    Computed,
}

/// Says when a statement runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Context {
    /// The innermost definition around the statement.
    pub owner: Owner,
    /// Whether the owner can run without the statement: it is in a branch or a lambda, or follows
    /// a `return`.
    pub conditional: bool,
}

/// The definition that holds a statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Owner {
    /// The top scope of a manifest.
    Top,
    /// An index into [`Signatures::nodes`].
    Node(usize),
    /// An index into [`Signatures::classes`].
    Class(usize),
    /// A defined type, function, plan or template.
    Other,
}

/// A class named by `include`, `contain`, `require`, `class { … }`, `create_resources`,
/// `ensure_resource` or `ensure_resources`.
#[derive(Clone, Debug)]
pub struct Declaration {
    /// The literal parts are in lower case.
    pub class: Pattern,
    /// Covers the expression that names the class.
    pub span: Span,
    /// When the declaration runs.
    pub context: Context,
    /// The parameters that the declaration passes by name.
    pub parameters: Vec<String>,
    /// Whether it may pass others too, as with `* => $options`.
    pub splat: bool,
}

/// A node definition.
#[derive(Clone, Debug)]
pub struct Node {
    /// The alternatives after `node`.
    pub matches: Vec<NodeMatch>,
    /// Covers the keyword.
    pub span: Span,
}

/// One way for a host to match a node definition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeMatch {
    /// A host name, in lower case.
    Name(String),
    /// A Ruby regular expression, without its slashes.
    Regex(String),
    /// `default`
    Default,
}

/// Writes it as in a node definition, without quotes.
impl std::fmt::Display for NodeMatch {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Name(name) => f.write_str(name),
            Self::Regex(source) => write!(f, "/{source}/"),
            Self::Default => f.write_str("default"),
        }
    }
}

/// `$name = …`
#[derive(Clone, Debug)]
pub struct Assignment {
    /// Without `$`.
    pub name: String,
    /// The name with its `$`.
    pub span: Span,
    /// When the assignment runs.
    pub context: Context,
    /// The value if it is a string or a variable, and [`Part::Computed`](crate::Part) otherwise.
    pub value: Pattern,
}

/// An error that `puppet parser validate` reports for a file with valid syntax.
#[derive(Clone, Debug)]
pub struct Refusal {
    /// Puppet's issue code, such as `DUPLICATE_PARAMETER`.
    pub issue: &'static str,
    /// Covers the rejected code.
    pub span: Span,
}
