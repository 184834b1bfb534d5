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
//!
//! Where the text does not say where the value goes, as with a computed type or function, the follower hears
//! [`Follower::may_conceal`]. No text shows all the ways to build a URL, so it also hears of each [join](Follower::joins).

mod calls;
mod lost;
mod resources;
mod strings;
mod survey;
mod walk;

use strata_value::Value;

use crate::tree::{Expr, Kind};
use crate::{Language, parser};
pub use strings::is_url_piece;
pub use survey::{Amendment, Survey, is_active_string};
use walk::Walk;

/// Stands for a name that the code computes.
pub const ANY: &str = "*";

/// How much of the value an expression may have.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Share {
    #[default]
    None,
    /// Its text, inside a longer string.
    Part,
    /// The value itself or an element of it, perhaps in a list, a hash or a resource.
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
    /// The type or the class in lower case, or [`ANY`].
    pub owner: &'a str,
    /// [`ANY`] if the value is in a hash of attributes.
    pub name: &'a str,
    pub share: Share,
    pub show_diff: ShowDiff,
}

/// The arguments of a function that have the value.
#[derive(Clone, Copy)]
pub enum Position {
    At(usize),
    /// A list is spread over them, or one parameter takes them all.
    Any,
    /// A template or Ruby has the value and makes the call, perhaps with other arguments.
    Perhaps,
}

/// The search that a walk is part of. Names have no leading `::`.
pub trait Follower<'s> {
    /// Asks for a variable that the current definition does not set. `class` is that definition, if it is one.
    fn variable(&self, class: Option<&str>, name: &str) -> Share;
    /// Asks for the variables that a computed name may mean.
    fn variables_like(&self, start: &str, end: &str) -> Share;
    /// Asks for all that a template with a computed name may read, apart from the variables of the current definition.
    fn visible(&self, class: Option<&str>) -> Share;
    /// Asks for the result of a function whose name is computed.
    fn any_result(&self) -> Share;
    fn parameter(&self, definition: &str, name: &str) -> Share;
    fn argument(&self, function: &str, position: Position) -> Share;
    /// Asks for a string that may name a key, a variable or a template.
    fn string(&self, text: &str) -> Share;
    /// Asks for the literal that starts at an offset.
    fn literal(&self, offset: usize) -> Share;
    /// Asks for the result of the call whose name starts at an offset, apart from its arguments.
    fn result(&self, function: &str, offset: usize) -> Share;
    /// Whether the value may be in a hash under this key.
    fn is_member(&self, key: &str) -> bool;
    /// Asks for an attribute, as `Notify['a']['message']` reads one. Both names may be [`ANY`].
    fn attribute(&self, owner: &str, name: &str) -> Share;
    /// Whether any file or data has a string that is an [active template](is_active_string).
    fn has_active_string(&self) -> bool;
    fn template(&self, name: &str) -> Option<&'s Survey>;
    /// Lists the [active](Survey::is_active) templates that a computed name may mean.
    fn active_templates(&self) -> Vec<&'s Survey>;
    fn ruby_function(&self, name: &str) -> Option<&'s Survey>;

    /// Other files can read this variable: `web::port` of a class, or `port` of the top scope.
    fn sets_variable(&mut self, name: &str, share: Share);
    /// The key may be [`ANY`].
    fn sets_member(&mut self, key: &str);
    fn sets_attribute(&mut self, attribute: &Attribute<'_>);
    /// Only for functions in Puppet.
    fn passes(&mut self, function: &str, position: Position, share: Share);
    /// A function returns the value, whatever its arguments are.
    fn returns(&mut self, function: &str, share: Share);
    /// The type is `Sensitive`, or may be an alias.
    fn converts(&mut self, ty: &str, share: Share);
    /// The value is the password of a URL.
    fn conceals(&mut self, share: Share);
    /// The code may conceal the value. The follower must evaluate it to know.
    fn may_conceal(&mut self, share: Share);
    /// The code only has a sign of concealing the value, such as `://` in a template.
    fn suspects(&mut self, share: Share);
    /// The code joins the value with other text. The result may be a URL, with the value as its password.
    fn joins(&mut self);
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

/// Lists the strings and the whole numbers in some code.
pub fn literals(code: &str) -> Value {
    let root = parser::parse_leniently(code, Language::Manifest).root;
    let value = |leaf: &Expr<'_>| match leaf.kind {
        Kind::Number => leaf.text.parse().ok().map(Value::int),
        _ => leaf.string().map(Value::string),
    };
    Value::list(root.descendants().filter_map(value).collect::<Vec<_>>())
}

/// Whether a walk knows what a function does, and needs no survey of its Ruby.
pub fn knows_function(name: &str) -> bool {
    crate::functions::Effect::of(name).is_some()
}

/// Looks into a template or a function in Ruby that gets the value by itself, and not from its caller.
pub fn script(survey: &Survey, follower: &mut dyn Follower<'_>) {
    let mut walk = Walk::new(follower, None);
    walk.report(&walk.parts_of(survey), Share::Whole, false);
}
