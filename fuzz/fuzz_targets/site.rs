//! Fuzzes the answers for a whole site against lookups for each host.
#![no_main]

#[path = "../../crates/strata-site/tests/it/laws/sites.rs"]
mod laws;

libfuzzer_sys::fuzz_target!(|choices: &[u8]| {
    laws::answers_equal_lookups(choices);
    laws::dead_values_change_nothing(choices);
    laws::failures_are_reported(choices);
});
