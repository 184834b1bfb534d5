//! [`Part`]: the structure of an expression, as far as it shows which code gives which piece of the result.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::SourceFile;
use strata_eval::static_analysis::{self as read, MapKey};
use strata_syntax::{NodeRef, ast, schema};
use strata_value::{Key, Kind, Step, Value};

use crate::Expression;
use crate::expression::Code;
use crate::located::origin;
use crate::review::Wording;

/// An expression, with its elements if it is a list or an object in brackets.
#[derive(Clone, Debug, Default)]
pub(crate) struct Part {
    pub(crate) range: Range<usize>,
    elements: Vec<(Step, Self)>,
    pub(crate) shape: Shape,
    pub(crate) code: OnceLock<Arc<Code>>,
    pub(crate) wording: OnceLock<Arc<Wording>>,
}

/// The forms of code in which a piece of the result needs only some of the inputs.
#[derive(Clone, Debug, Default)]
pub(crate) enum Shape {
    #[default]
    Other,
    /// An object whose keys are all written out.
    Object,
    /// A call of `merge`, with its arguments.
    Merge(Vec<Part>),
    /// A conditional expression, with its result for `true` and that for `false`.
    Choice { condition: Box<Expression>, results: Box<[Part; 2]> },
    /// A call of `templatefile`.
    Template { path: Box<Expression>, variables: Box<Part> },
}

impl Part {
    /// The parser's limit on nesting bounds the recursion.
    pub(crate) fn of(syntax: schema::Expression<'_>, file: &SourceFile) -> Self {
        let list = read::list(syntax).unwrap_or_default().into_iter().enumerate();
        let list = list.map(|(at, element)| (Step::from(at), element));
        let map = read::map(syntax).unwrap_or_default().into_iter().filter_map(|pair| {
            let name = match pair.key {
                MapKey::Native(item) => Key::new(item.key()?.node().text().trim_matches('"')),
                MapKey::Json(property) => Key::new(&property.name()),
            };
            Some((Step::Key(name), pair.value))
        });
        let elements = list.chain(map).map(|(step, element)| (step, Self::of(element, file)));
        Self {
            range: syntax.range(),
            elements: elements.collect(),
            shape: Shape::of(syntax, file),
            ..Self::default()
        }
    }

    /// Follows a path into brackets as far as they are written out, and returns the rest of the path.
    pub(crate) fn at<'p>(&self, mut path: &'p [Step]) -> (&Self, &'p [Step]) {
        let mut part = self;
        while let Some((step, rest)) = path.split_first()
            && let Some((_, element)) = part.elements.iter().rfind(|(it, _)| it == step)
        {
            (part, path) = (element, rest);
        }
        (part, path)
    }

    /// Gives a constant, and each piece of it that is written in brackets, its origin.
    ///
    /// The parser's limit on nesting bounds the recursion.
    pub(crate) fn locate(&self, value: &Value, file: &SourceFile) -> Value {
        let parts: HashMap<_, _> = self.elements.iter().map(|(step, it)| (*step, it)).collect();
        let inner = |step: Step, value: &Value| match parts.get(&step) {
            Some(part) => part.locate(value, file),
            None => value.clone(),
        };
        let rebuilt = match value.kind() {
            Kind::Tuple(all) => Value::tuple(
                all.iter().enumerate().map(|(at, it)| inner(at.into(), it)).collect::<Vec<_>>(),
            ),
            Kind::Object(map) => {
                Value::object(map.map_values(|_, it| inner(Step::Key(it.key), &it.value)))
            }
            _ => value.clone(),
        };
        rebuilt.at(origin(file.span(self.range.clone())))
    }
}

impl Shape {
    fn of(syntax: schema::Expression<'_>, file: &SourceFile) -> Self {
        let call = match syntax {
            schema::Expression::Native(ast::Expression::Object(object)) => {
                let are_written = object.items().all(has_written_key);
                return if are_written { Self::Object } else { Self::Other };
            }
            schema::Expression::Native(ast::Expression::Conditional(choice)) => {
                return Self::of_choice(choice, file).unwrap_or_default();
            }
            schema::Expression::Native(ast::Expression::Call(call)) if !call.is_expanding() => call,
            _ => return Self::Other,
        };
        let arguments: Vec<_> = call.arguments().map(schema::Expression::Native).collect();
        match (&*call.name(), &arguments[..]) {
            ("merge", all) => Self::Merge(all.iter().map(|it| Part::of(*it, file)).collect()),
            ("templatefile", [path, variables]) => Self::Template {
                path: Box::new(Expression::new(*path, file)),
                variables: Box::new(Part::of(*variables, file)),
            },
            _ => Self::Other,
        }
    }

    fn of_choice(choice: ast::Conditional<'_>, file: &SourceFile) -> Option<Self> {
        let condition = Expression::of_native(choice.condition()?, file);
        let results = [choice.if_true()?, choice.if_false()?];
        let results = results.map(|it| Part::of(schema::Expression::Native(it), file));
        Some(Self::Choice { condition: Box::new(condition), results: Box::new(results) })
    }
}

fn has_written_key(item: ast::ObjectItem<'_>) -> bool {
    match item.key() {
        Some(ast::Expression::Template(key)) => is_plain(key),
        _ => item.key_name().is_some(),
    }
}

/// Whether a quoted string is its own text, without an escape or an interpolation.
fn is_plain(string: ast::Template<'_>) -> bool {
    string.literal().is_some_and(|text| text == string.node().text().trim_matches('"'))
}

/// Lists the pieces of some code whose value chooses the result, instead of going into it.
///
/// These are conditions, the operands of operators, and indexes. So is a collection whose elements are used there.
pub(crate) fn choosing_ranges(code: NodeRef<'_>) -> Vec<Range<usize>> {
    let mut choosing = Vec::new();
    let mut loops = Vec::new();
    for node in code.descendants() {
        match (ast::Expression::cast(node), ast::Part::cast(node)) {
            (Some(ast::Expression::Binary(_) | ast::Expression::Unary(_)), _) => {
                choosing.push(node);
            }
            (Some(ast::Expression::Conditional(it)), _) => {
                choosing.extend(it.condition().map(ast::Expression::node));
            }
            (_, Some(ast::Part::If(it))) => {
                choosing.extend(it.condition().map(ast::Expression::node));
            }
            (Some(ast::Expression::For(it)), _) => {
                choosing.extend(it.condition().map(ast::Expression::node));
                loops.extend(it.names().zip(it.collection()));
            }
            (_, Some(ast::Part::For(it))) => loops.extend(it.names().zip(it.collection())),
            _ => {
                if let Some(ast::Step::Index(key)) = ast::Step::cast(node) {
                    choosing.push(key);
                }
            }
        }
    }
    // An inner loop may go through the elements of an outer one, so it comes first.
    for (names, collection) in loops.into_iter().rev() {
        let is_element = |leaf: NodeRef<'_>| leaf.text() == names.value.text();
        if choosing.iter().any(|node| node.leaves().any(is_element)) {
            choosing.push(collection.node());
        }
    }
    choosing.into_iter().map(NodeRef::range).collect()
}
