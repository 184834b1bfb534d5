//! Type checking of calls to the environment's functions.

use strata_diagnostics::did_you_mean;
use strata_value::Key;

use super::{Checker, error};
use crate::builtins::check::check_arity;
use crate::parser::ExprNode;
use crate::{ExprError, Signature, Type, builtins};

impl Checker<'_> {
    pub(super) fn call(
        &self,
        node: &ExprNode,
        name: Key,
        arguments: &[Type],
    ) -> Result<Type, ExprError> {
        let text = name.as_str().unwrap_or_default();
        if let Some(signature) = self.names.signature(text) {
            return match mismatch(signature, arguments) {
                None => Ok(signature.result.clone()),
                Some(reason) => Err(error(node, reason)),
            };
        }
        if self.names.has_variable(text) {
            return Err(error(node, format!("`{text}` is not a function")));
        }
        if self.names.open {
            return Ok(Type::Any);
        }
        let own = self.names.functions.iter().map(|function| function.name.as_str());
        let error = error(node, format!("unknown function `{text}`"));
        let mut known: Vec<&str> = own.collect();
        for name in builtins::names() {
            known.push(name);
        }
        Err(match did_you_mean(text, known) {
            Some(close) => error.hint(format!("did you mean `{close}`?")),
            None => error,
        })
    }
}

/// Returns an error message if the arguments do not match the signature.
fn mismatch(signature: &Signature, arguments: &[Type]) -> Option<String> {
    let Signature { name, parameters, required, variadic, .. } = signature;
    let max = if *variadic { usize::MAX } else { parameters.len() };
    if let Err(message) = check_arity(name, *required, max, arguments.len()) {
        return Some(message);
    }
    arguments.iter().enumerate().find_map(|(at, argument)| {
        let wanted = parameters.get(at).or(parameters.last())?;
        let fits = wanted.is_any() || argument.is_any() || argument.assignable_to(wanted);
        (!fits).then(|| format!("argument {} of `{name}` must be {wanted}, not {argument}", at + 1))
    })
}
