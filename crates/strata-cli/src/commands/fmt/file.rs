//! Formats one file.

use std::borrow::Cow;
use std::path::Path;

use strata_diagnostics::Diagnostic;
use strata_edit::format::format_named;
use strata_files::path::PathExt as _;
use strata_sources::publish::{self, PublishError};
use strata_syntax::{Tree, parse_body};

use crate::diff;
use crate::files::is_other_language;
use crate::input::{self, CHECK_PATH};
use crate::report::Status;

#[derive(Clone, Copy, Debug)]
pub(super) struct Wanted {
    /// Whether to rewrite the file.
    pub(super) write: bool,
    pub(super) shown: Shown,
    pub(super) color: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shown {
    Nothing,
    Difference,
    Content,
}

pub(super) struct Outcome {
    pub(super) name: String,
    /// Whether it changed, or would.
    pub(super) changes: bool,
    /// What [`Wanted::shown`] asks for.
    pub(super) shown: String,
    /// The syntax tree, if it has errors.
    pub(super) errors: Option<Tree>,
    /// Any other error, with its exit status.
    pub(super) failure: Option<(Box<Diagnostic>, Status)>,
}

impl Outcome {
    fn failed(name: String, failure: Diagnostic, status: Status) -> Self {
        let failure = Some((Box::new(failure), status));
        Self { name, changes: false, shown: String::new(), errors: None, failure }
    }
}

pub(super) fn format_path(path: &Path, wanted: Wanted) -> Outcome {
    let name = path.slashed().into_owned();
    let bytes = match input::file(path) {
        Ok(bytes) => bytes,
        Err(error) => {
            let status = Status::of_read(&error);
            let failure = error.diagnostic(&name, "fmt-read", CHECK_PATH);
            return Outcome::failed(name, failure, status);
        }
    };
    let target = std::fs::read_link(path).ok();
    if target.as_deref().into_iter().chain([path]).any(|path| is_other_language(path, &bytes)) {
        let failure = Diagnostic::error("fmt-language", format!("`{name}` is not HCL"))
            .hint("pass only HCL files, or their directory");
        return Outcome::failed(name, failure, Status::Invalid);
    }
    let (layout, outcome) = format_bytes(name, path, &bytes, wanted);
    match layout.filter(|_| wanted.write) {
        Some(layout) => match publish::replace(path, &bytes, layout.as_bytes()) {
            Ok(()) => outcome,
            Err(error) => {
                let failure = write_error(&outcome.name, &error);
                Outcome::failed(outcome.name, failure, Status::Operational)
            }
        },
        None => outcome,
    }
}

fn write_error(name: &str, error: &PublishError) -> Diagnostic {
    match error {
        PublishError::Changed { .. } => {
            let message = format!("`{name}` was changed while it was being formatted");
            Diagnostic::error("fmt-changed", message)
                .note("the file is left unchanged")
                .hint("run `strata fmt` again")
        }
        PublishError::Io { source, .. } => {
            Diagnostic::error("fmt-write", format!("cannot write `{name}`: {source}"))
                .note("the file is left unchanged")
                .hint("check that the file and its directory are writable")
        }
        other @ PublishError::Exists { .. } => {
            Diagnostic::error("fmt-write", other.message()).hint(other.help())
        }
    }
}

/// Returns the new content, if it differs, and the outcome.
///
/// This is the only place that decides whether a file may change: it must parse without errors.
pub(super) fn format_bytes(
    name: String,
    path: &Path,
    bytes: &[u8],
    wanted: Wanted,
) -> (Option<String>, Outcome) {
    let text = match strata_codec::as_text(&name, bytes) {
        Ok(text) => text,
        Err(error) => {
            let error =
                Diagnostic { code: "fmt-encoding", ..error.note("the file is left unchanged") };
            return (None, Outcome::failed(name, error, Status::Invalid));
        }
    };
    let tree = parse_body(text);
    let layout = match format_named(&path.to_string_lossy(), &tree) {
        Some(Cow::Owned(layout)) => Some(layout),
        _ => None,
    };
    let shown = match (wanted.shown, &layout) {
        (Shown::Difference, Some(layout)) => diff::formatted(&name, text, layout, wanted.color),
        (Shown::Content, _) => layout.as_deref().unwrap_or(text).to_owned(),
        _ => String::new(),
    };
    let changes = layout.is_some();
    let errors = Some(tree).filter(|tree| !tree.errors().is_empty());
    (layout, Outcome { name, changes, shown, errors, failure: None })
}
