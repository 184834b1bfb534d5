//! The rule for secrets, for every kind of site. `docs/secrets.md` has it from the user's side.
//!
//! | a secret is | found by | hidden from |
//! | --- | --- | --- |
//! | declared | each kind of site, its [`content`], and `sops` | everyone, with all that is computed from it |
//! | used | an evaluation, through `inputs` and `places` | the readers of that evaluation |
//! | guessed | the one judge, [`Secrets`] | a [published](Audience::Published) output, and an editor |
//!
//! Evaluations carry each secret to all that they compute from it: as a mark, or on a [trail](trail_of). For publishing,
//! the result then passes a [`PublishingFilter`], which also hides the copies. Printers take only a [`HiddenDiff`].

mod bundles;
mod code;
pub(crate) mod comments;
pub mod content;
mod declarations;
mod edits;
pub(crate) mod filter;
mod hidden;
mod inputs;
mod kubernetes;
mod mask;
pub mod messages;
mod parts;
pub mod places;
mod published;
mod sops;
mod statements;
mod texts;
mod trail;
mod types;
mod values;

pub(crate) use bundles::with_copies_marked;
pub use code::CodeSecrets;
pub use hidden::HiddenDiff;
pub(crate) use inputs::place_of;
pub use inputs::{Concealed, scalar_text};
pub use kubernetes::lines_of_kubernetes_secrets;
pub use mask::masked;
pub use messages::{hide_in_message, without_texts};
pub use parts::{add_used, dig, is_harmless_part, may_be_secret};
pub use places::secrets_with_sources;
pub use published::PublishingFilter;
pub use sops::EncryptedKeys;
pub use strata_guess::{Secrets, is_suspect_path, looks_random, suggests_secret};
pub use texts::{SecretTexts, is_distinctive};
pub use trail::trail_of;
pub use types::without_values;
pub use values::{hidden_in_row, texts_in};

/// Who reads an output.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Audience {
    /// Someone who can read the repository. Declared and used secrets are hidden.
    #[default]
    Private,
    /// The readers of a comment, an annotation or a report, which stays. Guessed secrets are hidden too.
    Published,
}
