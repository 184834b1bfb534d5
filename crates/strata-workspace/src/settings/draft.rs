//! Writes the first site file.

use std::fs;
use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;
use strata_hiera::Facts;
use strata_site::diff::is_document;

use super::Settings;
use crate::kinds::{Draft, Listing};
use crate::plain::{EnvironmentTable, table_of_patterns};
use crate::{Options, Sites, Workspace, hiera, project};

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

/// A site file for some patterns of plain settings, and what they find.
pub struct PatternDraft {
    /// The text of the site file.
    pub text: String,
    /// Says in a few words which sites it names.
    pub description: String,
    /// The environments that the patterns give.
    pub environments: Vec<Facts>,
    /// The warnings about the patterns.
    pub warnings: Diagnostics,
}

impl Settings {
    /// Looks for a site and for facts in a directory, and returns the text of a site file for them.
    pub fn draft(directory: &Path) -> Result<String, Diagnostics> {
        Self::draft_with(directory, Options::default())
    }

    /// Like [`Self::draft`]. With the cache of the `options`, fetched hosts and modules decide the dialect too.
    #[expect(clippy::needless_pass_by_value, reason = "released")]
    pub fn draft_with(directory: &Path, options: Options) -> Result<String, Diagnostics> {
        Ok(text_of(&drafts(directory, &options, Vec::new())?))
    }

    /// Like [`Self::draft_with`], but these patterns are the `files` of the plain settings.
    pub fn draft_for_patterns(
        directory: &Path,
        options: &Options,
        patterns: &[String],
    ) -> Result<PatternDraft, Diagnostics> {
        let (table, environments, warnings) = table_of_patterns(directory, patterns)?;
        let drafts = drafts(directory, options, vec![table])?;
        let text = text_of(&drafts);
        Ok(PatternDraft { text, description: description_of(&drafts), environments, warnings })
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
        let drafts = drafts(directory, &Options::default(), Vec::new())?;
        let advice =
            if drafts.iter().all(|it| it.is_main) { "" } else { "; correct them in the file" };
        Ok(description_of(&drafts) + advice)
    }
}

fn text_of(drafts: &[Draft]) -> String {
    let mut text = HEAD.to_owned();
    if !drafts[0].is_main {
        text += &common_settings("legacy_*");
    }
    for draft in drafts {
        text += &draft.tables;
    }
    text
}

fn description_of(drafts: &[Draft]) -> String {
    let parts: Vec<_> = drafts.iter().map(|draft| draft.description.as_str()).collect();
    parts.join(", and ")
}

/// Describes the sites of a directory. There is at least one.
///
/// Without `environments`, it guesses the plain settings.
fn drafts(
    directory: &Path,
    options: &Options,
    environments: Vec<EnvironmentTable>,
) -> Result<Vec<Draft>, Diagnostics> {
    let listing = Listing::default();
    let facts = facts_in(directory).map(|it| directory.join(it));
    let mut settings = Settings { environments, facts, ..Settings::without_file(directory) };
    let mut sites = Sites::below(&settings, options, &listing);
    // A Hiera tree comes first, because its data may look like anything. No search finds a project.
    if !sites.first().is_some_and(|it| it.about().has_facts && it.home().is_ok()) {
        settings.project = project::search::below(directory)?
            .map(|it| project::search::seen_from_above(&it, directory));
        if settings.project.is_some() {
            sites = Sites::below(&settings, options, &listing);
            // A site file has room for one site with facts.
            sites.dedup_by(|later, first| later.about().has_facts && first.about().has_facts);
        }
    }
    let mut drafts = Vec::new();
    for site in &sites {
        drafts.extend(site.kind().draft(site)?);
    }
    if drafts.is_empty() {
        let last = Workspace::with_settings(settings, options.clone())?;
        let is_below = last.has_site()
            && last.label().is_none()
            && crate::real(last.home()?).starts_with(crate::real(directory));
        drafts.extend(if is_below { last.kind().draft(&last)? } else { None });
    }
    if drafts.is_empty() { Err(hiera::nothing_to_describe(directory)) } else { Ok(drafts) }
}

/// Returns the table `[site]` with some settings and the facts, and the examples that follow it.
pub(crate) fn site_table(settings: &str, directory: &Path, example_key: &str) -> String {
    let facts = setting("facts", facts_in(directory), "facts");
    let comment =
        "# A facts file, or a directory with one file per host. Choose a host with --node.";
    format!("[site]\n{settings}\n\n{comment}\n{facts}\n\n{}", common_settings(example_key))
}

fn facts_in(directory: &Path) -> Option<&'static str> {
    let names = ["facts", "facts.json", "facts.yaml", "facts.yml"];
    names.into_iter().find(|it| directory.join(it).exists())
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

/// Returns the line that sets a value, or a commented example.
pub(crate) fn setting(name: &str, value: Option<&str>, example: &str) -> String {
    match value {
        Some(value) => format!("{name} = {}", quoted(value)),
        None => format!("# {name} = \"{example}\""),
    }
}

pub(crate) fn quoted(value: &str) -> String {
    format!("\"{}\"", value.replace('\\', r"\\").replace('"', "\\\""))
}
