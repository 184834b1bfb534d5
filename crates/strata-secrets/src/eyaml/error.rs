//! eyaml errors.

use std::borrow::Cow;
use std::error::Error;
use std::fmt;
use std::io;
use std::path::PathBuf;

/// An error decrypting a value. Never contains keys, plaintext or ciphertext.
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
    NoKey,
    /// The environment variable is unset, and no key file is configured.
    NoVariable {
        /// The name of the variable.
        variable: String,
    },
    /// A key file could not be read.
    UnreadableKey {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// A key is malformed or unsupported.
    BadKey {
        /// The reason.
        reason: &'static str,
    },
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
            Self::NoKey => "no private key is configured".into(),
            Self::NoVariable { variable } => {
                format!("the environment variable `{variable}` for the private key is not set")
            }
            Self::UnreadableKey { path, source } => {
                format!("cannot read the private key `{}`: {source}", path.display())
            }
            Self::BadKey { reason } => format!("cannot use the private key: {reason}"),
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
            Self::NoKey => {
                "set the option `pkcs7_private_key` (a file) or `pkcs7_private_key_env_var`".into()
            }
            Self::NoVariable { .. } => "set it, or specify a file with `pkcs7_private_key`".into(),
            Self::UnreadableKey { .. } => "check the path and the file's permissions".into(),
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
    pub(crate) const IS_PUBLIC: &str = "it is a public key";
    pub(crate) const NO_PRIVATE_BLOCK: &str =
        "it has no complete `-----BEGIN RSA PRIVATE KEY-----` block";
    pub(crate) const NOT_BASE64: &str = "it is not valid Base64";
    pub(crate) const NOT_RSA: &str = "it is not a valid RSA key of 1024 to 8192 bits";
    pub(crate) const PASSPHRASE: &str = "it is protected by a passphrase";
    pub(crate) const VARIABLE_NOT_BASE64: &str = "the variable is not valid Base64";
    pub(crate) const INLINE: &str = "an option contains the key itself";

    pub(super) fn help(reason: &str) -> Option<&'static str> {
        Some(match reason {
            IS_PUBLIC => "check whether the two keys are swapped",
            NO_PRIVATE_BLOCK => "use the key file from `eyaml createkeys`",
            NOT_BASE64 => "copy the file again",
            NOT_RSA => "create a key pair with `eyaml createkeys`",
            PASSPHRASE => "remove the passphrase with `openssl rsa -in KEY -out NEW`",
            VARIABLE_NOT_BASE64 => "encode the key file with `base64`",
            INLINE => "specify the name of a file or variable that contains the key",
            _ => return None,
        })
    }
}
