//! Lends Ruby's writers of JSON and YAML to the built-in functions, so a secret or opaque value spoils only its own piece.

use strata_diagnostics::Span;
use strata_ruby::Value;

use super::constant;
use super::{Attempt, Data};
use crate::eval::Evaluator;
use crate::eval::stop::Outcome;

/// A method that takes data and options, and returns a text.
pub(crate) struct RubyWriter {
    pub module: &'static str,
    pub method: &'static str,
    /// What the function adds to the text.
    pub end: &'static str,
}

impl Evaluator<'_> {
    pub(crate) fn write_in_ruby(
        &mut self,
        writer: &RubyWriter,
        data: &Data,
        options: &[(&str, Data)],
        span: Span,
    ) -> Outcome<Attempt> {
        // YAML shows which collections are one object.
        self.stop_recording();

        self.attempt(span, None, |session| {
            let ruby = session.ruby;
            let mut pairs = Vec::new();
            for (name, value) in options {
                pairs.push((Value::symbol(name), session.value_of(value)?));
            }
            let arguments = [session.value_of(data)?, ruby.hash(pairs)?];
            let module = constant(&ruby.with(session), writer.module)?;
            let text = ruby.with(session).send(module, writer.method, &arguments)?;
            ruby.append(text, ruby.string(writer.end))?;
            session.text_of(text)
        })
    }
}
