//! Fuzzes the HCL formatter.
#![no_main]

#[path = "../../crates/strata-edit/tests/it/format/layout_law.rs"]
mod layout_law;

libfuzzer_sys::fuzz_target!(|text: &str| {
    layout_law::any_text_has_a_layout(text);
    layout_law::only_sound_files_change(text);
});
