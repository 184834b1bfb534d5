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
    let shared =
        fleet.and_then(|fleet| fleet.keys().into_iter().find_map(|key| shared(fleet, key)));
    let test = shared.map_or(WITHOUT_DATA.to_owned(), |line| {
        format!("- name: all hosts share this value\n  expect:\n    {line}")
    });
    format!("{HEAD}{test}")
}

/// Returns the line of YAML for a short scalar that all hosts get, unless it may be a secret.
fn shared(fleet: &Fleet, key: &str) -> Option<String> {
    const MAX_BYTES: usize = 80;
    if suggests_secret(key) || key.contains(['.', '"', '\'']) {
        return None;
    }
    let [row] = &fleet.rows(&LookupKey::root_only(key), None, None).ok()?[..] else { return None };
    let value = row.state.value()?;
    if !matches!(value.kind(), Kind::Bool(_) | Kind::Int(_) | Kind::String(_)) {
        return None;
    }
    let yaml =
        strata_codec::yaml::write(&Value::map(Map::from_iter([(Key::new(key), value.clone())])));
    let line = yaml.strip_prefix("---\n")?;
    (line.len() <= MAX_BYTES && line.lines().count() == 1).then(|| line.to_owned())
}
