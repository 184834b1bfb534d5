//! Call arguments, including the piped value.

use crate::jet::ast::{Arguments, Expression, Kind};
use crate::jet::builtins::Parameter;
use crate::jet::error::{Error, ErrorKind, Location, Result};
use crate::jet::term::Term;

pub(super) struct Call<'c, 't> {
    pub(super) arguments: &'t Arguments,
    pub(super) piped: Option<&'c Term>,
    pub(super) location: Location,
}

pub(super) enum Given<'c, 't> {
    Piped(&'c Term),
    Expression(&'t Expression),
}

impl<'c, 't> Call<'c, 't> {
    /// The piped value is the first argument unless the call has a `_`.
    fn piped_first(&self) -> Option<&'c Term> {
        self.piped.filter(|_| !self.arguments.has_slot)
    }

    pub(super) fn len(&self) -> usize {
        self.arguments.list.len() + usize::from(self.piped_first().is_some())
    }

    /// `at` must be less than [`Call::len`].
    pub(super) fn given(&self, at: usize) -> Given<'c, 't> {
        let at = match self.piped_first() {
            Some(term) if at == 0 => return Given::Piped(term),
            Some(_) => at - 1,
            None => at,
        };
        let expression = &self.arguments.list[at];
        match (self.piped, &expression.kind) {
            (Some(term), Kind::Underscore) => Given::Piped(term),
            _ => Given::Expression(expression),
        }
    }

    pub(super) fn count(&self, name: &str, least: usize, most: usize) -> Result<()> {
        let found = self.len();
        if (least..=most).contains(&found) {
            return Ok(());
        }
        let expected = match (least, most) {
            (least, usize::MAX) => format!("at least {least}"),
            (0, 0) => "none".to_owned(),
            (least, most) if least == most => least.to_string(),
            (least, most) => format!("{least} to {most}"),
        };
        let message =
            format!("wrong number of arguments for `{name}`: expected {expected}, found {found}");
        Err(Error::new(ErrorKind::Call, self.location, message))
    }

    pub(super) fn invalid(
        &self,
        name: &str,
        at: usize,
        parameter: Parameter,
        found: &str,
    ) -> Error {
        let expected = match parameter {
            Parameter::Text => "a string",
            Parameter::Integer => "a number",
            Parameter::Any => "a value",
        };
        let message = format!("argument {} of `{name}` must be {expected}, found {found}", at + 1);
        Error::new(ErrorKind::Call, self.location, message)
    }
}
