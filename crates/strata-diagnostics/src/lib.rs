//! Source files, spans, diagnostics and their renderers.
//!
//! A [`SourceMap`] lays out all files in one 32-bit address space, and a [`Span`] is a range in
//! that space. A [`Diagnostic`] is plain data that refers to spans. A [`Report`] bundles
//! diagnostics with their files and implements [`std::error::Error`].
//!
//! The default features `terminal` and `json` enable the renderers for `Format::Terminal` and
//! `Format::Json`. The one-line format is always available.

mod concise;
mod data_line;
mod diagnostic;
mod diagnostics;
mod did_you_mean;
#[cfg(feature = "json")]
mod json;
mod redact;
mod report;
pub mod shell;
mod short_name;
mod source;
#[cfg(feature = "terminal")]
mod terminal;
mod wording;
mod work;

pub use diagnostic::{Code, Diagnostic, Edit, Fix, Label, Severity};
pub use diagnostics::{Diagnostics, Format};
pub use did_you_mean::{did_you_mean, is_near_miss};
pub use redact::{is_key_material, redact, redact_url};
pub use report::Report;
pub use short_name::{ambiguous_name, full_name, is_short_for};
pub use source::{Location, SourceFile, SourceMap, Span, without_bom};
pub use strata_messages::{self as messages, Page};
#[cfg(feature = "terminal")]
pub use terminal::Look;
pub use wording::{count, escape_invisible, first_of, is_invisible, one_line, thousands};
pub use work::Work;
