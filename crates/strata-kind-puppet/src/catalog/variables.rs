//! The variables that a host gets from the main manifest, and where any variable comes from.
//!
//! A level such as `roles/%{role}.yaml` may need a variable that `site.pp` computes. Hiera asks for it through
//! [`MainManifest`], and this module evaluates the manifest to answer.

use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::{Arc, OnceLock};

use hashbrown::HashSet;
use strata_diagnostics::Diagnostic;
use strata_hiera::{Assignment, DECRYPTED, MainManifest, MapScope, Scope as _, Tree};
use strata_puppet::{GlobalVariable, opaque};
use strata_site::fleet::variable::{Source, Variable};
use strata_site::model::HostId;
use strata_site::secrets::suggests_secret;
use strata_value::{Key, Origin};

use super::Target;
use super::data::{Data, HostData};
use crate::code::LazyCode;
use crate::hierarchy::root_variable;
use crate::{Fleet, Site};

/// A main manifest that is not read until a host lacks a variable.
struct LazyManifest {
    tree: Tree,
    code: LazyCode,
    data: OnceLock<Data>,
}

/// Evaluates the main manifest of a tree on demand. Pass it to [`Tree::with_main_manifest`].
pub fn main_manifest(tree: Tree) -> Arc<dyn MainManifest> {
    Arc::new(LazyManifest { code: LazyCode::of(&tree), tree, data: OnceLock::new() })
}

// A panic leaves the caches inside either empty or whole.
impl UnwindSafe for LazyManifest {}
impl RefUnwindSafe for LazyManifest {}

impl MainManifest for LazyManifest {
    fn may_set(&self, name: Key) -> bool {
        self.code.environment().may_set(name)
    }

    fn assignment(&self, host: &MapScope, name: Key, is_top: bool) -> Option<Assignment> {
        let mut all = self.assignments(host, name, is_top).into_iter();
        all.find(|(own, _)| *own == name).map(|(_, assignment)| assignment)
    }

    fn assignments(&self, host: &MapScope, name: Key, is_top: bool) -> Vec<(Key, Assignment)> {
        let data = self.data.get_or_init(|| Data::new(&self.tree));
        let mut target = Target::new(host.clone(), HostData::new(data, None));
        match self.code.environment().variables(&mut target, name, is_top) {
            Ok(variables) => {
                let keys = &target.data.found_keys;
                let all = variables.into_iter();
                all.map(|variable| (variable.name, assignment(variable, keys))).collect()
            }
            Err(errors) => errors.iter().take(1).map(|error| (name, failure(error))).collect(),
        }
    }
}

/// Converts a variable for Hiera. `keys` are those that the manifest has looked up for it.
fn assignment(variable: GlobalVariable, keys: &[Key]) -> Assignment {
    let GlobalVariable { name, value, span, .. } = variable;
    // The search for declared secrets needs these variables first, so guess from the names of the variable and its keys.
    let is_secret = keys.iter().chain([&name]).filter_map(|key| key.as_str()).any(suggests_secret);
    let value = match opaque::reason(&value) {
        Some(reason) => Err(reason),
        // A variable can end up in the path of a level, which is shown. So a secret one counts as unknown.
        None if value.contains_marks() => Err("it is a secret".to_owned()),
        None if is_secret => Ok(value.map_leaves(|leaf| Some(leaf.clone().marked(DECRYPTED)))),
        None => Ok(value),
    };
    let mut assignment = Assignment::new(value, Origin::at(span.start));
    assignment.keys = keys.to_vec();
    assignment
}

fn failure(error: &Diagnostic) -> Assignment {
    let place = error.primary.as_ref().map_or(Origin::NONE, |label| Origin::at(label.span.start));
    Assignment::new(Err(format!("it fails: {}", error.message)), place)
}

impl Fleet {
    /// Lists the [variables](Self::variables) that choose files, as one host has them.
    pub fn variables_of(&self, host: HostId) -> Vec<Variable> {
        let scope = self.scope_of(host);
        let facts = &self.facts[host as usize];
        let mut all = Vec::new();
        for name in self.variables() {
            let root = Key::new(root_variable(name));
            let is_environment = root.as_str() == Some("environment");
            let source = if facts.variables().get(root).is_some() {
                Source::Given
            } else if facts.parameters().get(root).is_some() && !is_environment {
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
        self.sites().any(Site::has_variables_from_data)
    }
}

impl Site {
    /// Whether the main manifest looks up a key for a variable that chooses levels. It does so without those levels.
    pub(crate) fn chooses_levels(&self, key: Key) -> bool {
        let find = || {
            let mut keys = HashSet::new();
            if self.has_variables_from_data() {
                for used in self.hierarchy.level_variables() {
                    let of_code = self.hosts.iter().filter_map(|host| host.assignment(&used.name));
                    keys.extend(of_code.flat_map(|assignment| assignment.keys));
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
        let may_set = |name: &str| environment.may_set(Key::new(root_variable(name)));
        environment.may_set_from_data()
            && self.hierarchy.all_variables().any(|used| may_set(&used.name))
    }
}
