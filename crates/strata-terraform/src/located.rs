//! Gives the parts of a value the locations at which they are written.

use strata_diagnostics::Span;
use strata_value::{Kind, Origin, Step, Value};

use crate::links::part_of;

pub(crate) fn origin(span: Span) -> Origin {
    if span.is_none() { Origin::NONE } else { Origin::at(span.start) }
}

/// Gives each part of a value the origin for its path. A secret is one part.
pub(crate) fn located(value: &Value, span_at: &dyn Fn(&[Step]) -> Span) -> Value {
    below(value, &mut Vec::new(), span_at)
}

fn below(value: &Value, path: &mut Vec<Step>, span_at: &dyn Fn(&[Step]) -> Span) -> Value {
    let mut inner = |step: Step, value: &Value| {
        path.push(step);
        let value = below(value, path, span_at);
        path.pop();
        value
    };
    let rebuilt = match value.kind() {
        Kind::List(all) | Kind::Tuple(all) | Kind::Set(all) => Value::tuple(
            all.iter().enumerate().map(|(at, it)| inner(at.into(), it)).collect::<Vec<_>>(),
        ),
        Kind::Map(map) | Kind::Object(map) => {
            Value::object(map.map_values(|_, it| inner(Step::Key(it.key), &it.value)))
        }
        _ => value.clone(),
    };
    rebuilt.at(origin(span_at(path)))
}

/// Finds where the part of a constant at `path` is written, or else the nearest part around it.
pub(crate) fn span_in(constant: &Value, path: &[Step], whole: Span) -> Span {
    match part_of(&constant.unmark().0, path) {
        (_, 0) => whole,
        (part, _) => part.origin().address().map_or(whole, Span::at),
    }
}
