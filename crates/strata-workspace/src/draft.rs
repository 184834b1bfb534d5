//! Writes the first site file.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile};
use strata_repository::settings::{KindSettings, common_settings, facts_in, quoted};
use strata_repository::{Draft, Options, Settings, no_site, real};
use strata_site::diff::is_document;

use crate::find::sites_for_site_file;
use crate::{KINDS, Sites, Workspace};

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

";

/// A site file for the sites of a directory.
pub struct SiteFile {
    /// Its text.
    pub text: String,
    /// Says in a few words which sites it names.
    pub description: String,
    /// Whether it lists hosts, which a guess may have got wrong.
    pub lists_hosts: bool,
    /// The data that no site would read. The paths start at the directory, and that of a directory ends with `/`.
    pub unread: BTreeSet<String>,
}

impl SiteFile {
    /// Looks for sites and for facts in a directory. `given` takes the place of one kind's guess.
    pub fn draft(
        directory: &Path,
        options: &Options,
        given: Option<Arc<dyn KindSettings>>,
    ) -> Result<Self, Diagnostics> {
        let drafts = drafts(directory, options, given)?;
        let mut tables = String::new();
        if !drafts[0].is_main {
            tables += &common_settings("legacy_*");
        }
        for draft in &drafts {
            tables += &draft.tables;
        }
        let unread = unread_data(directory, &tables, options);
        let descriptions: Vec<_> = drafts.iter().map(|draft| draft.description.as_str()).collect();
        Ok(Self {
            // A dotted key must come before the first table.
            text: [HEAD, &suggest_ignoring(&unread), &tables].concat(),
            description: descriptions.join(", and "),
            lists_hosts: drafts.iter().any(|draft| !draft.is_main),
            unread,
        })
    }
}

/// Returns the paths and texts of a first site, if a directory has only hidden files and documents such as a README.
pub fn first_files(directory: &Path) -> Vec<(PathBuf, &'static str)> {
    let is_incidental = |entry: fs::DirEntry| {
        entry.file_name().as_encoded_bytes().starts_with(b".") || is_document(&entry.path())
    };
    let entries = fs::read_dir(directory.join("."));
    if !entries.is_ok_and(|mut all| all.all(|entry| entry.is_ok_and(is_incidental))) {
        return Vec::new();
    }
    START.iter().map(|(path, text)| (directory.join(path), *text)).collect()
}

/// Describes the sites of a directory. There is at least one.
fn drafts(
    directory: &Path,
    options: &Options,
    given: Option<Arc<dyn KindSettings>>,
) -> Result<Vec<Draft>, Diagnostics> {
    let mut settings = Settings::without_file(KINDS, directory);
    settings.facts = facts_in(directory).map(|name| directory.join(name));
    if let Some(given) = given {
        settings = settings.with(given);
    }
    let sites = sites_for_site_file(&mut settings, options)?;
    let mut drafts = Vec::new();
    for site in &sites {
        drafts.extend(site.kind().draft(site)?);
    }
    if drafts.is_empty() {
        let last = Workspace::find(&settings, options)?;
        if last.has_site()
            && last.label.is_none()
            && real(last.home()?).starts_with(real(directory))
        {
            drafts.extend(last.kind().draft(&last)?);
        }
    }
    if !drafts.is_empty() {
        return Ok(drafts);
    }
    let of_kind = KINDS.iter().find_map(|kind| kind.hint_for_init(directory));
    let usual =
        "name the files of your settings, as in `strata init base.yaml '{environment}.yaml'`";
    Err(no_site(KINDS).hint(of_kind.as_deref().unwrap_or(usual)).into())
}

/// Lists the data in a directory that no site would read, if it had a site file with this text.
fn unread_data(directory: &Path, text: &str, options: &Options) -> BTreeSet<String> {
    let file = SourceFile::new(Settings::FILE_NAME, text);
    // A broken site gets its site file too. Its errors are left to the commands that use it.
    let sites = Settings::of_file(KINDS, &file, directory, directory)
        .and_then(|settings| Sites::find(&settings, options));
    sites.map_or_default(|sites| sites.unread_data(directory))
}

/// Returns a comment that would ignore some unread data.
fn suggest_ignoring(unread: &BTreeSet<String>) -> String {
    if unread.is_empty() {
        return String::new();
    }
    let globs: Vec<_> = unread.iter().map(|path| quoted(&globset::escape(path))).collect();
    format!(
        "# No site reads this data, so `strata diff` fails if it changes. Ignore what no host gets.\n\
         # diff.ignore = [{}]\n\n",
        globs.join(", ")
    )
}
