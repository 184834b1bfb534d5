//! Writes the first site file.

use std::fs;
use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;
use strata_files::path::{PathExt as _, clean};
use strata_hiera::Dialect;
use strata_site::diff::is_document;
use strata_site::layered::Project;

use super::Settings;
use crate::dialect::GuessedDialect;
use crate::kinds::{Draft, GUESSED_KINDS};
use crate::search::{Extent, Found, code, nothing_to_describe, projects};
use crate::{Options, Workspace};

/// The paths and texts of the settings that an empty directory gets.
const START: [(&str, &str); 3] = [
    (
        "config/default.yaml",
        "# Every environment starts from these values.\ndb:\n  host: localhost\n  port: 5432\nworkers: 2\n",
    ),
    ("config/staging.yaml", "db:\n  host: db.staging.internal\n"),
    ("config/live.yaml", "db:\n  host: db.internal\nworkers: 8\n"),
];

const HEAD: &str = "\
# Strata reads this file when it runs in this directory or below it.
# Paths are relative to this file. Options on the command line win.

[site]
";

impl Settings {
    /// Looks for a site and for facts in a directory, and returns the text of a site file for them.
    pub fn draft(directory: &Path) -> Result<String, Diagnostics> {
        Self::draft_with(directory, Options::default())
    }

    /// Like [`Self::draft`]. With the cache of the `options`, fetched hosts and modules decide the dialect too.
    pub fn draft_with(directory: &Path, mut options: Options) -> Result<String, Diagnostics> {
        let Sites { main, guessed } = find(directory)?;
        let start = match main {
            Some(Main::Tree(found)) => {
                directory.clone_into(&mut options.tree.directory);
                found.add_to(&mut options.tree);
                options.tree.search = Some(Ok((*found).clone()));
                let facts = facts_in(directory).map(|it| directory.join(it));
                let settings = Self { directory: directory.to_owned(), facts, ..Self::default() };
                let site = Workspace::with_options(settings, options.clone(), options);
                found.site_file(directory, site.options.tree.guessed_dialect.as_ref())
            }
            Some(Main::Project(project)) => site_file(&project, directory),
            None => format!("{}{}", HEAD.trim_end_matches("[site]\n"), common_settings("legacy_*")),
        };
        Ok(guessed.iter().fold(start, |text, it| text + &it.tables))
    }

    /// Returns the paths and texts of a first site, if a directory has only hidden files and documents such as a README.
    pub fn first_files(directory: &Path) -> Vec<(PathBuf, &'static str)> {
        let is_incidental = |entry: fs::DirEntry| {
            entry.file_name().as_encoded_bytes().starts_with(b".") || is_document(&entry.path())
        };
        let entries = fs::read_dir(directory.join("."));
        if !entries.is_ok_and(|mut all| all.all(|it| it.is_ok_and(is_incidental))) {
            return Vec::new();
        }
        START.iter().map(|(path, text)| (directory.join(path), *text)).collect()
    }

    /// Says in a few words which site a [draft](Self::draft) names.
    pub fn describe_draft(directory: &Path) -> Result<String, Diagnostics> {
        let Sites { main, guessed } = find(directory)?;
        let mut parts = Vec::from_iter(main.map(|main| match main {
            Main::Tree(found) => found.description(),
            Main::Project(Project::Manifest { configuration, manifest }) => {
                format!("the layers of `{manifest}`, for the configuration in `{configuration}`")
            }
            Main::Project(project) => format!("the CCM document `{}`", project.file()),
        }));
        let advice = if guessed.is_empty() { "" } else { "; correct them in the file" };
        parts.extend(guessed.into_iter().map(|it| it.description));
        Ok(parts.join(", and ") + advice)
    }
}

struct Sites {
    main: Option<Main>,
    guessed: Vec<Draft>,
}

enum Main {
    Tree(Box<Found>),
    Project(Project),
}

/// A Hiera tree comes first, because its data may look like anything.
fn find(directory: &Path) -> Result<Sites, Diagnostics> {
    let mut main = match Found::search(directory, Extent::Below) {
        Ok(Some(found)) => Some(Main::Tree(Box::new(found))),
        Ok(None) => match code::in_directory(directory) {
            Some(found) => Some(Main::Tree(Box::new(found))),
            None => projects::below(directory)?.map(Main::Project),
        },
        Err(errors) => Some(projects::below(directory)?.map(Main::Project).ok_or(errors)?),
    };
    let mut settings = Settings { directory: directory.to_owned(), ..Settings::default() };
    if let Some(Main::Project(project)) = &main {
        // No search finds a project, and the guesses must know which files it reads.
        settings.project = Some(projects::seen_from_above(project, directory));
    }
    let mut guessed = Vec::new();
    for kind in GUESSED_KINDS {
        guessed.extend(kind.draft(&settings, main.is_some())?);
    }
    if main.is_none() && guessed.is_empty() {
        let found = code::below(directory).ok_or_else(|| nothing_to_describe(directory))?;
        main = Some(Main::Tree(Box::new(found)));
    }
    Ok(Sites { main, guessed })
}

/// The paths of the project are relative to `directory`.
fn site_file(project: &Project, directory: &Path) -> String {
    let site = match project {
        Project::Manifest { configuration, manifest } => format!(
            "# The manifest that lists the layers.\ndata-hierarchy = {}\n\n\
             # The directory of the root module.\nconfiguration = {}",
            quoted(manifest),
            quoted(configuration)
        ),
        _ => format!("# The CCM document.\ndocument = {}", quoted(project.file())),
    };
    format!("{HEAD}{site}\n\n{}\n{}", facts(directory), common_settings("legacy_*"))
}

fn facts_in(directory: &Path) -> Option<&'static str> {
    let names = ["facts", "facts.json", "facts.yaml", "facts.yml"];
    names.into_iter().find(|it| directory.join(it).exists())
}

fn facts(directory: &Path) -> String {
    let line = setting("facts", facts_in(directory), "facts");
    format!(
        "# A facts file, or a directory with one file per host. Choose a host with --node.\n{line}\n"
    )
}

fn common_settings(example_key: &str) -> String {
    format!(
        r#"# Rules that `strata lint` skips.
# [lint]
# ignore = ["redundant"]

# Keys that a rule leaves alone, for example because something outside the site reads them.
# [lint.allow]
# unused-key = ["{example_key}"]

# `strata diff --format markdown` hides the values under names such as `password`.
# [secrets]
# names = ["*_dsn"]        # hide these too
# plain = ["csrf_token"]   # show these
"#
    )
}

impl Found {
    fn site_file(&self, directory: &Path, guess: Option<&GuessedDialect>) -> String {
        let relative = |path: &Path| clean(&path.strip_prefix(directory).unwrap_or(path).slashed());
        let path = |name, path: &Option<PathBuf>, example| {
            setting(name, path.as_deref().map(relative).as_deref(), example)
        };
        let config = path("config", &self.config.clone().filter(|it| it.is_file()), "hiera.yaml");
        let environmentpath = path("environmentpath", &self.environmentpath, "environments");
        let environment = setting("environment", self.environment.as_deref(), "production");
        let global = path("global-config", &self.global_config, "puppet/hiera.yaml");
        let datadir = path("datadir", &self.datadir, "hieradata");
        let modules: Vec<_> =
            self.modulepath.iter().map(|it| quoted(&relative(Path::new(it)))).collect();
        let modulepath = if modules.is_empty() {
            r#"# modulepath = ["site", "modules"]"#.to_owned()
        } else {
            format!("modulepath = [{}]", modules.join(", "))
        };
        let manifest = path("manifest", &self.main_manifest(), "site.pp");
        let dialect = match guess {
            Some(GuessedDialect { dialect, cause }) => {
                let name = if *dialect == Dialect::Puppet8 { "puppet" } else { "puppet7" };
                format!("# This one was chosen because {cause}.\ndialect = \"{name}\"")
            }
            None => setting("dialect", None, "puppet"),
        };
        let facts = facts(directory);
        let common = common_settings("icinga::*");
        format!(
            r#"{HEAD}# The tree: one hiera.yaml, or a directory of environments.
{config}
{environmentpath}
{environment}

# The global layer, which wins over the environment.
{global}

# Where the data is, if `datadir` in hiera.yaml names its place on a server.
{datadir}

# Where modules are. The default comes from environment.conf, or is "modules".
{modulepath}

# The main manifest. The default comes from environment.conf, or is "manifests".
{manifest}

{facts}
# The rules to follow: "puppet" for Puppet 8 and OpenVox, "puppet7", or "hiera".
{dialect}

{common}"#
        )
    }
}

/// Returns the line that sets a value, or a commented example.
fn setting(name: &str, value: Option<&str>, example: &str) -> String {
    match value {
        Some(value) => format!("{name} = {}", quoted(value)),
        None => format!("# {name} = \"{example}\""),
    }
}

pub(crate) fn quoted(value: &str) -> String {
    format!("\"{}\"", value.replace('\\', r"\\").replace('"', "\\\""))
}
