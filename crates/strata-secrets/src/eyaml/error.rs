//! eyaml errors.

use std::borrow::Cow;
use std::error::Error;
use std::fmt;
use std::io;
use std::path::PathBuf;

/// Identifies one half of a key pair.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyKind {
    /// The RSA key used for decryption.
    Private,
    /// The certificate or bare public key used for encryption.
    Public,
}

impl fmt::Display for KeyKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            KeyKind::Private => "private",
            KeyKind::Public => "public",
        })
    }
}

/// An error decrypting or encrypting a value. Never contains keys, plaintext or ciphertext.
///
/// `Display` prints [`EyamlError::message`] and [`EyamlError::help`] on one line.
#[derive(Debug)]
pub enum EyamlError {
    /// `ENC[SCHEME,…]` with a scheme other than PKCS7.
    UnknownScheme {
        /// The scheme as written.
        scheme: String,
    },
    /// `gpg` cannot decrypt a block.
    Gpg {
        /// The problem.
        message: String,
        /// What to do.
        help: &'static str,
    },
    /// No key is configured.
    NoKey {
        /// The key that is missing.
        kind: KeyKind,
    },
    /// The environment variable is unset, and no key file is configured.
    NoVariable {
        /// The key that is missing.
        kind: KeyKind,
        /// The name of the variable.
        variable: String,
    },
    /// A key file could not be read.
    UnreadableKey {
        /// The key that is missing.
        kind: KeyKind,
        /// The file.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// A key is malformed or unsupported.
    BadKey {
        /// Which key.
        kind: KeyKind,
        /// The reason.
        reason: &'static str,
    },
    /// The public key does not match the private key.
    NotAPair,
    /// The private key cannot decrypt the value.
    OtherKey,
    /// The block is not a valid PKCS7 message.
    Damaged {
        /// The reason.
        reason: &'static str,
    },
    /// The message is valid but uses an unsupported algorithm.
    UnsupportedAlgorithm {
        /// The algorithm's OID, in dotted notation.
        oid: String,
    },
    /// The system's random number generator failed.
    NoRandomness,
}

impl EyamlError {
    /// Describes the problem.
    pub fn message(&self) -> String {
        match self {
            Self::UnknownScheme { scheme } => {
                format!("unsupported encryption method `{scheme}` (expected `PKCS7`)")
            }
            Self::Gpg { message, .. } => message.clone(),
            Self::NoKey { kind } => format!("no {kind} key is configured"),
            Self::NoVariable { kind, variable } => {
                format!("the environment variable `{variable}` for the {kind} key is not set")
            }
            Self::UnreadableKey { kind, path, source } => {
                format!("cannot read the {kind} key `{}`: {source}", path.display())
            }
            Self::BadKey { kind, reason } => format!("cannot use the {kind} key: {reason}"),
            Self::NotAPair => "the private and public keys are not a pair".into(),
            Self::OtherKey => {
                "cannot decrypt the value: it was encrypted for another key or is damaged".into()
            }
            Self::Damaged { reason } => format!("the encrypted value is damaged: {reason}"),
            Self::UnsupportedAlgorithm { oid } => {
                format!("unsupported algorithm {oid} (expected RSA PKCS #1 v1.5 with AES-CBC)")
            }
            Self::NoRandomness => "cannot get random numbers from the operating system".into(),
        }
    }

    /// Suggests a fix.
    pub fn help(&self) -> Option<Cow<'static, str>> {
        Some(match self {
            Self::UnknownScheme { .. } | Self::UnsupportedAlgorithm { .. } => {
                "encrypt the value again with `eyaml encrypt`".into()
            }
            Self::Gpg { help, .. } => (*help).into(),
            Self::NoKey { kind } => {
                format!("set the option `pkcs7_{kind}_key` (a file) or `pkcs7_{kind}_key_env_var`")
                    .into()
            }
            Self::NoVariable { kind, .. } => {
                format!("set it, or specify a file with `pkcs7_{kind}_key`").into()
            }
            Self::UnreadableKey { .. } => "check the path and the file's permissions".into(),
            Self::NotAPair => "use both files from the same run of `eyaml createkeys`".into(),
            Self::OtherKey => "use the matching private key, or encrypt the value again".into(),
            Self::Damaged { .. } => "restore the original value, or encrypt it again".into(),
            Self::BadKey { reason, .. } => bad_key::help(reason)?.into(),
            Self::NoRandomness => return None,
        })
    }
}

impl fmt::Display for EyamlError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message())?;
        self.help().map_or(Ok(()), |help| write!(f, "; {help}"))
    }
}

impl Error for EyamlError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        match self {
            Self::UnreadableKey { source, .. } => Some(source),
            _ => None,
        }
    }
}

/// The reasons in [`EyamlError::BadKey`]. The variant has no field for help, so they double as codes.
pub(super) mod bad_key {
    pub(crate) const IS_PRIVATE: &str = "it is a private key";
    pub(crate) const IS_PUBLIC: &str = "it is a public key";
    pub(crate) const NO_PUBLIC_BLOCK: &str =
        "it has no complete `-----BEGIN CERTIFICATE-----` or `-----BEGIN PUBLIC KEY-----` block";
    pub(crate) const NO_PRIVATE_BLOCK: &str =
        "it has no complete `-----BEGIN RSA PRIVATE KEY-----` block";
    pub(crate) const CORRUPT: &str = "it is corrupt";
    pub(crate) const NOT_BASE64: &str = "it is not valid Base64";
    pub(crate) const NOT_RSA: &str = "it is not a valid RSA key of 1024 to 8192 bits";
    pub(crate) const PASSPHRASE: &str = "it is protected by a passphrase";
    pub(crate) const ENCRYPTION_FAILED: &str = "RSA encryption failed";
    pub(crate) const VARIABLE_NOT_BASE64: &str = "the variable is not valid Base64";
    pub(crate) const INLINE: &str = "an option contains the key itself";

    pub(super) fn help(reason: &str) -> Option<&'static str> {
        Some(match reason {
            IS_PRIVATE | IS_PUBLIC => "check whether the two keys are swapped",
            NO_PUBLIC_BLOCK | NO_PRIVATE_BLOCK => "use the key file from `eyaml createkeys`",
            CORRUPT | NOT_BASE64 => "copy the file again",
            NOT_RSA | ENCRYPTION_FAILED => "create a key pair with `eyaml createkeys`",
            PASSPHRASE => "remove the passphrase with `openssl rsa -in KEY -out NEW`",
            VARIABLE_NOT_BASE64 => "encode the key file with `base64`",
            INLINE => "specify the name of a file or variable that contains the key",
            _ => return None,
        })
    }
}
