//! The grammar of type expressions, shared by all dialects.

use std::borrow::Cow;
use std::collections::HashMap;
use std::marker::PhantomData;
use std::ops::Range;

use strata_diagnostics::{Diagnostic, SourceFile, SourceMap, Span};
use strata_syntax::ast::{Call, Expression, Object};
use strata_syntax::{parse_expression, schema};
use strata_value::{Key, Value};
use unicode_normalization::{UnicodeNormalization, is_nfc};

use super::message::{self, ErrorKind};
use super::{Dialect, Field, Mode, Shape};
use crate::message::relocate;
use crate::{Program, Scope};

/// Like [`read`](super::read()), for a type language of your own.
pub fn read_dialect<D: Dialect>(
    expression: schema::Expression<'_>,
    mode: Mode,
    file: &SourceFile,
) -> Result<D::Type, Vec<Diagnostic>> {
    with_native(expression, file, |native, locate| Reader::<D>::read(native, mode, locate))
        .unwrap_or_else(|| {
            let span = file.span(expression.range());
            Err(vec![message::diagnostic(ErrorKind::NotAType, span, D::OWN_TYPE)])
        })
}

/// Returns `None` for JSON that is not a string containing a valid expression.
fn with_native<T>(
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

/// Maps a byte range in the expression's source to a location.
pub(super) type Locate<'r> = &'r dyn Fn(Range<usize>) -> Span;

/// A shape, or `None` if an inner type has reported an error.
type Outcome<T> = Result<Option<Shape<T>>, (ErrorKind, Range<usize>)>;

pub(super) struct Reader<'r, D> {
    mode: Mode,
    locate: Locate<'r>,
    errors: Vec<Diagnostic>,
    dialect: PhantomData<D>,
}

impl<'r, D: Dialect> Reader<'r, D> {
    pub(super) fn read(
        expression: Expression<'_>,
        mode: Mode,
        locate: Locate<'r>,
    ) -> Result<D::Type, Vec<Diagnostic>> {
        let mut reader = Self { mode, locate, errors: Vec::new(), dialect: PhantomData };
        let ty = reader.ty(expression, 1);
        ty.filter(|_| reader.errors.is_empty()).ok_or(reader.errors)
    }

    fn ty(&mut self, expression: Expression<'_>, depth: u32) -> Option<D::Type> {
        let range = expression.range();
        let span = (self.locate)(range.clone());
        if let Some(own) = D::intercept(expression, span, depth) {
            return own.map_err(|error| self.errors.push(error)).ok();
        }
        let before = self.errors.len();
        let shape = match expression {
            Expression::Variable(name) => match D::any() {
                Some(any) if name.name() == "any" && self.mode != Mode::Exact => return Some(any),
                _ => keyword(name.name()).map(Some).map_err(|kind| (kind, range)),
            },
            Expression::Literal(literal)
                if literal.node().text().starts_with(char::is_alphabetic) =>
            {
                Err((ErrorKind::UnknownType(literal.node().text().to_owned()), range))
            }
            Expression::Call(call) => self.call(call, depth + 1),
            _ => Err((ErrorKind::NotAType, range)),
        };
        match shape {
            // Parts of the type are missing, so checking a default against it would mislead.
            Ok(_) if self.errors.len() > before && D::any().is_none() => None,
            Ok(shape) => Some(D::build(shape?, span)),
            Err((kind, range)) => {
                self.report(kind, range);
                D::any()
            }
        }
    }

    fn call(&mut self, call: Call<'_>, depth: u32) -> Outcome<D::Type> {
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
            _ => return Err((ErrorKind::UnknownType(name.into_owned()), call.range())),
        };
        Ok(match (&*name, argument) {
            ("list", _) => self.ty(argument, depth).map(Shape::List),
            ("set", _) => self.ty(argument, depth).map(Shape::Set),
            ("map", _) => self.ty(argument, depth).map(Shape::Map),
            ("tuple", Expression::Tuple(tuple)) => {
                Some(Shape::Tuple(tuple.elements().filter_map(|ty| self.ty(ty, depth)).collect()))
            }
            ("tuple", _) => return Err((ErrorKind::NoElementTypes, argument.range())),
            (_, Expression::Object(object)) => Some(Shape::Object(self.fields(object, depth))),
            _ => return Err((ErrorKind::NoAttributeTypes, argument.range())),
        })
    }

    fn fields(&mut self, object: Object<'_>, depth: u32) -> Vec<Field<D::Type>> {
        let mut fields = Vec::new();
        let mut declared: HashMap<Key, Span> = HashMap::new();
        for item in object.items() {
            let (Some(key), Some(value)) = (item.key(), item.value()) else { continue };
            let name = match key {
                Expression::Template(template) if D::QUOTED_NAMES => template.literal(),
                _ => item.key_name().map(Cow::Borrowed),
            };
            let Some(name) = name.map(|name| Key::new(&normalize(&name))) else {
                self.report(ErrorKind::InvalidName, key.range());
                continue;
            };
            if let Some(&first) = declared.get(&name) {
                self.report(ErrorKind::Duplicate(name, first), key.range());
            } else if let Some(field) = self.field(name, value, depth) {
                declared.insert(name, (self.locate)(key.range()));
                fields.push(field);
            }
        }
        fields
    }

    fn field(&mut self, name: Key, value: Expression<'_>, depth: u32) -> Option<Field<D::Type>> {
        let call = match value {
            Expression::Call(call) if call.name() == "optional" => call,
            _ => {
                return Some(Field {
                    name,
                    ty: self.ty(value, depth)?,
                    optional: false,
                    default: None,
                });
            }
        };
        let arguments: Vec<Expression<'_>> = call.arguments().collect();
        let Some(ty) = arguments.first() else {
            self.report(ErrorKind::OptionalWithoutType, arguments_range(call));
            return None;
        };
        // Go HCL evaluates the default before it reads the type.
        let (optional, default) = self.modifier(call, &arguments);
        let ty = self.ty(*ty, depth)?;
        let default = default.and_then(|(range, default)| {
            let checked = D::check_default(&default, &ty, (self.locate)(range));
            checked.map_err(|errors| self.errors.extend(errors)).ok()
        });
        Some(Field { name, ty, optional, default })
    }

    /// Returns whether the attribute is optional, and its default.
    fn modifier(
        &mut self,
        call: Call<'_>,
        arguments: &[Expression<'_>],
    ) -> (bool, Option<(Range<usize>, Value)>) {
        match (self.mode, arguments) {
            (Mode::Exact, _) => {
                self.report(ErrorKind::OptionalInExact, call.name_range());
                (false, None)
            }
            (_, [_]) => (true, None),
            (Mode::Defaults, [_, default]) => match constant(*default, self.locate) {
                Ok(value) => (true, Some((default.range(), value))),
                Err(errors) => {
                    self.errors.extend(errors);
                    (false, None)
                }
            },
            (mode, _) => {
                let kind = if mode == Mode::Defaults {
                    ErrorKind::OptionalWithTooMany
                } else {
                    ErrorKind::DefaultInConstraint
                };
                self.report(kind, arguments_range(call));
                (false, None)
            }
        }
    }

    fn report(&mut self, kind: ErrorKind, range: Range<usize>) {
        self.errors.push(message::diagnostic(kind, (self.locate)(range), D::OWN_TYPE));
    }
}

fn keyword<T>(name: &str) -> Result<Shape<T>, ErrorKind> {
    match name {
        "bool" => Ok(Shape::Bool),
        "string" => Ok(Shape::String),
        "number" => Ok(Shape::Number),
        "any" => Err(ErrorKind::AnyInExact),
        "list" | "set" | "map" | "object" | "tuple" => {
            Err(ErrorKind::NeedsArgument(name.to_owned()))
        }
        _ => Err(ErrorKind::UnknownType(name.to_owned())),
    }
}

/// The range includes the parentheses.
fn arguments_range(call: Call<'_>) -> Range<usize> {
    let whole = call.range();
    let start = call.open_range().map_or(whole.start, |open| open.start);
    start..call.close_range().map_or(whole.end, |close| close.end)
}

fn normalize(name: &str) -> Cow<'_, str> {
    if is_nfc(name) { name.into() } else { name.nfc().collect::<String>().into() }
}

/// Evaluates a default, which cannot use variables or functions.
fn constant(expression: Expression<'_>, locate: Locate<'_>) -> Result<Value, Vec<Diagnostic>> {
    let alone = SourceMap::default().add("", expression.node().tree().text().clone());
    let value = Program::of_native(expression, &alone).evaluate(&Scope::new());
    value
        .map_err(|errors| errors.into_iter().map(|error| relocate(error, &alone, locate)).collect())
}
