//! Errors for malformed or misplaced tokens.

use strata_diagnostics::{Diagnostic, Span, did_you_mean};

use super::Occurrence;
use super::token::{FUNCTIONS, Function};
use crate::error::{Kind, error, find_text};
use crate::host::Host;
use crate::lookup::invocation::Invocation;

impl Host<'_> {
    pub(super) fn token_span(&self, at: Occurrence<'_>) -> Span {
        let before = at.subject[..at.offset].matches(at.token).count();
        find_text(self.tree.sources(), at.origin, at.token, before)
    }

    pub(super) fn token_error(
        &self,
        kind: Kind,
        message: String,
        at: Occurrence<'_>,
        run: &Invocation<'_>,
    ) -> Diagnostic {
        run.with_chain(error(kind, message).at(self.token_span(at), ""))
    }

    pub(super) fn unterminated(&self, at: Occurrence<'_>, run: &Invocation<'_>) -> Diagnostic {
        let message = "unterminated `%{`: missing `}`".to_owned();
        self.token_error(Kind::Interpolation, message, at, run)
            .hint("close it with `}`; write a literal `%{` as `%{literal('%')}{`")
    }

    pub(super) fn malformed(&self, at: Occurrence<'_>, run: &Invocation<'_>) -> Diagnostic {
        let message = format!("malformed call in `{}`", at.token);
        self.token_error(Kind::Interpolation, message, at, run)
            .note("a call must be exactly `name('argument')` or `name(\"argument\")`")
            .hint("quote the argument, and move anything else after the closing `}`")
    }

    pub(super) fn not_a_variable(
        &self,
        why: &str,
        at: Occurrence<'_>,
        run: &Invocation<'_>,
    ) -> Diagnostic {
        let message = format!("`{}` is neither a call nor a variable: {why}", at.token);
        self.token_error(Kind::Interpolation, message, at, run)
            .hint("write a variable as `%{facts.os.name}` and a call as `%{lookup('key')}`")
    }

    pub(super) fn unknown_function(
        &self,
        name: &str,
        at: Occurrence<'_>,
        run: &Invocation<'_>,
    ) -> Diagnostic {
        let message = format!("unknown function `{name}` in `{}`", at.token);
        let found = self.token_error(Kind::Interpolation, message, at, run);
        match did_you_mean(name, FUNCTIONS) {
            Some(close) => found.hint(format!("did you mean `{close}`?")),
            None => found.hint("the functions are `lookup`, `hiera`, `alias`, `scope`, `literal`"),
        }
    }

    pub(super) fn not_in_path(
        &self,
        function: Function,
        at: Occurrence<'_>,
        run: &Invocation<'_>,
    ) -> Diagnostic {
        let message = format!("`{}` is not allowed in a data-source path", function.name());
        self.token_error(Kind::Interpolation, message, at, run)
            .note("a location must not depend on data that is still being resolved")
            .hint("use a variable, as in `%{facts.os.name}`")
    }
}
