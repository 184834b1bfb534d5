//! Property tests.

use std::sync::LazyLock;

use proptest::prelude::*;
use strata_secrets::eyaml::{Keys, decrypt_text, is_encrypted};

use crate::test_keys::{HELLO, one};

static KEYS: LazyLock<Keys> = LazyLock::new(one);

/// Mixes fragments of block syntax with arbitrary characters.
fn any_text() -> impl Strategy<Value = String> {
    let piece = prop_oneof![
        Just("ENC[".to_owned()),
        Just("PKCS7,".to_owned()),
        Just("]".to_owned()),
        Just("MIIB".to_owned()),
        Just("=".to_owned()),
        "[ \n\r\té,A-Z]{0,4}",
        ".{0,8}",
    ];
    prop::collection::vec(piece, 0..12).prop_map(|pieces| pieces.concat())
}

proptest! {
    #[test]
    fn never_panics_and_keeps_plain_text(text in any_text()) {
        let result = decrypt_text(&text, &KEYS);
        if !text.contains("ENC[") {
            let value = result.unwrap();
            prop_assert_eq!(value.expose_str(), Ok(text.as_str()));
        }
    }

    #[test]
    fn is_encrypted_detects_every_single_line_block(text in any_text()) {
        let one_line = text.replace('\n', " ");
        if !is_encrypted(&one_line) {
            let value = decrypt_text(&one_line, &KEYS).unwrap();
            prop_assert_eq!(value.expose_str(), Ok(one_line.as_str()));
        }
    }
}

proptest! {
    // Each case runs an RSA decryption, which is slow in test builds.
    #![proptest_config(ProptestConfig::with_cases(strata_testing::cases(32)))]


    #[test]
    fn a_changed_digit_never_panics(at in 10..HELLO.len() - 1, digit in "[A-Za-z0-9+/=]") {
        let mut text = HELLO.to_owned();
        text.replace_range(at..=at, &digit);
        drop(decrypt_text(&text, &KEYS));
    }
}

#[test]
fn scanning_is_linear() {
    let start = std::time::Instant::now();
    let text = "ENC[PKCS7,".repeat(200_000) + &"ENC[A".repeat(200_000) + &"A".repeat(1_000_000);
    assert_eq!(decrypt_text(&text, &KEYS).unwrap().expose_str(), Ok(text.as_str()));
    // Scanning 4 MB takes milliseconds, or hours if it is quadratic.
    assert!(start.elapsed().as_secs() < 20);
}
