//! Classes that are written in Rust. They are static, so a run has nothing to set up.
//!
//! `inventory.txt` lists the methods that each has in real Ruby. One that Strata lacks is an obstacle, and
//! hides the method of an ancestor as it does in Ruby. Only a name that Ruby lacks too is a `NoMethodError`.

use std::hash::{Hash, Hasher};
use std::ops::RangeInclusive;
use std::sync::OnceLock;

use hashbrown::HashMap;
use strata_value::Key;

use crate::{Call, Result, Ruby, Vm};

/// Each line has a class, a kind of method, and names. `tools/laws/ruby/inventory.rb` writes it.
pub(super) const INVENTORY: &str = include_str!("inventory.txt");

/// For an arity without an upper bound.
pub const MANY: usize = usize::MAX;

type Run = fn(&Vm<'_>, &Call<'_>) -> Result;
type Lists = &'static [&'static [Method]];
type Constants = &'static [(&'static str, fn(&Ruby) -> Result)];

/// A method in Rust.
pub struct Method {
    names: &'static str,
    pub(crate) arity: RangeInclusive<usize>,
    pub(crate) run: Run,
}

/// Declares a method. Spaces separate its names, and a hash of keywords counts as an argument.
pub const fn method(names: &'static str, arity: RangeInclusive<usize>, run: Run) -> Method {
    Method { names, arity, run }
}

/// Declares a method that [`Host::call`](crate::Host::call) runs.
pub const fn hosted(names: &'static str, arity: RangeInclusive<usize>) -> Method {
    method(names, arity, |vm, call| {
        let result = vm.host().call(vm, call);
        // A function whose result is unknown may have drawn random numbers.
        if !matches!(result, Ok(value) if !value.is_opaque()) {
            vm.state.generator.set(None);
        }
        result
    })
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Nature {
    Module,
    /// Only its own methods make its objects.
    Closed,
    /// `new` calls `initialize`, and code may inherit from it.
    Open,
}

/// A class or a module in Rust. Among its lists of methods, a later one wins.
pub struct Builtin {
    /// Such as `URI::Generic`.
    pub(crate) name: &'static str,
    pub(crate) nature: Nature,
    pub(super) parent: Option<&'static Self>,
    pub(super) includes: &'static [&'static Self],
    pub(super) constants: Constants,
    methods: Lists,
    class_methods: Lists,
    functions: Lists,
    lacking: Option<&'static str>,
    /// For its objects, and for itself.
    indexes: [OnceLock<Index>; 2],
}

#[derive(Default)]
pub(super) struct Index {
    pub(super) entries: HashMap<Key, Entry>,
    /// Whether the inventory has the class.
    pub(super) is_complete: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Entry {
    /// `None` if only real Ruby has it.
    pub(super) method: Option<&'static Method>,
    pub(super) is_private: bool,
}

impl Builtin {
    /// Declares a module.
    pub const fn module(name: &'static str) -> Self {
        Self {
            name,
            nature: Nature::Module,
            parent: None,
            includes: &[],
            constants: &[],
            methods: &[],
            class_methods: &[],
            functions: &[],
            lacking: None,
            indexes: [const { OnceLock::new() }; 2],
        }
    }

    /// Declares a class. Unless it is [open](Self::open), only its own methods make its objects.
    pub const fn class(name: &'static str, parent: &'static Self) -> Self {
        let mut class = Self::module(name);
        class.nature = Nature::Closed;
        class.parent = Some(parent);
        class
    }

    /// Lets `new` make a plain object and call its `initialize`, and lets code inherit from the class.
    #[must_use]
    pub const fn open(mut self) -> Self {
        self.nature = Nature::Open;
        self
    }

    /// Sets the modules that it includes.
    #[must_use]
    pub const fn includes(mut self, modules: &'static [&'static Self]) -> Self {
        self.includes = modules;
        self
    }

    /// Sets its constants. A built-in class within it needs no entry.
    #[must_use]
    pub const fn constants(mut self, constants: Constants) -> Self {
        self.constants = constants;
        self
    }

    /// Sets the methods of its objects.
    #[must_use]
    pub const fn methods(mut self, lists: Lists) -> Self {
        self.methods = lists;
        self
    }

    /// Sets its own methods.
    #[must_use]
    pub const fn class_methods(mut self, lists: Lists) -> Self {
        self.class_methods = lists;
        self
    }

    /// Sets methods as by `module_function`: its own, and private ones of whatever includes it.
    #[must_use]
    pub const fn functions(mut self, lists: Lists) -> Self {
        self.functions = lists;
        self
    }

    /// For a class of the host, lists all other methods that its objects really have. Any further name then raises.
    #[must_use]
    pub const fn lacking(mut self, names: &'static str) -> Self {
        self.lacking = Some(names);
        self
    }

    #[inline]
    pub(super) fn index(&self, is_own: bool) -> &Index {
        self.indexes[usize::from(is_own)].get_or_init(|| self.new_index(is_own))
    }

    fn new_index(&self, is_own: bool) -> Index {
        let mut index = Index::default();
        let mut add = |names: &str, method, is_private| {
            for name in names.split_ascii_whitespace() {
                let entry = index.entries.entry(Key::new(name));
                entry.or_insert(Entry { method, is_private }).method = method;
            }
        };
        if !is_own && let Some(names) = self.lacking {
            index.is_complete = true;
            add(names, None, false);
        }
        for line in INVENTORY.lines() {
            let Some(rest) = line.strip_prefix(self.name).and_then(|it| it.strip_prefix(' '))
            else {
                continue;
            };
            index.is_complete = true;
            let (kind, names) = rest.split_once(':').unwrap_or_default();
            if (kind == "own") == is_own {
                add(names, None, kind == "private");
            }
        }
        let methods = if is_own { self.class_methods } else { self.methods };
        for (lists, is_private) in [(self.functions, !is_own), (methods, false)] {
            for method in lists.iter().copied().flatten() {
                add(method.names, Some(method), is_private);
            }
        }
        index
    }
}

impl PartialEq for Builtin {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Eq for Builtin {}

impl Hash for Builtin {
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::ptr::hash(self, state);
    }
}
