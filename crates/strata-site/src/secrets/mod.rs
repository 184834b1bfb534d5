//! The rule for secrets, for every kind of site. `docs/secrets.md` has it from the user's side.
//!
//! | a secret is | found by | hidden from |
//! | --- | --- | --- |
//! | declared | each kind of site, its [`content`], and `sops` | everyone, with all that is computed from it |
//! | used | an evaluation, through `inputs` and `places` | the readers of that evaluation |
//! | guessed | the table in `words`, through [`Names`] | a [published](Audience::Published) output, and an editor |
//!
//! A command finds the secret inputs, and evaluates with those marked. For publishing, the result then passes
//! through a [`PublishingFilter`], which also hides each text that contains a hidden one. Printers take only a [`HiddenDiff`].
//!
//! Where a secret may be near, some outputs hide more. The section "Near a secret" of the manual lists those cases.

mod bundles;
mod code;
pub(crate) mod comments;
pub mod content;
mod declarations;
mod documents;
mod edits;
pub mod filter;
mod guess;
mod hidden;
mod inputs;
mod kubernetes;
pub(crate) mod lines;
mod marker;
mod mask;
pub mod messages;
mod names;
mod parts;
pub mod places;
mod published;
mod sops;
mod statements;
pub mod texts;
mod types;
mod values;
mod words;

pub(crate) use bundles::with_copies_marked;
pub use code::CodeSecrets;
pub use guess::is_suspect_path;
pub use guess::shown_code;
pub use hidden::HiddenDiff;
pub use inputs::Concealed;
pub(crate) use inputs::place_of;
pub use inputs::scalar_text;
pub use kubernetes::{has_kubernetes_data, lines_of_kubernetes_secrets};
pub use marker::InputMarker;
pub use mask::masked;
pub use messages::hide_in_message;
pub use messages::without_texts;
pub use names::Names;
pub use parts::add_used;
pub use parts::dig;
pub use parts::{is_harmless_part, may_be_secret};
pub use places::{is_secret_of_provider, secrets_with_sources};
pub use published::PublishingFilter;
pub use sops::EncryptedKeys;
pub use texts::is_distinctive;
pub use types::without_values;
pub(crate) use values::ValueMarker;
pub use words::is_switch;
pub use words::suggests_secret;

/// Who reads an output.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Audience {
    /// Someone who can read the repository. Declared and used secrets are hidden.
    #[default]
    Private,
    /// The readers of a comment, an annotation or a report, which stays. Guessed secrets are hidden too.
    Published,
}
