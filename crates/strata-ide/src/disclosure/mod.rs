//! Decides what an editor may show of a site's values, code and comments.
//!
//! It hides declared and guessed secrets, and evaluates no catalog to find others. Code in the open file is on the
//! screen anyway, and is shown as it is written.
//!
//! A [`Disclosure`] takes code, and returns it with placeholders. The caller only lays that out.

mod hcl;
mod puppet;
mod set_aside;
mod values;

use std::sync::LazyLock;

use strata_kind_puppet::repository::PuppetSite;
use strata_repository::Settings;
use strata_site::secrets::Secrets;
pub(crate) use strata_site::secrets::without_values as shown_puppet_type;
use strata_workspace::Workspace;

pub(crate) use hcl::{HclVariable, shown_description, shown_hcl_type};
pub(crate) use puppet::PuppetScope;
pub(crate) use set_aside::SetAside;
pub(crate) use values::{ShownRows, ShownValues};

/// Judges the answers to one question.
pub(crate) struct Disclosure<'w> {
    workspace: Option<&'w Workspace>,
    tree: Option<PuppetSite<'w>>,
    open_file: String,
    set_aside: Vec<&'w SetAside>,
}

/// What a hover may say about a parameter or a variable.
#[derive(Default)]
pub(crate) struct ShownVariable {
    pub ty: Option<String>,
    pub default: Option<String>,
    pub documentation: String,
    pub values: ShownValues,
}

impl<'w> Disclosure<'w> {
    /// `open_file` is the real path of the file on the screen. `set_aside` has an entry for each half-typed file of the site.
    ///
    /// Without a workspace, only names and the text itself tell a secret.
    pub(crate) const fn new(
        workspace: Option<&'w Workspace>,
        tree: Option<PuppetSite<'w>>,
        open_file: String,
        set_aside: Vec<&'w SetAside>,
    ) -> Self {
        Self { workspace, tree, open_file, set_aside }
    }

    /// Whether a file is on the screen anyway.
    fn is_open(&self, path: &str) -> bool {
        path == self.open_file
            || self.workspace.is_some_and(|it| it.files().identity(path) == self.open_file)
    }

    /// Outside of a site, the judge is that of a missing site file.
    fn judge(&self) -> &Secrets {
        static WITHOUT_FILE: LazyLock<Settings> = LazyLock::new(Settings::default);
        self.workspace.map_or(&*WITHOUT_FILE, |workspace| &workspace.settings).secrets()
    }
}
