//! The test file that `strata init` writes.

use strata_hiera::LookupKey;
use strata_value::{Key, Kind, Map, Value};

use crate::kinds::AnyFleet;
use crate::kinds::puppet::Fleet;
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

const HEAD_OF_LAYERS: &str = "\
# `strata test` checks these for every host. A test may have:
#
#   where: facts.role == \"web\"   the hosts; by default, all
#   expect: {web.port: 443}      exact values
#   absent: [web.legacy]         keys that must not be set
#   assert:                      Expr conditions
#     - len(lookup(\"ntp.servers\")) >= 2

";

const HEAD_OF_SETTINGS: &str = "\
# `strata test` checks these for every environment. A test may have:
#
#   where: environment == \"live\"   the environments; by default, all
#   expect: {db.port: 5432}        exact values
#   absent: [db.legacy]            keys that must not be set
#   assert:                        Expr conditions
#     - lookup(\"workers\") >= 2

";

const FOR_STACKS: &str = "\
# `strata test` checks these for every stack. A test may have:
#
#   where: name endsWith \":live\"    the stacks; by default, all
#   expect: {var.size: m5.large}    exact values
#   resources:                      arguments by address
#     aws_db_instance.main: {deletion_protection: true}

- name: every stack evaluates without an error
  compiles: true
";

const WITHOUT_DATA: &str = "\
- name: retired keys stay retired
  absent: [profile::legacy]
";

/// Returns a commented test file that passes. It expects a value that all hosts share, if there is one.
pub fn first(fleet: Option<&Fleet>) -> String {
    first_of_any(fleet.map(Fleet::any))
}

/// Like [`first`], for any kind of site.
pub fn first_of_any(fleet: Option<&dyn AnyFleet>) -> String {
    if fleet.is_some_and(<dyn AnyFleet>::has_stacks) {
        return FOR_STACKS.to_owned();
    }
    let noun = fleet.map_or("host", <dyn AnyFleet>::plain_noun);
    let test = match fleet.and_then(first_shared_line) {
        Some(line) => format!("- name: all {noun}s share this value\n  expect:\n    {line}"),
        None => WITHOUT_DATA.to_owned(),
    };
    match fleet.and_then(<dyn AnyFleet>::layered) {
        None => format!("{HEAD}{test}"),
        // Only Puppet has classes in the names of its keys.
        Some(fleet) if fleet.is_of_settings() => {
            HEAD_OF_SETTINGS.to_owned() + &test.replace("profile::", "")
        }
        Some(_) => format!("{HEAD_OF_LAYERS}{test}"),
    }
}

fn first_shared_line(fleet: &dyn AnyFleet) -> Option<String> {
    fleet.keys().into_iter().find_map(|key| shared_line(fleet, key))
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
