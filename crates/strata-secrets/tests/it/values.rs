//! Decrypting strings, based on Puppet, the `backends-eyaml-*` vectors and bug 65.

use strata_secrets::eyaml::{EyamlError, Keys, decrypt_text, decrypt_text_with, is_encrypted};

use crate::test_keys::{ALL_BYTES, BAD_TAIL, FROM_OTHER, HELLO, HELLO_WITH_BREAKS, one, two};

#[track_caller]
fn check(keys: &Keys, text: &str, expected: &str) {
    assert_eq!(decrypt_text(text, keys).unwrap().expose_str(), Ok(expected), "{text}");
}

#[track_caller]
fn failure(text: &str) -> EyamlError {
    let error = decrypt_text(text, &one()).unwrap_err();
    assert!(is_encrypted(text), "{text}");
    error
}

#[test]
fn one_block_is_the_whole_value() {
    check(&one(), HELLO, "hello");
    check(&two(), FROM_OTHER, "from-other");
}

#[test]
fn keeps_text_around_blocks() {
    check(&one(), &format!("x {HELLO} é {HELLO} y"), "x hello é hello y");
    check(&one(), &format!("ENC[PKCS7,MII*] {HELLO}"), "ENC[PKCS7,MII*] hello");
}

#[test]
fn scheme_is_optional_and_case_insensitive() {
    check(&one(), &HELLO.replace("PKCS7,", ""), "hello");
    check(&one(), &HELLO.replace("PKCS7", "pkcs7"), "hello");
}

#[test]
fn ignores_whitespace_in_blocks() {
    let (start, end) = HELLO.split_at(60);
    for between in [" ", "\n", "\n  ", " \n\n "] {
        check(&one(), &format!("{start}{between}{end}"), "hello");
    }
}

#[test]
fn strips_the_newline_after_a_folded_block() {
    check(&one(), &format!("{HELLO}\n"), "hello");
    check(&one(), &format!("x {HELLO}\r\n"), "x hello");
    check(&one(), HELLO_WITH_BREAKS, "hello\n");
    check(&one(), "ENC[*]\n\n", "ENC[*]\n");
}

/// Bug 65, with YAML's folding of `>` scalars applied.
#[test]
fn folded_blocks_of_a_file() {
    let private = include_str!("../keys/TEST-ONLY-folded_private.pem");
    let keys = Keys::from_private_pem(private).unwrap();
    let file = include_str!("../data/folded.eyaml");
    let (password, note) = file.split_once("note: >\n").unwrap();
    let folded = |block: &str| block.lines().map(str::trim).collect::<Vec<_>>().join(" ") + "\n";
    check(&keys, &folded(password.strip_prefix("password: >\n").unwrap()), "s3cret");
    check(&keys, &folded(note), "line one\nline two");
}

#[test]
fn other_strings_are_unchanged() {
    for text in [
        "",
        "plain",
        "plain\n",
        "ENC[PKCS7,MII*]",
        "ENC[]",
        "ENC[a_b]",
        "DEC(1)::PKCS7[secret]!\n",
        "%{x} ENC[",
    ] {
        check(&one(), text, text);
    }
}

#[test]
fn strings_without_blocks_need_no_keys() {
    let no_keys = || Err(EyamlError::NoKey);
    assert!(decrypt_text_with("ENC[PKCS7,MII*] x", no_keys).is_ok());
    assert!(decrypt_text_with(HELLO, no_keys).is_err());
}

#[test]
fn binary_plaintext_round_trips() {
    let all: Vec<u8> = (0..=255).collect();
    let value = decrypt_text(ALL_BYTES, &one()).unwrap();
    assert_eq!(value.expose_bytes(), all);
    assert!(value.expose_str().is_err());
}

#[test]
fn reports_a_wrong_key() {
    assert!(matches!(failure(FROM_OTHER), EyamlError::OtherKey));
    assert!(failure(FROM_OTHER).to_string().contains("another key"));
    assert!(matches!(failure(BAD_TAIL), EyamlError::OtherKey));
}

#[test]
fn reports_an_unknown_scheme() {
    let error = failure("ENC[NOSUCH,AAAA]");
    assert!(
        matches!(&error, EyamlError::UnknownScheme { scheme } if scheme == "NOSUCH"),
        "{error:?}"
    );
}

#[test]
fn reports_damaged_values() {
    let cut = format!("{}]", &HELLO[..300]);
    let lone = "ENC[PKCS7,A]";
    for text in
        ["ENC[PKCS7,AAAA]", "ENC[ ]", "ENC[PKCS7,=]", lone, "ENC[PKCS7]", "ENC[PKCS7,MIIB]", &cut]
    {
        let error = failure(text);
        assert!(matches!(error, EyamlError::Damaged { .. }), "{text}: {error:?}");
    }
}

#[test]
fn neither_debug_nor_errors_show_a_secret() {
    let value = decrypt_text(HELLO, &one()).unwrap();
    assert_eq!(format!("{value:?} {value:#?}"), "Secret(..) Secret(..)");
    assert_eq!(format!("{:?} {:#?}", one(), one()), "Keys(..) Keys(..)");
    for text in [BAD_TAIL, FROM_OTHER, &HELLO[..200], "ENC[PKCS7,c2VjcmV0]"] {
        if let Err(error) = decrypt_text(text, &one()) {
            let shown = format!("{error} {error:?}");
            assert!(
                !shown.contains("hello") && !shown.contains("MII") && !shown.contains("c2Vj"),
                "{shown}"
            );
        }
    }
}
