//! Formats arrays and hashes as strings.

use strata_value::{Map, Seq, Value};

use super::error::Reason;
use super::format::Format;
use super::string::scalar;
use super::string_formats::{Formats, Rule};
use super::view::{View, view};

/// The indentation at the start of a collection.
#[derive(Clone, Copy)]
pub(super) struct Indentation {
    level: usize,
    /// Whether nothing has been written at this level yet.
    first: bool,
    indenting: bool,
}

impl Indentation {
    pub(super) const TOP: Self = Self { level: 0, first: true, indenting: false };

    const fn inner(self, indenting: bool) -> Self {
        Self { level: self.level + 1, first: true, indenting }
    }

    const fn subsequent(self) -> Self {
        Self { first: false, ..self }
    }

    const fn breaks(self) -> bool {
        self.indenting && self.level > 0 && !self.first
    }

    fn padding(self) -> String {
        "  ".repeat(self.level)
    }
}

const SEPARATOR: &str = ", ";
const ASSOCIATION: &str = " => ";

pub(super) fn formatted(
    value: &Value,
    formats: &Formats,
    indentation: Indentation,
    depth: usize,
) -> Result<String, Reason> {
    let rule = formats.rule_for(value);
    match view(value) {
        View::Array(list) => array(list, rule, formats, indentation, depth),
        View::Hash(map) => hash(map, rule, formats, indentation, depth),
        _ => scalar(value, &rule.format),
    }
}

/// Formats an element of a collection that has `rule`. By default, scalars use Puppet syntax.
fn element(
    value: &Value,
    rule: &Rule,
    formats: &Formats,
    indentation: Indentation,
    depth: usize,
) -> Result<String, Reason> {
    match &rule.elements {
        _ if is_collection(value) => formatted(value, formats, indentation, depth),
        Some(elements) => scalar(value, &elements.rule_for(value).format),
        None => scalar(value, &Format::of('p')),
    }
}

/// Formats an array, as in `[1, 'a']`.
///
/// With `#`, each nested collection starts a new line. If a run of scalars also exceeds the
/// format's width, every element does.
fn array(
    list: &Seq,
    rule: &Rule,
    formats: &Formats,
    indentation: Indentation,
    depth: usize,
) -> Result<String, Reason> {
    let depth = depth.checked_sub(1).ok_or("the value is nested too deeply")?;
    let format = &rule.format;
    if !matches!(format.letter, 'a' | 's' | 'p') {
        return format.no_such_letter("Array", "asp");
    }
    let (open, close) = format.enclosure(("[", "]"));
    let indentation = Indentation { indenting: format.alt || indentation.indenting, ..indentation };
    let within = indentation.inner(format.alt).subsequent();
    let texts = list
        .iter()
        .map(|v| element(v, rule, formats, within, depth))
        .collect::<Result<Vec<String>, Reason>>()?;
    let broken = format.alt && format.width.is_some_and(|width| widest_run(list, &texts) > width);

    let mut out = String::new();
    if indentation.breaks() {
        out.push('\n');
        out.push_str(&indentation.padding());
    }
    out.push_str(open);
    let mut after_collection = false;
    for (at, (value, text)) in list.iter().zip(&texts).enumerate() {
        let collection = is_collection(value);
        if at == 0 {
            if broken && !collection {
                out.push(' ');
            }
        } else {
            out.push_str(rule.separator.as_deref().unwrap_or(SEPARATOR));
            if !collection && (broken || format.alt && after_collection) {
                trim_end(&mut out);
                out.push('\n');
                out.push_str(&within.padding());
            }
        }
        if out.ends_with(' ') && text.starts_with('\n') {
            trim_end(&mut out);
        }
        out.push_str(text);
        after_collection = collection;
    }
    out.push_str(close);
    Ok(out)
}

/// The width of the widest run of consecutive scalars.
fn widest_run(list: &Seq, texts: &[String]) -> usize {
    let (mut run, mut widest) = (0, 0);
    for (value, text) in list.iter().zip(texts) {
        run = if is_collection(value) { 0 } else { run + text.chars().count() };
        widest = widest.max(run);
    }
    widest
}

fn is_collection(value: &Value) -> bool {
    matches!(view(value), View::Array(_) | View::Hash(_))
}

fn trim_end(out: &mut String) {
    if !out.ends_with('\n') {
        out.truncate(out.trim_end_matches([' ', '\t', '\n', '\r']).len());
    }
}

/// Formats a hash, as in `{'a' => 1}`. `#` puts each entry on its own line, and `%a` writes an
/// array of pairs.
fn hash(
    map: &Map,
    rule: &Rule,
    formats: &Formats,
    indentation: Indentation,
    depth: usize,
) -> Result<String, Reason> {
    let depth = depth.checked_sub(1).ok_or("the value is nested too deeply")?;
    let format = &rule.format;
    match format.letter {
        'a' => {
            let pair = |entry: &strata_value::Entry| {
                Value::list(vec![entry.key.to_value(), entry.value.clone()])
            };
            let pairs: Seq = map.iter().map(pair).collect();
            return formatted(&Value::list(pairs), formats, indentation, depth);
        }
        'h' | 's' | 'p' => {}
        _ => return format.no_such_letter("Hash", "hasp"),
    }
    let (open, close) = format.enclosure(("{", "}"));
    let indentation = Indentation { indenting: format.alt || indentation.indenting, ..indentation };
    let within = indentation.inner(false);
    let (line_end, padding) =
        if format.alt { ("\n", within.padding()) } else { ("", String::new()) };
    let mut separator = rule.separator.as_deref().unwrap_or(SEPARATOR).to_owned();
    if format.alt {
        trim_end(&mut separator);
        separator.push('\n');
    }

    let mut out = String::new();
    if indentation.breaks() {
        out.push('\n');
        out.push_str(&indentation.padding());
    }
    out.push_str(open);
    out.push_str(line_end);
    for (at, entry) in map.iter().enumerate() {
        if at > 0 {
            out.push_str(&separator);
        }
        out.push_str(&padding);
        out.push_str(&element(&entry.key.to_value(), rule, formats, within, depth)?);
        out.push_str(rule.association.as_deref().unwrap_or(ASSOCIATION));
        out.push_str(&element(&entry.value, rule, formats, within, depth)?);
    }
    if format.alt {
        out.push_str(line_end);
        out.push_str(&indentation.padding());
    }
    out.push_str(close);
    Ok(out)
}
