//! Matches the arguments of a call with its parameters.

use strata_value::Value;

use super::{Evaluator, Outcome, python, special};

#[derive(Clone, Copy)]
pub(super) struct Arguments<'a, 'n> {
    pub positional: &'a [Value],
    pub named: &'a [(&'n str, Value)],
}

/// The argument for one parameter, if the call has it.
#[derive(Clone, Copy)]
pub(super) struct Argument<'a>(pub Option<&'a Value>);

impl<'a> Arguments<'a, '_> {
    pub(super) fn split_first(&self) -> Option<(&'a Value, Self)> {
        let (first, positional) = self.positional.split_first()?;
        Some((first, Self { positional, named: self.named }))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.positional.is_empty() && self.named.is_empty()
    }

    /// Returns `None` if an argument is left over. A parameter without a name takes only a positional one.
    pub(super) fn bind<const N: usize>(&self, parameters: [&str; N]) -> Option<[Argument<'a>; N]> {
        let mut bound = [Argument(None); N];
        for (index, value) in self.positional.iter().enumerate() {
            *bound.get_mut(index)? = Argument(Some(value));
        }
        for (name, value) in self.named {
            let index = parameters.iter().position(|parameter| parameter == name)?;
            if bound[index].0.replace(value).is_some() {
                return None;
            }
        }
        Some(bound)
    }

    /// Like [`Self::bind`], for parameters that take only named arguments.
    pub(super) fn bind_named<const N: usize>(
        &self,
        parameters: [&str; N],
    ) -> Option<[Argument<'a>; N]> {
        Self { positional: &[], named: self.named }.bind(parameters)
    }

    /// Most calls return the first failure among their arguments, and do not run.
    pub(super) fn raise(&self) -> Outcome<()> {
        self.positional.iter().try_for_each(special::raise)?;
        self.named.iter().try_for_each(|(_, value)| special::raise(value))
    }

    /// Calls a function with the resolved subject and arguments.
    pub(super) fn with_resolved(
        &self,
        evaluator: &Evaluator<'_>,
        subject: &Value,
        function: &dyn Fn(&Value, &Arguments<'_, '_>) -> Option<Value>,
    ) -> Outcome<Option<Value>> {
        let subject = evaluator.operand(subject)?;
        let mut positional = Vec::with_capacity(self.positional.len());
        for value in self.positional {
            positional.push(evaluator.operand(value)?);
        }
        let mut named = Vec::with_capacity(self.named.len());
        for (name, value) in self.named {
            named.push((*name, evaluator.operand(value)?));
        }
        let result = function(&subject, &Arguments { positional: &positional, named: &named });
        if let Some(result) = &result {
            evaluator.budget.spend_on(result)?;
        }
        Ok(result)
    }
}

impl<'a> Argument<'a> {
    /// For a parameter whose default is `None`.
    pub(super) fn unless_null(self) -> Self {
        Self(self.0.filter(|value| !value.is_null()))
    }

    pub(super) fn text(self) -> Option<&'a str> {
        self.0?.as_str()
    }

    pub(super) fn text_or(self, default: &'a str) -> Option<&'a str> {
        self.0.map_or(Some(default), Value::as_str)
    }

    pub(super) fn int_or(self, default: i64) -> Option<i64> {
        self.0.map_or(Some(default), Value::as_int)
    }

    pub(super) fn flag_or(self, default: bool) -> Option<bool> {
        self.0.map_or(Some(default), python::truth)
    }
}
