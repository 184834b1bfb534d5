//! One host of a Hiera tree.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, Report, SourceMap};
use strata_fetch::vault::Vault;
use strata_files::Decrypt;
use strata_hiera::{
    Answer, Dialect, Explanation, Facts, Host, LookupKey, Query, Tree, UnknownLevel,
};
use strata_secrets::HieraEyaml;
use strata_site::{AnyFleet, Ciphertext, Fleet};
use strata_value::Value;
use strata_workspace::Workspace;

use super::missing::Summary;
use super::subject::Subject;
use super::{Args, merge_in_code, options, vault};
use crate::global::{Global, MessageFormat};

pub(super) struct HieraSite {
    tree: Tree,
    /// Marks the secrets that a lookup does not know. A plain lookup prints them, as Puppet does.
    judge: Option<Arc<Fleet>>,
    pub merge: Option<Value>,
    has_own_merge: bool,
    vault: Option<Vault>,
    /// For `--explain`.
    vault_paths: Vec<String>,
    /// For a host without facts.
    summary: Option<Summary>,
}

struct HieraHost<'s> {
    site: &'s HieraSite,
    host: Host<'s>,
}

impl HieraSite {
    pub(super) fn open(
        args: &Args,
        workspace: &Workspace,
        host: &Facts,
        global: Global,
    ) -> Result<Self, Diagnostics> {
        let is_plain = !args.blame && args.explain.is_none();
        let judge = if is_plain { None } else { Some(Arc::new(workspace.fleet_of_one(host)?)) };
        // `--blame` hides secrets, so it needs no key.
        let decrypt: Arc<dyn Decrypt> = if args.blame && !args.reveal {
            Arc::new(Ciphertext)
        } else {
            Arc::new(HieraEyaml::new())
        };
        let mut tree = workspace.tree(host)?.with_decrypt(decrypt);

        let code = if args.follows_code() && is_plain {
            Some(workspace.fleet_of_one(host)?)
        } else {
            None
        };
        let merge = args.merge_option(judge.as_deref().or(code.as_ref()))?;
        let mut vault_paths = Vec::new();
        if args.explain.is_some() && !tree.unknown_levels().is_empty() {
            let without_key = tree.twin().with_decrypt(Arc::new(Ciphertext));
            vault_paths = vault::paths(without_key, host, &args.keys);
        }
        let vault = vault::open(args.vault)?;
        if let Some(vault) = &vault {
            tree = tree.with_functions(vault.functions());
        }
        let interpreter = strata_site::catalog::interpreter(&tree, host, judge.clone());
        let tree = tree.with_interpreter(interpreter);
        let is_for_people =
            !args.strict() && !global.verbose && global.message_format == MessageFormat::Full;
        let summary = (is_for_people && workspace.lacks_facts())
            .then(|| Summary::new(workspace.is_found_in_checkout()));
        let has_own_merge = args.merge.is_some();
        Ok(Self { tree, judge, merge, has_own_merge, vault, vault_paths, summary })
    }

    pub(super) fn host(&self, facts: Facts) -> impl Subject {
        HieraHost { site: self, host: self.tree.host(facts) }
    }

    /// Lists the modules that the lookup needed, and that the Puppetfile has and the checkout lacks.
    fn missing_modules(&self) -> BTreeSet<String> {
        let needed = self.tree.absent_modules();
        if needed.is_empty() {
            return BTreeSet::new();
        }
        let mut missing = strata_site::missing_modules(&self.tree);
        missing.retain(|name| needed.contains(name));
        missing
    }
}

impl Subject for HieraHost<'_> {
    fn sources(&self) -> &SourceMap {
        self.site.tree.sources()
    }

    fn dialect(&self) -> Dialect {
        self.host.dialect()
    }

    fn fleet(&self) -> Option<&dyn AnyFleet> {
        Some(self.site.judge.as_deref()?)
    }

    fn query(&self, keys: &[&str], query: &Query<'_>) -> Result<Option<Answer>, Diagnostics> {
        self.host.query(keys, query).map_err(Report::into_diagnostics)
    }

    fn query_key(&self, key: &LookupKey, query: &Query<'_>) -> Result<Option<Answer>, Diagnostics> {
        self.host.query_key(key, query).map_err(Report::into_diagnostics)
    }

    fn explain(&self, key: &LookupKey, query: &Query<'_>) -> Explanation {
        let explanation = self.host.explain(key, query);
        match &self.site.judge {
            Some(judge) => judge.with_explanation_marked(key, explanation),
            None => explanation,
        }
    }

    fn keys(&self) -> Result<(Vec<LookupKey>, Vec<UnknownLevel>), Diagnostics> {
        let keys = self.host.keys().map_err(Report::into_diagnostics)?;
        Ok((keys, self.host.unknown_levels().map_err(Report::into_diagnostics)?))
    }

    fn sibling_keys(&self, key: &LookupKey) -> Vec<LookupKey> {
        self.host.sibling_keys(key).unwrap_or_default()
    }

    fn with_secrets_marked(&self, key: &LookupKey, value: &Value) -> Value {
        match &self.site.judge {
            Some(judge) => judge.with_secrets_marked(key, value),
            None => value.clone(),
        }
    }

    fn explain_options(&self, key: Option<&LookupKey>) -> Result<(String, Value), Diagnostics> {
        options::explain(&self.host, key, self.sources()).map_err(Report::into_diagnostics)
    }

    fn after_explanation(&self) -> String {
        vault::text(&self.site.vault_paths)
    }

    fn safe_to_show(&self, messages: Diagnostics) -> Diagnostics {
        match &self.site.judge {
            Some(judge) => judge.with_tokens_hidden(messages),
            None => messages,
        }
    }

    fn take_warnings(&self) -> Diagnostics {
        let HieraSite { judge, vault, summary, .. } = self.site;
        let warnings = match summary {
            Some(summary) => {
                summary.warnings(&self.host, judge.as_deref(), &self.site.missing_modules())
            }
            None => self.host.take_warnings().into_diagnostics(),
        };
        let mut warnings = self.safe_to_show(warnings);
        warnings.extend(vault.iter().flat_map(Vault::take_warnings));
        warnings
    }

    fn notes(&self, found: Option<&str>) -> Vec<Diagnostics> {
        let site = self.site;
        let mut notes = Vec::new();
        if !site.summary.as_ref().is_some_and(Summary::is_given) {
            notes.extend(strata_site::missing_modules_warning(&site.missing_modules()));
        }
        if let (Some(key), false) = (found, site.has_own_merge) {
            notes.extend(merge_in_code::note(&site.tree, &self.host, key));
        }
        notes.into_iter().map(Diagnostics::from).collect()
    }
}
