//! The files that set kernel parameters at boot (`sysctl.d(5)`).

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use crate::host::Host;
use crate::schema::sysctl::{FILE, key_path, normalize};

/// A file hides those of the same name in later directories.
const DIRECTORIES: [&str; 5] = [
    "/etc/sysctl.d",
    "/run/sysctl.d",
    "/usr/local/lib/sysctl.d",
    "/usr/lib/sysctl.d",
    "/lib/sysctl.d",
];

/// Returns the value that a line gives to the key at this path.
pub(super) fn value_in(line: &[u8], key: &str) -> Option<String> {
    let line = String::from_utf8_lossy(line);
    let (name, value) = line.split_once('=')?;
    // A leading `-` only silences errors. The name in a comment equals no key.
    (key_path(name.trim().trim_start_matches('-')) == key).then(|| normalize(value))
}

/// Returns the file that is read after Strata's and has the last word, if its value is another.
pub(super) fn overriding_file(host: &Host, key: &str, value: &str) -> Option<PathBuf> {
    for path in later_files(host).into_iter().rev() {
        // This is only for a warning, so a file that cannot be read counts as empty.
        let bytes = host.files.read(&path).unwrap_or_default();
        if let Some(last) = bytes.rsplit(|byte| *byte == b'\n').find_map(|it| value_in(it, key)) {
            return (last != value).then_some(path);
        }
    }
    None
}

fn later_files(host: &Host) -> Vec<PathBuf> {
    let own = Path::new(FILE).file_name().unwrap_or_default();
    let mut by_name = BTreeMap::new();
    for directory in DIRECTORIES {
        let entries =
            host.files.target(Path::new(directory)).and_then(|it| host.files.list(&it.path));
        for entry in entries.unwrap_or_default() {
            let name = entry.path.file_name().unwrap_or_default().to_owned();
            if *name > *own && entry.path.extension() == Some("conf".as_ref()) {
                by_name.entry(name).or_insert(entry.path);
            }
        }
    }
    // `sysctl --system` reads this one last (`sysctl(8)`).
    by_name.into_values().chain(["/etc/sysctl.conf".into()]).collect()
}
