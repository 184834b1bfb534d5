//! Fuzzes the explorer's requests, routes and queries.
#![no_main]

#[path = "../../crates/strata-server/tests/it/laws.rs"]
mod laws;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| laws::answers_are_safe(bytes));
