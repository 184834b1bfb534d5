//! Type checking of calls to built-in functions.

use crate::Type;

#[derive(Debug)]
pub(super) enum Check {
    /// The parameter list of each overload, and the result type.
    Lists(&'static [&'static [Param]], Param),
    /// The minimum and maximum argument count, and a function that computes the result type.
    Rule(usize, usize, fn(&[Type]) -> Option<Type>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Param {
    Any,
    Text,
    Int,
    Bool,
    List,
    Texts,
    Duration,
    Time,
    Location,
}

impl Param {
    fn ty(self) -> Type {
        match self {
            Self::Any => Type::Any,
            Self::Text => Type::String,
            Self::Int => Type::Int,
            Self::Bool => Type::Bool,
            Self::List => Type::list(),
            Self::Texts => Type::List(Box::new(Type::String)),
            Self::Duration => Type::Duration,
            Self::Time => Type::Time,
            Self::Location => Type::Location,
        }
    }

    fn takes(self, argument: &Type) -> bool {
        match (self, argument) {
            (Self::Any, _) | (_, Type::Any) => true,
            (_, Type::Null) => false,
            _ => argument.assignable_to(&self.ty()),
        }
    }
}

impl Check {
    pub(super) fn run(&self, name: &str, arguments: &[Type]) -> Result<Type, String> {
        match self {
            Self::Lists(lists, result) => {
                let fits = |list: &&&[Param]| {
                    list.len() == arguments.len()
                        && list.iter().zip(arguments).all(|(param, argument)| param.takes(argument))
                };
                if lists.iter().any(|list| fits(&list)) {
                    return Ok(result.ty());
                }
                let shown = |types: Vec<String>| format!("({})", types.join(", "));
                let wanted: Vec<String> = lists
                    .iter()
                    .map(|list| shown(list.iter().map(|param| param.ty().to_string()).collect()))
                    .collect();
                let given = shown(arguments.iter().map(Type::to_string).collect());
                Err(format!("`{name}` takes {}, not {given}", wanted.join(" or ")))
            }
            Self::Rule(min, max, rule) => {
                check_arity(name, *min, *max, arguments.len())?;
                rule(arguments).ok_or_else(|| {
                    let given: Vec<String> = arguments.iter().map(Type::to_string).collect();
                    format!("`{name}` does not accept arguments of type ({})", given.join(", "))
                })
            }
        }
    }
}

pub(super) fn is_list(ty: &Type) -> bool {
    ty.is_list() || ty.is_any()
}

pub(super) fn is_map(ty: &Type) -> bool {
    ty.is_map() || ty.is_any()
}

/// Includes types that are stored as integers, such as durations.
pub(super) fn is_number(ty: &Type) -> bool {
    ty.is_number() || ty.is_integer_backed() || ty.is_any()
}

/// `max` is `usize::MAX` for a variadic function.
pub(crate) fn check_arity(name: &str, min: usize, max: usize, count: usize) -> Result<(), String> {
    if (min..=max).contains(&count) {
        return Ok(());
    }
    let expected = match (min, max) {
        (1, 1) => "1 argument".to_owned(),
        (1, usize::MAX) => "at least 1 argument".to_owned(),
        (_, usize::MAX) => format!("at least {min} arguments"),
        _ if min == max => format!("{min} arguments"),
        _ => format!("{min} to {max} arguments"),
    };
    Err(format!("`{name}` takes {expected}, not {count}"))
}
