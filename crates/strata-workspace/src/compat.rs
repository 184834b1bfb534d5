//! Released functions that newer ones have replaced.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_site::AnyFleet;
use strata_site::diff::DiffPaths;
use strata_site::layered::Project;
use strata_site::secrets::Audience;

use crate::compare::{Wanted, publish};
use crate::{Comparison, DiffRequest, Settings, Sites, Workspace};

impl Workspace {
    /// Returns the site as a [`Project`], unless it is a Hiera tree.
    pub fn project(&self) -> Option<&Project> {
        self.kind().project()
    }

    /// The name in [`Self::about`].
    pub fn kind_name(&self) -> &'static str {
        self.about().name
    }

    /// The title in [`Self::about`].
    pub fn kind_title(&self) -> &'static str {
        self.about().title
    }

    /// The noun in [`Self::about`].
    pub fn noun(&self) -> &'static str {
        self.about().noun
    }

    /// Whether the files of the site define its hosts, as they do stacks and environments.
    pub fn has_own_hosts(&self) -> bool {
        !self.about().has_facts
    }

    /// Whether the site is a Terraform repository.
    pub fn has_stacks(&self) -> bool {
        self.about().has_plans
    }

    /// Lists this site, and then the other [`Sites`], unless an option selects some.
    pub fn sites(self) -> Vec<Self> {
        let others = self.sites_beside();
        [self].into_iter().chain(others).collect()
    }

    /// Like [`Self::sites`], without this one.
    pub fn sites_beside(&self) -> Vec<Self> {
        let found = (!self.given.selects()).then(|| Sites::find(&self.settings, &self.given));
        found.into_iter().flatten().flat_map(|it| it.selected).skip(1).collect()
    }

    /// Finds the stacks among the [other sites](Self::sites_beside).
    pub fn stacks_beside(&self) -> Option<Self> {
        self.sites_beside().into_iter().find(Self::has_stacks)
    }

    /// Names the kind of the [other site](Self::sites_beside) that has a file among its data.
    pub fn kind_beside_for(&self, file: &Path) -> Option<&'static str> {
        let mut others = self.sites_beside().into_iter().filter(|it| it.about().is_plain());
        Some(others.find(|site| site.reads(file))?.kind_name())
    }

    /// Whether some names are all those of stacks beside another kind of site.
    pub fn are_stacks_beside(&self, names: &[String]) -> bool {
        let site = Self::with_hosts(self.settings.clone(), self.given.without_selection(), names);
        !self.has_stacks() && site.is_ok_and(|it| it.has_stacks())
    }

    /// Like [`Self::review`] for revisions, with the hosts of the working tree.
    ///
    /// `arguments` are as for git-diff(1): none, one revision, two, `A..B` or `A...B`.
    /// Without `is_wanted`, it compares all keys and the catalogs.
    pub fn diff_revisions(
        &self,
        arguments: &[String],
        is_staged: bool,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        if self.project().is_none() {
            return self.tree_revisions(arguments, is_staged, is_wanted).map(Comparison::into_any);
        }
        let hosts = self.real_hosts()?;
        let request = DiffRequest { hosts: Some(&hosts), ..request(arguments, is_staged) };
        let result = self.kind().compare_revisions(self, &request, is_wanted)?;
        let fleets = if let Ok(fleets) = <[_; 2]>::try_from(result.fleets) {
            fleets
        } else {
            // A diff of stacks needs no fleets.
            let [old, new] = self
                .sides(&request)?
                .files()
                .map(|it| self.kind().layers(&self.reading_of(&it), &hosts));
            [Arc::new(old?) as Arc<dyn AnyFleet>, Arc::new(new?)]
        };
        Ok(Comparison { diff: result.diff, fleets, pair: None })
    }

    /// Like [`Self::diff_revisions`], for two hosts, or two environments if one name is that of an environment and neither of a host.
    pub fn diff_between(
        &self,
        names: [&str; 2],
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        match self.project() {
            Some(_) => self.compare_layers_of(names, is_wanted, DiffPaths::default()),
            None => self.between(names, is_wanted, DiffPaths::default()).map(Comparison::into_any),
        }
    }

    fn tree_revisions(
        &self,
        arguments: &[String],
        is_staged: bool,
        keys: Wanted<'_>,
    ) -> Result<Comparison, Diagnostics> {
        self.revisions(&request(arguments, is_staged), keys)
    }
}

const fn request(revisions: &[String], is_staged: bool) -> DiffRequest<'_> {
    DiffRequest { revisions, is_staged, ..DiffRequest::new(Audience::Private) }
}

#[doc(hidden)]
impl Comparison {
    #[deprecated(
        note = "use `prepare_for_publishing` on the result of `Workspace::diff_revisions`"
    )]
    pub fn hide_for_publishing(&mut self, settings: &Settings) {
        publish(&mut self.diff, [&*self.fleets[0], &*self.fleets[1]], settings);
    }
}

#[doc(hidden)]
impl Workspace {
    #[deprecated(note = "use `diff_revisions`")]
    pub fn compare_revisions(
        &self,
        arguments: &[String],
        is_staged: bool,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<Comparison, Diagnostics> {
        self.tree_revisions(arguments, is_staged, Some(is_wanted))
    }

    #[deprecated(note = "use `diff_revisions`")]
    pub fn compare_catalogs_of_revisions(
        &self,
        arguments: &[String],
        is_staged: bool,
    ) -> Result<Comparison, Diagnostics> {
        self.tree_revisions(arguments, is_staged, None)
    }

    #[deprecated(note = "use `diff_between`")]
    pub fn compare_between(
        &self,
        names: [&str; 2],
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<Comparison, Diagnostics> {
        self.between(names, Some(is_wanted), DiffPaths::default())
    }

    #[deprecated(note = "use `diff_between`")]
    pub fn compare_catalogs_between(&self, names: [&str; 2]) -> Result<Comparison, Diagnostics> {
        self.between(names, None, DiffPaths::default())
    }
}
