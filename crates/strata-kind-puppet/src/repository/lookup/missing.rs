//! One short warning about all that a lookup without facts lacks.
//!
//! It replaces the separate warnings of undefined variables, missing data directories and missing modules.

use std::cell::Cell;
use std::collections::BTreeSet;

use crate::Fleet;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, first_of};
use strata_hiera::{Host, Kind, code};
use strata_site::model::hosts::short_name;

const UNDEFINED: Code = code(Kind::UndefinedVariable);
const DATADIR: Code = "hiera-datadir";

pub(super) struct Summary {
    /// The summary is given if at least this many things are missing.
    threshold: usize,
    is_given: Cell<bool>,
}

impl Summary {
    /// In a fresh clone, even a single warning is summed up, because with its excerpt it would be longer than the answer.
    pub(super) const fn new(is_fresh_clone: bool) -> Self {
        Self { threshold: if is_fresh_clone { 1 } else { 2 }, is_given: Cell::new(false) }
    }

    pub(super) fn is_given(&self) -> bool {
        self.is_given.get()
    }

    /// Takes the warnings of a host, and sums them up once. With a `judge`, it names only the variables of levels.
    pub(super) fn warnings(
        &self,
        host: &Host<'_>,
        judge: Option<&Fleet>,
        modules: &BTreeSet<String>,
    ) -> Diagnostics {
        let undefined = host.missing(UNDEFINED);
        let directories = host.missing(DATADIR);
        let all = host.take_warnings().into_diagnostics();
        if self.is_given() || undefined.len() + directories.len() + modules.len() < self.threshold {
            return all;
        }
        self.is_given.set(true);
        let mut warnings = Diagnostics::new();
        warnings.extend(summary(&undefined, &directories, modules, judge));
        let is_summed_up = |code| code == UNDEFINED || code == DATADIR;
        warnings.extend(all.into_iter().filter(|warning| !is_summed_up(warning.code)));
        warnings
    }
}

fn summary(
    undefined: &[String],
    directories: &[String],
    modules: &BTreeSet<String>,
    judge: Option<&Fleet>,
) -> Option<Diagnostic> {
    let verb = |count: usize| if count == 1 { "is" } else { "are" };
    let mut parts = Vec::new();
    let mut hints = Vec::new();
    let mut variables: BTreeSet<_> =
        undefined.iter().map(|variable| short_name(variable).to_owned()).collect();
    if let Some(fleet) = judge {
        // Name only the variables of levels: text that looks like a token in the data may be part of a secret.
        variables.retain(|name| {
            fleet.variables().into_iter().any(|variable| short_name(variable) == name)
        });
    }
    if !undefined.is_empty() {
        let names =
            if variables.is_empty() { "a variable".to_owned() } else { first_of(&variables) };
        let verb = verb(variables.len().max(1));
        parts.push((UNDEFINED, format!("without facts, {names} {verb} undefined")));
        hints.push(
            "add `--fact`, choose a host with facts by `--node`, or see all values with `--hosts`",
        );
    }
    if !directories.is_empty() {
        parts.push((DATADIR, format!("there is no data at {}", first_of(directories))));
    }
    if !modules.is_empty() {
        let noun = if modules.len() == 1 { "module" } else { "modules" };
        let text =
            format!("the {noun} {} {} not installed", first_of(modules), verb(modules.len()));
        parts.push(("site-missing-module", text));
        hints.push("run `strata fetch modules`");
    }
    if hints.is_empty() {
        hints.push("check it out, or point to it with `--datadir`");
    }
    hints.push("`--verbose` says more");

    let ((code, first), others) = parts.split_first()?;
    let mut warning = Diagnostic::warning(code, first);
    if !others.is_empty() {
        let others: Vec<_> = others.iter().map(|(_, text)| text.as_str()).collect();
        warning = warning.note(others.join(", and "));
    }
    Some(warning.hint(hints.join("; ")))
}
