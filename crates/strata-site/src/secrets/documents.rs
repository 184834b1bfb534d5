//! Reads the data in a text that may be JSON or YAML, so that its secrets can be found by their keys.

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::SourceFile;
use strata_value::{Value, json};

/// Returns the map or the list that a text has as its only document.
pub(super) fn data_in(text: &str) -> Option<Value> {
    let data = json::parse(text).ok().or_else(|| {
        let file = SourceFile::without_place("", text.into());
        let document = yaml::read(&file, Flavor::Cty, &Limits::default()).ok()?;
        (document.documents == 1).then_some(document.value)
    })?;
    (data.as_map().is_some() || data.as_seq().is_some()).then_some(data)
}
