//! The choices that a type language makes on top of the shared grammar.

use strata_diagnostics::{Diagnostic, Span};
use strata_syntax::ast::Expression;
use strata_value::{Key, Value};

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

/// A type language with HCL's grammar, for [`read_dialect`](super::read_dialect).
pub trait Dialect {
    /// The representation of a type.
    type Type;

    /// The name of the dialect's additional type, and an example of it, for suggestions.
    const OWN_TYPE: (&str, &str);

    /// Whether attribute names may be quoted.
    const QUOTED_NAMES: bool = false;

    /// Returns the type `any`, if the dialect has it.
    ///
    /// It also replaces an invalid type, so that the defaults around that type are still checked.
    fn any() -> Option<Self::Type> {
        None
    }

    /// Reads or rejects an expression before the grammar sees it. The outermost type has depth 1.
    fn intercept(
        _expression: Expression<'_>,
        _span: Span,
        _depth: u32,
    ) -> Option<Result<Self::Type, Diagnostic>> {
        None
    }

    /// Builds a type from its parts.
    fn build(shape: Shape<Self::Type>, span: Span) -> Self::Type;

    /// Checks the default of an optional attribute, and returns it as a value of that type.
    fn check_default(value: &Value, ty: &Self::Type, span: Span) -> Result<Value, Vec<Diagnostic>>;
}

/// One level of a type, with its inner types already built.
#[derive(Debug)]
pub enum Shape<T> {
    /// `bool`
    Bool,
    /// `number`
    Number,
    /// `string`
    String,
    /// `list(T)`
    List(T),
    /// `set(T)`
    Set(T),
    /// `map(T)`
    Map(T),
    /// `tuple([…])`
    Tuple(Vec<T>),
    /// `object({…})`, with distinct names in source order.
    Object(Vec<Field<T>>),
}

/// An attribute of an object type.
#[derive(Debug)]
pub struct Field<T> {
    /// The name, normalized to NFC.
    pub name: Key,
    /// The type, without the `optional` around it.
    pub ty: T,
    /// Whether the attribute may be omitted.
    pub optional: bool,
    /// The result of [`Dialect::check_default`], if there is a default.
    pub default: Option<Value>,
}
