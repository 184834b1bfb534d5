//! `diff.ignore` in a site file: globs for the files that affect no host.
//!
//! A diff names the changed files that no site reads. It leaves these out.

use std::collections::BTreeSet;
use std::path::Path;

use crate::real;
use globset::{GlobBuilder, GlobMatcher};
use strata_files::path;
use toml_span::Value;

use super::Settings;
use super::read::{SettingsReader, compiled};

impl SettingsReader<'_> {
    pub(super) fn ignored_files(&mut self, table: &Value<'_>) -> Vec<GlobMatcher> {
        self.fields(table, |fields| fields.get("ignore", Self::path_globs)).unwrap_or_default()
    }

    fn path_globs(&mut self, value: &Value<'_>) -> Vec<GlobMatcher> {
        let mut globs = Vec::new();
        for text in self.owned_strings(value) {
            let clean = path::clean(text.trim_matches('/'));
            let hint = "write a path, with `*` for any characters";
            match compiled(GlobBuilder::new(&clean).literal_separator(true)) {
                Ok(glob) => globs.push(glob),
                Err(why) => self.error(value.span, &why, hint),
            }
        }
        globs
    }
}

impl Settings {
    /// Removes the files that the site file ignores, or whose directory it ignores. Their `names` start at `root`.
    pub fn remove_ignored(&self, names: &mut BTreeSet<String>, root: &Path) {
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
}
