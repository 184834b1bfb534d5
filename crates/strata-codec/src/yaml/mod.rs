//! Reading and writing YAML.
//!
//! Most data files are block maps of plain scalars, so [`read`] first tries a fast path (`plain`)
//! that works directly on the bytes. Anything else goes through `granit-parser`. Both paths share
//! scalar resolution and map construction. A property test and a fuzz target check that they give
//! the same values, origins, comments and warnings.

mod builder;
mod characters;
mod core;
mod cty;
mod documents;
mod emitter;
mod errors;
mod events;
mod flavor;
mod goccy;
mod helm;
mod layout;
mod libyaml;
mod loose;
mod outline;
mod plain;
mod psych;
mod pyyaml;
mod ruby_number;
mod scalar;
mod tags;
mod unintended;
mod write;

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};

pub use core::is_core_form_of;
pub(crate) use documents::{first_data, second_document};
pub use emitter::{Emitter, ScalarStyle};
pub(crate) use errors::key_value_hint;
pub use flavor::{Flavor, Profile};
pub use layout::{WrittenForm, WrittenNode, layout};
pub use outline::{Outline, WrittenEntry};
pub use psych::is_psych_string;
pub use write::{Spelling, write_spelled, write_spelled_lines};
pub use write::{write, write_lines, write_value_lines};

use crate::limits::Budget;
use crate::source::{ReadError, Source};
use crate::{Document, Limits};

pub(crate) const DUPLICATE_KEY: &str = "yaml-duplicate-key";

/// Reads the first document of a YAML file.
///
/// An empty file or document is null. Errors have the code `yaml-…` or `limit-…`.
pub fn read(
    file: &SourceFile,
    flavor: impl Into<Flavor>,
    limits: &Limits,
) -> Result<Document, Diagnostics> {
    let (source, flavor) = (Source::new(file), flavor.into());
    if file.base() == 0 && flavor == Flavor::Strict && characters::has_look_alikes(file.text()) {
        // Look-alikes are located through origins, which a file without addresses lacks.
        let located = SourceMap::default().add_private(file.name(), Arc::clone(file.text()));
        if located.base() != 0 {
            read(&located, flavor, limits).map_err(without_locations)?;
        }
    }
    let mut document = match plain::read(source, flavor, limits) {
        Some(document) => document,
        None => general(source, flavor, limits).map_err(|error| Diagnostics::from(*error))?,
    };
    characters::warn_of_look_alikes(&mut document, source);
    if flavor == Flavor::Strict { document.without_warnings() } else { Ok(document) }
}

/// Like [`read`], using only the fast path. Returns `None` if it does not apply. For tests.
pub fn read_plain(
    file: &SourceFile,
    flavor: impl Into<Flavor>,
    limits: &Limits,
) -> Option<Document> {
    plain::read(Source::new(file), flavor.into(), limits)
}

/// Like [`read`], using only `granit-parser`. For tests.
pub fn read_general(
    file: &SourceFile,
    flavor: impl Into<Flavor>,
    limits: &Limits,
) -> Result<Document, Diagnostics> {
    general(Source::new(file), flavor.into(), limits).map_err(|error| (*error).into())
}

fn general(source: Source<'_>, flavor: Flavor, limits: &Limits) -> Result<Document, ReadError> {
    let budget = Budget::of(limits, source)?;
    if flavor.has_libyaml_errors() {
        characters::check(source)?;
    }
    match events::read(source, flavor, limits, budget) {
        Err(error) if matches!(flavor, Flavor::PyYaml | Flavor::Helm) => {
            Err(pyyaml::explain_braces(error, source))
        }
        result => result,
    }
}

fn without_locations(errors: Diagnostics) -> Diagnostics {
    errors
        .into_iter()
        .map(|error| Diagnostic { primary: None, labels: Vec::new(), ..error })
        .collect()
}
