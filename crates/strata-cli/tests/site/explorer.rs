//! Runs the tests in `tools/explorer`.

use crate::Scratch;

fn node_test(name: &str, needs: &str) {
    let probe = format!(r#"{needs} --version; ls "$PROJECT/tools/explorer/node_modules""#);
    let Some(scratch) = Scratch::with(&probe) else { return };
    let program = crate::program();
    let test = format!(r#""$PROJECT/tools/explorer/{name}.test.mjs""#);
    scratch.run(&format!("STRATA_PROGRAM='{program}' node --test --test-reporter spec {test}"));
}

#[test]
fn over_sockets() {
    node_test("server", "node");
}

#[test]
fn in_chromium() {
    node_test("browser", "node --version; chromium");
}
