//! Collects the names in a tree of Puppet code. A bare word or a string means what its place says.

use std::ops::Range;

use super::{
    FileSymbols, Name, Occurrence, Scope, ScopeKind, ScopeParameter, normalized, root_key,
};
use crate::Language;
use crate::agent::sources::name_in_module;
use crate::functions::{Effect, FileUse, LookupForm};
use crate::loading::module_of;
use crate::tree::{Expr, Kind, nodes};

pub(super) fn add(text: &str, root: &Expr<'_>, symbols: &mut FileSymbols) {
    let mut walk = Walk { text, symbols, scope: 0 };
    if root.kind == Kind::Template {
        walk.parameters(nodes::Definition(root).parameters());
        walk.visit(nodes::Definition(root).body());
    } else {
        walk.visit(root);
    }
}

struct Walk<'w> {
    text: &'w str,
    symbols: &'w mut FileSymbols,
    scope: usize,
}

impl Walk<'_> {
    fn visit(&mut self, expr: &Expr<'_>) {
        match expr.kind {
            Kind::Name => self.leaf(expr, Name::Word),
            Kind::Type => self.leaf(expr, Name::DataType),
            Kind::Variable => drop(self.variable(expr)),
            Kind::String | Kind::Interpolated => self.string(expr),
            Kind::Class => self.definition(expr, ScopeKind::Class, Name::Class),
            Kind::Define => self.definition(expr, ScopeKind::DefinedType, Name::ResourceType),
            Kind::Function => self.definition(expr, ScopeKind::Function, Name::Function),
            Kind::Node => self.node(expr),
            Kind::Lambda => self.enter(expr, ScopeKind::Lambda, String::new()),
            Kind::Alias => self.alias(nodes::Alias(expr)),
            Kind::Assignment => {
                let assignment = nodes::Assignment(expr);
                self.assign(assignment.target(), Some(assignment.value()));
                self.visit(assignment.value());
            }
            Kind::Call => self.call(nodes::Call(expr)),
            Kind::Access => self.access(expr),
            Kind::Resource => self.resource(nodes::Resource(expr)),
            Kind::Defaults | Kind::Override | Kind::Collector => self.change(expr),
            _ => self.visit_all(&expr.children),
        }
    }

    fn visit_all(&mut self, exprs: &[Expr<'_>]) {
        for expr in exprs {
            self.visit(expr);
        }
    }

    fn add(&mut self, name: Name, range: Range<usize>) -> &mut Occurrence {
        self.symbols.add(name, range, self.scope)
    }

    fn leaf(&mut self, expr: &Expr<'_>, kind: fn(String) -> Name) {
        self.add(kind(normalized(&expr.text)), self.inside(expr));
    }

    /// Returns the range of a leaf without its quotes or its `$`.
    fn inside(&self, expr: &Expr<'_>) -> Range<usize> {
        let Range { mut start, mut end } = expr.range;
        let written = self.text.get(start..end).unwrap_or_default();
        if let Some(rest) = written.strip_prefix(['\'', '"', '$']) {
            start += 1;
            end -= usize::from(rest.ends_with(['\'', '"']));
        }
        start..end
    }

    fn variable(&mut self, expr: &Expr<'_>) -> &mut Occurrence {
        self.add(Name::Variable(expr.text.to_string()), self.inside(expr))
    }

    fn assign(&mut self, target: &Expr<'_>, value: Option<&Expr<'_>>) {
        if target.kind == Kind::Variable {
            let occurrence = self.variable(target);
            occurrence.is_definition = true;
            occurrence.value = value.and_then(extent);
        } else if target.kind == Kind::List {
            for element in &target.children {
                self.assign(element, None);
            }
        } else {
            self.visit(target);
        }
    }

    /// The range of a definition ends with its name.
    fn definition(&mut self, expr: &Expr<'_>, kind: ScopeKind, name_of: fn(String) -> Name) {
        let name = normalized(&expr.text);
        let written = self.text.get(expr.range.clone()).unwrap_or_default();
        let length = written.rsplit(char::is_whitespace).next().unwrap_or_default().len();
        let own_scope = self.symbols.scopes.len();
        let range = expr.range.end - length..expr.range.end;
        self.symbols.add(name_of(name.clone()), range, own_scope).is_definition = true;
        self.enter(expr, kind, name);
        if let Some(parent) = nodes::Definition(expr).parent() {
            self.leaf(parent, Name::Class);
            self.symbols.scopes[own_scope].parent = Some(normalized(&parent.text));
        }
    }

    fn node(&mut self, expr: &Expr<'_>) {
        let matches = self.text.get(nodes::Node(expr).name_list().range.clone());
        self.enter(expr, ScopeKind::Node, matches.unwrap_or_default().to_owned());
    }

    fn enter(&mut self, expr: &Expr<'_>, kind: ScopeKind, name: String) {
        let definition = nodes::Definition(expr);
        // The range of a block has only its statements.
        let end = definition.body().range.end;
        let rest = self.text.get(end..).unwrap_or_default();
        let closing = rest.trim_start().strip_prefix('}').map_or(0, |it| rest.len() - it.len());
        let range = expr.range.start..expr.range.end.max(end + closing);
        let outer = std::mem::replace(&mut self.scope, self.symbols.scopes.len());
        self.symbols.scopes.push(Scope::new(kind, name, range, Some(outer)));
        if kind != ScopeKind::Node {
            self.parameters(definition.parameters());
        }
        if let Some(ty) = definition.return_type() {
            self.visit(ty);
        }
        self.visit(definition.body());
        self.scope = outer;
    }

    fn parameters(&mut self, all: &[Expr<'_>]) {
        for expr in all {
            let occurrence = self.variable(expr);
            occurrence.is_definition = true;
            let parameter = ScopeParameter {
                name: expr.text.to_string(),
                range: occurrence.range.clone(),
                ty: extent(nodes::Parameter(expr).ty()),
                default: extent(nodes::Parameter(expr).default()),
            };
            self.symbols.scopes[self.scope].parameters.push(parameter);
            self.visit_all(&expr.children);
        }
    }

    fn alias(&mut self, alias: nodes::Alias<'_, '_>) {
        let name = alias.name();
        if name.kind == Kind::Type {
            let occurrence = self.add(Name::DataType(normalized(&name.text)), name.range.clone());
            occurrence.is_definition = true;
            occurrence.value = extent(alias.ty());
        }
        self.visit(alias.ty());
    }

    fn string(&mut self, expr: &Expr<'_>) {
        if let Some(url) = self.fixed_text(expr)
            && let Some(name) = name_in_module(&url)
        {
            self.add(Name::File(name.to_owned()), self.inside(expr));
        } else {
            self.visit_all(&expr.children);
        }
    }

    /// Returns a word, or a string whose only variable is `$module_name`.
    fn fixed_text(&self, expr: &Expr<'_>) -> Option<String> {
        if expr.kind != Kind::Interpolated {
            return expr.string().map(str::to_owned);
        }
        let owner = self.symbols.visible_scopes(self.scope).last()?;
        let owner = &self.symbols.scopes[owner];
        let has_module = matches!(owner.kind, ScopeKind::Class | ScopeKind::DefinedType);
        let mut text = String::new();
        for part in &expr.children {
            let is_module = has_module && part.is(Kind::Variable, "module_name");
            text.push_str(if is_module { module_of(&owner.name) } else { part.string()? });
        }
        Some(text)
    }

    /// Takes each fixed text in an argument as a name.
    fn names(&mut self, expr: &Expr<'_>, name_of: &dyn Fn(&str) -> Name) {
        if let Some(text) = self.fixed_text(expr) {
            self.add(name_of(&text), self.inside(expr));
        } else if matches!(expr.kind, Kind::List | Kind::Parentheses) {
            for element in &expr.children {
                self.names(element, name_of);
            }
        } else {
            self.visit(expr);
        }
    }

    fn call(&mut self, call: nodes::Call<'_, '_>) {
        let callee = call.callee();
        let mut arguments = call.arguments();
        if callee.kind == Kind::Name {
            self.leaf(callee, Name::Function);
            arguments = self.arguments(callee.name(), arguments);
        } else {
            self.visit(callee);
        }
        self.visit_all(arguments);
        if let Some(lambda) = call.lambda() {
            self.visit(lambda);
        }
    }

    /// Reads the arguments that name something, and returns the others.
    fn arguments<'e, 'a>(&mut self, function: &str, all: &'e [Expr<'a>]) -> &'e [Expr<'a>] {
        let Some((first, rest)) = all.split_first() else { return all };
        let template = |name: &str| Name::Template(name.to_owned());
        let (name_of, count): (&dyn Fn(&str) -> Name, _) = match Effect::of(function) {
            Some(Effect::Includes) => (&class, all.len()),
            Some(Effect::ReadsFile(FileUse::Rendered(Language::Epp))) => {
                self.names(first, &template);
                let ([arguments], Some(name)) = (rest, self.fixed_text(first)) else { return rest };
                self.template_arguments(&template(&name), arguments);
                return &[];
            }
            Some(Effect::ReadsFile(FileUse::Rendered(_) | FileUse::Plain("templates"))) => {
                (&template, all.len())
            }
            Some(Effect::ReadsFile(FileUse::Plain("files"))) => {
                (&|name| Name::File(name.to_owned()), all.len())
            }
            Some(Effect::LooksUp(form)) if form != LookupForm::OfDefinedType => {
                (&|key| Name::Key(root_key(key).to_owned()), 1)
            }
            Some(Effect::DeclaresHash | Effect::DeclaresTitles) => {
                (&|ty| Name::ResourceType(normalized(ty.trim_start_matches('@'))), 1)
            }
            Some(Effect::ReadsNamedFact) => {
                (&|path| Name::Fact(path.split('.').map(str::to_owned).collect()), 1)
            }
            Some(Effect::ReadsVariable) => (&|name| Name::Variable(root_key(name).to_owned()), 1),
            Some(Effect::CallsByName) => (&|name| Name::Function(normalized(name)), 1),
            _ => return all,
        };
        for argument in &all[..count] {
            self.names(argument, name_of);
        }
        &all[count..]
    }

    fn template_arguments(&mut self, template: &Name, arguments: &Expr<'_>) {
        if arguments.kind != Kind::Hash {
            return self.visit(arguments);
        }
        for (key, value) in arguments.pairs() {
            self.names(key, &|name| Name::Attribute(template.clone().into(), name.to_owned()));
            self.visit(value);
        }
    }

    fn access(&mut self, expr: &Expr<'_>) {
        let access = nodes::Access(expr);
        self.visit(access.target());
        if let (Some(path), [key]) = (path_of_fact(expr), access.keys()) {
            self.add(Name::Fact(path), self.inside(key));
        } else if access.target().is(Kind::Type, "Class") {
            for key in access.keys() {
                if key.kind == Kind::Type {
                    self.leaf(key, Name::Class);
                } else {
                    self.names(key, &class);
                }
            }
        } else {
            self.visit_all(access.keys());
        }
    }

    fn resource(&mut self, resource: nodes::Resource<'_, '_>) {
        let ty = resource.ty();
        let is_class = ty.string() == Some("class");
        if !is_class {
            self.names(ty, &resource_type);
        }
        for body in resource.bodies().iter().map(nodes::Body) {
            let owner = if is_class {
                self.names(body.title(), &class);
                self.fixed_text(body.title()).map(|it| class(&it))
            } else {
                self.visit(body.title());
                ty.string().map(resource_type)
            };
            self.attributes(owner.as_ref(), body.attributes());
        }
    }

    /// Defaults, an override or a collector.
    fn change(&mut self, expr: &Expr<'_>) {
        let owner = nodes::Override(expr).target().type_name().map(resource_type);
        let count = if expr.kind == Kind::Collector { 2 } else { 1 };
        let (head, attributes) = expr.children.split_at(count.min(expr.children.len()));
        self.visit_all(head);
        self.attributes(owner.as_ref(), attributes);
    }

    fn attributes(&mut self, owner: Option<&Name>, all: &[Expr<'_>]) {
        for attribute in all {
            if let Some(owner) = owner.filter(|_| attribute.text != "*") {
                let name = Name::Attribute(owner.clone().into(), attribute.text.to_string());
                self.add(name, attribute.range.clone());
            }
            self.visit_all(&attribute.children);
        }
    }
}

fn class(name: &str) -> Name {
    Name::Class(normalized(name))
}

fn resource_type(name: &str) -> Name {
    Name::ResourceType(normalized(name))
}

fn extent(expr: &Expr<'_>) -> Option<Range<usize>> {
    (expr.kind != Kind::Absent).then(|| expr.range.clone())
}

/// Returns `[os, name]` for `$facts['os']['name']`.
fn path_of_fact(expr: &Expr<'_>) -> Option<Vec<String>> {
    if expr.kind == Kind::Variable {
        return (expr.name() == "facts").then(Vec::new);
    }
    let (Kind::Access, [target, key]) = (expr.kind, &expr.children[..]) else { return None };
    let mut path = path_of_fact(target)?;
    path.push(key.string()?.to_owned());
    Some(path)
}
