//! Decrypts eyaml values and sops files.
//!
//! * [`eyaml`] handles Hiera's `ENC[PKCS7,…]` blocks without an external program.
//! * [`HieraEyaml`] also runs `gpg`, for `ENC[GPG,…]`.
//! * [`sops`] decrypts manifest layers by running `sops`.
//! * [`Secret`] holds plaintext, wipes it on drop and hides it from `Debug`.
//!
//! Loading keys reads files and the environment, RSA blinding uses random numbers,
//! and [`sops`] and GPG start a process. Nothing else does I/O.

pub mod eyaml;
mod hiera;
mod secret;
pub mod sops;

pub use hiera::HieraEyaml;
pub use secret::Secret;
