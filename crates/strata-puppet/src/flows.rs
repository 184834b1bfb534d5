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
//!
//! Values cross files under a *port*, which is a variable whose name has a `#`:
//!
//! | port | has |
//! | --- | --- |
//! | `db::user#` | the attributes of all resources of that type or class, or the arguments of that function by position |
//! | `/login#` | the parameters that any call gives a template such as `db/login.epp` |
//! | `db::pin#result` | the result of that function |
//! | `show_diff#` | the attributes of all resources that turn that off |

use std::ops::Range;

use hashbrown::{HashMap, HashSet};
use strata_files::path::file_name;
use strata_value::Key;
pub use strata_value::secret_content::Tie;

use crate::ast::split_class;
use crate::{Part, Pattern, Signatures};

/// A deeper member stands for the one above it, and more members of one variable for all of it. That ends any cycle.
const MAX_MEMBER_DEPTH: usize = 4;
const MAX_MEMBERS: usize = 100;

/// A variable or a port, with the members that are wanted of it, as in `db::login.pin`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lead {
    /// A member `*` stands for each element.
    pub path: String,
    /// How it belongs to the start of the search.
    pub tie: Tie,
    /// Whether a parameter leads on to all that pass it a value.
    follows_callers: bool,
}

/// What a search needs to know from outside the file.
#[derive(Clone, Copy)]
pub struct Tracer<'t> {
    /// The loosest tie to follow.
    pub loosest: Tie,
    /// Lists the variables that a template may read, given the end of its name. `None` stands for any.
    pub variables_of_template: &'t dyn Fn(&str) -> Option<Vec<String>>,
}

/// Where some values come from.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    /// The keys of lookups, and those of class parameters. One such as `db::login.pin` stands for only that member.
    pub keys: Vec<(Pattern, Tie)>,
    /// What another file may set: `db::login` of a class, `login` of the main manifest, or a port.
    pub leads: Vec<Lead>,
    /// The variables of this file that the values pass through, each after the name of its class or defined type.
    pub carriers: Vec<Key>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Flows {
    pub vertices: Vec<Vertex>,
    /// The variables that have a [name](Vertex::name).
    pub by_name: HashMap<Key, VertexId>,
    /// A name in a type, and a value that must have that type.
    pub typed: Vec<(Key, VertexId)>,
    /// A name in a type, and a value that is converted to it.
    pub converted: Vec<(Key, VertexId)>,
}

pub(crate) type VertexId = usize;

/// A variable, or the result of a call.
#[derive(Clone, Debug, Default)]
pub(crate) struct Vertex {
    pub inputs: Vec<VertexId>,
    /// Its entries in [`Signatures::lookups`].
    pub lookups: Range<usize>,
    /// As in [`Inputs::leads`], if other files can read the variable.
    pub name: Option<Key>,
    pub binding: Binding,
    /// As in [`Inputs::carriers`].
    pub carrier: Option<Key>,
    pub shape: Shape,
    /// How its inputs belong to it.
    pub tie: Tie,
    /// For a parameter, the port and the member through which it gets its value.
    pub port: Option<Key>,
    pub template: Option<Box<Rendering>>,
}

/// The call of a template, which can read the variables around it.
#[derive(Clone, Debug)]
pub(crate) struct Rendering {
    /// The end of its name, which is empty if that is computed.
    pub name: String,
    pub variables: Vec<(Key, VertexId)>,
}

/// How the value of a vertex relates to those of its inputs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum Shape {
    /// It has their members under the same names.
    #[default]
    Same,
    /// It is this member of an input.
    Member(Key),
    /// It is any element of an input.
    Element,
    /// It is a hash that has an input as this member.
    Entry(Key),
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

/// A vertex that a search has reached.
struct Visit {
    id: VertexId,
    /// The wanted part of its value, such as `.db.pin`. It is empty for the whole value.
    members: String,
    tie: Tie,
}

impl Lead {
    /// Starts a search at a variable or a port.
    pub fn new(path: impl Into<String>) -> Self {
        Self { path: path.into(), tie: Tie::Whole, follows_callers: true }
    }

    /// Returns the name without its members.
    pub fn name(&self) -> &str {
        self.path.split('.').next().unwrap_or_default()
    }

    /// For a port, returns a text that each file has which may put something into it.
    pub fn owner_of_port(&self) -> Option<&str> {
        Some(self.name().split_once('#')?.0)
    }

    /// Leads from a parameter of a template to its callers. `file_name` is that of the template.
    #[must_use]
    pub fn in_template(self, file_name: &str) -> Self {
        let path = match self.path.strip_prefix("#.") {
            Some(parameter) => parameter,
            None if self.name().contains(['#', ':']) => return self,
            // A template need not declare its parameters.
            None => &self.path,
        };
        Self { path: format!("{}.{path}", port_of_template(file_name)), ..self }
    }
}

/// Names a template by the stem of its file, because code often computes its module.
pub(crate) fn port_of_template(name: &str) -> String {
    let file = file_name(name);
    format!("/{}#", file.split('.').next().unwrap_or(file))
}

impl Signatures {
    /// Finds what flows into `Sensitive`: by a conversion, or as the type of a parameter or a lookup.
    ///
    /// `is_sensitive` says whether a name, as written, is that type or an alias that contains it.
    pub fn sensitive_inputs(
        &self,
        is_sensitive: impl Fn(&str) -> bool,
        tracer: Tracer<'_>,
    ) -> Inputs {
        let mut inputs = Inputs::default();
        // A parameter such as `Variant[String, Sensitive] $content` makes no secret of all that it gets.
        for (starts, follows_callers) in [(&self.flows.typed, false), (&self.flows.converted, true)]
        {
            let mut visits = Vec::new();
            for (name, id) in starts {
                if name.as_str().is_some_and(&is_sensitive) {
                    visits.push(Visit { id: *id, members: String::new(), tie: Tie::Whole });
                }
            }
            self.trace(visits, follows_callers, tracer, &mut inputs);
        }
        inputs
    }

    /// Finds what this file puts into one of the [`Inputs::leads`].
    pub fn inputs_of(&self, lead: &Lead, tracer: Tracer<'_>) -> Inputs {
        let mut inputs = Inputs::default();
        let (variable, members) = lead.path.split_at(lead.name().len());
        let id = self.flows.by_name.get(&Key::new(variable)).copied();
        if let Some(id) = id.filter(|id| self.flows.vertices[*id].binding != Binding::None) {
            // The call of a function leads to its own arguments, and not to those of other calls.
            let follows_callers = lead.follows_callers && !variable.ends_with("#result");
            let start = Visit { id, members: members.to_owned(), tie: lead.tie };
            self.trace(vec![start], follows_callers, tracer, &mut inputs);
        } else if let Some((class, name)) = split_class(variable)
            && let Some(class) = self.classes.iter().find(|it| it.name.eq_ignore_ascii_case(class))
            && let Some(parent) = &class.inherits
        {
            // A class has the variables of its parent.
            let path = format!("{}::{name}{members}", parent.to_lowercase());
            inputs.add_variable(Lead { path, ..lead.clone() }, Binding::None);
        }
        inputs
    }

    fn trace(
        &self,
        mut pending: Vec<Visit>,
        follows_callers: bool,
        tracer: Tracer<'_>,
        inputs: &mut Inputs,
    ) {
        let mut seen = HashMap::<VertexId, HashSet<(String, Tie)>>::new();
        while let Some(visit) = pending.pop() {
            let vertex = &self.flows.vertices[visit.id];
            let known = seen.entry(visit.id).or_default();
            let wanted = if known.len() < MAX_MEMBERS { &visit.members } else { "" };
            let Some((members, tie)) = vertex.wanted_of_inputs(wanted) else { continue };
            let tie = tie.max(visit.tie);
            if tie > tracer.loosest || !known.insert((members.clone(), tie)) {
                continue;
            }
            let lead = |name: &str| Lead { path: format!("{name}{members}"), tie, follows_callers };
            let visit_of = |id: &VertexId| Visit { id: *id, members: members.clone(), tie };
            pending.extend(vertex.inputs.iter().map(visit_of));
            for lookup in self.lookups.get(vertex.lookups.clone()).unwrap_or_default() {
                let parts = lookup.key.parts().iter().cloned();
                inputs.keys.push((parts.chain([Part::Literal(members.clone())]).collect(), tie));
            }
            if let Some(name) = vertex.name.and_then(Key::as_str) {
                inputs.add_variable(lead(name), vertex.binding);
            }
            if let Some(port) = vertex.port.and_then(Key::as_str).filter(|_| follows_callers) {
                inputs.leads.push(lead(port));
            }
            if let Some(Rendering { name, variables }) = vertex.template.as_deref() {
                let read = (tracer.variables_of_template)(name);
                for (variable, id) in variables {
                    if read.as_ref().is_none_or(|read| read.contains(&variable.to_string())) {
                        pending.push(visit_of(id));
                    }
                }
                for of_class in read.iter().flatten().filter(|name| name.contains("::")) {
                    inputs.add_variable(lead(of_class), Binding::None);
                }
            }
            inputs.carriers.extend(vertex.carrier);
        }
    }
}

impl Vertex {
    /// Returns the members of the inputs that some members of this vertex come from, unless they come from none.
    fn wanted_of_inputs(&self, members: &str) -> Option<(String, Tie)> {
        let mut wanted = match self.shape {
            Shape::Same => members.to_owned(),
            Shape::Member(name) => format!(".{name}{members}"),
            _ if members.is_empty() => String::new(),
            Shape::Element => format!(".*{members}"),
            Shape::Entry(name) => {
                let first = members[1..].split('.').next().unwrap_or_default();
                let is_wanted = first == "*" || name.as_str() == Some(first);
                return is_wanted.then(|| (members[1 + first.len()..].to_owned(), Tie::Whole));
            }
            // One wrapped member of each user must not hide who the users are.
            Shape::Other if members.contains(".*") => return None,
            Shape::Other => String::new(),
        };
        if let Some((end, _)) = wanted.match_indices('.').nth(MAX_MEMBER_DEPTH) {
            wanted.truncate(end);
        }
        Some((wanted, self.tie))
    }
}

impl Inputs {
    fn add_variable(&mut self, lead: Lead, binding: Binding) {
        let is_port = lead.owner_of_port().is_some();
        let is_of_class = lead.name().contains("::") && !is_port;
        // The variable of a class in another file may be a parameter.
        if is_of_class && binding != Binding::Assignment {
            self.keys.push((Part::Literal(lead.path.clone()).into(), lead.tie));
        }
        if binding == Binding::None || !is_of_class && !is_port {
            self.leads.push(lead);
        }
    }
}
