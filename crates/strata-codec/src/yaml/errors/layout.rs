//! Errors in indentation, and lines that are neither a key nor a list entry.

use strata_diagnostics::Diagnostic;

use super::quotes::quoted;
use super::row::Row;
use super::{Context, error};

/// Reports the first version-control conflict marker.
pub(super) fn merge_conflict(context: &Context<'_>) -> Option<Diagnostic> {
    let is_marker = |line: &&str| line.starts_with("<<<<<<< ") || line.starts_with(">>>>>>> ");
    let line = context.text.lines().find(is_marker)?;
    let at = line.as_ptr().addr() - context.text.as_ptr().addr();
    Some(error("unresolved merge conflict").at(context.span(at..at + 7), "").hint(
        "keep one of the two versions, and delete the lines `<<<<<<<`, `=======` and `>>>>>>>`",
    ))
}

/// Reports an action of a Go template, as in a Helm chart, on the line of the error or of its open bracket.
pub(super) fn go_template(context: &Context<'_>) -> Option<Diagnostic> {
    [context.before.open.unwrap_or(context.at), context.at].into_iter().find_map(|place| {
        let row = Row::at(context.text, place);
        let start = row.text.find("{{").filter(|at| !row.text[..*at].contains(['"', '\'', '#']))?;
        let is_action =
            start == 0 || row.text[start + 2..].trim_start().starts_with(['-', '.', '$']);
        is_action.then(|| template(context, row.offset() + start))
    })
}

pub(super) fn tab(context: &Context<'_>) -> Diagnostic {
    let line = context.text[..context.at].rfind('\n').map_or(0, |end| end + 1);
    let tab = context.text[line..].find('\t').map_or(context.at, |tab| line + tab);
    Diagnostic::error("yaml-tab", "the line is indented with a tab")
        .at(context.span(tab..tab + 1), "a tab")
        .note("YAML allows only spaces for indentation")
        .hint("replace the tab with spaces")
}

/// Reports a colon after words that the parser read as part of a value.
pub(super) fn second_colon(context: &Context<'_>) -> Diagnostic {
    let row = Row::at(context.text, context.at);
    if row.colon().is_none_or(|colon| colon < context.at) {
        return error("an unquoted value contains `: `")
            .at(context.span(context.at..context.at + 1), "")
            .note("a colon followed by a space ends a key")
            .hint(context.source.advise(
                "put the value in quotes, or move the second key to its own line",
                row.with_value(&quoted(row.value())),
            ));
    }
    // The value spans several lines.
    let first = Row::at(context.text, context.before.last.start.min(context.at));
    if first.colon().is_none() && !first.is_entry() || first.typo().is_some() {
        return expected_key_value(context, first.offset());
    }
    error("unexpected indentation: the line above already has a value")
        .at(context.span(row.content()..row.content()), "")
        .label(context.span(first.content()..first.content()), "has a value")
        .hint(format!("start the line in {}", like(first.column(), first, context)))
}

/// Reports a line that is not `key: value`, a list entry or a continuation of the value above.
pub(super) fn expected_key_value(context: &Context<'_>, at: usize) -> Diagnostic {
    let row = Row::at(context.text, at);
    if ["<%", "{%", "{{"].iter().any(|tag| row.text.starts_with(tag)) {
        return template(context, row.offset());
    }
    let source = context.span(row.range());
    if row.text.strip_prefix('<').is_some_and(|tag| tag.starts_with(is_name_of_tag)) {
        return error("this is HTML or XML, not YAML")
            .at(source, "")
            .hint("check that it is the right file");
    }
    if let Some((message, advice, corrected)) = row.typo() {
        return error(message).at(source, "").hint(context.source.advise(advice, corrected));
    }
    let Some(above) = row.above().next() else {
        let comment = format!("# {}", row.text);
        return error("expected `key: value`")
            .at(source, "")
            .hint(context.source.advise("if it is a title, make it a comment", comment));
    };
    if above.value().starts_with(['|', '>']) {
        return error("the block string is not indented")
            .at(source, "")
            .label(context.span(above.content()..above.content()), "it belongs to this key")
            .hint("indent the string deeper than its key");
    }
    error("expected `key: value`").at(source, "").hint(
        "add the colon; or indent the line to continue the value above, or start it with `#` to make it a comment",
    )
}

const fn is_name_of_tag(c: char) -> bool {
    c.is_ascii_alphabetic() || matches!(c, '!' | '?' | '/')
}

pub(super) fn template(context: &Context<'_>, at: usize) -> Diagnostic {
    error("a template tag is not YAML")
        .at(context.span(at..at + 2), "")
        .hint("render the template first")
}

/// Reports `key: - entry`.
pub(super) fn entry_after_key(context: &Context<'_>) -> Diagnostic {
    let row = Row::at(context.text, context.at);
    let entry = row.value().trim_start_matches(['-', ' ']);
    error("a list starts on the same line as its key")
        .at(context.span(context.at..context.at + 1), "")
        .hint(context.source.advise(
            "start each entry on its own line below the key, or use brackets",
            row.with_value(&format!("[{entry}]")),
        ))
}

/// Reports indentation that matches no open collection.
pub(super) fn column(context: &Context<'_>) -> Diagnostic {
    let row = Row::at(context.text, context.at);
    let open = open_columns(row);
    let around = open.iter().find(|open| open.column < row.indent);
    if let Some(Open { row: key, .. }) =
        around.filter(|open| open.row.value().starts_with(['|', '>']))
    {
        return error("the line is indented less than the rest of the block string")
            .at(context.span(row.range()), "")
            .label(context.span(key.content()..key.content()), "it belongs to this key")
            .hint("use the same indentation for all lines of the string");
    }
    let message = match open.iter().find(|open| open.column == row.indent) {
        Some(Open { is_entry: true, .. }) => "unexpected key between list entries",
        Some(_) if row.is_entry() => "unexpected list entry between keys",
        _ => "the indentation matches no line above",
    };
    // Find the nearest valid column on each side.
    let fits = |open: &&Open<'_>| open.is_entry == row.is_entry() && open.column != row.indent;
    let deeper = open.iter().filter(fits).rfind(|open| open.column > row.indent);
    let outer = open.iter().filter(fits).find(|open| open.column < row.indent);
    let ways: Vec<String> =
        outer.into_iter().chain(deeper).map(|open| like(open.column, open.row, context)).collect();
    let hint = match ways.is_empty() {
        true if row.is_entry() => "put the list under its own key".to_owned(),
        true => "start the line with `- ` to make it an entry".to_owned(),
        false => format!("start the line in {}", ways.join(", or in ")),
    };
    error(message).at(context.span(row.range()), "").hint(hint)
}

/// A column at which a line can continue a collection.
struct Open<'t> {
    column: usize,
    is_entry: bool,
    row: Row<'t>,
}

/// Returns the columns open before a line, innermost first.
fn open_columns(row: Row<'_>) -> Vec<Open<'_>> {
    let mut open: Vec<Open<'_>> = Vec::new();
    for row in row.above() {
        for (column, is_entry) in row.columns() {
            if open.last().is_none_or(|inner| column < inner.column) {
                open.push(Open { column, is_entry, row });
            }
        }
        if open.last().is_some_and(|outer| outer.column == 0) {
            break;
        }
    }
    open
}

fn like(column: usize, row: Row<'_>, context: &Context<'_>) -> String {
    format!("column {}, like line {}", column + 1, context.source.line(row.offset()))
}
