//! Reads the table `[ansible]` of a site file.

use strata_ansible::Layout;
use strata_files::path::{PathExt as _, join};
use toml_span::Value;

use super::read::Reader;

impl Reader<'_> {
    pub(super) fn ansible(&mut self, table: &Value<'_>) -> Layout {
        let home = self.directory.slashed();
        let mut layout = Layout::new(&home);
        for (key, value) in self.entries(table) {
            match &*key.name {
                "directory" => layout.directory = join(&home, self.string(value).unwrap_or(".")),
                "playbooks" => layout.playbooks = Some(self.paths_from(&home, value)),
                "inventories" => {
                    for (name, sources) in self.entries(value) {
                        layout
                            .inventories
                            .push((name.name.to_string(), self.paths_from(&home, sources)));
                    }
                }
                _ => self.unknown_setting(key, &["directory", "inventories", "playbooks"]),
            }
        }
        layout
    }

    fn paths_from(&mut self, home: &str, value: &Value<'_>) -> Vec<String> {
        self.owned_strings(value).iter().map(|path| join(home, path)).collect()
    }
}
