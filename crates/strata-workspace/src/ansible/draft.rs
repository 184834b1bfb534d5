//! Writes a guess as the table `[ansible]` of a site file.

use std::fmt::Write as _;
use std::path::Path;

use strata_ansible::Layout;
use strata_files::path::{self, PathExt as _, from_directory};

use crate::kinds::Draft;
use crate::settings::quoted;

/// `home` is the directory of the site file.
pub(super) fn of(layout: &Layout, home: &Path) -> Draft {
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
