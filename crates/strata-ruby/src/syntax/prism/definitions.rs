//! Lowers methods, blocks, classes and modules.

use ruby_prism::{ConstantId, DefNode, Node as Prism, ParametersNode};
use strata_value::Key;

use super::lowering::{Lowering, key, key_of};
use super::unsupported;
use crate::syntax::{Code, Kind, Node, Parameters, Span};

impl Lowering<'_> {
    pub(super) fn definition(&mut self, node: &Prism<'_>, span: Span) -> Option<Kind> {
        Some(by_type!(node as it {
            as_def_node => Kind::Def {
                receiver: self.optional(it.receiver()).map(Box::new),
                name: key(&it.name()),
                code: self.method(&it, span).into(),
            },
            as_lambda_node => Kind::Lambda(self.block(it.parameters(), it.body(), span).into()),
            as_class_node => Kind::Class {
                name: self.node(&it.constant_path()).into(),
                parent: self.optional(it.superclass()).map(Box::new),
                code: self.body(it.body(), span).into(),
            },
            as_module_node => Kind::Module {
                name: self.node(&it.constant_path()).into(),
                code: self.body(it.body(), span).into(),
            },
            as_singleton_class_node => Kind::Singleton {
                object: self.node(&it.expression()).into(),
                code: self.body(it.body(), span).into(),
            },
            as_alias_method_node => Kind::Alias {
                new: key_of(it.new_name().as_symbol_node()?.unescaped()),
                old: key_of(it.old_name().as_symbol_node()?.unescaped()),
            },
        } else {
            return None;
        }))
    }

    /// Lowers a file, a class or a module.
    pub(super) fn body(&mut self, body: Option<Prism<'_>>, span: Span) -> Code {
        self.scopes.open();
        self.finish(Parameters::default(), body, span)
    }

    fn method(&mut self, node: &DefNode<'_>, span: Span) -> Code {
        self.scopes.open();
        let parameters = self.parameters(node.parameters(), span);
        self.scopes.set_signature(&parameters);
        self.finish(parameters, node.body(), span)
    }

    pub(super) fn block(
        &mut self,
        head: Option<Prism<'_>>,
        body: Option<Prism<'_>>,
        span: Span,
    ) -> Code {
        self.scopes.open_block();
        let written = head.as_ref().and_then(|it| it.as_block_parameters_node()?.parameters());
        let mut parameters = self.parameters(written, span);
        if let Some(numbered) = head.and_then(|it| it.as_numbered_parameters_node()) {
            for number in 1..=numbered.maximum() {
                let local = self.scopes.parameter(Key::new(&format!("_{number}")));
                parameters.leading.push(Kind::Local(local).at(span));
            }
        }
        self.finish(parameters, body, span)
    }

    fn finish(&mut self, parameters: Parameters, body: Option<Prism<'_>>, span: Span) -> Code {
        let body = self.or_nil(body, span);
        Code { locals: self.scopes.close(), parameters, body }
    }

    fn parameters(&mut self, list: Option<ParametersNode<'_>>, span: Span) -> Parameters {
        let mut parameters = Parameters::default();
        let Some(list) = list else { return parameters };
        parameters.leading = list.requireds().iter().map(|it| self.required(&it)).collect();
        for node in list.optionals().iter().chain(list.rest()) {
            self.add_parameter(&node, &mut parameters, span);
        }
        parameters.trailing = list.posts().iter().map(|it| self.required(&it)).collect();
        for node in list.keywords().iter().chain(list.keyword_rest()).chain(list.block()) {
            self.add_parameter(&node, &mut parameters, span);
        }
        // Ruby binds the required keywords before it evaluates any default.
        parameters.keywords.sort_by_key(|it| it.1.is_some());
        parameters
    }

    fn required(&mut self, node: &Prism<'_>) -> Node {
        let Some(parameter) = node.as_required_parameter_node() else { return self.node(node) };
        Kind::Local(self.scopes.parameter(key(&parameter.name()))).at(self.span(&node.location()))
    }

    fn add_parameter(&mut self, node: &Prism<'_>, all: &mut Parameters, span: Span) {
        by_type!(node as it {
            as_optional_parameter_node => {
                all.optional.push((self.slot(&it.name()), self.node(&it.value())));
            },
            as_required_keyword_parameter_node => all.keywords.push((self.slot(&it.name()), None)),
            as_optional_keyword_parameter_node => {
                all.keywords.push((self.slot(&it.name()), Some(self.node(&it.value()))));
            },
            as_rest_parameter_node => all.rest = Some(self.slot_or(it.name(), "*")),
            as_keyword_rest_parameter_node => all.other_keywords = Some(self.slot_or(it.name(), "**")),
            as_block_parameter_node => all.block = Some(self.slot_or(it.name(), "&")),
        } else {
            match node {
                Prism::ImplicitRestNode { .. } => all.ends_in_comma = true,
                Prism::ForwardingParameterNode { .. } => {
                    all.rest = Some(self.slot_or(None, "*"));
                    all.other_keywords = Some(self.slot_or(None, "**"));
                    all.block = Some(self.slot_or(None, "&"));
                }
                // No call passes this keyword, so each one meets the default.
                _ => all.keywords.push((self.slot_or(None, "**nil"), Some(unsupported("`**nil`").at(span)))),
            }
        });
    }

    fn slot(&mut self, name: &ConstantId<'_>) -> u32 {
        self.scopes.parameter(key(name)).slot
    }

    /// An anonymous parameter has its sign as its name.
    fn slot_or(&mut self, name: Option<ConstantId<'_>>, sign: &str) -> u32 {
        self.scopes.parameter(name.map_or_else(|| Key::new(sign), |it| key(&it))).slot
    }
}
