//! `module` blocks.

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_eval::body::Block;
use strata_syntax::ast;
use strata_value::Key;

use super::name::identifier;
use super::{Control, DependsOn, Expansion, schema};
use crate::expression::{Expression, RawReference};
use crate::reference::Uses;

#[derive(Debug)]
pub(crate) struct Call {
    pub(crate) name: Key,
    pub(crate) span: Span,
    pub(crate) source: Option<(String, Span)>,
    pub(crate) control: Option<Control>,
    pub(crate) expansion: Option<Expansion>,
    /// The dependencies of every resource in the module.
    pub(crate) depends_on: DependsOn,
    /// Sorted by name.
    pub(crate) arguments: Vec<Argument>,
    /// Where to report a missing argument.
    pub(crate) missing_item: Span,
    /// An index into the configuration's modules, set once the called module is loaded.
    pub(crate) module: usize,
    /// Whether an expression refers to the whole call rather than to one output.
    pub(crate) is_used_whole: bool,
}

#[derive(Debug)]
pub(crate) struct Argument {
    pub(crate) name: Key,
    pub(crate) name_span: Span,
    pub(crate) expression: Expression,
    pub(crate) uses: Uses,
}

impl Call {
    pub(super) fn read(block: &Block<'_>, errors: &mut Vec<Diagnostic>) -> Self {
        let (content, rest, diagnostics) = block.body.partial_content(&schema::CALL);
        errors.extend(diagnostics);
        let control = Control::read(&content, errors);
        let expansion = Expansion::read(&content, errors);
        let source = content.attribute("source").and_then(|source| {
            Some((schema::literal_string(source, errors)?, source.expression.span()))
        });
        let (set, diagnostics) = rest.just_attributes();
        match rest.native() {
            Some((body, file)) => errors.extend(unexpected(body, file)),
            None => errors.extend(diagnostics),
        }
        let kind = expansion.as_ref().map(|expansion| expansion.kind);
        let mut arguments: Vec<Argument> = set
            .iter()
            .filter_map(|argument| {
                let (syntax, file) = (argument.expression.syntax()?, argument.expression.file());
                Some(Argument {
                    name: Key::text(&argument.name),
                    name_span: argument.name_span,
                    expression: Expression::new(syntax, file),
                    uses: Uses::written(RawReference::all(syntax, file), kind),
                })
            })
            .collect();
        arguments.sort_by(|a, b| a.name.cmp_text(b.name));
        Self {
            name: identifier(&block.labels[0], "module", errors),
            span: block.labels[0].span,
            source,
            control,
            expansion,
            depends_on: DependsOn::read(&content, kind, errors),
            arguments,
            missing_item: content.missing_item,
            module: 0,
            is_used_whole: false,
        }
    }

    pub(crate) fn argument(&self, name: Key) -> Option<&Argument> {
        let at = self.arguments.binary_search_by(|a| a.name.cmp_text(name)).ok()?;
        Some(&self.arguments[at])
    }
}

fn unexpected(body: ast::Body<'_>, file: &SourceFile) -> Vec<Diagnostic> {
    let others = body.blocks().filter(|block| block.block_type() != "control");
    let error = |block: ast::Block<'_>| {
        let name = block.block_type();
        let message = format!("the block `{name}` is not allowed in a module call");
        Diagnostic::error("hcl-unexpected-block", message)
            .at(file.span(block.type_range()), "")
            .hint(format!("if the module has the variable `{name}`, write `{name} = {{ … }}`"))
    };
    others.map(error).collect()
}
