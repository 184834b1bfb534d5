//! Fuzzes converting HCL or JSON to data and back to HCL.
#![no_main]

#[path = "../../crates/strata-edit/tests/it/convert/convert_law.rs"]
mod convert_law;

libfuzzer_sys::fuzz_target!(|text: &str| convert_law::any_text_is_converted_or_told(text));
