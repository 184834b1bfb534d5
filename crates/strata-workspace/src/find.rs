//! Makes the list of a repository's sites.
//!
//! Each kind looks for its site around the user, or in the user's site file. Each site file further down then gets
//! the same search for its own directory, which the outer guesses leave alone.
//!
//! The order of the list is the user's project, then the other kinds
//! as in [`KINDS`], and last the projects of inner site files.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap, one_line};
use strata_files::path::{PathExt as _, clean};
use strata_lookup::Facts;
use strata_repository::hosts::{SELECTION, environment_of, is_stream, nearest};
use strata_repository::{
    Description, DiffRequest, Editor, Follower, FoundSite, HostSource, Kind, Listing, OpenSite,
    Options, Search, Settings, Sides, SiteDiff, SiteKind, TreeOptions, Unnamed, Usage, no_site,
    real, settings, with_notes,
};
use strata_site::DEFAULT_ENVIRONMENT;

use crate::{KINDS, Workspace};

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

struct Finder<'f> {
    given: &'f Options,
    listing: &'f Listing,
    /// Whether some site has the options that say how to read one. The others do without them.
    are_options_taken: bool,
}

/// One of the ways in which a kind looks for its site.
type Find =
    fn(&(dyn Kind + 'static), &Search<'_>, TreeOptions) -> Result<Option<FoundSite>, Diagnostics>;

impl Sites {
    /// Finds the sites around the user, and keeps those that the options select.
    pub fn find(settings: &Settings, options: &Options) -> Result<Self, Diagnostics> {
        Self::all(settings, options, &|_| false)?.selected_by(options, &[])
    }

    /// Finds the sites, whatever their hosts are. It ends with the first site if that `is_enough`.
    pub(crate) fn all(
        settings: &Settings,
        given: &Options,
        is_enough: &dyn Fn(&OpenSite) -> bool,
    ) -> Result<Self, Diagnostics> {
        let is_enough =
            |site: &OpenSite| is_meant(site, given) && (given.names_one_site() || is_enough(site));
        let listing = Listing::default();
        let mut finder = Finder { given, listing: &listing, are_options_taken: false };
        let mut sites = finder.around(settings, &is_enough);
        let scope = real(scope_of(settings, &sites));
        if let Some(name) = given.tree.kind {
            sites.retain(|site| site.kind_name() == name);
            if sites.is_empty() {
                return Err(no_site_of(name).into());
            }
        } else if sites.is_empty() {
            for kind in KINDS {
                finder.add(*kind, Kind::find_last, settings, true, &mut sites);
            }
        }

        // The site that has taken the options comes first.
        let Some(taker) = sites.iter().position(|site| is_meant(site, given)) else {
            let refusal = sites.first().and_then(|site| site.usage.refusal(given));
            return Err(refusal.unwrap_or_else(|| no_site(KINDS)).into());
        };
        sites[..=taker].rotate_right(1);
        if let Some(Broken { errors, .. }) = sites[0].of_kind() {
            return Err(errors.clone());
        }
        if is_enough(&sites[0]) {
            sites.truncate(1);
        }
        sites[0].add_warnings(listing.warning().map(Report::from));
        let narrowing = given.selects().then(|| given.clone());
        let settings = settings.clone();
        let selected = sites.into_iter().map(Workspace).collect();
        Ok(Self { selected, left_out: Vec::new(), scope, settings, narrowing })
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

/// Finds the sites that a new site file would have in the directory of the `settings`.
///
/// If one of them counts only once a site file names it, the `settings` get that name.
pub(crate) fn sites_for_site_file(
    settings: &mut Settings,
    given: &Options,
) -> Result<Vec<OpenSite>, Diagnostics> {
    let listing = Listing::default();
    let below = |settings: &Settings| {
        Finder { given, listing: &listing, are_options_taken: false }.below(settings)
    };
    let mut sites = below(settings);
    // A Hiera tree comes first, because its data may look like anything. No search finds a project.
    if !sites.first().is_some_and(|site| site.about().has_facts && site.home().is_ok())
        && let Some(unnamed) = Unnamed::below(&settings.directory, KINDS)?
    {
        *settings = settings.clone().with(unnamed.settings);
        sites = below(settings);
        // A site file has room for one site with facts.
        sites.dedup_by(|later, first| later.about().has_facts && first.about().has_facts);
    }
    Ok(sites)
}

impl Finder<'_> {
    fn around(
        &mut self,
        settings: &Settings,
        is_enough: &dyn Fn(&OpenSite) -> bool,
    ) -> Vec<OpenSite> {
        let mut sites = Vec::new();
        for kind in KINDS {
            self.add(*kind, Kind::find, settings, true, &mut sites);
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
            let at = KINDS.iter().position(|kind| kind.usage().kind_name() == site.kind_name());
            let is_guessed = site.usage.is_guessed && site.of_kind::<Broken>().is_none();
            (site.label.is_some() && !is_guessed, at)
        });
        sites
    }

    fn below(&mut self, settings: &Settings) -> Vec<OpenSite> {
        let mut sites = Vec::new();
        for kind in KINDS {
            self.add(*kind, Kind::find, settings, false, &mut sites);
        }
        sites
    }

    /// Finds the sites of all site files below a directory.
    fn inner(&mut self, top: &Path) -> Vec<OpenSite> {
        let mut all = Vec::new();
        for directory in self.listing.walk(top).inner_sites {
            // No workspace has the text of this site file, so locations become notes.
            let sources = SourceMap::default();
            let sites = match Settings::load(KINDS, &directory, &sources) {
                Ok(mut settings) => {
                    settings.lint_errors = with_notes(settings.lint_errors, &sources);
                    self.below(&settings)
                }
                Err(errors) => {
                    let broken =
                        Broken { usage: KINDS[0].usage(), errors: with_notes(errors, &sources) };
                    vec![
                        broken.open(&Settings::without_file(KINDS, &directory), Options::default()),
                    ]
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
        kind: &'static dyn Kind,
        find: Find,
        settings: &Settings,
        may_go_up: bool,
        earlier: &mut Vec<OpenSite>,
    ) {
        let usage = kind.usage();
        let is_chosen = self.given.tree.kind.is_none_or(|name| name == usage.kind_name());
        let takes_options =
            is_chosen && !self.are_options_taken && usage.refusal(self.given).is_none();
        let given =
            if takes_options { self.given.clone() } else { self.given.for_further_site(usage) };
        let search = Search { kinds: KINDS, settings, listing: self.listing, earlier, may_go_up };
        let Some(found) = find(kind, &search, given.tree.clone()).transpose() else { return };
        self.are_options_taken |= takes_options;
        let site = found.and_then(|found| open(usage, found, &search, &given));
        earlier.push(site.unwrap_or_else(|errors| Broken { usage, errors }.open(settings, given)));
    }
}

fn open(
    usage: &'static Usage,
    found: FoundSite,
    search: &Search<'_>,
    given: &Options,
) -> Result<OpenSite, Diagnostics> {
    require_named_files(&found, given, search.settings)?;
    // The facts of a site file are for the site that it names.
    let has_own_facts =
        search.earlier.iter().any(|site| site.about().has_facts) && !given.tree.names_tree();
    let mut options = given.clone();
    if usage.about.has_facts && !has_own_facts {
        options = options.with_facts_of(search.settings)?;
    }
    let site = OpenSite::new(usage, found, search.settings.clone(), given.clone(), options);
    site.add_warnings(unmatched_environment(&site).map(Report::from));
    Ok(site)
}

/// Warns of an `--environment` that nothing has, for a site that answers for any name.
fn unmatched_environment(site: &OpenSite) -> Option<Diagnostic> {
    let name =
        site.given.tree.environment.as_deref().filter(|name| *name != DEFAULT_ENVIRONMENT)?;
    let mut known = site.kind().environments_in_data(site);
    // If no file is for an environment, any name gives the right answer.
    if known.is_empty() || known.contains(name) {
        return None;
    }
    let mut in_any = site.given.without_selection();
    in_any.tree.environment = None;
    let sites = Sites::all(&site.settings, &in_any, &|_| false).ok()?.selected;
    let (in_any, others) = sites.split_first()?;
    // A pipe can be read only once.
    if !site.options.facts.as_deref().is_some_and(is_stream) {
        let (hosts, _) = in_any.read_hosts_quietly(None).unwrap_or_default();
        known.extend(hosts.iter().map(|host| environment_of(host).to_owned()));
    }
    known.insert(DEFAULT_ENVIRONMENT.to_owned());
    if known.contains(name) || others.iter().any(|other| other.has_environment(name)) {
        return None;
    }
    let message = format!("no data file and no host has the environment `{}`", one_line(name));
    Some(Diagnostic::warning(SELECTION, message).hint(nearest(name, &Vec::from_iter(known))))
}

/// Whether a site is of the chosen kind, and has taken the options.
pub(crate) fn is_meant(site: &OpenSite, given: &Options) -> bool {
    given.tree.kind.is_none_or(|name| name == site.kind_name())
        && site.given.given().eq(given.given())
}

/// Fails if the site file names a site that is not there. Without hosts or data, any check would pass.
fn require_named_files(
    found: &FoundSite,
    given: &Options,
    settings: &Settings,
) -> Result<(), Diagnostics> {
    let Some(file) = settings.file().filter(|_| !given.names_one_site()) else { return Ok(()) };
    let mut paths = Vec::from_iter(found.site.home());
    paths.extend(found.site.description().inputs.into_iter().take(1));
    let message = if let Some(path) = paths.iter().find(|path| !real(path).exists()) {
        format!("`{}` does not exist", path.slashed())
    } else if let Some(path) = &found.tree.environmentpath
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
fn scope_of(settings: &Settings, sites: &[OpenSite]) -> PathBuf {
    let mut scope = settings.home().to_owned();
    for home in sites.iter().filter_map(|site| site.home().ok()) {
        if settings.file().is_none() && real(&scope).starts_with(real(&home)) {
            scope = home;
        }
    }
    scope
}

fn no_site_of(name: &str) -> Diagnostic {
    let usage = KINDS.iter().map(|kind| kind.usage()).find(|usage| usage.kind_name() == name);
    let signs = usage.map_or(name, |usage| usage.signs);
    let hint = format!("run Strata at the top of the repository, or remove `--{name}`");
    Diagnostic::error("usage", format!("there is no {signs} here")).hint(hint)
}

/// A site that does not open. It gives these errors for each question.
pub(crate) struct Broken {
    usage: &'static Usage,
    errors: Diagnostics,
}

impl Broken {
    fn open(self, settings: &Settings, given: Options) -> OpenSite {
        let usage = self.usage;
        let found = FoundSite::new(self, TreeOptions::default());
        OpenSite::new(usage, found, settings.clone(), given, Options::default())
    }
}

impl SiteKind for Broken {
    fn description(&self) -> Description {
        Description::of(self.usage.about)
    }

    fn home(&self) -> Result<PathBuf, Diagnostics> {
        Err(self.errors.clone())
    }

    fn compare_revisions(
        &self,
        _: &OpenSite,
        _: &Sides,
        _: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        Err(self.errors.clone())
    }
}

impl HostSource for Broken {
    fn read_hosts(
        &self,
        _: &OpenSite,
        _: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        Err(self.errors.clone())
    }

    fn hint_for_hosts(&self, _: &OpenSite) -> Result<String, Diagnostics> {
        Err(self.errors.clone())
    }
}

impl Editor for Broken {}

impl Follower for Broken {}
