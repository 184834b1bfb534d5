//! Keeps `deploy` and `publish` from leaving out layers that would change a value.
//!
//! These commands use only the layers that an option or the site file names. So Strata looks for other layers
//! that may be meant for the root module, resolves each host with those too, and compares the values.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, SourceMap, one_line};
use strata_files::path::PathExt as _;
use strata_manifest::{Failure, Inputs, Resolved};
use strata_repository::{Listing, Repository, Settings, real, shortened};
use strata_value::Value;

use super::found::{FoundProject, LEFT_OUT, how_to_name};
use super::manifest_of;
use crate::{Project, find};

/// A manifest of layers that a command does not use.
#[derive(Clone, Debug)]
pub struct UnusedLayers {
    pub(super) manifest: PathBuf,
    /// Whether they are for the command's root module. Otherwise they count only if they fit its variables.
    is_own: bool,
}

/// [`UnusedLayers`], ready to resolve. There are no inputs if the layers cannot be read.
pub(super) struct OpenUnusedLayers<'s> {
    pub layers: UnusedLayers,
    pub inputs: Option<Inputs<'s>>,
}

/// Lists the layers that may be meant for a project, other than those that it uses.
///
/// `facts` is the argument of `--facts`, whose site may share the root module.
pub fn unused_layers(
    settings: &Settings,
    project: &FoundProject,
    facts: Option<&Path>,
) -> Vec<UnusedLayers> {
    let root_module = &project.root_module;
    let mut own = Vec::new();
    let mut site_directories = Vec::new();
    if let Some(facts) = facts {
        let directory = if facts.is_dir() { Some(facts) } else { facts.parent() };
        site_directories.extend(directory.map(Path::to_owned));
    }
    if project.manifest.is_none() {
        own = find::manifests_for(&shortened(root_module));
        site_directories.extend(sites_around(settings, root_module));
    }
    for directory in site_directories {
        // A site file that cannot be read names no layers.
        let site =
            Settings::load(settings.kinds, &directory, &SourceMap::default()).unwrap_or_default();
        own.extend(manifest_of(&site, root_module).map(|manifest| from_here(&manifest)));
    }
    let used = project.manifest.as_ref().map(real);
    own.retain(|manifest| Some(real(manifest)) != used);
    own.sort();
    own.dedup();

    let mut all: Vec<_> =
        own.into_iter().map(|manifest| UnusedLayers { manifest, is_own: true }).collect();
    if let (None, Some(Project::Manifest { manifest, .. })) =
        (&project.manifest, Project::named_in(settings))
    {
        all.push(UnusedLayers { manifest: manifest.into(), is_own: false });
    }
    all
}

/// Lists the directories with a site file in the repository of a root module.
fn sites_around(settings: &Settings, root_module: &Path) -> Vec<PathBuf> {
    let Ok(repository) = Repository::around(root_module, settings) else { return Vec::new() };
    let listing = Listing::default();
    let mut directories = vec![repository.root];
    let mut next = 0;
    while let Some(directory) = directories.get(next) {
        let inner = listing.walk(directory).inner_sites;
        directories.extend(inner);
        next += 1;
    }
    directories
}

impl OpenUnusedLayers<'_> {
    /// Fails if the layers may give a host other values than `used`, which is `None` if it has none.
    pub(super) fn check(&self, facts: &Value, used: Option<&Resolved>) -> Result<(), Failure> {
        let resolved = self.inputs.as_ref().and_then(|inputs| inputs.resolve(facts).ok());
        let effect = match (resolved, used) {
            (None, _) if !self.layers.is_own => return Ok(()),
            (None, _) => "may change a value".to_owned(),
            (Some(_), None) => "the host needs them".to_owned(),
            (Some(resolved), Some(used)) => {
                let mut variables = resolved.values.iter();
                let changed =
                    variables.find(|entry| used.values.get(entry.key) != Some(&entry.value));
                let Some(changed) = changed else { return Ok(()) };
                format!("would change `var.{}`", changed.key)
            }
        };
        let manifest = one_line(&self.layers.manifest.slashed());
        let message = format!("the layers of `{manifest}` are left out, but {effect}");
        let hint = how_to_name(&manifest, self.layers.is_own);
        Err(Failure::of_configuration(Diagnostic::error(LEFT_OUT, message).hint(hint)))
    }
}

/// Returns a path as the user would type it, if it is below the working directory.
fn from_here(path: &Path) -> PathBuf {
    let path = real(path);
    path.strip_prefix(real("")).unwrap_or(&path).to_owned()
}
