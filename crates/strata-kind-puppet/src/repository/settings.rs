//! What a site file says about a Hiera tree.

use std::path::PathBuf;

use strata_diagnostics::Diagnostics;
use strata_files::path::{PathExt as _, split_list};
use strata_hiera::Dialect;
use strata_repository::settings::{KindSettings, SettingsChange, SettingsReader, Toml, suggestion};
use strata_repository::{Settings, TreeOptions};

use super::TreeSetup;
use crate::samples::System;

/// Its settings in the table `[site]`, each named for its option.
pub(super) const SITE_SETTINGS: &[&str] = &[
    "config",
    "global-config",
    "environmentpath",
    "environment",
    "datadir",
    "manifest",
    "modulepath",
    "basemodulepath",
    "facts",
    "classified",
    "dialect",
    "assume-missing",
    "systems",
];

const DIALECTS: [(&str, Dialect); 3] =
    [("hiera", Dialect::Hiera), ("puppet", Dialect::Puppet8), ("puppet7", Dialect::Puppet7)];

#[derive(Clone, Debug, Default)]
pub(super) struct HieraSettings {
    layout: LayoutSettings,
    assume_missing: Vec<String>,
    systems: Vec<System>,
    /// `filter` under `[puppetdb]`.
    pub host_filter: Option<String>,
    /// `facts` under `[puppetdb]`.
    pub more_facts: Vec<String>,
}

/// The settings that say which tree the hosts read, and how.
#[derive(Clone, Debug, Default, PartialEq)]
struct LayoutSettings {
    config: Option<PathBuf>,
    global_config: Option<PathBuf>,
    environmentpath: Option<PathBuf>,
    environment: Option<String>,
    datadir: Option<PathBuf>,
    manifest: Option<PathBuf>,
    modulepath: Option<String>,
    basemodulepath: Option<String>,
    dialect: Option<Dialect>,
}

impl KindSettings for HieraSettings {
    fn change_to(&self, new: &Settings) -> SettingsChange {
        if self.layout == Self::of(new).layout {
            SettingsChange::None
        } else {
            SettingsChange::Layout
        }
    }
}

impl HieraSettings {
    pub(super) fn of(settings: &Settings) -> Self {
        settings.of_kind().cloned().unwrap_or_default()
    }

    pub(super) fn read(reader: &mut SettingsReader<'_>) -> Self {
        let mut settings = Self::default();
        let layout = &mut settings.layout;
        let has_config = reader.table("site").is_some_and(|table| table.has_key("config"));
        for (key, value) in reader.site_entries() {
            match &*key.name {
                "config" => layout.config = reader.path(value),
                "global-config" => layout.global_config = reader.path(value),
                "environmentpath" if has_config => reader.error(
                    key.span,
                    "`environmentpath` conflicts with `config`",
                    "keep `config` for one tree, or `environmentpath` for several environments",
                ),
                "environmentpath" => layout.environmentpath = reader.path(value),
                "environment" => layout.environment = reader.string(value).map(str::to_owned),
                "datadir" => layout.datadir = reader.path(value),
                "manifest" => layout.manifest = reader.path(value),
                "modulepath" => layout.modulepath = Some(search_path(reader, value)),
                "basemodulepath" => layout.basemodulepath = Some(search_path(reader, value)),
                "dialect" => layout.dialect = dialect(reader, value),
                "assume-missing" => settings.assume_missing = reader.owned_strings(value),
                "systems" => settings.systems = systems(reader, value),
                _ => {}
            }
        }
        if let Some(table) = reader.table("puppetdb") {
            settings.read_puppetdb(reader, table);
        }
        settings
    }

    fn read_puppetdb(&mut self, reader: &mut SettingsReader<'_>, table: &Toml<'_>) {
        reader.fields(table, |fields| {
            self.host_filter = fields.string("filter");
            self.more_facts = fields.strings("facts");
            fields.refuse(
                &["url", "urls", "server_urls", "cert", "key", "cacert", "token"],
                "a checkout cannot choose the server or the credentials",
                "use an option of `strata fetch`, or a `STRATA_PUPPETDB_…` variable",
            );
        });
    }
}

impl TreeSetup {
    /// Takes the options that the command line leaves unset from the site file.
    pub(super) fn of(mut tree: TreeOptions, site: &Settings) -> Result<Self, Diagnostics> {
        let HieraSettings { mut layout, assume_missing, systems, .. } = HieraSettings::of(site);
        if layout.config.is_none() && layout.environmentpath.is_none() && !site.names_site() {
            let beside = site.file().map(|file| file.with_file_name("hiera.yaml"));
            layout.config = beside.filter(|config| config.is_file());
        }
        if tree.config.is_none() && tree.environmentpath.is_none() && tree.codedir.is_none() {
            tree.datadir = tree.datadir.or(layout.datadir);
            tree.config = site.existing("config", layout.config.as_deref())?;
            tree.environmentpath =
                site.existing("environmentpath", layout.environmentpath.as_deref())?;
        }
        if tree.global_config.is_none() && tree.confdir.is_none() {
            tree.global_config = site.existing("global-config", layout.global_config.as_deref())?;
        }
        tree.environment = tree.environment.or(layout.environment);
        tree.modulepath = tree.modulepath.or(layout.modulepath);
        tree.basemodulepath = tree.basemodulepath.or(layout.basemodulepath);
        tree.dialect = tree.dialect.or(layout.dialect);
        if tree.manifest.is_none() {
            tree.manifest = site.existing("manifest", layout.manifest.as_deref())?;
        }
        Ok(Self {
            options: tree,
            assume_missing_of_site: assume_missing,
            systems,
            directory: site.directory.clone(),
            ..Self::default()
        })
    }
}

fn systems(reader: &mut SettingsReader<'_>, value: &Toml<'_>) -> Vec<System> {
    let mut systems = Vec::new();
    for (text, span) in reader.strings(value) {
        match System::parse(text) {
            Some(system) => systems.push(system),
            None => reader.error(
                span,
                "there are no typical facts for this system",
                "write a name such as `Debian 13`, `Rocky 9`, `macOS 15` or `Windows 2022`",
            ),
        }
    }
    systems
}

fn dialect(reader: &mut SettingsReader<'_>, value: &Toml<'_>) -> Option<Dialect> {
    let name = reader.string(value)?;
    let dialect =
        DIALECTS.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|named| named.1);
    if dialect.is_none() {
        let hint = suggestion(name, &DIALECTS.map(|(name, _)| name));
        reader.error(value.span, "unknown dialect", &hint);
    }
    dialect
}

/// Reads a list of directories, or a string that separates them with `:` as Puppet does.
fn search_path(reader: &mut SettingsReader<'_>, value: &Toml<'_>) -> String {
    let parts =
        value.as_str().map_or_else(|| reader.strings(value), |path| vec![(path, value.span)]);
    if parts.iter().any(|(part, _)| part.contains('$')) {
        let hint = "list the directories, or set `modulepath` in environment.conf instead";
        reader.error(value.span, "`$` settings are not expanded in the site file", hint);
    }
    let parts = parts.iter().flat_map(|(part, _)| split_list(part));
    let parts = parts.map(|part| reader.directory.join(part).slashed().into_owned());
    parts.collect::<Vec<_>>().join(":")
}
