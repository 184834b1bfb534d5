//! Recognizes the files that the wrappers Atmos and Terramate pass to Terraform.
//!
//! Strata does not evaluate these files, so a diff must report a change in one as not compared.

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::SourceFile;
use strata_files::path::clean;
use strata_files::{DiffSide, Files};

use super::paths::{has_suffix, last_name};
use super::revisions::DiffContext;

const ATMOS_CONFIGS: [&str; 4] = ["atmos.yaml", "atmos.yml", ".atmos.yaml", ".atmos.yml"];
const ATMOS_STACK_SUFFIXES: [&str; 4] = [".yaml", ".yml", ".yaml.tmpl", ".yml.tmpl"];
const TERRAMATE_SUFFIXES: [&str; 4] = [".tm", ".tm.hcl", ".tmgen", ".tm.yml"];

/// The files of wrappers in two revisions of a repository.
pub(super) struct WrapperFiles {
    /// For each `atmos.yaml`, the last name of the directory with its stacks.
    ///
    /// That file is often installed elsewhere, so its own place does not say where the directory is.
    atmos_directories: Vec<String>,
}

impl WrapperFiles {
    pub(super) fn of(context: &DiffContext<'_>) -> Self {
        let files = context.revisions.files();
        let mut atmos_directories = Vec::new();
        for side in DiffSide::BOTH {
            for file in context.listings[side].other_files() {
                if is_atmos_config(file) {
                    let configured =
                        stacks_path(&*files[side], &context.site.repository.locate(file));
                    let directory = clean(configured.as_deref().unwrap_or("stacks"));
                    atmos_directories.push(last_name(&directory).to_owned());
                }
            }
        }
        Self { atmos_directories }
    }

    /// Whether a wrapper passes a file to Terraform, given its path from the top of the repository.
    pub(super) fn contains(&self, path: &str) -> bool {
        is_atmos_config(path) || self.is_atmos_stack(path) || has_suffix(path, &TERRAMATE_SUFFIXES)
    }

    fn is_atmos_stack(&self, path: &str) -> bool {
        let has_name = |wanted: &str| path.split('/').any(|name| name == wanted);
        let is_in =
            |directory: &String| directory == "." || has_name(directory) || has_name("atmos.d");
        has_suffix(path, &ATMOS_STACK_SUFFIXES) && self.atmos_directories.iter().any(is_in)
    }
}

fn is_atmos_config(path: &str) -> bool {
    ATMOS_CONFIGS.contains(&last_name(path))
}

/// Reads `stacks.base_path` from an `atmos.yaml`.
fn stacks_path(files: &dyn Files, config: &str) -> Option<String> {
    let bytes = files.read(config, 1 << 20).ok()??.into_vec();
    let file = SourceFile::new(config, strata_codec::decode(config, bytes).ok()?);
    let root = yaml::read(&file, Flavor::Core, &Limits::default()).ok()?.value;
    let stacks = root.as_map()?.get("stacks".into())?;
    Some(stacks.as_map()?.get("base_path".into())?.as_str()?.to_owned())
}
