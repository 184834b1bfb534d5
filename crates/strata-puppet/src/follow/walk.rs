//! Variables, calls and resources.

use std::mem;

use hashbrown::{HashMap, HashSet};

use super::{Attribute, Follower, Share, ShowDiff};
use crate::functions::{Effect, FileUse, template_arguments};
use crate::lower::is_data_type;
use crate::tree::{Expr, Kind, nodes};

/// The functions that write their arguments into a string, without their namespaces.
const WRITERS: [&str; 7] =
    ["join", "sprintf", "to_json", "to_json_pretty", "to_yaml", "to_toml", "join_keys_to_values"];

pub(super) struct Walk<'w, 't> {
    pub follower: &'w mut dyn Follower<'t>,
    pub module: Option<&'w str>,
    pub frame: Frame,
    /// The variables that have had the value, in any scope.
    pub carriers: HashSet<String>,
}

/// The state of the walk in one definition.
pub(super) struct Frame {
    owner: Owner,
    /// Its variables, and then those of each open lambda.
    scopes: Vec<HashMap<String, Share>>,
    /// `$1` and its kin.
    groups: Share,
    returned: Share,
    /// Whether it has had the start of a URL, or one with a placeholder for the password.
    pub has_url_pattern: bool,
}

enum Owner {
    /// Also a node definition.
    Top,
    Class(String),
    Other,
}

impl Frame {
    fn new(owner: Owner) -> Self {
        Self {
            owner,
            scopes: vec![HashMap::new()],
            groups: Share::None,
            returned: Share::None,
            has_url_pattern: false,
        }
    }

    pub(super) fn class(&self) -> Option<&str> {
        if let Owner::Class(name) = &self.owner { Some(name) } else { None }
    }

    /// Returns the largest share of any of its variables.
    pub(super) fn most(&self) -> Share {
        self.scopes.iter().flat_map(HashMap::values).copied().max().unwrap_or_default()
    }
}

impl<'w, 't> Walk<'w, 't> {
    pub(super) fn new(follower: &'w mut dyn Follower<'t>, module: Option<&'w str>) -> Self {
        Self { follower, module, frame: Frame::new(Owner::Top), carriers: HashSet::new() }
    }

    pub(super) fn visit(&mut self, expr: &Expr<'_>) -> Share {
        match expr.kind {
            Kind::Variable => self.read(&expr.text),
            Kind::String | Kind::Interpolated => self.string(expr),
            Kind::Call => self.call(nodes::Call(expr)),
            Kind::Parentheses | Kind::List | Kind::Hash => self.visit_all(&expr.children),
            Kind::Pair => self.pair(nodes::Pair(expr)),
            Kind::Unary | Kind::Binary => self.operation(expr),
            Kind::If | Kind::Case | Kind::Selector => self.choice(expr),
            Kind::Access => self.access(nodes::Access(expr)),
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
        if expr.kind == Kind::Define {
            let title = self.follower.parameter(&name, usize::MAX, "title");
            self.bind("title", title);
            self.bind("name", title.max(self.follower.parameter(&name, usize::MAX, "name")));
        }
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

    pub(super) fn read(&self, written: &str) -> Share {
        if written.starts_with(|c: char| c.is_ascii_digit()) {
            return self.frame.groups;
        }
        if let Some(share) = self.frame.scopes.iter().rev().find_map(|it| it.get(written)) {
            return *share;
        }
        let class = self.frame.class().filter(|_| !written.contains("::"));
        self.follower.variable(class, written.trim_start_matches("::"))
    }

    /// Reads the variable that an argument of `getvar` names, with an optional dotted path.
    fn read_by_name(&self, name: &Expr<'_>) -> Share {
        if let Some(path) = self.literal(name) {
            return self.read(path.split('.').next().unwrap_or(&path));
        }
        let (start, end) = match (name.kind, &name.children[..]) {
            (Kind::Interpolated, [first, .., last]) => (first.name(), &*last.text),
            _ => ("", ""),
        };
        if let Some((variable, _)) = start.split_once('.') {
            return self.read(variable);
        }
        let end = end.split('.').next().unwrap_or(end);
        let of_others = self.follower.variables_like(start, end);
        if start.contains("::") { of_others } else { of_others.max(self.frame.most()) }
    }

    fn bind(&mut self, name: &str, share: Share) {
        if share != Share::None {
            self.carriers.insert(name.to_owned());
        }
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

    fn access(&mut self, access: nodes::Access<'_, '_>) -> Share {
        self.visit_all(access.keys());
        let target = access.target();
        let is_resource = target.kind == Kind::Access && target.type_name().is_some();
        match access.keys().first().and_then(Expr::string) {
            Some(name) if is_resource => self.follower.attribute(name),
            _ => self.visit(target),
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
            ("getparam", [_, name]) => {
                result = result.max(self.follower.attribute(name.string().unwrap_or_default()));
            }
            _ => {}
        }
        if given != Share::None && self.frame.has_url_pattern {
            self.follower.may_conceal(Share::Part);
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
                let of_text = if is_written_out { Share::None } else { self.unknown_template() };
                result.max(of_text).min(Share::Part)
            }
            Some(Effect::ReadsVariable) => {
                result.max(arguments.first().map_or(Share::None, |it| self.read_by_name(it)))
            }
            Some(Effect::DeclaresHash | Effect::DeclaresTitles) => {
                let ty = arguments.first().and_then(Expr::string).map(normal);
                let owner = ty.as_deref().filter(|it| *it != "class");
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

    fn resource(&mut self, statement: nodes::Resource<'_, '_>) {
        let bodies = || statement.bodies().iter().map(nodes::Body);
        // A `default` body shares its attributes with the others.
        let is_shared = bodies().any(|it| it.title().symbol() == "default");
        let of_all = bodies().map(|it| show_diff(it.attributes())).max().unwrap_or(ShowDiff::On);
        for body in bodies() {
            let is_class = statement.ty().string() == Some("class");
            let owner = self.literal(if is_class { body.title() } else { statement.ty() });
            let show_diff = if is_shared { of_all } else { show_diff(body.attributes()) };
            let owner = owner.as_deref().map(normal);
            let share = self.visit(body.title());
            self.set(&Attribute { owner: owner.as_deref(), name: Some("title"), share, show_diff });
            self.attributes(owner.as_deref(), body.attributes(), show_diff);
        }
    }

    /// Walks defaults, an override or a collector. The resources that they change may have any `show_diff`.
    fn amendment(&mut self, ty: &Expr<'_>, attributes: &[Expr<'_>]) {
        self.attributes(
            ty.type_name().map(normal).as_deref(),
            attributes,
            show_diff(attributes).max(ShowDiff::Computed),
        );
    }

    fn attributes(&mut self, owner: Option<&str>, attributes: &[Expr<'_>], show_diff: ShowDiff) {
        for attribute in attributes {
            let share = self.visit(nodes::Attribute(attribute).value());
            let name = Some(&*attribute.text).filter(|it| *it != "*");
            self.set(&Attribute { owner, name, share, show_diff });
        }
    }

    fn set(&mut self, attribute: &Attribute<'_>) {
        if attribute.share != Share::None {
            self.follower.sets_attribute(attribute);
        }
    }
}

fn normal(name: &str) -> String {
    name.trim_start_matches("::").to_lowercase()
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
