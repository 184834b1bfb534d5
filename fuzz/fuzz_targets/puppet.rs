//! Fuzzes the readers of Puppet manifests, templates and Ruby functions.
#![no_main]

#[path = "../../crates/strata-puppet/tests/it/laws.rs"]
mod laws;

libfuzzer_sys::fuzz_target!(|text: &str| laws::check(text));
