//! [`Workspace`], and the questions that need nothing but its hosts and trees.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::SystemTime;

use strata_diagnostics::{Diagnostic, Diagnostics, Report, Severity, SourceMap};
use strata_files::path::PathExt as _;
use strata_hiera::{Dialect, Facts, Tree};
use strata_kind_puppet::{Fleet, Site};
use strata_site::host_name;
use strata_site::layers::LayeredFleet;
use strata_terraform::stacks::Reach;

use crate::hosts::{FactsFiles, SiteHosts, has_host, is_fleet, is_one_host, only_host};
use crate::modules::{Modules, Mounts};
use crate::overlay::Overlay;
use crate::version::Version;
use crate::{Options, Repository, Settings, Sites, layout};

/// A site on the disk: its settings, its files and its hosts.
///
/// It reads each part on first use, and keeps it until a [change](Self::apply). The locations of its
/// errors refer to [`Self::sources`]. Warnings wait in [`Self::take_warnings`].
pub struct Workspace {
    /// As on the command line, because the site file may change.
    pub(crate) given: Options,
    pub(crate) settings: Settings,
    /// With the defaults from the site file.
    pub(crate) options: Options,
    /// See [`Self::label`].
    pub(crate) label: Option<String>,
    /// Whether a site of another kind has the same label.
    pub(crate) shares_label: bool,
    /// Whether one note has said what was guessed for all sites.
    is_guess_told: bool,
    /// Whether the last attempt to read the site file again has failed.
    pub(crate) has_old_settings: bool,
    pub(crate) overlay: Arc<Overlay>,
    /// The fetched modules.
    pub(crate) mounts: Mounts,
    pub(crate) version: Version,
    /// The size of the sources at the first change since they were new.
    pub(crate) first_size: Option<usize>,
    /// The length of the texts that they have dropped since they were new.
    pub(crate) dropped_bytes: usize,
    pub(crate) facts_files: FactsFiles,
    pub(crate) hosts: OnceLock<SiteHosts>,
    pub(crate) fleet: OnceLock<Arc<Fleet>>,
    /// The last fleet, if only facts have changed since. The next one can start from it.
    pub(crate) fleet_of_old_hosts: Option<Arc<Fleet>>,
    /// See [`Self::site`]. It comes with the facts that it was made with.
    pub(crate) site: OnceLock<(Site, Vec<Facts>)>,
    /// For a layered project or a document, the fleet that [`Self::findings_in`] checks.
    pub(crate) layered: OnceLock<Arc<LayeredFleet>>,
    /// For each stack, what it can read.
    pub(crate) reaches: OnceLock<Vec<Reach>>,
    /// When `strata fetch` brought the hosts that were read last.
    pub(crate) fetched: Mutex<Option<SystemTime>>,
    warnings: Mutex<Vec<Report>>,
}

impl Workspace {
    /// Finds the first [site](Sites) that a user in `directory` means. Paths in results start with `directory`.
    pub fn open(directory: &Path, options: Options) -> Result<Self, Report> {
        let sources = SourceMap::default();
        let opened =
            Settings::load(directory, &sources).and_then(|it| Self::with_settings(it, options));
        opened.map_err(|errors| Report::new(errors, &sources))
    }

    /// Like [`Self::open`], for a site file that was read already.
    #[expect(clippy::needless_pass_by_value, reason = "released")]
    pub fn with_settings(settings: Settings, options: Options) -> Result<Self, Diagnostics> {
        Ok(Sites::all(&settings, &options, &|_| true)?.selected.swap_remove(0))
    }

    /// `in_site` are the options with all that the site file and the search add.
    pub(crate) fn with_options(settings: Settings, options: Options, in_site: Options) -> Self {
        let overlay = Arc::new(Overlay::default());
        let modules = Modules::new(&in_site.tree);
        let mounts = modules.mounts(&*overlay);
        let version = Version::of(mounts.over(overlay.clone()));
        let mut workspace =
            Self { overlay, mounts, ..Self::unread(settings, options, in_site, version) };
        workspace.options.tree.guessed_dialect = workspace.guess_dialect();
        let found = workspace.options.tree.search.iter().flatten().next();
        let note = found.and_then(|it| it.note(&workspace.settings.directory));
        workspace.warn(note.map(Diagnostics::from).unwrap_or_default());
        workspace.warn(modules.outdated(&workspace.options.tree, &*workspace.overlay));
        workspace
            .warn(workspace.unmatched_environment().map(Diagnostics::from).unwrap_or_default());
        workspace
    }

    /// Returns the current state with its hosts, which later changes leave alone.
    pub(crate) fn snapshot(&self) -> Self {
        let unread = Self::unread(
            self.settings.clone(),
            self.given.clone(),
            self.options.clone(),
            self.version.clone(),
        );
        Self {
            hosts: self.hosts.clone(),
            label: self.label.clone(),
            shares_label: self.shares_label,
            ..unread
        }
    }

    fn unread(settings: Settings, given: Options, options: Options, version: Version) -> Self {
        Self {
            options,
            given,
            settings,
            label: None,
            shares_label: false,
            is_guess_told: false,
            has_old_settings: false,
            version,
            mounts: Mounts::default(),
            overlay: Arc::default(),
            first_size: None,
            dropped_bytes: 0,
            facts_files: FactsFiles::default(),
            hosts: OnceLock::new(),
            fleet: OnceLock::new(),
            fleet_of_old_hosts: None,
            site: OnceLock::new(),
            layered: OnceLock::new(),
            reaches: OnceLock::new(),
            fetched: Mutex::default(),
            warnings: Mutex::default(),
        }
    }

    /// Reads the options as those of a question about one host, as far as they allow that.
    pub fn prefer_one_host(&mut self) -> Result<(), Diagnostics> {
        if !self.about().has_facts {
            if !self.options.select.is_given() && self.hosts()?.all.len() > 1 {
                self.options.select.names.push("*".to_owned());
            }
            return Ok(());
        }
        if self.options.like.is_some() {
            return Ok(());
        }
        if self.options.select.is_broad() {
            // With no hosts to select from, `--node` names the only one.
            self.options.select.is_literal = match &self.options.facts {
                Some(facts) => is_one_host(facts),
                None if self.facts_path()?.is_dir() || self.fetched_hosts_path().is_some() => false,
                None => self.selected_hosts().is_err(),
            };
        } else if self.given.facts.is_none() && !self.options.select.is_given() {
            // `--fact` or `--scope` without `--node` describes a host that is not in the fleet.
            let is_ad_hoc = self.options.has_overrides();
            self.options.facts.take_if(|facts| is_ad_hoc && is_fleet(facts));
            self.options.select.names.extend(self.options.facts.as_deref().and_then(only_host));
        } else if let (None, Some(name)) = (&self.options.facts, self.options.select.name()) {
            // A host of the default directory gets by its name what it gets by a glob.
            self.options.facts = self.facts_path().ok().filter(|path| has_host(path, name));
        }
        Ok(())
    }

    /// After [`Self::prefer_one_host`], selects all hosts if nothing names or describes one.
    pub fn fall_back_to_all_hosts(&mut self) {
        let options = &mut self.options;
        let has_host = options.select.is_given()
            || options.like.is_some()
            || options.has_overrides()
            || options.facts.as_deref().is_some_and(|it| !is_fleet(it) || only_host(it).is_some());
        if !has_host {
            options.select.names.push("*".to_owned());
        }
    }

    /// The options, with the defaults from the site file.
    pub fn options(&self) -> &Options {
        &self.options
    }

    /// Whether the tree was found in a git repository, without an option or a site file that names it.
    pub fn is_found_in_checkout(&self) -> bool {
        self.options.tree.is_found_in_checkout()
    }

    /// Whether an option, the site file or a search has found something to read.
    pub fn has_site(&self) -> bool {
        !matches!(self.options.tree.search, Some(Err(_)))
            && self.home().is_ok_and(|it| it.join(".").exists())
    }

    /// The site file.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The files that were read from the working tree.
    pub fn sources(&self) -> &Arc<SourceMap> {
        self.version.store.sources()
    }

    /// Returns the warnings and notes since the last call.
    pub fn take_warnings(&self) -> Vec<Report> {
        std::mem::take(&mut self.warnings.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Returns the directory of `hiera.yaml`, or that of the environments if the default one is missing.
    ///
    /// For another kind of site, it is that of the site file, or where the guess starts.
    pub fn home(&self) -> Result<PathBuf, Diagnostics> {
        self.kind().home(&self.options.tree)
    }

    /// Finds the repository around the site.
    pub fn repository(&self) -> Result<Repository, Diagnostics> {
        Repository::around(&self.home()?, &self.settings)
    }

    /// Lists the environments that have a `hiera.yaml`, if there is a directory of them, or those of plain settings.
    pub fn environments(&self) -> Vec<String> {
        if !self.about().has_facts {
            let hosts = self.hosts().into_iter().flat_map(|it| it.all.iter());
            let names: BTreeSet<_> = hosts.filter_map(|it| it.environment.clone()).collect();
            return names.into_iter().collect();
        }
        let base = self.options.tree.environments();
        base.map(|base| layout::trees_in(&base.slashed())).unwrap_or_default()
    }

    /// Opens the tree of one host. It has no key to decrypt with.
    pub fn tree(&self, host: &Facts) -> Result<Tree, Diagnostics> {
        let tree = self.quiet_tree(host)?;
        if let Some(note) = tree.relocation_note().filter(|_| self.options.tree.datadir.is_none()) {
            self.warn(note.into());
        }
        Ok(tree)
    }

    /// Returns a fleet of one host, which can mark the secrets in the results of [`Self::tree`].
    ///
    /// Call it before the lookups, so that they find the same version of each file.
    pub fn fleet_of_one(&self, host: &Facts) -> Result<Fleet, Diagnostics> {
        Ok(self.version.builder.fleet_of_one(self.quiet_tree(host)?, host.clone()))
    }

    /// Like [`Self::fleet_of_one`], but [only for the host's catalog](strata_kind_puppet::Builder::fleet_for_catalog).
    pub fn fleet_for_catalog(&self, host: &Facts) -> Result<Fleet, Diagnostics> {
        let fleet = self.version.builder.fleet_for_catalog(self.quiet_tree(host)?, host.clone());
        Ok(fleet.with_systems(&self.options.tree.systems))
    }

    /// Returns the selected hosts with their trees. If the site has no facts, they are [samples](strata_kind_puppet::samples).
    pub fn fleet(&self) -> Result<Arc<Fleet>, Diagnostics> {
        if let Some(fleet) = self.fleet.get() {
            return Ok(Arc::clone(fleet));
        }
        let fleet = self.noted_fleet(&self.selected_hosts()?)?;
        Ok(Arc::clone(self.fleet.get_or_init(|| Arc::new(fleet))))
    }

    /// Like [`Self::fleet`], but instead of samples it has one host without facts.
    pub fn fleet_or_stand_in(&self) -> Result<Arc<Fleet>, Diagnostics> {
        if !self.hosts()?.all.is_empty() {
            return self.fleet();
        }
        let mut host = Facts::default();
        host.name = self.options.select.name().map(str::to_owned);
        Ok(Arc::new(self.checked_fleet(&[host].into())?))
    }

    /// Returns how many facts files are read and how many there are, while another thread reads them.
    pub fn facts_progress(&self) -> Option<(usize, usize)> {
        self.facts_files.progress()
    }

    pub(crate) fn modules(&self) -> Modules {
        Modules::new(&self.options.tree)
    }

    /// Drops the notes about what was guessed, now and later.
    pub(crate) fn leave_guess_to_others(&mut self) {
        self.is_guess_told = true;
        for report in self.take_warnings() {
            self.warn(report.into_diagnostics());
        }
    }

    pub(crate) fn unless_told(&self, messages: Diagnostics) -> Diagnostics {
        let is_guess =
            |note: &Diagnostic| note.code == "site-found" && note.severity == Severity::Note;
        let mut kept = Diagnostics::new();
        kept.extend(messages.into_iter().filter(|it| !self.is_guess_told || !is_guess(it)));
        kept
    }

    pub(crate) fn warn(&self, warnings: Diagnostics) {
        let warnings = self.unless_told(warnings);
        if !warnings.is_empty() {
            self.add_warnings([Report::new(warnings, self.sources())]);
        }
    }

    pub(crate) fn add_warnings(&self, reports: impl IntoIterator<Item = Report>) {
        self.warnings.lock().unwrap_or_else(PoisonError::into_inner).extend(reports);
    }

    fn quiet_tree(&self, host: &Facts) -> Result<Tree, Diagnostics> {
        self.check_environment_of(host)?;
        let mut options = Cow::Borrowed(&self.options.tree);
        // Without facts, a variable is undefined that every real host has. That is no reason to fail.
        if options.dialect.is_none()
            && options.dialect() == Dialect::Puppet8
            && self.lacks_facts()
            && !host.is_sample()
        {
            options.to_mut().dialect = Some(Dialect::Puppet7);
        }
        let mut tree = self.version.tree(&options, host.environment.as_deref())?;
        // A host of a site must get what it gets in the fleet. Outside a checkout and without
        // any facts, a lookup takes `datadir` as Puppet does, and warns if it is missing.
        let has_facts =
            !host.values.is_empty() || self.facts_path().is_ok_and(|path| path.exists());
        if has_facts || self.options.tree.is_found_in_checkout() {
            tree = tree.in_checkout();
        }
        layout::check_assumed(&self.options.tree, [&tree])?;
        Ok(tree)
    }

    /// Fails if the host's facts choose an environment that is missing, such as a deleted branch.
    fn check_environment_of(&self, host: &Facts) -> Result<(), Diagnostics> {
        let Some(name) = &host.environment else { return Ok(()) };
        if !self.options.tree.has_several_trees() {
            return Ok(());
        }
        layout::check_environment(&self.options.tree, name).map_err(|errors| {
            let note = format!("the name comes from the facts of `{}`", host_name(host));
            let hint = "choose another environment with `--environment`";
            let mut explained = Diagnostics::new();
            explained.extend(errors.into_iter().map(|error| error.note(&note).hint(hint)));
            explained
        })
    }

    fn updated_fleet(&self, hosts: &Arc<[Facts]>) -> Option<Fleet> {
        let Version { files, store, .. } = &self.version;
        let has_environments = self.options.tree.has_several_trees();
        self.fleet_of_old_hosts.as_ref()?.with_hosts(hosts, has_environments, files, store)
    }

    /// Also says if the hosts are samples.
    pub(crate) fn noted_fleet(&self, hosts: &Arc<[Facts]>) -> Result<Fleet, Diagnostics> {
        let fleet = self.checked_fleet(hosts)?;
        self.note_samples(&fleet)?;
        Ok(fleet)
    }

    pub(crate) fn checked_fleet(&self, hosts: &Arc<[Facts]>) -> Result<Fleet, Diagnostics> {
        let fleet = match self.updated_fleet(hosts) {
            Some(fleet) => fleet,
            None => self.version.fleet(&self.options.tree, hosts)?,
        };
        layout::check_assumed(&self.options.tree, fleet.trees())?;
        if let Some(note) = fleet.trees().find_map(Tree::relocation_note)
            && self.options.tree.datadir.is_none()
        {
            self.warn(note.into());
        }
        self.add_warnings(fleet.warnings());
        Ok(fleet)
    }
}
