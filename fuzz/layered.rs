//! Layered manifest properties, shared by the `strata-manifest` tests and three fuzz targets.

#[path = "../crates/strata-manifest/tests/it/layers/declare.rs"]
mod declare;
#[path = "../crates/strata-manifest/tests/it/layers/laws.rs"]
#[expect(dead_code, reason = "each target uses only some of the properties")]
pub(crate) mod laws;
#[path = "../crates/strata-manifest/tests/it/layers/site.rs"]
#[expect(dead_code, reason = "the tests use the rest")]
mod site;
