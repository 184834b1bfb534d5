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
//! The search goes backwards along [leads](Lead). A lead is a variable, or a *port*: the arguments that callers pass
//! to a class, a function or a template.
//!
//! The same search finds the keys that code only *uses* as secrets. It then also starts at attributes such as a user's
//! `password` and at files with `show_diff => false`, and follows the inputs of templates.
//!
//! Values are not followed through Ruby, or through a file with a syntax error. If one names the type,
//! each key that it may read is a secret.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use aho_corasick::AhoCorasick;
use hashbrown::HashSet;
use strata_hiera::{Dialect, LookupKey, Segment};
use strata_puppet::loading::{module_of, namespaces};
use strata_puppet::{Inputs, Language, Lead, Pattern, Tie, Tracer};
use strata_value::Key;

use super::clues::Unparsed;
use super::layout::{Module, Place};
use super::{CodeFile, LazyCode, Precision, Wildcard};
use strata_site::model::parallel;
use strata_site::secrets::places::{CONTENTS, PASSWORDS};

/// The results of the searches, each made on first use.
#[derive(Default)]
pub(super) struct SensitiveKeys {
    /// The modules that can make any key a secret, or `None` for all.
    modules: Option<BTreeSet<String>>,
    /// What those modules and the environment declare. With a list of modules, it leaves out each one that has been
    /// searched alone before: see [`Module::declarations`].
    declared: OnceLock<Declarations>,
    /// The keys that any code uses as secrets.
    used: OnceLock<Declarations>,
    /// After an edit, the only files that may name a sensitive type.
    candidates: Option<Vec<Place>>,
}

/// The keys that some files make secret.
#[derive(Default)]
pub(super) struct Declarations {
    keys: HashSet<String>,
    /// For each root key that is not secret as a whole, how it or its members go into a secret.
    members: BTreeMap<String, Vec<SecretMember>>,
    /// See [`Inputs::carriers`].
    carriers: HashSet<Key>,
    /// The keys that calls spell out only in part.
    computed: BTreeSet<Wildcard>,
    /// The clues in the files that were not parsed, by path.
    broken: BTreeMap<String, Unparsed>,
    /// The classes whose files cannot be read at all.
    unreadable: HashSet<String>,
    /// The files that name a sensitive type, or cannot be read.
    naming: Vec<Place>,
}

/// A key, or a member of it, that goes into a secret.
pub(crate) struct SecretMember {
    /// A segment `*` stands for each element.
    pub key: LookupKey,
    pub tie: Tie,
}

impl SensitiveKeys {
    pub(super) fn among(modules: BTreeSet<String>) -> Self {
        Self { modules: Some(modules), ..Self::default() }
    }

    /// Prepares a search of only the edited files, and those that named a sensitive type before. The edit must leave the
    /// type aliases alone.
    pub(super) fn after_edit<'p>(&self, edited: impl Iterator<Item = &'p Place>) -> Self {
        let naming = self.declared.get().map(|declared| &declared.naming);
        let (Some(known), None) = (naming.or(self.candidates.as_ref()), &self.modules) else {
            return Self::default();
        };
        let new = edited.filter(|new| known.iter().all(|old| old.path != new.path));
        let mut candidates = known.clone();
        candidates.extend(new.cloned());
        Self { candidates: Some(candidates), ..Self::default() }
    }

    fn includes(&self, module: &Module) -> bool {
        self.modules.as_ref().is_none_or(|names| names.contains(module.name()))
    }
}

impl LazyCode {
    /// Whether code treats a root key as `Sensitive`, or may do so in a file that was not parsed.
    pub(crate) fn is_sensitive(&self, key: &str) -> bool {
        self.any_declaration(key, |declaration| declaration.has(key))
    }

    /// Whether code makes only a member of a root key secret, as `Sensitive($login['pin'])` does.
    pub(crate) fn has_sensitive_member(&self, key: &str) -> bool {
        self.any_declaration(key, |declaration| declaration.members.contains_key(key))
    }

    /// Whether a variable such as `db::login` goes into `Sensitive`, whole or in part.
    pub(crate) fn is_wrapped(&self, variable: &str) -> bool {
        self.any_declaration(variable, |declaration| {
            declaration.carriers.contains(&Key::new(variable))
        })
    }

    /// Lists the members that the code wraps alone, as far as it has been searched.
    pub(crate) fn sensitive_members(&self) -> Vec<&SecretMember> {
        let mut all: Vec<_> = self.declarations().members.values().flatten().collect();
        if self.sensitive_keys.modules.is_some() {
            for module in &self.layout().roots {
                let Some(declared) = module.declarations.get() else { continue };
                let counts = |member: &&SecretMember| {
                    self.sensitive_keys.includes(module)
                        || member.key.module() == Some(module.name())
                };
                all.extend(declared.members.values().flatten().filter(counts));
            }
        }
        all
    }

    /// Lists the parts of a root key that any code uses as a secret, whether or not a host runs it.
    pub(crate) fn used_as_secret(&self, key: &str) -> Vec<(&[Segment], Tie)> {
        let used = self.sensitive_keys.used.get_or_init(|| {
            let places = self.places_in(|_| true);
            Declarations::search(self, &places, &places, Tie::Part)
        });
        if used.keys.contains(key) {
            return vec![(&[], Tie::Whole)];
        }
        let members = used.members.get(key).into_iter().flatten();
        members.map(|member| (member.key.segments(), member.tie)).collect()
    }

    /// Lists the files of the environment and of the wanted modules.
    fn places_in(&self, is_wanted: impl Fn(&Module) -> bool) -> Vec<&Place> {
        let listings = self.layout().listings(self.tree().files(), is_wanted);
        listings.iter().flat_map(|listing| &listing.places).collect()
    }

    /// Whether any code that can make a key secret `says` so.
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
                let candidates = Vec::from_iter(candidates);
                return Declarations::search(
                    self,
                    &candidates,
                    &self.places_in(|_| true),
                    Tie::InString,
                );
            }
            let places = self.places_in(|module| {
                keys.modules.is_none()
                    || keys.includes(module) && module.declarations.get().is_none()
            });
            Declarations::find(self, &places)
        })
    }

    /// Lists the words in the templates whose paths end with a name. Returns `None` if there is no such file.
    fn words_of_template(&self, name: &str, places: &[&Place]) -> Option<Vec<String>> {
        let (module, inside) = name.split_once('/')?;
        let path = format!("{module}/templates/{inside}");
        let mut words = None;
        for place in places.iter().filter(|place| place.path.ends_with(&path)) {
            let file = self.file(&place.path, u64::MAX).ok()??;
            let pieces = file.text().split(|c: char| !c.is_alphanumeric() && c != '_' && c != ':');
            let names = pieces.map(|piece| piece.trim_matches(':').to_owned());
            words.get_or_insert_with(Vec::new).extend(names);
        }
        words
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
        Self::search(code, places, places, Tie::InString)
    }

    /// Follows the secrets in the files of `starts` back to their keys, also through the files of `callers`.
    ///
    /// With [`Tie::Part`] as the `loosest` tie to follow, it is the search for used secrets.
    fn search(code: &LazyCode, starts: &[&Place], callers: &[&Place], loosest: Tie) -> Self {
        let variables_of_template = &|name: &str| code.words_of_template(name, callers);
        let tracer = Tracer { loosest, variables_of_template };
        let uses = if loosest == Tie::Part { places_for_secrets() } else { Vec::new() };
        let files = parallel::map_cheap(starts, |place| {
            CodeFile::read_if(code, place, |text| match place.language {
                // In Ruby, look only for the word: its classes look like aliases, and it names the type `PSensitiveType::Sensitive`.
                Some(Language::Erb | Language::Ruby) => text.contains("Sensitive"),
                _ if code.names_sensitive_type(text) => true,
                _ => !uses.is_empty() && (text.contains("show_diff") || text.contains("password")),
            })
        });
        let mut found = Self::default();
        let mut leads = Vec::new();
        for file in &files {
            if file.size > 0 || file.unparsed.is_some() {
                found.naming.push(file.place.clone());
            }
            if matches!(file.place.language, Some(Language::Erb | Language::Ruby)) {
                for lookup in &file.found.lookups {
                    found.add_key(&lookup.key, Tie::Whole);
                }
            }
            let inputs = file.found.sensitive_inputs(|name| code.is_sensitive_type(name), tracer);
            leads.extend(found.add(&file.place, inputs));
            if file.size > 0 {
                for lead in &uses {
                    leads.extend(found.add(&file.place, file.found.inputs_of(lead, tracer)));
                }
            }
        }
        for file in files {
            leads.extend(found.add_broken(file));
        }

        let mut followed = HashSet::new();
        while !leads.is_empty() {
            leads.retain(|lead| followed.insert(lead.clone()));
            let (ports, variables): (Vec<_>, Vec<_>) =
                leads.into_iter().partition(|lead| lead.owner_of_port().is_some());
            leads = found.follow_ports(code, &ports, callers, tracer);
            for variable in &variables {
                leads.extend(found.follow_variable(code, variable, tracer));
            }
        }
        found
    }

    /// Searches the manifests that may put something into some ports. Returns what to follow next.
    fn follow_ports(
        &mut self,
        code: &LazyCode,
        ports: &[Lead],
        callers: &[&Place],
        tracer: Tracer<'_>,
    ) -> Vec<Lead> {
        let mut leads = Vec::new();
        if ports.is_empty() {
            return leads;
        }
        let owners = AhoCorasick::new(ports.iter().filter_map(Lead::owner_of_port)).ok();
        let files = parallel::map_cheap(callers, |place| {
            let is_puppet = matches!(place.language, Some(Language::Manifest | Language::Epp));
            let names_one = |text: &str| owners.as_ref().is_none_or(|owners| owners.is_match(text));
            is_puppet.then(|| CodeFile::read_if(code, place, names_one))
        });
        for file in files.iter().flatten().filter(|file| file.size > 0) {
            for port in ports {
                leads.extend(self.add(&file.place, file.found.inputs_of(port, tracer)));
            }
        }
        leads
    }

    /// Like [`Self::follow_ports`], for a variable.
    fn follow_variable(&mut self, code: &LazyCode, lead: &Lead, tracer: Tracer<'_>) -> Vec<Lead> {
        let mut leads = Vec::new();
        let name = lead.name().rsplit("::").next().unwrap_or_default();
        for place in code.places_of_variable(lead.name()) {
            if self.broken.contains_key(&place.path) {
                continue;
            }
            let file = CodeFile::read(code, &place);
            if file.unparsed.as_ref().is_none_or(|clues| clues.words.contains(name)) {
                leads.extend(self.add(&place, file.found.inputs_of(lead, tracer)));
                leads.extend(self.add_broken(file));
            }
        }
        leads
    }

    /// Records the keys that go into a secret in one file. Returns what to follow next.
    fn add(&mut self, place: &Place, inputs: Inputs) -> Vec<Lead> {
        self.carriers.extend(&inputs.carriers);
        for (key, tie) in &inputs.keys {
            self.add_key(key, *tie);
        }
        let mut leads = inputs.leads;
        if place.language == Some(Language::Epp) {
            let of_callers = leads.clone().into_iter().map(|lead| lead.in_template(&place.path));
            leads.extend(of_callers);
            leads.retain(|lead| lead.owner_of_port() != Some(""));
        }
        leads
    }

    /// Keeps the clues of a file that was not parsed. Returns the variables that it may read.
    fn add_broken(&mut self, file: CodeFile) -> Vec<Lead> {
        let Some(clues) = file.unparsed else { return Vec::new() };
        if clues.is_unreadable && file.place.directory == "manifests" {
            self.unreadable.extend(file.place.name);
        }
        let leads = clues.variables.iter().map(Lead::new).collect();
        self.broken.insert(file.place.path, clues);
        leads
    }

    /// Records that the key of a lookup, or a member such as `db::login.pin`, goes into a secret.
    fn add_key(&mut self, pattern: &Pattern, tie: Tie) {
        if let Some(Ok(key)) =
            pattern.as_literal().map(|literal| LookupKey::parse(literal, Dialect::Hiera))
        {
            // A merge moves the elements of a list, so a path with an index names no fixed member. It falls back to the root key.
            let is_named = key.segments().iter().all(|segment| matches!(segment, Segment::Name(_)));
            if is_named && (tie != Tie::Whole || !key.segments().is_empty()) {
                let members = self.members.entry(key.root().to_string()).or_default();
                return members.push(SecretMember { key, tie });
            }
        }
        let key = Wildcard::new(pattern).root();
        match key.precision() {
            _ if tie == Tie::Part => {}
            Precision::Exact => self.keys.extend([key.prefix().to_owned()]),
            Precision::Partial => self.computed.extend([key]),
            // Ignore a call that could read any key, because it would make every value of the site a secret.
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
        let may_define = |file: &Unparsed| file.words.contains(&class) && file.words.contains(name);
        self.keys.contains(&format!("{class}::{name}"))
            || self.unreadable.contains(&class)
            || self.broken.values().any(may_define)
    }
}

/// Lists the attributes that make a value a used secret.
fn places_for_secrets() -> Vec<Lead> {
    let passwords = PASSWORDS.iter().map(|(ty, name)| format!("{}#.{name}", ty.to_lowercase()));
    let contents = CONTENTS.iter().map(|name| format!("show_diff#.{name}"));
    passwords.chain(contents).map(Lead::new).collect()
}
