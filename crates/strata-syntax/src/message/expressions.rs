//! Messages for expressions.

use super::{Context, Wording};
use crate::error::ErrorKind as E;

pub(super) fn message(cx: &Context<'_>) -> Option<Wording> {
    operators(cx).or_else(|| brackets(cx)).or_else(|| for_expressions(cx))
}

fn operators(cx: &Context<'_>) -> Option<Wording> {
    Some(match cx.error.kind {
        E::ExpressionExpected => expression_expected(cx),
        E::ExpressionAtEnd => Wording::new("expected a value, found the end of the file")
            .other("opened here, but not closed")
            .hint("add a value, for example `name = \"text\"`"),
        E::ExtraCharacters => {
            Wording::new(format!("expected the end of the expression, found {}", cx.found()))
                .hint("put an operator between the two, or remove the rest")
        }
        E::ConditionalColon => {
            Wording::new(format!("expected `:` and another value, found {}", cx.found()))
                .other("the conditional begins here")
                .note("a conditional has two results: `condition ? if_true : if_false`")
                .hint("write `: null` if there is no other value")
        }
        E::AttributeName => Wording::new("expected a name after `.`")
            .hint("add an attribute name, or use an index: `[0]`, `[\"key\"]`, `[*]`"),
        E::LegacyIndexChain => Wording::new("consecutive indexes cannot use dot syntax")
            .note("`.0.1` would be read as the number 0.1")
            .hint("use brackets: `[0][1]`"),
        E::NestedSplat => Wording::new("`.*` cannot follow another `.*`")
            .hint("use `[*]` for the first one, or `flatten`"),
        E::TraversalRoot => {
            Wording::new("expected a variable name").hint("begin with a name, as in `a.b[0]`")
        }
        E::TraversalStep => Wording::new(format!("expected `.` or `[`, found {}", cx.found()))
            .hint("only attributes and indexes can follow, as in `a.b[0]`"),
        E::TraversalIndex => Wording::new("this index must be a literal number or string")
            .hint("use an index such as `[0]` or `[\"key\"]`"),
        E::TraversalSplat => Wording::new("a splat is not allowed here")
            .hint("select one element, for example `[0]`"),
        _ => return None,
    })
}

fn expression_expected(cx: &Context<'_>) -> Wording {
    let message = Wording::new(format!("expected a value, found {}", cx.found()));
    match cx.here() {
        "=" => message.hint("write `==` to compare, or a single `=` to assign"),
        "+" => message.hint("HCL has no unary `+`; remove it or add a left operand"),
        "!" | "-" => message.hint("add an operand after it"),
        ">" if cx.before().ends_with('<') => message.hint("write `!=` to compare"),
        "*" => message.hint("write `[*]` after a list to select all its elements"),
        "," => message.hint("remove the comma or add a value before it"),
        "." => message.hint("add a digit before the decimal point, as in `0.5`"),
        ")" | "]" | "}" => message.hint("add a value before the bracket, or remove the operator"),
        "%" | "${" => message.hint("put templates in quotes, as in `\"${name}\"`"),
        _ => message.hint("add a value, such as `\"text\"`, `5`, `true`, `[a, b]` or `name`"),
    }
}

fn brackets(cx: &Context<'_>) -> Option<Wording> {
    Some(match cx.error.kind {
        E::UnclosedParenthesis => Wording::new(format!("expected `)`, found {}", cx.found()))
            .other("the parenthesis is opened here")
            .hint("close it with `)`, or add an operator"),
        E::SplatBracket => Wording::new("expected `]` after `[*`")
            .other("the splat begins here")
            .hint("write `[*]`"),
        E::IndexBracket => Wording::new("an index must be a single value")
            .label("expected `]` directly after the value")
            .other("the index begins here")
            .hint("close it with `]`; for two indexes write `[0][1]`"),
        E::FunctionName => {
            Wording::new(format!("expected a name after `::`, found {}", cx.found()))
                .other("the call begins here")
                .hint("add the function name, as in `provider::name(…)`")
        }
        E::CallParenthesis => Wording::new(format!("expected `(`, found {}", cx.found()))
            .other("this is a function name")
            .hint("add the arguments in parentheses"),
        E::EllipsisNotLast => Wording::new("only the last argument can be expanded")
            .other("the call begins here")
            .hint("close the call directly after `...`"),
        E::UnclosedCall => Wording::new("this call is not closed")
            .label("`(` without `)`")
            .other("the file ends here")
            .hint("close it with `)`"),
        E::ArgumentComma => Wording::new(format!("expected `,` or `)`, found {}", cx.found()))
            .other("the call begins here")
            .hint("separate arguments with commas and close the call with `)`"),
        E::UnclosedTuple => Wording::new("this list is not closed")
            .label("`[` without `]`")
            .other("the file ends here")
            .hint("close it with `]`"),
        E::ElementComma => Wording::new(format!("expected `,` or `]`, found {}", cx.found()))
            .other("the list begins here")
            .hint("separate elements with commas and close the list with `]`"),
        E::UnclosedObject => Wording::new("this object is not closed")
            .label("`{` without `}`")
            .other("the file ends here")
            .hint("close it with `}`"),
        E::ItemValue => Wording::new("this key has no value")
            .other("the object begins here")
            .hint("write `key = value`"),
        E::ItemSeparator => Wording::new(format!(
            "expected `=` after the key, found {}",
            cx.found()
        ))
        .other("the object begins here")
        .note("keys with spaces or punctuation need quotes, and computed keys need parentheses")
        .hint("write `key = value`, or `\"any key\" = value`"),
        E::ItemComma => {
            Wording::new(format!("expected a newline, `,` or `}}`, found {}", cx.found()))
                .other("the object begins here")
                .hint("separate items with newlines or commas")
        }
        _ => return None,
    })
}

fn for_expressions(cx: &Context<'_>) -> Option<Wording> {
    let found = || cx.found();
    Some(match cx.error.kind {
        E::ForVariable => Wording::new(format!("expected a variable name, found {}", found()))
            .other("the `for` begins here")
            .hint("name the loop variable, as in `for x in list`"),
        E::ForIn => Wording::new(format!("expected `in`, found {}", found()))
            .other("the `for` begins here")
            .hint("add the collection, as in `for x in list` or `for key, value in map`"),
        E::ForColon => Wording::new(format!("expected `:`, found {}", found()))
            .other("the `for` begins here")
            .hint("put a colon before the result, as in `[for x in list : x.name]`"),
        E::ForEnd => {
            Wording::new(format!("expected the end of the `for` expression, found {}", found()))
                .other("the `for` begins here")
                .hint("only `if condition` and the closing bracket can follow the result")
        }
        E::ForTupleKey => Wording::new("a `for` expression that builds a list cannot have a key")
            .label("this is a key")
            .other("the list begins here")
            .hint("use `{ }` to build an object, or remove the key and `=>`"),
        E::ForTupleEllipsis => Wording::new("`...` groups values by key, but a list has no keys")
            .other("the list begins here")
            .hint("remove `...`, or build an object: `{for x in list : x.key => x...}`"),
        E::ForObjectKey => Wording::new("a `for` expression that builds an object needs a key")
            .label("this is the value")
            .other("the object begins here")
            .hint("write `key => value`, or use `[ ]` to build a list"),
        _ => return None,
    })
}
