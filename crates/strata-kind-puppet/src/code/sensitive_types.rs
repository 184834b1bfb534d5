//! Tells whether the name of a type is `Sensitive`, or an alias that contains it at any depth.
//!
//! It loads each alias from its own file, so a question about one module does not read the others.

use std::sync::{Arc, OnceLock, PoisonError, RwLock};

use hashbrown::{HashMap, HashSet};
use strata_puppet::Language;
use strata_puppet::loading::module_of;

use super::clues::{defined_types, type_names};
use super::layout::Place;
use super::{CodeFile, LazyCode};

pub(crate) const SENSITIVE: &str = "sensitive";

/// For each alias, the names in its type. All are in lower case.
type AliasTable = HashMap<String, Vec<String>>;

#[derive(Default)]
pub(super) struct SensitiveTypes {
    /// For each name that was asked about, whether it is sensitive.
    verdicts: RwLock<HashMap<String, bool>>,
    of_environment: OnceLock<AliasTable>,
    of_modules: RwLock<HashMap<String, Arc<AliasTable>>>,
}

impl LazyCode {
    /// Whether any word of a text names a sensitive type. If none does, the text cannot make anything `Sensitive`.
    pub(crate) fn names_sensitive_type(&self, text: &str) -> bool {
        type_names(text).any(|name| self.is_sensitive_type(name))
    }

    pub(crate) fn is_sensitive_type(&self, name: &str) -> bool {
        if !name.contains(':') && self.aliases_of_environment().is_empty() {
            return name.eq_ignore_ascii_case(SENSITIVE);
        }
        let verdicts = &self.sensitive_types().verdicts;
        let known =
            |name: &str| verdicts.read().unwrap_or_else(PoisonError::into_inner).get(name).copied();
        let name = name.to_ascii_lowercase();
        if let Some(verdict) = known(&name) {
            return verdict;
        }
        // Follow the aliases until one leads to `Sensitive`. They can form cycles, so each is visited once.
        let mut seen = HashSet::new();
        let mut pending = vec![name.clone()];
        while let Some(next) = pending.pop() {
            let verdict = known(&next);
            if next == SENSITIVE || verdict == Some(true) {
                verdicts.write().unwrap_or_else(PoisonError::into_inner).insert(name, true);
                return true;
            }
            if verdict.is_none() && seen.insert(next.clone()) {
                pending.extend(self.names_in_alias(&next).unwrap_or_default());
            }
        }
        let plain = seen.into_iter().map(|name| (name, false));
        verdicts.write().unwrap_or_else(PoisonError::into_inner).extend(plain);
        false
    }

    /// Lists the names of the types in an alias. Returns `None` if there is no such alias.
    fn names_in_alias(&self, name: &str) -> Option<Vec<String>> {
        let of_environment = self.aliases_of_environment().get(name);
        if of_environment.is_some() || !name.contains("::") {
            return of_environment.cloned();
        }
        let files = self.tree().files();
        let module = self.layout().module(module_of(name))?;
        if let Some(place) = module.file_of(files, "types", name) {
            let file = CodeFile::read(self, &place);
            if file.unparsed.is_some() {
                // A broken alias may be any type, so it counts as sensitive.
                return Some(vec![SENSITIVE.to_owned()]);
            }
            return self.aliases_in(&[place]).remove(name);
        }
        // A manifest of this name means that it is a defined type, as in `Web::Site['a']`, and not an alias.
        if module.file_of(files, "manifests", name).is_some() {
            return None;
        }
        // The alias may be defined in any of the module's manifests.
        let tables = &self.sensitive_types().of_modules;
        let known =
            tables.read().unwrap_or_else(PoisonError::into_inner).get(module.name()).cloned();
        let table =
            known.unwrap_or_else(|| Arc::new(self.aliases_in(&module.listing(files).places)));
        let names = table.get(name).cloned();
        let mut tables = tables.write().unwrap_or_else(PoisonError::into_inner);
        tables.insert(module.name().to_owned(), table);
        names
    }

    fn aliases_of_environment(&self) -> &AliasTable {
        let read = || self.aliases_in(&self.layout().environment.places);
        self.sensitive_types().of_environment.get_or_init(read)
    }

    fn aliases_in(&self, places: &[Place]) -> AliasTable {
        let mut table = AliasTable::new();
        for place in places.iter().filter(|place| place.language == Some(Language::Manifest)) {
            let file = CodeFile::read_if(self, place, |text| {
                place.directory == "types" || defined_types(text).next().is_some()
            });
            for alias in &file.found.aliases {
                let names = table.entry(alias.name.trim_start_matches("::").to_lowercase());
                names.or_default().extend(alias.names.iter().map(|name| name.to_lowercase()));
            }
            for alias in file.unparsed.iter().flat_map(|clues| &clues.aliases) {
                table.insert(alias.to_lowercase(), vec![SENSITIVE.to_owned()]);
            }
        }
        table
    }
}
