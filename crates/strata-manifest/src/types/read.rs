//! Reads type expressions such as `object({ port = optional(number, 80) })`.
//!
//! They look like HCL's type constraints, but are a different language with a different result:
//!
//! | | here | [`strata_eval::type_expression`] |
//! | --- | --- | --- |
//! | `resource("type")`, quoted member names | accepted | errors |
//! | `any` | an error | accepted |
//! | `optional(number, "80")` | an error | converted to `80` |
//! | nesting | at most [`MAX_DEPTH`] | the parser's limit |
//! | result | a span on every part, for "declared here" | no spans, defaults in a separate tree |
//! | errors | `config-*` | `hcl-type-*`, with the reference's order and ranges |
//!
//! One walk for both would branch in every rule. They share the rest: the parser, the unwrapping of
//! JSON strings and the evaluation of defaults.

use std::ops::Range;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Span, did_you_mean};
use strata_eval::body::Attribute;
use strata_eval::type_expression::{constant, with_native};
use strata_syntax::ast::{Call, Expression, Object};
use strata_value::Value;

use super::{Form, Member, NoHandles, Presence, Type, TypeKind};
use crate::expression::key;
use crate::limits::MAX_DEPTH;

/// Reads a `type` argument, or reports all its errors and returns `None`.
///
/// In JSON, the argument is a string that contains native syntax.
pub(crate) fn read(argument: &Attribute<'_>, errors: &mut Vec<Diagnostic>) -> Option<Type> {
    let file = argument.expression.file();
    let syntax = argument.expression.syntax()?;
    let ty = with_native(syntax, file, |native, span_of| Reader { span_of, errors }.read(native));
    ty.unwrap_or_else(|| {
        errors.push(not_a_type(file.span(syntax.range())));
        None
    })
}

struct Reader<'r> {
    span_of: &'r dyn Fn(Range<usize>) -> Span,
    errors: &'r mut Vec<Diagnostic>,
}

impl Reader<'_> {
    fn read(&mut self, expression: Expression<'_>) -> Option<Type> {
        let before = self.errors.len();
        let ty = self.ty(expression, 1);
        ty.filter(|_| self.errors.len() == before)
    }

    fn ty(&mut self, expression: Expression<'_>, depth: u32) -> Option<Type> {
        let span = (self.span_of)(expression.range());
        if depth > MAX_DEPTH {
            let message = format!("types are nested more than {MAX_DEPTH} deep");
            return self.fail(Diagnostic::error("config-type-depth", message).at(span, ""));
        }
        let kind = match expression {
            Expression::Variable(name) => self.keyword(name.name(), span)?,
            Expression::Call(call) => self.constructor(call, span, depth)?,
            _ => return self.fail(not_a_type(span)),
        };
        Some(Type::new(kind, span))
    }

    fn keyword(&mut self, name: &str, span: Span) -> Option<TypeKind> {
        match name {
            "string" => Some(TypeKind::String),
            "bool" => Some(TypeKind::Bool),
            "number" => Some(TypeKind::Number),
            "list" | "set" | "tuple" | "map" | "object" | "resource" => {
                self.fail(needs_argument(name, span))
            }
            _ => self.fail(unknown(name, span)),
        }
    }

    fn constructor(&mut self, call: Call<'_>, span: Span, depth: u32) -> Option<TypeKind> {
        let name = call.name();
        match &*name {
            "list" | "set" | "tuple" | "map" | "object" | "resource" => {}
            "string" | "bool" | "number" => {
                let message = format!("the type `{name}` takes no arguments");
                let found = Diagnostic::error("config-type", message).at(span, "");
                return self.fail(found.hint(format!("write just `{name}`")));
            }
            "optional" => {
                let message = "only members of an object can be `optional`";
                let found = Diagnostic::error("config-type", message).at(span, "");
                return self.fail(found.hint(
                    "write `object({ name = optional(string) })`, or use `nullable` for a whole variable",
                ));
            }
            _ => return self.fail(unknown(&name, span)),
        }
        let mut arguments = call.arguments();
        let (Some(argument), None) = (arguments.next(), arguments.next()) else {
            return self.fail(needs_argument(&name, span));
        };
        let argument_span = (self.span_of)(argument.range());
        match (&*name, argument) {
            ("list", _) => Some(TypeKind::List(Arc::new(self.ty(argument, depth + 1)?))),
            ("set", _) => Some(TypeKind::Set(Arc::new(self.ty(argument, depth + 1)?))),
            ("map", _) => Some(TypeKind::Map(Arc::new(self.ty(argument, depth + 1)?))),
            ("tuple", Expression::Tuple(tuple)) => {
                let types: Vec<Option<Type>> =
                    tuple.elements().map(|element| self.ty(element, depth + 1)).collect();
                Some(TypeKind::Tuple(types.into_iter().collect::<Option<Vec<_>>>()?.into()))
            }
            ("object", Expression::Object(object)) => self.object(object, depth),
            ("resource", Expression::Template(text)) if text.literal().is_some() => {
                let name = text.literal().unwrap_or_default();
                Some(TypeKind::Resource(Arc::from(&*name)))
            }
            _ => self.fail(needs_argument(&name, argument_span)),
        }
    }

    fn object(&mut self, object: Object<'_>, depth: u32) -> Option<TypeKind> {
        let mut members: Vec<(Member, Span)> = Vec::new();
        let mut is_valid = true;
        for item in object.items() {
            let (Some(name), Some(value)) = (item.key(), item.value()) else { return None };
            let span = (self.span_of)(name.range());
            let text = match name {
                Expression::Template(template) => {
                    template.literal().map(std::borrow::Cow::into_owned)
                }
                _ => item.key_name().map(str::to_owned),
            };
            let Some(text) = text else {
                let found = Diagnostic::error("config-type", "a member name must be a literal");
                self.errors.push(found.at(span, "").hint("write `name = type`"));
                is_valid = false;
                continue;
            };
            let name = key(&text);
            match self.member(value, depth) {
                Some((ty, presence)) => members.push((Member { name, ty, presence }, span)),
                None => is_valid = false,
            }
        }
        members.sort_by(|(a, _), (b, _)| a.name.cmp_text(b.name));
        for pair in members.windows(2).filter(|pair| pair[0].0.name == pair[1].0.name) {
            let message = format!("the member `{}` is declared twice", pair[0].0.name);
            let found = Diagnostic::error("config-type", message);
            let found = found.at(pair[1].1, "again").label(pair[0].1, "first declared here");
            self.errors.push(found.hint("remove one of them"));
            is_valid = false;
        }
        let members = members.into_iter().map(|(member, _)| member).collect();
        is_valid.then_some(TypeKind::Object(members))
    }

    /// The type of a member, which may be `optional(type)` or `optional(type, default)`.
    fn member(&mut self, value: Expression<'_>, depth: u32) -> Option<(Type, Presence)> {
        let optional = match value {
            Expression::Call(call) if call.name() == "optional" => call,
            _ => return Some((self.ty(value, depth + 1)?, Presence::Required)),
        };
        let arguments: Vec<Expression<'_>> = optional.arguments().collect();
        match &*arguments {
            [ty] => Some((self.ty(*ty, depth + 1)?, Presence::Optional(Value::NULL))),
            [ty, default] => {
                let ty = self.ty(*ty, depth + 1)?;
                let default = self.default(*default, &ty)?;
                Some((ty, Presence::Optional(default)))
            }
            _ => {
                let message = "`optional` takes a type and an optional default";
                let span = (self.span_of)(value.range());
                self.fail(
                    Diagnostic::error("config-type", message)
                        .at(span, "")
                        .hint("write `optional(string)` or `optional(string, \"text\")`"),
                )
            }
        }
    }

    /// Evaluates and checks a default, which cannot use variables or functions.
    fn default(&mut self, default: Expression<'_>, ty: &Type) -> Option<Value> {
        let span = (self.span_of)(default.range());
        let value =
            constant(default, self.span_of).map_err(|errors| self.errors.extend(errors)).ok()?;
        if value.is_null() {
            return Some(value);
        }
        match ty.complete(&value, Form::Hcl(&NoHandles)) {
            Ok(value) => Some(value),
            Err(found) => {
                let mismatches = found.iter();
                self.errors.extend(
                    mismatches.map(|m| m.diagnostic("config-default", "default", span, false)),
                );
                None
            }
        }
    }

    fn fail<T>(&mut self, error: Diagnostic) -> Option<T> {
        self.errors.push(error);
        None
    }
}

/// Each type's name and an example of its use.
const TYPES: [(&str, &str); 9] = [
    ("bool", "bool"),
    ("list", "list(string)"),
    ("map", "map(string)"),
    ("number", "number"),
    ("object", "object({ name = string })"),
    ("resource", "resource(\"file\")"),
    ("set", "set(string)"),
    ("string", "string"),
    ("tuple", "tuple([string, number])"),
];

fn not_a_type(span: Span) -> Diagnostic {
    Diagnostic::error("config-type", "this is not a type").at(span, "").hint(
        "write `string`, `number`, `bool`, or a compound type such as `list(string)` or `object({ name = string })`",
    )
}

fn unknown(name: &str, span: Span) -> Diagnostic {
    let names = TYPES.map(|(name, _)| name);
    let meant = match name {
        "int" | "integer" | "float" => Some("number"),
        "str" | "text" => Some("string"),
        "boolean" => Some("bool"),
        "array" => Some("list"),
        "dict" | "hash" => Some("map"),
        _ => did_you_mean(name, names),
    };
    let found = Diagnostic::error("config-type", format!("there is no type `{name}`")).at(span, "");
    match meant {
        Some(meant) => found.hint(format!("did you mean `{}`?", usage(meant))),
        None if name == "any" => found
            .note("every part of a value must have a declared type")
            .hint("use a specific type"),
        None => found.hint(format!("the types are {}", names.map(|n| format!("`{n}`")).join(", "))),
    }
}

fn needs_argument(name: &str, span: Span) -> Diagnostic {
    let what = match name {
        "object" => "the types of its members in braces",
        "tuple" => "the types of its elements in brackets",
        "resource" => "the type of the resource in quotes",
        _ => "the type of its elements",
    };
    Diagnostic::error("config-type", format!("`{name}` takes one argument: {what}"))
        .at(span, "")
        .hint(format!("for example, write `{}`", usage(name)))
}

fn usage(name: &str) -> &str {
    TYPES.iter().find(|(known, _)| *known == name).map_or(name, |(_, usage)| usage)
}
