//! Fuzzes the parser and the evaluator of Puppet code, with raw text and with generated programs.
#![no_main]

#[path = "../../crates/strata-kind-puppet/tests/it/laws/catalogs/mod.rs"]
#[expect(dead_code, reason = "the seeds are for the property test")]
mod laws;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    laws::never_panics(&String::from_utf8_lossy(bytes));
    if let Err(difference) = laws::opaque_is_never_wrong(bytes) {
        panic!("{difference}\n{:#?}", laws::programs::generate(bytes).files);
    }
});
