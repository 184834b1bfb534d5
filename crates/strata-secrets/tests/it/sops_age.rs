//! The real `sops`, with `age` keys.

use std::fs;
use std::path::Path;
use std::sync::atomic::AtomicBool;

use strata_secrets::sops::SopsError;

use crate::sops::Stub;

const PLAIN: &str = "db:\n    user: ann\n    password: \"pass-s3cret gr\u{fc}n\"\n    ports:\n        - 5432\n        - 5433\n    ssl: true\n    note: null\n";
const AS_JSON: &str = r#"{"db": {"user": "ann", "password": "pass-s3cret grün", "ports": [5432, 5433], "ssl": true, "note": null}}"#;

/// Wraps `sops` with a new key, stored in the file `key`. Returns `None` if `sops` or `age` is
/// missing.
fn sops_with_a_key() -> Option<Stub> {
    strata_testing::needs!("age-keygen", "sops"; None);
    let stub = Stub::new("SOPS_AGE_KEY_FILE=\"$here/key\" exec sops \"$@\"");
    new_key(&stub);
    Some(stub)
}

fn new_key(stub: &Stub) {
    let key = stub.directory.path().join("key");
    let _ = fs::remove_file(&key);
    let made = strata_testing::command("age-keygen").arg("-o").arg(&key).output().unwrap();
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
}

fn encrypt(stub: &Stub, name: &str, plain: &str) -> Vec<u8> {
    let directory = stub.directory.path();
    fs::write(directory.join(name), plain).unwrap();
    let key = fs::read_to_string(directory.join("key")).unwrap();
    let public = key.lines().find_map(|line| line.strip_prefix("# public key: ")).unwrap();
    let made = strata_testing::command(directory.join("sops"))
        .args(["encrypt", "--age", public])
        .arg(Path::new(name))
        .current_dir(directory)
        .output()
        .unwrap();
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    assert!(!String::from_utf8_lossy(&made.stdout).contains("pass-s3cret"));
    made.stdout
}

fn decrypt(stub: &Stub, cipher: &[u8], json: bool) -> Result<serde_json::Value, SopsError> {
    let plain = stub.sops.decrypt(cipher, json, 1024 * 1024, &AtomicBool::new(false))?;
    Ok(serde_json::from_slice(&plain).unwrap())
}

#[test]
fn yaml_and_json_round_trip() {
    let Some(stub) = sops_with_a_key() else { return };
    let plain: serde_json::Value = serde_json::from_str(AS_JSON).unwrap();
    let yaml = encrypt(&stub, "secrets.yaml", PLAIN);
    assert_eq!(decrypt(&stub, &yaml, false).unwrap(), plain);
    let json = encrypt(&stub, "secrets.json", AS_JSON);
    assert_eq!(decrypt(&stub, &json, true).unwrap(), plain);
}

#[test]
fn rejects_wrong_keys_tampering_and_plaintext() {
    let Some(stub) = sops_with_a_key() else { return };
    let cipher = String::from_utf8(encrypt(&stub, "secrets.yaml", PLAIN)).unwrap();
    let failed = |text: &str| match decrypt(&stub, text.as_bytes(), false) {
        Err(SopsError::Failed(status)) => !status.success(),
        _ => false,
    };
    let changed = cipher.replace("    user:", "    owner:");
    assert!(changed != cipher && failed(&changed), "the checksum covers names");
    assert!(failed(PLAIN), "nothing is encrypted here");
    new_key(&stub);
    assert!(failed(&cipher), "wrong key");
}
