//! Recognizes a variable file that is encrypted, as it is in any clone without the key.

use crate::digest;

/// Those of git-crypt, Ansible Vault, transcrypt, age and PGP.
const STARTS: [&[u8]; 6] = [
    b"\0GITCRYPT\0",
    b"$ANSIBLE_VAULT;",
    b"U2FsdGVkX1",
    b"age-encryption.org/",
    b"-----BEGIN AGE ENCRYPTED FILE",
    b"-----BEGIN PGP MESSAGE",
];

/// Each file of sops has such a value.
const OF_SOPS: &str = "\"mac\": \"ENC[AES256_GCM,";

const MARK: &str = "\0encrypted ";

/// For an encrypted file, returns a text that stands for it. That differs whenever the file does.
pub(crate) fn stand_in(bytes: &[u8]) -> Option<String> {
    let is_encrypted = STARTS.iter().any(|it| bytes.starts_with(it))
        || bytes.starts_with(b"{") && String::from_utf8_lossy(bytes).contains(OF_SOPS);
    is_encrypted.then(|| format!("{MARK}{}", digest::of(bytes)))
}

pub(crate) fn is_stand_in(text: &str) -> bool {
    text.starts_with(MARK)
}
