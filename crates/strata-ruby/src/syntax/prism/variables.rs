//! Lowers variables, constants and assignments.
//!
//! Prism has a type for each pair of a target and an operator, such as `@a ||= 1`. Here the two are read separately.

use ruby_prism::Node as Prism;
use strata_value::Key;

use super::lowering::{Lowering, key, key_of};
use crate::syntax::{Kind, Operator, Span};

impl Lowering<'_> {
    pub(super) fn variable_or_assignment(&mut self, node: &Prism<'_>, span: Span) -> Option<Kind> {
        let variable = self.variable(node, span)?;
        let Some((operator, value)) = assignment(node) else { return Some(variable) };
        let target = variable.at(span).into();
        let value = self.node(&value).into();
        Some(match operator {
            Some(operator) => Kind::Update { target, operator, value },
            None => Kind::Assign { target, value },
        })
    }

    /// Lowers what a node reads or assigns.
    fn variable(&mut self, node: &Prism<'_>, span: Span) -> Option<Kind> {
        Some(by_type!(node as it {
            as_local_variable_read_node | as_local_variable_write_node
            | as_local_variable_target_node | as_local_variable_operator_write_node
            | as_local_variable_and_write_node | as_local_variable_or_write_node => {
                Kind::Local(self.scopes.local(key(&it.name()), it.depth()))
            },
            as_instance_variable_read_node | as_instance_variable_write_node
            | as_instance_variable_target_node | as_instance_variable_operator_write_node
            | as_instance_variable_and_write_node | as_instance_variable_or_write_node => {
                let name = key_of(it.name().as_slice().strip_prefix(b"@")?);
                Kind::InstanceVariable { name, path: Vec::new() }
            },
            as_constant_read_node | as_constant_write_node
            | as_constant_target_node | as_constant_operator_write_node
            | as_constant_and_write_node | as_constant_or_write_node => {
                Kind::Constant { parent: None, name: key(&it.name()) }
            },
            as_constant_path_node | as_constant_path_target_node => {
                let object = || Kind::Constant { parent: None, name: Key::new("Object") }.at(span);
                let parent = self.optional(it.parent()).unwrap_or_else(object);
                Kind::Constant { parent: Some(parent.into()), name: key(&it.name()?) }
            },
            as_constant_path_write_node | as_constant_path_operator_write_node
            | as_constant_path_and_write_node | as_constant_path_or_write_node => {
                self.node(&it.target().as_node()).kind
            },
            as_class_variable_read_node | as_class_variable_write_node
            | as_class_variable_target_node | as_class_variable_operator_write_node
            | as_class_variable_and_write_node | as_class_variable_or_write_node => {
                Kind::ClassVariable(key(&it.name()))
            },
            as_global_variable_read_node | as_global_variable_write_node
            | as_global_variable_target_node | as_global_variable_operator_write_node
            | as_global_variable_and_write_node | as_global_variable_or_write_node
            | as_back_reference_read_node => Kind::Global(key(&it.name())),
            // Prism gives 0 for a number that is too big.
            as_numbered_reference_read_node => match it.number() {
                0 => Kind::Nil,
                number => Kind::Group(number),
            },
            // Within `|(a, b)|`, it is an ordinary target.
            as_required_parameter_node => Kind::Local(self.scopes.local(key(&it.name()), 0)),
            as_multi_write_node | as_multi_target_node => {
                let mut targets = self.nodes(&it.lefts());
                if let Some(rest) = it.rest().and_then(|it| it.as_splat_node()) {
                    targets.push(Kind::Splat(self.or_nil(rest.expression(), span).into()).at(span));
                }
                targets.extend(self.nodes(&it.rights()));
                Kind::Targets(targets)
            },
        } else {
            self.accessor(node, span)?
        }))
    }
}

/// Returns the operator before the `=`, and the value after it.
fn assignment<'p>(node: &Prism<'p>) -> Option<(Option<Operator>, Prism<'p>)> {
    Some(by_type!(node as it {
        as_local_variable_write_node | as_instance_variable_write_node
        | as_class_variable_write_node | as_global_variable_write_node
        | as_constant_write_node | as_constant_path_write_node
        | as_multi_write_node => (None, it.value()),

        as_local_variable_or_write_node | as_instance_variable_or_write_node
        | as_class_variable_or_write_node | as_global_variable_or_write_node
        | as_constant_or_write_node | as_constant_path_or_write_node
        | as_call_or_write_node | as_index_or_write_node => (Some(Operator::Or), it.value()),

        as_local_variable_and_write_node | as_instance_variable_and_write_node
        | as_class_variable_and_write_node | as_global_variable_and_write_node
        | as_constant_and_write_node | as_constant_path_and_write_node
        | as_call_and_write_node | as_index_and_write_node => (Some(Operator::And), it.value()),

        as_local_variable_operator_write_node | as_instance_variable_operator_write_node
        | as_class_variable_operator_write_node | as_global_variable_operator_write_node
        | as_constant_operator_write_node | as_constant_path_operator_write_node
        | as_call_operator_write_node | as_index_operator_write_node => {
            (Some(Operator::Method(key(&it.binary_operator()))), it.value())
        },
    } else {
        return None;
    }))
}
