//! Finds the keys that code treats as `Sensitive`.
//!
//! The signatures of a file say what flows into that type. A variable from another file leads on to
//! that file, so here the member `password` is secret in both `db::login` and `vault::db`:
//!
//! ```puppet
//! class db (Hash $login = lookup('vault::db')) { }
//! class db::config { notice(Sensitive($db::login['password'])) }
//! ```
//!
//! Values are not followed through Ruby, or through a file with a syntax error. If one names the type,
//! each key that it may read is a secret.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use hashbrown::HashSet;
use strata_hiera::{Dialect, LookupKey, Segment};
use strata_puppet::loading::{module_of, namespaces};
use strata_puppet::{Inputs, Language, Pattern};
use strata_value::Key;

use super::clues::Unparsed;
use super::layout::{Module, Place};
use super::{CodeFile, LazyCode, Precision, Wildcard};
use crate::model::parallel;

#[derive(Default)]
pub(super) struct SensitiveKeys {
    /// The modules that can make any key a secret, or `None` for all.
    modules: Option<BTreeSet<String>>,
    /// What those and the environment declare. A list leaves out the modules that were searched alone before.
    declared: OnceLock<Declarations>,
    /// After an edit, the only files that may name a sensitive type.
    candidates: Option<Vec<Place>>,
}

/// The keys that some files make secret.
#[derive(Default)]
pub(super) struct Declarations {
    keys: HashSet<String>,
    /// For each root key, the dotted keys of the members that are wrapped alone.
    members: BTreeMap<String, Vec<LookupKey>>,
    /// See [`Inputs::carriers`].
    carriers: HashSet<Key>,
    computed: BTreeSet<Wildcard>,
    /// The clues in the files that were not parsed, by path.
    broken: BTreeMap<String, Unparsed>,
    /// The classes whose files cannot be read at all.
    unreadable: HashSet<String>,
    /// The files that name a sensitive type, or cannot be read.
    naming: Vec<Place>,
}

impl SensitiveKeys {
    pub(super) fn among(modules: BTreeSet<String>) -> Self {
        Self { modules: Some(modules), ..Self::default() }
    }

    /// The edit must leave the type aliases alone.
    pub(super) fn after_edit<'p>(&self, edited: impl Iterator<Item = &'p Place>) -> Self {
        let known = self.declared.get().map(|it| &it.naming).or(self.candidates.as_ref());
        let Some(known) = known.filter(|_| self.modules.is_none()) else { return Self::default() };
        let mut candidates = known.clone();
        candidates.extend(edited.filter(|new| known.iter().all(|it| it.path != new.path)).cloned());
        Self { candidates: Some(candidates), ..Self::default() }
    }

    fn includes(&self, module: &Module) -> bool {
        self.modules.as_ref().is_none_or(|names| names.contains(module.name()))
    }
}

impl LazyCode {
    /// Whether code treats a root key as `Sensitive`, or may do so in a file that was not parsed.
    pub(crate) fn is_sensitive(&self, key: &str) -> bool {
        self.any_declaration(key, |it| it.has(key))
    }

    /// Whether code wraps a member of a root key alone.
    pub(crate) fn has_sensitive_member(&self, key: &str) -> bool {
        self.any_declaration(key, |it| it.members.contains_key(key))
    }

    /// Whether a variable such as `db::login` goes into `Sensitive`, whole or in part.
    pub(crate) fn is_wrapped(&self, variable: &str) -> bool {
        self.any_declaration(variable, |it| it.carriers.contains(&Key::new(variable)))
    }

    /// Lists the members that the code wraps alone, as far as it has been searched.
    pub(crate) fn sensitive_members(&self) -> Vec<&LookupKey> {
        let mut all: Vec<_> = self.declarations().members.values().flatten().collect();
        if self.sensitive_keys.modules.is_some() {
            for module in &self.layout().roots {
                let Some(declared) = module.declarations.get() else { continue };
                let counts = |key: &&LookupKey| {
                    self.sensitive_keys.includes(module) || key.module() == Some(module.name())
                };
                all.extend(declared.members.values().flatten().filter(counts));
            }
        }
        all
    }

    /// Asks the code that can decide about a key.
    fn any_declaration(&self, key: &str, says: impl Fn(&Declarations) -> bool) -> bool {
        if says(self.declarations()) {
            return true;
        }
        if self.sensitive_keys.modules.is_none() {
            return false;
        }
        for module in &self.layout().roots {
            if let Some(declarations) = module.declarations.get()
                && self.sensitive_keys.includes(module)
                && says(declarations)
            {
                return true;
            }
        }
        // A module that is left out still decides about its own keys.
        match self.layout().module(&module_of(key).to_lowercase()) {
            Some(module) if !self.sensitive_keys.includes(module) => {
                let places = &module.listing(self.tree().files()).places;
                let find = || Declarations::find(self, &Vec::from_iter(places));
                says(module.declarations.get_or_init(find))
            }
            _ => false,
        }
    }

    /// Searches a whole site now, on all cores. A first use in parallel work would have only one.
    pub(crate) fn prepare_secrets(&self) {
        if self.sensitive_keys.modules.is_none() {
            self.declarations();
        }
    }

    fn declarations(&self) -> &Declarations {
        self.sensitive_keys.declared.get_or_init(|| {
            let keys = &self.sensitive_keys;
            if let Some(candidates) = &keys.candidates {
                return Declarations::find(self, &Vec::from_iter(candidates));
            }
            let is_wanted = |module: &Module| {
                keys.modules.is_none()
                    || keys.includes(module) && module.declarations.get().is_none()
            };
            let listings = self.layout().listings(self.tree().files(), is_wanted);
            let places: Vec<_> = listings.iter().flat_map(|listing| &listing.places).collect();
            Declarations::find(self, &places)
        })
    }

    /// Lists the files that may set a variable: the main manifest, and those of its class.
    fn places_of_variable(&self, variable: &str) -> Vec<Place> {
        let mut places = self.layout().environment.places.clone();
        places.retain(Place::is_main_manifest);
        if let Some((class, _)) = variable.rsplit_once("::")
            && let Some(module) = self.layout().module(module_of(class))
        {
            for namespace in namespaces(class) {
                places.extend(module.file_of(self.tree().files(), "manifests", namespace));
            }
        }
        places
    }
}

impl Declarations {
    fn find(code: &LazyCode, places: &[&Place]) -> Self {
        let files = parallel::map_cheap(places, |place| {
            CodeFile::read_if(code, place, |text| match place.language {
                // Ruby's classes look like aliases, and it names the type `PSensitiveType::Sensitive`.
                Some(Language::Erb | Language::Ruby) => text.contains("Sensitive"),
                _ => code.names_sensitive_type(text),
            })
        });
        let mut found = Self::default();
        let mut variables = Vec::new();
        for file in files {
            if file.size > 0 || file.unparsed.is_some() {
                found.naming.push(file.place.clone());
            }
            if matches!(file.place.language, Some(Language::Erb | Language::Ruby)) {
                for lookup in &file.found.lookups {
                    found.add_key(&lookup.key);
                }
            }
            let inputs = file.found.sensitive_inputs(|name| code.is_sensitive_type(name));
            variables.extend(found.add(file, inputs));
        }

        let mut followed = HashSet::new();
        while let Some(variable) = variables.pop() {
            if !followed.insert(variable.clone()) {
                continue;
            }
            let whole = variable.split('.').next().unwrap_or(&variable);
            let name = whole.rsplit("::").next().unwrap_or(whole);
            for place in code.places_of_variable(whole) {
                if found.broken.contains_key(&place.path) {
                    continue;
                }
                let file = CodeFile::read(code, &place);
                if file.unparsed.as_ref().is_none_or(|clues| clues.words.contains(name)) {
                    let inputs = file.found.inputs_of(&variable);
                    variables.extend(found.add(file, inputs));
                }
            }
        }
        found
    }

    /// Returns the variables to follow.
    fn add(&mut self, file: CodeFile, mut inputs: Inputs) -> Vec<String> {
        self.carriers.extend(&inputs.carriers);
        for key in &inputs.keys {
            self.add_key(key);
        }
        if let Some(clues) = file.unparsed {
            if clues.is_unreadable && file.place.directory == "manifests" {
                self.unreadable.extend(file.place.name);
            }
            inputs.variables.extend(clues.variables.iter().cloned());
            self.broken.insert(file.place.path, clues);
        }
        inputs.variables
    }

    fn add_key(&mut self, pattern: &Pattern) {
        if let Some(Ok(key)) = pattern.as_literal().map(|it| LookupKey::parse(it, Dialect::Hiera))
    && !key.segments().is_empty()
    // A merge moves the elements of a list.
    && key.segments().iter().all(|it| matches!(it, Segment::Name(_)))
        {
            return self.members.entry(key.root().to_string()).or_default().push(key);
        }
        let key = Wildcard::new(pattern).root();
        match key.precision() {
            Precision::Exact => self.keys.extend([key.prefix().to_owned()]),
            Precision::Partial => self.computed.extend([key]),
            // A call that could read any key would hide the whole site.
            Precision::Nothing => {}
        }
    }

    fn has(&self, key: &str) -> bool {
        if self.keys.contains(key)
            || self.computed.iter().any(|pattern| pattern.matches(key))
            || self.broken.values().any(|file| file.may_name(key))
        {
            return true;
        }
        // It may be a class parameter, also with capitals in the name of the class.
        let Some((class, name)) = key.rsplit_once("::") else { return false };
        let class = class.to_lowercase();
        self.keys.contains(&format!("{class}::{name}"))
            || self.unreadable.contains(&class)
            || self.broken.values().any(|it| it.words.contains(&class) && it.words.contains(name))
    }
}
