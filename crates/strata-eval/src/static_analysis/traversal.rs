//! Static references and keywords (Go: `AbsTraversalForExpr`, `RelTraversalForExpr`,
//! `ExprAsKeyword`).

use std::borrow::Cow;
use std::fmt;
use std::ops::Range;

use strata_syntax::ast::{self, Expression, Label};
use strata_syntax::json::{self, Offsets, Property};
use strata_syntax::schema;
use strata_syntax::{NodeRef, SyntaxKind as K, Tree, parse_traversal_abs};
use strata_value::{Kind, Value};

use super::{NotStatic, Wanted};
use crate::program::constant_key;

/// A name followed by constant steps, such as `a.b[0]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Traversal {
    /// The steps in order. An absolute traversal starts with [`StepKind::Root`].
    pub steps: Vec<Step>,
    /// The byte range of the whole traversal.
    pub range: Range<usize>,
}

/// One step of a [`Traversal`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The operation and its name or key.
    pub kind: StepKind,
    /// The byte range, including the dot or brackets.
    pub range: Range<usize>,
}

/// The operation that a [`Step`] performs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StepKind {
    /// A variable name.
    Root(String),
    /// `.name`
    Attribute(String),
    /// `[key]`, with a literal number, string, bool or null.
    Index(Value),
    /// `[*]`, which only `parse_traversal_partial` produces.
    Splat,
}

impl Traversal {
    /// Converts a tree from `parse_traversal_abs` or `parse_traversal_partial`. Returns `None` if
    /// it has errors.
    pub fn of_tree(tree: &Tree) -> Option<Self> {
        let view = ast::Traversal::cast(tree.root()).filter(|_| tree.errors().is_empty())?;
        Self::begin(view.base()?)?.with_all(view)
    }

    pub(super) fn of(expression: Expression<'_>) -> Option<Self> {
        match expression {
            Expression::Traversal(view) => Self::begin(view.base()?)?.with_all(view),
            other => Self::begin(other),
        }
    }

    /// Returns the variable and its leading constant steps.
    pub(super) fn begin_of(view: ast::Traversal<'_>) -> Option<Self> {
        let Some(Expression::Variable(root)) = view.base() else { return None };
        let mut found = Self::root_at(root.name(), root.range());
        for step in view.steps().map_while(|(node, step)| constant(node, step)) {
            found.push(step);
        }
        Some(found)
    }

    /// Returns just the root. In a reference, `true`, `false` and `null` are ordinary names.
    fn begin(expression: Expression<'_>) -> Option<Self> {
        let node = match expression {
            Expression::Variable(view) => view.node(),
            Expression::Literal(view) if view.node().kind() != K::Number => view.node(),
            _ => return None,
        };
        Some(Self::root_at(node.text(), node.range()))
    }

    pub(super) fn root_at(name: &str, range: Range<usize>) -> Self {
        let root = Step { kind: StepKind::Root(name.to_owned()), range: range.clone() };
        Self { steps: vec![root], range }
    }

    fn with_all(mut self, view: ast::Traversal<'_>) -> Option<Self> {
        for (node, step) in view.steps() {
            // A standalone traversal may contain splats, but a splat expression is not a traversal.
            let splat = step == ast::Step::FullSplat && view.node().kind() == K::TraversalRoot;
            let found = if splat {
                Some(Step { kind: StepKind::Splat, range: node.range() })
            } else {
                constant(node, step)
            };
            self.push(found?);
        }
        Some(self)
    }

    fn push(&mut self, step: Step) {
        self.range.end = step.range.end;
        self.steps.push(step);
    }

    /// Returns the variable name if the traversal is absolute.
    pub fn root(&self) -> Option<&str> {
        match &self.steps.first()?.kind {
            StepKind::Root(name) => Some(name),
            _ => None,
        }
    }

    /// Makes the traversal relative by turning its root into an attribute step.
    #[must_use]
    pub fn relative(mut self) -> Self {
        if let Some(Step { kind, .. }) = self.steps.first_mut()
            && let StepKind::Root(name) = kind
        {
            *kind = StepKind::Attribute(std::mem::take(name));
        }
        self
    }

    /// Maps every byte offset through `to`.
    pub(super) fn moved(mut self, to: impl Fn(usize) -> usize) -> Self {
        let ranges = self.steps.iter_mut().map(|step| &mut step.range);
        for range in ranges.chain([&mut self.range]) {
            *range = to(range.start)..to(range.end);
        }
        self
    }
}

fn constant(node: NodeRef<'_>, step: ast::Step<'_>) -> Option<Step> {
    let kind = match step {
        ast::Step::Attribute(name) => StepKind::Attribute(name.text().to_owned()),
        ast::Step::LegacyIndex(number) => {
            StepKind::Index(Value::parse_number(number.text()).unwrap_or_else(|_| Value::dynamic()))
        }
        ast::Step::Index(key) => StepKind::Index(literal_key(key)?),
        ast::Step::AttributeSplat | ast::Step::FullSplat => return None,
    };
    Some(Step { kind, range: node.range() })
}

pub(super) fn is_literal(key: NodeRef<'_>) -> bool {
    match Expression::cast(key) {
        Some(Expression::Literal(_)) => true,
        Some(Expression::Template(template)) => template.literal().is_some(),
        _ => false,
    }
}

/// In a standalone traversal, a string key is parsed as a label.
fn literal_key(key: NodeRef<'_>) -> Option<Value> {
    match Label::cast(key) {
        Some(label) => Some(Value::text(&label.value())),
        None => constant_key(key),
    }
}

impl fmt::Display for Traversal {
    /// Writes native syntax, such as `a.b[0]["k"]`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, step) in self.steps.iter().enumerate() {
            match &step.kind {
                StepKind::Root(name) => f.write_str(name)?,
                StepKind::Attribute(name) if at == 0 => f.write_str(name)?,
                StepKind::Attribute(name) => write!(f, ".{name}")?,
                StepKind::Splat => f.write_str("[*]")?,
                StepKind::Index(key) => write_index(key, f)?,
            }
        }
        Ok(())
    }
}

fn write_index(key: &Value, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match key.kind() {
        Kind::String(text) => write!(f, "[{text:?}]"),
        Kind::Bool(value) => write!(f, "[{value}]"),
        Kind::Null => f.write_str("[null]"),
        _ => write!(f, "[{}]", key.number_text().unwrap_or_else(|| "…".to_owned())),
    }
}

/// Reads an expression as a name followed by attributes and literal indexes.
///
/// `true`, `false` and `null` count as names. In JSON, the reference is a string without `${…}`.
pub fn absolute_traversal(expression: schema::Expression<'_>) -> Result<Traversal, NotStatic> {
    let found = match expression {
        schema::Expression::Native(native) => Traversal::of(native),
        schema::Expression::Json(value) => {
            JsonString::of_value(value).and_then(|text| of_text(&text))
        }
    };
    found.ok_or_else(|| NotStatic { wanted: Wanted::Reference, range: expression.range() })
}

/// Like [`absolute_traversal`], but treats the first name as an attribute.
pub fn relative_traversal(expression: schema::Expression<'_>) -> Result<Traversal, NotStatic> {
    absolute_traversal(expression).map(Traversal::relative)
}

/// Returns the name if the expression is a single identifier, including `true` or `null`.
pub fn keyword(expression: schema::Expression<'_>) -> Option<String> {
    single_name(&absolute_traversal(expression).ok()?)
}

pub(super) fn single_name(traversal: &Traversal) -> Option<String> {
    if traversal.steps.len() == 1 { traversal.root().map(str::to_owned) } else { None }
}

pub(super) fn of_text(text: &JsonString<'_>) -> Option<Traversal> {
    let found = Traversal::of_tree(&parse_traversal_abs(text.as_str()))?;
    Some(found.moved(|offset| text.in_file(offset)))
}

/// A decoded JSON string that contains native syntax.
pub(super) struct JsonString<'t> {
    text: Cow<'t, str>,
    offsets: Offsets,
}

impl<'t> JsonString<'t> {
    pub(super) fn of_value(value: json::Value<'t>) -> Option<Self> {
        Some(Self { text: value.as_str()?, offsets: value.offsets()? })
    }

    pub(super) fn of_name(property: Property<'t>) -> Self {
        Self { text: property.name(), offsets: property.name_offsets() }
    }

    pub(super) fn as_str(&self) -> &str {
        &self.text
    }

    /// Maps an offset in the decoded string to an offset in the file.
    pub(super) fn in_file(&self, offset: usize) -> usize {
        self.offsets.in_file(offset)
    }
}
