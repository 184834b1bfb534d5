//! Finds the operating systems for samples, in the names of data files and in a `metadata.json`.

use strata_diagnostics::SourceFile;
use strata_files::path::join;
use strata_hiera::Tree;
use strata_hiera::index::Reader;
use strata_site::model::sample::systems::{FAMILIES, modern_name};
use strata_value::{Key, Value};

use super::paths::Assignment;
use crate::data_file::read_lossy;

/// Whether a fact may have this value.
///
/// If a hierarchy has both `%{os.name}.yaml` and `%{os.family}.yaml`, `Ubuntu.yaml` is a name and `Suse.yaml` a family.
pub(super) fn is_plausible(fact: &str, text: &str) -> bool {
    let is_family = FAMILIES.iter().any(|(family, ..)| *family == text);
    let is_name = FAMILIES.iter().any(|(.., names)| names.contains(&text));
    match modern_name(fact) {
        "os.family" => is_family || !is_name,
        "os.name" => is_name || !is_family,
        // A full release has a dot. So does Ubuntu's major release, such as `24.04`, which must not pass for a full one.
        "os.release.full" => text.contains('.') && !text.ends_with(".04"),
        _ => true,
    }
}

/// Lists the facts of each release in `operatingsystem_support` ("Module metadata" in Puppet's manual).
pub(super) fn supported(tree: &Tree, directory: &str) -> Vec<Vec<Assignment>> {
    let member = |value: &Value, name| value.as_map()?.get(Key::new(name)).cloned();
    let elements = |list: Option<Value>| {
        list.and_then(|value| Some(value.as_seq()?.to_vec())).unwrap_or_default()
    };
    let Some(text) = read_lossy(tree.files(), &join(directory, "metadata.json"), u64::MAX) else {
        return Vec::new();
    };
    let file = SourceFile::new("metadata.json", text);
    let Ok(metadata) = Reader::Json.parse(&file) else { return Vec::new() };

    let mut all = Vec::new();
    for system in elements(member(&metadata.value, "operatingsystem_support")) {
        let Some(written) = member(&system, "operatingsystem") else { continue };
        let Some(written) = written.as_str() else { continue };
        let mut known = FAMILIES.iter().flat_map(|(.., names)| names.iter().copied());
        let name = known.find(|known| known.eq_ignore_ascii_case(written)).unwrap_or(written);
        let name = Assignment::new("facts.os.name", name);
        let releases = elements(member(&system, "operatingsystemrelease"));
        for release in releases.iter().filter_map(Value::as_str) {
            // People write `15 SP4` and `Server 2019`, and Facter has only the number.
            let release =
                release.trim_start_matches("Server ").split(" SP").next().unwrap_or(release);
            all.push(vec![name.clone(), Assignment::new("facts.os.release.major", release)]);
        }
        if releases.is_empty() {
            all.push(vec![name]);
        }
    }
    all
}
