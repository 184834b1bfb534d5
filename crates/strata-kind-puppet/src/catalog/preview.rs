//! Catalogs of a host with the facts that it would send after an upgrade to Puppet 8. Lint compares them with today's.
//!
//! The upgraded agent reports another version, and withholds the legacy facts, such as `osfamily`.

use strata_diagnostics::Diagnostics;
use strata_hiera::{MapScope, Scope as _};
use strata_site::model::HostId;
use strata_value::{Key, Map, Value};

use super::{Evaluation, HostCatalog, Mode};
use crate::{Fleet, legacy_facts};

/// The variables that have the version of Puppet.
const VERSIONS: [&str; 4] =
    ["aio_agent_version", "clientversion", "puppetversion", "serverversion"];

const UPGRADED_VERSION: &str = "8.10.0";

/// The legacy facts that a host does not send.
#[derive(Clone, Copy)]
pub(crate) enum Withheld {
    /// No upgrade: the host sends all facts, and keeps its version. In the other cases, it reports Puppet 8.
    AsToday,
    None,
    One(Key),
    All,
}

/// Changes the facts that an evaluation sees.
#[derive(Clone)]
pub(super) struct Preview {
    withheld: Withheld,
    /// The variables that a classifier, `--scope` or the main manifest sets. They are not facts.
    variables: Vec<Key>,
    pub notes_hazards: bool,
}

impl Fleet {
    /// Like [`Self::catalog`], with its [hazards](strata_puppet::Hazard).
    ///
    /// Most saved facts lack the legacy ones that an agent of Puppet 7 sends, so this derives them from the structured facts.
    pub(crate) fn preview(
        &self,
        host: HostId,
        withheld: Withheld,
    ) -> Result<HostCatalog, Diagnostics> {
        self.preview_with(host, withheld, true)
    }

    /// Like [`Self::preview`], but faster, because hosts can share work if nothing notes their hazards.
    pub(crate) fn quick_preview(
        &self,
        host: HostId,
        withheld: Withheld,
    ) -> Result<HostCatalog, Diagnostics> {
        self.preview_with(host, withheld, false)
    }

    fn preview_with(
        &self,
        host: HostId,
        withheld: Withheld,
        notes_hazards: bool,
    ) -> Result<HostCatalog, Diagnostics> {
        let facts = &self.facts[host as usize];
        let code = &self.site_of(host).code;
        let of_code = legacy_facts::names().filter(|name| code.sets_variable(&format!("::{name}")));
        let given = facts.parameters().iter().chain(facts.variables()).map(|entry| entry.key);
        let variables = given.chain(of_code.map(Key::new)).collect();
        let preview = Preview { withheld, variables, notes_hazards };
        let mode = if notes_hazards { Mode::Plain } else { Mode::WithReplays };
        self.evaluate(host, Evaluation { mode, preview: Some(&preview), ..Evaluation::default() })
    }
}

impl HostCatalog {
    pub(crate) fn reads_version_of_puppet(&self) -> bool {
        self.facts.iter().any(|name| VERSIONS.contains(&name.trim_start_matches("facts.")))
    }
}

impl Preview {
    /// Returns what code gets for a variable in the preview. `given` is what the host has for it today.
    pub(super) fn apply(
        &self,
        scope: &MapScope,
        name: Key,
        path: &[Key],
        given: Option<Value>,
    ) -> Option<Value> {
        let derived = |fact: Key| {
            scope.lookup(&format!("facts.{}", legacy_facts::equal_fact(fact.as_str()?)?))
        };
        let version = Value::string(UPGRADED_VERSION);
        // A fact as a variable of its own, such as `$osfamily`.
        if name.as_str() != Some("facts") {
            return match given {
                _ if self.variables.contains(&name) => given,
                Some(given) if self.upgrades(name, &given) => Some(version),
                _ if self.withholds(name) => None,
                _ => given.or_else(|| derived(name)),
            };
        }
        // One entry of `$facts`, which needs only a map with that entry, or else all of `$facts`.
        match (path.first(), given.as_ref().and_then(Value::as_map)) {
            (Some(fact), _) if self.withholds(*fact) => Some(Value::map(Map::default())),
            (Some(&fact), Some(facts))
                if facts.get(fact).is_some_and(|value| self.upgrades(fact, value)) =>
            {
                Some(Value::map(Map::from_iter([(fact, version)])))
            }
            (Some(&fact), Some(facts)) if facts.get(fact).is_none() => {
                Some(Value::map(Map::from_iter(derived(fact).map(|value| (fact, value)))))
            }
            (None, Some(facts)) => Some(Value::map(Map::new(
                facts.iter().filter(|entry| !self.withholds(entry.key)).cloned().collect(),
            ))),
            _ => given,
        }
    }

    /// Whether a fact is a version of Puppet that the upgrade changes.
    fn upgrades(&self, fact: Key, given: &Value) -> bool {
        !matches!(self.withheld, Withheld::AsToday)
            && fact.as_str().is_some_and(|name| VERSIONS.contains(&name))
            && !given.as_str().is_some_and(|version| version.starts_with("8."))
    }

    fn withholds(&self, fact: Key) -> bool {
        match self.withheld {
            Withheld::AsToday | Withheld::None => false,
            Withheld::One(only) => only == fact,
            Withheld::All => fact.as_str().is_some_and(legacy_facts::is_legacy),
        }
    }
}
