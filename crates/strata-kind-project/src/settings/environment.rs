//! The fact that gives a host of a project its environment.

use strata_lookup::Facts;
use strata_repository::Settings;
use strata_value::{Key, Kind, Value};

use super::ProjectSettings;

/// The path of a fact, such as `placement.stage`. The default is `environment`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EnvironmentFact(Vec<Key>);

impl Default for EnvironmentFact {
    fn default() -> Self {
        Self::new("environment")
    }
}

impl EnvironmentFact {
    /// Returns the fact that `environment-fact` names, or else the default.
    pub fn of(settings: &Settings) -> Self {
        settings.of_kind::<ProjectSettings>().map_or_default(|own| own.environment_fact.clone())
    }

    /// The path may start with `facts.`, as it does in a condition.
    pub(crate) fn new(path: &str) -> Self {
        Self(path.trim_prefix("facts.").split('.').map(Key::new).collect())
    }

    /// Sets the environment of a host that has the fact. Otherwise it keeps the one of its directory or inventory.
    pub(crate) fn applied_to(&self, mut host: Facts) -> Facts {
        host.environment = self.value_of(&host).or(host.environment.take());
        host
    }

    fn value_of(&self, host: &Facts) -> Option<String> {
        // Ignore a facts file that cannot be read. It fails the host later, when its layers are chosen.
        let mut value = Value::map(host.along(std::slice::from_ref(&self.0)).ok()?);
        for name in &self.0 {
            value = value.as_map()?.get(*name)?.clone();
        }
        match value.kind() {
            Kind::String(name) => Some(name.to_string()),
            Kind::Int(number) => Some(number.to_string()),
            _ => None,
        }
    }
}
