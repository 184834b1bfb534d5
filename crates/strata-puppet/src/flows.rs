//! Which values of a file flow into which types.
//!
//! One file cannot tell whether `Db::Login` is an alias of `Sensitive`. So its [`Signatures`] keep a
//! graph, and the caller judges the names of the types:
//!
//! ```text
//! class db ($user = lookup('admin')) {      Db::Login ◄─ $db::copy ◄─ $db::user ◄─ lookup('admin')
//!   $copy = $user
//!   notice(Db::Login($copy))
//! }
//! ```
//!
//! If it is one, then the keys `db::user` and `admin` are secret.

use std::ops::Range;

use hashbrown::{HashMap, HashSet};
use strata_value::Key;

use crate::ast::split_class;
use crate::{Part, Pattern, Signatures};

/// Where some values come from.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Inputs {
    /// The keys of lookups, and those of class parameters.
    pub keys: Vec<Pattern>,
    /// The variables that another file may set: `db::login` of a class, or `login` of the main manifest.
    pub variables: Vec<String>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Flows {
    pub vertices: Vec<Vertex>,
    /// The variables that have a [name](Vertex::name).
    pub by_name: HashMap<Key, VertexId>,
    /// A name in a type, and a value that must have that type or is converted to it.
    pub typed: Vec<(Key, VertexId)>,
}

pub(crate) type VertexId = usize;

/// A variable, or the result of a call.
#[derive(Clone, Debug, Default)]
pub(crate) struct Vertex {
    pub inputs: Vec<VertexId>,
    /// Its entries in [`Signatures::lookups`].
    pub lookups: Range<usize>,
    /// As in [`Inputs::variables`], if other files can read the variable.
    pub name: Option<Key>,
    pub binding: Binding,
}

/// How the file sets a variable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Binding {
    #[default]
    None,
    Parameter,
    Assignment,
}

impl Signatures {
    /// Finds what flows into `Sensitive`: by a conversion, or as the type of a parameter or a lookup.
    ///
    /// `is_sensitive` says whether a name, as written, is that type or an alias that contains it.
    pub fn sensitive_inputs(&self, is_sensitive: impl Fn(&str) -> bool) -> Inputs {
        let mut starts = Vec::new();
        for (name, vertex) in &self.flows.typed {
            if name.as_str().is_some_and(&is_sensitive) {
                starts.push(*vertex);
            }
        }
        self.inputs_from(starts)
    }

    /// Finds what this file puts into one of the [`Inputs::variables`].
    pub fn inputs_of(&self, variable: &str) -> Inputs {
        let vertex = self.flows.by_name.get(&Key::new(variable)).copied();
        if let Some(vertex) = vertex
            && self.flows.vertices[vertex].binding != Binding::None
        {
            return self.inputs_from(vec![vertex]);
        }
        // A class has the variables of its parent.
        let mut inputs = Inputs::default();
        if let Some((class, name)) = split_class(variable)
            && let Some(class) = self.classes.iter().find(|it| it.name.eq_ignore_ascii_case(class))
            && let Some(parent) = &class.inherits
        {
            inputs.add_variable(&format!("{}::{name}", parent.to_lowercase()), Binding::None);
        }
        inputs
    }

    fn inputs_from(&self, mut pending: Vec<VertexId>) -> Inputs {
        let mut inputs = Inputs::default();
        let mut seen = HashSet::new();
        while let Some(id) = pending.pop() {
            if !seen.insert(id) {
                continue;
            }
            let vertex = &self.flows.vertices[id];
            pending.extend(&vertex.inputs);
            for lookup in self.lookups.get(vertex.lookups.clone()).unwrap_or_default() {
                inputs.keys.push(lookup.key.clone());
            }
            if let Some(name) = vertex.name.and_then(Key::as_str) {
                inputs.add_variable(name, vertex.binding);
            }
        }
        inputs
    }
}

impl Inputs {
    fn add_variable(&mut self, name: &str, binding: Binding) {
        let is_of_class = name.contains("::");
        // The variable of a class in another file may be a parameter.
        if is_of_class && binding != Binding::Assignment {
            self.keys.push(Part::Literal(name.to_owned()).into());
        }
        if !is_of_class || binding == Binding::None {
            self.variables.push(name.to_owned());
        }
    }
}
