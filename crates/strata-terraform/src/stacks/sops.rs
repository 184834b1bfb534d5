//! Finds what `sops` gives to stacks, without loading their modules. The rule for those secrets is in `strata-site`.

use std::collections::BTreeSet;

use strata_files::Entries;
use strata_files::path::{self, below};
use strata_value::{Step, Value};

use super::tfvars::is_automatic;
use super::{Checkout, Listing, RepositoryHost, StackDefinition};
use crate::encrypted::is_sops_function;
use crate::terragrunt::{EnvFallback, UNIT_FILE};
use crate::{Mention, replace_unknown};

/// The places where `sops` may set variables. It has the text of variable files, so it has no `Debug`.
#[derive(Default)]
pub struct SopsInputs {
    /// The name and the text of each file whose root keys are variables. Not all of them are encrypted.
    pub files: Vec<(String, String)>,
    /// The paths into the inputs of units whose values come from `sops_decrypt_file`.
    pub paths: Vec<Vec<Step>>,
}

impl Checkout {
    /// Lists where `sops` may set the variables of some stacks. It evaluates those that are units.
    pub fn sops_inputs(&self, stacks: &[StackDefinition]) -> SopsInputs {
        let mut inputs = SopsInputs::default();
        let mut files = BTreeSet::new();
        for stack in stacks {
            files.extend(stack.var_files.iter().cloned());
            let directory = self.repository.locate(&stack.directory);
            for name in self.files.list(&directory, Entries::Files).ok().flatten().iter().flatten()
            {
                if name.ends_with(".tfvars.json") && is_automatic(name) {
                    files.insert(path::join(&stack.directory, name));
                }
            }
            if self.is_unit(stack) {
                self.add_sops_inputs_of_unit(stack, &mut files, &mut inputs.paths);
            }
        }
        for file in files {
            // `sops` encrypts any other format as a whole, with its keys.
            if [".json", ".yaml", ".yml"].iter().any(|extension| file.ends_with(extension))
                && let Some(text) = self.text_of(&file)
            {
                inputs.files.push((file, text));
            }
        }
        inputs
    }

    /// Whether a file of Terragrunt or a variable file has the word `sops`. That is much quicker than evaluating all units.
    pub fn mentions_sops(&self) -> bool {
        let Ok(listing) = Listing::read(&*self.files, &self.repository) else { return true };
        let mut files = listing.variable_files;
        files.extend(listing.terragrunt_units.iter().map(|unit| path::join(unit, UNIT_FILE)));
        files.extend(
            listing.other_files.into_iter().filter(|file| file.rsplit('.').next() == Some("hcl")),
        );
        files.iter().any(|file| self.text_of(file).is_some_and(|text| text.contains("sops")))
    }

    /// The paths in `files` start at the top of the repository.
    fn add_sops_inputs_of_unit(
        &self,
        stack: &StackDefinition,
        files: &mut BTreeSet<String>,
        paths: &mut Vec<Vec<Step>>,
    ) {
        let unit = self.unit(stack, EnvFallback::Default);
        let Some((known, has_unknown_rest)) = unit.inputs() else { return };
        replace_unknown(&Value::object(known.clone()), &mut |path, unknown| {
            // The file itself says which names it overrides.
            let is_plain = matches!(path, [Step::Key(name)] if unit.is_overridable(*name));
            if !is_plain && unit.causes_of(unknown).iter().any(is_sops_function) {
                paths.push(path.to_vec());
            }
            unknown.clone()
        });

        // `extra_arguments` may name variable files.
        let mut absolute: Vec<_> = unit.variable_files();
        // After `inputs = merge(yamldecode(sops_decrypt_file(…)), …)`, only the file has the names of the inputs.
        if has_unknown_rest {
            let unseen = unit.footprint.unseen.iter();
            absolute.extend(unseen.filter_map(Mention::exact_path).map(str::to_owned));
        }
        let top = RepositoryHost::new(self.files.clone(), &self.repository).top;
        for file in &absolute {
            files.extend(below(&top, file).map(str::to_owned));
        }
    }

    fn text_of(&self, file: &str) -> Option<String> {
        let contents = self.files.read(&self.repository.locate(file), u64::MAX).ok()??;
        String::from_utf8(contents.into_vec()).ok()
    }
}
