//! Walks a tree and fills in its [`Signatures`].

mod declarations;
mod flows;
mod inline;
mod lookups;
mod scope;

use std::collections::BTreeSet;
use std::mem;
use std::ops::Range;

use hashbrown::HashMap;
use strata_diagnostics::{SourceFile, Span};

use crate::pattern::HOLE;
use crate::tree::{Expr, Kind, nodes};
use crate::{
    Alias, Assignment, Context, Definition, Excerpt, Language, Node, NodeMatch, Owner, Parameter,
    Part, Signatures,
};
use scope::Scopes;

pub(crate) fn signatures(file: &SourceFile, root: &Expr<'_>, language: Language) -> Signatures {
    let owner = if language == Language::Manifest { Owner::Top } else { Owner::Other };
    let mut collector = Collector::run(file, root, owner);
    collector.read_inline_templates();
    Signatures {
        variables: collector.variables.into_iter().collect(),
        modules: collector.modules.into_iter().collect(),
        flows: flows::flows(root, &collector.calls),
        ..collector.found
    }
}

struct Collector<'a> {
    file: &'a SourceFile,
    found: Signatures,
    variables: BTreeSet<String>,
    modules: BTreeSet<String>,
    context: Context,
    may_have_returned: bool,
    scopes: Scopes<'a>,
    /// The entries of `found.lookups` for each call, by the call's range.
    calls: HashMap<Range<usize>, Range<usize>>,
    inline_templates: Vec<(&'a Expr<'a>, Language)>,
}

impl<'a> Collector<'a> {
    fn run(file: &'a SourceFile, root: &'a Expr<'a>, owner: Owner) -> Self {
        let mut collector = Self {
            file,
            found: Signatures::default(),
            variables: BTreeSet::new(),
            modules: BTreeSet::new(),
            context: Context { owner, conditional: false },
            may_have_returned: false,
            scopes: Scopes::default(),
            calls: HashMap::new(),
            inline_templates: Vec::new(),
        };
        collector.scopes.enter(root);
        collector.visit(root);
        collector
    }

    fn span(&self, expr: &Expr<'_>) -> Span {
        self.file.span(expr.range.clone())
    }

    fn visit(&mut self, expr: &'a Expr<'a>) {
        let children = expr.children.as_slice();
        match expr.kind {
            Kind::Name | Kind::Type | Kind::Variable => self.reference(expr),
            Kind::Class | Kind::Define | Kind::Function | Kind::Node => self.owner(expr),
            Kind::If | Kind::Case | Kind::Selector => self.branches(nodes::Choice(expr)),
            Kind::Binary if matches!(&*expr.text, "and" | "or") => {
                self.branches(nodes::Choice(expr));
            }
            Kind::Parameter | Kind::Rest => {
                self.conditionally(children);
                self.scopes.bind(&expr.text, None);
            }
            Kind::Call => self.call(expr),
            _ => self.visit_all(children),
        }
        match expr.kind {
            Kind::Assignment => {
                let assignment = nodes::Assignment(expr);
                self.assign(assignment.target(), Some(assignment.value()));
            }
            Kind::Alias => self.alias(nodes::Alias(expr)),
            Kind::Resource if nodes::Resource(expr).ty().string() == Some("class") => {
                self.class_resource(nodes::Resource(expr).bodies());
            }
            Kind::Access if expr.type_name() == Some("Class") => {
                children.iter().filter_map(Expr::string).for_each(|class| self.refer_to(class));
            }
            _ => {}
        }
    }

    fn visit_all(&mut self, exprs: &'a [Expr<'a>]) {
        for expr in exprs {
            self.visit(expr);
        }
    }

    fn branches(&mut self, choice: nodes::Choice<'a, 'a>) {
        self.visit(choice.subject());
        self.conditionally(choice.branches());
    }

    fn conditionally(&mut self, exprs: &'a [Expr<'a>]) {
        let before = mem::replace(&mut self.context.conditional, true);
        self.visit_all(exprs);
        self.context.conditional = before || self.may_have_returned;
    }

    fn call(&mut self, call: &'a Expr<'a>) {
        let lambda = nodes::Call(call).lambda();
        self.visit_all(nodes::Call(call).callee_and_arguments());
        let (function, arguments) = call.call().unwrap_or_default();
        match (function, arguments, lambda) {
            ("each", [list], Some(lambda)) if declarations::includes_its_parameter(lambda) => {
                self.include(std::slice::from_ref(list));
            }
            (.., Some(lambda)) => {
                self.scopes.enter(lambda);
                self.conditionally(&lambda.children);
                self.scopes.leave();
            }
            _ => {}
        }
        // Outside a lambda, `next` also leaves the class.
        if function == "return" || (function == "next" && !self.scopes.in_lambda()) {
            (self.may_have_returned, self.context.conditional) = (true, true);
        }
        self.declaring_call(function, arguments);
        let (function, arguments) =
            lookups::deferred(function, arguments).unwrap_or((function, arguments));
        self.lookup_call(call, function, arguments);
        self.template_call(function, arguments);
    }

    fn reference(&mut self, expr: &Expr<'_>) {
        let name = expr.name();
        if name.contains("::") {
            self.refer_to(name);
            if expr.kind == Kind::Variable && !self.variables.contains(name) {
                self.variables.insert(name.replace(HOLE, "*"));
            }
        }
    }

    fn refer_to(&mut self, name: &str) {
        if let Some(module) = name.split(':').find(|segment| !segment.is_empty())
            && !self.modules.contains(module)
            && !module.contains(HOLE)
        {
            self.modules.insert(module.to_lowercase());
        }
    }

    fn owner(&mut self, expr: &'a Expr<'a>) {
        let context = Context { owner: self.define(expr), conditional: false };
        let outer = (self.context, self.may_have_returned);
        (self.context, self.may_have_returned) = (context, false);
        self.scopes.enter(expr);
        self.visit_all(&expr.children);
        self.scopes.leave();
        (self.context, self.may_have_returned) = outer;
    }

    fn define(&mut self, expr: &Expr<'_>) -> Owner {
        match expr.kind {
            Kind::Class => {
                if let Some(parent) = nodes::Definition(expr).parent() {
                    self.refer_to(&parent.text);
                }
                self.found.classes.push(self.definition(expr));
                Owner::Class(self.found.classes.len() - 1)
            }
            Kind::Node => {
                let matches = nodes::Node(expr).names().iter().map(node_match).collect();
                self.found.nodes.push(Node { matches, span: self.span(expr) });
                Owner::Node(self.found.nodes.len() - 1)
            }
            Kind::Define => {
                self.found.defined_types.push(self.definition(expr));
                Owner::Other
            }
            _ => Owner::Other,
        }
    }

    fn definition(&self, expr: &Expr<'_>) -> Definition {
        let parameters = nodes::Definition(expr).parameters().iter().map(|parameter| Parameter {
            name: parameter.text.to_string(),
            span: self.span(parameter),
            ty: self.excerpt(nodes::Parameter(parameter).ty()),
            default: self.excerpt(nodes::Parameter(parameter).default()),
        });
        Definition {
            name: expr.name().to_owned(),
            span: self.span(expr),
            parameters: parameters.collect(),
            inherits: nodes::Definition(expr).parent().map(|parent| parent.name().to_owned()),
        }
    }

    fn excerpt(&self, expr: &Expr<'_>) -> Option<Excerpt> {
        let text = &self.file.text()[expr.range.clone()];
        (expr.kind != Kind::Absent).then(|| Excerpt { text: text.into(), span: self.span(expr) })
    }

    fn alias(&mut self, alias: nodes::Alias<'_, '_>) {
        let name = alias.name();
        if let (Kind::Type, Some(ty)) = (name.kind, self.excerpt(alias.ty())) {
            self.found.aliases.push(Alias {
                name: name.text.to_string(),
                span: self.span(name),
                ty,
                names: flows::names_in(alias.ty()),
            });
        }
    }

    fn assign(&mut self, target: &'a Expr<'a>, value: Option<&'a Expr<'a>>) {
        if target.kind == Kind::List {
            target.children.iter().for_each(|target| self.assign(target, None));
        } else if target.kind == Kind::Variable {
            if self.context.owner != Owner::Other && !self.scopes.in_lambda() {
                self.found.assignments.push(Assignment {
                    name: target.name().to_owned(),
                    span: self.span(target),
                    context: self.context,
                    value: value
                        .map_or_else(|| Part::Computed.into(), |value| self.scopes.pattern(value)),
                });
            }
            self.scopes.bind(&target.text, value.map(|value| (value, self.context.conditional)));
        }
    }
}

fn node_match(name: &Expr<'_>) -> NodeMatch {
    match (name.kind, name.text.to_lowercase()) {
        (Kind::Regex, _) => NodeMatch::Regex(name.text.replace("\\/", "/")),
        // Puppet treats the quoted name like the keyword.
        (_, name) if name == "default" => NodeMatch::Default,
        (_, name) => NodeMatch::Name(name),
    }
}
