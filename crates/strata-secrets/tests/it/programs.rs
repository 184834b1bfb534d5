//! Interoperability with the real `eyaml` and `openssl` programs.

use std::path::Path;
use std::process::{Command, Output};

use base64ct::{Base64, Encoding as _};
use strata_secrets::eyaml::{EyamlError, KeySources, decrypt_text, load_keys};
use tempfile::TempDir;

use crate::test_keys::{TWO_PUBLIC, two};

fn run(command: &mut Command) -> Output {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    output
}

fn eyaml(dir: &Path, arguments: &[&str]) -> Output {
    let keys = ["--pkcs7-private-key=private.pem", "--pkcs7-public-key=public.pem"];
    run(strata_testing::command("eyaml").args(arguments).args(keys).current_dir(dir))
}

/// A directory with a new key pair.
fn new_pair() -> Option<TempDir> {
    strata_testing::needs!("eyaml"; None);
    let dir = tempfile::tempdir().unwrap();
    eyaml(dir.path(), &["createkeys"]);
    Some(dir)
}

/// Edge cases. The last one needs a three-byte DER length.
fn samples() -> Vec<Vec<u8>> {
    let mut all = vec![
        b"".to_vec(),
        b"hello".to_vec(),
        b"0123456789abcdef".to_vec(),
        b"two\nlines".to_vec(),
        "gr\u{fc}n %{x} ENC[PKCS7,MII]".as_bytes().to_vec(),
        (0..=255).collect(),
        vec![b'x'; 100_000],
    ];
    // `eyaml` takes most of a second to start.
    all.split_off(strata_testing::sample_or(all.len() - 1, 0))
}

#[test]
fn eyaml_encrypts_and_we_decrypt() {
    let Some(dir) = new_pair() else { return };
    let at = |name: &str| dir.path().join(name);
    let sources = KeySources { private_key: Some(&at("private.pem")), ..KeySources::default() };
    let keys = load_keys(&sources).unwrap();
    for plain in samples() {
        std::fs::write(at("plain"), &plain).unwrap();
        for form in ["string", "block"] {
            let output = eyaml(dir.path(), &["encrypt", "-f", "plain", "-o", form]);
            let text = String::from_utf8(output.stdout).unwrap();
            let text = text.strip_prefix(">\n").unwrap_or(&text).trim();
            assert!(text.starts_with("ENC[PKCS7,"), "{text}");
            assert_eq!(decrypt_text(text, &keys).unwrap().expose_bytes(), plain);
        }
    }
    // Only decryption can detect the wrong key: all eyaml certificates share an issuer and serial
    // number.
    let output = eyaml(dir.path(), &["encrypt", "-s", "text", "-o", "string"]);
    let text = String::from_utf8(output.stdout).unwrap();
    assert!(matches!(decrypt_text(&text, &two()), Err(EyamlError::OtherKey)));
}

#[test]
fn supports_only_aes_cbc_ciphers() {
    strata_testing::needs!("openssl");
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("public.pem"), TWO_PUBLIC).unwrap();
    std::fs::write(dir.path().join("plain"), "hello").unwrap();
    for cipher in ["-aes-128-cbc", "-aes-192-cbc", "-aes-256-cbc", "-des3"] {
        let arguments = [
            "smime",
            "-encrypt",
            "-binary",
            cipher,
            "-in",
            "plain",
            "-outform",
            "DER",
            "public.pem",
        ];
        let output =
            run(strata_testing::command("openssl").args(arguments).current_dir(dir.path()));
        let text = format!("ENC[PKCS7,{}]", Base64::encode_string(&output.stdout));
        match decrypt_text(&text, &two()) {
            Ok(value) if cipher != "-des3" => assert_eq!(value.expose_bytes(), b"hello"),
            Err(EyamlError::UnsupportedAlgorithm { oid }) if cipher == "-des3" => {
                assert_eq!(oid, "1.2.840.113549.3.7");
            }
            other => panic!("{cipher}: {other:?}"),
        }
    }
}
