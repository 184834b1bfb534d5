//! Released names for following a value through code without a host.
//!
//! Only an evaluation finds where a value goes. So these give the answer that is always true: any code may conceal it.

use strata_value::secret_content::{is_secret, url_passwords};
use strata_value::{Key, Map, Value};

use crate::tree::{Expr, Kind};
use crate::{Language, parser};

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

/// What a file may do with a value.
#[derive(Default)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct Survey {
    /// Whether it computes the name of a variable or a function, and so may read any value.
    pub computes_names: bool,
    /// The functions that it calls by their names, if they are not built in.
    pub functions: Vec<Key>,
    /// The templates that it renders by their names.
    pub templates: Vec<Key>,
    /// Whether it computes the name of a template.
    pub computes_templates: bool,
    /// Its lookups of computed keys: the offset of each, and the text around the computed parts.
    pub computed_lookups: Vec<(usize, Vec<String>)>,
    /// The types and classes whose attributes it may read, in lower case. One may be [`ANY`].
    pub references: Vec<String>,
    pub amendments: Vec<Amendment>,
    pub has_url_piece: bool,
    /// Whether other code may render one of its strings, and that [is active](is_active_string).
    pub has_active_string: bool,
}

/// Defaults, an override or a collector that may set `show_diff`.
pub struct Amendment {
    /// In lower case, or [`ANY`].
    pub ty: String,
    /// Whether it changes only the resources that it names.
    pub is_override: bool,
    pub show_diff: ShowDiff,
}

impl Survey {
    /// Rules nothing out.
    pub fn of(_path: &str, _text: &str, _: Language, _is_in_module: &dyn Fn(&str) -> bool) -> Self {
        let any =
            Amendment { ty: ANY.to_owned(), is_override: false, show_diff: ShowDiff::Computed };
        Self {
            computes_names: true,
            computes_templates: true,
            references: vec![ANY.to_owned()],
            amendments: vec![any],
            has_url_piece: true,
            has_active_string: true,
            ..Self::default()
        }
    }

    /// Whether a script may do more with a value than to return it.
    pub fn is_active(&self) -> bool {
        self.computes_names || self.computes_templates
    }
}

#[deprecated(note = "evaluate a catalog, which marks its secrets")]
pub fn manifest(_text: &str, _module: Option<&str>, follower: &mut dyn Follower<'_>) {
    follower.may_conceal(Share::Whole);
}

#[deprecated(note = "evaluate a catalog, which marks its secrets")]
pub fn script(_: &Survey, follower: &mut dyn Follower<'_>) {
    follower.may_conceal(Share::Whole);
}

/// Whether a string may be a template that runs code.
pub fn is_active_string(text: &str) -> bool {
    text.contains("<%")
}

/// Whether a string is a URL that lacks its password, as `mysql://app:`, `?token=` and `mysql://app:%s@db` do.
pub fn is_url_piece(text: &str) -> bool {
    let is_placeholder = |password: &str| {
        password.starts_with(['%', '{', '<', '$']) && !password.starts_with("%{")
            || password.trim_matches(['_', '@']).eq_ignore_ascii_case("password")
    };
    if text.ends_with(':') {
        text.contains("://") && is_secret(&format!("{text}x@x"))
    } else if text.ends_with('=') {
        text.contains(['?', '&', ';']) && is_secret(&format!("https://x/{text}x"))
    } else {
        text.contains("://") && url_passwords(text).any(is_placeholder)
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

/// Returns the value of some code that has only strings, numbers and booleans, also in arrays and hashes.
pub fn constant(code: &str) -> Option<Value> {
    fn value_of(expr: &Expr<'_>) -> Option<Value> {
        match expr.kind {
            Kind::Number => crate::lower::number(&expr.text),
            Kind::Boolean => Some(Value::bool(expr.text == "true")),
            Kind::String | Kind::Name => expr.string().map(Value::string),
            Kind::List => {
                expr.children.iter().map(value_of).collect::<Option<Vec<_>>>().map(Value::list)
            }
            Kind::Hash => {
                let entries =
                    expr.pairs().map(|(key, it)| Some((Key::new(key.string()?), value_of(it)?)));
                entries.collect::<Option<Map>>().map(Value::map)
            }
            _ => None,
        }
    }
    // Most defaults need no parsing.
    if code.contains(['$', '(']) || code == "undef" {
        return None;
    }
    let code = format!("[{code}]");
    let root = parser::parse_leniently(&code, Language::Manifest).root;
    value_of(root.children.first()?.children.first()?)
}

/// Whether Strata knows what a function does without reading its Ruby.
pub fn knows_function(name: &str) -> bool {
    crate::functions::Effect::of(name).is_some()
}
