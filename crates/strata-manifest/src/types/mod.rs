//! The types of variables, module arguments and outputs.
//!
//! Values are never coerced. Null is allowed only for an optional member or a nullable variable.

mod check;
mod complete;
mod mismatch;
mod read;
mod shape;

use std::sync::Arc;

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use self::shape::Shape;

pub(crate) use mismatch::json_path;
pub use mismatch::{Mismatch, Problem};
pub(crate) use read::read;

/// A declared type. Every part of it knows its location.
#[derive(Clone, Debug)]
pub struct Type {
    kind: TypeKind,
    span: Span,
    shape: Arc<Shape>,
}

/// The structure of a type. Cloning is cheap because the parts are shared.
#[derive(Clone, Debug)]
pub enum TypeKind {
    /// A Unicode string.
    String,
    /// `true` or `false`.
    Bool,
    /// An integer of any size.
    Number,
    /// An ordered sequence.
    List(Arc<Type>),
    /// Unique elements, sorted by their canonical JSON.
    Set(Arc<Type>),
    /// A fixed-length sequence with one type per element.
    Tuple(Arc<[Type]>),
    /// Arbitrary keys with values of one type.
    Map(Arc<Type>),
    /// A fixed set of members, sorted by name.
    Object(Arc<[Member]>),
    /// A handle to a resource of this type. Data files cannot supply one.
    Resource(Arc<str>),
}

/// A member of an object type.
#[derive(Clone, Debug)]
pub struct Member {
    /// The member's key.
    pub name: Key,
    /// The type of its value.
    pub ty: Type,
    /// Whether it is required.
    pub presence: Presence,
}

/// Whether an object member may be omitted.
#[derive(Clone, Debug)]
pub enum Presence {
    /// The member must be present and not null.
    Required,
    /// The member may be null or omitted. If omitted, it takes this checked, complete default,
    /// which is null unless declared.
    Optional(Value),
}

/// Recognizes resource handles.
pub trait Handles {
    /// Returns whether `value` equals the handle of the resource with its `id`, and that resource
    /// has this type.
    fn is_handle(&self, value: &Value, resource_type: &str) -> bool;
}

/// Recognizes no value as a handle.
#[derive(Clone, Copy, Debug)]
pub struct NoHandles;

impl Handles for NoHandles {
    fn is_handle(&self, _: &Value, _: &str) -> bool {
        false
    }
}

/// Whether a value must be complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// Objects may lack members, as in one layer of a deep-merged variable. Elements of lists, sets
    /// and tuples must still be complete.
    Partial,
    /// Objects have all required members.
    Whole,
}

/// What completing a value does with an optional member that is null.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum NullMember {
    /// A layer writes null to switch something off.
    Stays,
    /// As in OpenTofu. A caller passes on the nulls that its own type has put in for omitted members.
    TakesDefault,
}

/// The source of a value, which affects how it is checked.
#[derive(Clone, Copy)]
pub enum Form<'h> {
    /// A data file. Numbers with a decimal point or exponent are not integers, and there are no
    /// resource handles.
    Data,
    /// An expression. Unknown values match any type, because their error was already reported.
    Hcl(&'h dyn Handles),
}

impl Type {
    /// Creates a type declared at `span`. Object members may be in any order, and the last
    /// duplicate wins. The caller must enforce [`MAX_DEPTH`](crate::limits::MAX_DEPTH).
    pub fn new(kind: TypeKind, span: Span) -> Self {
        let kind = kind.in_order();
        let shape = Arc::new(Shape::of(&kind));
        Self { kind, span, shape }
    }

    /// The structure of the type.
    pub fn kind(&self) -> &TypeKind {
        &self.kind
    }

    /// The location of the type expression.
    pub fn span(&self) -> Span {
        self.span
    }

    /// The HCL type of completed values. Resource handles are dynamic.
    pub fn value_type(&self) -> &Arc<strata_value::Type> {
        &self.shape.value
    }

    /// Returns up to [`MAX_MISMATCHES`](crate::limits::MAX_MISMATCHES) mismatches, including those
    /// inside marked values.
    ///
    /// Null matches no type. [`Variable::check`](crate::Variable::check) handles nullable
    /// variables.
    pub fn check(&self, value: &Value, extent: Extent, form: Form<'_>) -> Vec<Mismatch> {
        check::check(self, value, extent, form)
    }

    /// Checks a value with [`Extent::Whole`] and converts it to its final HCL form.
    ///
    /// Omitted members get their defaults, sets are sorted, and collections become the declared
    /// kinds. Marks and origins are preserved, and a set inherits its elements' marks.
    pub fn complete(&self, value: &Value, form: Form<'_>) -> Result<Value, Vec<Mismatch>> {
        let mismatches = self.check(value, Extent::Whole, form);
        if mismatches.is_empty() {
            Ok(self.completed(value, NullMember::Stays))
        } else {
            Err(mismatches)
        }
    }

    /// Completes a value that was already checked.
    pub(crate) fn completed(&self, value: &Value, nulls: NullMember) -> Value {
        complete::complete(self, value, nulls)
    }
}
