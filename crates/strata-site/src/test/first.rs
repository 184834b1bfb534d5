//! The test file that `strata init` writes.

use hashbrown::HashSet;
use strata_lookup::LookupKey;
use strata_value::{Key, Kind, Map, Value};

use crate::AnyFleet;
use crate::model::About;
use crate::secrets::suggests_secret;

/// Returns a commented test file that passes. It expects a value that all hosts share, if there is one.
pub fn first(about: &About, fleet: Option<&dyn AnyFleet>) -> String {
    let About { noun, test_examples, retired_key, .. } = about;
    let test = if let Some(test) = about.first_test {
        test.to_owned()
    } else if let Some(line) = fleet.and_then(first_shared_line) {
        format!("all {noun}s share this value\n  expect:\n    {line}")
    } else {
        format!("retired keys stay retired\n  absent: [{retired_key}]\n")
    };
    format!(
        "# `strata test` checks these for every {noun}. A test may have:\n#\n{test_examples}\n- name: {test}"
    )
}

fn first_shared_line(fleet: &dyn AnyFleet) -> Option<String> {
    fleet.hosts().first()?;
    // Among many charts, one host has few of the keys. A shared key must be one of the first host's, so only try those.
    let of_first: HashSet<_> = fleet.keys_of(0).into_iter().map(LookupKey::root).collect();
    let mut candidates = fleet.keys().into_iter().filter(|key| of_first.contains(&Key::new(key)));
    candidates.find_map(|key| shared_line(fleet, key))
}

/// Returns the line of YAML for a short scalar that all hosts get, unless it may be a secret.
fn shared_line(fleet: &dyn AnyFleet, key: &str) -> Option<String> {
    const MAX_BYTES: usize = 80;
    // In a test, dots and quotes would make the key a path.
    if suggests_secret(key) || key.contains(['.', '"', '\'']) {
        return None;
    }
    let rows = fleet.rows(&LookupKey::root_only(key), None, None).ok()?;
    let [row] = &rows[..] else { return None };
    if !row.depends_on.is_empty() {
        return None;
    }
    let value = row.state.value()?;
    // A secret has the kind `Marked`, so this leaves it out too.
    if !matches!(value.kind(), Kind::Bool(_) | Kind::Int(_) | Kind::String(_)) {
        return None;
    }
    let entry = Map::from_iter([(Key::new(key), value.clone())]);
    let yaml = strata_codec::yaml::write(&Value::map(entry));
    let line = yaml.strip_prefix("---\n")?;
    if line.len() > MAX_BYTES || line.lines().count() != 1 {
        return None;
    }
    Some(line.to_owned())
}
