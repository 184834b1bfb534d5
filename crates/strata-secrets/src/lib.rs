//! Recognizes secrets, and decrypts eyaml values and sops files.
//!
//! * [`content`] says whether a string is a secret. All else needs the default feature `decrypt`.
//! * [`eyaml`] handles Hiera's `ENC[PKCS7,…]` blocks without an external program.
//! * [`HieraEyaml`] also runs `gpg`, for `ENC[GPG,…]`.
//! * [`sops`] decrypts manifest layers by running `sops`.
//! * [`Secret`] holds plaintext, wipes it on drop and hides it from `Debug`.
//!
//! Loading keys reads files and the environment, encryption and RSA blinding use random numbers,
//! and [`sops`] and GPG start a process. Nothing else does I/O.

pub mod content;
#[cfg(feature = "decrypt")]
pub mod eyaml;
#[cfg(feature = "decrypt")]
mod hiera;
#[cfg(feature = "decrypt")]
mod secret;
#[cfg(feature = "decrypt")]
pub mod sops;

#[cfg(feature = "decrypt")]
pub use hiera::HieraEyaml;
#[cfg(feature = "decrypt")]
pub use secret::Secret;

/// Older names that existing programs still use.
#[cfg(feature = "decrypt")]
mod compat {
    #[doc(hidden)]
    impl crate::eyaml::EyamlError {
        #[deprecated(note = "use `message`")]
        pub fn problem(&self) -> String {
            self.message()
        }

        #[deprecated(note = "use `help`")]
        pub fn hint(&self) -> Option<std::borrow::Cow<'static, str>> {
            self.help()
        }
    }

    #[doc(hidden)]
    impl crate::sops::SopsError {
        #[deprecated(note = "use `help`")]
        pub fn hint(&self) -> Option<&'static str> {
            self.help()
        }
    }
}
