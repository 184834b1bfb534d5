//! Gives each finding of an Ansible project its rule.

use strata_diagnostics::{Diagnostic, Severity};
use strata_site::layers::LayeredFleet;
use strata_site::layers::lint::LayerLint;
use strata_site::lint::findings::finding;
use strata_site::lint::{Report, Rule, Settings};
use strata_site::model::HostId;

use crate::fleet::AnsibleForm;

/// Checks the inventories, the variables and the plays.
pub fn lint(fleet: &LayeredFleet, settings: &Settings) -> Report {
    let mut lint = LayerLint::of_hosts(fleet, settings, None);
    lint.add_unread_layers();
    if let Some(form) = fleet.form() {
        lint.report.findings.extend(check(form));
        lint.report.notices.extend(form.project.note_of_encrypted_files());
    }
    // The findings say more than a warning about broken files.
    for note in fleet.form().map_or_default(|form: &AnsibleForm| form.project.notes()) {
        if note.code != "ansible-unread" || note.severity == Severity::Note {
            lint.report.notices.push(note);
        }
    }
    lint.finish()
}

fn check(form: &AnsibleForm) -> Vec<Diagnostic> {
    let mut hosts: Vec<_> =
        (0..form.positions.len() as HostId).filter_map(|host| form.values_of(host)).collect();
    for (position, _) in
        form.project.hosts().iter().enumerate().filter(|(_, host)| host.is_implicit)
    {
        hosts.extend(form.values_at(position).as_ref().ok());
    }
    let found = form.project.findings(&hosts);
    let mut findings = Vec::new();
    findings.extend(found.errors.into_iter().map(|error| Rule::Syntax.adopt(error)));
    for warning in found.warnings {
        let rule = match warning.code {
            "lint-yaml-surprise" => Rule::YamlSurprise,
            "ansible-inventory" => Rule::IgnoredData,
            _ => Rule::DuplicateKey,
        };
        findings.push(rule.adopt(warning));
    }
    findings.extend(found.unread_files.into_iter().map(|file| Rule::UnreachableFile.adopt(file)));
    findings.extend(found.idle_plays.into_iter().map(|play| Rule::IdlePlay.adopt(play)));
    findings.extend(found.conditions.into_iter().map(|when| Rule::LooseCondition.adopt(when)));
    // With only some plays, any value may win in another.
    for (entry, winners) in found.dead_values.iter().filter(|_| !form.selection.is_given()) {
        findings.push(finding(Rule::NeverWins, entry, winners).path(entry.key.to_string()));
    }
    findings
}
