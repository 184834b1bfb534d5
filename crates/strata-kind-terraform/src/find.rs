//! Finds Terraform code around the user.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_fetch::Cache;
use strata_repository::settings::{KindSettings, SettingsReader};
use strata_repository::{FoundSite, Kind, Search, Settings, TreeOptions, Usage};
use strata_terraform::stacks::Listing;

use crate::ABOUT;
use crate::settings::StackSettings;
use crate::stacks::StackSite;

/// The kind of Terraform and Terragrunt repositories.
#[derive(Debug)]
pub struct TerraformKind;

impl Kind for TerraformKind {
    fn usage(&self) -> &'static Usage {
        &Usage {
            about: ABOUT,
            signs: "Terraform code",
            options: &[],
            instead_of_options: "select stacks with `--node`; `strata.toml` has their variable files",
            tables: &["stack"],
            site_settings: &["tool"],
            is_guessed: true,
            has_commands: true,
        }
    }

    fn read_settings(&self, reader: &mut SettingsReader<'_>) -> Arc<dyn KindSettings> {
        Arc::new(StackSettings::read(reader))
    }

    /// Looks for Terraform code in the start directory of the search, and then in the directories above it.
    fn find(
        &self,
        search: &Search<'_>,
        tree: TreeOptions,
    ) -> Result<Option<FoundSite>, Diagnostics> {
        let is_listed = !StackSettings::stacks_in(search.settings).is_empty();
        for (steps_up, directory) in search.directories().into_iter().enumerate() {
            let is_start = steps_up == 0;
            // A directory above counts if it is a module, because the user may be among its variable files.
            // Other code above counts only beside another site.
            let is_beside_other_site = !search.earlier.is_empty();
            let is_candidate = is_start
                || is_beside_other_site
                || has_code(&search.listing.directory(&directory).files);
            if !is_candidate {
                continue;
            }
            let walk = search.listing.walk(&directory);
            if is_listed || walk.directories.iter().any(|(_, names)| has_code(&names.files)) {
                let settings = if is_start {
                    search.settings.clone()
                } else {
                    Settings::without_file(search.kinds, &directory)
                };
                let site =
                    StackSite::new(settings, &walk.inner_sites, tree.cache.clone().map(Cache::new));
                let guess = if is_listed { None } else { Some("Terraform stacks".to_owned()) };
                return Ok(Some(FoundSite { guess, ..FoundSite::new(site, tree) }));
            }
        }
        Ok(None)
    }
}

fn has_code(file_names: &[String]) -> bool {
    file_names.iter().any(|name| Listing::is_code(name))
}
