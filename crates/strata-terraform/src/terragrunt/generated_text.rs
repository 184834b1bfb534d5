//! Writes the code of a `generate` block whose `contents` has unknown parts.
//!
//! Each such part becomes a call that has an unknown result, so the rest of the code can be read:
//!
//! ```text
//! bucket = "state-${get_aws_account_id()}"     in the template
//! bucket = "state-${provider::terragrunt::unknown()}"
//! ```

use strata_diagnostics::SourceFile;
use strata_syntax::{SyntaxKind, ast, lex, parse_body};
use strata_value::Value;

use super::code::AttributeCode;

/// The member of a block that has the code with the calls.
pub(super) const KNOWN_CODE: &str = "known_code";

/// The member of a block that lists the unknown parts. A diff compares them as values.
pub(super) const UNKNOWN_PARTS: &str = "unknown_parts";

/// Strata takes any function of a provider as unknown.
const UNKNOWN_CALL: &str = "provider::terragrunt::unknown()";

/// Stands for an unknown part, until the text around it tells whether that is in a string.
const MARKER: &str = "strata_unknown_part";

/// Terraform allows no call in the arguments with these names.
const STATIC_ARGUMENTS: [&str; 5] = ["alias", "default", "required_version", "source", "version"];

/// A part of a template.
#[derive(Debug)]
pub(super) enum TemplatePart {
    Text(String),
    Interpolation(Box<AttributeCode>),
}

impl TemplatePart {
    /// Splits a template. Returns nothing for other code, and for a template with a directive.
    pub(super) fn all_of(syntax: ast::Expression<'_>, file: &SourceFile) -> Vec<Self> {
        let ast::Expression::Template(template) = syntax else { return Vec::new() };
        let parts = template.parts().map(|part| match part {
            ast::Part::Text(text) => Some(Self::Text(text.value().into_owned())),
            ast::Part::Interpolation(interpolation) => {
                let code = AttributeCode::new(interpolation.expression()?, file);
                Some(Self::Interpolation(Box::new(code)))
            }
            ast::Part::If(_) | ast::Part::For(_) => None,
        });
        parts.collect::<Option<_>>().unwrap_or_default()
    }
}

/// Joins the values of the parts. Returns `None` unless each unknown part is in a value or a comment.
pub(super) fn joined(parts: &[Value]) -> Option<Value> {
    let mut marked = String::new();
    for part in parts {
        let (part, _) = part.unmark();
        if part.is_known() {
            marked += strata_value::convert(&part, &strata_value::Type::String).ok()?.as_str()?;
        } else {
            marked += MARKER;
        }
    }
    let code = with_calls(&marked)?;
    let marks = Value::tuple(parts.to_vec()).all_marks();
    parse_body(code.as_str()).errors().is_empty().then(|| Value::string(code).marked(marks))
}

fn with_calls(marked: &str) -> Option<String> {
    let mut code = String::new();
    let mut start = 0;
    for token in lex(marked) {
        let text = &marked[start..token.end as usize];
        start = token.end as usize;
        if !text.contains(MARKER) {
            code += text;
            continue;
        }
        let line = code.rsplit('\n').next().unwrap_or_default();
        if line.split([' ', '\t', '=']).any(|word| STATIC_ARGUMENTS.contains(&word)) {
            return None;
        }
        match token.kind {
            SyntaxKind::QuotedText | SyntaxKind::PlainText => {
                code += &text.replace(MARKER, &format!("${{{UNKNOWN_CALL}}}"));
            }
            SyntaxKind::Ident if text == MARKER => code += UNKNOWN_CALL,
            SyntaxKind::LineComment | SyntaxKind::BlockComment => code += text,
            _ => return None,
        }
    }
    Some(code)
}
