//! Fuzzes the lowering and the evaluation of Ruby and ERB.
#![no_main]

#[path = "../../crates/strata-ruby/tests/it/laws/mod.rs"]
mod laws;

libfuzzer_sys::fuzz_target!(|code: &str| laws::check(code));
