//! The laws of layered manifests, which the tests of `strata-hiera` share with three targets.

#[path = "../crates/strata-manifest/tests/it/layers/declare.rs"]
mod declare;
#[path = "../crates/strata-manifest/tests/it/layers/laws.rs"]
#[expect(dead_code, reason = "each target uses some of the laws")]
pub(crate) mod laws;
#[path = "../crates/strata-manifest/tests/it/layers/site.rs"]
#[expect(dead_code, reason = "the tests look at more of a site")]
mod site;
