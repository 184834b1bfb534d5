//! RSA without eyaml's envelope, for Terraform's `rsadecrypt`.

use rsa::{BoxedUint, PrivateKey};

use super::{keys, pem};

/// Decrypts with RSAES-PKCS1-v1_5 (RFC 8017, section 7.2.2). The key is in PEM, in the format of
/// PKCS #1, PKCS #8 or OpenSSH. The error is a message without secrets.
pub fn rsa_decrypt(ciphertext: &[u8], key: &str) -> Result<Vec<u8>, &'static str> {
    let key = match pem::find(key, |label| label == "OPENSSH PRIVATE KEY") {
        Some(block) => block.bytes().and_then(|bytes| openssh_key(&bytes)),
        None => keys::private_key(key).ok(),
    };
    let key = key.ok_or("the key is not a private RSA key in PEM without a passphrase")?;
    key.pkcs1v15_decrypt(ciphertext).map_err(|_| "the ciphertext was not made for this key")
}

/// See OpenSSH's `PROTOCOL.key`, and RFC 4251, section 5, for its strings.
fn openssh_key(bytes: &[u8]) -> Option<PrivateKey> {
    let ([cipher, _kdf, _options], rest) = strings(bytes.strip_prefix(b"openssh-key-v1\0")?)?;
    let ([_public, private], _) = strings(rest.strip_prefix(&1_u32.to_be_bytes())?)?;
    // Two check numbers come first.
    let ([kind, _n, e, _d, _iqmp, p, q], _) = strings(private.get(8..)?)?;
    // The size of a key decides the work.
    if cipher != b"none" || kind != b"ssh-rsa" || p.len().max(q.len()) > 1025 {
        return None;
    }
    let number = |bytes: &[u8]| BoxedUint::from_be_slice_vartime(bytes.trim_prefix(&[0]));
    PrivateKey::from_p_q(number(p), number(q), number(e)).ok()
}

/// Splits off `N` strings, each after its length.
fn strings<const N: usize>(mut bytes: &[u8]) -> Option<([&[u8]; N], &[u8])> {
    let mut strings = [&[][..]; N];
    for string in &mut strings {
        let (len, rest) = bytes.split_first_chunk()?;
        (*string, bytes) = rest.split_at_checked(u32::from_be_bytes(*len) as usize)?;
    }
    Some((strings, bytes))
}
