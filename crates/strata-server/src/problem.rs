//! The reasons why a request has no answer.

use std::panic::{AssertUnwindSafe, catch_unwind};

use http::StatusCode;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Report, SourceMap};

use crate::{Address, Route};

/// An HTTP status with a message. It is boxed, because most results are not one.
#[derive(Clone)]
pub(crate) struct Problem(pub Box<Details>);

#[derive(Clone)]
pub(crate) struct Details {
    pub status: StatusCode,
    pub error: Diagnostic,
    /// The message as the terminal shows it, if it has a location.
    pub excerpt: Option<String>,
    /// A similar name, and its page.
    pub suggestion: Option<(String, Address)>,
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

    pub(crate) fn not_found(noun: &str, name: &str, close: Option<(&str, Route)>) -> Self {
        let hint = close.as_ref().map_or_else(
            || "search for a part of the name".to_owned(),
            |(close, _)| format!("did you mean `{close}`?"),
        );
        let message = format!("cannot find the {noun} `{name}`");
        let mut problem = Self::new(StatusCode::NOT_FOUND, "serve-not-found", message, &hint);
        problem.0.suggestion = close.map(|(close, route)| (close.to_owned(), route.into()));
        problem
    }

    /// The answer is being computed, and asking again will get it.
    pub(crate) fn pending(message: &str) -> Self {
        Self::new(StatusCode::ACCEPTED, "serve-busy", message, "try again in a moment")
    }

    pub(crate) fn busy() -> Self {
        let (status, hint) = (StatusCode::SERVICE_UNAVAILABLE, "try again in a moment");
        Self::new(status, "serve-busy", "the server has too many requests", hint)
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
}

impl From<Report> for Problem {
    fn from(report: Report) -> Self {
        let all = report.diagnostics().iter();
        let Some(error) = all.min_by_key(|error| error.severity).cloned() else {
            return Self::invalid("the request is invalid", "check its parameters");
        };
        let excerpt = error.primary.is_some().then(|| report.render(false));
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
