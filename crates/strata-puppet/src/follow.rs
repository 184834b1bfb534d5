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

use std::mem;

use hashbrown::HashMap;

use crate::functions::{Effect, FileUse, template_arguments};
use crate::lower::is_data_type;
use crate::tree::{Expr, Kind, nodes};
use crate::{Language, parser};

/// Stands for the value in [`Follower::builds`]. It is valid in any part of a URL.
pub const MARK: &str = "followed0value";

/// The functions that write their arguments into a string, without their namespaces.
const WRITERS: [&str; 7] =
    ["join", "sprintf", "to_json", "to_json_pretty", "to_yaml", "to_toml", "join_keys_to_values"];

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
    fn parameter(&self, definition: &str, position: usize, name: &str) -> Share;
    /// Asks for a string that may name a key, a variable or a template.
    fn string(&self, text: &str) -> Share;
    /// Asks for the result of the call whose name starts at an offset, apart from its arguments.
    fn result(&self, function: &str, offset: usize) -> Share;
    /// Whether the value may be in a hash under this key.
    fn is_member(&self, key: &str) -> bool;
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
    /// A string or a template has the value at each [`MARK`].
    fn builds(&mut self, text: &str);
}

/// Walks a manifest of a module. Returns whether it is free of syntax errors, which may hide a statement.
pub fn follow(text: &str, module: Option<&str>, follower: &mut dyn Follower<'_>) -> bool {
    let parser::Recovered { root, errors, .. } = parser::parse_leniently(text, Language::Manifest);
    let mut walk = Walk { follower, module, frame: Frame::new(Owner::Top) };
    walk.visit(&root);
    errors.is_empty()
}

struct Walk<'w, 't> {
    follower: &'w mut dyn Follower<'t>,
    module: Option<&'w str>,
    frame: Frame,
}

/// The state of the walk in one definition.
struct Frame {
    owner: Owner,
    /// Its variables, and then those of each open lambda.
    scopes: Vec<HashMap<String, Share>>,
    /// `$1` and its kin.
    groups: Share,
    returned: Share,
}

enum Owner {
    /// Also a node definition.
    Top,
    Class(String),
    Other,
}

impl Frame {
    fn new(owner: Owner) -> Self {
        Self { owner, scopes: vec![HashMap::new()], groups: Share::None, returned: Share::None }
    }
}

impl Walk<'_, '_> {
    fn visit(&mut self, expr: &Expr<'_>) -> Share {
        match expr.kind {
            Kind::Variable => self.read(&expr.text),
            Kind::String | Kind::Interpolated => self.string(expr),
            Kind::Call => self.call(nodes::Call(expr)),
            Kind::Parentheses | Kind::List | Kind::Hash => self.visit_all(&expr.children),
            Kind::Pair => self.pair(nodes::Pair(expr)),
            Kind::Unary | Kind::Binary => self.operation(expr),
            Kind::If | Kind::Case | Kind::Selector => self.choice(expr),
            Kind::Access => {
                self.visit_all(nodes::Access(expr).keys());
                self.visit(nodes::Access(expr).target())
            }
            Kind::Block | Kind::Arm => {
                let mut last = Share::None;
                for child in &expr.children {
                    last = self.visit(child);
                }
                last
            }
            Kind::Assignment => {
                let share = self.visit(nodes::Assignment(expr).value());
                let targets = nodes::Assignment(expr).target().descendants();
                for variable in targets.filter(|it| it.kind == Kind::Variable) {
                    self.bind(&variable.text, share);
                }
                share
            }
            _ => {
                self.statement(expr);
                Share::None
            }
        }
    }

    fn visit_all(&mut self, exprs: &[Expr<'_>]) -> Share {
        exprs.iter().map(|it| self.visit(it)).max().unwrap_or_default()
    }

    fn statement(&mut self, expr: &Expr<'_>) {
        match expr.kind {
            Kind::Class => {
                self.definition(expr, Owner::Class(expr.name().to_lowercase()), true);
            }
            Kind::Define => {
                self.definition(expr, Owner::Other, true);
            }
            Kind::Function => {
                // With the arguments of one call, all other calls would seem to return the value too.
                let result = self.definition(expr, Owner::Other, false);
                self.follower.returns(expr.name(), result);
                self.definition(expr, Owner::Other, true);
            }
            Kind::Resource => self.resource(nodes::Resource(expr)),
            Kind::Defaults | Kind::Override => {
                let statement = nodes::Override(expr);
                self.amendment(statement.target(), statement.attributes());
            }
            Kind::Collector => {
                let statement = nodes::Collector(expr);
                self.amendment(statement.ty(), statement.attributes());
            }
            _ => {
                self.visit_all(&expr.children);
            }
        }
    }

    /// Returns its result.
    fn definition(&mut self, expr: &Expr<'_>, owner: Owner, takes_arguments: bool) -> Share {
        let outer = mem::replace(&mut self.frame, Frame::new(owner));
        let name = expr.name().to_lowercase();
        for (position, parameter) in nodes::Definition(expr).parameters().iter().enumerate() {
            let mut share = self.visit(nodes::Parameter(parameter).default());
            if takes_arguments {
                share = share.max(self.follower.parameter(&name, position, &parameter.text));
            }
            self.bind(&parameter.text, share);
        }
        let result = self.visit(nodes::Definition(expr).body());
        result.max(mem::replace(&mut self.frame, outer).returned)
    }

    fn read(&self, written: &str) -> Share {
        if written.starts_with(|c: char| c.is_ascii_digit()) {
            return self.frame.groups;
        }
        if let Some(share) = self.frame.scopes.iter().rev().find_map(|it| it.get(written)) {
            return *share;
        }
        let class = match &self.frame.owner {
            Owner::Class(class) if !written.contains("::") => Some(class.as_str()),
            _ => None,
        };
        self.follower.variable(class, written.trim_start_matches("::"))
    }

    fn bind(&mut self, name: &str, share: Share) {
        let Frame { owner, scopes, .. } = &mut self.frame;
        let is_in_lambda = scopes.len() > 1;
        let Some(scope) = scopes.last_mut() else { return };
        // Several branches may assign to one variable.
        let known = scope.entry_ref(name).or_default();
        *known = share.max(*known);
        match owner {
            _ if is_in_lambda || share == Share::None => {}
            Owner::Top => self.follower.sets_variable(name, share),
            Owner::Class(class) => self.follower.sets_variable(&format!("{class}::{name}"), share),
            Owner::Other => {}
        }
    }

    fn pair(&mut self, pair: nodes::Pair<'_, '_>) -> Share {
        let share = self.visit(pair.value());
        let Some(key) = pair.key().string() else { return share.max(self.visit(pair.key())) };
        if share != Share::None {
            self.follower.sets_member(key);
        }
        share
    }

    fn operation(&mut self, expr: &Expr<'_>) -> Share {
        let share = self.visit_all(&expr.children);
        match &*expr.text {
            "+" | "-" | "*" | "<<" => return share,
            "=~" | "!~" | "in" => self.matches(share),
            _ => {}
        }
        Share::None
    }

    fn choice(&mut self, expr: &Expr<'_>) -> Share {
        let mut result = Share::None;
        for child in &expr.children {
            let share = self.visit(child);
            if matches!(child.kind, Kind::Block | Kind::Arm) {
                result = result.max(share);
            } else if expr.kind != Kind::If {
                self.matches(share);
            }
        }
        result
    }

    fn matches(&mut self, subject: Share) {
        self.frame.groups = self.frame.groups.max(subject.min(Share::Part));
    }

    fn string(&mut self, expr: &Expr<'_>) -> Share {
        if let Some(text) = self.literal(expr) {
            return self.follower.string(&text).max(self.render(&text, true));
        }
        let mut text = String::new();
        for (at, child) in expr.children.iter().enumerate() {
            if at % 2 == 0 {
                text += &child.text;
            } else {
                text += if self.visit(child) == Share::None { "x" } else { MARK };
            }
        }
        self.built(&text).max(self.render(&text, true))
    }

    /// Returns the text of a string that interpolates at most `$module_name`.
    fn literal(&self, expr: &Expr<'_>) -> Option<String> {
        if expr.kind != Kind::Interpolated {
            return expr.string().map(str::to_owned);
        }
        let mut text = String::new();
        for (at, child) in expr.children.iter().enumerate() {
            if at % 2 == 0 {
                text += &child.text;
            } else if child.is(Kind::Variable, "module_name") {
                text += self.module?;
            } else {
                return None;
            }
        }
        Some(text)
    }

    fn built(&mut self, text: &str) -> Share {
        if !text.contains(MARK) {
            return Share::None;
        }
        self.follower.builds(text);
        Share::Part
    }

    /// Looks only at the words in the tags of a template. Any string with a tag may become an inline template.
    fn render(&mut self, template: &str, sees_variables: bool) -> Share {
        if !template.contains("<%") {
            return Share::None;
        }
        let has_value = |word: &str| {
            if sees_variables {
                // The template that it calls sees them too.
                self.read(word) != Share::None || word.ends_with("template")
            } else {
                self.follower.is_member(word)
            }
        };
        let mut pieces = template.split("<%");
        let mut text = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let (code, after) = piece.split_once("%>").unwrap_or((piece, ""));
            let mut words = code.split(|c: char| !c.is_alphanumeric() && !matches!(c, '_' | ':'));
            text += if words.any(has_value) { MARK } else { "x" };
            text += after;
        }
        self.built(&text)
    }

    fn call(&mut self, call: nodes::Call<'_, '_>) -> Share {
        let (function, arguments) = call.resolved();
        let shares: Vec<_> = arguments.iter().map(|it| self.visit(it)).collect();
        let given = shares.iter().copied().max().unwrap_or_default();
        let mut result = given.max(self.follower.result(function, call.callee().range.start));
        if let Some(lambda) = call.lambda() {
            result = result.max(self.lambda(nodes::Definition(lambda), given));
        }
        match (function, arguments) {
            ("new", [ty, ..]) | ("convert_to", [_, ty, ..]) => {
                let name = ty.type_name().unwrap_or_default();
                if name == "Sensitive" || !is_data_type(name) && name != "Deferred" {
                    self.follower.converts(name, given);
                }
            }
            ("return", _) => self.frame.returned = self.frame.returned.max(given),
            ("sprintf", [format, ..]) if given != Share::None => {
                self.built(&format.text.replace("%s", MARK));
            }
            _ => {}
        }
        match Effect::of(function) {
            Some(Effect::ReadsFile(FileUse::Rendered(language))) => {
                for name in template_arguments(language, arguments) {
                    result = result.max(self.template(name, language, given));
                }
                result.min(Share::Part)
            }
            Some(Effect::RendersText(_)) => {
                let is_written_out = arguments.iter().any(|it| it.kind == Kind::String);
                if is_written_out { result.min(Share::Part) } else { Share::Part }
            }
            Some(Effect::ReadsVariable) => {
                match arguments.first().and_then(|it| self.literal(it)) {
                    Some(path) => result.max(self.read(path.split('.').next().unwrap_or(&path))),
                    None => Share::Whole,
                }
            }
            Some(Effect::DeclaresHash | Effect::DeclaresTitles) => {
                let ty = arguments.first().and_then(Expr::string).map(str::to_lowercase);
                let owner = ty.as_deref().map(|it| it.trim_start_matches("::"));
                let owner = owner.filter(|it| *it != "class");
                let show_diff = ShowDiff::Passed;
                self.set(&Attribute { owner, name: None, share: given, show_diff });
                Share::None
            }
            _ if WRITERS.contains(&function.trim_start_matches("stdlib::")) => {
                result.min(Share::Part)
            }
            Some(_) => result,
            None => {
                for (position, share) in shares.into_iter().enumerate() {
                    self.follower.passes(function, position, share);
                }
                result
            }
        }
    }

    /// Its parameters get the arguments of the call, or their elements.
    fn lambda(&mut self, lambda: nodes::Definition<'_, '_>, arguments: Share) -> Share {
        self.frame.scopes.push(HashMap::new());
        for parameter in lambda.parameters() {
            self.bind(&parameter.text, arguments);
        }
        let result = self.visit(lambda.body());
        self.frame.scopes.pop();
        result
    }

    /// A file is only walked if it may have the value. So a template with a computed name may have it too.
    fn template(&mut self, name: &Expr<'_>, language: Language, arguments: Share) -> Share {
        let Some(name) = self.literal(name) else { return Share::Part };
        match self.follower.template(&name) {
            Some(text) if language == Language::Erb => self.render(text, true),
            Some(text) if arguments != Share::None => self.render(text, false),
            _ => Share::None,
        }
    }

    fn resource(&mut self, statement: nodes::Resource<'_, '_>) {
        let bodies = || statement.bodies().iter().map(nodes::Body);
        // A `default` body shares its attributes with the others.
        let is_shared = bodies().any(|it| it.title().symbol() == "default");
        let of_all = bodies().map(|it| show_diff(it.attributes())).max().unwrap_or(ShowDiff::On);
        for body in bodies() {
            let is_class = statement.ty().string() == Some("class");
            let owner = self.literal(if is_class { body.title() } else { statement.ty() });
            let show_diff = if is_shared { of_all } else { show_diff(body.attributes()) };
            self.attributes(owner.as_deref(), body.attributes(), show_diff);
        }
    }

    /// Walks defaults, an override or a collector. The resources that they change may have any `show_diff`.
    fn amendment(&mut self, ty: &Expr<'_>, attributes: &[Expr<'_>]) {
        self.attributes(ty.type_name(), attributes, show_diff(attributes).max(ShowDiff::Computed));
    }

    fn attributes(&mut self, owner: Option<&str>, attributes: &[Expr<'_>], show_diff: ShowDiff) {
        let owner = owner.map(|it| it.trim_start_matches("::").to_lowercase());
        for attribute in attributes {
            let share = self.visit(nodes::Attribute(attribute).value());
            let name = Some(&*attribute.text).filter(|it| *it != "*");
            self.set(&Attribute { owner: owner.as_deref(), name, share, show_diff });
        }
    }

    fn set(&mut self, attribute: &Attribute<'_>) {
        if attribute.share != Share::None {
            self.follower.sets_attribute(attribute);
        }
    }
}

fn show_diff(attributes: &[Expr<'_>]) -> ShowDiff {
    let find = |name: &str| attributes.iter().find(|it| it.text == name);
    let Some(attribute) = find("show_diff") else {
        return if find("*").is_some() { ShowDiff::Passed } else { ShowDiff::On };
    };
    let value = nodes::Attribute(attribute).value();
    match (value.kind, &*value.text) {
        (Kind::Boolean | Kind::Keyword, "true" | "undef") => ShowDiff::On,
        (Kind::Boolean, _) => ShowDiff::Off,
        (Kind::Variable, "show_diff") => ShowDiff::Passed,
        _ => ShowDiff::Computed,
    }
}
