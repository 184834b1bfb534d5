//! [`OpenSite`]: one site with its options, its files and its hosts.

use std::any::Any;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics, Report, Severity, SourceMap, one_line};
use strata_files::Files;
use strata_site::layers::LayeredFleet;
use strata_site::records::record;
use strata_site::{About, AnyFleet};
use strata_value::Value;

use crate::changes::OldTexts;
use crate::hosts::{FactsFiles, SiteHosts};
use crate::lint::{LintOptions, Linted};
use crate::overlay::Overlay;
use crate::{
    ChangeReach, Description, FoundSite, Options, Repository, Select, Settings, SiteKind, Usage,
    real,
};

/// A site on the disk.
///
/// It reads each part on first use, and keeps it until a [change](Self::follow). The locations of its
/// errors refer to [`Self::sources`]. Warnings wait in [`Self::take_warnings`].
pub struct OpenSite {
    /// The options as on the command line. They are kept to find the site again after its site file changes.
    pub given: Options,
    /// The `given` options, with all that the site file and the search add.
    pub options: Options,
    pub settings: Settings,
    /// The directory of its site file, if a search from further up has found that.
    pub label: Option<String>,
    /// Whether a site of another kind has the same label.
    pub shares_label: bool,
    /// Names the site if it is a guess, such as "Terraform stacks".
    pub guess: Option<String>,
    /// The options and the settings that its kind takes.
    pub usage: &'static Usage,
    pub description: Description,
    pub(crate) kind: Arc<dyn SiteKind>,
    pub(crate) overlay: Arc<Overlay>,
    pub(crate) sources: Arc<SourceMap>,
    pub(crate) old_texts: OldTexts,
    /// Whether the site file has changed and must be read again. It stays set if that fails.
    pub(crate) has_old_settings: bool,
    pub(crate) facts_files: FactsFiles,
    pub(crate) hosts: OnceLock<SiteHosts>,
    /// The fleet of all hosts, for an editor.
    pub(crate) layered: OnceLock<Arc<LayeredFleet>>,
    /// Whether a shared note has described the guesses of all sites, so that this site drops its own note.
    is_guess_told: bool,
    warnings: Mutex<Vec<Report>>,
}

impl OpenSite {
    /// Opens what a search has found. `hosts` are the `given` options, with the facts that the site file names.
    pub fn new(
        usage: &'static Usage,
        found: FoundSite,
        settings: Settings,
        given: Options,
        hosts: Options,
    ) -> Self {
        let options = Options { tree: found.tree, ..hosts };
        let mut site = Self::unread(usage, found.site, settings, given, options);
        if site.description.in_environments.is_some() {
            let Options { select, tree, .. } = &mut site.options;
            *select = std::mem::take(select).in_environment(tree.environment.take().as_deref());
        }
        site.guess = found.guess;
        site.renew_kind(&mut ChangeReach::everything());
        site.warn(found.warnings);
        site
    }

    /// Returns the current state with its hosts, which later changes leave alone.
    #[must_use]
    pub fn snapshot(&self) -> Self {
        let Self { usage, kind, settings, given, options, .. } = self;
        let mut snapshot = Self {
            label: self.label.clone(),
            shares_label: self.shares_label,
            guess: self.guess.clone(),
            overlay: Arc::clone(&self.overlay),
            sources: Arc::clone(&self.sources),
            hosts: self.hosts.clone(),
            facts_files: self.facts_files.without(&BTreeSet::new()),
            is_guess_told: self.is_guess_told,
            ..Self::unread(
                usage,
                Arc::clone(kind),
                settings.clone(),
                given.clone(),
                options.clone(),
            )
        };
        snapshot.renew_kind(&mut ChangeReach::default());
        snapshot
    }

    /// Like [`Self::snapshot`], with sources of its own. The files of one question then do not pile up in a server.
    #[must_use]
    pub fn apart(&self) -> Self {
        let mut copy = self.snapshot();
        // A kind with its own store keeps each text only once, so nothing piles up there, and the copy can share it.
        if self.kind.store().is_none() {
            copy.sources = Arc::default();
            copy.renew_kind(&mut ChangeReach { all_files: true, ..ChangeReach::default() });
        }
        copy
    }

    /// Gives it the sources that already have some of its files.
    #[must_use]
    pub fn with_sources(self, sources: Arc<SourceMap>) -> Self {
        Self { sources, ..self }
    }

    fn unread(
        usage: &'static Usage,
        kind: Arc<dyn SiteKind>,
        settings: Settings,
        given: Options,
        options: Options,
    ) -> Self {
        Self {
            given,
            options,
            settings,
            label: None,
            shares_label: false,
            guess: None,
            usage,
            description: kind.description(),
            kind,
            overlay: Arc::default(),
            sources: Arc::default(),
            old_texts: OldTexts::default(),
            has_old_settings: false,
            facts_files: FactsFiles::default(),
            hosts: OnceLock::new(),
            layered: OnceLock::new(),
            is_guess_told: false,
            warnings: Mutex::default(),
        }
    }

    pub fn kind(&self) -> &dyn SiteKind {
        &*self.kind
    }

    /// Returns the site for the code of its own kind.
    pub fn of_kind<K: SiteKind>(&self) -> Option<&K> {
        (self.kind() as &dyn Any).downcast_ref()
    }

    pub fn about(&self) -> &'static About {
        self.description.about
    }

    /// The name of its kind in JSON and in [`TreeOptions::kind`](crate::TreeOptions::kind), such as `stacks`.
    pub fn kind_name(&self) -> &'static str {
        self.about().name
    }

    /// Names the kind, if its directory is not enough to select the site. A directory has only one site with facts.
    pub fn kind_to_select(&self) -> Option<&'static str> {
        if self.about().has_facts { None } else { Some(self.kind_name()) }
    }

    /// Returns a name that is unique among the sites of the repository: its label, or else its kind.
    pub fn name(&self) -> String {
        let kind = self.kind_name();
        match &self.label {
            Some(label) if self.shares_label => format!("{label}:{kind}"),
            Some(label) => label.clone(),
            None => kind.to_owned(),
        }
    }

    /// Describes the site for a message, with its directory if it has a label.
    pub fn title(&self) -> String {
        match self.label.as_deref() {
            Some(label) => format!("{} in `{}`", self.about().title, one_line(label)),
            None => format!("{} of the repository", self.about().title),
        }
    }

    /// Returns the option that selects it.
    pub fn option(&self) -> String {
        match (self.label.as_deref(), self.kind_to_select()) {
            (Some(label), None) => format!("-C {}", one_line(label)),
            (Some(label), Some(kind)) => format!("-C {} --{kind}", one_line(label)),
            (None, _) => format!("--{}", self.kind_name()),
        }
    }

    /// Describes it for the field `sites` of JSON.
    pub fn record(&self) -> Value {
        record([
            ("site", Value::string(self.name())),
            ("kind", Value::string(self.kind_name())),
            ("directory", self.label.as_ref().map_or(Value::NULL, Value::string)),
        ])
    }

    /// Returns its own directory. That has the site file, or is where the guess starts.
    pub fn home(&self) -> Result<PathBuf, Diagnostics> {
        self.kind.home()
    }

    /// Whether an option, the site file or a search has found something to read.
    pub fn has_site(&self) -> bool {
        self.home().is_ok_and(|home| home.join(".").exists())
    }

    /// Finds the repository around the site.
    pub fn repository(&self) -> Result<Repository, Diagnostics> {
        Repository::around(&self.home()?, &self.settings)
    }

    /// The files as the site sees them: with unsaved texts, and with fetched modules in their places.
    pub fn files(&self) -> &dyn Files {
        self.kind.store().map_or(&*self.overlay, |store| store.files)
    }

    /// The disk with the unsaved texts.
    pub fn working_tree(&self) -> Arc<dyn Files> {
        self.overlay.clone()
    }

    /// The files that were read from the working tree.
    pub fn sources(&self) -> &Arc<SourceMap> {
        self.kind.store().map_or(&self.sources, |store| store.sources)
    }

    /// Whether a file may be one of the site's data.
    pub fn reads(&self, file: &Path) -> bool {
        !self.kind.reads(self, &[real(file)]).is_empty()
    }

    /// Whether a file lists the site's layers, as a manifest or a document does.
    pub fn is_main_file(&self, file: &Path) -> bool {
        self.description.inputs.first().is_some_and(|main| real(main) == real(file))
    }

    /// Replaces the selection. Call it before the first question.
    pub fn select(&mut self, select: Select) {
        self.given.select.clone_from(&select);
        self.options.select = select;
        self.hosts.take();
    }

    /// Returns the selected hosts with what they get.
    pub fn fleet(&self) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        self.kind.fleet(self, None, None)
    }

    /// Checks the site's data against its code and its hosts.
    pub fn lint(&self, options: &LintOptions) -> Result<Linted, Diagnostics> {
        self.settings.clone().for_lint()?;
        self.kind.lint(self, options)
    }

    /// Returns the warnings and notes since the last call.
    pub fn take_warnings(&self) -> Vec<Report> {
        std::mem::take(&mut self.warnings.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Drops the site's notes about what was guessed, now and later, because the caller prints one note for all sites.
    pub fn leave_guess_to_others(&mut self) {
        self.is_guess_told = true;
        for report in self.take_warnings() {
            self.warn(report.into_diagnostics());
        }
    }

    /// Whether a message is a note about a guess, and another one has said that for all sites.
    pub fn has_told(&self, message: &Diagnostic) -> bool {
        self.is_guess_told && message.code == "site-found" && message.severity == Severity::Note
    }

    pub fn warn(&self, messages: Diagnostics) {
        let mut warnings = Diagnostics::new();
        warnings.extend(messages.into_iter().filter(|message| !self.has_told(message)));
        if !warnings.is_empty() {
            self.add_warnings([Report::new(warnings, self.sources())]);
        }
    }

    pub fn add_warnings(&self, reports: impl IntoIterator<Item = Report>) {
        self.warnings.lock().unwrap_or_else(PoisonError::into_inner).extend(reports);
    }
}
