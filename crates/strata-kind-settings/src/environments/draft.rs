//! Writes the guessed environments, or the patterns that the user gives, as `[[settings]]` tables of a site file, for `strata init`.

use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics, count, one_line};
use strata_lookup::Facts;
use strata_repository::settings::quoted;
use strata_repository::{Draft, disk};

use super::listed::{EnvironmentTable, PLACEHOLDER, WrittenTable};
use super::{Environment, NOUN, PlainSite, guess};
use crate::{Convention, EnvironmentTables};

const HEAD: &str = "
# Plain settings. Later files win, and variables such as `{environment}` give an environment for each file that fits.
# A table without any is one environment, and needs a `name`.";

/// A guess reports each change of a base, and a site file does not.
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
            if let Some(convention) = base.convention {
                text += &convention_table(&(prefix + PLACEHOLDER), convention, &base.directory);
                continue;
            }
            let mut own = guess::environments(std::slice::from_ref(base));
            for environment in &mut own {
                environment.name.insert_str(0, &prefix);
            }
            let patterns: Vec<_> = base
                .files
                .iter()
                .chain(&base.patterns)
                .chain(&base.sops_patterns)
                .cloned()
                .collect();
            let name = prefix + PLACEHOLDER;
            let written = WrittenTable {
                name: Some(name.clone()),
                files: patterns.clone(),
                ..WrittenTable::default()
            };
            // Prefer one table with patterns, which also covers future environments. But the patterns may match
            // other files too, and then each environment needs its own table.
            if let Ok(general) = EnvironmentTable::new(written)
                && have_same_files(&general.environments(&*files, self.directory())?, &own)
            {
                text += &table(&name, &patterns);
            } else {
                for environment in &own {
                    text += &table(&environment.name, &environment.files);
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
            text += &table(PLACEHOLDER, &patterns);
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
    for (pattern, matches) in table.files.iter().zip(table.matches(&*files, site.directory())) {
        let message = format!("no file fits `{}`", one_line(&pattern.text));
        if !pattern.has_wildcard() && !files.exists(&site.locate(&pattern.text)) {
            return Err(error(message, hint).into());
        }
        if matches.is_empty() {
            if hosts.is_empty() {
                return Err(error(message, hint).into());
            }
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

fn convention_table(name: &str, convention: Convention, directory: &str) -> String {
    let settings =
        format!("convention = {}\ndirectory = {}", quoted(convention.name()), quoted(directory));
    format!("\n[[settings]]\n{}{settings}\n", name_line(name))
}

/// It is empty for the default name.
fn name_line(name: &str) -> String {
    if name == PLACEHOLDER { String::new() } else { format!("name = {}\n", quoted(name)) }
}

fn table(name: &str, files: &[String]) -> String {
    let name = name_line(name);
    let files: Vec<_> = files.iter().map(|file| quoted(file)).collect();
    format!("\n[[settings]]\n{name}files = [{}]\n", files.join(", "))
}
