//! Input variables (Terraform, "`variable` block reference").

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span};
use strata_eval::type_expression::{self, Mode, TypeExpression, type_string};
use strata_eval::{Compiler, Scope, static_analysis};
use strata_syntax::schema::{self, Body, Schema};
use strata_value::{ConvertError, Marks, Type, Value, convert};

use crate::declarations::diagnostics;
use crate::expression::with_origins;
use crate::type_layout::TypeLayout;
use crate::{Expression, digest, secrets};

#[derive(Debug)]
pub(crate) struct Variable {
    pub(crate) span: Span,
    ty: Option<TypeExpression>,
    pub(crate) layout: TypeLayout,
    pub(crate) default: Option<Assigned>,
    /// The digest of the type as it is written, with the defaults of optional attributes.
    pub(crate) type_code: u64,
    pub(crate) is_nullable: bool,
    pub(crate) marks: Marks,
    pub(crate) validations: Vec<Validation>,
}

/// A value for a variable, and where it was written.
#[derive(Clone, Debug)]
pub(crate) struct Assigned {
    pub(crate) value: Value,
    pub(crate) span: Span,
}

#[derive(Debug)]
pub(crate) struct Validation {
    pub(crate) condition: Expression,
    pub(crate) message: Expression,
}

impl Variable {
    pub(crate) fn new(span: Span) -> Self {
        let (ty, layout, default, marks, validations) = Default::default();
        Self { span, ty, layout, type_code: 0, default, is_nullable: true, marks, validations }
    }

    /// Takes the arguments that a block sets, so an override keeps the others.
    pub(crate) fn read(&mut self, body: &Body<'_>, file: &SourceFile, errors: &mut Diagnostics) {
        let names = ["type", "default", "sensitive", "ephemeral", "nullable"];
        let schema = names.into_iter().fold(Schema::new(), Schema::optional);
        let (content, _, found) = body.partial_content(&schema.block("validation", [""; 0]));
        errors.extend(diagnostics(&found, file));
        for attribute in &content.attributes {
            let read = attribute.expression.map(|it| self.argument(&attribute.name, it, file));
            errors.extend(read.and_then(Result::err).into_iter().flatten());
        }
        let schema = Schema::new().required("condition").required("error_message");
        for block in &content.blocks {
            let (content, found) = block.body.content(&schema);
            errors.extend(diagnostics(&found, file));
            let read = |name| Some(Expression::new(content.attribute(name)?.expression?, file));
            let both = read("condition").zip(read("error_message"));
            self.validations
                .extend(both.map(|(condition, message)| Validation { condition, message }));
        }
    }

    fn argument(
        &mut self,
        name: &str,
        expression: schema::Expression<'_>,
        file: &SourceFile,
    ) -> Result<(), Diagnostics> {
        if name == "type" {
            self.ty = Some(read_type(expression, file)?);
            self.layout = TypeLayout::of(expression, file);
            self.type_code = digest::of_code(&file.text()[expression.range()]);
            return Ok(());
        }
        let Assigned { value, span } = constant(expression, file)?;
        if name == "default" {
            self.default = Some(Assigned { value, span });
            return Ok(());
        }
        let is_set =
            convert(&value, &Type::Bool).ok().and_then(|it| it.as_bool()).ok_or_else(|| {
                let message = format!("`{name}` must be `true` or `false`");
                Diagnostic::error("module-declaration", message).at(span, "")
            })?;
        match secrets::mark_of_flag(name) {
            Some(mark) if is_set => self.marks |= mark,
            Some(mark) => self.marks = self.marks.without(mark),
            None => self.is_nullable = is_set,
        }
        Ok(())
    }

    pub(crate) fn ty(&self) -> &Type {
        self.ty.as_ref().map_or(&Type::Dynamic, |it| &it.ty)
    }

    /// Whether `-var` and the environment give it a string, and not an expression.
    pub(crate) fn takes_text(&self) -> bool {
        self.ty.as_ref().is_none_or(|it| matches!(it.ty, Type::String | Type::Number | Type::Bool))
    }

    /// Whether a value replaces the default. Null does not if the variable is not nullable.
    pub(crate) fn accepts(&self, assigned: &Assigned) -> bool {
        self.is_nullable || !assigned.value.is_null()
    }

    /// Returns its value, which is unknown if it has neither a default nor `assigned`.
    pub(crate) fn value(
        &self,
        name: &str,
        assigned: Option<&Assigned>,
    ) -> Result<Value, Diagnostics> {
        let ty = self.ty();
        let usable = assigned.filter(|it| self.accepts(it)).or(self.default.as_ref());
        let Some(Assigned { value, span }) = usable.or(assigned) else {
            return Ok(Value::unknown_of(ty.without_optional()).marked(self.marks));
        };
        let invalid = |reason: String| {
            Diagnostic::error(
                "module-variable",
                format!("invalid value for `var.{name}`: {reason}"),
            )
            .at(*span, "")
            .label(self.span, format!("declared here as {}", type_string(ty)))
        };
        if value.is_null() && !self.is_nullable {
            return Err(invalid("it must not be null".to_owned()).hint("set a value").into());
        }
        conform(value, self.ty.as_ref()).map(|value| value.marked(self.marks)).map_err(|error| {
            // The path to the problem has the keys of maps.
            let is_secret = !self.marks.is_empty() || value.contains_marks();
            let invalid =
                invalid(if is_secret { error.problem().to_string() } else { error.to_string() });
            let invalid = if is_secret { invalid.hide_source() } else { invalid };
            error.problem().hint().into_iter().fold(invalid, Diagnostic::hint).into()
        })
    }

    /// Returns the error of a call that lacks the argument.
    pub(crate) fn unset_in(&self, call: Span, name: &str) -> Diagnostic {
        Diagnostic::error("module-variable", format!("the call does not set `{name}`"))
            .at(call, "")
            .label(self.span, "this variable has no default")
            .hint(format!("add `{name} = …`"))
    }
}

/// Fills in the optional attributes of a type, and converts a value to it.
pub(crate) fn conform(value: &Value, ty: Option<&TypeExpression>) -> Result<Value, ConvertError> {
    let Some(TypeExpression { ty, defaults }) = ty else { return Ok(value.clone()) };
    convert(&defaults.as_ref().map_or_else(|| value.clone(), |it| it.apply(value)), ty)
}

pub(crate) fn read_type(
    expression: schema::Expression<'_>,
    file: &SourceFile,
) -> Result<TypeExpression, Diagnostics> {
    // These two have been valid alone since before there were element types.
    let ty = match static_analysis::keyword(expression).as_deref() {
        Some("list") => Type::List(Type::Dynamic.into()),
        Some("map") => Type::Map(Type::Dynamic.into()),
        _ => {
            return type_expression::read(expression, Mode::Defaults, file)
                .map_err(Diagnostics::from_iter);
        }
    };
    Ok(TypeExpression { ty, defaults: None })
}

/// Evaluates without variables and functions. Strings in JSON are then literal.
pub(crate) fn constant(
    expression: schema::Expression<'_>,
    file: &SourceFile,
) -> Result<Assigned, Diagnostics> {
    let mut compiler = Compiler::new(file).without_templates();
    let root = compiler.add(expression);
    let value = compiler.finish(root).evaluate(&Scope::new()).map_err(Diagnostics::from_iter)?;
    let value = with_origins(&value, expression, file);
    Ok(Assigned { value, span: file.span(expression.range()) })
}
