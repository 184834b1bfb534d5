//! Checks that a `source` in a module leads to a file.

use strata_files::{Entries, path};
use strata_value::{Key, Value};

use super::built_in::is_unset;
use super::{Run, string_of, value_of};
use crate::Environment;
use crate::catalog::Resource;
use crate::environment::Reads;
use crate::value::flat;

impl Run<'_> {
    pub(super) fn check_source(&mut self, at: usize) {
        let resource = self.index.all[at];
        let Some(source) = value_of(resource, "source") else { return };
        if !self.needs_source(at) {
            return;
        }
        // The agent takes the first one that exists.
        let missing: Option<Vec<_>> =
            flat(source).iter().map(|url| self.missing_name(url)).collect();
        if let Some([.., last]) = missing.as_deref() {
            self.refuse(
                at,
                Some("source"),
                &format!("has a missing source: `puppet:///modules/{last}`"),
            )
            .hint = Some("correct the name, or add the file to the module's `files`".to_owned());
        }
    }

    fn needs_source(&self, at: usize) -> bool {
        let resource = self.index.all[at];
        match resource.ty {
            // Even an absent file does, unless the agent has its checksum.
            "File" => self.index.is_applied(at) && is_unset(resource, "checksum_value"),
            "Concat_fragment" => string_of(resource, "target")
                .and_then(|it| self.index.find("Concat_file", it))
                .is_some_and(|it| self.index.is_applied(it) && is_present(self.index.all[it])),
            _ => false,
        }
    }

    /// Returns `web/a` if that file is certain to be missing.
    fn missing_name(&self, url: &Value) -> Option<String> {
        let name = name_in_module(url.as_str()?)?;
        let (module, _) = name.split_once('/')?;
        let reads = &mut Reads::new();
        let is_missing = match self.environment.module_path_of("files", name, reads) {
            Some(path) => self.environment.lacks_file(&path),
            None => {
                !module.is_empty()
                    && !self.machine.is_sample
                    && !self.environment.is_missing(module, reads)
            }
        };
        is_missing.then(|| name.to_owned())
    }
}

impl Environment {
    /// Whether the server lacks a file too. It may have the target of a link, and the files of a submodule.
    pub(crate) fn lacks_file(&self, wanted: &str) -> bool {
        self.missing_files.get(Key::new(wanted), || {
            let mut missing = wanted;
            if self.files.exists(missing) {
                return false;
            }
            while !self.files.exists(path::parent(missing))
                && missing.contains('/')
                && missing.len() > 1
            {
                missing = path::parent(missing);
            }
            let Ok(Some(names)) = self.files.list(path::parent(missing), Entries::All) else {
                return false;
            };
            names.iter().all(|it| path::file_name(missing) != it)
                && (names.iter().any(|it| !it.starts_with('.'))
                    || is_of_module(path::parent(missing)))
        })
    }
}

/// Removing the last file of a module leaves such a directory empty.
fn is_of_module(directory: &str) -> bool {
    matches!(path::file_name(directory), "files" | "templates")
}

/// Returns `web/a` for a plain URL. One with a server may lead anywhere.
pub(crate) fn name_in_module(url: &str) -> Option<&str> {
    url.strip_prefix("puppet:///modules/").filter(|it| !it.contains(['%', '?', '#', '\\']))
}

fn is_present(file: &Resource) -> bool {
    is_unset(file, "ensure") || string_of(file, "ensure") == Some("present")
}
