//! Reads and evaluates Puppet code, with its templates and functions in Ruby.
//!
//! [`Environment::compile`] gives the [`Catalog`] of a host. What only a server can compute
//! is [`opaque`]. [`read`] finds the signatures and data lookups of one file, without evaluating it:
//!
//! ```
//! use strata_diagnostics::SourceFile;
//! use strata_puppet::{Language, read};
//!
//! let file = SourceFile::new("init.pp", r#"class web ($port = lookup("${site}::port")) {}"#);
//! let found = read(&file, Language::Manifest).unwrap();
//! assert_eq!(found.classes[0].parameters[0].name, "port");
//! assert_eq!(found.lookups[0].key.to_string(), "*::port");
//! ```
//!
//! The crate needs a C compiler. On WebAssembly, it cannot read Ruby or the Puppetfile.
//!
//! A catalog takes these steps:
//!
//! ```text
//! *.pp ─► lexer, parser ─► tree ─► lower ─► ast ─► Environment ─┐
//! facts, Hiera data, classifier ─► Host ────────────────────────┴─► eval ─► Catalog ─► agent
//! ```
//!
//! The evaluator sees a host only through the trait [`Host`], which `strata-site` implements. It is the only
//! evaluator: smaller questions give it a `slice` of the code. `bridge` joins it to `strata-ruby`, which knows
//! nothing of Puppet.

mod agent;
mod ast;
mod bridge;
pub mod catalog;
mod collect;
mod concealed;
pub mod dependencies;
mod environment;
mod error;
mod eval;
mod flows;
mod functions;
mod host;
mod lexer;
pub mod limits;
mod literals;
pub mod loading;
mod lower;
mod names;
pub mod opaque;
mod parsed;
mod parser;
mod pattern;
mod quoting;
mod ruby;
mod signatures;
mod slice;
pub mod symbols;
mod texts;
mod tree;
mod validate;
mod value;

use strata_diagnostics::{Diagnostics, SourceFile};

pub use agent::{Machine, RunReport};
pub use catalog::Catalog;
pub use concealed::{ConcealedCode, SecretPlaces};
pub use environment::{Body, Declared, Environment, GlobalVariable, Layout, Passage};
pub use environment::{NameOperand, NameTest};
pub use eval::hazards::Hazard;
pub use flows::{Inputs, Lead, Tie, Tracer};
pub use functions::clues;
pub use functions::replacement as replacement_of_function;
pub use host::{BackendCall, BackendReply, Found, Host, Question, Variables};
pub use literals::{constant, literals};
pub use names::{NameKind, UnknownName};
pub use parsed::{ParsedFile, ParsedFiles};
pub use pattern::{Part, Pattern};
pub use quoting::add_source;
pub use signatures::{
    Alias, Assignment, Context, Declaration, Definition, Excerpt, Lookup, Merge, Node, NodeMatch,
    Owner, Parameter, Refusal, Signatures,
};
pub use value::SECRET;

/// How deeply blocks, brackets and interpolations may nest. Deeper code is an error.
pub const MAX_DEPTH: u32 = 100;

/// The kind of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// A `.pp` file.
    Manifest,
    /// A `.pp` file below `plans/`, where `plan` and `apply` are keywords.
    Plan,
    /// An `.epp` template.
    Epp,
    /// An `.erb` template.
    Erb,
    /// An `.rb` file.
    Ruby,
}

/// Reads one file.
///
/// Fails with its syntax errors (`puppet-syntax`), or at an exceeded limit (`puppet-limit`). Ruby and
/// ERB are parsed only if their words show that they may look up a key or a variable.
pub fn read(file: &SourceFile, language: Language) -> Result<Signatures, Diagnostics> {
    let root = parse(file.text(), language)
        .map_err(|all| all.into_iter().map(|error| error.locate(file)).collect::<Diagnostics>())?;
    let mut found = collect::signatures(file, &root, language);
    if !matches!(language, Language::Erb | Language::Ruby) {
        found.refusals = validate::refusals(file, &root, language);
    }
    Ok(found)
}

/// Finds the classes and the defined types in a manifest that has syntax errors. They may lack parameters.
pub fn read_definitions(file: &SourceFile) -> Signatures {
    let root = parser::parse_leniently(file.text(), Language::Manifest).root;
    let Signatures { classes, defined_types, .. } =
        collect::signatures(file, &root, Language::Manifest);
    Signatures { classes, defined_types, ..Signatures::default() }
}

/// Whether two manifests differ only in their comments and in spaces that mean nothing.
pub fn is_same_code(old: &str, new: &str) -> bool {
    let [Ok(old), Ok(new)] = [old, new].map(|text| lexer::tokenize(text, Language::Manifest))
    else {
        return false;
    };
    old.len() == new.len() && old.iter().zip(&new).all(|(old, new)| old.is(new.kind, &new.text))
}

fn parse(text: &str, language: Language) -> Result<tree::Expr<'_>, Vec<error::Error>> {
    if matches!(language, Language::Erb | Language::Ruby) {
        let root = ruby::calls::as_puppet(text, || ruby::parse_text(text, language));
        return root.map_err(|error| vec![error]);
    }
    let parser::Recovered { root, errors, .. } = parser::parse_leniently(text, language);
    if errors.is_empty() { Ok(root) } else { Err(errors) }
}
