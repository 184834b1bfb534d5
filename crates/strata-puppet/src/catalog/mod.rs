//! The result of an evaluation.

mod compare;
mod content;
pub mod forms;
mod import;

use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::{Diagnostics, Span};
use strata_value::{Key, Map, Origin, Value};

use crate::environment::types::TypeInfo;
pub use crate::eval::provenance::Cause;
use crate::eval::provenance::Provenance;
use crate::eval::resources::plain_title;
use crate::opaque::{self, bounds::Bounds};
use crate::texts::Texts;
use crate::value::text::Text;
use crate::value::{flattened, reference};
pub use compare::differs;
pub use content::{Content, Line};
pub use import::Import;

/// What a host gets. Values may be [opaque], `Sensitive`, or marked [`SECRET`](crate::SECRET).
#[derive(Default)]
pub struct Catalog {
    /// The variables that code has set in the top scope.
    pub variables: Map,
    /// What the code would set instead of the variables that a [sample](crate::Host::is_sample) has.
    pub overruled: Vec<(Key, Value)>,
    /// The name or the `/pattern/` of the node definition that matched.
    pub node_block: Option<String>,
    /// The classes, in the order in which they began.
    pub classes: Vec<Class>,
    /// The lookups in their order, without repeats.
    pub lookups: Vec<Lookup>,
    /// In the order of Puppet's catalog. Classes and instances of defined types count.
    pub resources: Vec<Resource>,
    /// `Class[main]`, `Stage[main]` and any node definition. They can have relationships too.
    pub roots: Vec<Resource>,
    /// The references of the virtual and exported resources that the host does not get.
    pub(crate) unrealized: HashSet<arcstr::ArcStr>,
    /// It is empty unless the host [asks for them](crate::Host::notes_hazards).
    pub hazards: Vec<crate::Hazard>,
    /// What `notice` printed.
    pub notices: Vec<Value>,
    /// The places where Ruby or a missing module may declare resources that are not listed.
    pub gaps: Vec<OpaquePlace>,
    /// The places that may read keys or run code which no other member lists.
    pub blind_spots: Vec<BlindSpot>,
    /// Whether something may read files that [`Self::files`] lacks: Ruby, a missing module, the server or the agent.
    pub has_unseen_reader: bool,
    /// Strings that may have the names of such files: paths on the server, URLs, and lines of Ruby.
    pub unseen_paths: Vec<Value>,
    /// The arguments of `Sensitive(…)`, as they were before the call. Do not show them.
    pub concealed: Vec<Value>,
    /// The strings that Ruby has got. Do not show them.
    pub ruby_inputs: Vec<Value>,
    pub(crate) assumed_types: Vec<AssumedType>,
    /// The errors in branches that an opaque value chooses.
    pub possible_errors: Diagnostics,
    /// For each of those branches, an opaque value with the identity of its condition. Opaque checks follow.
    pub failure_conditions: Vec<Value>,
    /// The errors of a [typical](crate::Host::is_typical) host. Each has cut one statement short.
    pub tolerated_errors: Diagnostics,
    /// Whether one of those has ended a statement. The others only name code that the server may have.
    pub has_failed_statement: bool,
    /// The references to undeclared resources. Each is an error, unless unseen code declares its resource,
    /// such as a [missing module](Self::missing_modules).
    pub excused_errors: Diagnostics,
    /// The bodies that a typical host has run.
    pub(crate) entered: HashSet<Span>,
    pub(crate) bounds: Bounds,
    /// The paths of the code, templates and files that were read or looked for, sorted. Some are globs.
    pub files: Vec<&'static str>,
    /// The modules that the code has asked for, but that are not installed. Any key of theirs may be read.
    pub missing_modules: Vec<String>,
    pub(crate) provenance: Provenance,
    pub(crate) texts: Texts,
}

/// A class that was evaluated.
#[derive(Debug)]
pub struct Class {
    /// In lower case.
    pub name: String,
    /// Whether the host gets it whatever the opaque values are.
    pub is_certain: bool,
}

/// A question to Hiera.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lookup {
    /// As the code wrote it.
    pub key: Key,
    /// `None` leaves the merge to `lookup_options`.
    pub merge: Option<Value>,
    /// Whether some level has the key.
    pub is_found: bool,
    /// Whether a token in the data asked.
    pub is_nested: bool,
    /// Whether the host makes it, and gets this `is_found`, whatever the opaque values are.
    pub is_certain: bool,
}

/// A resource, a class, or an instance of a defined type.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Resource {
    /// Such as `File` or `Apache::Vhost`.
    pub ty: &'static str,
    /// A string.
    pub title: Value,
    /// Without those that are undef, and without a name that only repeats the title.
    pub parameters: Map,
    /// Stands for all further parameters, if an opaque value has them.
    pub other_parameters: Option<Value>,
    /// Whether those come from anything but its title.
    pub(crate) has_opaque_attributes: bool,
    /// Whether other hosts can collect it.
    pub is_exported: bool,
    /// Whether this host gets it. That is false only for an exported one.
    pub is_collected: bool,
    /// If it is exported, the tags by which other hosts may collect it. A null may be any tag.
    pub(crate) exported_tags: Vec<Value>,
    /// For a class, the references of those that `contain` it, sorted.
    pub contained_in: Vec<Value>,
    /// The opaque value that decides whether the host gets it. `None` if it does for certain.
    pub condition: Option<Value>,
    /// Where it is declared.
    pub span: Span,
    /// Its [causes](Catalog::causes) are those of the tests of `if` and `case` around the declaration.
    pub guard: Origin,
    /// Whether the host's node definition declares it.
    pub is_of_node: bool,
    /// The position of the class or the instance that declares it.
    pub declared_by: Option<usize>,
}

/// A place that may declare anything.
#[derive(Debug)]
pub struct OpaquePlace {
    /// An opaque value with the reason, and the identity of all that the place reads.
    pub cause: Value,
    /// Whether it collects what other hosts export.
    pub is_exported: bool,
    /// The type that it collects then.
    pub collects: Option<&'static str>,
    /// Which resources of that type it takes.
    pub import: Option<Import>,
    /// The call or the declaration.
    pub span: Span,
    /// The position of the class or the instance that has the place.
    pub inside: Option<usize>,
}

impl OpaquePlace {
    pub(crate) const fn new(cause: Value, span: Span) -> Self {
        Self { cause, is_exported: false, collects: None, import: None, span, inside: None }
    }
}

/// A place that may read any key or file, or run any code, such as a lookup of an opaque name.
///
/// If a change is within its [`Range`], equal catalogs do not prove that the host stays the same.
#[derive(Debug)]
pub struct BlindSpot {
    /// An opaque value with the reason.
    pub cause: Value,
    /// What it may lead to.
    pub range: Range,
    /// The call or the declaration.
    pub span: Span,
    /// How the name of the key or the file can start, if that bounds all that the place reads.
    pub starts: Option<Vec<String>>,
    /// The class or defined type that may get other parameters than it has run with, if that is all the spot is.
    pub definition: Option<Key>,
}

impl BlindSpot {
    pub(crate) const fn new(cause: Value, range: Range, span: Span) -> Self {
        Self { cause, range, span, starts: None, definition: None }
    }
}

/// What a [`BlindSpot`] may lead to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Range {
    /// Any template or file of a module, with the keys and functions that templates use.
    Files,
    /// Any key.
    Keys,
    /// Any class, and so anything.
    Code,
}

/// An opaque value that the code needs to have a type.
pub(crate) struct AssumedType {
    pub value: Value,
    pub ty: Arc<TypeInfo>,
    pub span: Span,
}

/// Returns `web/a.conf` for the URL `puppet:///modules/web/a.conf`, which may name a server.
pub fn served_name(url: &str) -> Option<&str> {
    url.strip_prefix("puppet://")?.split_once('/')?.1.strip_prefix("modules/")
}

impl Catalog {
    /// Lists what a value was computed from. Only [`explain`](crate::Environment::explain) keeps more than the last step.
    pub fn causes(&self, origin: Origin) -> Vec<Cause> {
        self.provenance.causes(origin)
    }

    /// Whether a [typical](crate::Host::is_typical) host has run a passage.
    pub fn has_run(&self, passage: &crate::Passage) -> bool {
        passage.body.is_none_or(|body| self.entered.contains(&body))
    }

    /// Lists all that a value can be, or can have in its arrays. A part that nothing bounds stays opaque.
    pub fn possible_values(&self, value: &Value) -> Vec<Value> {
        self.bounds.leaves(value)
    }

    /// Whether a resource that is not listed may be there all the same, behind a gap or an opaque title.
    pub fn may_have(&self, reference: &str) -> bool {
        let Some((ty, title)) = reference::parts(reference) else { return false };
        let is_type = |other: &str| other.eq_ignore_ascii_case(ty);
        let may_be_named = |it: &Resource| {
            opaque::is_in(&it.title)
                && is_type(it.ty)
                && opaque::may_be_equal(&Text::of(&it.title).text, title)
        };
        self.gaps.iter().any(|gap| gap.collects.is_none_or(is_type))
            || self.resources.iter().any(may_be_named)
    }

    /// Notes that any code may run at a place, and declare anything. `cause` is an opaque value.
    pub fn add_unseen_code(&mut self, cause: Value, span: Span) {
        self.blind_spots.push(BlindSpot::new(cause.clone(), Range::Code, span));
        self.gaps.push(OpaquePlace::new(cause, span));
    }

    /// Lists the opaque values that must have another type than in an old catalog, each with that type's place.
    pub fn retyped(&self, old: &Self) -> Vec<(&Value, Span)> {
        let old = old.types_by_value();
        let mut retyped = Vec::new();
        for new in &self.assumed_types {
            let earlier = old.get(&opaque::comparable(&new.value));
            if earlier.is_some_and(|all| all.iter().all(|it| it.ty != new.ty.ty)) {
                retyped.push((&new.value, new.span));
            }
        }
        retyped
    }

    /// Like [`Self::retyped`], for the opaque values that need no type in an old catalog.
    pub fn newly_typed(&self, old: &Self) -> Vec<(&Value, Span)> {
        let old = old.types_by_value();
        let is_new = |new: &&AssumedType| !old.contains_key(&opaque::comparable(&new.value));
        self.assumed_types.iter().filter(is_new).map(|it| (&it.value, it.span)).collect()
    }

    fn types_by_value(&self) -> HashMap<Value, Vec<&TypeInfo>> {
        let mut all: HashMap<_, Vec<_>> = HashMap::new();
        for assumed in &self.assumed_types {
            all.entry(opaque::comparable(&assumed.value)).or_default().push(&*assumed.ty);
        }
        all
    }

    /// Replaces each variable, notice, title and parameter for which `change` has a new value.
    pub fn change_values(&mut self, change: impl Fn(&Value) -> Option<Value>) {
        let change_map = |map: &mut Map| {
            if map.iter().any(|entry| change(&entry.value).is_some()) {
                *map =
                    map.map_values(|_, it| change(&it.value).unwrap_or_else(|| it.value.clone()));
            }
        };
        change_map(&mut self.variables);
        for resource in self.resources.iter_mut().chain(&mut self.roots) {
            change_map(&mut resource.parameters);
        }
        for value in
            self.notices.iter_mut().chain(self.resources.iter_mut().map(|it| &mut it.title))
        {
            if let Some(new) = change(value) {
                *value = new;
            }
        }
    }
}

impl Resource {
    /// Returns a text such as `File[/etc/motd]`. A secret title is hidden.
    pub fn reference(&self) -> String {
        format!("{}[{}]", self.ty, forms::bare(&self.title))
    }

    /// Whether other hosts can collect both by the same tags, including those of the classes around them.
    pub fn exports_same_tags(&self, other: &Self) -> bool {
        self.exported_tags == other.exported_tags
    }

    /// Whether a text such as `File[/a]` names it, by its title, its name or an alias. The case of the type, and of the name of a class, does not count.
    pub fn is_named(&self, reference: &str) -> bool {
        let Some((ty, title)) = reference::parts(reference) else { return false };
        if !self.ty.eq_ignore_ascii_case(ty) {
            return false;
        }
        if self.ty == "Class" {
            return Text::of(&self.title).text.eq_ignore_ascii_case(title);
        }
        let name = self.parameter(if self.ty == "File" { "path" } else { "name" });
        let names =
            flattened([Some(&self.title), name, self.parameter("alias")].into_iter().flatten());
        names
            .iter()
            .any(|it| plain_title(self.ty, &Text::of(it).text) == plain_title(self.ty, title))
    }

    /// Returns a parameter by its name.
    pub fn parameter(&self, name: &str) -> Option<&Value> {
        self.parameters.get(Key::new(name))
    }
}
