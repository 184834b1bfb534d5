//! Reads what `environment.conf` and `metadata.json` say about code.

use strata_diagnostics::SourceFile;
use strata_hiera::index::Reader;

/// Returns the `manifest` of an `environment.conf`.
pub(super) fn manifest(text: &str) -> Option<&str> {
    lines(text).find_map(|line| {
        let (name, value) = line.split_once('=')?;
        let path = value.trim().trim_matches(['"', '\'']);
        (name.trim() == "manifest" && !path.is_empty()).then_some(path)
    })
}

/// Returns the name in a `metadata.json`, if there is a valid one.
pub(super) fn module_name(text: &str) -> Option<String> {
    let document = Reader::Json.parse(&SourceFile::new("metadata.json", text)).ok()?;
    document.value.as_map()?.get("name".into())?.as_str().map(without_author)
}

fn without_author(title: &str) -> String {
    title.rsplit(['/', '-']).next().unwrap_or(title).to_owned()
}

fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.split(['\n', '\r']).filter_map(|line| line.split('#').next())
}
