//! Follows one value forwards through a manifest, on every branch and without a host.
//!
//! ```puppet
//! class agent ($licence) {                      # the follower says that `$licence` is the value
//!   $line = "key=${licence}"                    # `$line` has it as a part
//!   if $facts['role'] == 'db' {
//!     keys::file { 'agent': text => $line }     # the follower hears that `text` gets that part
//!   }
//! }
//! ```
//!
//! Puppet sets a variable before it reads it, so one walk in source order is enough. The walk knows only its own file.
//! A [`Follower`] says which names of other files have the value, and hears where it leaves.

mod lost;
mod strings;
mod walk;

use crate::{Language, parser};
use walk::Walk;

/// How much of the value an expression may have.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Share {
    #[default]
    None,
    /// Its text, inside a longer string.
    Part,
    /// The value itself or an element of it, perhaps in a list or a hash.
    Whole,
}

/// What a statement says about `show_diff`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ShowDiff {
    /// Nothing, or `true`.
    On,
    /// It takes `$show_diff`, or attributes from a hash.
    Passed,
    Computed,
    Off,
}

/// An attribute that gets the value.
pub struct Attribute<'a> {
    /// The type or the class, in lower case. `None` if it is computed.
    pub owner: Option<&'a str>,
    /// `None` if the value is in a hash of attributes.
    pub name: Option<&'a str>,
    pub share: Share,
    pub show_diff: ShowDiff,
}

/// The search that a walk is part of. Names have no leading `::`.
pub trait Follower<'t> {
    /// Asks for a variable that the current definition does not set. `class` is that definition, if it is one.
    fn variable(&self, class: Option<&str>, name: &str) -> Share;
    /// Asks for the variables that a computed name may mean.
    fn variables_like(&self, start: &str, end: &str) -> Share;
    /// Asks for a template that cannot be read, apart from the variables of the current definition.
    fn may_be_in_template(&self, class: Option<&str>) -> bool;
    fn parameter(&self, definition: &str, position: usize, name: &str) -> Share;
    /// Asks for a string that may name a key, a variable or a template.
    fn string(&self, text: &str) -> Share;
    /// Asks for the result of the call whose name starts at an offset, apart from its arguments.
    fn result(&self, function: &str, offset: usize) -> Share;
    /// Whether the value may be in a hash under this key.
    fn is_member(&self, key: &str) -> bool;
    /// Asks for an attribute of any resource, as `Notify['a']['message']` reads one.
    fn attribute(&self, name: &str) -> Share;
    fn template(&self, name: &str) -> Option<&'t str>;

    /// Other files can read this variable: `web::port` of a class, or `port` of the top scope.
    fn sets_variable(&mut self, name: &str, share: Share);
    fn sets_member(&mut self, key: &str);
    fn sets_attribute(&mut self, attribute: &Attribute<'_>);
    /// Only for functions that are not built in.
    fn passes(&mut self, function: &str, position: usize, share: Share);
    /// A function returns the value, whatever its arguments are.
    fn returns(&mut self, function: &str, share: Share);
    /// The type is `Sensitive`, or may be an alias.
    fn converts(&mut self, ty: &str, share: Share);
    /// The value is the password of a URL.
    fn conceals(&mut self, share: Share);
    /// The code may conceal the value. The follower must evaluate it to know.
    fn may_conceal(&mut self, share: Share);
    /// Syntax errors have kept the walk from some names. `has_own` says that one is a variable of the file with the value.
    fn has_errors(&mut self, lost_names: &[&str], has_own: bool);
}

/// Walks a manifest of a module.
pub fn manifest(text: &str, module: Option<&str>, follower: &mut dyn Follower<'_>) {
    let parser::Recovered { root, errors, .. } = parser::parse_leniently(text, Language::Manifest);
    let mut walk = Walk::new(follower, module);
    walk.visit(&root);
    if !errors.is_empty() {
        let lost = lost::names(text, &root);
        walk.follower.has_errors(&lost, lost.iter().any(|it| walk.carriers.contains(*it)));
    }
}

/// Looks into a template that gets the value by itself, and not from its caller.
pub fn template(text: &str, follower: &mut dyn Follower<'_>) {
    let mut walk = Walk::new(follower, None);
    walk.render(text, true);
    walk.inspect_template(text);
}
