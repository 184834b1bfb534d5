//! Reads TOML into values with origins. Dates and times become strings, as they are written.

use std::ops::Range;

use strata_codec::{Comments, Document, Limits, json};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::{Entry, Key, Origin, Value};
use toml::Spanned;
use toml::de::{DeInteger, DeTable, DeValue};
use toml_parser::lexer::TokenKind;

pub(super) fn parse(file: &SourceFile) -> Result<Document, Diagnostics> {
    file.hide_values();
    if file.text().len() > Limits::BYTES {
        let message = format!("the file has more than {} bytes", Limits::BYTES);
        let error = Diagnostic::error("limit-bytes", message).at(file.span(0..0), "");
        return Err(error.hint("split the file").into());
    }
    check_size(file)?;
    check_depth(file)?;
    let root = DeTable::parse(file.text()).map_err(|error| {
        // Unlike its `Display`, the message does not quote the file.
        syntax_error(file, error.span().unwrap_or_default(), error.message())
    })?;
    let value = table(file, root.get_ref(), 1)?.at(origin(file, 0));
    Ok(Document {
        value,
        documents: 1,
        warnings: Diagnostics::new(),
        comments: Comments::default(),
    })
}

/// Refuses too many values before the library keeps them all. Each comes with a `=` or a comma.
fn check_size(file: &SourceFile) -> Result<(), Diagnostics> {
    let limit = Limits::NODES as usize;
    if file.text().len() <= limit {
        return Ok(());
    }
    let tokens = toml_parser::Source::new(file.text()).lex();
    let mut signs =
        tokens.filter(|token| matches!(token.kind(), TokenKind::Equals | TokenKind::Comma));
    let Some(excess) = signs.nth(limit) else { return Ok(()) };
    let error = Diagnostic::error("limit-nodes", format!("the file has more than {limit} values"));
    let place = file.span(excess.span().start()..excess.span().end());
    Err(error.at(place, "the limit is reached here").hint("split the file").into())
}

/// Refuses the nesting that would overflow the stack inside the library.
///
/// It limits brackets and dotted keys, but not both together, as in `a.b.c = {a.b.c = {…}}`.
fn check_depth(file: &SourceFile) -> Result<(), Diagnostics> {
    if !file.text().contains('{') {
        return Ok(());
    }
    // The depth inside each open bracket, and the dots of the current key.
    let mut depths = Vec::new();
    let mut dots = 0;
    for token in toml_parser::Source::new(file.text()).lex() {
        match token.kind() {
            TokenKind::Dot => dots += 1,
            TokenKind::Comma => dots = 0,
            TokenKind::Newline if depths.is_empty() => dots = 0,
            TokenKind::LeftCurlyBracket | TokenKind::LeftSquareBracket => {
                let depth = depths.last().unwrap_or(&0) + dots + 1;
                if depth > Limits::DEPTH {
                    return Err(too_deep(file, token.span().start()..token.span().end()));
                }
                depths.push(depth);
                dots = 0;
            }
            TokenKind::RightCurlyBracket | TokenKind::RightSquareBracket => {
                depths.pop();
                dots = 0;
            }
            _ => {}
        }
    }
    Ok(())
}

fn table(file: &SourceFile, table: &DeTable<'_>, depth: u32) -> Result<Value, Diagnostics> {
    // The parser sorts keys by name, but a merge keeps the order of the file.
    let mut members: Vec<_> = table.iter().collect();
    members.sort_by_key(|(key, _)| key.span().start);
    let mut entries = Vec::with_capacity(members.len());
    for (key, member) in members {
        entries.push(Entry {
            key: Key::new(key.get_ref()),
            key_origin: origin(file, key.span().start),
            value: value(file, member, depth)?,
        });
    }
    Ok(Value::map(entries))
}

/// `depth` is the number of collections around the value.
fn value(
    file: &SourceFile,
    spanned: &Spanned<DeValue<'_>>,
    depth: u32,
) -> Result<Value, Diagnostics> {
    let range = spanned.span();
    let written = file.text().get(range.clone()).unwrap_or_default();
    let too_large = || syntax_error(file, range.clone(), "the number is too large");
    let converted = match spanned.get_ref() {
        DeValue::String(text) => string(text, written),
        DeValue::Integer(digits) => integer(digits).ok_or_else(too_large)?,
        DeValue::Float(digits) => float(digits.as_str()).ok_or_else(too_large)?,
        DeValue::Boolean(value) => Value::bool(*value),
        DeValue::Datetime(_) => Value::string(written),
        DeValue::Array(_) | DeValue::Table(_) if depth >= Limits::DEPTH => {
            return Err(too_deep(file, range));
        }
        DeValue::Array(array) => {
            let mut elements = Vec::with_capacity(array.len());
            for element in array {
                elements.push(value(file, element, depth + 1)?);
            }
            Value::list(elements)
        }
        DeValue::Table(inner) => table(file, inner, depth + 1)?,
    };
    Ok(converted.at(origin(file, range.start)))
}

/// Gives a string of several lines the same value in a checkout with CRLF, as YAML does.
fn string(text: &str, written: &str) -> Value {
    // Parsing again keeps an escaped `\r`.
    if written.contains("\r\n")
        && let Ok(parsed) = DeValue::parse(&written.replace("\r\n", "\n"))
        && let Some(text) = parsed.get_ref().as_str()
    {
        return Value::string(text);
    }
    Value::string(text)
}

fn integer(digits: &DeInteger<'_>) -> Option<Value> {
    let wide = i128::from_str_radix(digits.as_str(), digits.radix()).ok()?;
    match i64::try_from(wide) {
        Ok(number) => Some(Value::int(number)),
        Err(_) => exact_number(&wide.to_string()),
    }
}

fn float(text: &str) -> Option<Value> {
    if text.ends_with("inf") || text.ends_with("nan") {
        return text.parse().ok().map(Value::float);
    }
    exact_number(text.trim_start_matches('+'))
}

/// Reads a number as the other formats do, so that `0.1` is one value in all of them.
fn exact_number(text: &str) -> Option<Value> {
    let number = SourceFile::without_place("", text.into());
    Some(json::read_like_yaml(&number, json::Mode::Strict, &Limits::default()).ok()?.value)
}

fn origin(file: &SourceFile, offset: usize) -> Origin {
    Origin::at(file.span(offset..offset).start)
}

fn syntax_error(file: &SourceFile, range: Range<usize>, message: &str) -> Diagnostics {
    Diagnostic::error("toml-syntax", message).at(file.span(range), "").into()
}

fn too_deep(file: &SourceFile, range: Range<usize>) -> Diagnostics {
    let message = format!("collections are nested more than {} levels deep", Limits::DEPTH);
    let error = Diagnostic::error("limit-depth", message).at(file.span(range), "");
    error.hint("flatten the data").into()
}
