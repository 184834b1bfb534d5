//! Knows the files that Atmos and Terramate pass to Terraform. Strata does not read them.

use std::sync::Arc;

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::SourceFile;
use strata_files::Files;
use strata_files::path::clean;
use strata_terraform::stacks::{Listing, Repository};

const ATMOS: [&str; 4] = ["atmos.yaml", "atmos.yml", ".atmos.yaml", ".atmos.yml"];
const OF_TERRAMATE: [&str; 4] = [".tm", ".tm.hcl", ".tmgen", ".tm.yml"];
const OF_ATMOS: [&str; 4] = [".yaml", ".yml", ".yaml.tmpl", ".yml.tmpl"];

pub(super) struct Wrappers {
    /// For each `atmos.yaml`, the last name of the directory with its stacks.
    ///
    /// That file is often installed elsewhere, so its own place does not say where the directory is.
    atmos_stacks: Vec<String>,
}

impl Wrappers {
    pub(super) fn of(
        listings: &[Listing; 2],
        files: &[Arc<dyn Files>; 2],
        repository: &Repository,
    ) -> Self {
        let mut atmos_stacks = Vec::new();
        for (listing, files) in listings.iter().zip(files) {
            for config in listing.other_files().iter().filter(|it| ATMOS.contains(&name_of(it))) {
                let path = stacks_path(&**files, &repository.locate(config));
                atmos_stacks.push(name_of(&clean(path.as_deref().unwrap_or("stacks"))).to_owned());
            }
        }
        Self { atmos_stacks }
    }

    /// Whether one of them passes a file to Terraform, given its path from the top.
    pub(super) fn passes(&self, path: &str) -> bool {
        let is_below = |stacks: &String| {
            stacks == "." || path.split('/').any(|name| name == stacks || name == "atmos.d")
        };
        let is_of_atmos = ATMOS.contains(&name_of(path))
            || OF_ATMOS.iter().any(|end| path.ends_with(end))
                && self.atmos_stacks.iter().any(is_below);
        is_of_atmos || OF_TERRAMATE.iter().any(|end| path.ends_with(end))
    }
}

/// Reads `stacks.base_path`.
fn stacks_path(files: &dyn Files, config: &str) -> Option<String> {
    let bytes = files.read(config, 1 << 20).ok()??.into_vec();
    let file = SourceFile::new(config, strata_codec::decode(config, bytes).ok()?);
    let root = yaml::read(&file, Flavor::Core, &Limits::default()).ok()?.value;
    let stacks = root.as_map()?.get("stacks".into())?;
    Some(stacks.as_map()?.get("base_path".into())?.as_str()?.to_owned())
}

fn name_of(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
