//! The table `[ansible]` of a site file.

use std::fmt::Write as _;
use std::path::Path;

use strata_ansible::Layout;
use strata_files::path::{self, PathExt as _, from_directory};
use strata_repository::settings::{KindSettings, SettingsReader, Toml, quoted};
use strata_repository::{Draft, Settings};

/// The layout that the table describes, if there is one.
#[derive(Debug)]
pub(crate) struct AnsibleSettings(Option<Layout>);

impl KindSettings for AnsibleSettings {}

impl AnsibleSettings {
    pub(crate) fn read(reader: &mut SettingsReader<'_>) -> Self {
        Self(reader.table("ansible").map(|table| read_layout(reader, table)))
    }

    pub(crate) fn layout_in(settings: &Settings) -> Option<Layout> {
        settings.of_kind::<Self>()?.0.clone()
    }
}

fn read_layout(reader: &mut SettingsReader<'_>, table: &Toml<'_>) -> Layout {
    let home = reader.directory.slashed();
    let mut layout = Layout::new(&home);
    reader.fields(table, |fields| {
        layout.given.assumed_missing = fields.strings("assume-missing");
        if let Some(directory) = fields.string("directory") {
            layout.directory = path::join(&home, &directory);
        }
        fields.get("inventories", |reader, inventories| {
            for (name, sources) in reader.entries(inventories) {
                layout.inventories.push((name.name.to_string(), read_paths(reader, sources)));
            }
        });
        layout.playbooks = fields.get("playbooks", read_paths);
    });
    layout
}

fn read_paths(reader: &mut SettingsReader<'_>, value: &Toml<'_>) -> Vec<String> {
    let home = reader.directory.slashed();
    reader.owned_strings(value).iter().map(|path| path::join(&home, path)).collect()
}

/// Writes a guess as the table. `home` is the directory of the site file.
pub(crate) fn draft(layout: &Layout, home: &Path) -> Draft {
    let home = path::clean(&home.slashed());
    let relative = |path: &String| quoted(&from_directory(&home, path));
    let mut tables = format!("\n[ansible]\ndirectory = {}\n", relative(&layout.directory));
    tables += "# playbooks = [\"site.yml\"]    # by default, all files with plays\n";
    let inventories: Vec<_> =
        layout.inventories.iter().filter(|(_, sources)| !sources.is_empty()).collect();
    if !inventories.is_empty() {
        tables += "\n[ansible.inventories]\n";
    }
    for (name, sources) in &inventories {
        let sources: Vec<_> = sources.iter().map(relative).collect();
        let _ = writeln!(tables, "{} = [{}]", quoted(name), sources.join(", "));
    }
    let description = match inventories.len() {
        0 => "Ansible without an inventory".to_owned(),
        1 => "1 inventory of Ansible".to_owned(),
        count => format!("{count} inventories of Ansible"),
    };
    Draft { description, tables, is_main: false }
}
