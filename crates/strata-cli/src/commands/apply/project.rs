//! Compiles a project for `plan` and `apply`.

use std::sync::Arc;

use strata_apply::{Options, is_same_host};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_kind_project::compile::ProjectHost;
use strata_manifest::bundle::{self, Bundle};
use strata_manifest::{FactDigests, Failure};
use strata_repository::Settings;

use super::SourceArgs;
use crate::commands::render::HostOptions;
use crate::compiling::{HostArgs, ProjectArgs};
use crate::report::{Report, usage};

impl SourceArgs {
    /// Returns the bundle that `deploy` would send to this host, or that `compile` would write for `--node` or `--facts`.
    ///
    /// It comes with the facts that it depends on.
    pub(super) fn compile(
        &self,
        options: &Options,
        site: &Settings,
        sources: &Arc<SourceMap>,
        report: &Report,
    ) -> Result<(Bundle, Option<FactDigests>), Failure> {
        let HostOptions { node, facts, single } = self.context.of_host().map_err(|option| {
            let hint = "remove it; a project gets its data from its layers";
            Failure::of_configuration(usage(format!("`{option}` only applies to manifests"), hint))
        })?;
        let is_this_host = node.is_none() && facts.is_none();
        let own_name = options.host_name().filter(|_| is_this_host);
        let mut hosts = HostArgs::of(node.or(own_name.as_deref()), facts, single);
        let mut project = ProjectArgs::of(&self.file);
        project.skips_resource_checks = self.skip_unknown;
        let site = &project.find_in(site, &hosts);
        hosts.note_facts_of(site);
        project.require_all_layers(site, &hosts);
        if !is_this_host && !hosts.has_only_given_facts(site).map_err(Failure::of_configuration)? {
            hosts = hosts
                .in_site(site, Some("strata apply"), |_| true)
                .map_err(Failure::of_configuration)?;
        }

        let compiler = project.open(&hosts, options.fetch.clone(), sources, report)?;
        let host = if is_this_host {
            this_host(&hosts, options, site, sources, report)?
        } else {
            hosts.one(sources)?
        };
        let facts = host.facts(sources)?;
        let catalog = compiler.compile(&host.name, &facts)?;
        report.show(&compiler.warnings(), sources);

        // Through its bytes, the catalog is exactly the one that a bundle would have.
        let name = if is_this_host { own_name.as_deref() } else { host.recorded_name(&facts) };
        let encoded = bundle::encode_in(&catalog, name, Some(&project.identity().project()))
            .map_err(|error| {
                Failure::of_configuration(Diagnostic::error("bundle-value", error.to_string()))
            })?;
        let bundle = Bundle::read(&encoded.bytes)
            .map_err(|damage| Failure::of_configuration(damage.diagnostic("the bundle")))?;
        Ok((bundle, catalog.facts))
    }
}

/// Adds the facts that this host reports to those that the site has for it.
fn this_host(
    hosts: &HostArgs,
    options: &Options,
    site: &Settings,
    sources: &SourceMap,
    report: &Report,
) -> Result<ProjectHost, Failure> {
    let finder = hosts.finder()?;
    let saved = hosts.path(site).map_err(Failure::of_configuration)?;
    let known = match options.host_name() {
        Some(name) => {
            let mut alike = finder.to_deploy(saved.as_deref(), sources)?;
            alike.retain(|host| is_same_host(&host.name, &name));
            alike.pop().filter(|_| alike.is_empty())
        }
        None => Some(finder.without_facts()),
    };
    let known = known.ok_or_else(|| {
        let message = "several hosts of the site have this host's name";
        Failure::of_configuration(usage(message, "pass `--node NAME`"))
    })?;
    let (fresh, warnings) = strata_rollout::gather_facts(options).map_err(|why| {
        Failure::of_operation(Diagnostic::error("io", format!("cannot gather the facts: {why}")))
    })?;
    let mut shown = Diagnostics::new();
    shown.extend(warnings.into_iter().map(|warning| Diagnostic::warning("facts-gather", warning)));
    report.show(&shown, sources);
    known.refreshed(&fresh, sources)
}
