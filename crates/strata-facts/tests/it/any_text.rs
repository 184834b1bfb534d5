//! The property shared by the tests and the `facts` fuzz target.

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Format, SourceMap};
use strata_facts::{Hosts, with_facter_names};

/// Any input gives hosts or printable errors, and Facter names never replace a fact.
pub(crate) fn is_hosts_or_an_error(text: &str) {
    for flavor in [Flavor::PsychObjects, Flavor::Goccy, Flavor::Strict] {
        let sources = SourceMap::default();
        let file = sources.add_private("facts", text.into());
        match Hosts::read(&file, flavor) {
            Ok(hosts) => {
                assert!(!hosts.all().is_empty(), "no host, and no error");
                for host in hosts.all() {
                    let more = with_facter_names(&host.facts);
                    assert!(host.facts.iter().all(|fact| more.get(fact.key).is_some()));
                }
            }
            Err(errors) => {
                assert!(errors.has_errors(), "a failure without an error");
                errors.render(&sources, Format::Terminal, false, &mut String::new());
            }
        }
    }
}
