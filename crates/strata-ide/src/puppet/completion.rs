//! Lists the names that are valid at an offset.
//!
//! It inserts a made-up word there, and asks what the parser makes of that. In `include pro‸`, the word is
//! part of a [`Name::Class`]. So completion needs no grammar of its own, and is silent in comments and strings.

use std::rc::Rc;

use crate::disclosure::shown_puppet_type;
use strata_files::Entries;
use strata_files::path::join;
use strata_kind_puppet::CodeIndex;
use strata_puppet::Language;
use strata_puppet::symbols::{BuiltIn, BuiltInKind, Name, stdlib_functions};

use super::choices;
use super::hover::text_of;
use super::navigator::{CodeText, Navigator, ScopeRef};
use crate::data::{self, Role};
use crate::kind::FileKind;
use crate::request::{Request, line_after, line_before};
use crate::{Completions, SymbolKind};

const MARKER: &str = "zq9zq";

/// The directories of a module that have functions in Ruby.
const RUBY_FUNCTIONS: [&str; 2] = ["lib/puppet/functions/", "lib/puppet/parser/functions/"];

pub(crate) fn completions(request: &Request<'_>, offset: usize) -> Option<Completions> {
    if request.kind == FileKind::Data {
        return in_data(request, offset);
    }
    let (before, after) = request.text.split_at_checked(offset)?;
    // After `Stdlib::`, only a capital letter goes on with the name.
    let word = before.rsplit(|c: char| !c.is_alphanumeric() && !"_:".contains(c)).next()?;
    let is_type = word.trim_start_matches(':').starts_with(char::is_uppercase);
    let marker = if is_type { MARKER.to_ascii_uppercase() } else { MARKER.to_owned() };
    let navigator = Navigator::with_text(request, [before, &marker, after].concat().into());
    if let Some(choices) = choices::in_code(&navigator, offset) {
        return Some(choices);
    }
    let file = navigator.own.clone()?;
    let occurrence = file.symbols.at(offset + 1)?;
    let typed = |name: &'_ str| Some(name[..name.to_ascii_lowercase().find(MARKER)?].to_owned());
    let start = |name: &str| Some(Completions::new(&typed(name)?, offset));

    let mut all;
    match &occurrence.name {
        Name::Class(name) => {
            all = start(name)?;
            add_classes(navigator.index?, &mut all);
        }
        Name::ResourceType(name) => {
            all = start(name)?;
            navigator.add_resource_types(&mut all, str::to_owned);
        }
        Name::Function(name) => {
            all = start(name)?;
            navigator.add_functions(&mut all);
        }
        Name::Word(name) => {
            all = start(name)?;
            navigator.add_resource_types(&mut all, str::to_owned);
            navigator.add_functions(&mut all);
        }
        Name::DataType(name) => {
            all = start(name)?;
            navigator.add_data_types(&mut all);
        }
        Name::Variable(name) => {
            let typed = typed(name)?;
            let typed = typed.trim_start_matches("::");
            all = Completions::new(typed, offset);
            navigator.add_variables(&mut all, (&file, occurrence.scope), typed);
        }
        Name::Attribute(owner, name) => {
            all = start(name)?;
            let has_arrow = line_after(request.text, offset).contains("=>");
            let is_quoted = line_before(request.text, all.range.start).ends_with(['"', '\'']);
            navigator.add_attributes(
                &mut all,
                owner,
                if has_arrow || is_quoted { "" } else { " => " },
            );
        }
        Name::Key(key) => {
            all = start(key)?;
            add_keys(navigator.index?, &mut all, &typed(key)?, "");
        }
        Name::Fact(path) => {
            let (last, above) = path.split_last()?;
            all = start(last)?;
            all.add_facts(request, &above.iter().map(String::as_str).collect::<Vec<_>>());
        }
        Name::Template(path) => all = paths(navigator.index?, "templates", &typed(path)?, offset),
        Name::File(path) => all = paths(navigator.index?, "files", &typed(path)?, offset),
    }
    all.items.retain(|item| !item.label.to_ascii_lowercase().contains(MARKER));
    Some(all)
}

fn in_data(request: &Request<'_>, offset: usize) -> Option<Completions> {
    let index = request.code_index()?;
    let (role, typed) = data::typed_at(request.text, offset)?;
    let mut all = Completions::new(typed, offset);
    match role {
        Role::Fact => {
            let mut path: Vec<_> = typed.split('.').collect();
            all = Completions::new(path.pop()?, offset);
            all.add_facts(request, &path);
        }
        _ if !index.is_data(&request.identity()) => return None,
        Role::Key => add_keys(index, &mut all, typed, data::suffix_of_key(request.text, offset)),
        Role::Word => {
            let choices = choices::in_data(request, offset);
            let is_element = line_before(request.text, offset).trim_start().starts_with('-');
            if choices.is_some() || !is_element || typed.is_empty() {
                return choices;
            }
            add_classes(index, &mut all);
        }
    }
    Some(all)
}

fn add_classes(index: CodeIndex<'_>, all: &mut Completions) {
    for class in index.classes("") {
        all.add(class, SymbolKind::Class, "", "");
    }
}

/// A large site has too many parameters to try each, so here only the start of a key counts.
fn add_keys(index: CodeIndex<'_>, all: &mut Completions, typed: &str, suffix: &'static str) {
    let own_class = typed.rsplit_once("::").map(|(class, _)| class);
    for class in own_class.into_iter().chain(index.classes(typed)) {
        for (name, ty) in index.parameters(class) {
            let ty = shown_puppet_type(ty.unwrap_or_default());
            all.add(&format!("{class}::{name}"), SymbolKind::Key, &ty, suffix);
        }
        if all.is_full() {
            break;
        }
    }
    for key in index.keys(typed).filter(|key| *key != typed) {
        all.add(key, SymbolKind::Key, "", suffix);
    }
}

/// Completes one segment of `module/directory/file`.
fn paths(index: CodeIndex<'_>, kind: &str, typed: &str, offset: usize) -> Completions {
    let Some((above, last)) = typed.rsplit_once('/') else {
        let mut all = Completions::new(typed, offset);
        for (name, _) in index.modules() {
            all.add(name, SymbolKind::Module, "", "/");
        }
        return all;
    };
    let mut all = Completions::new(last, offset);
    let (module, below) = above.split_once('/').unwrap_or((above, "."));
    let Some(directory) = index.environment().module_directory(module) else { return all };
    let directory = join(&join(&directory, kind), below);
    for (entries, kind, suffix) in
        [(Entries::Directories, SymbolKind::Directory, "/"), (Entries::Files, SymbolKind::File, "")]
    {
        for name in index.files().list(&directory, entries).ok().flatten().unwrap_or_default() {
            all.add(&name, kind, "", suffix);
        }
    }
    all
}

impl Navigator<'_> {
    fn add_resource_types(&self, all: &mut Completions, spelled: fn(&str) -> String) {
        let mut add = |name: &str| {
            if all.fits(name) {
                all.add(&spelled(name), SymbolKind::Type, "", "");
            }
        };
        for built_in in BuiltIn::all(BuiltInKind::ResourceType) {
            add(built_in.name);
        }
        let Some(index) = self.index else { return };
        index.defined_types().for_each(&mut add);
        for (_, directory) in index.modules() {
            let names = index.files().list(&join(directory, "lib/puppet/type"), Entries::Files);
            let names = names.ok().flatten().unwrap_or_default();
            names.iter().filter_map(|name| name.strip_suffix(".rb")).for_each(&mut add);
        }
    }

    fn add_functions(&self, all: &mut Completions) {
        for BuiltIn { name, usage, .. } in BuiltIn::all(BuiltInKind::Function) {
            all.add(name, SymbolKind::Function, usage, "");
        }
        let mut add = |name: &str| all.add(name, SymbolKind::Function, "", "");
        if self.index.is_none_or(|it| it.environment().module_directory("stdlib").is_none()) {
            stdlib_functions().for_each(&mut add);
        }
        for place in self.index.iter().flat_map(|it| it.places()) {
            if let ("functions", Some(name)) = (place.directory, place.name) {
                add(name);
            } else if place.language == Some(Language::Ruby)
                && let Some((_, below)) =
                    RUBY_FUNCTIONS.iter().find_map(|it| place.path.split_once(it))
            {
                add(&below.trim_end_matches(".rb").replace('/', "::"));
            }
        }
    }

    fn add_data_types(&self, all: &mut Completions) {
        for BuiltIn { name, usage, .. } in BuiltIn::all(BuiltInKind::DataType) {
            all.add(name, SymbolKind::Type, usage, "");
        }
        for place in
            self.index.iter().flat_map(|it| it.places()).filter(|it| it.directory == "types")
        {
            let Some(name) = place.name.filter(|name| all.fits(name)) else { continue };
            // Only the file knows a spelling such as `Stdlib::HTTPUrl`.
            let file = self.index.and_then(|it| it.read(place.path));
            let mut words = file.iter().flat_map(|it| it.text().split([' ', '=', '\n']));
            let is_written = |word: &&str| {
                word.starts_with(char::is_uppercase) && word.eq_ignore_ascii_case(name)
            };
            all.add(words.find(is_written).unwrap_or(&capitalized(name)), SymbolKind::Type, "", "");
        }
        self.add_resource_types(all, capitalized);
    }

    fn add_variables(
        &self,
        all: &mut Completions,
        (file, scope): (&Rc<CodeText>, usize),
        typed: &str,
    ) {
        let mut add = |scopes: &[ScopeRef], class: &str| {
            for (file, at) in scopes {
                let parameters = &file.symbols.scopes[*at].parameters;
                for (name, _) in file.symbols.bindings(*at) {
                    let ty =
                        parameters.iter().find(|it| it.name == name).and_then(|it| it.ty.as_ref());
                    let ty = shown_puppet_type(text_of(file, ty));
                    all.add(&format!("{class}{name}"), SymbolKind::Variable, &ty, "");
                }
            }
        };
        if let Some((class, _)) = typed.rsplit_once("::") {
            if let Some((file, scope)) = self.scope_of(&Name::Class(class.to_ascii_lowercase())) {
                add(&self.visible(&file, scope), &format!("{class}::"));
            }
        } else {
            for (file, scope) in &self.scopes_of_use(file, scope) {
                add(&self.visible(file, *scope), "");
            }
            add(&self.top_scopes(typed), "");
            for built_in in BuiltIn::all(BuiltInKind::Variable) {
                all.add(built_in.name, SymbolKind::Variable, "", "");
            }
        }
        if let Some(index) =
            self.index.filter(|_| !typed.is_empty() && file.language != Language::Erb)
        {
            for class in index.classes(typed) {
                all.add(class, SymbolKind::Class, "", "::");
            }
        }
    }

    /// Finds the scope of a class, a defined type or a template.
    pub(super) fn scope_with_parameters(&self, owner: &Name) -> Option<ScopeRef> {
        match owner {
            Name::Template(_) => {
                let path = self.index.and_then(|it| it.files_of(owner).pop());
                path.and_then(|path| self.file(&path)).map(|file| (file, 0))
            }
            _ => self.scope_of(owner),
        }
    }

    fn add_attributes(&self, all: &mut Completions, owner: &Name, suffix: &'static str) {
        if let Some((file, at)) = &self.scope_with_parameters(owner) {
            for parameter in &file.symbols.scopes[*at].parameters {
                all.add(
                    &parameter.name,
                    SymbolKind::Property,
                    &shown_puppet_type(text_of(file, parameter.ty.as_ref())),
                    suffix,
                );
            }
        } else if let (Name::ResourceType(ty), Some(index)) = (owner, self.index) {
            for name in index.environment().attribute_names(ty) {
                all.add(name, SymbolKind::Property, "", suffix);
            }
        }
        if !matches!(owner, Name::Template(_)) {
            for built_in in BuiltIn::all(BuiltInKind::Metaparameter) {
                all.add(built_in.name, SymbolKind::Property, "metaparameter", suffix);
            }
        }
    }
}

pub(super) fn capitalized(name: &str) -> String {
    let capital = |segment: &str| {
        let (first, rest) = segment.split_at_checked(1).unwrap_or(("", segment));
        first.to_ascii_uppercase() + rest
    };
    name.split("::").map(capital).collect::<Vec<_>>().join("::")
}
