//! The test file that `strata init` writes.

use strata_hiera::LookupKey;
use strata_value::{Key, Kind, Map, Value};

use crate::Fleet;
use crate::secrets::suggests_secret;

const HEAD: &str = "\
# `strata test` checks these for every host. A test may have:
#
#   where: facts.role == \"web\"            the hosts; by default, all
#   expect: {profile::web::port: 443}     exact values
#   absent: [profile::web::legacy]        keys that must not be set
#   assert:                               Expr conditions
#     - len(lookup(\"ntp::servers\")) >= 2

";

const WITHOUT_DATA: &str = "\
- name: retired keys stay retired
  absent: [profile::legacy]
";

/// Returns a commented test file that passes. It expects a value that all hosts share, if there is one.
pub fn first(fleet: Option<&Fleet>) -> String {
    let test = match fleet.and_then(first_shared_line) {
        Some(line) => format!("- name: all hosts share this value\n  expect:\n    {line}"),
        None => WITHOUT_DATA.to_owned(),
    };
    format!("{HEAD}{test}")
}

fn first_shared_line(fleet: &Fleet) -> Option<String> {
    fleet.keys().into_iter().find_map(|key| shared_line(fleet, key))
}

/// Returns the line of YAML for a short scalar that all hosts get, unless it may be a secret.
fn shared_line(fleet: &Fleet, key: &str) -> Option<String> {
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
