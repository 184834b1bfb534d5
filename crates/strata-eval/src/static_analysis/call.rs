//! Static function calls (Go: `hcl.ExprCall`).

use std::ops::Range;

use strata_syntax::{SyntaxKind, ast, parse_expression, schema::Expression};

use super::traversal::JsonString;
use super::{NotStatic, Wanted, start_range};

/// An unevaluated function call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The name, with `::` after each namespace.
    pub name: String,
    /// The byte range of the name.
    pub name_range: Range<usize>,
    /// The byte range of each argument.
    pub arguments: Vec<Range<usize>>,
    /// The byte range of the argument list, including its parentheses.
    pub arguments_range: Range<usize>,
    /// Whether `...` follows the last argument.
    pub is_expanding: bool,
}

/// Reads an expression as a function call. In JSON, the call is a string without `${…}`.
pub fn call(expression: Expression<'_>) -> Result<Call, NotStatic> {
    let found = match expression {
        Expression::Native(native) => of_native(native),
        Expression::Json(value) => JsonString::of_value(value).and_then(|text| of_text(&text)),
    };
    found.ok_or_else(|| NotStatic { wanted: Wanted::Call, range: start_range(expression) })
}

fn of_native(expression: ast::Expression<'_>) -> Option<Call> {
    let ast::Expression::Call(call) = expression else { return None };
    let arguments_range = call.open_range()?.start..call.close_range()?.end;
    Some(Call {
        name: call.name().into_owned(),
        name_range: call.name_range(),
        arguments: call.arguments().map(ast::Expression::range).collect(),
        arguments_range,
        is_expanding: call.is_expanding(),
    })
}

fn of_text(text: &JsonString<'_>) -> Option<Call> {
    let tree = parse_expression(text.as_str());
    let root = tree.root().child(SyntaxKind::Call).filter(|_| tree.errors().is_empty())?;
    let mut call = of_native(ast::Expression::cast(root)?)?;
    let ranges = [&mut call.name_range, &mut call.arguments_range];
    for range in ranges.into_iter().chain(&mut call.arguments) {
        *range = text.in_file(range.start)..text.in_file(range.end);
    }
    Some(call)
}
