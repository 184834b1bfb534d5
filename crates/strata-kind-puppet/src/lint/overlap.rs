//! Joins findings that have one cause.
//!
//! Findings about one key on one line are one. So are a finding about a whole entry and a finding of
//! an earlier rule anywhere in that entry, and findings about a token that keys share through an anchor.
//! The earlier rule wins, and its notes say the rest.
//!
//! For example, `port: "%{facts.prot}"` gets `undefined-fact`, and also `unused-key` if nothing reads it.
//! The user sees the first, with the note "also, nothing reads `port`".

use std::collections::BTreeMap;

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, Span, count};
use strata_site::lint::{Joined, Rule, has_rule, location};

use crate::Site;

/// Bounds the notes that a finding takes over.
const MAX_SHOWN: usize = 5;

pub(super) fn join(site: &Site, mut findings: Vec<Diagnostic>) -> Vec<Joined> {
    findings.sort_by_cached_key(|finding| Rule::named(finding.code));
    let mut all: Vec<Joined> = Vec::new();
    // Each of these holds positions in `all`.
    let mut by_entry = HashMap::new();
    let mut by_line = HashMap::new();
    let mut by_token = HashMap::new();
    for finding in findings {
        let rule = Rule::named(finding.code);
        let place = site.sources().locate(location(&finding).start);
        let file = place.as_ref().map(|place| place.file.name().to_owned());
        let entry = (file, subject(&finding));
        let line = (entry.clone(), place.map(|place| place.line));

        let is_about_entry =
            matches!(rule, Some(Rule::NeverWins | Rule::UnusedKey | Rule::Redundant));
        let is_about_token = finding.path.is_some()
            && matches!(rule, Some(Rule::Syntax | Rule::MissingReference | Rule::UndefinedFact));
        let earlier = if is_about_entry { by_entry.get(&entry) } else { by_line.get(&line) };
        let mut position = earlier.copied().unwrap_or(all.len());
        if is_about_token {
            position = *by_token.entry(location(&finding)).or_insert(position);
        }

        if let Some(earlier) = all.get_mut(position) {
            cover(earlier, finding);
        } else {
            by_entry.entry(entry).or_insert(position);
            by_line.insert(line, position);
            all.push(Joined { finding, covered: Vec::new() });
        }
    }
    all
}

/// Makes one finding of all those about one undefined variable, or about one level that does not decrypt.
/// It stays at the first place.
///
/// Call it last, so that each filter and each `allow` comment has seen its own place.
pub fn join_variables(findings: &mut Vec<Diagnostic>) {
    join_ciphertexts(findings);
    // For each message and hint, the position of its first finding and the number of all.
    let mut variables = BTreeMap::new();
    for finding in std::mem::take(findings) {
        if finding.code != Rule::UndefinedFact.code() || finding.hide_source {
            findings.push(finding);
            continue;
        }
        let identity = (finding.message.clone(), finding.hint.clone());
        let (position, tokens) = variables.entry(identity).or_insert((findings.len(), 0));
        *tokens += 1;
        let Some(first) = findings.get_mut(*position) else {
            findings.push(finding);
            continue;
        };
        if *tokens <= MAX_SHOWN {
            *first = first.clone().label(location(&finding), "also here");
        }
        // Keep what the finding has taken over from other rules.
        let new_notes: Vec<_> =
            finding.notes.into_iter().filter(|note| !first.notes.contains(note)).collect();
        first.notes.extend(new_notes);
        first.severity = first.severity.min(finding.severity);
    }
    for (position, tokens) in variables.into_values().filter(|(_, tokens)| *tokens > 1) {
        findings[position].notes.push(format!("{tokens} tokens use it"));
    }
}

/// Keeps only the first finding about each level that does not decrypt.
fn join_ciphertexts(findings: &mut Vec<Diagnostic>) {
    // For each level, the position of its first finding and the number of the others.
    let mut levels: HashMap<Span, (usize, usize)> = HashMap::new();
    for finding in std::mem::take(findings) {
        if let [level] = &finding.labels[..]
            && finding.code == Rule::IgnoredData.code()
        {
            let (first, others) = levels.entry(level.span).or_insert((findings.len(), 0));
            if *first < findings.len() {
                *others += 1;
                continue;
            }
        }
        findings.push(finding);
    }
    for (first, others) in levels.into_values().filter(|(_, others)| *others > 0) {
        findings[first].notes.push(format!("the level has {}", count(others, "more such value")));
    }
}

/// Returns what two findings must have in common to be joined. That is usually their key.
fn subject(finding: &Diagnostic) -> String {
    // The first two are not about the entry at which they are shown. An exposed secret must not be a
    // mere note of another finding.
    const STAND_ALONE: [Rule; 6] = [
        Rule::UnknownModule,
        Rule::MissingValue,
        Rule::PlaintextSecret,
        Rule::DamagedSecret,
        Rule::UnknownClass,
        Rule::FailingHost,
    ];
    match &finding.path {
        Some(key) if !has_rule(finding, &STAND_ALONE) => key.clone(),
        _ => finding.message.clone(),
    }
}

/// Makes a finding stand for an `other` one too.
fn cover(joined: &mut Joined, other: Diagnostic) {
    let finding = &mut joined.finding;
    finding.severity = finding.severity.min(other.severity);
    let note = format!("also, {}", other.message);
    if joined.covered.len() < MAX_SHOWN
        && other.message != finding.message
        && !finding.notes.contains(&note)
    {
        finding.notes.push(note);
    }
    joined.covered.push(other);
}
