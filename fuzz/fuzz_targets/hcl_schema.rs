//! Fuzzes reading a body with a schema. Four bytes select the schema's names.
#![no_main]

#[path = "../../crates/strata-syntax/tests/it/schema/content_law.rs"]
mod content_law;

libfuzzer_sys::fuzz_target!(|input: (u32, &str)| {
    content_law::any_text_has_content(input.1, input.0);
});
