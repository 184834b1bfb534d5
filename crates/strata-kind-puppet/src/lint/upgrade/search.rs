//! Searches the text of code for what Puppet 8 would break, whether or not a host runs that code.
//!
//! All of a site's own code is searched. Other people's modules have much code for other systems, so only their
//! [removals](Removals) count, and only in the files that hosts use.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{SourceFile, Span};
use strata_files::escape_glob;
use strata_files::path::{clean, join};
use strata_puppet::symbols::{FileSymbols, Name, Occurrence, ScopeKind};
use strata_puppet::{Language, replacement_of_function};
use strata_site::model::parallel;

use super::{Cause, Effect, Impact};
use crate::code::CodeFile;
use crate::{Site, legacy_facts, module_directories};

/// Each has the text to find, what lacks it, and the help.
const REMOVED_FROM_RUBY: [(&str, &str, &str); 6] = [
    ("File.exists?", RUBY, "write `File.exist?`"),
    ("Dir.exists?", RUBY, "write `Dir.exist?`"),
    ("Fixnum", RUBY, "write `Integer`"),
    ("Bignum", RUBY, "write `Integer`"),
    ("to_pson", "Puppet 8", "write `to_json`"),
    ("PSON", "Puppet 8", "write `JSON`"),
];

const RUBY: &str = "Ruby 3.2, which comes with Puppet 8,";

/// For each file, its uses of names that Ruby, Puppet or stdlib no longer has. An evaluation does not show these.
pub(super) struct Removals(BTreeMap<String, Vec<Impact>>);

impl Removals {
    pub(super) fn of_files(&self, paths: &[&str]) -> Vec<Impact> {
        let mut impacts = Vec::new();
        for (path, of_file) in &self.0 {
            if paths.binary_search(&path.as_str()).is_ok() {
                impacts.extend(of_file.iter().cloned());
            }
        }
        impacts
    }
}

pub(super) fn removals(site: &Site) -> Removals {
    let files: Vec<_> = site.code.files.iter().filter(|file| !is_of_stdlib(file)).collect();
    let found = parallel::map_deep(&files, |file| match text_of(site, file) {
        Some((source, Language::Erb | Language::Ruby)) => in_ruby(&source),
        Some((source, language)) => of_stdlib(&source, language),
        None => Vec::new(),
    });
    let paths = files.iter().map(|file| clean(&file.place.path));
    Removals(paths.zip(found).filter(|(_, impacts)| !impacts.is_empty()).collect())
}

/// Searches the site's own code, and the Ruby that agents run.
pub(super) fn own_code(site: &Site, removals: &Removals) -> Vec<(Cause, Span)> {
    let is_own = |file: &&Arc<CodeFile>| !file.place.is_external && !is_of_stdlib(file);
    let files: Vec<_> = site.code.files.iter().filter(is_own).collect();
    let mut all: Vec<_> =
        parallel::map_deep(&files, |file| in_code(site, file)).into_iter().flatten().collect();
    let of_files = files.iter().filter_map(|file| removals.0.get(&clean(&file.place.path)));
    for impact in of_files.flatten().cloned().chain(of_agents(site)) {
        all.extend(impact.places.iter().map(|place| (impact.cause.clone(), *place)));
    }
    all
}

/// Whether a file is in stdlib, which the upgrade replaces.
fn is_of_stdlib(file: &CodeFile) -> bool {
    file.place.module() == Some("stdlib")
}

fn text_of(site: &Site, file: &CodeFile) -> Option<(Arc<SourceFile>, Language)> {
    let language = file.place.language.filter(|language| *language != Language::Plan)?;
    let parsed = site.code.file(&file.place.path, u64::MAX).ok()??;
    Some((Arc::clone(parsed.source()), language))
}

/// Searches the Ruby that agents run. They run all custom facts, but a type or a provider only if a catalog has it.
/// So the types and providers of other people's modules are left out.
fn of_agents(site: &Site) -> Vec<Impact> {
    let mut directories = module_directories(&site.tree);
    directories.remove("stdlib");
    let own = site.code.environment().layout().directory.clone();
    let mut impacts = Vec::new();
    for directory in directories.into_values().chain([own]) {
        let is_external = site.code.is_external(&join(&directory, "lib"));
        let below = if is_external { "facter" } else { "{facter,puppet/type,puppet/provider}" };
        let pattern = join(&escape_glob(&directory), &format!("lib/{below}/**/*.rb"));
        for path in site.tree.files().glob(&pattern).unwrap_or_default() {
            if let Ok(Some(file)) = site.code.file(&path, u64::MAX) {
                impacts.extend(in_ruby(file.source()));
            }
        }
    }
    impacts
}

fn in_ruby(source: &SourceFile) -> Vec<Impact> {
    let text = source.text();
    let is_word = |char: char| char.is_alphanumeric() || char == '_';
    let mut impacts = Vec::new();
    for (name, owner, advice) in REMOVED_FROM_RUBY {
        let mut places = Vec::new();
        for (start, _) in text.match_indices(name) {
            let end = start + name.len();
            let before = text[..start].rsplit('\n').next().unwrap_or_default();
            // Neither a comment, a definition nor a test such as `respond_to?(:to_pson)` needs it.
            let is_mere_mention = before.trim_start().starts_with('#')
                || before.ends_with(['\'', '"'])
                || ["def ", "(:", " :", "defined?("].iter().any(|ending| before.ends_with(ending));
            let is_in_longer_word = before.ends_with(is_word) || text[end..].starts_with(is_word);
            if !is_mere_mention && !is_in_longer_word {
                places.push(source.span(start..end));
            }
        }
        if !places.is_empty() {
            let cause = Cause::Other(format!("{owner} has no `{name}`"), Some(advice.to_owned()));
            impacts.push(Impact { cause, places, effect: Effect::MayFail });
        }
    }
    impacts
}

fn of_stdlib(source: &SourceFile, language: Language) -> Vec<Impact> {
    let text = source.text();
    if !text.contains("Compat::") && !text.contains("validate_legacy") {
        return Vec::new();
    }
    let mut impacts = Vec::new();
    for Occurrence { name, range, .. } in FileSymbols::read(text, language).occurrences {
        let (message, advice) = match name {
            Name::DataType(name) if name.starts_with("stdlib::compat::") => (
                format!("stdlib 9, the first for Puppet 8, has no type `{}`", &text[range.clone()]),
                "use one of Puppet's own types, or one such as `Stdlib::Absolutepath`",
            ),
            Name::Function(name) if name == "validate_legacy" => (
                "with stdlib 9, Puppet 8 refuses `validate_legacy`".to_owned(),
                "give the parameter a type, or use `assert_type`",
            ),
            _ => continue,
        };
        let cause = Cause::Other(message, Some(advice.to_owned()));
        impacts.push(Impact { cause, places: vec![source.span(range)], effect: Effect::Later });
    }
    impacts
}

/// Finds legacy facts and removed functions.
fn in_code(site: &Site, file: &CodeFile) -> Vec<(Cause, Span)> {
    let Some((source, language)) = text_of(site, file) else { return Vec::new() };
    let symbols = FileSymbols::read(source.text(), language);
    let mut found = Vec::new();
    for occurrence in symbols.occurrences.iter().filter(|occurrence| !occurrence.is_definition) {
        let legacy =
            |name: &str| legacy_facts::is_legacy(name).then(|| Cause::LegacyFact(name.to_owned()));
        let cause = match &occurrence.name {
            Name::Fact(path) if path.len() == 1 => legacy(&path[0]),
            Name::Variable(written) => legacy(written.trim_start_matches("::"))
                .filter(|_| is_fact(site, file, &symbols, written, occurrence.scope)),
            Name::Function(name) => {
                replacement_of_function(name).map(|advice| Cause::removed_function(name, advice))
            }
            _ => None,
        };
        found.extend(cause.map(|cause| (cause, source.span(occurrence.range.clone()))));
    }
    found
}

/// Whether nothing but a fact can give a variable such as `$domain` its value.
fn is_fact(
    site: &Site,
    file: &CodeFile,
    symbols: &FileSymbols,
    written: &str,
    scope: usize,
) -> bool {
    let name = written.trim_start_matches("::");
    if site.code.sets_variable(&format!("::{name}")) {
        return false;
    }
    if written != name {
        return true;
    }
    let mut has_outer_variables = site.code.hides_fact(name);
    for at in symbols.visible_scopes(scope) {
        if symbols.bindings(at).any(|(own, _)| own == name) {
            return false;
        }
        let scope = &symbols.scopes[at];
        has_outer_variables |= scope.kind == ScopeKind::Template || scope.parent.is_some();
    }
    // A template sees the variables of its caller, and a class those of its parent. So there, the module must not set the name at all.
    !has_outer_variables || !is_set_in_module(site, file, name)
}

fn is_set_in_module(site: &Site, file: &CodeFile, name: &str) -> bool {
    let is_near = |other: &&Arc<CodeFile>| {
        other.place.is_main_manifest() || other.place.module() == file.place.module()
    };
    site.code.files.iter().filter(is_near).any(|other| {
        let found = &other.found;
        let definitions = found.classes.iter().chain(&found.defined_types);
        found.assignments.iter().any(|assignment| assignment.name == name)
            || definitions
                .flat_map(|definition| &definition.parameters)
                .any(|parameter| parameter.name == name)
    })
}
