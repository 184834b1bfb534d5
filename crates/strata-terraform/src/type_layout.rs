//! [`TypeLayout`]: finds where each part of a variable's value is written, which may be in its type.
//!
//! With `type = object({size = string, days = optional(number, 1)})` and the value `{size = "small"}`, the `1` is
//! written in the type.

use strata_diagnostics::{SourceFile, Span};
use strata_eval::static_analysis;
use strata_syntax::{ast, schema};
use strata_value::{Key, Kind, Step, Value};

use crate::variable::{Assigned, constant};

/// The optional attributes of a type, at any depth.
#[derive(Debug, Default)]
pub(crate) enum TypeLayout {
    #[default]
    Plain,
    /// A list, a set or a map.
    Each(Box<Self>),
    Tuple(Vec<Self>),
    Object(Vec<Member>),
}

#[derive(Debug)]
pub(crate) struct Member {
    name: Key,
    layout: TypeLayout,
    /// Only an optional one has this. It is null unless the type gives a value.
    default: Option<Assigned>,
}

impl TypeLayout {
    /// Takes a valid type. In JSON, that is one string without a layout.
    pub(crate) fn of(ty: schema::Expression<'_>, file: &SourceFile) -> Self {
        let Some((name, arguments)) = call_in(ty) else { return Self::Plain };
        let Some(&inner) = arguments.first() else { return Self::Plain };
        match name.as_str() {
            "optional" => Self::of(inner, file),
            "tuple" => {
                let elements = static_analysis::list(inner).unwrap_or_default();
                Self::Tuple(elements.into_iter().map(|it| Self::of(it, file)).collect())
            }
            "object" => {
                let pairs = static_analysis::map(inner).unwrap_or_default();
                Self::Object(pairs.iter().filter_map(|pair| Member::of(pair, file)).collect())
            }
            _ => Self::Each(Box::new(Self::of(inner, file))),
        }
    }

    /// Locates the part of `result` at a path. `result` is what the type has made of `assigned`.
    pub(crate) fn span_at(&self, result: &Value, assigned: &Assigned, path: &[Step]) -> Span {
        let mut layout = self;
        let mut result = result.unmark().0;
        let mut written = assigned.value.unmark().0;
        let mut span = assigned.span;
        for &step in path {
            let Some(part) = result.step(step).map(|it| it.unmark().0) else { break };
            let own = match (result.kind(), written.as_seq()) {
                // A set has an order of its own.
                (Kind::Set(_), Some(elements)) => {
                    elements.iter().find(|it| is_source_of(it, &part))
                }
                _ => written.step(step),
            };
            let own = own.map(|it| it.unmark().0);
            let (inner, default) = layout.step(step);
            if let Some(default) = default
                && takes_default(own.as_ref(), &default.value)
            {
                written = default.value.clone();
                span = default.span;
            } else if let Some(own) = own {
                span = own.origin().address().map_or(span, Span::at);
                written = own;
            } else {
                break;
            }
            layout = inner;
            result = part;
        }
        span
    }

    fn step(&self, step: Step) -> (&Self, Option<&Assigned>) {
        match (self, step) {
            (Self::Each(inner), _) => (inner, None),
            (Self::Tuple(all), Step::Index(at)) if let Some(inner) = all.get(at) => (inner, None),
            (Self::Object(all), Step::Key(key))
                if let Some(member) = all.iter().find(|it| it.name == key) =>
            {
                (&member.layout, member.default.as_ref())
            }
            _ => (&Self::Plain, None),
        }
    }
}

impl Member {
    fn of(pair: &static_analysis::Pair<'_>, file: &SourceFile) -> Option<Self> {
        let optional = call_in(pair.value).filter(|(name, _)| name == "optional");
        let default = optional.map(|(_, arguments)| {
            let given = arguments.get(1).and_then(|it| constant(*it, file).ok());
            given.unwrap_or(Assigned { value: Value::NULL, span: file.span(pair.value.range()) })
        });
        Some(Self {
            name: Key::new(&pair.key.text()?),
            layout: TypeLayout::of(pair.value, file),
            default,
        })
    }
}

/// A written null asks for the default of an optional attribute too.
fn takes_default(written: Option<&Value>, default: &Value) -> bool {
    match written {
        None => true,
        Some(written) => written.is_null() && !default.is_null(),
    }
}

fn call_in(expression: schema::Expression<'_>) -> Option<(String, Vec<schema::Expression<'_>>)> {
    let schema::Expression::Native(ast::Expression::Call(call)) = expression else { return None };
    Some((call.name().into_owned(), call.arguments().map(schema::Expression::Native).collect()))
}

/// Whether an element of a set has all that is written, apart from conversions and defaults.
fn is_source_of(written: &Value, element: &Value) -> bool {
    written.leaves().all(|(path, leaf)| match path.get(element) {
        _ if leaf.is_null() || leaf.depth() > 0 => true,
        Some(own) => strata_value::convert(leaf, &own.ty()).is_ok_and(|it| it == *own),
        None => true,
    })
}
