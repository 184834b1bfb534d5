//! Compiles the hosts of a layered project, for `validate`, `compile`, `deploy` and `publish`.
//!
//! It opens the project and checks its resources with the same code as the questions about a site.
//! But it decrypts the layers, fetches the assets, and keeps no host's values after its turn.

mod asset_cache;
mod assets;
mod disk;
#[cfg(unix)]
mod fact_update;
mod found;
#[cfg(unix)]
mod groups;
pub(crate) mod hosts;
mod identity;
mod inventory;
mod left_out;
#[cfg(unix)]
mod save;
#[cfg(unix)]
mod targets;
mod warnings;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_diagnostics::{Diagnostics, Severity, SourceMap};
use strata_manifest::{Catalog, Configuration, Draft, Explanation, Failure, Inputs};
use strata_repository::{Settings, real};
use strata_secrets::sops::Sops;
use strata_sources::DecryptSops;
use strata_value::{Map, Value};

use crate::outside::Outside;
use crate::{OpenProject, Project, check};
use assets::Assets;
pub(super) use disk::{OnDisk, cannot_open};
pub use found::{FoundProject, find_project, with_layers_of};
pub use hosts::{HostFinder, ProjectHost};
pub use identity::{ProjectIdentity, refuse_prune_of_manifest};
pub(crate) use identity::{changed_identity, check_prune, unique_name};
use left_out::OpenUnusedLayers;
pub use left_out::{UnusedLayers, unused_layers};
use warnings::HostWarnings;

#[cfg(unix)]
pub use targets::SelectedNames;

/// The settings of a [`ProjectCompiler`].
#[derive(Clone, Debug, Default)]
pub struct CompileOptions {
    /// The directory of the root module.
    pub directory: PathBuf,
    /// The file that lists the layers. Without it there are none; see [`find_project`].
    pub manifest: Option<PathBuf>,
    /// A host fails if one of these would change its values; see [`unused_layers`].
    pub unused_layers: Vec<UnusedLayers>,
    /// A file of variables, which replace those from the layers.
    pub vars_file: Option<PathBuf>,
    /// Whether warnings about resources are errors.
    pub is_strict: bool,
    /// Whether resources that `apply` would refuse pass, because another program applies them.
    pub skips_resource_checks: bool,
    /// How to fetch assets.
    pub servers: strata_sources::Options,
    /// The directory that keeps fetched assets.
    pub asset_cache: Option<PathBuf>,
    /// The cache that has the modules from git.
    pub module_cache: Option<strata_fetch::Cache>,
    /// The facts that the user has named. If they have more than one host, the function `hosts` lists those.
    pub given_facts: Option<PathBuf>,
    /// Otherwise it lists these; see [`find_facts`](crate::find_facts).
    pub site_facts: Option<PathBuf>,
    /// The site's rule for secrets. A `file` whose content it takes for a secret needs a `mode`.
    pub secrets: Option<strata_site::secrets::Secrets>,
}

/// Returns the manifest that the site file names, if it is for the root module in `directory`.
fn manifest_of(settings: &Settings, directory: &Path) -> Option<PathBuf> {
    let Project::Manifest { configuration, manifest } = Project::named_in(settings)? else {
        return None;
    };
    (real(configuration) == real(directory)).then(|| manifest.into())
}

/// A project, read once for all hosts.
pub struct ProjectCompiler<'s> {
    configuration: Configuration,
    inputs: Inputs<'s>,
    unused_layers: Vec<OpenUnusedLayers<'s>>,
    interrupt: &'static AtomicBool,
    warnings: HostWarnings,
    is_strict: bool,
    skips_resource_checks: bool,
    assets: Assets,
}

impl<'s> ProjectCompiler<'s> {
    /// Reads the configuration and the manifest. Layers are read later, when a host needs them.
    pub fn open(
        options: CompileOptions,
        sources: &'s Arc<SourceMap>,
        interrupt: &'static AtomicBool,
    ) -> Result<Self, Failure> {
        let outside = Outside::new(options.module_cache, options.given_facts, options.site_facts);
        let files = OnDisk { sources, interrupt, outside: &outside };
        let read = |manifest: Option<&Path>| {
            let vars_file = options.vars_file.as_deref();
            let OpenProject { configuration, inputs, .. } =
                OpenProject::read(&files, &options.directory, manifest, vars_file, sources)?;
            Ok::<_, Failure>((configuration, inputs.with_sops(Arc::new(sops(interrupt)))))
        };
        let (mut configuration, inputs) = read(options.manifest.as_deref())?;
        configuration.set_secrets(options.secrets);
        configuration.check_inventory()?;
        let mut unused_layers = Vec::new();
        for layers in options.unused_layers {
            let inputs = read(Some(&layers.manifest)).ok().map(|(_, inputs)| inputs);
            unused_layers.push(OpenUnusedLayers { layers, inputs });
        }
        Ok(Self {
            configuration,
            inputs,
            unused_layers,
            interrupt,
            warnings: HostWarnings::default(),
            is_strict: options.is_strict,
            skips_resource_checks: options.skips_resource_checks,
            assets: Assets::new(options.servers, options.asset_cache),
        })
    }

    /// Returns the facts of a host without their locations. It takes them from the inventory if it can.
    pub fn facts(&self, host: &ProjectHost, sources: &SourceMap) -> Result<Value, Failure> {
        let known = self.configuration.inventory().and_then(|all| host.facts_in(all));
        known.map_or_else(|| host.facts_by(hosts::reader(sources).without_locations()), Ok)
    }

    /// Whether the configuration lists hosts, and this one is not among them.
    pub fn lists_hosts_without(&self, name: &str) -> bool {
        self.configuration.inventory().is_some_and(|all| all.get(name).is_none())
    }

    /// Evaluates a host and checks its resources. `host` tells the hosts apart in [`Self::warnings`].
    pub fn validate(&self, host: &str, facts: &Value) -> Result<Draft, Failure> {
        let resolved = self.inputs.resolve(facts);
        for layers in &self.unused_layers {
            layers.check(facts, resolved.as_deref().ok())?;
        }
        self.evaluate(host, facts, &resolved?.values)
    }

    /// Validates a host, and only then fetches its assets.
    pub fn compile(&self, host: &str, facts: &Value) -> Result<Catalog, Failure> {
        let mut has_fetched = false;
        let catalog = self.validate(host, facts)?.finish(|asset| {
            has_fetched = true;
            self.assets.get(asset)
        })?;
        if has_fetched && !self.skips_resource_checks {
            // Check again, because some checks need the content of an asset.
            check::require_no_errors(check::of_catalog(&catalog, &self.configuration))
                .map_err(Failure::of_configuration)?;
        }
        Ok(Catalog { facts: self.inputs.fact_digests(&self.configuration, facts), ..catalog })
    }

    /// Like [`Self::validate`], with an explanation if the inputs resolve. With `skipped`, that also covers the skipped layers.
    pub fn explain(
        &self,
        facts: &Value,
        skipped: bool,
    ) -> (Option<Explanation>, Result<Draft, Failure>) {
        match self.inputs.explain(facts, skipped) {
            Ok((resolved, explanation)) => {
                (Some(explanation), self.evaluate("", facts, &resolved.values))
            }
            Err(failure) => (None, Err(failure)),
        }
    }

    /// Returns the warnings of the hosts compiled so far.
    pub fn warnings(&self) -> Diagnostics {
        self.warnings.list()
    }

    fn evaluate(&self, host: &str, facts: &Value, values: &Map) -> Result<Draft, Failure> {
        let draft = self.configuration.draft(facts, values, self.interrupt)?;
        if self.skips_resource_checks {
            return Ok(draft);
        }
        let mut found = check::of_catalog(draft.catalog(), &self.configuration);
        if self.is_strict {
            found.deny_warnings();
        }
        self.warnings
            .add(host, found.iter().filter(|message| message.severity == Severity::Warning));
        check::require_no_errors(found).map_err(Failure::of_configuration)?;
        Ok(draft)
    }
}

/// Decrypts layers with `sops`, and stops it on an interrupt.
pub fn sops(interrupt: &'static AtomicBool) -> DecryptSops {
    let sops = Sops::default();
    Box::new(move |cipher, json, limit| Ok(sops.decrypt(cipher, json, limit, interrupt)?))
}
