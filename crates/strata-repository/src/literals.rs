//! Finds the files that the strings in HCL may name, as `file("${path.module}/values-${var.stage}.yaml")` does.

use std::path::PathBuf;

use globset::{GlobBuilder, GlobSetBuilder};
use strata_files::path::PathExt as _;

use crate::{OpenSite, real};

/// Returns those of some [real] paths that a string in a module names from its directory.
pub fn named_in_modules(site: &OpenSite, paths: &[PathBuf]) -> Vec<PathBuf> {
    let mut globs = GlobSetBuilder::new();
    for module in site.first_modules() {
        for file in site.module_files(&module) {
            let Ok(Some(bytes)) = site.files().read(&file, crate::input::MAX_BYTES) else {
                continue;
            };
            let directory = globset::escape(&real(&module).slashed());
            for pattern in String::from_utf8_lossy(&bytes).split('"').filter_map(pattern) {
                let whole = strata_files::path::join(&directory, &pattern);
                if let Ok(glob) = GlobBuilder::new(&whole).literal_separator(true).build() {
                    globs.add(glob);
                }
            }
        }
    }
    let globs = globs.build().unwrap_or_default();
    paths.iter().filter(|path| globs.is_match(path)).cloned().collect()
}

/// Turns a string into a glob, unless it is not the path of data. Each interpolation stands for any name.
fn pattern(string: &str) -> Option<String> {
    let is_from_module = string.starts_with("${path.");
    let has_format_of_data =
        [".json", ".toml", ".yaml", ".yml"].iter().any(|end| string.ends_with(end));
    if !has_format_of_data && !is_from_module {
        return None;
    }
    let mut rest = if is_from_module { string.split_once("}/")?.1 } else { string };
    let mut pattern = String::new();
    while let Some((before, after)) = rest.split_once("${") {
        pattern.extend([before, "*"]);
        rest = after.split_once('}')?.1;
    }
    let pattern = (pattern + rest).replace("%s", "*").replace("**", "*");
    pattern.contains(char::is_alphabetic).then_some(pattern)
}
