//! The property that both YAML readers agree. Shared with the fuzzer.

use strata_codec::yaml::{self, Flavor};
use strata_codec::{Document, Limits};
use strata_diagnostics::SourceMap;

use super::support::dump_with_origins;

/// Dumps everything observable about a document.
fn dump_document(document: &Document) -> String {
    format!(
        "{}\n{} documents\n{:#?}\n{:?}",
        dump_with_origins(&document.value),
        document.documents,
        document.warnings,
        document.comments.all(),
    )
}

/// Checks that the fast path agrees with the event parser or declines. Returns whether it applied,
/// or the difference as an error.
pub(crate) fn plain_is_general(text: &str, flavor: Flavor) -> Result<bool, String> {
    let file = SourceMap::default().add("test.yaml", text.into());
    let Some(plain) = yaml::read_plain(&file, flavor, &Limits::default()) else {
        return Ok(false);
    };
    match yaml::read_general(&file, flavor, &Limits::default()) {
        Ok(general) => {
            let (plain, general) = (dump_document(&plain), dump_document(&general));
            if plain == general {
                return Ok(true);
            }
            Err(format!("{flavor:?} {text:?}:\n{plain}\nis not\n{general}"))
        }
        Err(error) => Err(format!("{flavor:?} {text:?} is an error: {error:?}")),
    }
}
