//! Writes the `[[settings]]` tables of a new site file, for `strata init`.
//!
//! They come from the guessed environments, or from the patterns that the user gives.

use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics, count, one_line};
use strata_lookup::Facts;
use strata_repository::settings::quoted;
use strata_repository::{Draft, disk};

use super::listed::{EnvironmentTable, PLACEHOLDER, WrittenTable};
use super::{Environment, NOUN, PlainSite, guess};
use crate::EnvironmentTables;

const HEAD: &str = "
# Plain settings. Later files win, and variables such as `{environment}` give an environment for each file that fits.
# A table without any is one environment, and needs a `name`.";

/// With a guess, a diff also shows the change of a [base by itself](super::base_alone). With tables, it does not.
const BASE_ADVICE: &str = "
# If something runs on a base alone, name it in that table: `always = { environment = [\"live\"] }`.";

const STACKING_ADVICE: &str = "
# Each `values` file stands alone here. If some are layers below others, delete this file and run `strata init --stacked`.";

impl PlainSite {
    /// Returns the tables for the current guess, or `None` if it finds no base.
    pub(crate) fn tables_of_guess(&self) -> Result<Option<Draft>, Diagnostics> {
        let files = disk();
        let bases = self.bases(&*files)?;
        let Some(description) = self.description(&bases) else { return Ok(None) };

        let mut text = HEAD.to_owned() + BASE_ADVICE;
        if !self.is_stacked && bases.iter().any(|base| base.unplaced_file().is_some()) {
            text += STACKING_ADVICE;
        }
        for (base, prefix) in bases.iter().zip(guess::prefixes(&bases)) {
            let name = format!("{prefix}{PLACEHOLDER}");
            if let Some(convention) = base.convention {
                let convention = quoted(convention.name());
                let directory = quoted(&base.directory);
                text +=
                    &table(&name, &format!("convention = {convention}\ndirectory = {directory}"));
                continue;
            }
            let mut own = guess::environments(std::slice::from_ref(base));
            for environment in &mut own {
                environment.name.insert_str(0, &prefix);
            }
            let mut patterns = base.files.clone();
            patterns.extend(base.patterns.iter().chain(&base.sops_patterns).cloned());
            let written = WrittenTable {
                name: Some(name.clone()),
                files: patterns.clone(),
                ..WrittenTable::default()
            };
            // Prefer one table with patterns, which also covers future environments. But the patterns may match
            // other files too, and then each environment needs its own table.
            if let Ok(general) = EnvironmentTable::new(written)
                && have_same_files(&general.environments(self.files_in(&*files))?, &own)
            {
                text += &table_of_files(&name, &patterns);
            } else {
                for environment in &own {
                    text += &table_of_files(&environment.name, &environment.files);
                }
            }
        }
        Ok(Some(Draft { description, tables: text, is_main: false }))
    }

    /// Returns the tables that [`table_of_patterns`] has made.
    pub(crate) fn given_tables(&self) -> Result<Draft, Diagnostics> {
        let (hosts, _) = self.hosts(&*disk())?;
        let mut text = HEAD.to_owned();
        for given in &self.tables {
            let patterns: Vec<_> = given.files.iter().map(|file| file.text.clone()).collect();
            text += &table_of_files(PLACEHOLDER, &patterns);
        }
        Ok(Draft { description: count(hosts.len(), NOUN), tables: text, is_main: false })
    }
}

/// Makes a table of the arguments of `strata init`, and returns it with its environments and warnings.
///
/// A path that no environment gets is most likely a typing error, so it fails or warns.
pub fn table_of_patterns(
    directory: &Path,
    patterns: &[String],
) -> Result<(EnvironmentTables, Vec<Facts>, Diagnostics), Diagnostics> {
    let error = |message: String, hint: &str| Diagnostic::error("site-setting", message).hint(hint);
    if !patterns.iter().any(|pattern| pattern.contains('{')) {
        let hint = "put one where the names differ, as in `'values-{environment}.yaml'`";
        return Err(error("none of the paths has a variable".to_owned(), hint).into());
    }
    let written = WrittenTable { files: patterns.to_vec(), ..WrittenTable::default() };
    let table =
        EnvironmentTable::new(written).map_err(|invalid| error(invalid.message, invalid.hint))?;
    let site = PlainSite::new(directory, vec![table.clone()]);
    let files = disk();
    let (hosts, mut warnings) = site.hosts(&*files)?;

    let hint = "check the path; it starts at the working directory";
    for (pattern, matches) in table.files.iter().zip(table.matches(site.files_in(&*files))) {
        let message = format!("no file fits `{}`", one_line(&pattern.text));
        let is_missing = !pattern.has_wildcard() && !files.exists(&site.locate(&pattern.text));
        if is_missing || matches.is_empty() && hosts.is_empty() {
            return Err(error(message, hint).into());
        }
        if matches.is_empty() {
            warnings.push(Diagnostic::warning("site-setting", message).hint(hint));
        }
    }
    Ok((EnvironmentTables { tables: vec![table], is_stacked: false }, hosts, warnings))
}

fn have_same_files(listed: &[Environment], guessed: &[Environment]) -> bool {
    let is_same = |(first, second): (&Environment, &Environment)| {
        first.name == second.name && first.files == second.files
    };
    listed.len() == guessed.len() && listed.iter().zip(guessed).all(is_same)
}

/// Writes one table. It leaves out the default name.
fn table(name: &str, settings: &str) -> String {
    let name =
        if name == PLACEHOLDER { String::new() } else { format!("name = {}\n", quoted(name)) };
    format!("\n[[settings]]\n{name}{settings}\n")
}

fn table_of_files(name: &str, files: &[String]) -> String {
    let files: Vec<_> = files.iter().map(|file| quoted(file)).collect();
    table(name, &format!("files = [{}]", files.join(", ")))
}
