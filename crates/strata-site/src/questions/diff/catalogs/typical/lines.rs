//! The changed lines of code, and whether some typical host has reached each.
//!
//! A line of a manifest is reached if a host has run the innermost branch around its first changed byte. A line of
//! a template is reached if a host has read the file, and has got the text of the line. Other files count as a whole.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

use similar::{Algorithm, DiffTag, capture_diff_slices};
use strata_files::path::{PathExt as _, clean};
use strata_puppet::{Passage, loading};

use crate::kinds::puppet::Site;
use crate::kinds::puppet::catalog::Catalog;
use crate::kinds::puppet::code::module_directories;
use crate::model::HostId;
use crate::questions::diff::catalogs::coverage::is_compiled;
use crate::questions::diff::tree_changes::TreeChanges;

pub(super) struct ChangedCode<'t> {
    pub identity: &'t str,
    /// The path as the user knows it.
    pub shown: &'t str,
    /// The position of its tree in the fleets.
    pub part: usize,
    /// As a catalog lists it.
    path: String,
    /// What code calls it, such as `web/site.erb` or `web::port`.
    name: String,
    pub lines: Vec<ChangedLine>,
    /// Whether a host that reads it has a change with values.
    pub has_effect: AtomicBool,
    /// The samples that run one of its changed lines.
    pub readers: Mutex<BTreeSet<HostId>>,
}

pub(super) struct ChangedLine {
    pub side: usize,
    pub number: usize,
    /// The number of new lines before its run of changed ones.
    pub hunk: usize,
    pub passage: Option<Passage>,
    /// In a template, its longest piece outside the tags.
    output: String,
    is_reached: AtomicBool,
}

/// The first changed byte of a line.
struct Point {
    side: usize,
    number: usize,
    hunk: usize,
    offset: usize,
}

/// Lists the changed files of the site's own code that can only act through a catalog.
pub(super) fn changed_code<'t>(files: &'t TreeChanges<'_>) -> Vec<ChangedCode<'t>> {
    let mut all: Vec<ChangedCode<'_>> = Vec::new();
    for part in 0..files.fleets[1].parts.len() {
        let sites = files.fleets.map(|it| &it.parts[part].site);
        let homes: Vec<_> = sites.iter().flat_map(|it| homes(it)).collect();
        for (identity, file) in &files.pending {
            let Some((path, name)) = homes.iter().find_map(|it| it.find(identity)) else {
                continue;
            };
            if sites[1].code.is_external(&path) || all.iter().any(|it| it.identity == *identity) {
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
            code.add_lines(sites, &files.texts(identity).map(Option::unwrap_or_default));
            all.push(code);
        }
    }
    all
}

/// A module, or a file of the main manifest.
struct Home {
    module: Option<String>,
    path: String,
    identity: String,
}

fn homes(site: &Site) -> Vec<Home> {
    let layout = site.code.environment().layout();
    let mut modules = module_directories(&site.tree);
    modules.extend(layout.own_module.clone().map(|name| (name, layout.directory.clone())));
    let home =
        |module, path: String| Home { module, identity: site.tree.files().identity(&path), path };
    let main = site.code.files.iter().filter(|it| it.place.is_main_manifest());
    let main = main.map(|it| home(None, it.place.path.clone()));
    main.chain(modules.into_iter().map(|(name, path)| home(Some(name), path))).collect()
}

impl Home {
    /// Returns the path and the name of a file in it.
    fn find(&self, identity: &str) -> Option<(String, String)> {
        let inside = Path::new(identity).strip_prefix(&self.identity).ok()?.slashed();
        let Some(module) = &self.module else { return Some((self.path.clone(), String::new())) };
        let name = match inside.split_once('/')? {
            ("files" | "templates", rest) => format!("{module}/{rest}"),
            ("manifests" | "functions" | "types", rest) if is_compiled(rest) => {
                rest.split('/').fold(module.clone(), |outer, it| loading::name_of(&outer, it))
            }
            ("lib", rest) if is_compiled(&inside) => {
                rest.split_once("functions/")?.1.trim_end_matches(".rb").replace('/', "::")
            }
            _ => return None,
        };
        Some((clean(&format!("{}/{inside}", self.path)), name))
    }
}

impl ChangedCode<'_> {
    fn add_lines(&mut self, sites: [&Site; 2], texts: &[String; 2]) {
        let is_manifest =
            !self.is_content() && Path::new(&self.path).extension().is_some_and(|it| it == "pp");
        let is_template = self.path.split('/').any(|it| it == "templates");
        let module = Some(loading::module_of(&self.name)).filter(|it| !it.is_empty());
        let passages = sites.map(|site| {
            if is_manifest {
                site.code.environment().passages(&self.path, module)
            } else {
                Vec::new()
            }
        });
        let mut points = points(texts);
        if points.is_empty() && self.is_content() {
            // It is not text.
            points.push(Point { side: 1, number: 1, hunk: 0, offset: 0 });
        }
        for Point { side, number, hunk, offset } in points {
            let passage = passage_at(sites[side], &passages[side], offset);
            let is_between = passage.is_none() && !passages[side].is_empty();
            let is_comment =
                is_manifest && line_at(&texts[side], offset).trim_start().starts_with('#');
            if is_between || is_comment || passage.is_some_and(|it| it.only_fails) {
                continue;
            }
            let output = if is_template { output_at(&texts[side], offset) } else { "" };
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

    /// Whether it is a template or a file that a module serves.
    pub(super) fn is_content(&self) -> bool {
        self.name.contains('/')
    }

    pub(super) fn owner_of<'s>(&'s self, line: &'s ChangedLine) -> &'s str {
        line.passage.as_ref().map_or(&self.name, |it| &it.owner)
    }

    pub(super) fn unreached(&self) -> impl Iterator<Item = &ChangedLine> {
        self.lines.iter().filter(|it| !it.is_reached.load(Relaxed))
    }

    /// Marks the lines that the two catalogs of a host reach.
    pub(super) fn note(&self, catalogs: [&Catalog; 2]) {
        let is_read = catalogs.map(|it| self.is_read_by(it));
        for line in self.unreached().filter(|it| is_read[it.side]) {
            let catalog = catalogs[line.side];
            let is_reached = match &line.passage {
                Some(passage) => catalog.has_run(passage),
                None => line.output.is_empty() || has_text(catalog, &line.output),
            };
            line.is_reached.fetch_or(is_reached, Relaxed);
        }
    }

    pub(super) fn note_reader(&self, host: HostId, catalogs: [&Catalog; 2]) {
        let is_read = catalogs.map(|it| self.is_read_by(it));
        let mut lines = self.lines.iter().filter(|it| is_read[it.side]);
        if lines.any(|line| line.passage.as_ref().is_none_or(|it| catalogs[line.side].has_run(it)))
        {
            self.readers.lock().unwrap_or_else(PoisonError::into_inner).insert(host);
        }
    }

    pub(super) fn is_read_by(&self, catalog: &Catalog) -> bool {
        // A resource may get a whole directory.
        let above = self.path.rmatch_indices('/').map(|(at, _)| format!("{}/**", &self.path[..at]));
        let mut paths = [self.path.clone()].into_iter().chain(above);
        self.name.is_empty()
            || paths.any(|path| catalog.files.binary_search(&path.as_str()).is_ok())
    }
}

fn points(texts: &[String; 2]) -> Vec<Point> {
    let lines = texts.each_ref().map(|it| it.split_inclusive('\n').collect::<Vec<_>>());
    let mut points = Vec::new();
    let mut starts = [0, 0];
    for step in capture_diff_slices(Algorithm::Myers, &lines[0], &lines[1]) {
        let ranges = [step.old_range(), step.new_range()];
        for side in [0, 1] {
            let others = &lines[1 - side][ranges[1 - side].clone()];
            for (at, index) in ranges[side].clone().enumerate() {
                let line = lines[side][index];
                let other = others.get(at).map_or("", |it| it.trim());
                let is_moved = || others.iter().any(|it| it.trim() == line.trim());
                if step.tag() != DiffTag::Equal && !line.trim().is_empty() && !is_moved() {
                    let same =
                        line.trim().bytes().zip(other.bytes()).take_while(|(a, b)| a == b).count();
                    let column =
                        line.len() - line.trim_start().len() + same.min(line.trim().len() - 1);
                    points.push(Point {
                        side,
                        number: index + 1,
                        hunk: ranges[1].start,
                        offset: starts[side] + column,
                    });
                }
                starts[side] += line.len();
            }
        }
    }
    points
}

/// Finds the innermost passage around a byte of their file.
fn passage_at<'p>(site: &Site, passages: &'p [Passage], offset: usize) -> Option<&'p Passage> {
    let address = site.sources().file_at(passages.first()?.extent.start)?.base() + offset as u32;
    passages.iter().rfind(|it| (it.extent.start..it.extent.end).contains(&address))
}

fn start_of_line(text: &str, offset: usize) -> usize {
    memchr::memrchr(b'\n', &text.as_bytes()[..offset]).map_or(0, |at| at + 1)
}

fn line_at(text: &str, offset: usize) -> &str {
    text[start_of_line(text, offset)..].lines().next().unwrap_or_default()
}

/// Returns the longest piece of a template's line that is outside `<%` and `%>`.
fn output_at(text: &str, offset: usize) -> &str {
    let before = &text[..start_of_line(text, offset)];
    let starts_in_code = before.rfind("<%") > before.rfind("%>");
    let pieces = line_at(text, offset).split("%>").skip(usize::from(starts_in_code));
    let texts = pieces.filter_map(|it| it.split("<%").next()).map(str::trim);
    texts.max_by_key(|it| it.len()).unwrap_or_default()
}

fn has_text(catalog: &Catalog, text: &str) -> bool {
    let values = catalog.resources.iter().flat_map(|it| &it.parameters).map(|it| &it.value);
    values.map(|it| it.unmark_deep().0).any(|value| {
        crate::model::marks::has_leaf(&value, &|it| it.as_str().is_some_and(|it| it.contains(text)))
    })
}
