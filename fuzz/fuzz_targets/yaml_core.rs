//! Fuzzes the YAML 1.2 core schema, in lenient and strict modes.
#![no_main]

mod reading;
mod yaml_readers;

use strata_codec::yaml::{self, Flavor};

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    reading::check(bytes, |file, limits| yaml::read(file, Flavor::Core, limits));
    yaml_readers::agree(bytes, Flavor::Core);
    reading::check(bytes, |file, limits| yaml::read(file, Flavor::Strict, limits));
    yaml_readers::agree(bytes, Flavor::Strict);
});
