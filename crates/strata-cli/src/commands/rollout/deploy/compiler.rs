//! Compiles each host as its facts arrive, and saves those.

use std::collections::HashMap;
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_kind_project::compile::{ProjectCompiler, ProjectHost};
use strata_manifest::Catalog;
use strata_rollout::deploy::{Failure, Target};
use strata_value::Map;

use crate::compiling::Failures;
use crate::report::{Report, Status};

pub(super) struct Compiler<'a> {
    pub project: &'a ProjectCompiler<'a>,
    pub hosts: HashMap<&'a str, &'a ProjectHost>,
    /// The directory for `--save-facts`.
    pub saved_in: Option<&'a Path>,
    /// Facts wait here until it is certain that no two names have led to one machine.
    pub unsaved: Mutex<HashMap<&'a str, Map>>,
    pub sources: &'a SourceMap,
    pub failures: Mutex<Failures<'a>>,
}

impl<'a> Compiler<'a> {
    pub(super) fn compile(&self, name: &str, fresh: Map) -> Option<Catalog> {
        let host = self.hosts[name];
        let catalog = host.refreshed(&fresh, self.sources).and_then(|refreshed| {
            if self.saved_in.is_some() {
                self.unsaved
                    .lock()
                    .unwrap_or_else(PoisonError::into_inner)
                    .insert(&host.name, fresh);
            }
            self.project.compile(name, &refreshed.facts(self.sources)?)
        });
        catalog.map_err(|failure| self.add_failure(host, failure)).ok()
    }

    /// Saves the facts of a target if the user wants it, and warns if other hosts cannot see it yet.
    pub(super) fn settle_facts(&self, target: &mut Target) {
        if self.project.lists_hosts_without(&target.name) {
            let remedy =
                if self.saved_in.is_some() { "run `deploy` again" } else { "save its facts" };
            target.notes.push(format!("`hosts(…)` does not list it yet; {remedy}"));
        }
        let fresh =
            self.unsaved.lock().unwrap_or_else(PoisonError::into_inner).remove(&*target.name);
        let (Some(directory), Some(fresh)) = (self.saved_in, fresh) else { return };
        if matches!(target.failure, Some(Failure::WrongMachine(_))) {
            return;
        }
        let host = self.hosts[&*target.name];
        if let Err(failure) = host.save(&fresh, directory, self.sources) {
            self.add_failure(host, failure);
            target.events.clear();
            target.failure.get_or_insert(Failure::NotCompiled);
        }
    }

    /// Shows the warnings and the errors so far.
    pub(super) fn report(&self, report: &Report) -> Status {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        report.show(&self.project.warnings(), self.sources);
        failures.show(report, self.sources);
        if let Some(rest) = failures.rest() {
            report.show(&Diagnostic::info("manifest-hosts-done", rest).into(), self.sources);
        }
        failures.status()
    }

    fn add_failure(&self, host: &'a ProjectHost, failure: strata_manifest::Failure) {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        failures.add(&host.name, failure, self.sources);
    }
}
