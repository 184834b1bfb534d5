//! Fuzzes Hiera interpolation in values, paths and keys, in all dialects.
#![no_main]

#[path = "../../crates/strata-hiera/tests/it/laws.rs"]
#[expect(dead_code, reason = "each target uses only some of the properties")]
mod laws;
#[path = "../../crates/strata-hiera/tests/it/memory.rs"]
mod memory;

libfuzzer_sys::fuzz_target!(|text: &str| {
    laws::any_text_interpolates(text);
    laws::any_text_is_a_path_and_a_key(text);
});
