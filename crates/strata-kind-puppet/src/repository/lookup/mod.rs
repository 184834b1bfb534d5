//! One host of a Hiera tree.

mod missing;
mod options;

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, Report, SourceMap, one_line};
use strata_fetch::vault::Vault;
use strata_files::Decrypt;
use strata_hiera::{
    Answer, Dialect, Explanation, Facts, Host, LookupKey, Query, Tree, UnknownLevel,
};
use strata_repository::lookup::{HostLookup, LookupOptions};
use strata_secrets::HieraEyaml;
use strata_site::{AnyFleet, Ciphertext};
use strata_value::Value;

use super::PuppetSite;
use crate::Fleet;
use crate::notes::{absent_datadirs, note_of_merge};
use missing::Summary;

pub(super) struct OpenTree {
    tree: Tree,
    /// Marks the secrets that a lookup does not know. A plain lookup prints them, as Puppet does.
    judge: Option<Arc<Fleet>>,
    merge: Option<Value>,
    has_own_merge: bool,
    vault: Option<Vault>,
    /// For `--explain`.
    vault_paths: Vec<String>,
    /// For a host without facts.
    summary: Option<Summary>,
}

struct HieraHost<'s> {
    site: &'s OpenTree,
    host: Host<'s>,
}

impl OpenTree {
    pub(super) fn open(
        site: PuppetSite<'_>,
        host: &Facts,
        options: LookupOptions,
    ) -> Result<Self, Diagnostics> {
        let LookupOptions { keys, mut merge, follows_code, is_explained, server, .. } = options;
        let vault = server.and_then(|server| server.downcast::<Vault>().ok()).map(|vault| *vault);
        let is_plain = !options.is_blamed && !is_explained;
        let fleet = if is_plain && !follows_code { None } else { Some(site.fleet_of_one(host)?) };
        let decrypt: Arc<dyn Decrypt> = if options.keeps_ciphertext {
            Arc::new(Ciphertext)
        } else {
            Arc::new(HieraEyaml::new())
        };
        let mut tree = site.tree(host)?.with_decrypt(decrypt);

        let has_own_merge = merge.is_some() || follows_code;
        if let Some(fleet) = fleet.as_ref().filter(|_| follows_code) {
            let mut keys =
                keys.iter().filter_map(|key| (fleet as &dyn AnyFleet).typed_key(key).ok());
            merge = keys.find_map(|key| fleet.merging_call(&key)?.merge);
        }
        let mut vault_paths = Vec::new();
        if is_explained && !tree.unknown_levels().is_empty() {
            vault_paths =
                paths_in_vault(tree.twin().with_decrypt(Arc::new(Ciphertext)), host, &keys);
        }
        if let Some(vault) = &vault {
            tree = tree.with_functions(vault.functions());
        }
        let judge = fleet.filter(|_| !is_plain).map(Arc::new);
        let interpreter = crate::catalog::interpreter(&tree, host, judge.clone());
        let tree = tree.with_interpreter(interpreter);
        let summary = (options.sums_up_warnings && site.lacks_facts())
            .then(|| Summary::new(site.setup.is_found_in_checkout()));
        Ok(Self { tree, judge, merge, has_own_merge, vault, vault_paths, summary })
    }

    pub(super) fn host(&self, facts: Facts) -> impl HostLookup {
        HieraHost { site: self, host: self.tree.host(facts) }
    }

    /// Lists the modules that the lookup needed, and that the Puppetfile has and the checkout lacks.
    fn missing_modules(&self) -> BTreeSet<String> {
        let needed = self.tree.absent_modules();
        if needed.is_empty() {
            return BTreeSet::new();
        }
        let mut missing = crate::missing_modules(&self.tree);
        missing.retain(|name| needed.contains(name));
        missing
    }
}

impl HostLookup for HieraHost<'_> {
    fn sources(&self) -> &SourceMap {
        self.site.tree.sources()
    }

    fn dialect(&self) -> Dialect {
        self.host.dialect()
    }

    fn merge(&self) -> Option<&Value> {
        self.site.merge.as_ref()
    }

    fn fleet(&self) -> Option<&dyn AnyFleet> {
        Some(self.site.judge.as_deref()?)
    }

    fn query_key(&self, key: &LookupKey, query: &Query<'_>) -> Result<Option<Answer>, Diagnostics> {
        self.host.query_key(key, query).map_err(Report::into_diagnostics)
    }

    fn unread_levels(&self) -> Diagnostics {
        let mut errors = absent_datadirs(&self.site.tree, &self.host);
        errors.extend(self.site.vault.as_ref().and_then(Vault::denial));
        errors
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
        let paths: Vec<_> =
            self.site.vault_paths.iter().map(|path| format!("  {}\n", one_line(path))).collect();
        let head = "\nPuppet reads these paths in Vault, until one has the secret:\n";
        if paths.is_empty() { String::new() } else { head.to_owned() + &paths.concat() }
    }

    fn safe_to_show(&self, messages: Diagnostics) -> Diagnostics {
        match &self.site.judge {
            Some(judge) => judge.with_tokens_hidden(messages),
            None => messages,
        }
    }

    fn take_warnings(&self) -> Diagnostics {
        let OpenTree { judge, summary, .. } = self.site;
        let warnings = match summary {
            Some(summary) => {
                summary.warnings(&self.host, judge.as_deref(), &self.site.missing_modules())
            }
            None => self.host.take_warnings().into_diagnostics(),
        };
        self.safe_to_show(warnings)
    }

    fn notes(&self, found: Option<&str>) -> Vec<Diagnostics> {
        let site = self.site;
        let mut notes = Vec::new();
        if !site.summary.as_ref().is_some_and(Summary::is_given) {
            notes.extend(crate::missing_modules_warning(&site.missing_modules()));
        }
        if let (Some(key), false) = (found, site.has_own_merge) {
            notes.extend(note_of_merge(&site.tree, &self.host, key));
        }
        notes.into_iter().map(Diagnostics::from).collect()
    }
}

/// Lists the paths that Puppet reads for some keys if Vault has none of them. `tree` is not in use yet.
fn paths_in_vault(tree: Tree, host: &Facts, keys: &[String]) -> Vec<String> {
    let vault = Vault::new(None);
    let tree = tree.with_functions(vault.functions());
    let host = tree.host(host.clone());
    for key in keys {
        // The real lookup reports any error.
        let _ = host.query(&[key], &Query::default());
    }
    vault.paths()
}
