//! Builds the [graph of flows](crate::flows) in one walk of the tree.
//!
//! The walk carries the vertex that takes the value of the current expression. Conditions and keys in
//! brackets have none.
//!
//! One wrapped configuration file must not make each of its settings a secret. So a vertex that joins several
//! values has a looser [`Tie`] to them:
//!
//! ```puppet
//! $copy = pick($login['pin'], $fallback)     # whole: `$login['pin']` and `$fallback`
//! $line = "${host}:${lookup('pin')}"         # in a string: the lookup; a part: `$host`
//! Sensitive("${user}:${copy}")               # in a string: `$user` and `$copy`
//! ```

mod ports;

use std::ops::Range;

use hashbrown::HashMap;
use strata_value::Key;

use crate::flows::{Binding, Flows, Shape, Tie, Vertex, VertexId};
use crate::functions::Effect;
use crate::lower::is_data_type;
use crate::tree::{Expr, Kind, nodes};

/// Each use of a variable that holds a type copies its names. With more, the type counts as `Sensitive`.
const MAX_NAMES_IN_VARIABLE: usize = 64;

/// The entries of `Signatures::lookups` for each call, by the call's range.
type Calls = HashMap<Range<usize>, Range<usize>>;

pub(super) fn flows(root: &Expr<'_>, calls: &Calls) -> Flows {
    let mut walk =
        Walk { calls, flows: Flows::default(), scopes: Vec::new(), types: HashMap::new() };
    walk.definition(root, None, None);
    walk.flows
}

/// Lists the names in a type that are `Sensitive` or may be aliases.
pub(super) fn names_in(ty: &Expr<'_>) -> Vec<String> {
    let names = ty.descendants().filter(|it| may_be_sensitive(it));
    names.map(|it| it.name().to_owned()).collect()
}

struct Walk<'a> {
    calls: &'a Calls,
    flows: Flows,
    scopes: Vec<Scope<'a>>,
    /// The names of the types in variables, as in `$type = Optional[Db::Login]`.
    types: HashMap<VertexId, Vec<Key>>,
}

struct Scope<'a> {
    owner: &'a Expr<'a>,
    variables: HashMap<&'a str, VertexId>,
}

/// The vertex that takes a value.
#[derive(Clone, Copy)]
struct Target {
    vertex: VertexId,
    takes: Takes,
}

#[derive(Clone, Copy, PartialEq)]
enum Takes {
    All,
    /// A variable that is just one part of a string, a list or a hash has a loose tie.
    Copies,
    /// The expression is inside such a string, list or hash.
    Lookups,
}

impl Target {
    fn of_part(self) -> Self {
        if self.takes == Takes::Copies { Self { takes: Takes::Lookups, ..self } } else { self }
    }
}

impl<'a> Walk<'a> {
    fn visit(&mut self, expr: &'a Expr<'a>, target: Option<Target>) {
        match expr.kind {
            Kind::Variable => self.read(&expr.text, target),
            Kind::Call => self.call(expr, target),
            Kind::Assignment => self.assignment(nodes::Assignment(expr), target),
            Kind::Class | Kind::Define | Kind::Function | Kind::Node => {
                self.definition(expr, None, None);
            }
            Kind::Parentheses => self.visit_all(&expr.children, target),
            Kind::Unary | Kind::Binary if matches!(&*expr.text, "+" | "-" | "*" | "<<") => {
                self.visit_all(&expr.children, target);
            }
            Kind::Interpolated if has_one_value(expr) => self.visit_all(&expr.children, target),
            Kind::Interpolated => {
                let target = self.loosened(target, Tie::InString);
                self.visit_all(&expr.children, target.map(Target::of_part));
            }
            Kind::List => {
                let target = self.reshaped(target, Shape::Other);
                self.visit_all(&expr.children, target.map(Target::of_part));
            }
            Kind::Hash => self.hash(expr, target),
            Kind::Resource => self.resource(nodes::Resource(expr)),
            Kind::Access => {
                let whole = nodes::Access(expr).target();
                let shape = shape_of_access(nodes::Access(expr).keys());
                // An unknown member of each user would hide who the users are.
                let is_vague = matches!(shape, Shape::Other) && self.is_parameter_of_lambda(whole);
                let target = if is_vague { None } else { self.reshaped(target, shape) };
                self.visit(whole, target);
                self.visit_all(nodes::Access(expr).keys(), None);
            }
            Kind::If | Kind::Case | Kind::Selector => {
                for child in &expr.children {
                    let is_branch = matches!(child.kind, Kind::Block | Kind::Arm);
                    self.visit(child, if is_branch { target } else { None });
                }
            }
            // The value of each of these is its last child.
            Kind::Block | Kind::Arm | Kind::Pair => {
                if let Some((last, others)) = expr.children.split_last() {
                    self.visit_all(others, None);
                    self.visit(last, target);
                }
            }
            _ => self.visit_all(&expr.children, None),
        }
    }

    fn visit_all(&mut self, exprs: &'a [Expr<'a>], target: Option<Target>) {
        for expr in exprs {
            self.visit(expr, target);
        }
    }

    fn hash(&mut self, hash: &'a Expr<'a>, target: Option<Target>) {
        for child in &hash.children {
            let name = nodes::Pair(child).key().string().filter(|_| child.kind == Kind::Pair);
            let Some((name, whole)) = name.zip(target) else {
                let target = self.reshaped(target, Shape::Other);
                self.visit(child, target.map(Target::of_part));
                continue;
            };
            let vertex = self.vertex(target);
            self.flows.vertices[vertex].shape = Shape::Entry(Key::new(name));
            if whole.takes != Takes::All {
                self.flows.vertices[vertex].tie = Tie::Part;
            }
            self.visit(child, Some(Target { vertex, ..whole }));
        }
    }

    fn call(&mut self, expr: &'a Expr<'a>, target: Option<Target>) {
        let call = nodes::Call(expr);
        if let Some(lookups) = self.calls.get(&expr.range) {
            return self.lookup(call, lookups.clone(), target);
        }
        let (function, arguments) = call.resolved();
        let effect = Effect::of(function);
        let keeps_members =
            matches!(function, "pick" | "merge" | "deep_merge") && call.lambda().is_none();
        if matches!(effect, Some(Effect::ReadsFile(_) | Effect::RendersText(_))) {
            return self.template(function, arguments, target);
        }
        let target = if keeps_members { target } else { self.reshaped(target, Shape::Other) };
        if self.pass_arguments(call, target) {
            return;
        }
        let target = match (function, arguments) {
            ("new", [ty, ..]) | ("convert_to", [_, ty, ..]) => self.conversion(ty, target),
            ("assert_type", [ty, ..]) => self.assertion(ty, target),
            (_, [path, ..]) if effect == Some(Effect::ReadsVariable) => {
                if let Some(name) = path.string().and_then(|path| path.split('.').next()) {
                    self.read(name, target);
                }
                target
            }
            _ => target,
        };
        let Some(lambda) = call.lambda() else { return self.visit_all(call.arguments(), target) };
        // The parameters of a lambda get the arguments, or their elements.
        let vertex = self.vertex(target);
        self.visit_all(call.arguments(), Some(Target { vertex, takes: Takes::All }));
        let element = self.vertex(None);
        self.flows.vertices[element].inputs.push(vertex);
        self.flows.vertices[element].shape =
            if matches!(function, "then" | "with") { Shape::Same } else { Shape::Element };
        self.definition(lambda, Some(element), target);
    }

    fn lookup(&mut self, call: nodes::Call<'a, 'a>, lookups: Range<usize>, target: Option<Target>) {
        let vertex = self.vertex(target);
        self.flows.vertices[vertex].lookups = lookups;
        let fallback = Some(Target { vertex, takes: Takes::Copies });
        for (position, argument) in call.arguments().iter().enumerate() {
            // A wrapped default says as much about the key as a type does.
            self.require(argument, vertex);
            let argument = argument.without_parentheses();
            if argument.kind == Kind::Hash {
                let fallback = self.reshaped(fallback, Shape::Other);
                for (name, value) in argument.pairs() {
                    let is_option = matches!(name.string(), Some("name" | "merge"));
                    self.visit(value, if is_option { None } else { fallback });
                }
            } else {
                // The default is the second argument of `hiera`, and the fourth of `lookup`.
                self.visit(argument, if matches!(position, 1 | 3) { fallback } else { None });
            }
        }
        if let Some(lambda) = call.lambda() {
            self.definition(lambda, None, fallback);
        }
    }

    /// Returns the target for a value that is converted to a type on its way to `target`.
    fn conversion(&mut self, ty: &Expr<'_>, target: Option<Target>) -> Option<Target> {
        let names = self.type_names(ty);
        if names.is_empty() {
            return target;
        }
        let vertex = self.vertex(target);
        self.flows.converted.extend(names.into_iter().map(|name| (name, vertex)));
        Some(Target { vertex, takes: Takes::All })
    }

    /// Like [`Self::conversion`], for a value that must have the type already.
    fn assertion(&mut self, ty: &Expr<'_>, target: Option<Target>) -> Option<Target> {
        if self.type_names(ty).is_empty() {
            return target;
        }
        let vertex = self.vertex(target);
        self.require(ty, vertex);
        Some(Target { vertex, takes: Takes::All })
    }

    fn assignment(&mut self, assignment: nodes::Assignment<'a, 'a>, target: Option<Target>) {
        let (left, value) = (assignment.target(), assignment.value());
        let vertex = self.vertex(target);
        let mut takes = Takes::Copies;
        if left.kind == Kind::List {
            takes = Takes::All;
            self.flows.vertices[vertex].shape = Shape::Other;
        }
        self.visit(value, Some(Target { vertex, takes }));

        // The options of a lookup may be in a variable too.
        let ty = value.get("value_type").unwrap_or(value).without_parentheses();
        let may_be_type = ty.type_name().is_some() || ty.kind == Kind::Variable;
        let mut names = if may_be_type { self.type_names(ty) } else { Vec::new() };
        for variable in left.descendants().filter(|it| it.kind == Kind::Variable) {
            let bound = self.bind(&variable.text, Binding::Assignment);
            self.flows.vertices[bound].inputs.push(vertex);
            if !names.is_empty() {
                let known = self.types.entry(bound).or_default();
                known.append(&mut names);
                if known.len() > MAX_NAMES_IN_VARIABLE {
                    *known = vec![Key::new("Sensitive")];
                }
            }
        }
    }

    /// Walks anything that has a scope. `arguments` flow into its parameters, and its result into `target`.
    fn definition(
        &mut self,
        owner: &'a Expr<'a>,
        arguments: Option<VertexId>,
        mut target: Option<Target>,
    ) {
        self.scopes.push(Scope { owner, variables: HashMap::new() });
        if matches!(owner.kind, Kind::Block | Kind::Node) {
            self.visit_all(&owner.children, None);
        } else {
            let definition = nodes::Definition(owner);
            for (position, parameter) in definition.parameters().iter().enumerate() {
                let vertex = self.bind(&parameter.text, Binding::Parameter);
                self.flows.vertices[vertex].port = ports::of_parameter(owner, position, parameter);
                self.flows.vertices[vertex].inputs.extend(arguments);
                let parameter = nodes::Parameter(parameter);
                self.require(parameter.ty(), vertex);
                self.visit(parameter.default(), Some(Target { vertex, takes: Takes::Copies }));
            }
            if owner.kind == Kind::Function {
                let vertex = self.port(&format!("{}#result", owner.name()));
                target = Some(Target { vertex, takes: Takes::Copies });
            }
            if let Some(ty) = definition.return_type() {
                target = self.assertion(ty, target);
            }
            self.visit(definition.body(), target);
        }
        self.scopes.pop();
    }

    fn require(&mut self, ty: &Expr<'_>, vertex: VertexId) {
        for name in self.type_names(ty) {
            self.flows.typed.push((name, vertex));
        }
    }

    fn type_names(&self, ty: &Expr<'_>) -> Vec<Key> {
        let mut names = Vec::new();
        for part in ty.descendants() {
            if may_be_sensitive(part) {
                names.push(Key::new(part.name()));
            } else if part.kind == Kind::Variable
                && let Some(variable) = self.local(&part.text)
                && let Some(of_variable) = self.types.get(&variable)
            {
                names.extend(of_variable);
            }
        }
        names
    }

    fn read(&mut self, written: &str, target: Option<Target>) {
        let is_part = target.is_some_and(|it| it.takes == Takes::Lookups);
        let target = if is_part { self.loosened(target, Tie::Part) } else { target };
        let Some(target) = target else { return };
        if let Some(variable) = self.local(written) {
            return self.flows.vertices[target.vertex].inputs.push(variable);
        }
        // It belongs to another class, to the top scope, or to the parent class.
        let outer = self.named(written.trim_start_matches("::"));
        self.flows.vertices[target.vertex].inputs.push(outer);
        if !written.contains("::")
            && let Some(scope) = self.scopes.iter().rfind(|it| it.owner.kind != Kind::Lambda)
            && let Some(parent) = nodes::Definition(scope.owner).parent()
        {
            let inherited = self.named(&qualified(parent, written));
            self.flows.vertices[target.vertex].inputs.push(inherited);
        }
    }

    fn is_parameter_of_lambda(&self, expr: &Expr<'_>) -> bool {
        let mut lambdas = self.scopes.iter().rev().take_while(|it| it.owner.kind == Kind::Lambda);
        let vertex = lambdas.find_map(|scope| scope.variables.get(&*expr.text));
        expr.kind == Kind::Variable
            && vertex.is_some_and(|it| self.flows.vertices[*it].binding == Binding::Parameter)
    }

    fn local(&self, name: &str) -> Option<VertexId> {
        for scope in self.scopes.iter().rev() {
            let found = scope.variables.get(name);
            if found.is_some() || scope.owner.kind != Kind::Lambda {
                return found.copied();
            }
        }
        None
    }

    fn bind(&mut self, name: &'a str, binding: Binding) -> VertexId {
        let mut scope = self.scopes.pop().expect("the walk starts with the scope of the file");
        // Several branches may assign to one variable.
        let vertex = *scope.variables.entry(name).or_insert_with(|| {
            let vertex = match scope.owner.kind {
                Kind::Class => self.named(&qualified(scope.owner, name)),
                Kind::Block | Kind::Node => self.named(name),
                _ => self.vertex(None),
            };
            let bound = &mut self.flows.vertices[vertex];
            bound.binding = binding;
            bound.carrier = match scope.owner.kind {
                Kind::Define => Some(Key::new(&qualified(scope.owner, name))),
                _ => bound.name,
            };
            vertex
        });
        self.scopes.push(scope);
        vertex
    }

    fn named(&mut self, name: &str) -> VertexId {
        let name = Key::new(name);
        let Flows { by_name, vertices, .. } = &mut self.flows;
        *by_name.entry(name).or_insert_with(|| {
            vertices.push(Vertex { name: Some(name), ..Vertex::default() });
            vertices.len() - 1
        })
    }

    /// Returns the target for a value that changes its shape on its way to `target`.
    fn reshaped(&mut self, target: Option<Target>, shape: Shape) -> Option<Target> {
        let takes = target?.takes;
        let vertex = self.vertex(target);
        self.flows.vertices[vertex].shape = shape;
        Some(Target { vertex, takes })
    }

    /// Returns the target for a value that is one of several on their way to `target`.
    fn loosened(&mut self, target: Option<Target>, tie: Tie) -> Option<Target> {
        let target = self.reshaped(target, Shape::Other)?;
        self.flows.vertices[target.vertex].tie = tie;
        Some(target)
    }

    /// Adds a vertex that flows into `target`.
    fn vertex(&mut self, target: Option<Target>) -> VertexId {
        let vertex = self.flows.vertices.len();
        self.flows.vertices.push(Vertex::default());
        if let Some(target) = target {
            self.flows.vertices[target.vertex].inputs.push(vertex);
        }
        vertex
    }
}

/// Only a plain name selects a member, because a dotted key must be able to spell it.
fn shape_of_access(keys: &[Expr<'_>]) -> Shape {
    let is_plain = |name: &&str| {
        name.starts_with(char::is_alphabetic) && !name.contains(['.', '"', '\'', ' '])
    };
    let [key] = keys else { return Shape::Other };
    key.string().filter(is_plain).map_or(Shape::Other, |name| Shape::Member(Key::new(name)))
}

fn may_be_sensitive(expr: &Expr<'_>) -> bool {
    expr.kind == Kind::Type
        && (expr.name().eq_ignore_ascii_case("Sensitive") || !is_data_type(expr.name()))
}

/// Recognizes `"${pin}"` and `"pin = ${pin}\n"`, where nothing else can be the secret.
fn has_one_value(string: &Expr<'_>) -> bool {
    string.children.len() == 3
}

fn qualified(class: &Expr<'_>, variable: &str) -> String {
    format!("{}::{variable}", class.name().to_lowercase())
}
