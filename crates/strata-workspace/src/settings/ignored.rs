//! `diff.ignore` in a site file: the files that no site reads, and that no host gets by other means either.

use std::collections::BTreeSet;
use std::path::Path;

use globset::{GlobBuilder, GlobMatcher};
use strata_diagnostics::SourceFile;
use strata_files::path;
use toml_span::Value;

use super::read::Reader;
use super::{Settings, quoted};
use crate::{Options, Sites, real};

impl Reader<'_> {
    /// Reads the table `[diff]`.
    pub(super) fn ignored_files(&mut self, table: &Value<'_>) -> Vec<GlobMatcher> {
        let mut globs = Vec::new();
        for (key, value) in self.entries(table) {
            if key.name != "ignore" {
                self.unknown_setting(key, &["ignore"]);
                continue;
            }
            for text in self.owned_strings(value) {
                let clean = path::clean(text.trim_matches('/'));
                match GlobBuilder::new(&clean).literal_separator(true).build() {
                    Ok(glob) => globs.push(glob.compile_matcher()),
                    Err(error) => {
                        let message = format!("invalid glob: {}", error.kind());
                        self.error(
                            value.span,
                            &message,
                            "write a path, with `*` for any characters",
                        );
                    }
                }
            }
        }
        globs
    }
}

impl Settings {
    /// Removes the files that the site file ignores, or whose directory it ignores. Their `names` start at `root`.
    pub(crate) fn remove_ignored(&self, names: &mut BTreeSet<String>, root: &Path) {
        if self.ignored.is_empty() {
            return;
        }
        let home = real(self.home());
        let is_ignored = |path: &Path| self.ignored.iter().any(|glob| glob.is_match(path));
        names.retain(|name| {
            let path = root.join(name);
            let Ok(inside) = path.strip_prefix(&home) else { return true };
            !inside.ancestors().any(is_ignored)
        });
    }

    /// Lists the data in a directory that no site would read, if it had a site file with this text.
    ///
    /// The paths start at that directory. That of a directory ends with `/`.
    pub fn unread_data(directory: &Path, text: &str, options: &Options) -> BTreeSet<String> {
        let file = SourceFile::new(Self::FILE_NAME, text);
        // A broken site gets its site file too. Its errors are left to the commands that use it.
        let sites = Self::of_file(&file, directory, directory)
            .and_then(|settings| Sites::find(&settings, options));
        sites.map(|sites| sites.unread_data(directory)).unwrap_or_default()
    }

    /// Adds to the text of a site file a comment that would ignore some [unread data](Self::unread_data).
    pub fn suggest_ignoring(text: &str, unread: &BTreeSet<String>) -> String {
        // The dotted key must come before the first table, so it follows the comment at the top.
        let Some((head, tables)) = text.split_once("\n\n").filter(|_| !unread.is_empty()) else {
            return text.to_owned();
        };
        let globs: Vec<_> = unread.iter().map(|path| quoted(&globset::escape(path))).collect();
        format!(
            "{head}\n\n\
             # No site reads this data, so `strata diff` fails if it changes. Ignore what no host gets.\n\
             # diff.ignore = [{}]\n\n{tables}",
            globs.join(", ")
        )
    }
}
