//! Plain settings as YAML. Each key and scalar stays as it is written, so it means the same to any reader.

use strata_codec::yaml;
use strata_diagnostics::SourceMap;
use strata_settings::shared::AsWritten;
use strata_value::Value;

use super::blame;
use crate::global::Global;

/// Returns a document that starts with `---`. The value must have no marks.
pub(crate) fn yaml(value: &Value, sources: &SourceMap) -> String {
    yaml::write_spelled(value, &mut AsWritten::new(sources))
}

/// Like [`blame::text`].
pub(crate) fn blame(value: &Value, sources: &SourceMap, global: Global) -> String {
    let lines = yaml::write_spelled_lines(value, &mut AsWritten::new(sources));
    blame::of_lines(&lines, sources, global)
}
