//! `undefined-fact`, and `syntax` for the tokens in values.

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_hiera::Scope as _;
use strata_hiera::index::{MAX_TOKENS, Section, Tokens};
use strata_value::Key;

use super::{Report, Rule, span};
use crate::Site;
use crate::keys::IndexedKey;
use crate::question::{Counted, has_too_many_tokens};
use crate::secrets::suggests_secret;

const ESCAPE: &str = "if this is plain text, write `%{` as `%{literal('%')}{`";

/// The number of hosts whose facts are searched for a similar name.
const SAMPLE: usize = 20;

pub(super) fn check(site: &Site, report: &mut Report) {
    let mut verdicts: HashMap<String, Option<Diagnostic>> = HashMap::new();
    let mut undefined_in = |tokens: &Tokens| -> Vec<Diagnostic> {
        let findings = tokens.variables.iter().filter_map(|used| {
            let verdict =
                verdicts.entry_ref(&used.name).or_insert_with(|| undefined(site, &used.name));
            Some(verdict.clone()?.at(used.span, ""))
        });
        findings.collect()
    };
    for level in site.hierarchy.levels.iter().filter(|level| level.section() != Section::Plan) {
        report.findings.extend(undefined_in(level.tokens()));
    }
    for file in site.hierarchy.files_in_use() {
        for (entry, tokens) in file.map.iter().zip(file.tokens.iter()) {
            let malformed = tokens.errors.iter().map(|error| Rule::Syntax.adopt(error.clone()));
            for mut finding in malformed.chain(undefined_in(tokens)) {
                // Such a token is probably part of a password.
                if site.secrets().of_key(entry.key) || looks_accidental(entry.key, tokens) {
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

/// Refuses a key whose references multiply past the limit. A lookup would first do all the work.
pub(super) fn too_many(site: &Site, key: &IndexedKey) -> Option<Diagnostic> {
    let name = key.name.root();
    let written = key.values.iter().find_map(|link| site.definition(*link))?;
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
    Some(match similar(site, variable) {
        Some(close) => finding.hint(format!("did you mean `{close}`?")),
        None if parent.is_some() => finding.hint("correct the name, or export the facts again"),
        None => finding
            .note("if a node classifier sets it, add `# strata: allow(undefined-fact)`")
            .hint(format!("correct the name; {ESCAPE}")),
    })
}

/// Corrects the first segment that is undefined, or finds where a legacy fact has moved.
fn similar(site: &Site, variable: &str) -> Option<String> {
    site.hosts.iter().take(SAMPLE).find_map(|host| {
        let (start, parent) = match host.defined_prefix(variable) {
            Some((length, parent)) => (length + 1, parent),
            None => {
                (variable.len() - variable.trim_start_matches("::").len(), host.variable("facts")?)
            }
        };
        let (before, rest) = variable.split_at(start);
        let (segment, after) = rest.split_at(rest.find('.').unwrap_or(rest.len()));
        let names = parent.as_map()?.iter().filter_map(|entry| entry.key.as_str());
        let close = did_you_mean(segment, names.chain(["facts", "trusted"]))
            .map(|close| format!("{before}{close}{after}"));
        let structured = match rest {
            "osfamily" => "os.family",
            "operatingsystem" => "os.name",
            "operatingsystemrelease" => "os.release.full",
            "operatingsystemmajrelease" => "os.release.major",
            "lsbdistcodename" => "os.distro.codename",
            "ipaddress" => "networking.ip",
            other => &format!("networking.{other}"),
        };
        [format!("facts.{structured}")]
            .into_iter()
            .chain(close)
            .find(|name| host.lookup(name).is_some())
    })
}
