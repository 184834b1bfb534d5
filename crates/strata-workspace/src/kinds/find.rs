//! Makes the list of a repository's sites.
//!
//! Each kind looks for its site around the user, or in the user's site file. Each site file further down then gets
//! the same search for its own directory, which the outer guesses leave alone.
//!
//! The order of the list is the user's project, then the other kinds
//! as in [`KINDS`], and last the projects of inner site files.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap};
use strata_files::path::{PathExt as _, clean};
use strata_kind_settings::ABOUT as ABOUT_SETTINGS;
use strata_kind_terraform::ABOUT as ABOUT_STACKS;
use strata_site::About;
use strata_site::records::record;
use strata_value::Value;

use super::{KINDS, Kind, Listing, SiteKind};
use crate::compare::Wanted;
use crate::project::with_notes;
use crate::{
    DiffRequest, Options, Settings, SiteDiff, TreeOptions, Workspace, hiera, real, settings,
};

/// The sites of a repository that a command covers.
pub struct Sites {
    /// Those that the options select. There is at least one.
    pub selected: Vec<Workspace>,
    /// Those that a name, a condition or an environment leaves out.
    pub(crate) left_out: Vec<Workspace>,
    /// The [real] directory in which all sites were searched for.
    pub(crate) scope: PathBuf,
    /// The site file around the user.
    pub(crate) settings: Settings,
    /// The options, if they leave out sites or hosts.
    pub(crate) narrowing: Option<Options>,
}

/// What a kind needs to find its site.
pub(crate) struct Search<'s> {
    pub settings: &'s Settings,
    pub listing: &'s Listing,
    /// The sites of the earlier kinds in the same place.
    pub earlier: &'s [Workspace],
    /// Whether it may leave the directory of the settings.
    pub may_go_up: bool,
}

struct Finder<'f> {
    given: &'f Options,
    listing: &'f Listing,
    /// Whether some site has the options that say how to read one. The others do without them.
    are_options_taken: bool,
}

impl Sites {
    /// Finds the sites around the user, and keeps those that the options select.
    pub fn find(settings: &Settings, options: &Options) -> Result<Self, Diagnostics> {
        Self::all(settings, options, &|_| false)?.selected_by(options, &[])
    }

    /// Describes each kind of site.
    pub fn kinds() -> impl Iterator<Item = &'static About> {
        KINDS.iter().map(|kind| kind.about)
    }

    /// Like [`Self::find`], but names and conditions select nothing yet. It ends with the first site if that `is_enough`.
    pub(crate) fn all(
        settings: &Settings,
        given: &Options,
        is_enough: &dyn Fn(&Workspace) -> bool,
    ) -> Result<Self, Diagnostics> {
        let is_enough = |site: &Workspace| {
            site.is_meant_by(given) && (given.names_one_site() || is_enough(site))
        };
        let listing = Listing::default();
        let mut finder = Finder { given, listing: &listing, are_options_taken: false };
        let mut sites = finder.around(settings, &is_enough);
        let scope = real(scope_of(settings, &sites));
        if let Some(name) = given.tree.chosen_kind() {
            sites.retain(|site| site.about().name == name);
            if sites.is_empty() {
                return Err(no_site_of(name).into());
            }
        } else if sites.is_empty() {
            finder.add(&hiera::LAST_RESORT, settings, true, &mut sites);
        }

        // The site that has taken the options comes first.
        let Some(taker) = sites.iter().position(|site| site.is_meant_by(given)) else {
            return Err(Kind::of(&sites[0]).refusal(given).unwrap_or_else(no_site).into());
        };
        sites[..=taker].rotate_right(1);
        if let Some(Broken { errors, .. }) = sites[0].site_of_kind() {
            return Err(errors.clone());
        }
        if is_enough(&sites[0]) {
            sites.truncate(1);
        }
        sites[0].add_warnings(listing.warning().map(Report::from));
        for site in &mut sites[1..] {
            // After a change of the site file, it must find itself again.
            site.given.tree.kind = Some(site.about().name);
        }
        let narrowing = given.selects().then(|| given.clone());
        let settings = settings.clone();
        Ok(Self { selected: sites, left_out: Vec::new(), scope, settings, narrowing })
    }

    /// Finds the sites at and below a directory, as if it had a site file.
    pub(crate) fn below(settings: &Settings, given: &Options, listing: &Listing) -> Vec<Workspace> {
        Finder { given, listing, are_options_taken: false }.below(settings)
    }
}

impl From<Workspace> for Sites {
    fn from(site: Workspace) -> Self {
        Self {
            left_out: Vec::new(),
            scope: real(site.settings.home()),
            settings: site.settings.clone(),
            narrowing: Some(site.given.clone()),
            selected: vec![site],
        }
    }
}

impl Finder<'_> {
    fn around(
        &mut self,
        settings: &Settings,
        is_enough: &dyn Fn(&Workspace) -> bool,
    ) -> Vec<Workspace> {
        let mut sites = Vec::new();
        for kind in KINDS {
            self.add(kind, settings, true, &mut sites);
            match sites.last().filter(|site| is_enough(site)) {
                // No inner site comes before this one, so a lookup needs no walk.
                Some(site) if site.about().has_facts => return sites,
                Some(_) => break,
                None => {}
            }
        }
        sites.extend(self.inner(&scope_of(settings, &sites)));
        if let ([], None, Some(top)) =
            (&sites[..], settings.file(), settings::find(settings.home(), ".git"))
        {
            sites = self.inner(&top);
        }
        sites.sort_by_key(|site| {
            let at = KINDS.iter().position(|kind| kind.about.name == site.about().name);
            let is_guessed = Kind::of(site).is_guessed && site.site_of_kind::<Broken>().is_none();
            (site.label.is_some() && !is_guessed, at)
        });
        sites
    }

    fn below(&mut self, settings: &Settings) -> Vec<Workspace> {
        let mut sites = Vec::new();
        for kind in KINDS {
            self.add(kind, settings, false, &mut sites);
        }
        sites
    }

    /// Finds the sites of all site files below a directory.
    fn inner(&mut self, top: &Path) -> Vec<Workspace> {
        let mut all = Vec::new();
        for directory in self.listing.walk(top).inner_sites {
            // No workspace has the text of this site file, so locations become notes.
            let sources = SourceMap::default();
            let sites = match Settings::load(&directory, &sources) {
                Ok(mut settings) => {
                    settings.lint_errors = with_notes(settings.lint_errors, &sources);
                    self.below(&settings)
                }
                Err(errors) => {
                    let broken =
                        Broken { about: KINDS[0].about, errors: with_notes(errors, &sources) };
                    vec![broken.open(&Settings::without_file(&directory), Options::default())]
                }
            };
            let shares_label = sites.len() > 1;
            for mut site in sites {
                site.shares_label = shares_label;
                site.label = Some(clean(&directory.slashed()));
                all.push(site);
            }
            all.extend(self.inner(&directory));
        }
        all
    }

    /// Adds the site of one kind to the `earlier` ones in its place.
    fn add(
        &mut self,
        kind: &Kind,
        settings: &Settings,
        may_go_up: bool,
        earlier: &mut Vec<Workspace>,
    ) {
        let is_chosen = self.given.tree.chosen_kind().is_none_or(|name| name == kind.about.name);
        let takes_options =
            is_chosen && !self.are_options_taken && kind.refusal(self.given).is_none();
        let given =
            if takes_options { self.given.clone() } else { self.given.for_further_site(kind) };
        let search = Search { settings, listing: self.listing, earlier, may_go_up };
        let Some(found) = (kind.find)(&search, given.tree.clone()).transpose() else { return };
        self.are_options_taken |= takes_options;

        // The facts of a site file are for the site that it names.
        let has_own_facts =
            earlier.iter().any(|site| site.about().has_facts) && !given.tree.names_tree();
        let found =
            found.and_then(|tree| require_named_files(&tree, &given, settings).map(|()| tree));
        let options = found.map(|tree| Options { tree, ..given.clone() });
        let options =
            options.and_then(|it| if has_own_facts { Ok(it) } else { it.with_facts_of(settings) });
        earlier.push(match options {
            Ok(options) => Workspace::with_options(settings.clone(), given, options),
            Err(errors) => Broken { about: kind.about, errors }.open(settings, given),
        });
    }
}

impl Search<'_> {
    /// Whether the directory has a layered project or a document that no site file names.
    pub(crate) fn has_unnamed_project(&self) -> bool {
        !matches!(crate::project::search::below(self.settings.home()), Ok(None))
    }

    /// Lists where to look, nearest first. Without a site file, that goes up to the earlier sites, or else to the top.
    pub(crate) fn directories(&self) -> Vec<PathBuf> {
        let mut all = vec![self.settings.home().to_owned()];
        let top = match self.earlier.first() {
            Some(site) => site.home().ok(),
            None => settings::find(&all[0], ".git"),
        };
        let Some(top) = top.filter(|_| self.may_go_up && self.settings.file().is_none()) else {
            return all;
        };
        let top = real(top);
        for _ in real(&all[0]).ancestors().take_while(|it| !top.starts_with(it)) {
            all.push(all[all.len() - 1].join(".."));
        }
        all
    }
}

impl Kind {
    pub(super) fn of(site: &Workspace) -> &'static Self {
        KINDS
            .iter()
            .find(|kind| kind.about.name == site.about().name)
            .expect("each kind is registered")
    }

    pub(crate) fn takes(&self, option: &str) -> bool {
        self.options.split(' ').any(|name| name == option)
    }

    /// Returns the error for an option that would have no effect.
    pub(super) fn refusal(&self, given: &Options) -> Option<Diagnostic> {
        let name = given.given().find(|name| !self.takes(name))?;
        let message = format!("`{name}` does not apply to {}", self.about.title);
        Some(Diagnostic::error("usage", message).hint(self.instead_of_options))
    }
}

impl Workspace {
    /// The directory of its site file, if a search from further up has found that.
    pub fn label(&self) -> Option<&str> {
        self.label.as_deref()
    }

    /// Tells it from the other sites of the repository, by its [label](Self::label) or else by its kind.
    pub fn name(&self) -> String {
        let kind = self.about().name;
        match &self.label {
            Some(label) if self.shares_label => format!("{label}:{kind}"),
            Some(label) => label.clone(),
            None => kind.to_owned(),
        }
    }

    /// Describes it for the field `sites` of JSON.
    pub fn record(&self) -> Value {
        record([
            ("site", Value::string(self.name())),
            ("kind", Value::string(self.about().name)),
            ("directory", self.label().map_or(Value::NULL, Value::string)),
        ])
    }

    /// Whether it is of the chosen kind, and has taken the options.
    pub(super) fn is_meant_by(&self, given: &Options) -> bool {
        given.tree.chosen_kind().is_none_or(|name| name == self.about().name)
            && self.given.given().eq(given.given())
    }
}

impl Settings {
    /// Whether it has tables that list the sites of a kind.
    pub(crate) fn names(&self, kind: &About) -> bool {
        kind.name == ABOUT_STACKS.name && !self.stacks.is_empty()
            || kind.name == ABOUT_SETTINGS.name && !self.environments.is_empty()
            || kind.name == strata_kind_ansible::ABOUT.name && self.ansible.is_some()
    }
}

/// Fails if the site file names a site that is not there. Without hosts or data, any check would pass.
fn require_named_files(
    tree: &TreeOptions,
    given: &Options,
    settings: &Settings,
) -> Result<(), Diagnostics> {
    let Some(file) = settings.file().filter(|_| !given.names_one_site()) else { return Ok(()) };
    let mut paths = Vec::from_iter(tree.site().home(tree));
    paths.extend(tree.site().inputs().into_iter().take(1));
    let message = if let Some(path) = paths.iter().find(|path| !real(path).exists()) {
        format!("`{}` does not exist", path.slashed())
    } else if let Some(path) = &tree.environmentpath
        && !has_subdirectory(path)
    {
        format!("there is no environment in `{}`", path.slashed())
    } else {
        return Ok(());
    };
    let hint = format!("correct the path in `{}`", file.slashed());
    Err(Diagnostic::error("site-setting", message).hint(hint).into())
}

fn has_subdirectory(directory: &Path) -> bool {
    let mut entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
    entries.any(|entry| entry.path().is_dir())
}

/// Returns the directory of the site file, or else the highest home of a site above the user.
fn scope_of(settings: &Settings, sites: &[Workspace]) -> PathBuf {
    let mut scope = settings.home().to_owned();
    for home in sites.iter().filter_map(|site| site.home().ok()) {
        if settings.file().is_none() && real(&scope).starts_with(real(&home)) {
            scope = home;
        }
    }
    scope
}

fn no_site_of(name: &str) -> Diagnostic {
    let signs = KINDS.iter().find(|kind| kind.about.name == name).map_or(name, |kind| kind.signs);
    let hint = format!("run Strata at the top of the repository, or remove `--{name}`");
    Diagnostic::error("usage", format!("there is no {signs} here")).hint(hint)
}

/// Returns the error for a directory in which no kind finds anything.
pub(crate) fn no_site() -> Diagnostic {
    let signs: Vec<_> = KINDS.iter().map(|kind| kind.signs).collect();
    let note = format!("Strata reads any {}", signs.join(", any "));
    Diagnostic::error("usage", "found nothing to read here").note(note)
}

/// A site that does not open. It gives these errors for each question.
#[derive(Debug)]
struct Broken {
    about: &'static About,
    errors: Diagnostics,
}

impl Broken {
    fn open(self, settings: &Settings, given: Options) -> Workspace {
        let options =
            Options { tree: TreeOptions::default().with_site(self), ..Options::default() };
        Workspace::with_options(settings.clone(), given, options)
    }
}

impl SiteKind for Broken {
    fn about(&self) -> &'static About {
        self.about
    }

    fn home(&self, _: &TreeOptions) -> Result<PathBuf, Diagnostics> {
        Err(self.errors.clone())
    }

    fn compare_revisions(
        &self,
        _: &Workspace,
        _: &DiffRequest<'_>,
        _: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        Err(self.errors.clone())
    }

    fn hint_for_hosts(&self, _: &Workspace) -> Result<String, Diagnostics> {
        Err(self.errors.clone())
    }
}
