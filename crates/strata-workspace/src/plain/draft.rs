//! Writes the guessed environments as `[[settings]]` tables of a site file, for `strata init`.

use strata_diagnostics::Diagnostics;

use super::listed::{EnvironmentTable, PLACEHOLDER};
use super::{PlainSite, guess};
use crate::kinds::Draft;
use crate::layout::disk;
use crate::settings::quoted;

const HEAD: &str = "
# Plain settings. Later files win, and `{environment}` gives an environment for each file that fits.
# A table without it is one environment, and needs a `name`.";

impl PlainSite {
    /// Returns the tables for the current guess, or `None` if it finds no base.
    pub(super) fn tables_of_guess(&self) -> Result<Option<Draft>, Diagnostics> {
        let files = disk();
        let bases = self.bases(&*files)?;
        let Some(description) = self.description(&bases) else { return Ok(None) };
        let environments = guess::environments(&bases);

        let mut text = HEAD.to_owned();
        for base in &bases {
            let mut own = environments.clone();
            own.retain(|environment| environment.files.starts_with(&base.files));
            let patterns = base.files.iter().chain(&base.patterns).cloned().collect();
            let name = base.prefix_among(&bases) + PLACEHOLDER;
            // Prefer one table with patterns, which also covers future environments. But the patterns may match
            // other files too, and then each environment needs its own table.
            if let Ok(general) = EnvironmentTable::new(Some(&name), patterns)
                && general.environments(&*files, self.directory()) == own
            {
                text += &table(&general.name, &general.files);
            } else {
                for environment in &own {
                    text += &table(&environment.name, &environment.files);
                }
            }
        }
        Ok(Some(Draft { description, tables: text, is_main: false }))
    }
}

/// Formats one table. It omits the `name` if that is the default.
fn table(name: &str, files: &[String]) -> String {
    let name =
        if name == PLACEHOLDER { String::new() } else { format!("name = {}\n", quoted(name)) };
    let files: Vec<_> = files.iter().map(|file| quoted(file)).collect();
    format!("\n[[settings]]\n{name}files = [{}]\n", files.join(", "))
}
