//! Writes a guess as the tables of a site file.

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
    pub(super) fn tables_of_guess(&self) -> Result<Option<Draft>, Diagnostics> {
        let files = disk();
        let bases = self.bases(&*files)?;
        let Some(description) = self.description(&bases) else { return Ok(None) };
        let environments = guess::environments(&bases);

        let mut text = HEAD.to_owned();
        for base in &bases {
            let mut own = environments.clone();
            own.retain(|it| it.files.starts_with(&base.files));
            let patterns = base.files.iter().chain(&base.patterns).cloned().collect();
            let name = base.prefix_among(&bases) + PLACEHOLDER;
            // A pattern also takes the environments to come, but it may fit other files too.
            match EnvironmentTable::new(Some(&name), patterns) {
                Ok(all) if all.environments(&*files, self.directory()) == own => {
                    text += &table(&all.name, &all.files);
                }
                _ => text.extend(own.iter().map(|it| table(&it.name, &it.files))),
            }
        }
        Ok(Some(Draft { description, tables: text, is_main: false }))
    }
}

fn table(name: &str, files: &[String]) -> String {
    let name =
        if name == PLACEHOLDER { String::new() } else { format!("name = {}\n", quoted(name)) };
    let files: Vec<_> = files.iter().map(|it| quoted(it)).collect();
    format!("\n[[settings]]\n{name}files = [{}]\n", files.join(", "))
}
