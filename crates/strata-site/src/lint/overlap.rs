//! Joins findings that have one cause.
//!
//! Findings about one key on one line are one. So are a finding about a whole entry and a finding of
//! an earlier rule anywhere in that entry, and findings about a token that keys share through an anchor.
//! The earlier rule wins, and its notes say the rest.

use hashbrown::HashMap;
use strata_diagnostics::Diagnostic;

use super::{Rule, location};
use crate::Site;

pub(super) struct Joined {
    pub finding: Diagnostic,
    /// The findings that it stands for besides itself.
    pub covered: Vec<Diagnostic>,
}

/// Bounds the notes that a finding takes over.
const MAX_SHOWN: usize = 5;

pub(super) fn join(site: &Site, mut findings: Vec<Diagnostic>) -> Vec<Joined> {
    findings.sort_by_cached_key(|finding| Rule::named(finding.code));
    let mut all: Vec<Joined> = Vec::new();
    let mut taken: HashMap<_, usize> = HashMap::new();
    let mut tokens = HashMap::new();
    for finding in findings {
        let rule = Rule::named(finding.code);
        let place = site.sources().locate(location(&finding).start);
        // These two are not about the entry or the line at which they are shown.
        let is_apart = matches!(rule, Some(Rule::UnknownModule | Rule::MissingValue));
        let subject =
            finding.path.clone().filter(|_| !is_apart).unwrap_or_else(|| finding.message.clone());
        let entry = (place.as_ref().map(|place| place.file.name().to_owned()), subject);
        let line = (entry.clone(), place.map(|place| place.line));
        let entry = (entry, None);
        let is_about_entry =
            matches!(rule, Some(Rule::NeverWins | Rule::UnusedKey | Rule::Redundant));
        let is_about_token = finding.path.is_some()
            && matches!(rule, Some(Rule::Syntax | Rule::MissingReference | Rule::UndefinedFact));
        let earlier = taken.get(if is_about_entry { &entry } else { &line });
        let mut at = earlier.copied().unwrap_or(all.len());
        if is_about_token {
            at = *tokens.entry(location(&finding)).or_insert(at);
        }
        if let Some(earlier) = all.get_mut(at) {
            earlier.cover(finding);
        } else {
            taken.entry(entry).or_insert(all.len());
            taken.insert(line, all.len());
            all.push(Joined { finding, covered: Vec::new() });
        }
    }
    all
}

impl Joined {
    fn cover(&mut self, other: Diagnostic) {
        let finding = &mut self.finding;
        finding.severity = finding.severity.min(other.severity);
        let note = format!("also, {}", other.message);
        if self.covered.len() < MAX_SHOWN
            && other.message != finding.message
            && !finding.notes.contains(&note)
        {
            finding.notes.push(note);
        }
        self.covered.push(other);
    }
}
