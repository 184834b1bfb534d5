//! Asks a few catalogs whether their code makes a value secret, for outputs that otherwise evaluate none.
//!
//! ```puppet
//! class agent (String $licence) { keys::file { 'agent': text => $licence } }
//! define keys::file (String $text) { file { $title: content => $text, show_diff => false } }
//! ```
//!
//! For each value of `agent::licence`, hosts are evaluated until one reads the key. Its catalog tells the secrets.
//!
//! No host may have the class yet, so the text of the code is searched too. The *readers* of the key are the files that
//! get it: here only that of `agent`. From there, the search follows each name that takes arguments, and finds
//! `show_diff` in `keys::file`. That makes `agent` a *suspect*, which a host is then evaluated with.

use std::ptr;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use hashbrown::{HashMap, HashSet};
use strata_puppet::catalog::Class;
use strata_value::{Key, Marks, Value};

use super::marks::has_leaf;
use super::unevaluated::conceals;
use super::{Concealed, SecretInputs, is_distinctive};
use crate::catalog::HostCatalog;
use crate::code::{Code, CodeFile, LazyCode};
use crate::data_file::words;
use crate::layered::LayeredFleet;
use crate::select::spread;
use crate::{AnyFleet, Fleet, HostId, Row, State, parallel};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Secrecy {
    Plain,
    /// The code that would tell cannot be evaluated.
    Unknown,
    Secret,
}

/// What the catalog of a host does with its data.
struct DataUse {
    keys: Vec<Key>,
    classes: Vec<Class>,
    secret_inputs: SecretInputs,
}

/// Those of the hosts so far.
#[derive(Default)]
pub(crate) struct DataUses(Mutex<HashMap<HostId, Slot>>);

type Slot = Arc<OnceLock<Option<Arc<DataUse>>>>;

impl dyn AnyFleet + '_ {
    /// Hides the values of a root key if the code makes a string in any of them secret.
    ///
    /// If that is unknown, it hides each that may have a password. Returns whether it has hidden one on such a guess.
    #[doc(hidden)]
    pub fn hide_made_secrets(&self, key: &str, rows: &mut [Row]) -> bool {
        let secrecies = parallel::map_deep(rows, |row| {
            let Some(value) = row.value_with(|_| true) else { return Secrecy::Plain };
            match (self.hiera(), self.layered()) {
                (Some(fleet), _) => fleet.secrecy(&row.hosts, key, value),
                (_, Some(fleet)) => fleet.secrecy(&row.hosts, value),
                _ => Secrecy::Plain,
            }
        });
        let is_secret = secrecies.contains(&Secrecy::Secret);
        let mut has_guessed = false;
        for (row, secrecy) in rows.iter_mut().zip(secrecies) {
            if is_secret && row.value_with(|_| true).is_some() {
                row.hide();
            } else if secrecy == Secrecy::Unknown && row.value_with(is_distinctive).is_some() {
                row.hide();
                has_guessed = true;
            }
        }
        has_guessed
    }
}

impl Row {
    /// Replaces its value with a secret that has no content.
    #[doc(hidden)]
    pub fn hide(&mut self) {
        if let State::Value(value) = &mut self.state {
            *value = Value::NULL.marked(Marks::SENSITIVE);
        }
    }

    /// Returns its value if that has such a string.
    fn value_with(&self, fits: fn(&str) -> bool) -> Option<&Value> {
        self.state.value().filter(|it| has_leaf(it, &|leaf| leaf.as_str().is_some_and(fits)))
    }
}

impl Fleet {
    fn secrecy(&self, hosts: &[HostId], key: &str, value: &Value) -> Secrecy {
        let mut has_failed = false;
        let mut reading = None;
        for &host in spread(hosts) {
            match self.data_use(host) {
                Some(used) if used.makes_secret(key, value) => return Secrecy::Secret,
                Some(used) if used.reads(key) => {
                    reading = Some((host, used));
                    break;
                }
                Some(_) => {}
                None => has_failed = true,
            }
        }
        if has_failed && reading.is_none() {
            return Secrecy::Unknown;
        }

        let code = &self.place(hosts[0]).0.site.code;
        let suspects = suspects_of(code, key);
        // The others can read its variable only once it has been evaluated.
        let mut classes = Vec::from_iter(owner_of(code, key));
        for suspect in &suspects {
            classes.extend(suspect.place.name.as_deref().filter(|it| suspect.may_define_class(it)));
        }
        if let Some((_, used)) = &reading {
            classes.retain(|class| used.classes.iter().all(|it| it.name != *class));
        }
        if classes.is_empty() && (reading.is_some() || suspects.is_empty()) {
            return Secrecy::Plain;
        }
        let host = reading.map_or(hosts[0], |(host, _)| host);
        match self.catalog_for_secrets(host, &classes).map(DataUse::of) {
            Some(used) if used.makes_secret(key, value) => Secrecy::Secret,
            Some(used) if used.reads(key) => Secrecy::Plain,
            _ if suspects.is_empty() => Secrecy::Plain,
            _ => Secrecy::Unknown,
        }
    }

    /// Evaluates a host only once. Returns `None` if it fails.
    fn data_use(&self, host: HostId) -> Option<Arc<DataUse>> {
        let mut all = self.data_uses.0.lock().unwrap_or_else(PoisonError::into_inner);
        let slot = Arc::clone(all.entry(host).or_default());
        drop(all);
        slot.get_or_init(|| Some(Arc::new(DataUse::of(self.catalog_for_secrets(host, &[])?))))
            .clone()
    }
}

impl DataUse {
    fn of(host: HostCatalog) -> Self {
        let keys = host.found_keys().to_vec();
        Self { keys, classes: host.catalog.classes, secret_inputs: host.secret_inputs }
    }

    fn reads(&self, key: &str) -> bool {
        self.keys.contains(&Key::new(key))
    }

    /// A token may have put the value into another key.
    fn makes_secret(&self, key: &str, value: &Value) -> bool {
        let inputs = &self.secret_inputs;
        let is_inside =
            |text: &str| is_distinctive(text) && inputs.texts().any(|it| it.contains(text));
        inputs.has_key(key) || has_leaf(value, &|leaf| leaf.as_str().is_some_and(is_inside))
    }
}

impl CodeFile {
    fn may_define_class(&self, name: &str) -> bool {
        !self.errors.is_empty() || self.found.classes.iter().any(|it| it.name == name)
    }
}

impl LayeredFleet {
    fn secrecy(&self, hosts: &[HostId], value: &Value) -> Secrecy {
        let makes_secret = |host: HostId| {
            if self.stacks().is_some() {
                return Some(goes_into(value, &self.secrets_of_stack(host)?));
            }
            let compiled = self.compile(host).ok()?;
            Some(has_leaf(value, &|leaf| compiled.secret_inputs().has_leaf(leaf)))
        };
        let answers: Vec<_> = spread(hosts).filter_map(|host| makes_secret(*host)).collect();
        if answers.is_empty() {
            Secrecy::Unknown
        } else if answers.contains(&true) {
            Secrecy::Secret
        } else {
            Secrecy::Plain
        }
    }
}

/// Whether one of some secrets may be made of a leaf of the value.
pub(crate) fn goes_into(value: &Value, secrets: &Value) -> bool {
    let mut concealed = Concealed::default();
    concealed.add(secrets, |_| false);
    !concealed.sources([(Some(""), value)].into_iter(), |origin| origin, |_| false).is_empty()
}

/// Lists the readers of a key that may make it secret.
fn suspects_of<'c>(code: &'c LazyCode, key: &str) -> Vec<&'c CodeFile> {
    let mut readers = readers_of(code, key);
    if !readers.is_empty() {
        let takers = Takers::of(code);
        readers.retain(|reader| takers.may_conceal(reader));
    }
    readers
}

/// Returns the class that has a key as a parameter.
fn owner_of<'k>(code: &Code, key: &'k str) -> Option<&'k str> {
    code.parameter(key).and(key.rsplit_once("::")).map(|(class, _)| class)
}

/// Lists the files that get a key: as a parameter, as the variable of another class, from a lookup, or in a template.
fn readers_of<'c>(code: &'c LazyCode, key: &str) -> Vec<&'c CodeFile> {
    let class = owner_of(code, key);
    let is_class = |name: &str| class.is_some_and(|it| it == name.trim_start_matches("::"));
    let calls: Vec<_> = code.lookups(key).into_iter().filter(|(_, is_exact)| *is_exact).collect();
    let is_named_in = |file: &CodeFile| {
        let bytes = code.tree().files().read(&file.place.path, u64::MAX).ok().flatten();
        bytes.is_some_and(|it| memchr::memmem::find(&it, key.as_bytes()).is_some())
    };
    let mut readers = Vec::new();
    for file in &code.files {
        let found = &file.found;
        let is_reader = !file.errors.is_empty() && is_named_in(file)
            || found.variables.iter().any(|name| name == key)
            || found.lookups.iter().any(|own| calls.iter().any(|(call, _)| call.span == own.span))
            || found.classes.iter().any(|it| is_class(&it.name))
            || found.classes.iter().any(|it| it.inherits.as_deref().is_some_and(is_class));
        if !is_reader {
            continue;
        }
        readers.push(&**file);
        if let Some((_, template)) = file.place.path.rsplit_once("/templates/") {
            let callers = code.files.iter().filter(|it| text_of(it).contains(template));
            readers.extend(callers.map(|it| &**it));
        }
    }
    readers
}

/// The files of the definitions that may take arguments, by their names.
struct Takers<'c>(HashMap<&'c str, &'c CodeFile>);

impl<'c> Takers<'c> {
    fn of(code: &'c Code) -> Self {
        let mut by_name = HashMap::new();
        for file in &code.files {
            if let ("manifests" | "functions", Some(name)) =
                (file.place.directory, &file.place.name)
            {
                by_name.insert(name.as_str(), &**file);
            }
        }
        Self(by_name)
    }

    /// Whether a file may make a value secret, or may pass it on to one that does.
    fn may_conceal(&self, start: &'c CodeFile) -> bool {
        let mut seen: HashSet<_> = HashSet::from([ptr::from_ref(start)]);
        let mut open = vec![start];
        while let Some(file) = open.pop() {
            let text = text_of(file);
            // A file with an error has no text here, and may have anything.
            if !file.errors.is_empty() || conceals(text) || sets_password(text) {
                return true;
            }
            for word in words(text) {
                let Some(&taker) = self.0.get(word) else { continue };
                let takes_arguments =
                    taker.found.classes.is_empty() || passes_arguments(file, word);
                if takes_arguments && seen.insert(ptr::from_ref(taker)) {
                    open.push(taker);
                }
            }
        }
        false
    }
}

/// Unlike `class { 'web': port => 80 }`, an `include` passes nothing.
fn passes_arguments(file: &CodeFile, class: &str) -> bool {
    let mut declarations = file.found.declarations.iter();
    declarations
        .any(|it| it.class.as_literal() == Some(class) && (it.splat || !it.parameters.is_empty()))
}

/// Puppet never logs the password of a user.
fn sets_password(code: &str) -> bool {
    let mut rests = code.split("password").skip(1);
    rests.any(|rest| rest.trim_start_matches("_hash").trim_start().starts_with("=>"))
}

fn text_of(file: &CodeFile) -> &str {
    file.source.as_ref().map_or("", |source| source.text())
}
