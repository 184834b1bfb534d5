//! Fuzzes `hiera.yaml` over small data files, in all dialects.
#![no_main]

#[path = "../../crates/strata-hiera/tests/it/laws.rs"]
#[expect(dead_code, reason = "each target uses only some of the properties")]
mod laws;
#[path = "../../crates/strata-hiera/tests/it/memory.rs"]
mod memory;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    laws::any_bytes_configure(bytes);
});
