//! The settings of Rails, as its gem `config` loads them. Ruby's YAML reads each file, and they merge by the plain rule.
//!
//! Before that, ERB runs the Ruby in the file. Strata reads around that code, and the values that it decides are unknown.

use std::ops::Range;
use std::sync::LazyLock;

use regex::{Captures, Regex};
use strata_codec::Document;
use strata_codec::span;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_settings::shared;
use strata_site::lint::location;
use strata_site::model::source::offset;
use strata_value::{CapsuleData, Kind, Map, Origin, Path, Value};

/// A tag of ERB. `<%%` only stands for `<%`.
static TAG: LazyLock<Regex> = LazyLock::new(|| regex(r"(?s)<%[^%].*?%>"));

/// Matches the word that [`without_code`] writes for a tag with output.
static FILLER: LazyLock<Regex> = LazyLock::new(|| regex("<%=_*%>"));

static OPENS_BLOCK: LazyLock<Regex> = LazyLock::new(|| {
    regex(r"\A<%-?\s*(if|unless|case|while|until|for)\b|(\bdo|\{)\s*(\|[^|]*\|)?\s*-?%>\z")
});

static CLOSES_BLOCK: LazyLock<Regex> = LazyLock::new(|| regex(r"(\bend|\A<%-?\s*\})\s*-?%>\z"));

fn regex(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the pattern is valid")
}

pub(crate) fn is_base_file(path: &str) -> bool {
    crate::probe::file_name(path) == "settings.yml"
}

/// Parses a file without running its ERB. A string keeps the tags that it has, such as `<%= ENV["HOST"] %>`.
pub(crate) fn parse(file: &SourceFile) -> Result<Document, Diagnostics> {
    file.hide_values();
    let masked = file.part(0, &without_code(file.text()));
    let mut document = shared::parse_yaml(&masked, Flavor::PsychObjects)?;
    // The branches of an `if` repeat their keys on purpose, so drop the warnings inside a block of ERB.
    let blocks = blocks(file.text());
    let is_in_block = |warning: &Diagnostic| {
        blocks.iter().any(|block| block.contains(&offset(file, location(warning))))
    };
    let warnings = std::mem::take(&mut document.warnings);
    document.warnings.extend(warnings.into_iter().filter(|it| !is_in_block(it)));
    let as_written = |leaf: &Value| symbol_as_string(leaf).or_else(|| with_code(leaf, file));
    Ok(Document { value: document.value.map_leaves(as_written), ..document })
}

/// Lists the leaves of merged values that have ERB or a tag such as `!ruby/range`, or that are in a block of ERB.
pub(crate) fn computed_leaves<'f>(
    values: &Map,
    files: impl Iterator<Item = &'f SourceFile>,
) -> Vec<(Path, Origin)> {
    let mut spans = Vec::new();
    for file in files {
        let text = file.text();
        spans.extend(blocks(text).into_iter().map(|block| file.span(block)));
        if text.contains("!ruby/") {
            let mut nodes = yaml::layout(&without_code(text)).unwrap_or_default();
            nodes.retain(|node| node.tag.as_ref().is_some_and(|tag| tag.starts_with("!ruby/")));
            spans.extend(nodes.iter().map(|node| file.span(node.head.end..node.value.end)));
        }
    }
    let mut leaves = Vec::new();
    for (path, leaf) in Value::map(values.clone()).leaves() {
        let address = leaf.origin().address().unwrap_or_default();
        let has_code = leaf.as_str().is_some_and(|text| TAG.is_match(text));
        if has_code || spans.iter().any(|span| (span.start..span.end).contains(&address)) {
            leaves.push((path, leaf.origin()));
        }
    }
    leaves
}

/// Makes a text valid YAML, and keeps all offsets. A tag with output becomes one word, and any other becomes blanks.
fn without_code(text: &str) -> String {
    let mask = |found: &Captures<'_>| {
        let tag = &found[0];
        if tag.starts_with("<%=") {
            format!("<%={}%>", "_".repeat(tag.len() - "<%=%>".len()))
        } else {
            tag.bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }).collect()
        }
    };
    TAG.replace_all(text, mask).into_owned()
}

/// Undoes [`without_code`] for one string. Its fillers stand for the first tags with output from its start on.
fn with_code(leaf: &Value, file: &SourceFile) -> Option<Value> {
    let text = leaf.as_str().filter(|text| text.contains("<%="))?;
    let rest = file.text().get(offset(file, span(leaf.origin()))..)?;
    let mut tags = TAG.find_iter(rest).map(|tag| tag.as_str()).filter(|tag| tag.starts_with("<%="));
    let written = FILLER.replace_all(text, |_: &Captures<'_>| tags.next().unwrap_or_default());
    Some(Value::string(&*written).at(leaf.origin()))
}

/// Finds the ranges from a tag such as `<% if … %>` to its `<% end %>`.
fn blocks(text: &str) -> Vec<Range<usize>> {
    let mut blocks = Vec::new();
    let mut open = Vec::new();
    for tag in TAG.find_iter(text).filter(|tag| !tag.as_str().starts_with("<%#")) {
        match (OPENS_BLOCK.is_match(tag.as_str()), CLOSES_BLOCK.is_match(tag.as_str())) {
            (true, false) => open.push(tag.start()),
            (false, true) => blocks.extend(open.pop().map(|start| start..tag.end())),
            _ => {}
        }
    }
    blocks.extend(open.first().map(|start| *start..text.len()));
    blocks
}

/// Turns a symbol such as `:info` into that string, because no output format has symbols. Only symbols are capsules here.
fn symbol_as_string(leaf: &Value) -> Option<Value> {
    let Kind::Capsule(capsule) = leaf.kind() else { return None };
    let CapsuleData::Text(name) = &capsule.data else { return None };
    Some(Value::string(format!(":{name}")).at(leaf.origin()))
}
