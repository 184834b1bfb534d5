//! Decides what an editor may show of a site's values, code and comments.
//!
//! An editor differs from a command in three ways. It quotes code, which may have a secret as a default. It answers
//! after each keystroke, so it cannot always evaluate all hosts. And its text may be half typed, so the workspace may
//! lack the line that makes a value secret.
//!
//! A [`Disclosure`] takes code as it is written, and returns it with placeholders for all that may be a secret.
//! The caller only lays that out. `docs/editors.md` has the rules from the user's side.

mod hcl;
mod puppet;
mod set_aside;
mod values;

use strata_site::secrets::DataState;

use crate::Workspace;
pub use hcl::{HclVariable, shown_description, shown_hcl_type};
pub use puppet::{PuppetScope, ShownDefinition};
pub use set_aside::SetAside;
pub use strata_site::secrets::without_values as shown_puppet_type;
pub use values::{ShownRows, ShownValues};

/// Judges the answers to one question.
pub struct Disclosure<'w> {
    workspace: Option<&'w Workspace>,
    open_file: String,
    set_aside: Vec<&'w SetAside>,
}

/// What a hover may say about a parameter or a variable.
#[derive(Default)]
#[non_exhaustive]
pub struct ShownVariable {
    pub ty: Option<String>,
    pub default: Option<String>,
    pub documentation: String,
    pub values: ShownValues,
}

impl<'w> Disclosure<'w> {
    /// `open_file` is the real path of the file on the screen. `set_aside` has an entry for each half-typed file of the site.
    ///
    /// Without a workspace, only names and the text itself tell a secret.
    pub const fn new(
        workspace: Option<&'w Workspace>,
        open_file: String,
        set_aside: Vec<&'w SetAside>,
    ) -> Self {
        Self { workspace, open_file, set_aside }
    }

    /// Whether a file is on the screen anyway.
    fn is_open(&self, path: &str) -> bool {
        path == self.open_file
            || self.workspace.is_some_and(|it| it.files().identity(path) == self.open_file)
    }

    fn data_state(&self) -> DataState {
        let is_invalid = self.workspace.is_some_and(Workspace::has_invalid_configuration);
        if self.set_aside.is_empty() && !is_invalid { DataState::Whole } else { DataState::Partial }
    }
}
