//! Fuzzes the facts file reader.
#![no_main]

#[path = "../../crates/strata-facts/tests/it/any_text.rs"]
mod any_text;

libfuzzer_sys::fuzz_target!(|text: &str| any_text::is_hosts_or_an_error(text));
