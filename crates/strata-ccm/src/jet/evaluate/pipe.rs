//! Pipes and writer functions.

use super::Renderer;
use crate::jet::ast::{Arguments, Command, Pipe};
use crate::jet::builtins::{Function, Writer};
use crate::jet::error::{Error, ErrorKind, Location, Result};
use crate::jet::term::Term;
use crate::jet::text;

impl<'t> Renderer<'t> {
    /// Runs a pipe and prints the result, unless it ends in a writer.
    pub(super) fn pipe(&mut self, pipe: &'t Pipe) -> Result<()> {
        let mut piped: Option<Term> = None;
        for (at, command) in pipe.commands.iter().enumerate() {
            let is_last = at + 1 == pipe.commands.len();
            let callee = self.expression(&command.callee)?;
            match self.command(command, callee, piped.as_ref())? {
                Some(term) => piped = Some(term),
                None if is_last => return Ok(()),
                None => {
                    let next = &pipe.commands[at + 1];
                    let message = "a writer function must be the last stage of a pipe";
                    return Err(Error::new(ErrorKind::Call, next.location, message));
                }
            }
        }
        let location = pipe.commands.first().map_or(self.budget.here, |first| first.location);
        match piped {
            Some(term) => self.print(&term, location),
            None => Ok(()),
        }
    }

    /// Runs one stage. Returns `None` for a writer.
    fn command(
        &mut self,
        command: &'t Command,
        callee: Term,
        piped: Option<&Term>,
    ) -> Result<Option<Term>> {
        static NONE: Arguments = Arguments { list: Vec::new(), has_slot: false };
        let location = command.location;
        let arguments = match &command.arguments {
            // A plain value or `nil`, not a call.
            None if piped.is_none() => return Ok(Some(callee)),
            _ if piped.is_none() && matches!(callee, Term::Missing) => return Ok(Some(callee)),
            arguments => arguments.as_ref().unwrap_or(&NONE),
        };
        if let Term::Function(Function::Writer(writer)) = callee {
            self.write(writer, arguments, piped, location)?;
            return Ok(None);
        }
        self.call(&callee, arguments, piped, location).map(Some)
    }

    /// Escapes and writes the piped value and the arguments.
    fn write(
        &mut self,
        writer: Writer,
        arguments: &'t Arguments,
        piped: Option<&Term>,
        location: Location,
    ) -> Result<()> {
        let mut terms: Vec<Term> = piped.cloned().into_iter().collect();
        for argument in &arguments.list {
            terms.push(self.expression(argument)?);
        }
        for term in terms {
            let Term::Value(value) = term else {
                let message = format!("`{}` cannot write {}", writer.name(), term.phrase());
                return Err(Error::new(ErrorKind::Call, location, message));
            };
            self.marks |= value.all_marks();
            let mut plain = String::new();
            let bare = value.reveal(value.marks());
            let printed = text::print(&bare, &mut plain, self.budget.limits.output);
            self.written(printed, location)?;
            self.refuse_missing(&value, location)?;
            self.budget.make_text(plain.len())?;
            let escaped = writer.escape(&plain);
            self.push(&escaped)?;
        }
        Ok(())
    }
}
