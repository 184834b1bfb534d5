//! The names in one file and their places, for an editor. The file may be half typed.
//!
//! ```
//! use strata_puppet::Language;
//! use strata_puppet::symbols::{FileSymbols, Name};
//!
//! let symbols = FileSymbols::read("class web { include db", Language::Manifest);
//! assert_eq!(symbols.at(21).unwrap().name, Name::Class("db".into()));
//! ```

mod built_in;
mod erb;
mod walk;

use std::ops::Range;

pub use crate::agent::values::attribute_words;
use crate::{Language, parser};
pub use built_in::{BuiltIn, BuiltInKind, stdlib_functions};

/// The names in one file. All ranges count bytes.
#[derive(Debug, Default)]
pub struct FileSymbols {
    /// Each use and each definition.
    pub occurrences: Vec<Occurrence>,
    /// The first one is the file itself. An inner one comes after the outer.
    pub scopes: Vec<Scope>,
}

/// A name at one place.
#[derive(Clone, Debug)]
pub struct Occurrence {
    /// What it names.
    pub name: Name,
    /// Without quotes or `$`.
    pub range: Range<usize>,
    /// Whether this place defines it, or assigns to it.
    pub is_definition: bool,
    /// The value of an assignment, or the right side of a type alias.
    pub value: Option<Range<usize>>,
    /// A position in [`FileSymbols::scopes`]. For the name of a definition, it is the scope that this opens.
    pub scope: usize,
}

/// What a piece of code refers to. The names of definitions are in lower case, without a leading `::`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Name {
    /// A class.
    Class(String),
    /// A defined type, a type in Ruby, or one of Puppet's.
    ResourceType(String),
    /// A capitalized name. If it is not that of a data type, it is that of a resource type.
    DataType(String),
    /// A function.
    Function(String),
    /// A bare word, which may be the start of a resource or a call.
    Word(String),
    /// As written, without `$`.
    Variable(String),
    /// An attribute or an argument, with the class, the resource type or the template that gets it.
    Attribute(Box<Self>, String),
    /// Such as `web/site.erb`.
    Template(String),
    /// A file that a module serves, such as `web/index.html`.
    File(String),
    /// A root key of Hiera.
    Key(String),
    /// The path to a fact.
    Fact(Vec<String>),
}

/// A part of a file that has its own variables.
#[derive(Clone, Debug)]
pub struct Scope {
    /// What opens it.
    pub kind: ScopeKind,
    /// That of its definition, in lower case. For a node, it is the text of its matches.
    pub name: String,
    /// From the keyword to the closing brace.
    pub range: Range<usize>,
    /// The position of the scope around it.
    pub outer: Option<usize>,
    /// The class after `inherits`.
    pub parent: Option<String>,
    /// In source order.
    pub parameters: Vec<ScopeParameter>,
}

/// The kinds of [`Scope`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "they are the constructs of the language")]
pub enum ScopeKind {
    Top,
    Node,
    Class,
    DefinedType,
    Function,
    Lambda,
    Template,
}

/// A parameter of a [`Scope`].
#[derive(Clone, Debug)]
pub struct ScopeParameter {
    /// Without `$`.
    pub name: String,
    /// That of the name.
    pub range: Range<usize>,
    /// The declared type.
    pub ty: Option<Range<usize>>,
    /// The default.
    pub default: Option<Range<usize>>,
}

impl FileSymbols {
    /// Reads as much as the syntax errors allow.
    pub fn read(text: &str, language: Language) -> Self {
        let is_template = matches!(language, Language::Epp | Language::Erb);
        let kind = if is_template { ScopeKind::Template } else { ScopeKind::Top };
        let mut symbols = Self::default();
        symbols.scopes.push(Scope::new(kind, String::new(), 0..text.len(), None));
        match language {
            Language::Erb => erb::add(text, &mut symbols),
            Language::Ruby => {}
            _ => walk::add(text, &parser::parse_leniently(text, language).root, &mut symbols),
        }
        symbols
    }

    /// Returns the innermost name at an offset, which may be just after it or on its `$`.
    pub fn at(&self, offset: usize) -> Option<&Occurrence> {
        let touches = |it: &&Occurrence| {
            let sigil = usize::from(matches!(it.name, Name::Variable(_)));
            it.range.start <= offset + sigil && offset <= it.range.end
        };
        self.occurrences.iter().filter(touches).min_by_key(|it| it.range.len())
    }

    /// Lists the scopes of this file whose variables code in one of them can read, innermost first.
    ///
    /// A class sees those of its parent, the node and the top scope next ("Scope" in Puppet's manual).
    pub fn visible_scopes(&self, scope: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(scope), |at| {
            let Scope { kind, outer, .. } = self.scopes[*at];
            outer.filter(|_| matches!(kind, ScopeKind::Lambda | ScopeKind::Node))
        })
    }

    /// Lists the parameters and the assignments of a scope, each with the name of its variable.
    pub fn bindings(&self, scope: usize) -> impl Iterator<Item = (&str, &Occurrence)> {
        self.occurrences.iter().filter_map(move |it| match &it.name {
            Name::Variable(name) if it.is_definition && it.scope == scope => Some((&**name, it)),
            _ => None,
        })
    }

    fn add(&mut self, name: Name, range: Range<usize>, scope: usize) -> &mut Occurrence {
        let occurrence = Occurrence { name, range, is_definition: false, value: None, scope };
        self.occurrences.push_mut(occurrence)
    }
}

impl Scope {
    const fn new(kind: ScopeKind, name: String, range: Range<usize>, outer: Option<usize>) -> Self {
        Self { kind, name, range, outer, parent: None, parameters: Vec::new() }
    }
}

/// Returns the form in which [`Name`] has the name of a definition.
fn normalized(name: &str) -> String {
    name.trim_start_matches("::").to_ascii_lowercase()
}

/// Leaves out the path that digs into the value.
fn root_key(key: &str) -> &str {
    match key.strip_prefix(['"', '\'']) {
        Some(quoted) => quoted.split(['"', '\'']).next().unwrap_or_default(),
        None => key.split('.').next().unwrap_or_default(),
    }
}
