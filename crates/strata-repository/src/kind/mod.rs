//! [`Kind`]: how to find a site of one kind. CONTRIBUTING.md has the recipe for a new one.

pub(crate) mod site;

use std::fmt::Debug;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_site::About;

use crate::settings::{self, KindSettings, SettingsReader};
use crate::{Listing, OpenSite, Options, Settings, SiteKind, TreeOptions, real};

/// All kinds. An earlier one claims its files first.
pub type Kinds = &'static [&'static dyn Kind];

/// A kind of site, such as Terraform or Ansible.
pub trait Kind: Debug + Sync {
    fn usage(&self) -> &'static Usage;

    /// Reads its part of a site file.
    fn read_settings(&self, reader: &mut SettingsReader<'_>) -> Arc<dyn KindSettings>;

    /// Looks for its site around the user, or in the site file.
    fn find(
        &self,
        search: &Search<'_>,
        tree: TreeOptions,
    ) -> Result<Option<FoundSite>, Diagnostics>;

    /// Looks harder, after no kind has found a site.
    fn find_last(
        &self,
        _search: &Search<'_>,
        _tree: TreeOptions,
    ) -> Result<Option<FoundSite>, Diagnostics> {
        Ok(None)
    }

    /// Looks below a directory for a site that counts only once a site file names it.
    fn find_unnamed(&self, _directory: &Path) -> Result<Option<Unnamed>, Diagnostics> {
        Ok(None)
    }

    /// Says how to describe a directory in which `strata init` finds nothing.
    fn hint_for_init(&self, _directory: &Path) -> Option<String> {
        None
    }
}

/// How users name a kind, on the command line and in the site file.
pub struct Usage {
    pub about: &'static About,
    /// The files that mark such a site, in words. The error for a directory without any site lists them.
    pub signs: &'static str,
    /// The options that it takes, among those that not every kind does. Most are [`Options::given`].
    pub options: &'static [&'static str],
    /// The help for any other option.
    pub instead_of_options: &'static str,
    /// Its tables in the site file.
    pub tables: &'static [&'static str],
    /// Its settings in the table `[site]`.
    pub site_settings: &'static [&'static str],
    /// Whether a search finds it without a site file.
    pub is_guessed: bool,
    /// Whether its diff has commands for `--to-plan`.
    pub has_commands: bool,
}

/// What a kind needs to find its site.
pub struct Search<'s> {
    pub kinds: Kinds,
    pub settings: &'s Settings,
    pub listing: &'s Listing,
    /// The sites of the earlier kinds in the same place.
    pub earlier: &'s [OpenSite],
    /// Whether the search may go on in the parents of the directory of the settings.
    pub may_go_up: bool,
}

/// The result of [`Kind::find`].
pub struct FoundSite {
    pub site: Arc<dyn SiteKind>,
    /// The given options, with all that the site file and the search add.
    pub tree: TreeOptions,
    /// Names the site if it is a guess, such as "Terraform stacks".
    pub guess: Option<String>,
    pub warnings: Diagnostics,
}

/// The result of [`Kind::find_unnamed`].
pub struct Unnamed {
    /// What a site file would say about it.
    pub settings: Arc<dyn KindSettings>,
    /// Tells the user how to name it.
    pub error: Diagnostics,
}

impl Usage {
    /// See [`OpenSite::kind_name`].
    pub const fn kind_name(&self) -> &'static str {
        self.about.name
    }

    pub fn takes(&self, option: &str) -> bool {
        self.options.contains(&option)
    }

    /// Returns the error for an option that would have no effect.
    pub fn refusal(&self, given: &Options) -> Option<Diagnostic> {
        let name = given.given().find(|name| !self.takes(name))?;
        let message = format!("`{name}` does not apply to {}", self.about.title);
        Some(Diagnostic::error("usage", message).hint(self.instead_of_options))
    }
}

impl FoundSite {
    pub fn new(site: impl SiteKind, tree: TreeOptions) -> Self {
        Self { site: Arc::new(site), tree, guess: None, warnings: Diagnostics::new() }
    }
}

impl Unnamed {
    /// Asks each kind.
    pub fn below(directory: &Path, kinds: Kinds) -> Result<Option<Self>, Diagnostics> {
        kinds.iter().find_map(|kind| kind.find_unnamed(directory).transpose()).transpose()
    }
}

impl Search<'_> {
    /// Whether the directory has a site that no site file names.
    pub fn has_unnamed_site(&self) -> bool {
        !matches!(Unnamed::below(self.settings.home(), self.kinds), Ok(None))
    }

    /// Finds the nearest directory with the rules of `sops`, unless there is a site that no site file names.
    pub fn directory_of_sops(&self) -> Option<PathBuf> {
        let found = self.directories().into_iter().find(|it| it.join(".sops.yaml").is_file());
        found.filter(|_| !self.has_unnamed_site())
    }

    /// Lists where to look, nearest first. Without a site file, that goes up to the earlier sites, or else to the top.
    pub fn directories(&self) -> Vec<PathBuf> {
        let mut all = vec![self.settings.home().to_owned()];
        let top = match self.earlier.first() {
            Some(site) => site.home().ok(),
            None => settings::find(&all[0], ".git"),
        };
        let Some(top) = top.filter(|_| self.may_go_up && self.settings.file().is_none()) else {
            return all;
        };
        let top = real(top);
        for _ in real(&all[0]).ancestors().take_while(|directory| !top.starts_with(directory)) {
            all.push(all[all.len() - 1].join(".."));
        }
        all
    }
}

/// Returns the error for a directory in which no kind finds anything.
pub fn no_site(kinds: Kinds) -> Diagnostic {
    let signs: Vec<_> = kinds.iter().map(|kind| kind.usage().signs).collect();
    let note = format!("Strata reads any {}", signs.join(", any "));
    Diagnostic::error("usage", "found nothing to read here").note(note)
}
