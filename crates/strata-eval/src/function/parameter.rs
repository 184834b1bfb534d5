//! Function parameters.

use strata_value::Type;

/// A function parameter.
#[derive(Clone, Copy, Debug)]
pub struct Parameter<'a> {
    /// The name shown in messages and help.
    pub name: &'a str,
    /// A one-sentence description.
    pub description: &'a str,
    /// The type to convert arguments to.
    pub ty: ParameterType<'a>,
    /// The special values that the function handles itself.
    pub accepts: Accepts,
}

/// A parameter or result type that can be written in a `const`.
#[derive(Clone, Copy, Debug)]
pub enum ParameterType<'a> {
    /// Any type, without conversion.
    Any,
    /// `bool`
    Bool,
    /// `number`
    Number,
    /// `string`
    String,
    /// `list(…)`
    List(&'a ParameterType<'a>),
    /// `set(…)`
    Set(&'a ParameterType<'a>),
    /// `map(…)`
    Map(&'a ParameterType<'a>),
    /// Any other type.
    Exact(&'a Type),
}

/// The special values that reach a function's body. By default it sees only known, unmarked,
/// non-null values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "four independent flags, as in go-cty")]
pub struct Accepts {
    /// Accept null instead of reporting an error.
    pub null: bool,
    /// Accept unknown values instead of returning an unknown result.
    pub unknown: bool,
    /// Accept untyped null and unknown values instead of returning an untyped unknown result.
    pub dynamic: bool,
    /// Accept marked values instead of moving all their marks to the result.
    pub marked: bool,
}

impl<'a> Parameter<'a> {
    /// Creates a parameter for known, unmarked, non-null values.
    pub const fn new(name: &'a str, ty: ParameterType<'a>, description: &'a str) -> Self {
        let accepts = Accepts { null: false, unknown: false, dynamic: false, marked: false };
        Self { name, description, ty, accepts }
    }

    /// Also accepts null.
    #[must_use]
    pub const fn or_null(self) -> Self {
        Self { accepts: Accepts { null: true, ..self.accepts }, ..self }
    }

    /// Also accepts unknown values.
    #[must_use]
    pub const fn or_unknown(self) -> Self {
        Self { accepts: Accepts { unknown: true, ..self.accepts }, ..self }
    }

    /// Also accepts dynamically typed values.
    #[must_use]
    pub const fn or_dynamic(self) -> Self {
        Self { accepts: Accepts { dynamic: true, ..self.accepts }, ..self }
    }

    /// Also accepts marked values.
    #[must_use]
    pub const fn or_marked(self) -> Self {
        Self { accepts: Accepts { marked: true, ..self.accepts }, ..self }
    }
}

impl ParameterType<'_> {
    /// Builds the corresponding [`Type`].
    pub fn to_type(self) -> Type {
        match self {
            Self::Any => Type::Dynamic,
            Self::Bool => Type::Bool,
            Self::Number => Type::Number,
            Self::String => Type::String,
            Self::List(element) => Type::List(element.to_type().into()),
            Self::Set(element) => Type::Set(element.to_type().into()),
            Self::Map(element) => Type::Map(element.to_type().into()),
            Self::Exact(ty) => ty.clone(),
        }
    }
}
