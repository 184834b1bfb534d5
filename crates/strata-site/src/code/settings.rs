//! Reads what `environment.conf`, the Puppetfile and `metadata.json` say about code.

use strata_diagnostics::SourceFile;
use strata_hiera::index::Reader;

/// A `mod` statement ("Puppetfile" in r10k's documentation).
pub(super) struct Mod {
    pub name: String,
    /// Whether the module is part of the repository.
    pub is_local: bool,
}

/// Returns the `manifest` of an `environment.conf`.
pub(super) fn manifest(text: &str) -> Option<&str> {
    lines(text).find_map(|line| {
        let (name, value) = line.split_once('=')?;
        (name.trim() == "manifest").then(|| value.trim().trim_matches(['"', '\'']))
    })
}

/// Lists the modules of a Puppetfile. It is Ruby, so computed names are missed.
pub(super) fn puppetfile(text: &str) -> Vec<Mod> {
    let mut all = Vec::new();
    for line in lines(text) {
        let line = line.replace([' ', '\t', '('], "").replace('"', "'");
        if let Some((title, _)) = line.strip_prefix("mod'").and_then(|rest| rest.split_once('\'')) {
            all.push(Mod { name: without_author(title), is_local: false });
        }
        if let Some(last) = all.last_mut() {
            last.is_local |= line.contains(":local=>true") || line.contains("local:true");
        }
    }
    all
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
