//! Asks for the mode of each file that has a likely secret.
//!
//! A run picks 0600 for a declared secret and for a private key. For a guess, either choice could do harm: 0644 may
//! publish a password, and 0600 may lock a web server out of its pages. So the user decides, before any host is touched.

use std::collections::HashSet;

use strata_diagnostics::Diagnostic;
use strata_guess::has_credential;
use strata_manifest::{Catalog, Configuration, Resource};
use strata_value::secret_content::{has_private_key, searched_text};
use strata_value::{Key, Value};

/// Judges the files of one catalog.
pub(super) struct ModeCheck<'c> {
    catalog: &'c Catalog,
    configuration: &'c Configuration,
    /// The paths for which a `file` resource sets a mode.
    paths_with_mode: HashSet<Value>,
}

impl<'c> ModeCheck<'c> {
    pub(super) fn new(catalog: &'c Catalog, configuration: &'c Configuration) -> Self {
        let mut paths_with_mode = HashSet::new();
        for resource in &catalog.resources {
            if resource.ty.as_str() == Some("file") && attribute(resource, "mode").is_some() {
                paths_with_mode.extend(attribute(resource, "path"));
            }
        }
        Self { catalog, configuration, paths_with_mode }
    }

    /// Returns an error if a resource writes a likely secret into a file without a mode.
    pub(super) fn missing_mode(&self, resource: &Resource) -> Option<Diagnostic> {
        let (contents, place): (&[&str], _) = match resource.ty.as_str()? {
            "file" => (&["content", "source"], "`mode`"),
            "directory" => (&["source"], "`file_mode`"),
            "line" | "block" | "ini_setting" => {
                (&["line", "content", "value"], "`mode` in a `file` resource with this path")
            }
            _ => return None,
        };
        let is_absent =
            attribute(resource, "ensure").is_some_and(|it| it.as_str() == Some("absent"));
        let has_mode = attribute(resource, "file_mode").is_some()
            || self.paths_with_mode.contains(&attribute(resource, "path")?);
        if is_absent || has_mode {
            return None;
        }
        let subject = contents.iter().find_map(|name| self.likely_secret_in(resource, name))?;
        let message = format!("{subject} has a likely secret, but its file has no mode");
        let hint =
            format!("set {place}: \"0600\" to hide it, or \"0644\" if every user may read it");
        Some(Diagnostic::error("resource-mode", message).path(&*resource.id).hint(hint))
    }

    /// Names the attribute, or the file of a directory, that has a likely secret.
    fn likely_secret_in(&self, resource: &Resource, name: &str) -> Option<String> {
        let value = resource.attributes.get(Key::new(name))?;
        if resource.ty.as_str() == Some("directory") {
            let file = value.as_map()?.iter().find(|file| self.is_likely_asset(&file.value))?;
            return Some(format!("`{}`", file.key));
        }
        let (plain, marks) = value.unmark();
        let text = plain.as_str().unwrap_or_default();
        let is_likely = self.catalog.is_guessed(resource, Key::new(name))
            || marks.is_empty() && (has_credential(text) || self.is_likely_asset(value));
        (is_likely && !has_private_key(text)).then(|| format!("`{name}`"))
    }

    /// A marked asset is declared, and does not count.
    fn is_likely_asset(&self, reference: &Value) -> bool {
        let digest = reference.member("sha256").and_then(Value::as_str);
        digest.and_then(|digest| self.catalog.asset(digest)).is_some_and(|asset| {
            self.configuration.has_credential(asset)
                && !has_private_key(&searched_text(&asset.content))
        })
    }
}

/// Returns an attribute without its marks, unless it is null.
fn attribute(resource: &Resource, name: &str) -> Option<Value> {
    let (value, _) = resource.attributes.get(Key::new(name))?.unmark();
    (!value.is_null()).then_some(value)
}
