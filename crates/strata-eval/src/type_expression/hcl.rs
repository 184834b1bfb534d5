//! HCL's own dialect of type expressions.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_syntax::ast::Expression;
use strata_syntax::schema;
use strata_value::{Attribute, ObjectType, Type, Value, convert};

use super::message::{self, ErrorKind};
use super::read::{Locate, Reader};
use super::{Defaults, Dialect, Field, Mode, Shape, read_dialect};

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
    read_dialect::<Hcl>(expression, mode, file)
}

pub(crate) fn read_native(
    expression: Expression<'_>,
    mode: Mode,
    locate: Locate<'_>,
) -> Result<TypeExpression, Vec<Diagnostic>> {
    Reader::<Hcl>::read(expression, mode, locate)
}

struct Hcl;

impl Dialect for Hcl {
    type Type = TypeExpression;

    const OWN_TYPE: (&str, &str) = ("any", "any");

    fn any() -> Option<TypeExpression> {
        Some(TypeExpression { ty: Type::Dynamic, defaults: None })
    }

    fn build(shape: Shape<TypeExpression>, _: Span) -> TypeExpression {
        let collection = |element: TypeExpression, kind: fn(Arc<Type>) -> Type| {
            (kind(element.ty.into()), element.defaults.map(Defaults::of_each))
        };
        let (ty, defaults) = match shape {
            Shape::Bool => (Type::Bool, None),
            Shape::Number => (Type::Number, None),
            Shape::String => (Type::String, None),
            Shape::List(element) => collection(element, Type::List),
            Shape::Set(element) => collection(element, Type::Set),
            Shape::Map(element) => collection(element, Type::Map),
            Shape::Tuple(elements) => {
                let (types, defaults): (Vec<_>, Vec<_>) =
                    elements.into_iter().map(|element| (element.ty, element.defaults)).unzip();
                (Type::tuple(types), Defaults::of_elements(defaults))
            }
            Shape::Object(fields) => {
                let (mut attributes, mut values, mut children) = (vec![], vec![], vec![]);
                for Field { name, ty: inner, optional, default } in fields {
                    values.extend(default.map(|default| (name, default)));
                    children.extend(inner.defaults.map(|defaults| (name, defaults)));
                    attributes.push((name, Attribute { ty: inner.ty, optional }));
                }
                let ty = Type::Object(Arc::new(ObjectType::new(attributes)));
                (ty, Defaults::of_attributes(values, children))
            }
        };
        TypeExpression { ty, defaults }
    }

    fn check_default(
        value: &Value,
        ty: &TypeExpression,
        span: Span,
    ) -> Result<Value, Vec<Diagnostic>> {
        convert(value, &ty.ty).map_err(|error| {
            vec![message::diagnostic(ErrorKind::Default(error), span, Self::OWN_TYPE)]
        })
    }
}
