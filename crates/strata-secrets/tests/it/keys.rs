//! Parsing and loading keys.

use std::path::Path;

use strata_secrets::eyaml::{EyamlError, KeySources, Keys, decrypt_text, load_keys};

use crate::test_keys::{
    FROM_OTHER, ONE_PRIVATE, ONE_PUBLIC, TWO_PRIVATE, TWO_PRIVATE_PKCS8, TWO_PUBLIC,
};

#[track_caller]
fn check_bad(private: &str, hint: &str) {
    match Keys::from_private_pem(private) {
        Err(error @ EyamlError::BadKey { .. }) => {
            assert!(error.to_string().contains(hint), "{error}");
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn both_forms_of_private_keys_work() {
    for private in [TWO_PRIVATE, TWO_PRIVATE_PKCS8] {
        let keys = Keys::from_private_pem(private).unwrap();
        assert_eq!(decrypt_text(FROM_OTHER, &keys).unwrap().expose_bytes(), b"from-other");
    }
}

#[test]
fn text_around_a_key_and_line_ends_do_not_matter() {
    let both = format!("Bag Attributes\r\n{TWO_PUBLIC}{TWO_PRIVATE}trailer").replace('\n', "\r\n");
    assert!(Keys::from_private_pem(&both).is_ok());
    let one_line = TWO_PRIVATE.replace('\n', " ");
    assert!(Keys::from_private_pem(&one_line).is_ok());
}

#[test]
fn reports_invalid_keys() {
    check_bad(ONE_PUBLIC, "swapped");
    check_bad("", "BEGIN RSA PRIVATE KEY");
    check_bad(&ONE_PRIVATE[..600], "complete");
    check_bad(&ONE_PRIVATE.replacen("MII", "AAA", 1), "not a valid RSA key");
    check_bad(&ONE_PRIVATE.replacen("MII", "!!!", 1), "Base64");
    let protected = ONE_PRIVATE.replacen("KEY-----\n", "KEY-----\nProc-Type: 4,ENCRYPTED\n\n", 1);
    check_bad(&protected, "passphrase");
}

fn from_file(private: &Path) -> KeySources<'_> {
    KeySources { private_key: Some(private), ..KeySources::default() }
}

#[test]
fn the_private_key_is_enough() {
    let dir = tempfile::tempdir().unwrap();
    let (private, missing) = (dir.path().join("private.pem"), dir.path().join("none.pem"));
    std::fs::write(&private, TWO_PRIVATE).unwrap();
    let keys = load_keys(&from_file(&private)).unwrap();
    assert_eq!(decrypt_text(FROM_OTHER, &keys).unwrap().expose_bytes(), b"from-other");

    let error = load_keys(&from_file(&missing)).unwrap_err();
    assert!(matches!(error, EyamlError::UnreadableKey { .. }), "{error:?}");
    assert!(error.to_string().contains("none.pem"), "{error}");
    let error = load_keys(&KeySources { private_key: None, ..from_file(&private) }).unwrap_err();
    assert!(matches!(error, EyamlError::NoKey), "{error:?}");
    assert!(error.to_string().contains("pkcs7_private_key"), "{error}");
}

#[test]
fn a_variable_that_is_set_wins_over_a_file() {
    let dir = tempfile::tempdir().unwrap();
    let private = dir.path().join("private.pem");
    std::fs::write(&private, TWO_PRIVATE).unwrap();
    // Cargo sets this one for tests; its value is neither a key nor Base64.
    let set = Some("CARGO_MANIFEST_DIR");
    for loaded in [
        load_keys(&KeySources { private_key_env_var: set, ..from_file(&private) }),
        load_keys(&KeySources { base64_variable: set, ..from_file(&private) }),
    ] {
        let error = loaded.unwrap_err();
        assert!(matches!(error, EyamlError::BadKey { .. }), "{error:?}");
    }
    for name in ["STRATA_TEST_NOT_SET", "", "a=b", "a\0b"] {
        let sources = KeySources { private_key_env_var: Some(name), ..from_file(&private) };
        assert!(load_keys(&sources).is_ok());
        let error = load_keys(&KeySources { private_key: None, ..sources }).unwrap_err();
        assert!(matches!(error, EyamlError::NoVariable { .. }), "{error:?}");
    }
}
