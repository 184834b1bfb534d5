//! Classes and modules, and what code adds to them.

mod builtin;
mod constants;
mod methods;

use arcstr::ArcStr;
use hashbrown::{HashMap, HashSet};
use strata_value::Key;

pub(crate) use builtin::Nature;
pub use builtin::{Builtin, MANY, Method, hosted, method};
pub(crate) use methods::{Body, Found};

use crate::runtime::Id;
use crate::{Result, Ruby, Value};

/// The ancestors of a class. With more, the result is opaque.
///
/// Searches walk the ancestors without paying, so they must be few.
const MAX_ANCESTORS: usize = 64;

/// A class or a module.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Class(pub(crate) Id);

impl From<&'static Builtin> for Class {
    fn from(builtin: &'static Builtin) -> Self {
        Self(Id::Builtin(builtin))
    }
}

/// Something that has methods.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Owner {
    /// For all objects of a class.
    Class(Class),
    /// For one object, which is usually a class.
    Singleton(Id),
}

/// What code has defined.
#[derive(Default)]
pub(crate) struct Definitions {
    classes: HashMap<Class, WrittenClass>,
    /// In the order of the search, with the modules that they include.
    mixins: HashMap<Owner, Vec<Class>>,
    methods: HashMap<(Owner, Key), Found>,
    /// The results of searches by the owner at which they start, since the last change of the two above.
    found: HashMap<(Owner, Key), Option<Found>>,
    method_names: HashSet<Key>,
    /// The objects that have methods or modules of their own.
    singletons: HashSet<Id>,
    /// Also keeps the results of searches among the built-in ones.
    constants: HashMap<(Class, Key), Option<Value>>,
    constant_names: HashSet<Key>,
    /// The built-in classes and the plain objects that code has given methods or modules.
    extended: HashSet<Owner>,
    /// In any class.
    private_constants: HashSet<Key>,
}

struct WrittenClass {
    name: Option<ArcStr>,
    /// Its name would have the address of an anonymous class.
    has_temporary_name: bool,
    /// `None` for a module.
    parent: Option<Class>,
}

impl Definitions {
    fn note_change(&mut self, owner: Owner) {
        self.found = HashMap::new();
        if let Owner::Singleton(id) = owner {
            self.singletons.insert(id);
        }
        let (Owner::Class(Class(id)) | Owner::Singleton(id)) = owner;
        if !self.classes.contains_key(&Class(id)) {
            self.extended.insert(owner);
        }
    }

    pub(crate) fn extends_other_than(&self, class: &'static Builtin) -> bool {
        self.extended.iter().any(|it| *it != Owner::Class(class.into()))
    }

    /// Whether code has defined a method or a constant of this name anywhere.
    pub(crate) fn has_name(&self, name: Key) -> bool {
        self.method_names.contains(&name) || self.constant_names.contains(&name)
    }

    fn parent(&self, class: Class) -> Option<Class> {
        match class.0 {
            Id::Builtin(builtin) => builtin.parent.map(Class::from),
            Id::Heap(_) => self.classes.get(&class)?.parent,
        }
    }

    /// Visits an owner, its modules, and then the same of each parent.
    #[inline]
    fn search<T>(&self, mut owner: Owner, visit: &mut impl FnMut(Owner) -> Option<T>) -> Option<T> {
        loop {
            if let Some(found) = visit(owner) {
                return Some(found);
            }
            let written = self.mixins.get(&owner).map_or(&[][..], Vec::as_slice);
            let built_in =
                if let Owner::Class(Class(Id::Builtin(it))) = owner { it.includes } else { &[] };
            for module in written.iter().copied().chain(built_in.iter().map(|it| Class::from(*it)))
            {
                if let Some(found) = visit(Owner::Class(module)) {
                    return Some(found);
                }
            }
            owner = match owner {
                Owner::Class(class) => Owner::Class(self.parent(class)?),
                Owner::Singleton(id) => Owner::Singleton(self.parent(Class(id))?.0),
            };
        }
    }
}

impl Ruby {
    /// Makes a class without a name or, without a parent, a module.
    pub fn new_class(&self, parent: Option<Class>) -> Result<Class> {
        if let Some(parent) = parent
            && (self.nature(parent) != Nature::Open || self.ancestors(parent).len() > MAX_ANCESTORS)
        {
            return Err(self.unsupported(format!("a subclass of `{}`", self.class_name(parent))));
        }
        self.spend(32)?;
        let class = self.allocate_class();
        self.definitions
            .borrow_mut()
            .classes
            .insert(class, WrittenClass { name: None, has_temporary_name: false, parent });
        Ok(class)
    }

    /// Names a class for a message.
    pub fn class_name(&self, class: Class) -> ArcStr {
        self.given_name(class).unwrap_or(arcstr::literal!("an anonymous class"))
    }

    pub(crate) fn given_name(&self, class: Class) -> Option<ArcStr> {
        match class.0 {
            Id::Builtin(builtin) => Some(builtin.name.into()),
            Id::Heap(_) => self.definitions.borrow().classes.get(&class)?.name.clone(),
        }
    }

    /// Whether Ruby's name for a class has an address.
    pub(crate) fn has_temporary_name(&self, class: Class) -> bool {
        self.definitions.borrow().classes.get(&class).is_some_and(|it| it.has_temporary_name)
    }

    pub(crate) fn parent(&self, class: Class) -> Option<Class> {
        self.definitions.borrow().parent(class)
    }

    pub(crate) fn nature(&self, class: Class) -> Nature {
        match class.0 {
            Id::Builtin(builtin) => builtin.nature,
            Id::Heap(_) if self.parent(class).is_some() => Nature::Open,
            Id::Heap(_) => Nature::Module,
        }
    }

    pub(crate) fn is_module(&self, class: Class) -> bool {
        self.nature(class) == Nature::Module
    }

    /// The class itself is the first.
    pub(crate) fn ancestors(&self, class: Class) -> Vec<Class> {
        let mut all = Vec::new();
        self.definitions.borrow().search(Owner::Class(class), &mut |owner| {
            if let Owner::Class(class) = owner {
                all.push(class);
            }
            None::<()>
        });
        all
    }

    /// Ruby's `is_a?`. That does not count as a read.
    pub fn is_a(&self, value: Value, class: impl Into<Class>) -> Result<bool> {
        let wanted = Owner::Class(class.into());
        Ok(self.search_owners(value, |_, owner| (owner == wanted).then_some(()))?.is_some())
    }

    /// Visits all that may have a method for a value, in Ruby's order.
    #[inline]
    fn search_owners<T>(
        &self,
        value: Value,
        mut visit: impl FnMut(&Definitions, Owner) -> Option<T>,
    ) -> Result<Option<T>> {
        let class = self.class_of(value)?;
        let definitions = self.definitions.borrow();
        let mut visit = |owner| visit(&definitions, owner);
        let id = value
            .id()
            .filter(|id| value.as_class().is_some() || definitions.singletons.contains(id));
        let own = id.and_then(|id| definitions.search(Owner::Singleton(id), &mut visit));
        Ok(own.or_else(|| definitions.search(Owner::Class(class), &mut visit)))
    }

    pub(crate) fn mix_in(&self, owner: Owner, module: Class) -> Result<()> {
        let mut added = self.ancestors(module);
        let mut definitions = self.definitions.borrow_mut();
        if let Owner::Class(class) = owner
            && definitions.mixins.values().any(|modules| modules.contains(&class))
        {
            return Err(self.unsupported("`include` in a module that is included already"));
        }
        let mut count = added.len();
        definitions.search(owner, &mut |present| {
            count += 1;
            added.retain(|it| Owner::Class(*it) != present);
            None::<()>
        });
        if count > MAX_ANCESTORS {
            return Err(self.unsupported("so many modules in one class"));
        }
        definitions.note_change(owner);
        definitions.mixins.entry(owner).or_default().splice(..0, added);
        self.spend(definitions.mixins.len())
    }
}
