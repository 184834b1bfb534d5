//! The rule for secrets, for every kind of site. `docs/secrets.md` has it from the user's side.
//!
//! | a secret is | found by | hidden from |
//! | --- | --- | --- |
//! | declared | each kind of site, and its [`content`] | everyone, with all that is computed from it |
//! | used | an evaluation, through `inputs` and `places` | the readers of that evaluation |
//! | guessed | the table in `words`, through [`Names`] | a [published](Audience::Published) output, and an editor |
//!
//! A command finds the secret inputs, and evaluates with those marked. For publishing, the result then passes
//! through a [`PublishingFilter`], which also hides each text that contains a hidden one.
//!
//! Some outputs hide more than the table says:
//!
//! * A diff hides both sides of a value that becomes a secret or stops being one. If a file has a
//!   secret on one side, it hides the changed lines of the other, which may have the plain text.
//! * No evaluation says what is secret in a changed line that no host runs. So every format hides
//!   guessed secrets there, and each line or block with a word such as `key`, `pin` or `Sensitive`.
//!   In a manifest that wraps a value or sets `show_diff`, it shows only the resources without a
//!   content or a call. It hides the files that such a manifest names, and any file with those two
//!   words.
//! * An explanation of a secret hides all levels, because a value that loses is often a real
//!   password too.
//! * The index of a search has no declared secret, so neither a match nor its time reveals one.
//! * A finding has `…` in place of values. A rule about a value shows it, unless its line, a key
//!   around it or its file has any sign of a secret. `lint --diff` hides all values.
//! * A failed check of a secret shows neither the expected value nor the assertion.
//! * The editor shows the code of the open file as it is, and hides a default from another file
//!   like a value. It completes no value of the data, and no member of an `Enum` for a secret.
//! * The explorer hides a default with a guessed name, the old values of a key that is `Sensitive`
//!   now, a file that does not parse, and any second YAML document.
//! * A file is suspect if its name or its directory starts with `secret` or has `eyaml` in it. The
//!   editor guesses all its values, and a catalog hides it behind a `source`.
//!
//! A text keeps its visible pieces unless it is `Sensitive`, its resource has no diff, it is secret
//! by its content outside its secret pieces, a function such as `regsubst` has read all of it, or
//! it is an attribute of one line or inside a list or a map. A secret of several lines is shown as
//! one line.

mod bundles;
pub(crate) mod comments;
pub mod content;
mod documents;
mod edits;
pub(crate) mod filter;
mod guess;
mod inputs;
mod kubernetes;
pub(crate) mod lines;
mod marker;
mod mask;
pub(crate) mod messages;
mod names;
pub(crate) mod places;
mod published;
pub(crate) mod texts;
mod types;
mod words;

pub use crate::compat::{DataState, Prose, Secrecy};
pub(crate) use bundles::with_copies_marked;
pub(crate) use guess::is_suspect_path;
pub use guess::shown_code;
pub(crate) use inputs::{Concealed, place_of, scalar_text};
pub use kubernetes::{has_kubernetes_data, lines_of_kubernetes_secrets};
pub use marker::InputMarker;
pub use mask::masked;
pub(crate) use messages::hide_in_message;
pub use messages::without_texts;
pub use names::Names;
pub use places::{is_secret_of_provider, secrets_with_sources};
pub use published::PublishingFilter;
pub(crate) use texts::is_distinctive;
pub use types::without_values;
pub(crate) use words::suggests_secret;

#[doc(hidden)]
#[deprecated(note = "use `PublishingFilter`")]
pub type Publication<'n> = PublishingFilter<'n>;

/// Who reads an output.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Audience {
    /// Someone who can read the repository. Declared and used secrets are hidden.
    #[default]
    Private,
    /// The readers of a comment, an annotation or a report, which stays. Guessed secrets are hidden too.
    Published,
}
