//! The files of modules that Ruby loads.

use std::sync::Arc;

use strata_files::{escape_glob, path};
use strata_ruby::Program;
use strata_ruby::syntax::{Kind, Node};
use strata_value::Key;

use super::Mentions;
use crate::Language;
use crate::environment::{Environment, Reads};
use crate::ruby::nodes::{is_own, literal, name_of, word};

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Helper {
    /// A path such as `lib/puppet_x/web.rb`, in any module.
    Plugin(Key),
    /// The files that match a pattern.
    Glob(Key),
}

impl Helper {
    pub(super) fn all_in(program: &Program) -> Vec<Self> {
        let mut helpers = Vec::new();
        let mut uses_namespace = false;
        let mut loads_namespace = program.path.contains("puppet_x");
        let mut changes_load_path = false;
        for node in program.code.body.descendants() {
            uses_namespace |= name_of(node) == "PuppetX";
            changes_load_path |= matches!(&node.kind, Kind::Global(name) if matches!(word(*name), "$LOAD_PATH" | "$:"));
            let Some(name) = loaded_by(node) else { continue };
            loads_namespace |=
                name.descendants().filter_map(literal).any(|it| it.contains("puppet_x"));
            match literal(name) {
                Some(name) if name_of(node) == "require_relative" => {
                    helpers.extend(Self::relative(&program.path, name));
                }
                Some(name) => helpers.extend(Self::plugin(name)),
                None => {}
            }
            // The directory is computed, so any file of that name counts.
            if changes_load_path || literal(name).is_none() {
                let file =
                    file_name(&last_segment(name).map_or_else(|| "*".to_owned(), escape_glob));
                helpers.extend(Self::in_library(&program.path, &format!("**/{file}")));
            }
        }
        // The code relies on another file to load its helpers.
        if uses_namespace && !loads_namespace {
            helpers.extend(Self::in_library(&program.path, "puppet_x/**/*.rb"));
        }
        helpers
    }

    fn plugin(name: &str) -> Option<Self> {
        let path = path::clean(&format!("lib/{}", file_name(name)));
        path.starts_with("lib/").then(|| Self::Plugin(Key::new(&path)))
    }

    /// The file may be anywhere in the site, or in a module next to this one.
    fn relative(from: &str, name: &str) -> Option<Self> {
        let path = path::clean(&format!("{from}/../{}", file_name(name)));
        let is_in_site = |path: &str| !path.starts_with("../") && !path::is_absolute(path);
        let is_near = is_in_site(&path)
            || !is_in_site(from) && {
                let modules = path::clean(&format!("{}../..", library_of(from)?));
                path.strip_prefix(&format!("{modules}/")).is_some_and(is_in_site)
            };
        is_near.then(|| Self::Glob(Key::new(&escape_glob(&path))))
    }

    fn in_library(from: &str, pattern: &str) -> Option<Self> {
        Some(Self::Glob(Key::new(&format!("{}{pattern}", escape_glob(library_of(from)?)))))
    }
}

/// Returns the argument that names the file, if the node loads one.
fn loaded_by(node: &Node) -> Option<&Node> {
    let Kind::Call(call) = &node.kind else { return None };
    match (word(call.name), &call.arguments.values[..]) {
        ("require" | "require_relative", [name]) | ("autoload", [_, name]) => Some(name),
        ("load", [name, ..]) if is_own(call) => Some(name),
        _ => None,
    }
}

fn file_name(library: &str) -> String {
    format!("{}.rb", library.trim_suffix(".rb"))
}

/// Returns `modules/web/lib/` for a file below it.
fn library_of(path: &str) -> Option<&str> {
    let start = path.rfind("/lib/").map_or(0, |at| at + 1);
    path[start..].starts_with("lib/").then(|| &path[..start + "lib/".len()])
}

/// Returns `b` for `File.join(a, 'b')`, `File.expand_path('../b', a)` or `"#{a}/b"`.
fn last_segment(path: &Node) -> Option<&str> {
    fn after_slash(end: &Node) -> Option<&str> {
        Some(literal(end)?.rsplit_once('/')?.1)
    }
    match &path.kind {
        Kind::Interpolation(parts) => after_slash(parts.last()?),
        Kind::Call(call) => match (word(call.name), &call.arguments.values[..]) {
            ("join", [_, .., inner]) | ("expand_path", [inner, ..]) => last_segment(inner),
            ("+", [end]) => after_slash(end),
            _ => None,
        },
        _ => literal(path).map(path::file_name),
    }
}

impl Environment {
    /// Finds nothing for a gem, or for a library of Ruby or Puppet.
    pub(in crate::functions::mentions) fn mentions_of_helper(
        &self,
        helper: Helper,
        reads: &mut Reads,
    ) -> Vec<Arc<Mentions>> {
        let pattern = match helper {
            Helper::Glob(pattern) => pattern,
            Helper::Plugin(below) => match self.plugin(word(below), reads) {
                Some(path) => Key::new(&escape_glob(&path)),
                None => return Vec::new(),
            },
        };
        reads.insert(pattern);
        self.helpers.get(pattern, || match self.files.glob(word(pattern)) {
            Ok(paths) => paths.iter().map(|path| self.mentions_of_library(path)).collect(),
            Err(_) => vec![Mentions::of_unknown_text()],
        })
    }

    fn mentions_of_library(&self, path: &str) -> Arc<Mentions> {
        self.mentions.get(Key::new(&format!("helper\0{path}")), || {
            let Ok(Some(file)) = self.file(path) else { return Mentions::of_unknown_text() };
            let identity = Mentions::identity_of(file.text());
            Arc::new(Mentions::of_ruby(file.text(), &file.program(Language::Ruby), identity))
        })
    }
}
