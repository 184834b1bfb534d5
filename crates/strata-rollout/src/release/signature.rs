//! SSH signatures, as `ssh-keygen -Y sign -n strata-release` makes them (`PROTOCOL.sshsig` of OpenSSH).

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use ssh_key::{Algorithm, HashAlg, LineEnding, PrivateKey, PublicKey, SshSig};
use strata_diagnostics::without_bom;
use strata_diagnostics::{Diagnostic, Diagnostics, is_key_material};
use zeroize::Zeroizing;

use super::refusal;
use crate::{Result, code};

/// It keeps a signature for a commit or a file from passing as one for a release.
const NAMESPACE: &str = "strata-release";

const NEW_KEY: &str = "make one with `ssh-keygen -t ed25519 -f release`";

/// The key that signs releases.
pub struct SigningKey {
    public: PublicKey,
    holder: Holder,
}

enum Holder {
    Memory(Box<PrivateKey>),
    /// `ssh-keygen` asks for the passphrase of this file, or has an SSH agent or a token sign.
    Keygen(PathBuf),
}

/// The keys whose releases are accepted.
#[derive(Clone, Default)]
pub struct Signers(Vec<PublicKey>);

impl SigningKey {
    /// Reads a private key in OpenSSH's format, or the public key of one that an SSH agent has.
    pub fn read(path: &Path) -> Result<Self> {
        let text = Zeroizing::new(read_key_file(path)?);
        if let Ok(private) = PrivateKey::from_openssh(text.trim_start()) {
            let public = private.public_key().clone();
            let is_on_token = matches!(
                private.algorithm(),
                Algorithm::SkEd25519 | Algorithm::SkEcdsaSha2NistP256
            );
            let holder = if private.is_encrypted() || is_on_token {
                Holder::Keygen(path.to_owned())
            } else {
                Holder::Memory(Box::new(private))
            };
            return Ok(Self { public, holder });
        }
        match PublicKey::from_openssh(text.trim()) {
            Ok(public) => Ok(Self { public, holder: Holder::Keygen(path.to_owned()) }),
            Err(_) => Err(bad_key(
                format!("`{}` is not a key in OpenSSH's format", path.display()),
                NEW_KEY,
            )),
        }
    }

    pub(super) fn fingerprint(&self) -> String {
        fingerprint(&self.public)
    }

    /// Returns the signature in its armor.
    pub(super) fn sign(&self, message: &[u8]) -> Result<Vec<u8>> {
        let unsupported = || {
            bad_key(
                format!("cannot sign with a key of the type `{}`", self.public.algorithm()),
                NEW_KEY,
            )
        };
        let signature = match &self.holder {
            Holder::Memory(key) => {
                let signature = key.sign(NAMESPACE, HashAlg::Sha512, message);
                signature
                    .and_then(|it| it.to_pem(LineEnding::LF))
                    .map_err(|_| unsupported())?
                    .into_bytes()
            }
            Holder::Keygen(path) => sign_with_keygen(path, message).map_err(|why| {
                let hint = "check the passphrase, or add the key to your SSH agent";
                bad_key(format!("cannot sign with `{}`: {why}", path.display()), hint)
            })?,
        };
        // Agents verify with the same code.
        Signers::default().with(self).verify(message, &signature).map_err(|_| unsupported())?;
        Ok(signature)
    }
}

fn sign_with_keygen(key: &Path, message: &[u8]) -> std::io::Result<Vec<u8>> {
    // Standard input stays free for the passphrase.
    let directory = tempfile::tempdir()?;
    let file = directory.path().join("index");
    std::fs::File::create(&file)?.write_all(message)?;
    let mut command = Command::new("ssh-keygen");
    command.args(["-q", "-Y", "sign", "-n", NAMESPACE, "-f"]).arg(key).arg(&file);
    if !command.stdout(Stdio::null()).status()?.success() {
        return Err(std::io::Error::other("`ssh-keygen` has failed"));
    }
    std::fs::read(file.with_extension("sig"))
}

impl Signers {
    /// Reads public keys, one to a line, as in a `.pub` file or under "ALLOWED SIGNERS" in ssh-keygen(1).
    ///
    /// A key for other namespaces is left out. Any other option is an error, because ignoring it would allow more.
    pub fn read(path: &Path) -> Result<Self> {
        if matches!(path.try_exists(), Ok(false)) && !is_key_material(&path.to_string_lossy()) {
            let hint = "copy the `.pub` file of the key that signs releases there";
            return Err(bad_key(format!("cannot find the signers in `{}`", path.display()), hint));
        }
        Self::parse(&read_key_file(path)?, path)
    }

    /// Takes the text of a file for [`Self::read`]. Only messages use the `path`.
    pub(crate) fn parse(text: &str, path: &Path) -> Result<Self> {
        let mut keys = Vec::new();
        let text = without_bom(text);
        for (number, line) in (1..).zip(text.lines().map(str::trim)) {
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            let wrong = |what: &str, hint| {
                bad_key(format!("line {number} of `{}` {what}", path.display()), hint)
            };
            let words: Vec<_> = line.split_whitespace().collect();
            let key_at = |at: usize| {
                Some((at, PublicKey::from_openssh(&words.get(at..at + 2)?.join(" ")).ok()?))
            };
            let Some((at, key)) = (0..3).find_map(key_at) else {
                return Err(wrong(
                    "has no public key",
                    "copy the line of the signing key's `.pub` file",
                ));
            };
            if at == 2 {
                let namespaces = words[1].strip_circumfix("namespaces=\"", '"');
                let Some(namespaces) = namespaces.filter(|it| !it.contains(['"', '!'])) else {
                    return Err(wrong(
                        "has an option that Strata does not know",
                        "keep only `namespaces`",
                    ));
                };
                if !namespaces.split(',').any(|it| it == NAMESPACE || it == "*") {
                    continue;
                }
            }
            keys.push(key);
        }
        if keys.is_empty() {
            let message = format!("`{}` has no key for `{NAMESPACE}`", path.display());
            return Err(bad_key(message, "add the line of the signing key's `.pub` file"));
        }
        Ok(Self(keys))
    }

    #[must_use]
    pub(super) fn with(mut self, key: &SigningKey) -> Self {
        self.0.push(key.public.clone());
        self
    }

    pub(crate) fn fingerprints(&self) -> Vec<String> {
        self.0.iter().map(fingerprint).collect()
    }

    pub(crate) fn has(&self, wanted: &str) -> bool {
        self.0.iter().any(|key| fingerprint(key) == wanted)
    }

    /// Returns the fingerprint of the key that an index names as its signer. It checks nothing.
    pub(crate) fn claimed_by(index: &[u8]) -> Option<String> {
        let signature = SshSig::from_pem(index.splitn(2, |byte| *byte == b'\n').nth(1)?).ok()?;
        Some(signature.public_key().fingerprint(HashAlg::Sha256).to_string())
    }

    /// Returns the fingerprint of the signer.
    pub(super) fn verify(&self, message: &[u8], signature: &[u8]) -> Result<String> {
        let hint = "find out who else writes to the store";
        let signature =
            SshSig::from_pem(signature).map_err(|_| refusal("the index has no signature", hint))?;
        let Some(key) = self.0.iter().find(|key| key.key_data() == signature.public_key()) else {
            let signer = signature.public_key().fingerprint(HashAlg::Sha256);
            let hint = "if that key is yours, add it to the signers";
            return Err(refusal(format!("the index is signed by the unknown key {signer}"), hint));
        };
        match key.verify(NAMESPACE, message, &signature) {
            Ok(()) => Ok(fingerprint(key)),
            Err(_) => Err(refusal("the index does not match its signature", hint)),
        }
    }
}

pub(super) fn fingerprint(key: &PublicKey) -> String {
    key.fingerprint(HashAlg::Sha256).to_string()
}

pub(super) fn read_key_file(path: &Path) -> Result<String> {
    if is_key_material(&path.to_string_lossy()) {
        return Err(bad_key(
            "expected the name of a file, found a key".to_owned(),
            "save the key in a file, and name that",
        ));
    }
    let text = std::fs::read_to_string(path).map(Zeroizing::new).map_err(|error| {
        bad_key(
            format!("cannot read `{}`: {error}", path.display()),
            "check the path and its permissions",
        )
    })?;
    Ok(normalized(&text))
}

/// Editors of Windows add a byte order mark and carriage returns, and CI systems drop the last newline.
pub(super) fn normalized(text: &str) -> String {
    without_bom(text).lines().flat_map(|line| [line, "\n"]).collect()
}

pub(super) fn bad_key(message: String, hint: &str) -> Diagnostics {
    Diagnostic::error(code::KEY, message).hint(hint).into()
}
