//! Fuzzes resolving a CCM document for two hosts.
#![no_main]

#[path = "../../crates/strata-ccm/tests/it/document_law.rs"]
mod document_law;

libfuzzer_sys::fuzz_target!(|text: &str| document_law::any_text_is_a_document(text));
