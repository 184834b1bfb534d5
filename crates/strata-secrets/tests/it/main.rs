//! Tests for eyaml values and sops layers.

mod keys;
mod laws;
mod programs;
#[cfg(unix)]
mod sops;
#[cfg(unix)]
mod sops_age;
mod test_keys;
mod values;
