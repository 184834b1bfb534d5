//! Finds where a target is defined, used and set.

use std::ops::Range;
use std::rc::Rc;

use strata_diagnostics::Span;
use strata_kind_puppet::CodePlace;
use strata_puppet::Language;
use strata_puppet::loading::module_of;
use strata_puppet::symbols::{BuiltIn, BuiltInKind, Name, ScopeKind};

use super::navigator::{CodeText, Navigator, ScopeRef, Target, word_of};
use crate::Place;
use crate::request::line_after;

/// The calls with which a Ruby file defines a function or a type.
const RUBY_DEFINERS: [&str; 5] =
    ["create_function", "newfunction", "newtype", "register_type", "create_type"];
const RUBY_ATTRIBUTE_DEFINERS: [&str; 2] = ["newparam", "newproperty"];

impl Navigator<'_> {
    pub(super) fn definitions(&self, target: &Target) -> Vec<Place> {
        match target {
            Target::Named(name @ (Name::Template(_) | Name::File(_))) => {
                let paths = self.index.map_or_default(|it| it.files_of(name));
                paths
                    .iter()
                    .take(1)
                    .map(|path| self.request.place(path, &"".into(), 0..0))
                    .collect()
            }
            Target::Named(Name::Key(_)) => Vec::new(),
            // Modules have older copies of some of Puppet's own functions.
            Target::Named(Name::Function(name))
                if BuiltIn::named(BuiltInKind::Function, name).is_some() =>
            {
                Vec::new()
            }
            Target::Named(name) => {
                let in_puppet = self.definition(name).map(|(file, at)| {
                    let range = file.symbols.occurrences[at].range.clone();
                    (file, range)
                });
                let found = in_puppet.or_else(|| self.ruby_definition(name));
                found.iter().map(|(file, range)| self.place(file, range)).collect()
            }
            Target::Member(owner, name) if self.scope_of(owner).is_none() => {
                let found = self.ruby_attribute(owner, name);
                found.iter().map(|(file, range)| self.place(file, range)).collect()
            }
            Target::Member(_, name) | Target::Local(.., name) | Target::Top(name) => self
                .scopes_with(target)
                .iter()
                .flat_map(|scope| self.bindings(scope, name))
                .collect(),
        }
    }

    /// Lists the scopes that may bind a variable.
    pub(super) fn scopes_with(&self, target: &Target) -> Vec<ScopeRef> {
        match target {
            Target::Named(_) => Vec::new(),
            Target::Member(owner, _) => self.scope_of(owner).into_iter().collect(),
            Target::Local(path, scope, _) => {
                self.file(path).map(|it| (it, *scope)).into_iter().collect()
            }
            Target::Top(name) => self.top_scopes(name),
        }
    }

    /// Lists the top scope and the nodes, in the files that have a variable whose name starts so.
    pub(super) fn top_scopes(&self, start: &str) -> Vec<ScopeRef> {
        let paths = self.index.map_or_default(|it| it.main_files_with(&format!("${start}")));
        let mut files: Vec<_> = paths.into_iter().filter_map(|path| self.file(path)).collect();
        if let Some(own) =
            self.own.as_ref().filter(|own| !files.iter().any(|it| Rc::ptr_eq(it, own)))
        {
            files.push(Rc::clone(own));
        }
        let mut scopes = Vec::new();
        for file in files {
            for (at, scope) in file.symbols.scopes.iter().enumerate() {
                if matches!(scope.kind, ScopeKind::Top | ScopeKind::Node) {
                    scopes.push((Rc::clone(&file), at));
                }
            }
        }
        scopes
    }

    /// Locates the bindings of the variable at an offset, if a scope around it has any.
    pub(super) fn own_bindings(&self, offset: usize) -> Option<Vec<Place>> {
        let file = self.own.as_ref()?;
        let occurrence = file.symbols.at(offset)?;
        let Name::Variable(name) = &occurrence.name else { return None };
        let scopes = file.symbols.visible_scopes(occurrence.scope);
        scopes.map(|at| self.bindings(&(Rc::clone(file), at), name)).find(|all| !all.is_empty())
    }

    /// Lists the places in code that name a target, each with whether it defines that.
    pub(super) fn uses(
        &self,
        target: &Target,
        is_cancelled: &dyn Fn() -> bool,
    ) -> Vec<(Place, bool)> {
        let word = match target {
            Target::Named(name) => word_of(name),
            Target::Member(_, name) | Target::Local(.., name) | Target::Top(name) => name,
        };
        let mut files: Vec<_> = self.own.iter().cloned().collect();
        let word_in_lower_case = word.to_ascii_lowercase();
        for place in self.index.iter().flat_map(|index| index.places()) {
            if is_cancelled() {
                return Vec::new();
            }
            if self.may_name(&place, target, &word_in_lower_case) {
                files.extend(self.file(place.path));
            }
        }
        let mut all = Vec::new();
        for file in files.iter().take_while(|_| !is_cancelled()) {
            for occurrence in file.symbols.occurrences.iter().filter(|it| word_of(&it.name) == word)
            {
                if self.resolve(file, occurrence).contains(target) {
                    all.push((self.place(file, &occurrence.range), occurrence.is_definition));
                }
            }
        }
        all
    }

    /// Locates the entries of the data that set a key or a parameter.
    pub(super) fn entries(&self, target: &Target) -> Vec<Place> {
        let key = target.key().filter(|key| self.key(key) == *target);
        self.in_data(self.index.zip(key).map(|(index, key)| index.entries_of(&key)))
    }

    /// Locates the other places in the data that name a key or a class.
    pub(super) fn mentions(&self, target: &Target) -> Vec<Place> {
        self.in_data(self.index.and_then(|index| match target {
            Target::Named(Name::Class(class)) => Some(index.mentions_of_class(class)),
            _ => Some(index.mentions_of_key(&target.key().filter(|key| self.key(key) == *target)?)),
        }))
    }

    /// Returns the first line of the call that defines a function or a type in Ruby.
    pub(super) fn ruby_definition(&self, name: &Name) -> Option<(Rc<CodeText>, Range<usize>)> {
        let file = self.ruby_file(name)?;
        let start =
            start_of_line(&file.text, |line| RUBY_DEFINERS.iter().any(|it| line.contains(it)));
        let start = start.unwrap_or(0);
        let range = start..start + line_after(&file.text, start).len();
        Some((file, range))
    }

    fn ruby_attribute(&self, owner: &Name, name: &str) -> Option<(Rc<CodeText>, Range<usize>)> {
        let file = self.ruby_file(owner)?;
        let start = start_of_line(&file.text, |line| {
            let mut words =
                line.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|it| !it.is_empty());
            match words.next() {
                Some("ensurable") => name == "ensure",
                Some(call) if RUBY_ATTRIBUTE_DEFINERS.contains(&call) => words.next() == Some(name),
                _ => false,
            }
        })?;
        let range = start..start + line_after(&file.text, start).len();
        Some((file, range))
    }

    /// Rules out most files by their text, which is much quicker than parsing them.
    fn may_name(&self, place: &CodePlace<'_>, target: &Target, word: &str) -> bool {
        if matches!(place.language, None | Some(Language::Ruby)) {
            return false;
        }
        let Some(file) = self.index.and_then(|it| it.read(place.path)) else { return false };
        let text = file.text().to_ascii_lowercase();
        text.contains(word)
            && match target {
                // A template gets the variables of its caller, and a class those of its parent.
                Target::Member(owner @ (Name::Class(name) | Name::ResourceType(name)), _) => {
                    let is_rendered = || {
                        let own_name = place.path.rsplit('/').next().unwrap_or_default();
                        place.name.map(module_of) == Some(module_of(name))
                            || self
                                .scope_of(owner)
                                .is_some_and(|(it, _)| it.text.contains(own_name))
                    };
                    text.contains(word_of(owner))
                        || text.contains("inherits")
                        || place.language == Some(Language::Erb) && is_rendered()
                }
                Target::Local(path, ..) => {
                    let name = path.rsplit('/').next().unwrap_or(path).trim_end_matches(".epp");
                    place.language == Some(Language::Erb)
                        || text.contains(&name.to_ascii_lowercase())
                }
                _ => true,
            }
    }

    fn bindings(&self, (file, scope): &ScopeRef, name: &str) -> Vec<Place> {
        let own = file.symbols.bindings(*scope).filter(|(own, _)| *own == name);
        own.map(|(_, occurrence)| self.place(file, &occurrence.range)).collect()
    }

    fn place(&self, file: &CodeText, range: &Range<usize>) -> Place {
        self.request.place(&file.path, &file.text, range.clone())
    }

    fn in_data(&self, spans: Option<Vec<Span>>) -> Vec<Place> {
        let place = |span| self.request.place_of_span(self.index?.sources(), span);
        spans.into_iter().flatten().filter_map(place).collect()
    }
}

/// Returns the offset of the code in the first line that fits, and is not a comment.
fn start_of_line(text: &str, fits: impl Fn(&str) -> bool) -> Option<usize> {
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        let code = line.trim_start();
        if !code.starts_with('#') && fits(code) {
            return Some(start + line.len() - code.len());
        }
        start += line.len();
    }
    None
}
