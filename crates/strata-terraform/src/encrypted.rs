//! Recognizes a variable file that is encrypted, as it is in any clone without the key, and the values that come from `sops`.

use strata_value::Step;

use crate::{Cause, Item, Module, digest};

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

/// The stand-in for a file that is missing because git ignores it. Its values are just as unknown.
pub(crate) const OF_IGNORED_FILE: &str = "\0encrypted ignored";

/// For an encrypted file, returns a text that stands for it. That differs whenever the file does.
pub(crate) fn stand_in(bytes: &[u8]) -> Option<String> {
    let is_encrypted = STARTS.iter().any(|it| bytes.starts_with(it))
        || bytes.starts_with(b"{") && String::from_utf8_lossy(bytes).contains(OF_SOPS);
    is_encrypted.then(|| format!("{MARK}{}", digest::of(bytes)))
}

pub(crate) fn is_stand_in(text: &str) -> bool {
    text.starts_with(MARK)
}

/// Whether a cause is Terragrunt's `sops_decrypt_file`.
pub(crate) fn is_sops_function(cause: &Cause) -> bool {
    cause.address == "sops_decrypt_file()"
}

/// Whether a cause is a data source or an ephemeral resource of the provider `sops`.
fn is_sops_provider(cause: &Cause) -> bool {
    let mut names = cause.address.split('.');
    matches!(
        (names.next(), names.next()),
        (Some("data" | "ephemeral"), Some("sops_file" | "sops_external"))
    )
}

impl Module {
    /// Whether a variable file is encrypted together with its keys, so that it may set any variable.
    pub fn has_encrypted_names(&self) -> bool {
        let mut sources = self.configuration.variable_files.iter().map(|file| &file.source);
        sources.any(|source| is_stand_in(source.text()) && !source.name().ends_with(".tfvars.json"))
    }
}

impl Item {
    /// Lists the paths of the unknown values that come from the provider `sops`, or that Terragrunt decrypts for its own settings.
    ///
    /// [`Checkout::sops_inputs`](crate::stacks::Checkout::sops_inputs) has those of variables.
    pub fn paths_from_sops(&self) -> Vec<&[Step]> {
        let is_from_sops =
            if self.address == "terragrunt" { is_sops_function } else { is_sops_provider };
        self.unknown_paths().filter(|path| self.causes(path).iter().any(is_from_sops)).collect()
    }
}
