//! One host of a layered manifest or a CCM document.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::DecryptSops;
use strata_hiera::{Answer, Dialect, Explanation, Facts, FoundIn, LookupKey, Query, UnknownLevel};
use strata_site::AnyFleet;
use strata_site::layered::LayeredFleet;
use strata_value::Value;
use strata_workspace::{Workspace, compile, only_for_hiera};

use super::Args;
use super::subject::Subject;
use crate::interrupt;

pub(super) struct LayeredHost(LayeredFleet);

impl LayeredHost {
    pub(super) fn open(
        args: &Args,
        workspace: &Workspace,
        host: Facts,
    ) -> Result<Self, Diagnostics> {
        // An explanation never shows a secret, so it needs no key.
        let sops = (args.reveal && args.explain.is_none())
            .then(|| Arc::new(compile::sops(interrupt::flag())) as Arc<dyn DecryptSops>);
        workspace.project_of_one(host, sops).map(Self)
    }
}

impl Subject for LayeredHost {
    fn sources(&self) -> &SourceMap {
        self.0.source_map()
    }

    fn dialect(&self) -> Dialect {
        Dialect::Hiera
    }

    fn fleet(&self) -> Option<&dyn AnyFleet> {
        Some(&self.0)
    }

    fn query(&self, keys: &[&str], query: &Query<'_>) -> Result<Option<Answer>, Diagnostics> {
        for key in keys {
            let key = LookupKey::parse(key, self.dialect()).map_err(|error| *error)?;
            if let Some(answer) = self.query_key(&key, query)? {
                return Ok(Some(answer));
            }
        }
        let default = keys.first().zip(query.default);
        Ok(default.map(|(key, value)| Answer {
            key: (*key).to_owned(),
            value: value.clone(),
            found_in: FoundIn::Default,
        }))
    }

    fn query_key(&self, key: &LookupKey, _: &Query<'_>) -> Result<Option<Answer>, Diagnostics> {
        let answer =
            |value| Answer { key: key.as_str().to_owned(), value, found_in: FoundIn::Data };
        Ok(self.0.value(0, key)?.map(answer))
    }

    fn explain(&self, key: &LookupKey, query: &Query<'_>) -> Explanation {
        self.0.explain(0, key, query)
    }

    fn keys(&self) -> Result<(Vec<LookupKey>, Vec<UnknownLevel>), Diagnostics> {
        // A host that fails may seem to have no keys.
        self.0.value(0, &LookupKey::root_only(""))?;
        Ok((self.0.keys_to_print(0).into_iter().cloned().collect(), Vec::new()))
    }

    fn sibling_keys(&self, _: &LookupKey) -> Vec<LookupKey> {
        self.0.keys_of(0).into_iter().cloned().collect()
    }

    fn with_secrets_marked(&self, key: &LookupKey, value: &Value) -> Value {
        self.0.with_secrets_marked(key, value)
    }

    fn explain_options(&self, _: Option<&LookupKey>) -> Result<(String, Value), Diagnostics> {
        Err(only_for_hiera("`--explain-options`"))
    }
}
