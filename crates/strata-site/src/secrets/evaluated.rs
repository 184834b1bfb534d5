//! Asks a few catalogs whether their code makes a value secret, for outputs that otherwise evaluate none.
//!
//! ```puppet
//! class agent (String $licence) { keys::file { 'agent': text => $licence } }
//! define keys::file (String $text) { file { $title: content => $text, show_diff => false } }
//! ```
//!
//! An evaluation is slow for a hover, so the text of the code decides first. The *readers* of `agent::licence` are
//! the files that get it: here only that of `agent`. From there, the search follows each name that takes arguments, and
//! finds `show_diff` in `keys::file`. So a host is evaluated, with the class `agent` even if it lacks that.

use std::ptr;

use hashbrown::{HashMap, HashSet};
use strata_value::{Key, Marks, Value};

use super::is_distinctive;
use super::marks::has_leaf;
use super::unevaluated::conceals;
use crate::code::{Code, CodeFile};
use crate::data_file::words;
use crate::layered::LayeredFleet;
use crate::select::spread;
use crate::{AnyFleet, Fleet, HostId, Row, State, parallel};

impl dyn AnyFleet + '_ {
    /// Hides each value of a root key if the code makes a string in it secret, or may do so.
    #[doc(hidden)]
    pub fn hide_made_secrets(&self, key: &str, rows: &mut [Row]) {
        let verdicts = parallel::map_deep(rows, |row| {
            let State::Value(value) = &row.state else { return false };
            if !has_leaf(value, &|leaf| leaf.as_str().is_some()) {
                return false;
            }
            match (self.hiera(), self.layered()) {
                (Some(fleet), _) => fleet.makes_secret(&row.hosts, key, value),
                (_, Some(fleet)) => spread(&row.hosts).any(|host| fleet.makes_secret(*host, value)),
                _ => false,
            }
        });
        for (row, is_secret) in rows.iter_mut().zip(verdicts) {
            if is_secret {
                row.hide();
            }
        }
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
}

impl Fleet {
    fn makes_secret(&self, hosts: &[HostId], key: &str, value: &Value) -> bool {
        let code = &self.place(hosts[0]).0.site.code;
        let mut readers = readers_of(code, key);
        let takers = Takers::of(code);
        readers.retain(|reader| takers.may_conceal(reader));
        if readers.is_empty() {
            return false;
        }
        // The others can read its variable only once it has been evaluated.
        let mut classes = Vec::from_iter(owner_of(code, key));
        for reader in readers {
            classes.extend(reader.place.name.as_deref().filter(|name| code.class(name).is_some()));
        }
        // The first host that reads the key speaks for all.
        for host in spread(hosts) {
            if let Ok(catalog) = self.catalog_with_classes(*host, &classes)
                && catalog.found_keys().contains(&Key::new(key))
            {
                return has_leaf(value, &|leaf| catalog.secret_inputs.has_leaf(leaf));
            }
        }
        has_leaf(value, &|leaf| leaf.as_str().is_some_and(is_distinctive))
    }
}

impl LayeredFleet {
    fn makes_secret(&self, host: HostId, value: &Value) -> bool {
        self.stacks().is_none()
            && self
                .compile(host)
                .is_ok_and(|it| has_leaf(value, &|leaf| it.secret_inputs().has_leaf(leaf)))
    }
}

/// Returns the class that has a key as a parameter.
fn owner_of<'k>(code: &Code, key: &'k str) -> Option<&'k str> {
    code.parameter(key).and(key.rsplit_once("::")).map(|(class, _)| class)
}

/// Lists the files that get a key: as a parameter, as the variable of another class, from a lookup, or in a template.
fn readers_of<'c>(code: &'c Code, key: &str) -> Vec<&'c CodeFile> {
    let class = owner_of(code, key);
    let is_class = |name: &str| class.is_some_and(|it| it == name.trim_start_matches("::"));
    let calls: Vec<_> = code.lookups(key).into_iter().filter(|(_, is_exact)| *is_exact).collect();
    let mut readers = Vec::new();
    for file in &code.files {
        let found = &file.found;
        let is_reader = found.variables.iter().any(|name| name == key)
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
