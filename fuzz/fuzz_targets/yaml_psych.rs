//! Fuzzes the Psych YAML flavor.
#![no_main]

mod reading;
mod yaml_readers;

use strata_codec::yaml::{self, Flavor};

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    reading::check(bytes, |file, limits| yaml::read(file, Flavor::Psych, limits));
    yaml_readers::agree(bytes, Flavor::Psych);
});
