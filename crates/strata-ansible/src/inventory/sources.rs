//! Finds the files of a source, and the format of each.

use std::sync::Arc;

use fancy_regex::Regex;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path;
use strata_value::{Map, Origin};

use super::{CODE, Inventory, constructed, error, guess, ini, yaml};
use crate::config::Config;
use crate::jinja::Templates;
use crate::store::{self, EXTENSIONS, Store, Text};

/// The endings of the names that a folder skips by default.
const IGNORED_ENDINGS: &str = ".pyc .pyo .swp .bak ~ .rpm .md .txt .rst .orig .cfg .retry";

pub(super) struct Reader<'r> {
    pub store: &'r Store,
    pub config: &'r Config,
    pub templates: &'r Templates,
}

impl Reader<'_> {
    pub(super) fn read(&self, path: &str, inventory: &mut Inventory) -> Result<(), Diagnostics> {
        let is_folder = self.store.is_directory(path);
        let directory = if is_folder { path } else { path::parent(path) };
        inventory.directories.retain(|earlier| earlier != directory);
        inventory.directories.push(directory.to_owned());
        if !is_folder {
            return self.file(path, false, inventory);
        }
        let mut patterns = Vec::new();
        for pattern in &self.config.ignored_patterns {
            let message = "`inventory_ignore_patterns` has an invalid regular expression";
            patterns.push(
                Regex::new(pattern).map_err(|_| Diagnostic::error("ansible-config", message))?,
            );
        }
        for file in self.store.files_below(path, &|name, _| !self.is_ignored(name, &patterns)) {
            self.file(&file, true, inventory)?;
        }
        Ok(())
    }

    fn is_ignored(&self, name: &str, patterns: &[Regex]) -> bool {
        let has_ending = match &self.config.ignored_endings {
            Some(endings) => endings.iter().any(|ending| name.ends_with(ending)),
            None => IGNORED_ENDINGS.split(' ').any(|ending| name.ends_with(ending)),
        };
        has_ending
            || name.starts_with('.')
            || matches!(name, "group_vars" | "host_vars" | "vars_plugins")
            || patterns.iter().any(|pattern| pattern.is_match(name).unwrap_or(false))
    }

    /// Tries the formats in Ansible's order: a script, a plug-in, YAML, and INI for a file of any name.
    fn file(
        &self,
        path: &str,
        is_in_folder: bool,
        inventory: &mut Inventory,
    ) -> Result<(), Diagnostics> {
        let text = self.store.text(path);
        let is_too_large = |errors: &Diagnostics| errors.iter().any(|it| it.code == "limit-bytes");
        if is_in_folder && text.as_ref().is_err_and(|errors| !is_too_large(errors)) {
            let text = crate::discover::text_of(self.store, path);
            if text.is_some_and(|text| !guess::looks_like_inventory(&text)) {
                return Ok(());
            }
        }
        let Some(text) = text? else {
            let message =
                format!("the inventory `{}` does not exist", self.store.files.display(path));
            return Err(Diagnostic::error(CODE, message).into());
        };
        inventory.files.push(path.to_owned());
        let extension = store::extension(path);
        let text = match text {
            Text::Plain(text) if !text.source.text().starts_with("#!") && extension != ".toml" => {
                text
            }
            _ => {
                inventory.unread.push(path.to_owned());
                return Ok(());
            }
        };
        let source = &text.source;
        let start = Origin::at(source.base());
        let mut yaml_errors = None;
        let mut is_other_yaml = false;
        let is_meant = guess::starts_like_yaml(source.text());
        let is_of_plugin = extension == ".config" && self.config.enables_constructed;
        if EXTENSIONS.contains(&extension) || is_of_plugin && source.text().contains("constructed")
        {
            let mut warnings = Diagnostics::new();
            match text.parse(&mut warnings) {
                Ok(root) if root.is_null() => return Ok(()),
                Ok(root) => {
                    if let Some(root) = root.as_map() {
                        inventory.warnings.extend(warnings);
                        return self.data(root, path, inventory);
                    }
                    if is_meant {
                        is_other_yaml = true;
                        yaml_errors = Some(error(
                            start,
                            "a YAML inventory must be a map of groups",
                            "start it with `all:`",
                        ));
                    }
                }
                Err(errors) if is_meant => {
                    let words = ["children", "hosts", "plugin"];
                    is_other_yaml = !words.iter().any(|word| source.text().contains(word));
                    yaml_errors = Some(errors);
                }
                Err(_) => {}
            }
        }
        if yaml_errors.is_none() {
            let message = "Ansible cannot read an INI inventory with a byte order mark";
            text.check_encoding(CODE, message)?;
        }
        let Err(errors) = ini::read(source, Arc::from(path), inventory) else { return Ok(()) };
        let is_other = is_other_yaml
            || is_meant && !EXTENSIONS.contains(&extension)
            || !is_meant && guess::is_plainly_other(source.text());
        if !is_in_folder || !is_other {
            return Err(yaml_errors.unwrap_or(errors));
        }
        let hint = "move it out of the folder, or add it to `inventory_ignore_patterns`";
        inventory.warn(start, "Ansible skips this file, which is no inventory", hint);
        Ok(())
    }

    fn data(&self, root: &Map, path: &str, inventory: &mut Inventory) -> Result<(), Diagnostics> {
        let Some(plugin) = root.get("plugin".into()).filter(|name| !yaml::is_empty(name)) else {
            return yaml::read(root, Arc::from(path), inventory);
        };
        let is_constructed =
            matches!(plugin.as_str(), Some("constructed" | "ansible.builtin.constructed"))
                && matches!(store::extension(path), ".config" | ".yml" | ".yaml");
        if !is_constructed || !constructed::apply(self, root, path, inventory)? {
            inventory.unread.push(path.to_owned());
        }
        Ok(())
    }
}
