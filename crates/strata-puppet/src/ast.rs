//! Code in the form that the evaluator runs: names are interned, and literals are values.

use std::iter::once;
use std::sync::{Arc, OnceLock};

use arcstr::ArcStr;
use hashbrown::HashMap;
use strata_diagnostics::Span;
use strata_value::{Key, Value};

use crate::NodeMatch;
use crate::environment::types::TypeInfo;
use crate::value::{View, view};

pub(crate) struct Expr {
    pub span: Span,
    pub kind: Form,
}

pub(crate) enum Form {
    Literal(Value),
    Variable(Variable),
    /// `$1`
    MatchGroup(usize),
    Interpolated(Vec<Expr>),
    Array(Vec<Expr>),
    Hash(Vec<(Expr, Expr)>),
    /// A type without computed parameters.
    Type(Box<WrittenType>),
    Access(Box<Expr>, Vec<Expr>),
    Not(Box<Expr>),
    Negate(Box<Expr>),
    /// `*$list`
    Splat(Box<Expr>),
    And(Vec<Expr>),
    Or(Vec<Expr>),
    Binary(Operator, Vec<Expr>),
    /// The target is a variable or an array of targets.
    Assign(Box<[Expr; 2]>),
    Call(Box<Call>),
    Block(Vec<Expr>),
    /// Conditions and blocks in turn, then any `else` block.
    If(Vec<Expr>),
    Case(Box<Choice>),
    Selector(Box<Choice>),
    /// The text of a template, or `<%= … %>`.
    Render(Box<Expr>),
    Resource(Box<Declaration>),
    /// The type or the reference before the braces, and the attributes.
    Defaults(Box<Expr>, Vec<Setting>),
    Override(Box<Expr>, Vec<Setting>),
    Collector(Box<Collector>),
    /// There is one arrow between each two operands.
    Arrows(Box<[Arrow]>, Vec<Expr>),
}

#[derive(Clone)]
pub(crate) struct Variable {
    pub name: Key,
    pub place: Place,
    /// The constant keys that follow, as in `$facts['os']['family']`. Only that part of a fact is read.
    pub path: Box<[Key]>,
    /// The name and the path, joined.
    pub id: Key,
}

/// Where a variable is searched.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Place {
    /// `$port`
    Nearest,
    /// `$::port`
    Top,
    /// `$web::port`
    Class(Key),
}

pub(crate) struct WrittenType {
    pub text: ArcStr,
    /// The type in the first environment that has used it. [`Self::reference`] and
    /// [`Parameter::default_fits`] also count only where this [holds](TypeInfo::holds_in).
    pub resolved: OnceLock<Arc<TypeInfo>>,
    /// The result of `Package['nginx']`, if a literal title follows the type.
    pub reference: OnceLock<Value>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Operator {
    Add,
    Subtract,
    Multiply,
    Divide,
    Modulo,
    ShiftLeft,
    ShiftRight,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    Match,
    NoMatch,
    In,
}

#[derive(Clone, Copy)]
pub(crate) struct Arrow {
    pub notifies: bool,
    pub points_left: bool,
}

pub(crate) struct Call {
    pub name: Key,
    /// A method's receiver comes first.
    pub arguments: Vec<Expr>,
    pub block: Option<Arc<Callable>>,
}

impl Call {
    /// Whether it is written as `$receiver.name`. `span` is its own.
    pub(crate) fn is_method(&self, span: Span) -> bool {
        self.arguments.first().is_some_and(|it| it.span.start <= span.start)
    }
}

/// The common part of lambdas, functions, templates, classes and defined types.
pub(crate) struct Callable {
    /// `None` for a template that declares none.
    pub parameters: Option<Vec<Parameter>>,
    pub body: Expr,
    pub returns: Option<Expr>,
}

pub(crate) struct Parameter {
    pub name: Key,
    pub ty: Option<Expr>,
    pub default: Option<Expr>,
    /// Whether it takes all remaining arguments.
    pub is_rest: bool,
    /// Is set once a literal default is known to have a literal type, to whether that type names an alias.
    pub default_fits: OnceLock<bool>,
}

pub(crate) struct Choice {
    pub subject: Expr,
    pub arms: Vec<Arm>,
}

pub(crate) struct Arm {
    pub options: Vec<Expr>,
    pub result: Expr,
}

pub(crate) struct Declaration {
    pub ty: Expr,
    /// The type, if it is a literal name other than `class`.
    pub type_name: Option<Key>,
    pub is_virtual: bool,
    pub is_exported: bool,
    /// Whether it is a statement whose references no code reads.
    pub is_discarded: bool,
    /// Each title with its attributes.
    pub bodies: Vec<(Expr, Vec<Setting>)>,
}

/// `name => value`, `name +> value` or `* => hash`.
pub(crate) struct Setting {
    /// `None` for `*`.
    pub name: Option<Key>,
    pub is_append: bool,
    pub value: Expr,
    pub span: Span,
}

pub(crate) struct Collector {
    pub ty: ArcStr,
    pub is_exported: bool,
    pub query: Option<Expr>,
    pub settings: Vec<Setting>,
}

/// A class, a defined type, a function or a node definition.
pub(crate) struct Definition {
    pub kind: DefinitionKind,
    /// In lower case, without a leading `::`.
    pub name: Key,
    pub module: Option<Key>,
    pub parent: Option<Key>,
    pub code: Callable,
    pub span: Span,
    /// The position of each parameter. A scope starts with a copy.
    pub positions: HashMap<Key, u32>,
    /// Of a class, the key of each parameter in the data.
    pub keys: OnceLock<Vec<Key>>,
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum DefinitionKind {
    Class,
    Define,
    Function,
    Node(Vec<NodeMatch>),
}

/// One `.pp` file.
#[derive(Default)]
pub(crate) struct Manifest {
    /// All but the definitions.
    pub statements: Vec<Expr>,
    pub definitions: Vec<Arc<Definition>>,
    /// The name of each type alias, as written, and the text of its type.
    pub aliases: Vec<(String, String)>,
    /// The first hash that has a literal key twice. Puppet 8 refuses the whole file for that.
    pub repeated_key: Option<Span>,
}

impl Expr {
    /// Whether this is the keyword `default`.
    pub(crate) fn is_default(&self) -> bool {
        matches!(&self.kind, Form::Literal(it) if matches!(view(it), View::Default))
    }

    pub(crate) fn literal_text(&self) -> Option<&ArcStr> {
        if let Form::Literal(value) = &self.kind { crate::value::text_of(value) } else { None }
    }

    pub(crate) fn for_each_child<'e>(&'e self, visit: &mut dyn FnMut(&'e Self)) {
        let values = |settings: &'e [Setting]| settings.iter().map(|setting| &setting.value);
        match &self.kind {
            Form::Literal(_) | Form::Variable(_) | Form::MatchGroup(_) | Form::Type(_) => {}
            Form::Interpolated(all)
            | Form::Array(all)
            | Form::And(all)
            | Form::Or(all)
            | Form::Binary(_, all)
            | Form::Block(all)
            | Form::If(all)
            | Form::Arrows(_, all) => all.iter().for_each(visit),
            Form::Hash(pairs) => pairs.iter().flat_map(|(key, it)| [key, it]).for_each(visit),
            Form::Access(target, keys) => once(&**target).chain(keys).for_each(visit),
            Form::Not(only) | Form::Negate(only) | Form::Splat(only) | Form::Render(only) => {
                visit(only);
            }
            Form::Assign(sides) => sides.iter().for_each(visit),
            Form::Call(call) => {
                let parameters = call.block.iter().flat_map(|block| block.parameters());
                let defaults = parameters.filter_map(|it| it.default.as_ref());
                let body = call.block.iter().map(|block| &block.body);
                call.arguments.iter().chain(defaults).chain(body).for_each(visit);
            }
            Form::Case(choice) | Form::Selector(choice) => {
                let arms =
                    choice.arms.iter().flat_map(|arm| arm.options.iter().chain([&arm.result]));
                once(&choice.subject).chain(arms).for_each(visit);
            }
            Form::Resource(declaration) => {
                let bodies = declaration.bodies.iter();
                let bodies =
                    bodies.flat_map(|(title, settings)| once(title).chain(values(settings)));
                once(&declaration.ty).chain(bodies).for_each(visit);
            }
            Form::Defaults(target, settings) | Form::Override(target, settings) => {
                once(&**target).chain(values(settings)).for_each(visit);
            }
            Form::Collector(collector) => {
                collector.query.iter().chain(values(&collector.settings)).for_each(visit);
            }
        }
    }
}

impl Callable {
    pub(crate) fn statements(&self) -> &[Expr] {
        match &self.body.kind {
            Form::Block(statements) => statements,
            _ => std::slice::from_ref(&self.body),
        }
    }

    pub(crate) fn parameters(&self) -> &[Parameter] {
        self.parameters.as_deref().unwrap_or_default()
    }

    /// Whether a call may pass this many arguments.
    pub(crate) fn takes(&self, count: usize) -> bool {
        match self.parameters().get(count..) {
            Some(others) => others.iter().all(|it| it.default.is_some() || it.is_rest),
            None => self.parameters().last().is_some_and(|it| it.is_rest),
        }
    }
}

impl Variable {
    pub(crate) fn new(name: Key, place: Place) -> Self {
        Self { name, place, path: Box::default(), id: name }
    }

    /// Takes a name such as `port`, `::port` or `web::port`.
    pub(crate) fn named(written: &str) -> Self {
        let bare = written.strip_prefix("::");
        let rest = bare.unwrap_or(written);
        let (place, name) = match split_class(rest) {
            Some((class, name)) => (Place::Class(Key::new(class)), name),
            None if bare.is_some() => (Place::Top, rest),
            None => (Place::Nearest, written),
        };
        Self::new(Key::new(name), place)
    }

    pub(crate) fn follow(&mut self, key: &str) {
        self.path = [&self.path[..], &[Key::new(key)]].concat().into();
        // A dot in a key must not look like the next step.
        self.id = Key::new(&format!("{}.{}", self.id, key.replace('.', "\\.")));
    }
}

/// Splits `web::site::port` into `web::site` and `port`.
pub(crate) fn split_class(name: &str) -> Option<(&str, &str)> {
    // A search for a string takes longer to set up than this takes to run.
    let at = name.as_bytes().windows(2).rposition(|pair| pair == b"::")?;
    Some((&name[..at], &name[at + 2..]))
}
