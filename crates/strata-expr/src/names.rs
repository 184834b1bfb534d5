//! Declarations of the variables and functions that an expression may use.

/// A static type.
///
/// Type errors are reported at compile time, even in branches that never run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Type {
    /// Any type. Checks are deferred to run time.
    Any,
    /// The type of the `nil` literal.
    Null,
    /// A boolean.
    Bool,
    /// An integer.
    Int,
    /// A float.
    Float,
    /// A string.
    String,
    /// A byte string.
    Bytes,
    /// A list with this element type.
    List(Box<Self>),
    /// A map from strings to this type. A missing key yields `""` for [`Type::String`] and null
    /// otherwise.
    Map(Box<Self>),
    /// A map with keys of any type.
    AnyMap,
    /// A point in time.
    Time,
    /// A duration.
    Duration,
    /// A time zone.
    Location,
    /// A named number: `time.Month`, `time.Weekday`.
    Named(&'static str),
    /// A function.
    Function,
}

/// The signature of a function provided by the environment.
#[derive(Clone, Debug)]
pub struct Signature {
    /// The function's name.
    pub name: String,
    /// The parameter types.
    pub parameters: Vec<Type>,
    /// The number of required parameters. The rest are optional.
    pub required: usize,
    /// Whether the last parameter may repeat.
    pub variadic: bool,
    /// The result type.
    pub result: Type,
}

/// The variables and functions that an environment provides.
#[derive(Clone, Debug, Default)]
pub struct Names {
    pub(crate) variables: Vec<(String, Type)>,
    pub(crate) functions: Vec<Signature>,
    pub(crate) open: bool,
}

impl Names {
    /// Creates an empty set. Using a name that is neither declared nor built in is a compile error.
    pub fn new() -> Self {
        Self::default()
    }

    /// Allows any name. Undefined variables are null, and undefined functions fail when called.
    pub fn open() -> Self {
        Self { open: true, ..Self::default() }
    }

    /// Declares a variable.
    #[must_use]
    pub fn variable(mut self, name: impl Into<String>, ty: Type) -> Self {
        self.variables.push((name.into(), ty));
        self
    }

    /// Declares a function.
    #[must_use]
    pub fn function(mut self, signature: Signature) -> Self {
        self.functions.push(signature);
        self
    }
}

impl Names {
    pub(crate) fn type_of(&self, name: &str) -> Option<&Type> {
        self.variables.iter().find(|(known, _)| known == name).map(|(_, ty)| ty)
    }

    pub(crate) fn signature(&self, name: &str) -> Option<&Signature> {
        self.functions.iter().find(|function| function.name == name)
    }

    pub(crate) fn has_variable(&self, name: &str) -> bool {
        self.type_of(name).is_some()
    }

    pub(crate) fn has_function(&self, name: &str) -> bool {
        self.signature(name).is_some()
    }

    /// Whether the environment handles calls to this name.
    pub(crate) fn overrides(&self, name: &str) -> bool {
        self.has_function(name)
    }
}
