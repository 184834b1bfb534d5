//! Follows the values that leave a file: as attributes, as arguments, and into templates.

use strata_value::Key;

use super::{Takes, Target, Walk};
use crate::flows::{Binding, Rendering, Shape, Tie, VertexId, port_of_template};
use crate::tree::{Expr, Kind, nodes};

/// Names the port and the member through which a parameter gets its value.
///
/// A template does not know its own name, so [`Lead::in_template`](crate::Lead::in_template) adds that.
pub(super) fn of_parameter(owner: &Expr<'_>, position: usize, parameter: &Expr<'_>) -> Option<Key> {
    let path = match owner.kind {
        Kind::Class | Kind::Define => {
            format!("{}#.{}", owner.name().to_lowercase(), parameter.text)
        }
        Kind::Function => format!("{}#.{position}", owner.name()),
        Kind::Template => format!("#.{}", parameter.text),
        _ => return None,
    };
    Some(Key::new(&path))
}

impl<'a> Walk<'a> {
    pub(super) fn resource(&mut self, resource: nodes::Resource<'a, 'a>) {
        self.visit(resource.ty(), None);
        for body in resource.bodies().iter().map(nodes::Body) {
            self.visit(body.title(), None);
            // In `class { 'db': … }`, the title says who gets the attributes.
            let is_class = resource.ty().text == "class";
            let owner = if is_class { body.title().string() } else { resource.ty().string() };
            let attributes = self.passed_to(owner);
            if body.attributes().iter().any(turns_off_diff) {
                let port = self.port("show_diff#");
                self.flows.vertices[port].inputs.push(attributes.vertex);
            }
            for attribute in body.attributes() {
                let value = nodes::Attribute(attribute).value();
                if attribute.text == "*" {
                    self.visit(value, Some(attributes));
                } else {
                    self.entry(&attribute.text, value, attributes);
                }
            }
        }
    }

    /// Walks the arguments of a function that hands them to Puppet code. Returns false for any other.
    pub(super) fn pass_arguments(
        &mut self,
        call: nodes::Call<'a, 'a>,
        target: Option<Target>,
    ) -> bool {
        let (function, arguments) = call.resolved();
        match (function, arguments) {
            ("create_resources" | "ensure_resources", [ty, by_title, defaults @ ..]) => {
                let attributes = Some(self.passed_to(ty.string()));
                let each = self.reshaped(attributes, Shape::Element);
                self.visit(ty, None);
                self.visit(by_title, each);
                self.visit_all(defaults, attributes);
            }
            ("ensure_resource", [ty, title, attributes]) => {
                self.visit(ty, None);
                self.visit(title, None);
                let target = self.passed_to(ty.string());
                self.visit(attributes, Some(target));
            }
            _ if function.contains("::") && call.lambda().is_none() => {
                let by_position = self.passed_to(Some(function));
                if let Some(target) = target {
                    let result = self.named(&format!("{function}#result"));
                    self.flows.vertices[target.vertex].inputs.push(result);
                }
                for (position, argument) in arguments.iter().enumerate() {
                    let vertex = self.entry(&position.to_string(), argument, by_position);
                    // The function may be in Ruby, so any argument may be its result.
                    if let Some((target, vertex)) = target.zip(vertex) {
                        let is_part = target.takes == Takes::Lookups;
                        let tie = if is_part { Tie::Part } else { Tie::Whole };
                        let Some(result) = self.loosened(Some(target), tie) else { continue };
                        self.flows.vertices[result.vertex].inputs.push(vertex);
                    }
                }
            }
            _ => return false,
        }
        true
    }

    /// Walks the call of a function that reads a file, or renders a template.
    pub(super) fn template(
        &mut self,
        function: &str,
        arguments: &'a [Expr<'a>],
        target: Option<Target>,
    ) {
        let Some((first, parameters)) = arguments.split_first() else { return };
        let text = self.loosened(target, Tie::Part);
        let name = first.descendants().filter_map(Expr::string).last().unwrap_or_default();
        self.visit(first, None);
        if function == "epp" {
            let vertex = self.vertex(text);
            let port = self.port(&port_of_template(name));
            self.flows.vertices[port].inputs.push(vertex);
            self.visit_all(parameters, Some(Target { vertex, takes: Takes::Copies }));
        } else {
            self.visit_all(parameters, text);
        }
        let Some(text) = text else { return };
        let mut variables = Vec::new();
        for scope in self.scopes.iter().rev() {
            variables.extend(scope.variables.iter().map(|(name, id)| (Key::new(name), *id)));
            if scope.owner.kind != Kind::Lambda {
                break;
            }
        }
        let vertex = &mut self.flows.vertices[text.vertex];
        match function {
            "epp" | "template" => {
                vertex.template = Some(Box::new(Rendering { name: name.to_owned(), variables }));
            }
            "inline_epp" | "inline_template" => {
                let texts: Vec<_> = first.descendants().filter_map(Expr::string).collect();
                let is_read =
                    |name: &str| texts.is_empty() || texts.iter().any(|text| text.contains(name));
                variables.retain(|(name, _)| name.as_str().is_some_and(is_read));
                vertex.inputs.extend(variables.iter().map(|(_, id)| *id));
            }
            _ => {}
        }
    }

    /// Returns the vertex of a port that this file puts something into.
    pub(super) fn port(&mut self, name: &str) -> VertexId {
        let vertex = self.named(name);
        self.flows.vertices[vertex].binding = Binding::Assignment;
        vertex
    }

    /// Returns the target for the hash of all that a type, a class or a function gets here.
    fn passed_to(&mut self, owner: Option<&str>) -> Target {
        let vertex = self.vertex(None);
        if let Some(owner) = owner {
            let port = self.port(&format!("{}#", owner.trim_start_matches("::").to_lowercase()));
            self.flows.vertices[port].inputs.push(vertex);
        }
        Target { vertex, takes: Takes::Copies }
    }

    /// Walks one member of such a hash. Returns the vertex of its value, unless that is a literal.
    fn entry(&mut self, name: &str, value: &'a Expr<'a>, hash: Target) -> Option<VertexId> {
        if value.children.is_empty() && value.kind != Kind::Variable {
            return None;
        }
        let entry = self.reshaped(Some(hash), Shape::Entry(Key::new(name)));
        let vertex = self.vertex(entry);
        self.visit(value, Some(Target { vertex, takes: Takes::Copies }));
        Some(vertex)
    }
}

fn turns_off_diff(attribute: &Expr<'_>) -> bool {
    attribute.text == "show_diff" && nodes::Attribute(attribute).value().is(Kind::Boolean, "false")
}
