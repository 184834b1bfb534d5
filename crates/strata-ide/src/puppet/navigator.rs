//! Finds what a name in Puppet code refers to ("Scope" in Puppet's manual).

use std::cell::RefCell;
use std::collections::HashMap;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

use strata_files::path::clean;
use strata_kind_puppet::{CodeIndex, CodePlace};
use strata_puppet::Language;
use strata_puppet::loading::module_of;
use strata_puppet::symbols::{BuiltIn, BuiltInKind, FileSymbols, Name, Occurrence, ScopeKind};

use crate::kind::FileKind;
use crate::request::Request;

/// Classes that inherit from each other would otherwise be followed forever.
const MAX_PARENTS: usize = 16;

/// Something that code or data can name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Target {
    /// A definition, a template, a file, or a key that is not for a parameter.
    Named(Name),
    /// A parameter or a variable of a class, or of a resource type.
    Member(Name, String),
    /// A variable of a lambda, a function or a template: the path of the file, its scope there, and its name.
    Local(String, usize, String),
    /// A variable of the main manifest, a fact, or one that Puppet sets.
    Top(String),
}

pub(super) struct CodeText {
    /// For the files of the site.
    pub path: String,
    pub text: Arc<str>,
    pub language: Language,
    pub symbols: FileSymbols,
}

/// A scope in a file.
pub(super) type ScopeRef = (Rc<CodeText>, usize);

/// Lives for one question, and reads each file once.
pub(super) struct Navigator<'r> {
    pub request: &'r Request<'r>,
    pub index: Option<CodeIndex<'r>>,
    /// The open file, if it is code.
    pub own: Option<Rc<CodeText>>,
    files: RefCell<HashMap<String, Option<Rc<CodeText>>>>,
    callers: RefCell<HashMap<String, Vec<ScopeRef>>>,
}

impl<'r> Navigator<'r> {
    pub(super) fn new(request: &'r Request<'r>) -> Self {
        Self::with_text(request, Arc::clone(request.text))
    }

    /// Takes another text for the open file.
    pub(super) fn with_text(request: &'r Request<'r>, text: Arc<str>) -> Self {
        let index = request.code_index();
        let mut navigator = Self {
            request,
            index,
            own: None,
            files: RefCell::default(),
            callers: RefCell::default(),
        };
        if let FileKind::Puppet(language) = request.kind {
            let identity = request.identity();
            let path =
                index.and_then(|it| it.place_of(&identity)).map_or(identity, |it| clean(it.path));
            let symbols = FileSymbols::read(&text, language);
            let own = Rc::new(CodeText { path: path.clone(), text, language, symbols });
            navigator.files.get_mut().insert(path, Some(Rc::clone(&own)));
            navigator.own = Some(own);
        }
        navigator
    }

    pub(super) fn file(&self, path: &str) -> Option<Rc<CodeText>> {
        let path = clean(path);
        if let Some(known) = self.files.borrow().get(&path) {
            return known.clone();
        }
        let language = match FileKind::of(Path::new(&path)) {
            FileKind::Puppet(language) => language,
            _ => Language::Ruby,
        };
        let file = self.index?.read(&path).map(|parsed| {
            let symbols = FileSymbols::read(parsed.text(), language);
            Rc::new(CodeText { path: path.clone(), text: parsed.text().into(), language, symbols })
        });
        self.files.borrow_mut().insert(path, file.clone());
        file
    }

    /// Finds the definition of a class, a defined type, an alias or a function in Puppet code. Also returns its position among the occurrences.
    pub(super) fn definition(&self, name: &Name) -> Option<(Rc<CodeText>, usize)> {
        let find = |file: Rc<CodeText>| {
            let at = file
                .symbols
                .occurrences
                .iter()
                .position(|it| it.is_definition && it.name == *name)?;
            Some((file, at))
        };
        let of_site = self.index.and_then(|index| {
            let in_modules =
                index.files_of(name).into_iter().find_map(|path| find(self.file(&path)?));
            in_modules.or_else(|| {
                let keyword =
                    if matches!(name, Name::DataType(_)) { "type" } else { word_of(name) };
                index.main_files_with(keyword).into_iter().find_map(|path| find(self.file(path)?))
            })
        });
        of_site.or_else(|| find(self.own.clone()?))
    }

    /// Finds the scope of a class or a defined type.
    pub(super) fn scope_of(&self, name: &Name) -> Option<ScopeRef> {
        let (file, at) = self.definition(name)?;
        let scope = file.symbols.occurrences[at].scope;
        Some((file, scope))
    }

    pub(super) fn resolve(&self, file: &Rc<CodeText>, occurrence: &Occurrence) -> Vec<Target> {
        let target = match &occurrence.name {
            Name::Variable(name) => return self.variable(file, occurrence.scope, name),
            Name::Word(word) if word.contains("::") => self.word(word),
            Name::Word(_) | Name::Fact(_) => None,
            Name::Key(key) => Some(self.key(key)),
            Name::Template(name) => Some(self.template(name)),
            Name::Attribute(owner, name) => match &**owner {
                Name::Template(_) => {
                    let path = self.index.and_then(|it| it.files_of(owner).pop());
                    path.map(|path| Target::Local(clean(&path), 0, name.clone()))
                }
                owner => Some(Target::Member(owner.clone(), name.clone())),
            },
            name @ Name::DataType(text) => {
                let is_data_type = BuiltIn::named(BuiltInKind::DataType, text).is_some()
                    || self.definition(name).is_some()
                    || self.ruby_file(name).is_some();
                Some(Target::Named(if is_data_type {
                    name.clone()
                } else {
                    Name::ResourceType(text.clone())
                }))
            }
            name => Some(Target::Named(name.clone())),
        };
        target.into_iter().collect()
    }

    /// Returns the Ruby file that defines a function or a type.
    pub(super) fn ruby_file(&self, name: &Name) -> Option<Rc<CodeText>> {
        let paths = self.index?.files_of(name);
        self.file(paths.iter().find(|it| crate::kind::has_extension(it.as_ref(), &["rb"]))?)
    }

    /// A key is a parameter if its class has one of that name.
    pub(super) fn key(&self, key: &str) -> Target {
        if let Some((class, name)) = key.rsplit_once("::")
            && self.index.is_some_and(|it| it.parameters(class).any(|(own, _)| own == name))
        {
            return Target::Member(Name::Class(class.to_owned()), name.to_owned());
        }
        Target::Named(Name::Key(key.to_owned()))
    }

    /// Takes a word as a class or a defined type, if there is one.
    pub(super) fn word(&self, word: &str) -> Option<Target> {
        let names = [Name::Class(word.to_owned()), Name::ResourceType(word.to_owned())];
        names.into_iter().find(|name| self.definition(name).is_some()).map(Target::Named)
    }

    /// `epp` adds its extension.
    fn template(&self, name: &str) -> Target {
        let found = self.index.and_then(|it| it.files_of(&Name::Template(name.to_owned())).pop());
        let has_added =
            found.is_some_and(|path| !path.ends_with(name.rsplit('/').next().unwrap_or(name)));
        Target::Named(Name::Template(if has_added {
            format!("{name}.epp")
        } else {
            name.to_owned()
        }))
    }

    fn variable(&self, file: &Rc<CodeText>, scope: usize, written: &str) -> Vec<Target> {
        if let Some((class, name)) = written.rsplit_once("::") {
            let class = class.trim_start_matches("::").to_ascii_lowercase();
            if class.is_empty() {
                return vec![Target::Top(name.to_owned())];
            }
            let scopes =
                self.scope_of(&Name::Class(class)).map(|(file, at)| self.visible(&file, at));
            return scopes.and_then(|all| first_binding(&all, name)).into_iter().collect();
        }
        let mut targets = Vec::new();
        for (file, scope) in self.scopes_of_use(file, scope) {
            if let Some(target) = first_binding(&self.visible(&file, scope), written)
                && !targets.contains(&target)
            {
                targets.push(target);
            }
        }
        if targets.is_empty() {
            targets.push(Target::Top(written.to_owned()));
        }
        targets
    }

    /// Lists the scopes in which a variable is read. An ERB template reads it in each scope that renders it.
    pub(super) fn scopes_of_use(&self, file: &Rc<CodeText>, scope: usize) -> Vec<ScopeRef> {
        if file.language == Language::Erb {
            self.callers(file)
        } else {
            vec![(Rc::clone(file), scope)]
        }
    }

    /// Lists the scopes that code in one of them sees before the node and the top scope, innermost first.
    pub(super) fn visible(&self, file: &Rc<CodeText>, scope: usize) -> Vec<ScopeRef> {
        let mut all: Vec<_> =
            file.symbols.visible_scopes(scope).map(|at| (Rc::clone(file), at)).collect();
        for _ in 0..MAX_PARENTS {
            let parent = all.last().and_then(|(file, at)| file.symbols.scopes[*at].parent.clone());
            let Some(next) = parent.and_then(|name| self.scope_of(&Name::Class(name))) else {
                break;
            };
            all.push(next);
        }
        all
    }

    /// Lists the scopes that render a template. Those of its own module are enough, if there are any.
    fn callers(&self, template: &CodeText) -> Vec<ScopeRef> {
        if let Some(known) = self.callers.borrow().get(&template.path) {
            return known.clone();
        }
        let Some(index) = self.index else { return Vec::new() };
        let Some((directory, below)) = template.path.rsplit_once("/templates/") else {
            return Vec::new();
        };
        let is_named = |name: &Name| {
            matches!(name, Name::Template(it) if it.ends_with(below))
                && index.files_of(name).iter().any(|path| clean(path) == template.path)
        };
        let module = index.modules().find(|(_, it)| clean(it) == directory).map(|(name, _)| name);
        let is_own = |place: &CodePlace<'_>| place.name.map(module_of) == module;
        let mut callers = Vec::new();
        for wants_own in [true, false] {
            for place in
                index.places().filter(|it| it.directory == "manifests" && is_own(it) == wants_own)
            {
                if index.read(place.path).is_some_and(|it| it.text().contains(below))
                    && let Some(file) = self.file(place.path)
                {
                    let calls = file.symbols.occurrences.iter().filter(|it| is_named(&it.name));
                    callers.extend(calls.map(|it| (Rc::clone(&file), it.scope)));
                }
            }
            if !callers.is_empty() {
                break;
            }
        }
        self.callers.borrow_mut().insert(template.path.clone(), callers.clone());
        callers
    }
}

fn first_binding(scopes: &[ScopeRef], name: &str) -> Option<Target> {
    let (file, at) =
        scopes.iter().find(|(file, at)| file.symbols.bindings(*at).any(|it| it.0 == name))?;
    let scope = &file.symbols.scopes[*at];
    Some(match scope.kind {
        ScopeKind::Class => Target::Member(Name::Class(scope.name.clone()), name.to_owned()),
        ScopeKind::DefinedType => {
            Target::Member(Name::ResourceType(scope.name.clone()), name.to_owned())
        }
        ScopeKind::Top | ScopeKind::Node => Target::Top(name.to_owned()),
        _ => Target::Local(file.path.clone(), *at, name.to_owned()),
    })
}

/// Returns the last segment of a name. Each spelling of the name has it, apart from the case.
pub(super) fn word_of(name: &Name) -> &str {
    match name {
        Name::Template(path) | Name::File(path) => {
            path.rsplit('/').next().unwrap_or(path).trim_end_matches(".epp")
        }
        Name::Class(name)
        | Name::ResourceType(name)
        | Name::DataType(name)
        | Name::Function(name)
        | Name::Word(name)
        | Name::Variable(name)
        | Name::Attribute(_, name)
        | Name::Key(name) => name.rsplit("::").next().unwrap_or(name),
        Name::Fact(_) => "",
    }
}

impl Target {
    /// The key of Hiera that it may be.
    pub(super) fn key(&self) -> Option<String> {
        match self {
            Self::Named(Name::Key(key)) => Some(key.clone()),
            Self::Member(Name::Class(class), name) => Some(format!("{class}::{name}")),
            _ => None,
        }
    }
}
