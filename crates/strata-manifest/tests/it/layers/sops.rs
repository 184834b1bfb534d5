//! Encrypted layers.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use strata_diagnostics::SourceMap;
use strata_manifest::{Cause, Inputs, Memory};
use strata_value::Value;

use super::declare;
use super::site::{Site, check_errors, check_values, revealed};

const VARIABLES: &str = r#"
variable "db" { type = object({ host = string, password = optional(string) }) }
variable "plain" {
  type = string
  default = "open"
}
"#;
const MANIFEST: (&str, &str) = (
    "hierarchy.yaml",
    "merge: {db: deep}\nlayers:\n- path: a.yaml\n- path: s.yaml\n  decrypt: sops\n- path: b.yaml\n  optional: true\n",
);
const A: (&str, &str) = ("a.yaml", "db: {host: h}\n");

#[test]
fn a_variable_from_an_encrypted_layer_stays_secret() {
    let secret = ("s.yaml", "db: ENC # {\"db\": {\"password\": \"p\"}}");
    check_values(VARIABLES, &[MANIFEST, A, secret], "{}", r#"{"db":"(sensitive)","plain":"open"}"#);
    for later in [("b.yaml", "db: {host: x, password: null}\n"), ("vars.yaml", "db: {host: y}\n")] {
        let site = Site::new(VARIABLES, &[MANIFEST, A, secret, later]);
        assert_eq!(site.resolve("{}"), Ok(r#"{"db":"(sensitive)","plain":"open"}"#.to_owned()));
    }
    let site = Site::new(VARIABLES, &[MANIFEST, A, secret]);
    let resolved =
        site.inputs().and_then(|inputs| inputs.resolve(&site.facts("{}"))).expect("valid");
    let db = resolved.values.get("db".into()).expect("a value");
    assert_eq!(revealed(db), r#"{"host":"h","password":"p"}"#);
}

#[test]
fn errors_in_the_vars_file_name_no_member_of_a_secret_variable() {
    let vars = ("vars.yaml", "db: {host: y, hunter2: 1}\n");
    for (encrypted, is_shown) in [("db: ENC # {}", false), ("plain: ENC # {}", true)] {
        let site = Site::new(VARIABLES, &[MANIFEST, A, ("s.yaml", encrypted), vars]);
        let report = site.concise(&site.resolve("{}").expect_err("an unknown member"));
        assert_eq!(report.contains("hunter2"), is_shown, "{report}");
    }
}

#[test]
fn a_layer_is_decrypted_once_for_all_hosts() {
    let site = Site::new(VARIABLES, &[MANIFEST, A, ("s.yaml", "db: ENC # {}")]);
    let inputs = site.inputs().expect("valid");
    for n in 0..10 {
        inputs.resolve(&site.facts(&format!("{{\"n\": {n}}}"))).expect("valid");
    }
    assert_eq!(site.memory().decryptions.load(Ordering::Relaxed), 1);
}

#[test]
fn a_failing_decryption_is_operational_and_shows_nothing() {
    let expected = "Operation\ndata/hierarchy.yaml:4:9: error[sops-decrypt]: `data/s.yaml` cannot be decrypted: sops ended with status 128\n";
    check_errors(VARIABLES, &[MANIFEST, A, ("s.yaml", "sops: {} #FAIL hunter2")], "{}", expected);
}

#[test]
fn invalid_plaintext_is_never_quoted() {
    for (plain, expected) in [
        ("{\"db\": hunter2}", "it is not JSON"),
        ("[\"hunter2\"]", "expected a map, found a list"),
        ("{\"db\": {\"hunter2\": 1, \"hunter2\": 2}}", "duplicate key"),
        (
            "{\"db\": {\"host\": [\"hunter2\"]}}",
            "a sensitive value in `db` does not match its type: expected a string (at `[\"db\"]`",
        ),
        (
            "{\"db\": {\"hunter2\": 1}}",
            "a sensitive value in `db` does not match its type: a member is not declared (at `[\"db\"]`",
        ),
    ] {
        let site = Site::new(VARIABLES, &[MANIFEST, A, ("s.yaml", &format!("x: y #{plain}"))]);
        let failure = site.resolve("{}").expect_err("wrong");
        let report = site.concise(&failure);
        let start = "Configuration\ndata/hierarchy.yaml:4:9: error[sops-output]: the decrypted content of `data/s.yaml` is invalid: ";
        assert!(report.starts_with(&format!("{start}{expected}")), "{report}");
        assert!(!(report + &site.shown(&failure)).contains("hunter"));
    }
}

#[test]
fn ciphertext_is_parsed_before_decryption() {
    let site = Site::new(VARIABLES, &[MANIFEST, A, ("s.yaml", "db: ENC\ndb: ENC\n# {}")]);
    let failure = site.resolve("{}").expect_err("twice");
    assert_eq!(
        site.concise(&failure),
        "Configuration\ndata/s.yaml:2:1: error[yaml-duplicate-key]: duplicate key (help: remove one of them)\n"
    );
    assert_eq!(site.memory().decryptions.load(Ordering::Relaxed), 0);
}

#[test]
fn an_encrypted_layer_needs_a_decryptor() {
    let sources = SourceMap::default();
    let variables = declare::variables(&sources, VARIABLES);
    let manifest = sources.add(MANIFEST.0, MANIFEST.1.into());
    let files = Arc::new(Memory::from_iter([A, ("s.yaml", "sops: {}")]));
    let inputs = Inputs::new(&sources, Some(&manifest), None, variables, files).expect("valid");
    let failure = inputs.resolve(&Value::NULL).expect_err("no decryptor");
    assert_eq!(failure.cause, Cause::Operation);
    assert_eq!(failure.to_string(), "`s.yaml` cannot be decrypted: no decryptor is configured");
}
