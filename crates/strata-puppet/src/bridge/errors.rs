//! Puppet's exceptions, and the way of an error from one language to the other.

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, Span};
use strata_ruby::errors::{RUNTIME_ERROR, error};
use strata_ruby::syntax::ParseError;
use strata_ruby::{Builtin, Result, Ruby, Stop, Value, limits};

use super::{Session, span_at};
use crate::eval::stop::{Outcome, Stop as PuppetStop};

pub(super) static ERROR: Builtin = error("Puppet::Error", &RUNTIME_ERROR);
pub(super) static DEV_ERROR: Builtin = error("Puppet::DevError", &ERROR);
pub(super) static EXECUTION_FAILURE: Builtin = error("Puppet::ExecutionFailure", &ERROR);
pub(super) static LOOKUP_ERROR: Builtin = error("Puppet::DataBinding::LookupError", &ERROR);
pub(super) static PARSE_ERROR: Builtin = error("Puppet::ParseError", &ERROR);
pub(super) static WITH_ISSUE: Builtin = error("Puppet::ParseErrorWithIssue", &PARSE_ERROR);
pub(super) static PREFORMATTED_ERROR: Builtin = error("Puppet::PreformattedError", &WITH_ISSUE);
pub(super) static TYPE_ASSERTION_ERROR: Builtin =
    error("Puppet::Pops::Types::TypeAssertionError", &ERROR);

const HIDDEN: &str = "(sensitive)";

/// The stops that are on their way through the other language.
#[derive(Default)]
pub(super) struct InFlight {
    /// The reason for [`Stop::Host`].
    of_puppet: Option<PuppetStop>,
    /// It has ended a block that Puppet called.
    pub of_block: Option<Stop>,
    /// The exception that has ended the last session that failed.
    pub last_raised: Option<Value>,
    /// By the address of an exception, the error in Puppet that it stands for.
    diagnostics: HashMap<u32, Diagnostic>,
}

impl Session<'_, '_> {
    /// For an operation of Puppet whose class of error is not known. Code that may rescue it cannot go on.
    pub(super) fn unless_stopped<T>(&mut self, outcome: Outcome<T>) -> Result<T> {
        outcome.map_err(|stop| self.stopped(stop, None))
    }

    /// `exception` is what Ruby sees of an error.
    pub(super) fn stopped(&mut self, stop: PuppetStop, exception: Option<Stop>) -> Stop {
        let errors = &mut self.evaluator.bridge.errors;
        if let Some(stop) = errors.of_block.take() {
            return stop;
        }
        match (stop.via(span_at(self.ruby.place()), "called here"), exception) {
            (PuppetStop::Error(error), Some(Stop::Raise(exception))) => {
                errors.diagnostics.extend(exception.address().map(|it| (it, *error)));
                Stop::Raise(exception)
            }
            (PuppetStop::Error(_), _) if self.ruby.is_rescuing() => {
                self.ruby.unsupported("a `rescue` of this error of Puppet")
            }
            (PuppetStop::Exit(..) | PuppetStop::Unsupported, _) => {
                self.ruby.unsupported("a jump from Puppet through Ruby")
            }
            (stop, _) => {
                errors.of_puppet = Some(stop);
                Stop::Host
            }
        }
    }

    /// An exception whose message is that of its diagnostic, which code cannot read.
    pub(super) fn exception_for(&self, stop: &PuppetStop, class: &'static Builtin) -> Stop {
        let message = if let PuppetStop::Error(error) = stop { error.message.as_str() } else { "" };
        self.ruby.error_in_own_words(class, message)
    }

    /// Turns the end of a session into that of the evaluation.
    pub(super) fn failure(&mut self, stop: &Stop) -> PuppetStop {
        self.evaluator.bridge.errors.last_raised = None;
        let failure = match *stop {
            Stop::Raise(exception) => self.uncaught(exception),
            Stop::Limit(name, place) => {
                limit(name, place.address().map_or(self.span, |_| span_at(place)))
            }
            _ => self.evaluator.bridge.errors.of_puppet.take().unwrap_or(PuppetStop::Unsupported),
        };
        failure
            .via(self.span, if self.template.is_some() { "rendered here" } else { "called here" })
    }

    fn uncaught(&mut self, exception: Value) -> PuppetStop {
        let ruby = self.ruby;
        let errors = &mut self.evaluator.bridge.errors;
        errors.last_raised = Some(exception);
        if let Some(error) = exception.address().and_then(|it| errors.diagnostics.get(&it)) {
            return PuppetStop::Error(error.clone().into());
        }
        let report = ruby.with(self).report(exception);
        match report.and_then(|(message, place)| Ok((shown_message(ruby, message)?, place))) {
            Ok((message, place)) if message == HIDDEN => {
                let class = ruby.class_of(exception).map_or_default(|it| ruby.class_name(it));
                PuppetStop::error(
                    span_at(place),
                    format!("Ruby raises {class}, whose message has a secret"),
                )
            }
            Ok((message, place)) => PuppetStop::error(span_at(place), message),
            Err(Stop::Limit(name, _)) => limit(name, self.span),
            Err(_) => PuppetStop::error(self.span, "Ruby raises an exception"),
        }
    }

    /// `base` is the address of the text, if it is in a file.
    pub(super) fn unparsed(&mut self, error: &ParseError, base: Option<u32>) -> Stop {
        let located = |span: &strata_ruby::syntax::Span| {
            base.map_or(self.span, |it| Span::new(it + span.start, it + span.end))
        };
        let stop = match error {
            ParseError::Unsupported(construct) => return self.ruby.unsupported(*construct),
            ParseError::TooDeep(span) => limit("MAX_SYNTAX_DEPTH", located(span)),
            ParseError::Syntax { message, span } => PuppetStop::Error(
                Diagnostic::error("puppet-syntax", message.clone()).at(located(span), "").into(),
            ),
        };
        self.stopped(stop, None)
    }
}

/// Writes a message without its secrets.
pub(crate) fn shown_message(ruby: &Ruby, message: Value) -> Result<String> {
    let (text, pieces) = ruby.pieces(message)?;
    let mut shown = String::new();
    for piece in pieces {
        match &piece.opaque {
            _ if piece.is_secret && shown.ends_with(HIDDEN) => {}
            _ if piece.is_secret => shown.push_str(HIDDEN),
            Some(unknown) => shown.push_str(&crate::value::text::shown(unknown)),
            None => shown.push_str(&String::from_utf8_lossy(&text.bytes()[piece.range])),
        }
    }
    Ok(shown.trim_end().replace(super::server_paths::SERVER, "…"))
}

fn limit(name: &str, span: Span) -> PuppetStop {
    let excess = match name {
        "MAX_STEPS" => format!("takes more than {} steps", limits::MAX_STEPS),
        "MAX_NESTING" => format!("is nested more than {} levels deep", limits::MAX_NESTING),
        "MAX_SYNTAX_DEPTH" => {
            format!("is nested more than {} levels deep", limits::MAX_SYNTAX_DEPTH)
        }
        "MAX_ELEMENTS" => format!("makes a value of more than {} elements", limits::MAX_ELEMENTS),
        "MAX_STRING_BYTES" => {
            format!("makes a string of more than {} bytes", limits::MAX_STRING_BYTES)
        }
        "MAX_INTEGER_BITS" => {
            format!("makes an integer of more than {} bits", limits::MAX_INTEGER_BITS)
        }
        _ => "passes a limit".to_owned(),
    };
    PuppetStop::limit(span, format!("the Ruby code {excess} (`{name}`)"))
}
