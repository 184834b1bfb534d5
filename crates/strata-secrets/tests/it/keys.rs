//! Parsing and loading keys.

use std::path::Path;

use strata_secrets::eyaml::{
    EyamlError, KeyKind, KeySources, Keys, decrypt_text, load_keys, load_keys_with_base64,
};

use crate::test_keys::{
    FROM_OTHER, ONE_PRIVATE, ONE_PUBLIC, TWO_PRIVATE, TWO_PRIVATE_PKCS8, TWO_PUBLIC,
};

#[track_caller]
fn check_bad(private: &str, public: &str, wanted: KeyKind, hint: &str) {
    match Keys::from_pem(private, public) {
        Err(error @ EyamlError::BadKey { kind, .. }) => {
            assert_eq!(kind, wanted, "{error}");
            assert!(error.to_string().contains(hint), "{error}");
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn both_forms_of_private_keys_work() {
    for private in [TWO_PRIVATE, TWO_PRIVATE_PKCS8] {
        let keys = Keys::from_pem(private, TWO_PUBLIC).unwrap();
        assert_eq!(decrypt_text(FROM_OTHER, &keys).unwrap().expose_bytes(), b"from-other");
    }
}

#[test]
fn text_around_a_key_and_line_ends_do_not_matter() {
    let both = format!("Bag Attributes\r\n{TWO_PUBLIC}{TWO_PRIVATE}trailer").replace('\n', "\r\n");
    assert!(Keys::from_pem(&both, &both).is_ok());
    let one_line = TWO_PRIVATE.replace('\n', " ");
    assert!(Keys::from_pem(&one_line, TWO_PUBLIC).is_ok());
}

#[test]
fn rejects_mismatched_keys() {
    assert!(matches!(Keys::from_pem(ONE_PRIVATE, TWO_PUBLIC), Err(EyamlError::NotAPair)));
}

#[test]
fn reports_invalid_keys() {
    check_bad(ONE_PUBLIC, ONE_PUBLIC, KeyKind::Private, "swapped");
    check_bad(ONE_PRIVATE, ONE_PRIVATE, KeyKind::Public, "swapped");
    check_bad("", ONE_PUBLIC, KeyKind::Private, "BEGIN RSA PRIVATE KEY");
    check_bad(ONE_PRIVATE, "", KeyKind::Public, "BEGIN CERTIFICATE");
    check_bad(&ONE_PRIVATE[..600], ONE_PUBLIC, KeyKind::Private, "complete");
    check_bad(
        &ONE_PRIVATE.replacen("MII", "AAA", 1),
        ONE_PUBLIC,
        KeyKind::Private,
        "not a valid RSA key",
    );
    check_bad(&ONE_PRIVATE.replacen("MII", "!!!", 1), ONE_PUBLIC, KeyKind::Private, "Base64");
    check_bad(ONE_PRIVATE, &ONE_PUBLIC.replacen("MII", "AAA", 1), KeyKind::Public, "corrupt");
    let protected = ONE_PRIVATE.replacen("KEY-----\n", "KEY-----\nProc-Type: 4,ENCRYPTED\n\n", 1);
    check_bad(&protected, ONE_PUBLIC, KeyKind::Private, "passphrase");
}

fn from_file(private: &Path) -> KeySources<'_> {
    KeySources { private_key: Some(private), ..KeySources::default() }
}

#[test]
fn the_private_key_is_enough() {
    let dir = tempfile::tempdir().unwrap();
    let (private, missing) = (dir.path().join("private.pem"), dir.path().join("none.pem"));
    std::fs::write(&private, TWO_PRIVATE).unwrap();
    for public_key in [None, Some(missing.as_path())] {
        let keys = load_keys(&KeySources { public_key, ..from_file(&private) }).unwrap();
        assert_eq!(decrypt_text(FROM_OTHER, &keys).unwrap().expose_bytes(), b"from-other");
    }

    let error = load_keys(&from_file(&missing)).unwrap_err();
    assert!(matches!(error, EyamlError::UnreadableKey { kind: KeyKind::Private, .. }), "{error:?}");
    assert!(error.to_string().contains("none.pem"), "{error}");
    let error = load_keys(&KeySources { private_key: None, ..from_file(&private) }).unwrap_err();
    assert!(matches!(error, EyamlError::NoKey { kind: KeyKind::Private }), "{error:?}");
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
        load_keys_with_base64(&from_file(&private), set),
    ] {
        let error = loaded.unwrap_err();
        assert!(matches!(error, EyamlError::BadKey { kind: KeyKind::Private, .. }), "{error:?}");
    }
    for name in ["STRATA_TEST_NOT_SET", "", "a=b", "a\0b"] {
        let sources = KeySources { private_key_env_var: Some(name), ..from_file(&private) };
        assert!(load_keys(&sources).is_ok());
        let error = load_keys(&KeySources { private_key: None, ..sources }).unwrap_err();
        assert!(
            matches!(error, EyamlError::NoVariable { kind: KeyKind::Private, .. }),
            "{error:?}"
        );
    }
}
