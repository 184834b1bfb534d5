//! What a site file says about a project: its files, the fact for its environments, and the groups of a deployment.

mod environment;
pub(crate) mod groups;

use std::path::PathBuf;

use strata_diagnostics::Diagnostics;
use strata_files::path::{PathExt as _, join};
use strata_repository::Settings;
use strata_repository::settings::{KindSettings, SettingsChange, SettingsReader, Toml};

use crate::Project;
pub use environment::EnvironmentFact;
use groups::{GroupSettings, read_groups};

/// Its settings in the table `[site]`.
pub(crate) const SITE_SETTINGS: &[&str] = &[
    "data-hierarchy",
    "configuration",
    "document",
    "data-key",
    "environment-fact",
    "project",
    "prune",
];

/// The settings of other kinds that may stand beside those.
const SHARED_SETTINGS: [&str; 2] = ["facts", "tool"];

#[derive(Clone, Debug, Default)]
pub(crate) struct ProjectSettings {
    pub project: Option<Project>,
    environment_fact: EnvironmentFact,
    /// The name under which hosts remember its resources.
    pub name: Option<String>,
    pub prunes: bool,
    #[cfg_attr(not(unix), allow(dead_code, reason = "only Unix can deploy"))]
    pub groups: Vec<GroupSettings>,
}

impl KindSettings for ProjectSettings {
    fn site_paths(&self) -> Vec<&str> {
        match &self.project {
            Some(Project::Manifest { configuration, manifest }) => vec![configuration, manifest],
            Some(Project::Document { path, .. }) => vec![path],
            None => Vec::new(),
        }
    }

    fn change_to(&self, new: &Settings) -> SettingsChange {
        if self.project.as_ref() == Project::named_in(new) {
            SettingsChange::None
        } else {
            SettingsChange::Compared
        }
    }
}

impl ProjectSettings {
    pub(crate) fn read(reader: &mut SettingsReader<'_>) -> Self {
        let project = reader.table("site").and_then(|table| read_project(reader, table));
        let mut settings = Self { project, ..Self::default() };
        if let Some(tables) = reader.table("group") {
            settings.groups = read_groups(reader, tables);
        }
        for (key, value) in reader.site_entries() {
            let name = &*key.name;
            let is_foreign = reader.site_settings.contains(&name)
                && !SITE_SETTINGS.contains(&name)
                && !SHARED_SETTINGS.contains(&name);
            match (name, &settings.project) {
                ("environment-fact", None) => reader.error(
                    key.span,
                    "`environment-fact` needs `data-hierarchy` or `document`",
                    "set one of them, or remove it",
                ),
                ("environment-fact", Some(_)) => {
                    settings.environment_fact =
                        reader.string(value).map_or_default(EnvironmentFact::new);
                }
                ("project", _) => settings.name = reader.string(value).map(str::to_owned),
                ("prune", _) => match value.as_bool() {
                    Some(prunes) => settings.prunes = prunes,
                    None => reader.error(
                        value.span,
                        "expected true or false",
                        "write it without quotes",
                    ),
                },
                (_, Some(_)) if is_foreign => {
                    let message = format!("`{name}` is only for a Hiera tree");
                    reader.error(key.span, &message, "remove it; a site file describes one site");
                }
                _ => {}
            }
        }
        settings
    }

    /// Returns what `settings` say about projects, but with this one.
    pub(crate) fn naming(project: Project, settings: &Settings) -> Self {
        Self { project: Some(project), ..settings.of_kind::<Self>().cloned().unwrap_or_default() }
    }
}

impl Project {
    /// Returns the layered manifest or the CCM document that a site file names.
    pub fn named_in(settings: &Settings) -> Option<&Self> {
        settings.of_kind::<ProjectSettings>()?.project.as_ref()
    }
}

/// Returns the facts that the site file names, or else the directory `facts` beside the site file of a project.
///
/// Without a site file, it looks for nothing.
pub fn find_facts(settings: &Settings) -> Result<Option<PathBuf>, Diagnostics> {
    if settings.facts.is_some() || Project::named_in(settings).is_none() {
        return settings.existing_facts();
    }
    let path = settings.home().join("facts");
    Ok(path.is_dir().then_some(path))
}

fn read_project(reader: &mut SettingsReader<'_>, table: &Toml<'_>) -> Option<Project> {
    let entries = table.as_table()?;
    let entry = |name: &str| entries.iter().find(|(key, _)| key.name == name);
    for (name, needed) in [("configuration", "data-hierarchy"), ("data-key", "document")] {
        if let (Some((key, _)), None) = (entry(name), entry(needed)) {
            reader.error(key.span, &format!("`{name}` needs `{needed}`"), "set both, or neither");
        }
    }
    let directory = reader.directory.slashed();
    let mut text = |name: &str| reader.string(entry(name)?.1);
    match (text("data-hierarchy"), text("document")) {
        (Some(manifest), None) => Some(Project::Manifest {
            configuration: join(&directory, text("configuration").unwrap_or(".")),
            manifest: join(&directory, manifest),
        }),
        (None, Some(path)) => Some(Project::Document {
            path: join(&directory, path),
            data_key: text("data-key").unwrap_or("data").to_owned(),
        }),
        (Some(_), Some(_)) => {
            let message = "`document` conflicts with `data-hierarchy`";
            reader.error(
                entry("document")?.0.span,
                message,
                "keep one; a site file describes one site",
            );
            None
        }
        (None, None) => None,
    }
}
