//! What the name of an operating system implies, and which ones a `metadata.json` lists.

use strata_diagnostics::SourceFile;
use strata_files::path::join;
use strata_hiera::Tree;
use strata_hiera::index::Reader;
use strata_value::{Key, Value};

use super::paths::Assignment;
use crate::legacy_facts::OF_MACHINE;

/// The first legacy facts are about the system. A sample has both spellings of these, and is named by the modern one.
const OF_SYSTEM: usize = 5;

/// Each `os.family` with its `kernel` and its values of `os.name`, as Facter reports them.
const FAMILIES: [(&str, &str, &[&str]); 11] = [
    ("Debian", "Linux", &["Debian", "Ubuntu", "Raspbian"]),
    (
        "RedHat",
        "Linux",
        &[
            "RedHat",
            "CentOS",
            "Rocky",
            "AlmaLinux",
            "Fedora",
            "OracleLinux",
            "Scientific",
            "Amazon",
        ],
    ),
    ("Suse", "Linux", &["SLES", "SLED", "OpenSuSE", "openSUSE"]),
    ("Archlinux", "Linux", &["Archlinux"]),
    ("Gentoo", "Linux", &["Gentoo"]),
    ("FreeBSD", "FreeBSD", &["FreeBSD"]),
    ("OpenBSD", "OpenBSD", &["OpenBSD"]),
    ("Darwin", "Darwin", &["Darwin"]),
    ("Solaris", "SunOS", &["Solaris"]),
    ("AIX", "AIX", &["AIX"]),
    ("windows", "windows", &["windows"]),
];

pub(super) fn modern_name(fact: &str) -> &str {
    OF_MACHINE[..OF_SYSTEM]
        .iter()
        .find(|(legacy, _)| *legacy == fact)
        .map_or(fact, |(_, modern)| modern)
}

/// Returns the family and the kernel for a value of `os.name`.
pub(super) fn family_of(name: &str) -> Option<(&'static str, &'static str)> {
    FAMILIES.iter().find(|it| it.2.contains(&name)).map(|&(family, kernel, _)| (family, kernel))
}

/// Lists a fact, and those that follow from it.
pub(super) fn implied(fact: &str, value: Value) -> Vec<(&str, Value)> {
    let fact = modern_name(fact);
    let text = value.as_str().unwrap_or_default();
    let mut all = Vec::new();
    for (family, kernel, names) in FAMILIES {
        if fact == "os.name" && names.contains(&text) || fact == "os.family" && family == text {
            all.extend([("os.family", Value::string(family)), ("kernel", Value::string(kernel))]);
        }
    }
    all.push((fact, value));
    for &(legacy, modern) in &OF_MACHINE[..OF_SYSTEM] {
        let value = all.iter().find(|(name, _)| *name == modern).map(|(_, value)| value.clone());
        all.extend(value.map(|value| (legacy, value)));
    }
    all
}

/// Tells `Ubuntu.yaml` from `Suse.yaml` if a hierarchy has both `%{os.name}.yaml` and `%{os.family}.yaml`.
pub(super) fn is_plausible(fact: &str, text: &str) -> bool {
    let is_family = FAMILIES.iter().any(|(family, ..)| *family == text);
    let is_name = FAMILIES.iter().any(|(.., names)| names.contains(&text));
    match modern_name(fact) {
        "os.family" => is_family || !is_name,
        "os.name" => is_name || !is_family,
        // The major release of Ubuntu is like `24.04`.
        "os.release.full" => text.contains('.') && !text.ends_with(".04"),
        _ => true,
    }
}

/// Reads `operatingsystem_support` ("Module metadata" in Puppet's manual).
pub(super) fn supported(tree: &Tree, directory: &str) -> Vec<Vec<Assignment>> {
    let member = |value: &Value, name| value.as_map()?.get(Key::new(name)).cloned();
    let elements =
        |list: Option<Value>| list.and_then(|it| Some(it.as_seq()?.to_vec())).unwrap_or_default();
    let Ok(Some(bytes)) = tree.files().read(&join(directory, "metadata.json"), u64::MAX) else {
        return Vec::new();
    };
    let file = SourceFile::new("metadata.json", &*String::from_utf8_lossy(&bytes));
    let Ok(metadata) = Reader::Json.parse(&file) else { return Vec::new() };

    let mut all = Vec::new();
    for system in elements(member(&metadata.value, "operatingsystem_support")) {
        let Some(written) = member(&system, "operatingsystem") else { continue };
        let Some(written) = written.as_str() else { continue };
        let mut known = FAMILIES.iter().flat_map(|(.., names)| names.iter().copied());
        let name = known.find(|it| it.eq_ignore_ascii_case(written)).unwrap_or(written);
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
