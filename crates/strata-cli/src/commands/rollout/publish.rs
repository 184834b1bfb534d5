//! `strata publish`.

use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, count};
use strata_manifest as manifest;
use strata_repository::Settings;
use strata_rollout::ReleaseStore;
use strata_rollout::release::{PendingRelease, PublishOptions, Published, Signers, SigningKey};

use super::{PublishArgs, groups, status_of};
use crate::commands::apply::lines::shown;
use crate::compiling::{HostBatch, show};
use crate::global::Global;
use crate::output::print_result;
use crate::report::{Failure, Report, Status};

pub(crate) fn run(args: &PublishArgs, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let sources = Arc::new(SourceMap::default());
    let published = args.publish(site, &sources, report);
    report.list_read(&sources);
    let published = published.map_err(|errors| {
        report.show(&errors, &sources);
        status_of(&errors)
    })??;
    let status = if published.problems.has_errors() { Status::Found } else { Status::Success };
    let printed = print_result(status, |out| {
        if !report.global.quiet {
            for line in summary(&published, report.global) {
                writeln!(out, "{}", shown("", &line, false))?;
            }
        }
        Ok(())
    });
    report.show(&published.problems, &sources);
    printed
}

impl PublishArgs {
    pub(crate) fn in_site(mut self, site: &Settings) -> Result<Self, Diagnostics> {
        let site = &self.project.find_in(site, &self.host);
        self.host.note_facts_of(site);
        if self.rollback.is_none() {
            self.project.require_all_layers(site, &self.host);
            self.host = self.host.in_site(site, None, |_| true)?;
        }
        Ok(self)
    }

    /// The inner error is the status of errors that have been shown.
    fn publish(
        &self,
        site: &Settings,
        sources: &Arc<SourceMap>,
        report: &Report,
    ) -> Result<Result<Published, Status>, Diagnostics> {
        let mut options = PublishOptions::default();
        options.name.clone_from(&self.release);
        options.signers =
            self.signers.as_deref().map(Signers::read).transpose()?.unwrap_or_default();
        options.allows_plaintext = self.plaintext;
        options.sequence = self.sequence;
        options.keep = self.keep;
        let mut project = self.project.identity().project();
        project.prunes |= self.leftovers.prune;
        options.project = Some(project);
        options.decisions = self.leftovers.decisions();
        options.keeps_other_hosts =
            self.host.is_selected() || self.rollback.is_none() && self.host.from.facts.is_some();
        let key = SigningKey::read(&self.key)?;
        let store = ReleaseStore::open(&self.to, &self.servers.options())?;
        let mut release = PendingRelease::begin(&store, key, options)?;
        if let Some(sequence) = self.rollback {
            release.restore(sequence, |names| {
                let selected = self.host.among(names, site, sources)?;
                let Some(at) = selected.undecided else { return Ok(selected.positions) };
                let message = format!("`--where` cannot read the facts of `{}`", names[at]);
                Err(Diagnostic::error("site-selection", message)
                    .hint("select the hosts with `--node`")
                    .into())
            })?;
        } else {
            release.check_project()?;
            let compiled = self.compile(&release, sources, report);
            match compiled.unwrap_or_else(|failure| show(failure, report, sources)) {
                Status::Success => {}
                status => return Ok(Err(status)),
            }
        }
        if report.may_go_on().is_err() {
            return Ok(Err(Status::Invalid));
        }
        release.finish().map(Ok)
    }

    /// A signal may end the program at any time, because the index is written last.
    fn compile(
        &self,
        release: &PendingRelease<'_>,
        sources: &Arc<SourceMap>,
        report: &Report,
    ) -> Result<Status, manifest::Failure> {
        let project = self.project.open(&self.host, self.servers.options(), sources, report)?;
        let hosts = match (&self.host.from.hosts, &self.host.from.facts) {
            (Some(all), _) => self.host.all(all, sources)?,
            (None, Some(_)) => vec![self.host.one(sources)?],
            (None, None) => unreachable!("`in_site` has found facts"),
        };
        // After the store has failed once, the other hosts get that error. Otherwise each would wait in turn.
        let store_error = OnceLock::<Diagnostics>::new();
        let batch = HostBatch { project: &project, hosts: &hosts, sources };
        let outcome = batch.run(report, |host, facts| {
            let catalog = project.compile(&host.name, facts)?;
            if let Some(errors) = store_error.get() {
                return Err(manifest::Failure::of_operation(errors.clone()));
            }
            let name = host.recorded_name(facts).unwrap_or_default();
            let facts = facts.as_map().expect("`check_facts` has found a map");
            let Err(errors) = release.add(name, facts, &catalog) else { return Ok(()) };
            if status_of(&errors) != Status::Operational {
                return Err(manifest::Failure::of_configuration(errors));
            }
            Err(manifest::Failure::of_operation(store_error.get_or_init(|| errors).clone()))
        });
        if outcome.is_complete() {
            report.show(&project.warnings(), sources);
            return Ok(Status::Success);
        }
        Ok(outcome.report("prepared", vec!["nothing was published".to_owned()], report, sources))
    }
}

fn summary(published: &Published, global: Global) -> Vec<String> {
    let Published { store, release, hosts, moved, joined, left, repaired, .. } = published;
    let hosts = count(*hosts, "host");
    let mut lines = vec![if published.is_new {
        format!("published {release} for {hosts} to {store}")
    } else {
        format!("no changes; {store} has {release} for {hosts}")
    }];
    if published.is_first {
        lines.push("  it is the first release there".to_owned());
    }
    if let Some(restored) = &published.restored {
        lines.push(format!("  it restores {restored}"));
    }
    for (names, what) in [
        (moved, "with a new bundle"),
        (joined, "new in it"),
        (left, "removed from it"),
        (repaired, "uploaded again, because the store had lost the bundle"),
    ] {
        if !names.is_empty() {
            lines.push(format!("  {} {what}: {}", names.len(), groups::names(names, global)));
        }
    }
    if published.in_plain_text > 0 {
        lines.push(format!(
            "  {} not encrypted, for lack of an SSH key in the facts",
            published.in_plain_text
        ));
    }
    if let Some(pruned) = published.pruned {
        let releases = count(pruned.releases, "earlier release");
        lines.push(format!("  deleted {releases} and {}", count(pruned.objects, "object")));
    }
    lines
}
