//! Tracks the changed lines of code, and whether some typical host has reached each.
//!
//! A line of a manifest is reached if a host has run the innermost [`Passage`] around its first changed byte, such as
//! a branch. A line of a template is reached if a host has read the file, and has got the text of the line. Other
//! files count as a whole.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Mutex;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use strata_files::path::{PathExt as _, clean};
use strata_files::{DiffSide, OldAndNew};
use strata_puppet::{Catalog, Passage, loading};
use strata_site::model::HostId;
use strata_site::model::marks::has_leaf;
use strata_value::Value;

use super::MAIN_MANIFEST;
use super::line_diff::{ChangedByte, changed_bytes};
use crate::diff::catalogs::lock;
use crate::diff::catalogs::ruby_helpers::is_compiled;
use crate::diff::tree_changes::TreeChanges;
use crate::diff::{has_directory, is_manifest, site_pairs};
use crate::{Site, module_directories};

/// A changed manifest, function, template or served file.
pub(crate) struct ChangedCode<'t> {
    /// The path as git has it.
    pub identity: &'t str,
    /// The path as the user knows it.
    pub shown: &'t str,
    /// The position of its tree in the fleets.
    pub part: usize,
    /// The path as a catalog lists it.
    pub path: String,
    /// The name by which code refers to it, such as `web/site.erb` or `web::port`.
    name: String,
    pub lines: Vec<ChangedLine>,
    /// Whether some host that reads the file has a concrete change, and not only a doubt.
    pub has_effect: AtomicBool,
    /// The samples that run one of its changed lines.
    pub readers: Mutex<BTreeSet<HostId>>,
}

pub(crate) struct ChangedLine {
    pub side: DiffSide,
    pub number: usize,
    /// The number of new lines before its run of changed ones.
    pub hunk: usize,
    /// In a manifest, the innermost passage around the change.
    pub passage: Option<Passage>,
    /// In a template, the longest piece of the line outside the tags.
    output: String,
    is_reached: AtomicBool,
}

/// Lists the changed files of the site's own code that can only act through a catalog.
pub(super) fn changed_code<'t>(files: &'t TreeChanges<'_>) -> Vec<ChangedCode<'t>> {
    let mut all: Vec<ChangedCode<'_>> = Vec::new();
    for (part, sites) in site_pairs(files.fleets).enumerate() {
        let roots: Vec<_> = sites.into_iter().flat_map(code_roots).collect();
        for (identity, file) in &files.pending {
            let Some(CodeFile { path, name }) = roots.iter().find_map(|root| root.find(identity))
            else {
                continue;
            };
            // Several trees may share a file.
            if sites.new.code.is_external(&path)
                || all.iter().any(|listed| listed.identity == *identity)
            {
                continue;
            }
            let mut code = ChangedCode {
                identity,
                shown: &file.name,
                part,
                path,
                name,
                lines: Vec::new(),
                has_effect: AtomicBool::new(false),
                readers: Mutex::default(),
            };
            let texts = files.texts(identity).map(Option::unwrap_or_default);
            code.add_lines(sites, &texts);
            all.push(code);
        }
    }
    all
}

/// The directory of a module, or a file of the main manifest.
struct CodeRoot {
    /// The name of the module. It is `None` for the main manifest.
    module: Option<String>,
    path: String,
    identity: String,
}

/// The [path](ChangedCode::path) and the [name](ChangedCode::name) of a file of code.
struct CodeFile {
    path: String,
    name: String,
}

fn code_roots(site: &Site) -> Vec<CodeRoot> {
    let mut roots = Vec::new();
    for file in &site.code.files {
        if file.place.is_main_manifest() {
            roots.push(CodeRoot::new(site, None, file.place.path.clone()));
        }
    }
    let layout = site.code.environment().layout();
    let mut modules = module_directories(&site.tree);
    if let Some(own_module) = &layout.own_module {
        modules.insert(own_module.clone(), layout.directory.clone());
    }
    for (name, directory) in modules {
        roots.push(CodeRoot::new(site, Some(name), directory));
    }
    roots
}

impl CodeRoot {
    fn new(site: &Site, module: Option<String>, path: String) -> Self {
        Self { module, identity: site.tree.files().identity(&path), path }
    }

    /// Finds a file in this root, if it can only act through a catalog.
    fn find(&self, identity: &str) -> Option<CodeFile> {
        let inside = Path::new(identity).strip_prefix(&self.identity).ok()?.slashed();
        let Some(module) = &self.module else {
            return Some(CodeFile { path: self.path.clone(), name: MAIN_MANIFEST.to_owned() });
        };
        let name = match inside.split_once('/')? {
            ("files" | "templates", rest) => format!("{module}/{rest}"),
            ("manifests" | "functions" | "types", rest) if is_compiled(rest) => {
                let mut name = module.clone();
                for segment in rest.split('/') {
                    name = loading::name_of(&name, segment);
                }
                name
            }
            ("lib", rest) if is_compiled(&inside) => {
                let (_, function) = rest.split_once("functions/")?;
                function.trim_end_matches(".rb").replace('/', "::")
            }
            _ => return None,
        };
        Some(CodeFile { path: clean(&format!("{}/{inside}", self.path)), name })
    }
}

impl ChangedCode<'_> {
    /// Adds the changed lines that a host could reach.
    fn add_lines(&mut self, sites: OldAndNew<&Site>, texts: &OldAndNew<String>) {
        let is_manifest = !self.is_content() && is_manifest(&self.path);
        let is_template = has_directory(&self.path, "templates");
        let mut passages = OldAndNew::default();
        if is_manifest {
            let module = loading::module_of(&self.name);
            let module = if module.is_empty() { None } else { Some(module) };
            passages = sites.map(|site| {
                site.code.environment().passages(&self.path, module).unwrap_or_default()
            });
        }
        let mut changed = changed_bytes(texts);
        if changed.is_empty() && self.is_content() {
            // The file is not text, so one line stands for all of it.
            changed.push(ChangedByte { side: DiffSide::New, number: 1, hunk: 0, offset: 0 });
        }
        for ChangedByte { side, number, hunk, offset } in changed {
            let text = &texts[side];
            let passages = &passages[side];
            let passage = passage_at(sites[side], passages, offset);
            let is_between_passages = passage.is_none() && !passages.is_empty();
            let is_comment = is_manifest && line_at(text, offset).trim_start().starts_with('#');
            let only_fails = passage.is_some_and(|passage| passage.only_fails);
            // No host that compiles can reach such a line, so it must not be reported as unreached.
            if is_between_passages || is_comment || only_fails {
                continue;
            }
            let output = if is_template { output_at(text, offset) } else { "" };
            self.lines.push(ChangedLine {
                side,
                number,
                hunk,
                passage: passage.cloned(),
                output: output.to_owned(),
                is_reached: AtomicBool::new(false),
            });
        }
    }

    /// Whether the file is a template or a file that a module serves.
    fn is_content(&self) -> bool {
        self.name.contains('/')
    }

    /// Names the definition around a line, or else the file.
    pub(super) fn owner_of<'s>(&'s self, line: &'s ChangedLine) -> &'s str {
        line.passage.as_ref().map_or(&self.name, |passage| &passage.owner)
    }

    /// Lists the [owner](Self::owner_of) of each changed line.
    pub(super) fn owners(&self) -> impl Iterator<Item = &str> {
        self.lines.iter().map(|line| self.owner_of(line))
    }

    pub(super) fn unreached(&self) -> impl Iterator<Item = &ChangedLine> {
        self.lines.iter().filter(|line| !line.is_reached.load(Relaxed))
    }

    /// Returns the first line that is not reached. A line of the new side says more, and so wins.
    pub(super) fn first_unreached(&self) -> Option<&ChangedLine> {
        self.unreached().min_by_key(|line| line.side == DiffSide::Old)
    }

    /// Marks the lines that the two catalogs of a host reach.
    pub(super) fn mark_reached_lines(&self, catalogs: OldAndNew<&Catalog>) {
        let is_read = catalogs.map(|catalog| self.is_read_by(catalog));
        for line in self.unreached() {
            if is_read[line.side] && line.is_reached_by(catalogs[line.side]) {
                line.is_reached.store(true, Relaxed);
            }
        }
    }

    /// Adds a host to [`Self::readers`] if it runs a changed line.
    pub(super) fn note_reader(&self, host: HostId, catalogs: OldAndNew<&Catalog>) {
        let is_read = catalogs.map(|catalog| self.is_read_by(catalog));
        if self.lines.iter().any(|line| is_read[line.side] && line.is_run_by(catalogs[line.side])) {
            lock(&self.readers).insert(host);
        }
    }

    pub(super) fn is_read_by(&self, catalog: &Catalog) -> bool {
        let lists = |path: &str| catalog.files.binary_search(&path).is_ok();
        if self.name == MAIN_MANIFEST || lists(&self.path) {
            return true;
        }
        // A resource may get a whole directory.
        let mut slashes = self.path.rmatch_indices('/');
        slashes.any(|(slash, _)| lists(&format!("{}/**", &self.path[..slash])))
    }
}

impl ChangedLine {
    /// Describes the condition under which the line runs, as in ``if `$gpu` ``.
    pub(super) fn condition(&self, site: &Site) -> Option<String> {
        site.code.environment().condition_of(self.passage.as_ref()?)
    }

    /// Whether a catalog that has read the file has run the passage of this line, if it has one.
    fn is_run_by(&self, catalog: &Catalog) -> bool {
        self.passage.as_ref().is_none_or(|passage| catalog.has_run(passage))
    }

    /// Like [`Self::is_run_by`], but the output of a template's line must also be in the catalog.
    fn is_reached_by(&self, catalog: &Catalog) -> bool {
        match &self.passage {
            Some(passage) => catalog.has_run(passage),
            None => self.output.is_empty() || has_text(catalog, &self.output),
        }
    }
}

/// Finds the innermost passage around a byte of their file.
fn passage_at<'p>(site: &Site, passages: &'p [Passage], offset: usize) -> Option<&'p Passage> {
    let file = site.sources().file_at(passages.first()?.extent.start)?;
    let address = file.base() + offset as u32;
    passages.iter().rfind(|passage| (passage.extent.start..passage.extent.end).contains(&address))
}

fn start_of_line(text: &str, offset: usize) -> usize {
    memchr::memrchr(b'\n', &text.as_bytes()[..offset]).map_or(0, |newline| newline + 1)
}

fn line_at(text: &str, offset: usize) -> &str {
    text[start_of_line(text, offset)..].lines().next().unwrap_or_default()
}

/// Returns the longest piece of a template's line that is outside `<%` and `%>`.
fn output_at(text: &str, offset: usize) -> &str {
    let before = &text[..start_of_line(text, offset)];
    let starts_in_code = before.rfind("<%") > before.rfind("%>");
    // Each piece has output up to its first `<%`.
    let pieces = line_at(text, offset).split("%>").skip(usize::from(starts_in_code));
    let outputs = pieces.filter_map(|piece| piece.split("<%").next()).map(str::trim);
    outputs.max_by_key(|output| output.len()).unwrap_or_default()
}

/// Whether a string in any attribute contains `text`.
fn has_text(catalog: &Catalog, text: &str) -> bool {
    let contains_text = |leaf: &Value| leaf.as_str().is_some_and(|string| string.contains(text));
    let mut attributes = catalog.resources.iter().flat_map(|resource| &resource.parameters);
    attributes.any(|entry| {
        let (plain, _) = entry.value.unmark_deep();
        has_leaf(&plain, &contains_text)
    })
}
