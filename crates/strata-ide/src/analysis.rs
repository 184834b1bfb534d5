//! [`Analysis`]: the open files, and the questions about them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_files::path::PathExt as _;
use strata_repository::real;
use strata_workspace::{Change, Options, Workspace};

use crate::kind::FileKind;
use crate::repair::{Repair, Syntax};
use crate::request::{Names, Request};
use crate::sites::{SiteId, Sites, inputs_of};
use crate::{
    Completions, Finding, Fix, Hint, Hover, Place, Rendering, SymbolKind, findings, hcl, puppet,
    settings, values,
};

/// The open files and their sites. Each path must come from [`path_in_module`](crate::path_in_module), and the questions are only about open files.
///
/// A change costs nothing until the next question, and any question may be [interrupted](crate::interruptible).
pub struct Analysis {
    documents: BTreeMap<PathBuf, Document>,
    sites: Sites,
}

struct Document {
    text: Arc<str>,
    /// Whether the site has this text.
    is_current: bool,
    site: Option<SiteId>,
    repair: Option<Repair>,
}

impl Analysis {
    /// Opens each site with these options.
    pub fn new(options: Options) -> Self {
        Self { documents: BTreeMap::new(), sites: Sites::new(options) }
    }

    /// Opens a file, or replaces its text.
    pub fn set_text(&mut self, path: &Path, text: Arc<str>) {
        let site = self.documents.get(path).and_then(|it| it.site);
        let document = Document { text, is_current: false, site, repair: None };
        self.documents.insert(path.to_owned(), document);
    }

    /// Lets the disk count again for a file.
    pub fn close(&mut self, path: &Path) {
        if let Some(id) = self.documents.remove(path).and_then(|it| it.site) {
            self.sites.apply(id, vec![Change::Saved(path.to_owned())]);
        }
    }

    /// Takes note that files or directories have changed on the disk. Returns whether answers may change.
    pub fn disk_has_changed(&mut self, paths: &BTreeSet<PathBuf>) -> bool {
        // The files of a new branch have their own events.
        let paths: Vec<_> =
            paths.iter().filter(|it| it.iter().all(|name| name != ".git")).collect();
        if paths.is_empty() {
            return false;
        }
        if self.sites.may_move_with(&paths) {
            self.sites.close_all();
            for document in self.documents.values_mut() {
                document.site = None;
            }
        }
        self.sites.forget_failures();
        for id in 0..self.sites.workspaces.len() {
            let is_open =
                |path: &Path| self.documents.get(path).is_some_and(|it| it.site == Some(id));
            let closed = paths.iter().filter(|path| !is_open(&real(path)));
            self.sites.apply(id, closed.map(|path| Change::Saved((*path).clone())).collect());
            let inputs = inputs_of(&self.sites.workspaces[id]);
            self.sites.paths_to_watch.extend(inputs);
        }
        // A file may belong to another site now, or to one at all.
        for document in self.documents.values_mut() {
            document.is_current = false;
        }
        true
    }

    /// Returns the paths whose changes matter, as far as they were not returned before or may have been replaced.
    pub fn take_paths_to_watch(&mut self) -> Vec<PathBuf> {
        std::mem::take(&mut self.sites.paths_to_watch)
    }

    /// Lists the errors and warnings in a file, in source order.
    pub fn findings(&mut self, path: &Path) -> Vec<Finding> {
        let mut found = self.ask(path, findings::of_file);
        if let Some(report) = self.sites.failure_around(path) {
            found.insert(0, findings::unchecked(report));
        }
        found
    }

    /// Lists the fixes of the findings on the lines of a range.
    pub fn fixes(&mut self, path: &Path, range: Range<usize>) -> Vec<Fix> {
        self.ask(path, |request| findings::fixes(request, range))
    }

    /// Finds where the name at an offset is defined. From a parameter or a variable itself, it finds the data that sets it.
    pub fn definition(&mut self, path: &Path, offset: usize) -> Vec<Place> {
        let places = self.ask(path, |request| match request.names() {
            Names::Hcl => hcl::definition(request, offset),
            Names::Puppet => puppet::definition(request, offset),
            Names::Settings => settings::definition(request, offset),
        });
        self.visit(path, places)
    }

    /// Finds the uses of the name at an offset, each with whether it is a definition. It stops early if `is_cancelled`.
    pub fn references(
        &mut self,
        path: &Path,
        offset: usize,
        is_cancelled: &dyn Fn() -> bool,
    ) -> Vec<(Place, bool)> {
        let mut all = self.ask(path, |request| match request.names() {
            Names::Hcl => hcl::references(request, offset, is_cancelled),
            Names::Puppet => puppet::references(request, offset, is_cancelled),
            Names::Settings => settings::references(request, offset),
        });
        all.sort_by(|(a, _), (b, _)| (&a.path, a.range.start).cmp(&(&b.path, b.range.start)));
        all.dedup_by(|(a, _), (b, _)| a.path == b.path && a.range.start == b.range.start);
        self.visit(path, all.iter().map(|(place, _)| place.clone()).collect());
        all
    }

    /// Describes the name at an offset.
    pub fn hover(&mut self, path: &Path, offset: usize) -> Option<Hover> {
        let hover = self.ask(path, |request| match request.names() {
            Names::Hcl => hcl::hover(request, offset),
            Names::Puppet => puppet::hover(request, offset),
            Names::Settings => settings::hover(request, offset),
        })?;
        let is_empty = hover.declaration.is_empty() && hover.documentation.is_empty();
        (!is_empty || !hover.values.is_empty()).then_some(hover)
    }

    /// Lists the names that are valid at an offset.
    pub fn completions(&mut self, path: &Path, offset: usize) -> Completions {
        let found = self.ask(path, |request| match request.names() {
            Names::Hcl => hcl::completions(request, offset),
            Names::Puppet => puppet::completions(request, offset),
            Names::Settings => settings::completions(request, offset),
        });
        found.map_or_default(Completions::finish)
    }

    /// Says for each root key in a range of a data file for how many hosts its value wins.
    pub fn hints(&mut self, path: &Path, range: Range<usize>) -> Vec<Hint> {
        self.ask(path, |request| values::hints(request, range))
    }

    /// Searches the sites of the open files for definitions whose names have a text.
    pub fn search(&mut self, text: &str) -> Vec<(String, SymbolKind, Place)> {
        self.update();
        let by_site: BTreeMap<_, _> =
            self.documents.iter().filter_map(|(path, it)| Some((it.site?, path.clone()))).collect();
        let text = text.to_ascii_lowercase();
        let mut all = Vec::new();
        for path in by_site.values() {
            all.extend(self.ask(path, |request| match request.names() {
                Names::Hcl => hcl::search(request, &text),
                Names::Puppet => puppet::search(request, &text),
                Names::Settings => Vec::new(),
            }));
        }
        all
    }

    /// Whether a file is a template that can be [rendered](Self::render).
    pub fn is_template(&mut self, path: &Path) -> bool {
        self.ask(path, |request| puppet::template_path(request).is_some())
    }

    /// Names a few hosts whose catalogs use a template. It stops early if `is_cancelled`.
    pub fn hosts_of_template(
        &mut self,
        path: &Path,
        is_cancelled: &dyn Fn() -> bool,
    ) -> Vec<String> {
        self.ask(path, |request| puppet::hosts_of_template(request, is_cancelled))
    }

    /// Evaluates a host with the open files, and returns what a template has become. The error says why it cannot.
    pub fn render(&mut self, path: &Path, host: &str) -> Result<Vec<Rendering>, String> {
        let result = self.ask(path, |request| puppet::render(request, host));
        result.unwrap_or_else(|| Err("the file is not a template of a module".to_owned()))
    }

    /// Returns the top directory of a file's site.
    pub fn site_of(&mut self, path: &Path) -> Option<PathBuf> {
        self.ask(path, |request| Some(request.workspace?.settings.directory.clone()))
    }

    fn ask<T: Default>(&mut self, path: &Path, question: impl FnOnce(&Request<'_>) -> T) -> T {
        self.update();
        let Some(document) = self.documents.get(path) else { return T::default() };
        let of_site = self.documents.values().filter(|it| it.site == document.site);
        let request = Request {
            path,
            kind: FileKind::of(path),
            text: &document.text,
            repair: document.repair.as_ref(),
            repairs: of_site.filter_map(|it| it.repair.as_ref()).collect(),
            workspace: document.site.map(|id| &self.sites.workspaces[id]),
        };
        let answer = question(&request);
        // They are about guesses and missing facts, which the commands explain.
        request.workspace.map(|workspace| workspace.take_warnings());
        answer
    }

    /// A site must not be left half changed.
    fn update(&mut self) {
        crate::interruptible(|| false, || self.apply_texts());
    }

    /// Gives the sites the texts that they lack, one file at a time, which is their quick way.
    fn apply_texts(&mut self) {
        let outdated = self.documents.iter().filter(|(_, it)| !it.is_current);
        let outdated: Vec<_> =
            outdated.map(|(path, it)| (path.clone(), it.site, Arc::clone(&it.text))).collect();
        for (path, known_site, text) in outdated {
            let is_known = FileKind::of(&path) != FileKind::Other;
            let site = known_site.or_else(|| is_known.then(|| self.sites.of_file(&path))?);
            let repair = site.and_then(|id| repair(&self.sites.workspaces[id], &path, &text));
            if let Some(id) = site {
                let valid = repair.as_ref().map_or(&*text, |it| &it.text);
                self.sites.apply(id, vec![Change::Text(path.clone(), valid.to_owned())]);
            }
            self.documents.insert(path, Document { text, is_current: true, site, repair });
        }
    }

    fn visit(&mut self, from: &Path, places: Vec<Place>) -> Vec<Place> {
        if let Some(id) = self.documents.get(from).and_then(|it| it.site) {
            for place in &places {
                self.sites.visit(id, from, &place.path);
            }
        }
        places
    }
}

/// The file that lists the levels has no meaning in parts.
fn repair(workspace: &Workspace, path: &Path, text: &str) -> Option<Repair> {
    if path.ends_with("hiera.yaml") || workspace.is_main_file(path) {
        return None;
    }
    Repair::new(&path.slashed(), text, Syntax::of(path, workspace.about().flavor)?)
}
