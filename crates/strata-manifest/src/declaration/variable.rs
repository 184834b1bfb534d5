//! `variable` and `output` blocks.

use strata_diagnostics::{Diagnostic, Span};
use strata_eval::body::{self, Block};
use strata_value::Key;

use super::schema;
use crate::DefaultValue;
use crate::expression::Expression;
use crate::reference::Uses;
use crate::types::{self, Form, NoHandles, Type, TypeKind};

#[derive(Debug)]
pub(crate) struct Variable {
    pub(crate) declared: crate::Variable,
    pub(crate) validations: Vec<Validation>,
}

#[derive(Debug)]
pub(crate) struct Validation {
    pub(crate) condition: Expression,
    pub(crate) message: Expression,
    pub(crate) uses: Uses,
}

impl Variable {
    pub(super) fn read(block: &Block<'_>, errors: &mut Vec<Diagnostic>) -> Self {
        let (content, diagnostics) = block.body.content(&schema::VARIABLE);
        errors.extend(diagnostics);
        let mut flag = |name: &str, otherwise: bool| {
            content.attribute(name).map_or(otherwise, |set| schema::literal_bool(set, errors))
        };
        let (nullable, sensitive) = (flag("nullable", true), flag("sensitive", false));
        if let Some(description) = content.attribute("description") {
            schema::literal_string(description, errors);
        }
        let ty = content.attribute("type").and_then(|ty| types::read(ty, errors));
        let (name, span) = (Key::text(&block.labels[0].value), block.labels[0].span);
        let default = content.attribute("default").and_then(|set| {
            let ty = ty.as_ref()?;
            default(set, ty, nullable, sensitive, errors)
        });
        let validations = content.blocks_of("validation");
        let validations = validations.filter_map(|block| Validation::read(block, errors)).collect();
        // The type error is already reported. A placeholder keeps references to the variable valid.
        let ty = ty.unwrap_or(Type::new(TypeKind::String, span));
        let declared = crate::Variable { name, span, ty, nullable, sensitive, default };
        Self { declared, validations }
    }
}

fn default(
    set: &body::Attribute<'_>,
    ty: &Type,
    nullable: bool,
    sensitive: bool,
    errors: &mut Vec<Diagnostic>,
) -> Option<DefaultValue> {
    let (value, span) = (schema::literal(set, errors)?, set.expression.span());
    if value.is_null() {
        if !nullable {
            errors.push(null_default(span, ty));
        }
        return Some(DefaultValue { complete: value.clone(), written: value });
    }
    match ty.complete(&value, Form::Hcl(&NoHandles)) {
        Ok(complete) => Some(DefaultValue { written: value, complete }),
        Err(mismatches) => {
            let mismatches = mismatches.iter();
            errors.extend(
                mismatches.map(|m| m.diagnostic("config-default", "default", span, sensitive)),
            );
            None
        }
    }
}

impl Validation {
    fn read(block: &Block<'_>, errors: &mut Vec<Diagnostic>) -> Option<Self> {
        let (content, diagnostics) = block.body.content(&schema::VALIDATION);
        errors.extend(diagnostics);
        let mut references = Vec::new();
        let mut part = |name: &str| Expression::read(content.attribute(name)?, &mut references);
        let (condition, message) = (part("condition"), part("error_message"));
        let uses = Uses::written(references, None);
        Some(Self { condition: condition?, message: message?, uses })
    }
}

fn null_default(span: Span, ty: &Type) -> Diagnostic {
    Diagnostic::error("config-default", "the default is null, but the variable is not nullable")
        .at(span, "")
        .label(ty.span(), "its type")
        .hint("change the default, or remove `nullable = false`")
}

#[derive(Debug)]
pub(crate) struct Output {
    pub(crate) name: Key,
    pub(crate) span: Span,
    /// `None` if the block is invalid.
    pub(crate) value: Option<Expression>,
    pub(crate) uses: Uses,
    pub(crate) ty: Option<Type>,
    pub(crate) sensitive: bool,
}

impl Output {
    pub(super) fn read(block: &Block<'_>, errors: &mut Vec<Diagnostic>) -> Self {
        let (content, diagnostics) = block.body.content(&schema::OUTPUT);
        errors.extend(diagnostics);
        let mut references = Vec::new();
        let value = content.attribute("value").and_then(|it| Expression::read(it, &mut references));
        if let Some(description) = content.attribute("description") {
            schema::literal_string(description, errors);
        }
        Self {
            name: Key::text(&block.labels[0].value),
            span: block.labels[0].span,
            value,
            uses: Uses::written(references, None),
            ty: content.attribute("type").and_then(|ty| types::read(ty, errors)),
            sensitive: content
                .attribute("sensitive")
                .is_some_and(|sensitive| schema::literal_bool(sensitive, errors)),
        }
    }
}
