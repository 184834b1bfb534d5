//! Requests against sites in memory. The tests in `tools/explorer` use sockets, files and a browser.

mod access;
mod answers;
mod catalogs;
mod hdm;
mod laws;
mod origins;
mod panics;
mod secrets;
mod sites;

use std::sync::Arc;

use proptest::prelude::*;
use proptest::test_runner::Config;
use serde_json::Value;
use strata_server::{Access, Explorer};

use laws::{checkout, get};

fn explorer(files: &[(&str, &str)]) -> Arc<Explorer> {
    Explorer::new(checkout(files), Access::loopback()).unwrap()
}

/// Returns the answer of the API, which must have this status.
#[track_caller]
fn api(explorer: &Explorer, status: u16, target: &str) -> Value {
    let response = get(explorer, &format!("/api{target}"));
    assert_eq!(response.status(), status, "{target}: {}", response.body());
    serde_json::from_str(response.body()).unwrap()
}

proptest! {
    #![proptest_config(Config { cases: strata_testing::cases(2000), failure_persistence: None, ..Config::default() })]

    #[test]
    fn answers_are_safe(choices in prop::collection::vec(any::<u8>(), 0..60)) {
        laws::answers_are_safe(&choices);
    }
}
