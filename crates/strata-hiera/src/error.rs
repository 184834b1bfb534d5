//! Error kinds, codes and source locations.

use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceMap, Span};
use strata_files::FileError;
use strata_value::Origin;

/// The kinds of lookup error (`conformance/hiera5/README.md`, "Results").
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// `hiera.yaml` is invalid.
    Config,
    /// A level's paths or URIs cannot be resolved.
    Locations,
    /// A file exists but cannot be read.
    Io,
    /// A data file or one of its values is invalid.
    Data,
    /// A backend function is missing or misconfigured.
    Backend,
    /// A value cannot be decrypted.
    Decrypt,
    /// A token is malformed or not allowed.
    Interpolation,
    /// A variable does not exist.
    UndefinedVariable,
    /// A key or variable refers to itself.
    Recursion,
    /// A key is malformed.
    Key,
    /// A segment of a dotted key does not apply to the value.
    Dig,
    /// A merge strategy or one of its options is invalid.
    MergeOptions,
    /// `lookup_options` is invalid.
    LookupOptions,
    /// `convert_to` failed.
    Convert,
    /// The value does not have the requested type.
    ValueType,
}

/// Returns the diagnostic code for a kind of error.
pub const fn code(kind: Kind) -> Code {
    match kind {
        Kind::Config => "hiera-config",
        Kind::Locations => "hiera-locations",
        Kind::Io => "hiera-io",
        Kind::Data => "hiera-data",
        Kind::Backend => "hiera-backend",
        Kind::Decrypt => "hiera-decrypt",
        Kind::Interpolation => "hiera-interpolation",
        Kind::UndefinedVariable => "hiera-undefined-variable",
        Kind::Recursion => "hiera-recursion",
        Kind::Key => strata_lookup::dotted_key::MALFORMED,
        Kind::Dig => strata_lookup::dig::INAPPLICABLE,
        Kind::MergeOptions => "hiera-merge-options",
        Kind::LookupOptions => "hiera-lookup-options",
        Kind::Convert => "hiera-convert",
        Kind::ValueType => "hiera-value-type",
    }
}

pub(crate) type Outcome<T> = Result<T, Diagnostics>;

pub(crate) fn error(kind: Kind, message: impl Into<String>) -> Diagnostic {
    Diagnostic::error(code(kind), message)
}

pub(crate) fn file_error(kind: Kind, failure: FileError) -> Diagnostic {
    let mut diagnostic = error(kind, failure.message);
    diagnostic.hint = failure.hint;
    diagnostic
}

/// Locates a substring of a value in its source file, skipping the first `skip` matches.
///
/// This needs a search, because quoting and line folding shift the offsets.
pub(crate) fn find_text(sources: &SourceMap, origin: Origin, text: &str, skip: usize) -> Span {
    let Some(address) = origin.address() else { return Span::NONE };
    let Some(file) = sources.file_at(address) else { return Span::NONE };
    let start = (address - file.base()) as usize;
    let source = file.text().get(start..).unwrap_or_default();
    match source.match_indices(text).nth(skip) {
        Some((at, _)) => file.span(start + at..start + at + text.len()),
        None => Span::at(address),
    }
}
