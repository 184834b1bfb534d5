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

/// A deeper member stands for the one above it, and more members of one variable for all of it. That ends any cycle.
const MAX_MEMBER_DEPTH: usize = 4;
const MAX_MEMBERS: usize = 100;

/// Where some values come from.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Inputs {
    /// The keys of lookups, and those of class parameters. One such as `db::login.pin` stands for only that member.
    pub keys: Vec<Pattern>,
    /// The variables that another file may set: `db::login` of a class, or `login` of the main manifest.
    /// Such a name can have members too.
    pub variables: Vec<String>,
    /// The variables of this file that the values pass through, each after the name of its class or defined type.
    pub carriers: Vec<Key>,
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
    /// As in [`Inputs::carriers`].
    pub carrier: Option<Key>,
    pub shape: Shape,
}

/// How the value of a vertex relates to those of its inputs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum Shape {
    /// It has their members under the same names.
    #[default]
    Same,
    Member(Key),
    /// Any member of it may be all of an input.
    Other,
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
        self.inputs_from(&starts, "")
    }

    /// Finds what this file puts into one of the [`Inputs::variables`].
    pub fn inputs_of(&self, variable: &str) -> Inputs {
        let (variable, members) = variable.split_at(variable.find('.').unwrap_or(variable.len()));
        let vertex = self.flows.by_name.get(&Key::new(variable)).copied();
        if let Some(vertex) = vertex
            && self.flows.vertices[vertex].binding != Binding::None
        {
            return self.inputs_from(&[vertex], members);
        }
        // A class has the variables of its parent.
        let mut inputs = Inputs::default();
        if let Some((class, name)) = split_class(variable)
            && let Some(class) = self.classes.iter().find(|it| it.name.eq_ignore_ascii_case(class))
            && let Some(parent) = &class.inherits
        {
            inputs.add_variable(
                &format!("{}::{name}", parent.to_lowercase()),
                members,
                Binding::None,
            );
        }
        inputs
    }

    /// `members` is the wanted part of each start, such as `.db.pin`. It is empty for the whole value.
    fn inputs_from(&self, starts: &[VertexId], members: &str) -> Inputs {
        let mut inputs = Inputs::default();
        let mut seen = HashMap::<VertexId, HashSet<String>>::new();
        let mut pending: Vec<_> = starts.iter().map(|id| (*id, members.to_owned())).collect();
        while let Some((id, mut members)) = pending.pop() {
            let vertex = &self.flows.vertices[id];
            let known = seen.entry(id).or_default();
            match vertex.shape {
                _ if known.len() >= MAX_MEMBERS => members.clear(),
                Shape::Same => {}
                Shape::Member(name) => members = format!(".{name}{members}"),
                Shape::Other => members.clear(),
            }
            if let Some((end, _)) = members.match_indices('.').nth(MAX_MEMBER_DEPTH) {
                members.truncate(end);
            }
            if !known.insert(members.clone()) {
                continue;
            }
            pending.extend(vertex.inputs.iter().map(|input| (*input, members.clone())));
            for lookup in self.lookups.get(vertex.lookups.clone()).unwrap_or_default() {
                let parts = lookup.key.parts().iter().cloned();
                inputs.keys.push(parts.chain([Part::Literal(members.clone())]).collect());
            }
            if let Some(name) = vertex.name.and_then(Key::as_str) {
                inputs.add_variable(name, &members, vertex.binding);
            }
            inputs.carriers.extend(vertex.carrier);
        }
        inputs
    }
}

impl Inputs {
    fn add_variable(&mut self, name: &str, members: &str, binding: Binding) {
        let is_of_class = name.contains("::");
        // The variable of a class in another file may be a parameter.
        if is_of_class && binding != Binding::Assignment {
            self.keys.push(Part::Literal(format!("{name}{members}")).into());
        }
        if !is_of_class || binding == Binding::None {
            self.variables.push(format!("{name}{members}"));
        }
    }
}
