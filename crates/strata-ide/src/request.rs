//! What each question starts from.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{SourceMap, Span};
use strata_files::path::PathExt as _;
use strata_kind_puppet::CodeIndex;
use strata_kind_puppet::repository::PuppetSite;
use strata_repository::real;
use strata_site::AnyFleet;
use strata_site::model::text::cut;
use strata_workspace::Workspace;

use crate::Place;
use crate::disclosure::Disclosure;
use crate::kind::{FileKind, path_in_module};
use crate::repair::Repair;

/// One open file, with its site.
pub(crate) struct Request<'r> {
    /// See [`path_in_module`].
    pub path: &'r Path,
    pub kind: FileKind,
    /// As the editor has it.
    pub text: &'r Arc<str>,
    pub repair: Option<&'r Repair>,
    /// Those of all open files of the site.
    pub repairs: Vec<&'r Repair>,
    pub workspace: Option<&'r Workspace>,
}

/// Says whose names a file has. The keys of a project's layer are variables of HCL.
pub(crate) enum Names {
    Hcl,
    Puppet,
    Settings,
}

impl<'r> Request<'r> {
    pub(crate) fn names(&self) -> Names {
        match self.workspace.map(|workspace| workspace.about()) {
            _ if self.kind.is_hcl() => Names::Hcl,
            Some(about) if about.is_plain => Names::Settings,
            Some(about) if !about.has_classes => Names::Hcl,
            _ => Names::Puppet,
        }
    }

    /// The path as the files of a workspace name it.
    pub(crate) fn identity(&self) -> String {
        self.path.slashed().into_owned()
    }

    /// The text that the workspace has.
    pub(crate) fn valid_text(&self) -> &'r str {
        self.repair.map_or(self.text, |repair| &repair.text)
    }

    /// The judge of all that an answer quotes.
    pub(crate) fn disclosure(&self) -> Disclosure<'r> {
        let set_aside = self.repairs.iter().map(|it| &it.set_aside).collect();
        Disclosure::new(self.workspace, self.tree(), self.identity(), set_aside)
    }

    /// The workspace, if it is that of a Hiera tree.
    pub(crate) fn tree(&self) -> Option<PuppetSite<'r>> {
        PuppetSite::of(self.workspace?).ok()
    }

    /// The index of the code, if the site is a Hiera tree that can be read.
    pub(crate) fn code_index(&self) -> Option<CodeIndex<'r>> {
        Some(self.tree()?.index().ok()?.code_index())
    }

    /// The hosts that the file may concern.
    pub(crate) fn fleet(&self) -> Option<Arc<dyn AnyFleet>> {
        self.workspace?.fleet_around(self.path).ok()
    }

    /// The workspace, if it is that of a layered project, a document or Terraform.
    pub(crate) fn with_layers(&self) -> Option<&'r Workspace> {
        self.workspace.filter(|it| !it.about().has_classes)
    }

    /// Returns the real path at which the editor finds a file of the workspace.
    fn on_disk(&self, path: &str) -> PathBuf {
        self.tree().map_or_else(|| real(path), |tree| tree.on_disk(path))
    }

    /// `path` is one for the files of the workspace.
    pub(crate) fn place(&self, path: &str, text: &Arc<str>, range: Range<usize>) -> Place {
        let path = match (self.workspace, path.rsplit_once('/')) {
            (Some(_), Some((directory, name))) if FileKind::of(name.as_ref()).is_hcl() => {
                self.on_disk(directory).join(name)
            }
            (Some(_), _) if !FileKind::of(path.as_ref()).is_hcl() => self.on_disk(path),
            _ => path_in_module(path.as_ref()),
        };
        // The reader of Puppet code keeps a byte order mark, but editors do not count it.
        let Some(rest) = text.strip_prefix('\u{feff}') else {
            return Place { path, text: Arc::clone(text), range };
        };
        let moved = |offset: usize| offset.saturating_sub(text.len() - rest.len());
        Place { path, text: rest.into(), range: moved(range.start)..moved(range.end) }
    }

    pub(crate) fn place_of_span(&self, sources: &SourceMap, span: Span) -> Option<Place> {
        let (file, range) = sources.resolve(span)?;
        Some(self.place(file.name(), file.text(), widened(file.text(), range)))
    }

    /// Reads a file of the workspace. One that is not text is empty.
    pub(crate) fn read(&self, path: &str) -> Arc<str> {
        const MAX_BYTES: u64 = 16 << 20;
        let contents = self.workspace.and_then(|it| it.files().read(path, MAX_BYTES).ok()?);
        contents.and_then(|it| strata_codec::decode(path, it.into_vec()).ok()).unwrap_or_default()
    }
}

/// Most locations are only a start. This takes the word or the quoted string that follows.
pub(crate) fn widened(text: &str, range: Range<usize>) -> Range<usize> {
    let Some(rest) = text.get(range.start..).filter(|_| range.is_empty()) else { return range };
    let line = line_after(rest, 0);
    let length = match line.chars().next() {
        Some(quote @ ('\'' | '"')) => line[1..].find(quote).map_or(line.len(), |at| at + 2),
        Some(first) => {
            let word = line.split(|c: char| c.is_whitespace() || ",=]})".contains(c)).next();
            word.unwrap_or_default().trim_end_matches(':').len().max(first.len_utf8())
        }
        None => 0,
    };
    range.start..range.start + length
}

/// Returns the line up to an offset.
pub(crate) fn line_before(text: &str, offset: usize) -> &str {
    text.get(..offset).unwrap_or_default().rsplit('\n').next().unwrap_or_default()
}

/// Returns the line from an offset on, without its line break.
pub(crate) fn line_after(text: &str, offset: usize) -> &str {
    text.get(offset..).unwrap_or_default().split(['\r', '\n']).next().unwrap_or_default()
}

/// Returns the first lines of some code, without the indentation that they share.
pub(crate) fn excerpt(code: &str) -> String {
    const MAX_LINES: usize = 12;
    const MAX_COLUMNS: usize = 120;
    let indent = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let shared = code.lines().skip(1).filter(|it| !it.trim().is_empty()).map(indent).min();
    let mut lines = Vec::new();
    for line in code.lines().take(MAX_LINES) {
        lines.push(cut(&line[indent(line).min(shared.unwrap_or(0))..], MAX_COLUMNS));
    }
    if code.lines().count() > MAX_LINES {
        lines.push("  …".to_owned());
    }
    lines.join("\n")
}
