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
        for node in program.code.body.descendants() {
            uses_namespace |= name_of(node) == "PuppetX";
            if let Kind::Call(call) = &node.kind
                && let method @ ("require" | "require_relative" | "load") = word(call.name)
                && let [name] = &call.arguments.values[..]
                && is_own(call)
            {
                loads_namespace |=
                    name.descendants().filter_map(literal).any(|it| it.contains("puppet_x"));
                helpers.extend(Self::named(&program.path, method, name));
            }
        }
        // The code relies on another file to load its helpers.
        if uses_namespace && !loads_namespace {
            helpers.extend(Self::in_library(&program.path, "puppet_x/**/*.rb"));
        }
        helpers
    }

    fn named(from: &str, method: &str, name: &Node) -> Option<Self> {
        let file = |name: &str| format!("{}.rb", name.strip_suffix(".rb").unwrap_or(name));
        let Some(name) = literal(name) else {
            let pattern = last_segment(name).map_or_else(|| "*".to_owned(), escape_glob);
            return Self::in_library(from, &format!("**/{}", file(&pattern)));
        };
        if method == "require_relative" {
            let path = path::clean(&format!("{from}/../{}", file(name)));
            // It may be in a module next to this one, but no further away.
            let modules = path::clean(&format!("{}../..", library_of(from)?));
            let below = if matches!(&*modules, "." | "..") {
                &*path
            } else {
                path.strip_prefix(&format!("{modules}/"))?
            };
            let is_inside = !below.starts_with("../");
            return is_inside.then(|| Self::Glob(Key::new(&escape_glob(&path))));
        }
        let path = path::clean(&format!("lib/{}", file(name)));
        path.starts_with("lib/").then(|| Self::Plugin(Key::new(&path)))
    }

    fn in_library(from: &str, pattern: &str) -> Option<Self> {
        Some(Self::Glob(Key::new(&format!("{}{pattern}", escape_glob(library_of(from)?)))))
    }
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
        _ => literal(path)?.rsplit('/').next(),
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
