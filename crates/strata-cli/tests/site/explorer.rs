//! Runs the tests in `tools/explorer`.

use crate::Scratch;

fn node_test(name: &str, is_long: bool) {
    let Some(scratch) = Scratch::with(&["git", "node", "playwright-core"]) else { return };
    let is_long = u8::from(is_long);
    let program = crate::program();
    let test = format!(r#""$PROJECT/tools/explorer/{name}.test.mjs""#);
    scratch.run(&format!(
        "STRATA_LONG={is_long} STRATA_PROGRAM='{program}' node --test --test-reporter spec {test}"
    ));
}

#[test]
fn over_sockets() {
    node_test("server", true);
}

#[test]
fn answers_that_are_easy_to_get_wrong() {
    node_test("answers", true);
}

#[test]
fn the_links_of_each_example_work() {
    node_test("crawl", strata_testing::is_long());
}

#[test]
fn a_sample_in_chromium() {
    strata_testing::needs!("chromium");
    node_test("browser", false);
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_all_in_chromium() {
    strata_testing::needs!("chromium");
    node_test("browser", true);
}
