//! The manifest's dialect of type expressions, such as `object({ port = optional(number, 80) })`.
//!
//! Unlike HCL's, it has `resource("type")` and quoted member names, has no `any`, and never converts
//! a default. Every part keeps its span, so that errors can show where a type is declared.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Span};
use strata_eval::body::Attribute;
use strata_eval::type_expression::{Dialect, Field, Mode, Shape, read_dialect};
use strata_syntax::ast::Expression;
use strata_value::Value;

use super::{Form, Member, NoHandles, Presence, Type, TypeKind};
use crate::limits::MAX_DEPTH;

/// Reads a `type` argument, or reports all its errors and returns `None`.
pub(crate) fn read(argument: &Attribute<'_>, errors: &mut Vec<Diagnostic>) -> Option<Type> {
    let with_own_code = |error: Diagnostic| match error.code {
        "hcl-type-invalid" | "hcl-type-duplicate" => Diagnostic { code: "config-type", ..error },
        _ => error,
    };
    let expression = &argument.expression;
    read_dialect::<Manifest>(expression.syntax()?, Mode::Defaults, expression.file())
        .map_err(|found| errors.extend(found.into_iter().map(with_own_code)))
        .ok()
}

struct Manifest;

impl Dialect for Manifest {
    type Type = Type;

    const OWN_TYPE: (&str, &str) = ("resource", "resource(\"file\")");
    const QUOTED_NAMES: bool = true;

    fn intercept(
        expression: Expression<'_>,
        span: Span,
        depth: u32,
    ) -> Option<Result<Type, Diagnostic>> {
        if depth > MAX_DEPTH {
            let message = format!("types are nested more than {MAX_DEPTH} deep");
            return Some(Err(Diagnostic::error("config-type-depth", message).at(span, "")));
        }
        let arguments = match expression {
            Expression::Variable(name) if name.name() == "resource" => Vec::new(),
            Expression::Call(call) if call.name() == "resource" => call.arguments().collect(),
            _ => return None,
        };
        if let [Expression::Template(name)] = arguments[..]
            && let Some(name) = name.literal()
        {
            return Some(Ok(Type::new(TypeKind::Resource(Arc::from(&*name)), span)));
        }
        let message = "`resource` takes one argument: the type of the resource in quotes";
        let hint = format!("for example `{}`", Self::OWN_TYPE.1);
        Some(Err(Diagnostic::error("config-type", message).at(span, "").hint(hint)))
    }

    fn build(shape: Shape<Type>, span: Span) -> Type {
        let kind = match shape {
            Shape::Bool => TypeKind::Bool,
            Shape::Number => TypeKind::Number,
            Shape::String => TypeKind::String,
            Shape::List(element) => TypeKind::List(element.into()),
            Shape::Set(element) => TypeKind::Set(element.into()),
            Shape::Map(element) => TypeKind::Map(element.into()),
            Shape::Tuple(elements) => TypeKind::Tuple(elements.into()),
            Shape::Object(mut fields) => {
                fields.sort_by(|a, b| a.name.cmp_text(b.name));
                TypeKind::Object(fields.into_iter().map(member).collect())
            }
        };
        Type::new(kind, span)
    }

    fn check_default(value: &Value, ty: &Type, span: Span) -> Result<Value, Vec<Diagnostic>> {
        if value.is_null() {
            return Ok(value.clone());
        }
        ty.complete(value, Form::Hcl(&NoHandles)).map_err(|mismatches| {
            mismatches
                .iter()
                .map(|m| m.diagnostic("config-default", "default", span, false))
                .collect()
        })
    }
}

fn member(Field { name, ty, optional, default }: Field<Type>) -> Member {
    let presence = if optional {
        Presence::Optional(default.unwrap_or(Value::NULL))
    } else {
        Presence::Required
    };
    Member { name, ty, presence }
}
