//! The files that a configuration can depend on, whatever the host.
//!
//! Only functions read files, and each takes the path as its first argument. The text around the computed part
//! of that path limits it: `file("motd/${var.stage}.txt")` may read `motd/live.txt`, but not `README.md`.

use strata_files::path::file_name;
use strata_files::{Files as _, escape_glob};
use strata_syntax::ast::{Call, Expression, Part};
use strata_syntax::{SyntaxKind, Tree, parse_template};
use strata_value::Key;

use crate::declaration::Module;
use crate::expression::{ModuleFile, Syntax};
use crate::functions::{self, Assets};
use crate::module::joined;
use crate::{Configuration, Lock};

/// The code of a [`Configuration`], and the files that it may read. Paths start at the root module.
#[derive(Debug)]
pub struct Footprint<'c> {
    configuration: &'c Configuration,
    patterns: Vec<PathEnds>,
}

/// Matches the paths with this start and this end.
#[derive(Debug, Default)]
struct PathEnds {
    start: String,
    end: String,
}

impl<'c> Footprint<'c> {
    /// Searches the modules, and the templates that they may render.
    pub fn of(configuration: &'c Configuration) -> Self {
        let mut footprint = Self { configuration, patterns: Vec::new() };
        for (at, module) in configuration.modules.iter().enumerate() {
            footprint.add_module(at, module);
        }
        footprint
    }

    /// The directory of the root module, as messages name it.
    pub fn directory(&self) -> String {
        self.configuration.cache.files.display(".")
    }

    /// Lists the directories above that have modules, each as a path such as `../..`, and as messages name it.
    pub fn directories_above(&self) -> Vec<(&str, String)> {
        let files = &self.configuration.cache.files;
        files.bases_above().map(|base| (base, files.display(base))).collect()
    }

    /// Whether a file is part of a module, or is the lock file that pins one.
    pub fn has_code_in(&self, path: &str) -> bool {
        let files = &self.configuration.cache.files;
        let name = files.display(path);
        self.files().any(|it| it.file.name() == name)
            || path == Lock::FILE_NAME && !files.fetched.is_empty()
    }

    /// Whether two configurations have the same commits of the same repositories.
    pub fn has_same_commits(&self, other: &Footprint<'_>) -> bool {
        self.configuration.cache.files.fetched == other.configuration.cache.files.fetched
    }

    /// Whether a function may read a file, or look for it.
    pub fn may_read(&self, path: &str) -> bool {
        self.patterns.iter().any(|pattern| pattern.matches(path))
    }

    /// Like [`Self::may_read`], but leaves out the calls that could read any file of their module.
    pub fn names(&self, path: &str) -> bool {
        let is_whole_module = |pattern: &PathEnds| {
            let mut modules = self.configuration.modules.iter();
            pattern.end.is_empty() && modules.any(|it| pattern.start == joined(&it.directory, ""))
        };
        self.patterns.iter().any(|pattern| pattern.matches(path) && !is_whole_module(pattern))
    }

    /// Whether the modules of two configurations differ only in comments, spaces and blank lines.
    pub fn is_same_code(&self, other: &Footprint<'_>) -> bool {
        let own = self.files().map(|it| (it.file.name(), tokens(it)));
        self.has_same_commits(other) && own.eq(other.files().map(|it| (it.file.name(), tokens(it))))
    }

    fn files(&self) -> impl Iterator<Item = &'c ModuleFile> {
        self.configuration.modules.iter().flat_map(|module| &module.files)
    }

    fn add_module(&mut self, at: usize, module: &Module) {
        let directory = &module.directory;
        let shared = &self.configuration.functions[at];
        let per_host = functions::per_host(
            &self.configuration.cache,
            directory,
            shared,
            &Assets::default(),
            None,
        );
        let reads_files = |call: &Call<'_>| {
            let name = Key::text(&call.name());
            shared.get(name).is_some() || per_host.get(name).is_some()
        };

        let mut templates = Vec::new();
        for file in &module.files {
            let Syntax::Native(tree) = &file.syntax else {
                // In JSON, any string may be an expression.
                return self.patterns.push(PathEnds::all_in(directory));
            };
            for call in calls(tree).filter(reads_files) {
                self.patterns.extend(PathEnds::of(call, directory));
                if call.name() == "templatefile" {
                    templates.extend(PathEnds::of(call, directory));
                }
            }
        }
        // A template can read files too, but it cannot render another one.
        for pattern in templates {
            let Some(trees) = self.parse_templates(&pattern) else {
                return self.patterns.push(PathEnds::all_in(directory));
            };
            for call in trees.iter().flat_map(calls).filter(reads_files) {
                self.patterns.extend(PathEnds::of(call, directory));
            }
        }
    }

    /// Returns `None` if any file may be such a template, or if one cannot be read.
    fn parse_templates(&self, pattern: &PathEnds) -> Option<Vec<Tree>> {
        if pattern.start.is_empty() {
            return None;
        }
        let files = &self.configuration.cache.files;
        let glob = format!("{}{{*,.*,*/**/*,*/**/.*}}", escape_glob(&pattern.start));
        let mut trees = Vec::new();
        for path in files.glob(&glob).ok()?.iter().filter(|path| path.ends_with(&pattern.end)) {
            let contents = files.read(path, u64::MAX).ok()??;
            trees.push(parse_template(&*String::from_utf8_lossy(&contents)));
        }
        Some(trees)
    }
}

impl PathEnds {
    fn all_in(directory: &str) -> Self {
        Self { start: joined(directory, ""), end: String::new() }
    }

    /// Returns a pattern for each meaning of the path in a call. It may start with the module's own directory.
    fn of(call: Call<'_>, directory: &str) -> Vec<Self> {
        let mut arguments = call.arguments().map(Self::of_text);
        let mut path = arguments.next().unwrap_or_default();
        if call.name() == "fileset" || call.name() == "assets" {
            // The path is that of a directory. Only the end of a glob limits the files in it.
            let glob = arguments.next().unwrap_or_default().end;
            glob.rsplit(['*', '?', ']', '}', '/', '\\'])
                .next()
                .unwrap_or_default()
                .clone_into(&mut path.end);
        }
        let start = if path.start == "." { "" } else { path.start.trim_start_matches("./") };
        let end = file_name(&path.end);
        let mut patterns = vec![Self { start: joined(directory, start), end: end.to_owned() }];
        if directory != "." && start.starts_with(directory) {
            patterns.push(Self { start: start.to_owned(), end: end.to_owned() });
        } else if !start.is_empty() && directory.starts_with(start) {
            patterns.push(Self::all_in(directory));
        }
        patterns
    }

    /// Takes the text at both ends of a quoted string. Any other expression may be any path.
    fn of_text(expression: Expression<'_>) -> Self {
        let Expression::Template(template) = expression else { return Self::default() };
        // Evaluation strips spaces and normalizes Unicode, so only plain ASCII stays as it is written.
        let text = |part: Option<&Part<'_>>| match part {
            Some(Part::Text(text)) if text.value().is_ascii() => text.value().trim().to_owned(),
            _ => String::new(),
        };
        let parts: Vec<_> = template.parts().collect();
        let start = match parts.first() {
            Some(first) if first.node().text() == "${path.module}" => {
                text(parts.get(1)).trim_start_matches('/').to_owned()
            }
            first => text(first),
        };
        Self { start, end: text(parts.last()) }
    }

    /// A file or a link in the place of a directory on the way matches too.
    fn matches(&self, path: &str) -> bool {
        let is_on_the_way = self
            .start
            .strip_prefix(path)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        // No function leaves its module.
        let is_inside = path.strip_prefix(&self.start).is_some_and(|rest| !rest.starts_with("../"));
        is_on_the_way || is_inside && path.ends_with(&self.end)
    }
}

fn calls(tree: &Tree) -> impl Iterator<Item = Call<'_>> {
    tree.root().descendants().filter_map(Call::cast)
}

/// Lists the tokens that mean something. A run of line ends means as much as one.
fn tokens(file: &ModuleFile) -> Vec<(SyntaxKind, &str)> {
    const LINE_END: (SyntaxKind, &str) = (SyntaxKind::Newline, "");
    let Syntax::Native(tree) = &file.syntax else {
        return vec![(SyntaxKind::PlainText, file.file.text())];
    };
    let mut tokens = vec![LINE_END];
    for leaf in tree.leaves().filter(|leaf| !leaf.kind().is_trivia()) {
        if !matches!(leaf.kind(), SyntaxKind::Newline | SyntaxKind::EndOfFile) {
            tokens.push((leaf.kind(), leaf.text()));
        } else if tokens.last() != Some(&LINE_END) {
            tokens.push(LINE_END);
        }
    }
    tokens.pop_if(|last| *last == LINE_END);
    tokens
}
