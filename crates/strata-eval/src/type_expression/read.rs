//! Reading a type expression.

use std::ops::Range;

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_syntax::ast::{Call, Expression};
use strata_syntax::{parse_expression, schema};
use strata_value::Type;

use super::Defaults;
use super::message::{self, ErrorKind};

/// The constructs that a type expression may use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// An exact type, without `any` or `optional`.
    Exact,
    /// A constraint, which allows `any` and `optional(type)`.
    Constraint,
    /// A constraint that also allows `optional(type, default)`.
    Defaults,
}

/// A type with its defaults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypeExpression {
    /// The type, including which attributes are optional.
    pub ty: Type,
    /// The defaults for optional attributes, if any.
    pub defaults: Option<Defaults>,
}

/// Reads an expression from `file` as a type. All errors are reported together.
///
/// In JSON, the type is a string in native syntax. Defaults cannot use variables or functions.
///
/// ```
/// use strata_diagnostics::SourceMap;
/// use strata_eval::type_expression::{Mode, read, type_string};
/// use strata_syntax::{parse_body, schema::{Body, Schema}};
///
/// let tree = parse_body("type = object({ port = optional(number, 80) })\n");
/// let file = SourceMap::default().add("main.hcl", tree.text().clone());
/// let (content, _) = Body::of_tree(&tree).content(&Schema::new().required("type"));
/// let expression = content.attributes[0].expression.unwrap();
///
/// let read_type = read(expression, Mode::Defaults, &file).unwrap();
/// assert_eq!(type_string(&read_type.ty), "object({port=number})");
/// assert_eq!(read_type.defaults.unwrap().values().len(), 1);
///
/// let errors = read(expression, Mode::Exact, &file).unwrap_err();
/// assert_eq!(errors[0].code, "hcl-type-invalid");
/// ```
pub fn read(
    expression: schema::Expression<'_>,
    mode: Mode,
    file: &SourceFile,
) -> Result<TypeExpression, Vec<Diagnostic>> {
    with_native(expression, file, |native, locate| read_native(native, mode, locate))
        .unwrap_or_else(|| {
            Err(vec![message::diagnostic(ErrorKind::NotAType, file.span(expression.range()))])
        })
}

/// Calls `read` with an expression in native syntax, and a function that locates its byte ranges.
///
/// Use this to read a type grammar of your own from either syntax. Returns `None` for JSON that is
/// not a string containing a valid expression.
pub fn with_native<T>(
    expression: schema::Expression<'_>,
    file: &SourceFile,
    read: impl FnOnce(Expression<'_>, Locate<'_>) -> T,
) -> Option<T> {
    let value = match expression {
        schema::Expression::Native(native) => return Some(read(native, &|range| file.span(range))),
        schema::Expression::Json(value) => value,
    };
    let (text, offsets) = (value.as_str()?, value.offsets()?);
    let tree = parse_expression(&*text);
    let native = tree.root().children().find_map(Expression::cast)?;
    let locate =
        |range: Range<usize>| file.span(offsets.in_file(range.start)..offsets.in_file(range.end));
    tree.errors().is_empty().then(|| read(native, &locate))
}

pub(crate) fn read_native(
    expression: Expression<'_>,
    mode: Mode,
    locate: Locate<'_>,
) -> Result<TypeExpression, Vec<Diagnostic>> {
    let mut reader = Reader { mode, locate, found: Vec::new() };
    let read = reader.expression(expression);
    if reader.found.is_empty() { Ok(read) } else { Err(reader.found) }
}

/// Maps a byte range in the expression's source to a location.
pub(super) type Locate<'r> = &'r dyn Fn(Range<usize>) -> Span;

pub(super) struct Reader<'r> {
    pub(super) mode: Mode,
    pub(super) locate: Locate<'r>,
    pub(super) found: Vec<Diagnostic>,
}

impl Reader<'_> {
    /// On an error, records it and returns `any`.
    pub(super) fn expression(&mut self, expression: Expression<'_>) -> TypeExpression {
        let range = expression.range();
        let wrong = match expression {
            Expression::Variable(name) => match keyword(name.name(), self.mode) {
                Ok(ty) => return TypeExpression { ty, defaults: None },
                Err(kind) => kind,
            },
            Expression::Literal(literal)
                if literal.node().text().starts_with(char::is_alphabetic) =>
            {
                ErrorKind::UnknownType(literal.node().text().to_owned())
            }
            Expression::Call(call) => match self.call(call) {
                Ok(read) => return read,
                Err((kind, range)) => return self.no_type(kind, range),
            },
            _ => ErrorKind::NotAType,
        };
        self.no_type(wrong, range)
    }

    fn call(&mut self, call: Call<'_>) -> Result<TypeExpression, (ErrorKind, Range<usize>)> {
        let name = call.name();
        let arguments: Vec<Expression<'_>> = call.arguments().collect();
        let argument = match (&*name, &*arguments) {
            ("bool" | "string" | "number" | "any", _) => {
                let kind = ErrorKind::NeedsNoArguments(name.into_owned());
                return Err((kind, arguments_range(call)));
            }
            ("list" | "set" | "map" | "object" | "tuple", [one]) => *one,
            ("list" | "set" | "map" | "object" | "tuple", _) => {
                // Point at the extra arguments, or at the parentheses if the argument is missing.
                let range = match &*arguments {
                    [_, second, .., last] => second.range().start..last.range().end,
                    [_, second] => second.range(),
                    _ => arguments_range(call),
                };
                return Err((ErrorKind::NeedsArgument(name.into_owned()), range));
            }
            ("optional", _) => return Err((ErrorKind::OptionalElsewhere, call.name_range())),
            _ => return Err((ErrorKind::UnknownConstructor(name.into_owned()), call.range())),
        };
        Ok(match &*name {
            "list" => self.collection(argument, Type::List),
            "set" => self.collection(argument, Type::Set),
            "map" => self.collection(argument, Type::Map),
            "tuple" => self.tuple(argument)?,
            _ => self.object(argument)?,
        })
    }

    fn collection(
        &mut self,
        argument: Expression<'_>,
        collection: fn(std::sync::Arc<Type>) -> Type,
    ) -> TypeExpression {
        let element = self.expression(argument);
        let defaults = element.defaults.map(Defaults::of_each);
        TypeExpression { ty: collection(element.ty.into()), defaults }
    }

    fn tuple(
        &mut self,
        argument: Expression<'_>,
    ) -> Result<TypeExpression, (ErrorKind, Range<usize>)> {
        let Expression::Tuple(tuple) = argument else {
            return Err((ErrorKind::NoElementTypes, argument.range()));
        };
        let elements: Vec<TypeExpression> =
            tuple.elements().map(|element| self.expression(element)).collect();
        let (types, defaults): (Vec<Type>, Vec<Option<Defaults>>) =
            elements.into_iter().map(|element| (element.ty, element.defaults)).unzip();
        Ok(TypeExpression { ty: Type::tuple(types), defaults: Defaults::of_elements(defaults) })
    }

    /// Records an error and returns `any` as a placeholder.
    fn no_type(&mut self, kind: ErrorKind, range: Range<usize>) -> TypeExpression {
        self.report(kind, range);
        TypeExpression { ty: Type::Dynamic, defaults: None }
    }

    pub(super) fn report(&mut self, kind: ErrorKind, range: Range<usize>) {
        self.found.push(message::diagnostic(kind, (self.locate)(range)));
    }
}

fn keyword(name: &str, mode: Mode) -> Result<Type, ErrorKind> {
    match name {
        "bool" => Ok(Type::Bool),
        "string" => Ok(Type::String),
        "number" => Ok(Type::Number),
        "any" if mode != Mode::Exact => Ok(Type::Dynamic),
        "any" => Err(ErrorKind::AnyInExact),
        "list" | "set" | "map" | "object" | "tuple" => {
            Err(ErrorKind::NeedsArgument(name.to_owned()))
        }
        _ => Err(ErrorKind::UnknownType(name.to_owned())),
    }
}

/// The range includes the parentheses.
pub(super) fn arguments_range(call: Call<'_>) -> Range<usize> {
    let whole = call.range();
    let start = call.open_range().map_or(whole.start, |open| open.start);
    start..call.close_range().map_or(whole.end, |close| close.end)
}
