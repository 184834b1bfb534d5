//! Lints an Ansible project. `strata-ansible` finds the problems, and this gives each its [`Rule`].

use strata_diagnostics::{Diagnostic, Severity};
use strata_site::layers::LayeredFleet;
use strata_site::layers::lint::LayerLint;
use strata_site::lint::dead;
use strata_site::lint::{Report, Rule, Settings};
use strata_site::model::HostId;

use crate::fleet::AnsibleForm;

/// Checks the inventories, the variables and the plays.
pub fn lint(fleet: &LayeredFleet, settings: &Settings) -> Report {
    let mut lint = LayerLint::of_hosts(fleet, settings, None);
    lint.add_unread_layers();
    if let Some(form) = fleet.form::<AnsibleForm>() {
        lint.report.findings.extend(check(form));
        lint.report.notices.extend(form.project.note_of_encrypted_files());
        // Skip the warning about broken files, because the findings about those files say more.
        for note in form.project.notes() {
            if note.code != "ansible-unread" || note.severity == Severity::Note {
                lint.report.notices.push(note);
            }
        }
    }
    lint.finish()
}

fn check(form: &AnsibleForm) -> Vec<Diagnostic> {
    let mut hosts: Vec<_> =
        (0..form.positions.len() as HostId).filter_map(|host| form.values_of(host)).collect();
    for (position, host) in form.project.hosts().iter().enumerate() {
        if host.is_implicit {
            hosts.extend(form.values_at(position).as_ref().ok());
        }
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
    // If the user has selected only some plays, any value may win in another play.
    if !form.selection.is_given() {
        for (entry, winners) in &found.dead_values {
            let finding = dead::finding(Rule::NeverWins, entry, winners);
            findings.push(finding.path(entry.key.to_string()));
        }
    }
    findings
}
