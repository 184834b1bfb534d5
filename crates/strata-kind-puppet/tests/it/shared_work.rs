//! Data that must not cost a fleet more than it costs one host.

use std::fmt::Write as _;

use strata_hiera::{Facts, LookupKey, Value};
use strata_kind_puppet::Fleet;
use strata_site::State;

use crate::{Files, tree};

/// Every second host is a web server.
fn fleet(files: &Files<'_>) -> Fleet {
    let host = |number: usize| {
        let role = ["web", "db"][number % 2];
        Facts::from([("role", role)]).with_name(format!("h{number}"))
    };
    Fleet::new(tree(files), &(0..6).map(host).collect())
}

fn state(fleet: &Fleet, host: u32, key: &str) -> State {
    fleet.lookup(host, &LookupKey::root_only(key), None).unwrap().0
}

#[test]
fn options_with_tokens_split_only_the_hosts_that_they_match() {
    let common = "
lookup_options: {'^%{trusted.certname}::': {convert_to: Integer}}
h3::port: '80'
port: '80'
";
    let fleet = fleet(&[("data/common.yaml", common)]);
    let lookups = |key| {
        (&fleet as &dyn strata_site::AnyFleet).lookups_among(&LookupKey::root_only(key), |_| true)
    };
    assert_eq!(lookups("port"), 1);
    assert_eq!(lookups("h3::port"), 2);
    assert_eq!(state(&fleet, 3, "h3::port"), State::Value(Value::int(80)));
    assert_eq!(state(&fleet, 4, "h3::port"), State::Value(Value::string("80")));
}

#[test]
fn too_many_tokens_fail_at_the_key_and_only_for_the_hosts_that_read_them() {
    let mut web = "k40: x\n".to_owned();
    for at in 0..40 {
        let token = format!("%{{lookup('k{}')}}", at + 1);
        writeln!(web, "k{at}: \"{token}{token}\"").unwrap();
    }
    let common = "top: \"a%{lookup('k0')}\"";
    let fleet = fleet(&[("data/roles/web.yaml", &web), ("data/common.yaml", common)]);

    let failed = state(&fleet, 0, "top");
    let error = failed.error().unwrap();
    assert_eq!(error.message, "the lookup resolves more than 1000000 tokens");
    // A lookup that did the work would stop at a token deep in the other file.
    assert_eq!(error.location.as_ref().unwrap().to_string(), "data/common.yaml:1");
    assert_eq!(state(&fleet, 1, "top"), State::Value(Value::string("a")));
    assert_eq!(state(&fleet, 1, "k0"), State::Missing);
}
