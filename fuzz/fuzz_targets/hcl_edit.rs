//! Fuzzes HCL edits. The input is a file, a NUL, and two characters per edit that select the
//! operation and its target.
#![no_main]

#[path = "../../crates/strata-edit/tests/it/edit/editing/mod.rs"]
mod editing;

libfuzzer_sys::fuzz_target!(|input: &str| {
    let (text, edits) = input.rsplit_once('\0').unwrap_or((input, ""));
    let choices: Vec<usize> = edits.chars().map(|c| c as usize).collect();
    editing::any_file_is_edited(
        text,
        choices.as_chunks::<2>().0.iter().map(|pair| (pair[0], pair[1])),
    );
});
