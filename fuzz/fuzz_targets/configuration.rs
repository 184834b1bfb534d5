//! Fuzzes compiling a configuration for a host.
#![no_main]

#[path = "../../crates/strata-manifest/tests/it/configuration_law.rs"]
mod configuration_law;

libfuzzer_sys::fuzz_target!(|text: &str| {
    configuration_law::any_text_is_a_configuration_or_not(text);
});
