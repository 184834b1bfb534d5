//! The reasons why a request has no answer.

use std::ops::Deref;
use std::panic::{AssertUnwindSafe, catch_unwind};

use http::StatusCode;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Report, SourceMap};
use strata_site::records::record;
use strata_value::Value;

use crate::{Address, Route};

/// An HTTP status with a message. It is boxed, because most results are not one.
#[derive(Clone)]
pub(crate) struct Problem(Box<Details>);

#[derive(Clone)]
pub(crate) struct Details {
    pub status: StatusCode,
    pub error: Diagnostic,
    /// The message as the terminal shows it, if it has a location.
    pub excerpt: Option<String>,
    /// A similar name, and its page.
    pub suggestion: Option<(String, Address)>,
}

impl Deref for Problem {
    type Target = Details;

    fn deref(&self) -> &Details {
        &self.0
    }
}

impl Problem {
    pub(crate) fn new(
        status: StatusCode,
        code: Code,
        message: impl Into<String>,
        hint: &str,
    ) -> Self {
        let error = Diagnostic::error(code, message).hint(hint);
        Self(Box::new(Details { status, error, excerpt: None, suggestion: None }))
    }

    pub(crate) fn invalid(message: impl Into<String>, hint: &str) -> Self {
        Self::new(StatusCode::BAD_REQUEST, "serve-request", message, hint)
    }

    /// `similar` is a name that may have been meant, and its page.
    pub(crate) fn not_found(noun: &str, name: &str, similar: Option<(&str, Route)>) -> Self {
        let message = format!("cannot find the {noun} `{name}`");
        let hint = "search for a part of the name";
        let mut problem = Self::new(StatusCode::NOT_FOUND, "serve-not-found", message, hint);
        if let Some((similar, route)) = similar {
            problem = problem.with_hint(&format!("did you mean `{similar}`?"));
            problem.0.suggestion = Some((similar.to_owned(), route.into()));
        }
        problem
    }

    /// The answer is being computed, and asking again will get it.
    pub(crate) fn pending(message: &str) -> Self {
        Self::new(StatusCode::ACCEPTED, "serve-busy", message, "try again in a moment")
    }

    /// For a site that cannot be compared, although the change leaves it alone.
    pub(crate) fn untouched() -> Self {
        let message = "the site cannot be read, and none of its files has changed";
        Self::new(StatusCode::CONFLICT, "serve-request", message, "see its findings")
    }

    pub(crate) fn is_untouched(&self) -> bool {
        self.0.status == StatusCode::CONFLICT
    }

    pub(crate) fn busy() -> Self {
        let message = "the server has too many requests";
        Self::new(StatusCode::SERVICE_UNAVAILABLE, "serve-busy", message, "try again in a moment")
    }

    /// The message of a panic may hold a secret, so this says nothing about it.
    pub(crate) fn internal() -> Self {
        let hint = "please report it with the address, and the location in the server's output";
        Self::new(StatusCode::INTERNAL_SERVER_ERROR, "internal", "this is a bug in strata", hint)
    }

    /// Runs `work`, and turns a panic into [`Self::internal`]. Snapshots are immutable, so no other
    /// request sees its effects.
    pub(crate) fn catch<T>(work: impl FnOnce() -> Result<T, Self>) -> Result<T, Self> {
        catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|_| Err(Self::internal()))
    }

    pub(crate) fn is_pending(&self) -> bool {
        self.0.status == StatusCode::ACCEPTED
    }

    pub(crate) fn with_status(mut self, status: StatusCode) -> Self {
        self.0.status = status;
        self
    }

    pub(crate) fn with_hint(mut self, hint: &str) -> Self {
        self.0.error.hint = Some(hint.to_owned());
        self
    }

    pub(crate) fn record(&self) -> Value {
        record([
            ("code", Value::string(self.error.code)),
            ("message", Value::string(&self.error.message)),
            ("help", self.error.hint.as_ref().map_or(Value::NULL, Value::string)),
        ])
    }
}

impl From<Report> for Problem {
    fn from(report: Report) -> Self {
        // The first of the most severe messages stands for the report.
        let all = report.diagnostics().iter();
        let Some(error) = all.min_by_key(|error| error.severity).cloned() else {
            return Self::invalid("the request is invalid", "check its parameters");
        };
        let excerpt = if error.primary.is_some() { Some(report.render(false)) } else { None };
        Self(Box::new(Details {
            status: StatusCode::BAD_REQUEST,
            error,
            excerpt,
            suggestion: None,
        }))
    }
}

impl From<Diagnostics> for Problem {
    fn from(errors: Diagnostics) -> Self {
        Report::new(errors, &SourceMap::default()).into()
    }
}

impl From<Diagnostic> for Problem {
    fn from(error: Diagnostic) -> Self {
        Diagnostics::from(error).into()
    }
}
