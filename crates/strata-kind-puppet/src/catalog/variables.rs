//! The variables that a host gets from the main manifest, and where any variable comes from.

use std::panic::AssertUnwindSafe;
use std::sync::{Arc, OnceLock};

use hashbrown::HashSet;
use strata_diagnostics::Diagnostic;
use strata_hiera::index::Level;
use strata_hiera::{Assignment, DECRYPTED, MainManifest, MapScope, Scope as _, Tree};
use strata_puppet::{Environment, GlobalVariable, opaque};
use strata_site::fleet::variable::{Source, Variable};
use strata_site::model::HostId;
use strata_site::model::marks::replace_leaves;
use strata_site::secrets::suggests_secret;
use strata_value::{Key, Origin};

use super::Target;
use super::data::{Data, HostData};
use crate::code::LazyCode;
use crate::{Fleet, Site};

/// Reads nothing until a host lacks a variable.
struct LazyManifest {
    tree: Tree,
    code: LazyCode,
    data: OnceLock<Data>,
}

/// Evaluates the main manifest of a tree on demand. Pass it to [`Tree::with_main_manifest`].
pub fn main_manifest(tree: Tree) -> Arc<dyn MainManifest> {
    let manifest = LazyManifest { code: LazyCode::of(&tree), tree, data: OnceLock::new() };
    Arc::new(Shared(AssertUnwindSafe(manifest)))
}

/// A panic leaves the caches inside either empty or whole.
struct Shared(AssertUnwindSafe<LazyManifest>);

impl Shared {
    fn environment(&self) -> &Environment {
        self.0.code.environment()
    }
}

impl MainManifest for Shared {
    fn may_set(&self, name: Key) -> bool {
        self.environment().may_set(name)
    }

    fn assignment(&self, host: &MapScope, name: Key, is_top: bool) -> Option<Assignment> {
        let mut all = self.assignments(host, name, is_top).into_iter();
        all.find(|(own, _)| *own == name).map(|(_, assignment)| assignment)
    }

    fn assignments(&self, host: &MapScope, name: Key, is_top: bool) -> Vec<(Key, Assignment)> {
        let data = self.0.data.get_or_init(|| Data::new(&self.0.tree));
        let mut target = Target::new(host.clone(), HostData::new(data, None));
        match self.environment().variables(&mut target, name, is_top) {
            Ok(variables) => {
                let keys = &target.data.found_keys;
                variables
                    .into_iter()
                    .map(|variable| (variable.name, assignment(variable, keys)))
                    .collect()
            }
            Err(errors) => errors.iter().take(1).map(|error| (name, failure(error))).collect(),
        }
    }
}

/// `keys` are those that the variable's code has found.
fn assignment(
    GlobalVariable { name, value, span, .. }: GlobalVariable,
    keys: &[Key],
) -> Assignment {
    // The judge of secrets needs these variables itself, so a guess must do.
    let is_secret = keys.iter().chain([&name]).filter_map(|key| key.as_str()).any(suggests_secret);
    let value = match opaque::reason(&value) {
        Some(reason) => Err(reason),
        // The paths of levels are shown.
        None if value.contains_marks() => Err("it is a secret".to_owned()),
        None if is_secret => {
            Ok(replace_leaves(&value, |leaf| Some(leaf.clone().marked(DECRYPTED))))
        }
        None => Ok(value),
    };
    let mut assignment = Assignment::new(value, Origin::at(span.start));
    assignment.keys = keys.to_vec();
    assignment
}

pub(crate) fn failure(error: &Diagnostic) -> Assignment {
    let place = error.primary.as_ref().map_or(Origin::NONE, |label| Origin::at(label.span.start));
    Assignment::new(Err(format!("it fails: {}", error.message)), place)
}

impl Fleet {
    /// Lists the [variables](Self::variables) that choose files, as one host has them.
    pub fn variables_of(&self, host: HostId) -> Vec<Variable> {
        let (part, local) = self.place(host);
        let scope = &part.site.hosts[local];
        let facts = &self.facts[host as usize];
        let mut all = Vec::new();
        for name in self.variables() {
            let root =
                Key::new(name.trim_start_matches("::").split('.').next().unwrap_or_default());
            let source = if facts.variables().get(root).is_some() {
                Source::Given
            } else if facts.parameters().get(root).is_some() && root.as_str() != Some("environment")
            {
                Source::Classifier
            } else if let Some(assignment) = scope.assignment(name) {
                Source::Code(self.locate(host, assignment.origin))
            } else {
                Source::Host
            };
            all.push(Variable { name: name.to_owned(), value: scope.lookup(name), source });
        }
        all
    }

    /// See [`Site::has_variables_from_data`].
    pub fn has_variables_from_data(&self) -> bool {
        self.parts.iter().any(|part| part.site.has_variables_from_data())
    }
}

impl Site {
    /// Whether the main manifest looks up a key for a variable that chooses levels. It does so without those levels.
    pub(crate) fn chooses_levels(&self, key: Key) -> bool {
        let find = || {
            let mut keys = HashSet::new();
            if self.has_variables_from_data() {
                for used in self.hierarchy.levels.iter().flat_map(|level| &level.tokens().variables)
                {
                    let assignments =
                        self.hosts.iter().filter_map(|host| host.assignment(&used.name));
                    keys.extend(assignments.flat_map(|assignment| assignment.keys));
                }
            }
            keys
        };
        self.keys_of_variables.get_or_init(find).contains(&key)
    }

    /// Whether a token may read a variable that the main manifest looks up.
    ///
    /// An edit of the data can then change the files of a host, which [`Self::with_files_read_again`] ignores.
    pub fn has_variables_from_data(&self) -> bool {
        let environment = self.code.environment();
        if !environment.may_set_from_data() {
            return false;
        }
        let of_levels = self.hierarchy.levels.iter().map(Level::tokens);
        let of_files = self.hierarchy.files.iter().flat_map(|file| file.tokens.iter());
        of_levels.chain(of_files).flat_map(|tokens| &tokens.variables).any(|used| {
            let root = used.name.trim_start_matches("::").split('.').next().unwrap_or_default();
            environment.may_set(Key::new(root))
        })
    }
}
