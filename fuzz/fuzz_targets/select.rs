//! Fuzzes changes by path in HCL and YAML. The length of the input selects the place.
#![no_main]

#[path = "../../crates/strata-edit/tests/it/select/select_law.rs"]
mod select_law;

libfuzzer_sys::fuzz_target!(|input: &str| {
    select_law::changes_are_exact_or_refused(input, input.len());
});
