//! Definitions, variables and operators.

use std::mem;

use hashbrown::{HashMap, HashSet};

use super::resources::{is_relationship, referenced};
use super::{ANY, Follower, Position, Share};
use crate::tree::{Expr, Kind, nodes};

pub(super) struct Walk<'w, 't> {
    pub follower: &'w mut dyn Follower<'t>,
    pub module: Option<&'w str>,
    pub frame: Frame,
    /// The variables that have had the value, in any scope.
    pub carriers: HashSet<String>,
    /// The results of the lambdas that get their last result as an argument, by their offsets.
    pub fed_back: HashMap<usize, Share>,
}

/// The state of the walk in one definition.
pub(super) struct Frame {
    owner: Owner,
    /// Its variables, and then those of each open lambda.
    scopes: Vec<HashMap<String, Share>>,
    /// `$1` and its kin.
    groups: Share,
    pub returned: Share,
    /// Whether an assignment may not happen.
    is_in_branch: bool,
    /// Whether it has had a URL with a password, or the part after one.
    pub has_url_piece: bool,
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
            is_in_branch: false,
            has_url_piece: false,
        }
    }

    fn class(&self) -> Option<&str> {
        if let Owner::Class(name) = &self.owner { Some(name) } else { None }
    }

    pub(super) fn open_scope(&mut self) {
        self.scopes.push(HashMap::new());
    }

    pub(super) fn close_scope(&mut self) {
        self.scopes.pop();
    }

    /// Returns the largest share of any of its variables.
    fn most(&self) -> Share {
        self.scopes.iter().flat_map(HashMap::values).copied().max().unwrap_or_default()
    }
}

impl<'w, 't> Walk<'w, 't> {
    pub(super) fn new(follower: &'w mut dyn Follower<'t>, module: Option<&'w str>) -> Self {
        let frame = Frame::new(Owner::Top);
        Self { follower, module, frame, carriers: HashSet::new(), fed_back: HashMap::new() }
    }

    pub(super) fn visit(&mut self, expr: &Expr<'_>) -> Share {
        match expr.kind {
            Kind::Variable => self.read(&expr.text),
            Kind::String | Kind::Interpolated => {
                self.string(expr).max(self.follower.literal(expr.range.start))
            }
            Kind::Number | Kind::Name | Kind::Word => self.follower.literal(expr.range.start),
            Kind::Call => self.call(nodes::Call(expr)),
            Kind::Parentheses | Kind::List | Kind::Hash => self.visit_all(&expr.children),
            Kind::Pair => self.pair(nodes::Pair(expr)),
            Kind::Unary | Kind::Binary => self.operation(expr),
            Kind::If | Kind::Case | Kind::Selector => self.choice(expr),
            Kind::Access | Kind::Type => self.access(expr),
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
                    // Without the assignment, the name means a variable of an outer scope.
                    let is_optional = self.frame.is_in_branch;
                    let outer = if is_optional { self.read(&variable.text) } else { Share::None };
                    self.bind(&variable.text, share.max(outer));
                }
                share
            }
            _ => {
                self.statement(expr);
                Share::None
            }
        }
    }

    pub(super) fn visit_all(&mut self, exprs: &[Expr<'_>]) -> Share {
        exprs.iter().map(|it| self.visit(it)).max().unwrap_or_default()
    }

    fn statement(&mut self, expr: &Expr<'_>) {
        match expr.kind {
            Kind::Class | Kind::Define => {
                self.definition(expr, &expr.name().to_lowercase(), true);
            }
            Kind::Function => {
                // With the arguments of one call, all other calls would seem to return the value too.
                let result = self.definition(expr, expr.name(), false);
                self.follower.returns(expr.name(), result);
                self.definition(expr, expr.name(), true);
            }
            Kind::Resource => self.resource(nodes::Resource(expr)),
            Kind::Defaults | Kind::Override | Kind::Collector => self.amendment(expr),
            _ => {
                self.visit_all(&expr.children);
            }
        }
    }

    /// Returns its result.
    fn definition(&mut self, expr: &Expr<'_>, name: &str, takes_arguments: bool) -> Share {
        let owner =
            if expr.kind == Kind::Class { Owner::Class(name.to_owned()) } else { Owner::Other };
        let outer = mem::replace(&mut self.frame, Frame::new(owner));
        if expr.kind == Kind::Define {
            let title = self.follower.parameter(name, "title");
            self.bind("title", title);
            self.bind("name", title.max(self.follower.parameter(name, "name")));
        }
        for (at, parameter) in nodes::Definition(expr).parameters().iter().enumerate() {
            let given = match (expr.kind, parameter.kind) {
                _ if !takes_arguments => Share::None,
                (Kind::Function, Kind::Rest) => self.follower.argument(name, Position::Any),
                (Kind::Function, _) => self.follower.argument(name, Position::At(at)),
                _ => self.follower.parameter(name, &parameter.text),
            };
            self.parameter(parameter, given);
        }
        let result = self.visit(nodes::Definition(expr).body());
        result.max(mem::replace(&mut self.frame, outer).returned)
    }

    pub(super) fn parameter(&mut self, parameter: &Expr<'_>, given: Share) {
        let share = given.max(self.visit(nodes::Parameter(parameter).default()));
        // A plain value fails there, but is meant as a secret.
        if nodes::Parameter(parameter).ty().type_name() == Some("Sensitive") {
            self.follower.converts("Sensitive", share);
        }
        self.bind(&parameter.text, share);
    }

    /// Returns the largest share of all that a template here may read.
    pub(super) fn visible(&self) -> Share {
        self.frame.most().max(self.follower.visible(self.frame.class()))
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
    pub(super) fn read_by_name(&self, name: &Expr<'_>) -> Share {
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

    /// A reference has the value if an attribute of its resource may have it, because any code can read that later.
    fn access(&mut self, expr: &Expr<'_>) -> Share {
        let access = nodes::Access(expr);
        self.visit_all(access.keys());
        if let Some(owner) = referenced(expr) {
            return self.follower.attribute(&owner, ANY);
        }
        match (referenced(access.target()), access.keys()) {
            (Some(owner), [name]) => self.follower.attribute(&owner, name.string().unwrap_or(ANY)),
            _ => self.visit(access.target()),
        }
    }

    fn pair(&mut self, pair: nodes::Pair<'_, '_>) -> Share {
        let share = self.visit(pair.value());
        let key = pair.key().string();
        if key.is_some_and(is_relationship)
            && pair.value().descendants().any(|it| it.kind == Kind::Type)
        {
            return Share::None;
        }
        // A computed key before a whole hash is a title.
        if share != Share::None && (key.is_some() || pair.value().kind != Kind::Hash) {
            self.follower.sets_member(key.unwrap_or(ANY));
        }
        if key.is_some() { share } else { share.max(self.visit(pair.key())) }
    }

    fn operation(&mut self, expr: &Expr<'_>) -> Share {
        let share = self.visit_all(&expr.children);
        // `{} + ['password', $pin]` is a hash.
        let is_pair = |it: &Expr<'_>| it.kind == Kind::List && it.children.len() > 1;
        if share != Share::None && expr.text == "+" && expr.descendants().any(is_pair) {
            self.follower.sets_member(ANY);
        }
        match &*expr.text {
            "+" | "-" | "*" | "<<" => return share,
            "=~" | "!~" | "in" => self.matches(share),
            _ => {}
        }
        Share::None
    }

    fn choice(&mut self, expr: &Expr<'_>) -> Share {
        let was_in_branch = mem::replace(&mut self.frame.is_in_branch, true);
        let mut result = Share::None;
        for child in &expr.children {
            let share = self.visit(child);
            if matches!(child.kind, Kind::Block | Kind::Arm) {
                result = result.max(share);
            } else if expr.kind != Kind::If {
                self.matches(share);
            }
        }
        self.frame.is_in_branch = was_in_branch;
        result
    }

    fn matches(&mut self, subject: Share) {
        self.frame.groups = self.frame.groups.max(subject.min(Share::Part));
    }
}
