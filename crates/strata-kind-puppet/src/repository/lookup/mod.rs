//! `strata lookup` for one host of a Hiera tree.
//!
//! A plain lookup reads only the files that Puppet would. An explanation must hide secrets, so it also builds a
//! [`Fleet`] of this one host. That fleet is the *judge*: it knows which keys the code and the data declare secret.

mod missing;
mod options;

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, Report, one_line};
use strata_fetch::vault::Vault;
use strata_files::Decrypt;
use strata_hiera::{Facts, Host, LookupKey, Query, Tree};
use strata_repository::lookup::{HostAnswers, KeyAnswer, LookupRequest};
use strata_secrets::HieraEyaml;
use strata_site::Ciphertext;

use super::PuppetSite;
use crate::Fleet;
use crate::notes::{absent_datadirs, note_of_merge};
use missing::Summary;

struct HieraHost<'h> {
    request: &'h LookupRequest,
    tree: &'h Tree,
    host: Host<'h>,
    /// Marks the secrets that a lookup does not know. A plain lookup prints them, as Puppet does.
    judge: Option<&'h Fleet>,
    /// Sums up the warnings in one, if the host has no facts.
    summary: Option<Summary>,
}

pub(super) fn look_up(
    site: PuppetSite<'_>,
    facts: &Facts,
    request: &LookupRequest,
) -> Result<HostAnswers, Diagnostics> {
    let is_plain = !request.is_blamed && !request.is_explained;
    let needs_fleet = !is_plain || request.follows_code;
    let fleet = if needs_fleet { Some(Arc::new(site.fleet_of_one(facts)?)) } else { None };
    let decrypt: Arc<dyn Decrypt> =
        if request.keeps_ciphertext { Arc::new(Ciphertext) } else { Arc::new(HieraEyaml::new()) };
    let mut tree = site.tree(facts)?.with_decrypt(decrypt);
    let mut answers = HostAnswers {
        sources: Arc::clone(tree.sources()),
        merge: request.merge_for(fleet.as_deref().map(Fleet::any)),
        ..HostAnswers::default()
    };
    if request.is_explained && !request.wants_all && !tree.unknown_levels().is_empty() {
        answers.after_explanation = paths_in_vault(&tree, facts, &request.keys);
    }
    let vault = request.server.as_ref().and_then(|server| server.downcast_ref::<Vault>());
    if let Some(vault) = vault {
        tree = tree.with_functions(vault.functions());
    }
    let judge = if is_plain { None } else { fleet };
    let interpreter = crate::catalog::interpreter(&tree, facts, judge.clone());
    let tree = &tree.with_interpreter(interpreter);
    let summary = (request.sums_up_warnings && site.lacks_facts())
        .then(|| Summary::new(site.setup.is_found_in_checkout()));
    let host = tree.host(facts.clone());
    let host = HieraHost { request, tree, host, judge: judge.as_deref(), summary };

    if let Err(errors) = host.ask(&mut answers) {
        answers.errors = host.safe_to_show(errors);
    }
    answers.unread_levels = absent_datadirs(tree, &host.host);
    answers.unread_levels.extend(vault.and_then(Vault::denial));
    answers.warnings = host.take_warnings();
    answers.fleet = judge.clone().map(|fleet| fleet as _);
    if answers.lacks_keys(request) && answers.unread_levels.is_empty() {
        let key = &answers.keys[0].key;
        answers.siblings = host.host.sibling_keys(key).unwrap_or_default();
        // Build a fleet to explain the miss: the code can say why a parameter is missing, and the levels why a member is.
        if judge.is_none() && (!key.segments().is_empty() || key.as_str().contains("::")) {
            answers.fleet = site.fleet_of_one(facts).ok().map(|fleet| Arc::new(fleet) as _);
        }
        answers.notes.push(host.take_warnings());
    }
    host.add_notes(&mut answers);
    Ok(answers)
}

impl HieraHost<'_> {
    /// Fills in what the request wants: all keys, some keys, or the `lookup_options`.
    fn ask(&self, answers: &mut HostAnswers) -> Result<(), Diagnostics> {
        let Self { request, host, .. } = self;
        let query = &request.query(answers.merge.as_ref());
        let ask = |key, query: &Query<'_>| self.answer(key, query);
        if request.wants_all {
            let keys = host.keys().map_err(Report::into_diagnostics)?;
            answers.unknown_levels = host.unknown_levels().map_err(Report::into_diagnostics)?;
            answers.keys = keys.into_iter().map(|key| ask(key, query)).collect();
            return Ok(());
        }
        let parse = |text: &str| {
            let query = Query { merge: query.merge, ..Query::default() };
            let has_value = |key: &LookupKey| matches!(host.query_key(key, &query), Ok(Some(_)));
            Ok(LookupKey::parse_typed(text, host.dialect(), has_value).map_err(|error| *error)?)
        };
        if request.wants_options {
            let keys: Result<Vec<_>, Diagnostics> =
                request.keys.iter().map(|it| parse(it)).collect();
            let options = options::explain(host, keys?.first(), self.tree.sources());
            answers.options = Some(options.map_err(Report::into_diagnostics)?);
        }
        if request.is_explained || !request.wants_options {
            answers.keys = request.ask_in_turn(query, parse, ask)?;
        }
        Ok(())
    }

    fn answer(&self, key: LookupKey, query: &Query<'_>) -> KeyAnswer {
        let Some(judge) = self.judge else {
            let result = self.host.query_key(&key, query).map_err(Report::into_diagnostics);
            return KeyAnswer::new(key, result);
        };
        if self.request.is_explained {
            let explanation = judge.with_explanation_marked(&key, self.host.explain(&key, query));
            return KeyAnswer::explained(key, explanation);
        }
        let result = self.host.query_key(&key, query);
        let mut result = result.map_err(|errors| self.safe_to_show(errors.into_diagnostics()));
        if let Ok(Some(answer)) = &mut result {
            answer.value = judge.with_secrets_marked(&key, &answer.value);
        }
        KeyAnswer::new(key, result)
    }

    /// Hides the parts of messages that may be from a secret.
    fn safe_to_show(&self, messages: Diagnostics) -> Diagnostics {
        match self.judge {
            Some(judge) => judge.with_tokens_hidden(messages),
            None => messages,
        }
    }

    fn take_warnings(&self) -> Diagnostics {
        self.safe_to_show(match &self.summary {
            Some(summary) => summary.warnings(&self.host, self.judge, &self.missing_modules()),
            None => self.host.take_warnings().into_diagnostics(),
        })
    }

    fn add_notes(&self, answers: &mut HostAnswers) {
        if !self.summary.as_ref().is_some_and(Summary::is_given) {
            let warning = crate::missing_modules_warning(&self.missing_modules());
            answers.notes.extend(warning.map(Diagnostics::from));
        }
        let has_succeeded = answers.errors.is_empty()
            && answers.unread_levels.is_empty()
            && answers.keys.iter().all(|answer| answer.value().is_some());
        let has_own_merge = self.request.merge.is_some() || self.request.follows_code;
        if let [key] = &self.request.keys[..]
            && has_succeeded
            && !has_own_merge
        {
            answers.notes.extend(note_of_merge(self.tree, &self.host, key).map(Diagnostics::from));
        }
    }

    /// Lists the modules that the lookup needed, and that the Puppetfile has and the checkout lacks.
    fn missing_modules(&self) -> BTreeSet<String> {
        let needed = self.tree.absent_modules();
        if needed.is_empty() {
            return BTreeSet::new();
        }
        let mut missing = crate::missing_modules(self.tree);
        missing.retain(|name| needed.contains(name));
        missing
    }
}

/// Lists the paths that Puppet reads for some keys if Vault has none of them. `tree` is not in use yet.
fn paths_in_vault(tree: &Tree, host: &Facts, keys: &[String]) -> String {
    let vault = Vault::new(None);
    let tree = tree.twin().with_decrypt(Arc::new(Ciphertext)).with_functions(vault.functions());
    let host = tree.host(host.clone());
    for key in keys {
        // The real lookup reports any error.
        let _ = host.query(&[key], &Query::default());
    }
    let paths: Vec<_> =
        vault.paths().iter().map(|path| format!("  {}\n", one_line(path))).collect();
    let head = "\nPuppet reads these paths in Vault, until one has the secret:\n";
    if paths.is_empty() { String::new() } else { head.to_owned() + &paths.concat() }
}
