//! Finds what a file names although it does not parse. Its stack may read all of that, and nothing else.

use strata_files::path;

use super::outlook::Exits;
use super::{Reach, Survey};
use crate::early;

/// Lists the strings that may be the `source` of a local module.
pub(super) fn local_sources(text: &str) -> Vec<String> {
    let mut sources = Vec::new();
    for after in text.split("source").skip(1) {
        let value = after.trim_start_matches([' ', '\t', '"', '=', ':']);
        let source = value.split(['"', '\n']).next().unwrap_or_default().trim_end();
        if early::is_local(source) {
            sources.push(source.to_owned());
        }
    }
    sources
}

impl Survey<'_> {
    /// Adds what the `files` of the broken unit in `directory` name.
    pub(super) fn add_names_of_unit(&self, directory: &str, files: &[String], reach: &mut Reach) {
        for file in files {
            let Ok(Some(bytes)) = self.files.read(&self.repository.locate(file), u64::MAX) else {
                continue;
            };
            let text = String::from_utf8_lossy(&bytes);
            reach.exits.extend(&Exits::of(&text));
            // A path may start with a function for any directory, as in `${get_repo_root()}/modules/vpc`.
            reach.exits.extend(&Exits::of(&text.replace(")}/", "/../")));
            for after in text.split("find_in_parent_folders(").skip(1) {
                let written =
                    after.trim_start().strip_prefix('"').and_then(|it| it.split('"').next());
                let name = written.unwrap_or("terragrunt.hcl");
                let parents = directory.match_indices('/').map(|(end, _)| &directory[..end]);
                reach.files.extend(parents.chain(["."]).map(|parent| path::join(parent, name)));
            }
        }
    }
}
