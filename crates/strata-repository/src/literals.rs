//! Finds the files that the strings in HCL may name, as `file("${path.module}/values-${var.stage}.yaml")` does.
//!
//! Terraform and layered projects use this to tell which files a site reads. It parses no HCL: any text between two
//! quotes counts as a string, and becomes a glob such as `values-*.yaml`.

use std::collections::BTreeSet;
use std::path::PathBuf;

use globset::{GlobBuilder, GlobSetBuilder};
use hashbrown::HashSet;
use strata_files::path::{PathExt as _, join, parent};
use strata_site::diff::FileClass;

use crate::{OpenSite, real};

/// Returns the `paths` that some string in a module may name, relative to that module. The paths must be [real].
pub fn named_in_modules(site: &OpenSite, paths: &[PathBuf]) -> Vec<PathBuf> {
    let endings = endings_of(paths);
    let mut globs = GlobSetBuilder::new();
    let mut modules = site.first_modules();
    let mut seen = BTreeSet::new();
    while let Some(module) = modules.pop() {
        let directory = real(&module);
        if !seen.insert(directory.clone()) {
            continue;
        }
        let directory = directory.slashed();
        for file in site.module_files(&module) {
            let Ok(Some(bytes)) = site.files().read(&file, crate::input::MAX_BYTES) else {
                continue;
            };
            let text = String::from_utf8_lossy(&bytes);
            let mut before = "";
            for string in text.split('"') {
                // `assets("DIR")` reads all files below a directory.
                let is_tree = before.ends_with("assets(");
                before = string;
                let string = if is_tree { &format!("{string}/**") } else { string };
                // It may be the source of a module. If it is not, no files of a module are found there.
                if string.starts_with("./") || string.starts_with("../") {
                    modules.push(join(&module, string));
                }
                if endings.contains(literal_end(string))
                    && let Some(pattern) = pattern(string)
                    && may_match_any(&directory, &pattern, paths)
                    && let Ok(glob) =
                        GlobBuilder::new(&join(&globset::escape(&directory), &pattern))
                            .literal_separator(true)
                            .build()
                {
                    globs.add(glob);
                }
            }
        }
    }
    let globs = globs.build().unwrap_or_default();
    paths.iter().filter(|path| globs.is_match(path)).cloned().collect()
}

/// Lists all suffixes of the names of some files. Only a string that ends with one is worth compiling to a glob.
fn endings_of(paths: &[PathBuf]) -> HashSet<&str> {
    let mut endings = HashSet::from([""]);
    for name in paths.iter().filter_map(|path| path.file_name()?.to_str()) {
        for (start, _) in name.char_indices() {
            endings.insert(&name[start..]);
        }
    }
    endings
}

/// Returns the end of a string that has no directory, wildcard or interpolation.
fn literal_end(string: &str) -> &str {
    let bytes = string.as_bytes();
    for (at, byte) in bytes.iter().enumerate().rev() {
        let ends_format = *byte == b's' && bytes[..at].ends_with(b"%");
        if ends_format || matches!(byte, b'/' | b'\\' | b'}' | b']' | b'*' | b'?') {
            return &string[at + 1..];
        }
    }
    string
}

/// Whether a path is below the directories that a glob starts with. Most strings fail here, and need no compiled glob.
fn may_match_any(directory: &str, pattern: &str, paths: &[PathBuf]) -> bool {
    let wildcard = pattern.find(['*', '?', '[', '{', '\\']).unwrap_or(pattern.len());
    let (known, rest) = pattern.split_at(wildcard);
    let start = join(directory, parent(known));
    rest.contains("..") || paths.iter().any(|path| path.starts_with(&start))
}

/// Turns a string into a glob, unless it is not the path of data. Each interpolation stands for any name.
fn pattern(string: &str) -> Option<String> {
    let is_from_module = string.starts_with("${path.");
    let starts_with_directory = string.contains('/')
        && string.starts_with(|first: char| first.is_alphanumeric() || first == '.');
    if !is_from_module && !starts_with_directory && FileClass::of(string) != FileClass::Data {
        return None;
    }
    let mut rest = if is_from_module { string.split_once("}/")?.1 } else { string };
    let mut pattern = String::new();
    while let Some((before, after)) = rest.split_once("${") {
        pattern.extend([before, "*"]);
        rest = after.split_once('}')?.1;
    }
    // Only the `/**` at the end may cross directories, so it gets back the `*` that it loses below.
    let depth = if rest.ends_with("/**") { "*" } else { "" };
    let pattern = (pattern + rest).replace("%s", "*").replace("**", "*") + depth;
    pattern.contains(char::is_alphabetic).then_some(pattern)
}
