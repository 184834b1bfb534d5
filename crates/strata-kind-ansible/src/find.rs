//! Finds the directory in which people run Ansible.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_ansible::{Host, Layout, OF_INVENTORIES, Project, Selection};
use strata_diagnostics::Diagnostics;
use strata_files::Disk;
use strata_files::path::PathExt as _;
use strata_repository::settings::{KindSettings, SettingsReader};
use strata_repository::{Directory, FoundSite, Kind, Listing, Search, TreeOptions, Usage};
use strata_site::diff::FileClass;

use crate::ABOUT;
use crate::settings::AnsibleSettings;
use crate::site::AnsibleSite;

/// The kind of Ansible projects.
#[derive(Debug)]
pub struct AnsibleKind;

impl Kind for AnsibleKind {
    fn usage(&self) -> &'static Usage {
        &Usage {
            about: ABOUT,
            signs: "`ansible.cfg`, `group_vars` or `roles` of Ansible",
            options: &[
                "--assume-missing",
                "--data-only",
                "--environment",
                "--extra-vars",
                "--facts",
                "--play",
                "--role",
                "--vault-password-file",
            ],
            instead_of_options: "select a host with `--node`, and an inventory with `--environment`",
            tables: &["ansible"],
            site_settings: &[],
            is_guessed: true,
            has_commands: true,
        }
    }

    fn read_settings(&self, reader: &mut SettingsReader<'_>) -> Arc<dyn KindSettings> {
        Arc::new(AnsibleSettings::read(reader))
    }

    fn find(
        &self,
        search: &Search<'_>,
        tree: TreeOptions,
    ) -> Result<Option<FoundSite>, Diagnostics> {
        let (layout, guess) = if let Some(listed) = AnsibleSettings::layout_in(search.settings) {
            (listed, None)
        } else if let Some(home) = home(search) {
            (Layout::new(&home.slashed()), Some("Ansible's inventories".to_owned()))
        } else {
            return Ok(None);
        };
        let selection = Selection { play: tree.play.clone(), role: tree.role.clone() };
        Ok(Some(FoundSite { guess, ..FoundSite::new(AnsibleSite::new(layout, selection), tree) }))
    }
}

/// Returns the highest directory with a sign of Ansible, at or below the nearest place that has any.
fn home(search: &Search<'_>) -> Option<PathBuf> {
    let tops = search.directories();
    // The user may be inside `roles` or `inventories/live`. So take the nearest `ansible.cfg`, or else the highest directory with a sign.
    let around = tops.iter().find(|top| search.listing.directory(top).has("ansible.cfg"));
    let is_home = |top: &&PathBuf| has_sign(top, &search.listing.directory(top), search.listing);
    let home = match around.or_else(|| tops.iter().rfind(is_home)) {
        Some(home) => home.clone(),
        None => tops.iter().find_map(|top| highest_below(top, search.listing))?,
    };
    // Stray variables make no site, and an empty one must not fail a command for the other sites. So in doubt, require hosts or errors.
    let is_certain =
        search.earlier.is_empty() && search.listing.directory(&home).has("ansible.cfg");
    (is_certain || has_hosts_or_errors(&home)).then_some(home)
}

fn highest_below(top: &Path, listing: &Listing) -> Option<PathBuf> {
    let mut homes = Vec::new();
    for (path, directory) in listing.walk(top).directories {
        let inside = path.strip_prefix(top).unwrap_or(&path);
        if has_sign(&path, &directory, listing) && !FileClass::is_among_samples(&inside.slashed()) {
            // The variables in `inventories/live` are beside an inventory, and Ansible runs above that.
            let is_above_inventories = |name: &&std::ffi::OsStr| {
                directory.has("ansible.cfg") || !OF_INVENTORIES.iter().any(|own| name == own)
            };
            let home: PathBuf = inside.iter().take_while(is_above_inventories).collect();
            homes.push((home.iter().count(), !directory.has("ansible.cfg"), home));
        }
    }
    homes.into_iter().min().map(|(.., home)| top.join(home))
}

fn has_sign(path: &Path, directory: &Directory, listing: &Listing) -> bool {
    let has_role = || {
        let roles = path.join("roles");
        listing.directory(&roles).children.iter().any(|role| {
            let tasks = listing.directory(&roles.join(role).join("tasks"));
            tasks.has("main.yml") || tasks.has("main.yaml")
        })
    };
    let has_file = |stems: &[&str]| {
        directory.files.iter().any(|file| stems.contains(&file.split('.').next().unwrap_or(file)))
    };
    // A collection or a role has no hosts of its own, so it is not a project even if it has one of the signs.
    let is_library = directory.has("galaxy.yml") || directory.has("meta") && directory.has("tasks");
    let has_own_sign =
        ["ansible.cfg", "group_vars", "host_vars"].iter().any(|name| directory.has(name))
            || directory.has("roles") && has_role()
            || has_file(&["hosts", "inventory"])
                && ["site.yml", "site.yaml", "playbook.yml", "playbook.yaml", "playbooks"]
                    .iter()
                    .any(|name| directory.has(name));
    has_own_sign && !is_library
}

fn has_hosts_or_errors(home: &Path) -> bool {
    let project = Project::outline(
        Arc::new(Disk::unconfined()),
        Arc::default(),
        &Layout::new(&home.slashed()),
    );
    let has_plays = project.has_scope(&Selection::default());
    let is_real = |host: &Host| !host.is_implicit && (has_plays || !host.is_stand_in);
    project.hosts().iter().any(is_real) || project.errors().has_errors()
}
