//! Finds the file that overrides a setting of `sshd_config(5)`, in which the first value wins.

use std::path::{Path, PathBuf};

use globset::Glob;

use super::dialect::Dialect;
use super::{Lines, TextFile};
use crate::host::Host;
use crate::schema::line::Setting;

/// Returns an included file that gives the setting another value before its own line does.
///
/// This is only for a warning, so a file that cannot be read counts as empty.
pub(super) fn overriding_file(
    host: &Host,
    setting: &Setting,
    file: &mut TextFile,
    dialect: Dialect,
) -> Option<PathBuf> {
    if !setting.is_spaced() || setting.section.is_some() {
        return None;
    }
    for at in 0..setting.first_line(&mut file.lines, dialect)? {
        let line = String::from_utf8_lossy(file.lines.get(at));
        let mut words = line.split_ascii_whitespace();
        if !words.next().is_some_and(|word| word.eq_ignore_ascii_case("include")) {
            continue;
        }
        for pattern in words {
            let pattern = file.target.parent().join(pattern.trim_matches('"'));
            for path in matching(host, &pattern).unwrap_or_default() {
                let lines = Lines::parse(&host.files.read(&path).unwrap_or_default());
                if let Some(value) = setting.first_value(lines, dialect) {
                    return (value != setting.value.as_bytes()).then_some(path);
                }
            }
        }
    }
    None
}

/// Lists the files for a pattern in the last name of a path, sorted.
fn matching(host: &Host, pattern: &Path) -> Option<Vec<PathBuf>> {
    let names = Glob::new(pattern.file_name()?.to_str()?).ok()?.compile_matcher();
    let directory = host.files.target(pattern.parent()?).ok()?;
    let mut paths: Vec<_> =
        host.files.list(&directory.path).ok()?.into_iter().map(|entry| entry.path).collect();
    paths.retain(|path| path.file_name().is_some_and(|name| names.is_match(name)));
    paths.sort();
    Some(paths)
}
