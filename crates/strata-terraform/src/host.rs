//! The machine that a module is evaluated on.

use strata_files::Files;

/// Everything that Terraform takes from its surroundings. Only [`files`](Self::files) is required.
pub trait Host: Send + Sync {
    /// Returns the files. Relative paths start at the working directory.
    fn files(&self) -> &dyn Files;

    /// Whether functions may look at a path. The module's own files are read regardless.
    fn may_read(&self, _path: &str) -> bool {
        true
    }

    /// Whether a path has content that is not here, as in a submodule that is not checked out. Reading it gives an unknown value.
    fn is_unavailable(&self, _path: &str) -> bool {
        false
    }

    /// Returns the absolute path of the working directory.
    fn working_directory(&self) -> String {
        "/".to_owned()
    }

    /// Returns the directory that `~` stands for.
    fn home(&self) -> Option<String> {
        None
    }

    /// Returns an environment variable.
    fn environment(&self, _name: &str) -> Option<String> {
        None
    }

    /// Whether `timestamp`, `plantimestamp`, `uuid` and `bcrypt` are unknown, so that two evaluations agree.
    fn is_repeatable(&self) -> bool {
        false
    }

    /// Returns the seconds since 1970 in UTC.
    fn now(&self) -> Option<i64> {
        None
    }

    /// Hashes a password of up to 72 bytes with a random salt, in the format `$2a$…`.
    fn bcrypt(&self, _password: &str, _cost: u32) -> Option<String> {
        None
    }

    /// Returns random bytes.
    fn random(&self) -> Option<[u8; 16]> {
        None
    }

    /// Decrypts with RSAES-PKCS1-v1_5 and a private key in PEM. The error is a message without secrets.
    fn rsa_decrypt(&self, _ciphertext: &[u8], _key: &str) -> Result<Vec<u8>, String> {
        Err("this program cannot decrypt".to_owned())
    }
}
