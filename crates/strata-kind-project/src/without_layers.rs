//! Finds a project that has only code. It has no manifest that a site file could name.
//!
//! Terragrunt, Packer and Nomad have `.hcl` files too, so the blocks in them must show that they are for Strata.

use std::path::Path;

use strata_codec::{Limits, json};
use strata_diagnostics::SourceFile;
use strata_files::path::{PathExt as _, join};
use strata_files::{Entries, Files};
use strata_manifest::limits::MAX_READ;
use strata_manifest::outline::is_module_file;
use strata_repository::settings::facts_in;
use strata_repository::{Search, TreeOptions, disk};
use strata_syntax::ast::Body;
use strata_syntax::parse_body;

use crate::find::manifests_for;
use crate::manifest::ABOUT;
use crate::project::SiteProject;
use crate::site::ProjectSite;

/// A block at the top of a file.
struct BlockHeader {
    keyword: String,
    first_label: Option<String>,
}

/// Looks for a root module beside the site file, and then in the user's directory.
pub(crate) fn find(search: &Search<'_>, tree: &TreeOptions) -> Option<ProjectSite> {
    let settings = search.settings;
    let home = settings.home();
    let has_hosts = settings.facts.is_some() || facts_in(home).is_some();
    let directory = [home, &settings.directory]
        .into_iter()
        .find(|directory| is_root_module(directory, has_hosts))?;
    // Give up if a manifest is near, although nobody has named it: leaving out its layers would give wrong values.
    if !manifests_for(directory).is_empty() || has_rival(search, tree) {
        return None;
    }
    let project = SiteProject::WithoutLayers(join(".", &directory.slashed()));
    Some(ProjectSite { project, home: home.to_owned() })
}

/// Whether another kind that has facts, such as Puppet, finds a site here. A site file has room for only one of them.
fn has_rival(search: &Search<'_>, tree: &TreeOptions) -> bool {
    let here = Search { may_go_up: false, ..*search };
    search.kinds.iter().any(|kind| {
        let about = kind.usage().about;
        about.has_facts
            && about.name != ABOUT.name
            && !matches!(kind.find(&here, tree.clone()), Ok(None))
    })
}

/// Whether a directory has HCL for Strata. One resource of a built-in type, such as `file`, is enough.
///
/// Otherwise the site must have hosts, and the files only blocks that Strata has.
fn is_root_module(directory: &Path, has_hosts: bool) -> bool {
    let files = disk();
    let directory = join(".", &directory.slashed());
    let names = files.list(&directory, Entries::Files).ok().flatten().unwrap_or_default();
    let mut blocks = Vec::new();
    for name in names.iter().filter(|name| is_module_file(name)) {
        blocks.extend(blocks_in(&*files, &join(&directory, name)).unwrap_or_default());
    }
    if blocks.iter().any(BlockHeader::is_built_in_resource) {
        return true;
    }
    let has_effect =
        |block: &BlockHeader| matches!(&*block.keyword, "resource" | "module" | "output");
    let is_input = |block: &BlockHeader| matches!(&*block.keyword, "variable" | "locals");
    has_hosts
        && blocks.iter().any(has_effect)
        && blocks.iter().all(|block| has_effect(block) || is_input(block))
}

impl BlockHeader {
    fn is_built_in_resource(&self) -> bool {
        self.keyword == "resource"
            && strata_apply::type_names().any(|ty| self.first_label.as_deref() == Some(ty))
    }
}

/// Lists the blocks that can be read. The commands report any error once the project is found.
fn blocks_in(files: &dyn Files, path: &str) -> Option<Vec<BlockHeader>> {
    let text = strata_codec::decode(path, files.read(path, MAX_READ).ok()??.into_vec()).ok()?;
    let mut blocks = Vec::new();
    if !path.to_ascii_lowercase().ends_with("json") {
        for block in Body::cast(parse_body(text).root())?.blocks() {
            let first_label = block.labels().next().map(|label| label.value().into_owned());
            blocks.push(BlockHeader { keyword: block.block_type().to_owned(), first_label });
        }
        return Some(blocks);
    }
    let file = SourceFile::new(path, text);
    let root = json::read(&file, json::Mode::Strict, &Limits::default()).ok()?.value;
    for entry in root.as_map()? {
        for labelled in entry.value.as_map().into_iter().flatten() {
            let first_label = Some(labelled.key.to_string());
            blocks.push(BlockHeader { keyword: entry.key.to_string(), first_label });
        }
    }
    Some(blocks)
}
