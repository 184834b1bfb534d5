//! Checks the `%{…}` tokens in paths and values: `undefined-fact` if no host has the variable, `syntax` if malformed.

use hashbrown::HashMap;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_hiera::Scope as _;
use strata_hiera::index::{MAX_TOKENS, Section, Tokens};
use strata_site::lint::{Report, Rule};
use strata_site::secrets::suggests_secret;
use strata_value::Key;

use super::Focus;
use crate::hosts::Host;
use crate::keys::IndexedKey;
use crate::question::{Counted, has_too_many_tokens};
use crate::{Site, legacy_facts};

const ESCAPE: &str = "if this is plain text, write `%{` as `%{literal('%')}{`";

/// The number of hosts whose facts are searched for a similar name.
const SAMPLE: usize = 20;

/// For each variable that was met, its finding without a location, or `None` if it is fine.
type Undefined = HashMap<String, Option<Diagnostic>>;

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    let mut known = Undefined::new();
    if focus == Focus::Site {
        for level in site.hierarchy.levels.iter().filter(|level| level.section() != Section::Plan) {
            report.findings.extend(undefined_in(site, level.tokens(), &mut known));
        }
    }
    for file in focus.files_in_use(site) {
        for (entry, tokens) in file.map.iter().zip(file.tokens.iter()) {
            let malformed = tokens.errors.iter().map(|error| Rule::Syntax.adopt(error.clone()));
            for mut finding in malformed.chain(undefined_in(site, tokens, &mut known)) {
                // A bad token in a secret is probably just a part of the password, so the finding must not quote it.
                if site.secrets().has_token(entry) || looks_accidental(entry.key, tokens) {
                    finding.hide_source = true;
                    finding.message = format!(
                        "the secret `{}` contains a `%{{…}}` that cannot be resolved",
                        entry.key
                    );
                    finding.hint = Some(ESCAPE.to_owned());
                }
                report.findings.push(finding.path(entry.key.to_string()));
            }
        }
    }
}

fn undefined_in(site: &Site, tokens: &Tokens, known: &mut Undefined) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    for used in &tokens.variables {
        let verdict = known.entry_ref(&used.name).or_insert_with(|| undefined(site, &used.name));
        if let Some(finding) = verdict {
            findings.push(finding.clone().at(used.span, ""));
        }
    }
    findings
}

/// Reports a key whose references multiply past the limit. It counts the tokens instead of resolving them, which would take long.
pub(super) fn too_many(site: &Site, key: &IndexedKey) -> Option<Diagnostic> {
    let name = key.name.root();
    let written = site.definitions(key).next()?;
    has_too_many_tokens(site, name, Counted::Cheapest).then(|| {
        Rule::Syntax
            .finding(format!("the lookup of `{name}` resolves more than {MAX_TOKENS} tokens"))
            .at(span(written.entry.key_origin), "")
            .path(key.name.as_str())
            .hint("use fewer references between keys")
    })
}

/// Whether a key is named like a secret, and none of its tokens names a key or a structured fact.
fn looks_accidental(key: Key, tokens: &Tokens) -> bool {
    key.as_str().is_some_and(suggests_secret)
        && tokens.keys.is_empty()
        && !tokens.variables.iter().any(|used| used.name.starts_with("facts."))
}

/// Makes the finding for a variable, without a location, if all hosts lack it.
fn undefined(site: &Site, variable: &str) -> Option<Diagnostic> {
    if !site.hosts.all_lack(variable) {
        return None;
    }
    let parent = site.hosts.iter().find_map(|host| host.defined_prefix(variable));
    let effect = match &parent {
        Some((_, parent)) if parent.as_str().is_some() => {
            "the path leads into a string, so Puppet fails"
        }
        Some(_) => "the token expands to nothing",
        None => "the token expands to nothing; in a value, it makes Puppet 8 fail",
    };
    let finding = Rule::UndefinedFact.finding(format!("no host defines `{variable}`")).note(effect);
    let close = site.hosts.iter().take(SAMPLE).find_map(|host| similar(host, variable));
    Some(match close {
        Some(close) => finding.hint(format!("did you mean `{close}`?")),
        None if parent.is_some() => finding.hint("correct the name, or export the facts again"),
        None => finding
            .note("if a node classifier sets it, add `# strata: allow(undefined-fact)`")
            .hint(format!("correct the name; {ESCAPE}")),
    })
}

/// Finds where a legacy fact has moved, or corrects the first segment that is undefined.
///
/// In `facts.os.relaese.major`, the host has `facts.os`. So `relaese` is compared with the keys there.
fn similar(host: &Host, variable: &str) -> Option<String> {
    let (start, parent) = if let Some((length, parent)) = host.defined_prefix(variable) {
        (length + ".".len(), parent)
    } else {
        let colons = variable.len() - variable.trim_start_matches("::").len();
        (colons, host.variable("facts")?)
    };
    let siblings = parent.as_map()?.iter().filter_map(|entry| entry.key.as_str());
    let (before, rest) = variable.split_at(start);
    if let Some(moved) = legacy_facts::equal_fact(rest).map(|path| format!("facts.{path}"))
        && host.lookup(&moved).is_some()
    {
        return Some(moved);
    }
    let (segment, after) = rest.split_at(rest.find('.').unwrap_or(rest.len()));
    let close = did_you_mean(segment, siblings.chain(["facts", "trusted"]))?;
    let corrected = format!("{before}{close}{after}");
    host.lookup(&corrected).is_some().then_some(corrected)
}
