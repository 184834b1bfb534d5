//! Writes new keys and values as YAML.

use strata_codec::Limits;
use strata_codec::yaml::{Flavor, layout, read};
use strata_diagnostics::SourceFile;
use strata_value::Value;

use crate::select::apply::{Entry, Refusal};
use crate::select::change::{Kind, NewValue};
use crate::select::outline::{Form, Node, Outline};

/// The readers whose scalars differ.
const READERS: [Flavor; 4] = [Flavor::Core, Flavor::Psych, Flavor::PyYaml, Flavor::Helm];

/// A value, ready to follow a `:` or `-`.
pub(super) struct Written {
    /// The text for the same line.
    pub head: String,
    /// The lines after any comment on that one, each after its newline.
    pub tail: String,
}

impl Outline {
    /// Writes the keys that lead from a map to a new entry. One that moves keeps its form, and so its type.
    pub(super) fn keys(&self, map: &Node, entry: &Entry) -> Vec<String> {
        let mut keys: Vec<String> = entry.names.iter().map(|name| scalar(name)).collect();
        // Only the first key has siblings to follow. The others are in new maps.
        if let Some(first) = keys.first_mut() {
            *first = self.key_in(map, &entry.names[0]);
        }
        if let Some(origin) = &entry.origin
            && let Some(moved) = &origin.key
            && let Some(last) = keys.last_mut()
        {
            last.clone_from(moved);
        }
        keys
    }

    /// A path cannot tell `80` from `"80"`, so a new key is a number if the map has such keys.
    pub(super) fn key_in(&self, map: &Node, name: &str) -> String {
        let is_number = |text: &str| text.parse::<i64>().is_ok_and(|it| it.to_string() == text);
        let mut keys = map.children.iter().map(|id| &self.text()[self.nodes[*id].key.clone()]);
        if is_number(name) && keys.any(is_number) { name.to_owned() } else { scalar(name) }
    }

    /// Writes an entry for a collection without brackets, with the comment after its head.
    ///
    /// The first line has no indentation yet. The path `a.b` and the value `1` give `a:\n  b: 1`.
    pub(super) fn block_entry(
        &self,
        parent: &Node,
        entry: &Entry,
        indent: &str,
    ) -> Result<String, Refusal> {
        let mut outer_keys = self.keys(parent, entry);
        let key = outer_keys.pop().unwrap_or_default();
        let indicator = if entry.names.is_empty() { "-" } else { ":" };

        let mut text = String::new();
        let mut indent = indent.to_owned();
        for outer in &outer_keys {
            indent = self.deeper(&indent);
            text.extend([outer, ":\n", &indent]);
        }
        text.extend([&key, indicator]);

        // An entry that moves keeps its text, with its properties and comments.
        if let Some(moved) = entry.origin.as_ref().and_then(|origin| origin.text.as_ref()) {
            let mut lines = moved.lines();
            text.push_str(lines.next().unwrap_or_default());
            return Ok(text + &indented(lines, &indent));
        }
        let Written { head, tail } = self.written(&entry.value, false, &indent, indicator)?;
        let space = if head.is_empty() { "" } else { " " };
        Ok(format!("{text}{space}{head}{}{tail}", entry.comments.after))
    }

    /// Writes a value for an entry that has this indentation and indicator.
    ///
    /// | value | after | head | tail |
    /// | --- | --- | --- | --- |
    /// | a scalar, or in brackets | either | all of it | none |
    /// | a block scalar | either | its header | its lines |
    /// | a block map or list with a tag | either | the tag | its lines |
    /// | a block map or list | `:` | none | its lines |
    /// | a block map or list | `-` | its first line | the others |
    pub(super) fn written(
        &self,
        value: &NewValue,
        is_bracketed: bool,
        indent: &str,
        indicator: &str,
    ) -> Result<Written, Refusal> {
        let new = Self::yaml_value(value)?;
        let root = &new.nodes[0];
        let is_block_collection = matches!(root.form, Form::Map(false) | Form::List(false));
        let has_tail = is_block_collection || new.block_header(root).is_some();
        if is_bracketed && has_tail {
            return Err(Refusal::value("is inside brackets, so it needs brackets or quotes too"));
        }

        let indent = if is_block_collection && indicator == "-" {
            // The other lines must align with the first, which follows `- `.
            format!("{indent}  ")
        } else if has_tail && !is_block_collection {
            // The lines of a block scalar come with their own indentation.
            indent.to_owned()
        } else {
            self.deeper(indent)
        };
        let mut lines = new.text().trim_end().lines();
        let has_tag_line = root.tag.is_some() && new.text().starts_with(['!', '&']);
        let starts_below = is_block_collection && indicator == ":" && !has_tag_line;
        let first = if starts_below { "" } else { lines.next().unwrap_or_default() };
        let rest = indented(lines, &indent);
        if has_tail {
            return Ok(Written { head: first.to_owned(), tail: rest });
        }
        // A comment must not interrupt a value that is not a block.
        Ok(Written { head: format!("{first}{rest}"), tail: String::new() })
    }

    /// Writes a list of one value. It has brackets if the value is a line inside brackets.
    pub(in crate::select) fn yaml_list_of(
        value: &NewValue,
        is_bracketed: bool,
    ) -> Result<String, Refusal> {
        let element = Self::yaml_value(value)?;
        let mut lines = element.text().trim_end().lines();
        let first = lines.next().unwrap_or_default();
        let rest = indented(lines, "  ");
        let is_block = matches!(element.nodes[0].form, Form::Map(false) | Form::List(false));
        if is_bracketed && !is_block && rest.is_empty() {
            return Ok(format!("[{first}]"));
        }
        Ok(format!("- {first}{rest}"))
    }

    /// Reads a new value as a document of its own.
    pub(in crate::select) fn yaml_value(value: &NewValue) -> Result<Self, Refusal> {
        let text = match value.kind {
            Kind::Source | Kind::Typed => value.text.trim_start_matches(['\r', '\n']).to_owned(),
            Kind::String => scalar(&value.text),
            Kind::Block => {
                let message = "YAML has no blocks".into();
                return Err(Refusal("edit-value", message, "leave out `--block`"));
            }
        };
        let text = text.trim_end();
        let file = SourceFile::new("value", format!("{text}\n"));
        let written = layout(file.text()).ok_or_else(|| Refusal::value("is not valid YAML"))?;
        let new = Self::of_layout(file, written);
        let root = &new.nodes[0];

        // The user who writes `a #1` would not expect to get `a`.
        let has_comment = !text.contains('\n') && root.value.end < text.len();
        if root.value.is_empty() || has_comment {
            return Err(Refusal::value("is empty, or has a comment"));
        }
        // A template such as `{{ name }}` is valid YAML, but not the string that it looks like.
        if new.nodes.iter().any(|node| new.text()[node.key.clone()].starts_with('{')) {
            return Err(Refusal::value("has `{{`, which YAML reads as a map whose key is a map"));
        }
        if root.form == Form::Documents {
            return Err(Refusal::value("has several documents"));
        }
        Ok(new)
    }
}

/// Puts a newline before each line, and the indentation before each that is not empty.
fn indented<'l>(lines: impl Iterator<Item = &'l str>, indent: &str) -> String {
    let mut text = String::new();
    for line in lines {
        text.push('\n');
        if !line.is_empty() {
            text.extend([indent, line]);
        }
    }
    text
}

/// Writes a string on one line, in a form that is also valid in brackets. It has quotes unless both
/// YAML 1.1 and 1.2 read it as this string without them.
fn scalar(text: &str) -> String {
    let is_safe = |c: char| c.is_alphanumeric() || " _-./:@+=".contains(c);
    if text.chars().all(is_safe) && is_plain_string(text) {
        return text.to_owned();
    }
    double_quoted(text)
}

/// Whether both YAML 1.1 and 1.2 read a text without quotes as this string, outside of brackets.
pub(in crate::select) fn is_plain_string(text: &str) -> bool {
    let reads_back = |flavor| read_by(flavor, text).is_some_and(|it| it.as_str() == Some(text));
    // YAML 1.1 has more types than these readers know.
    let is_number =
        text.contains('_') && text.chars().all(|c| c.is_ascii_digit() || "_+-.:".contains(c));
    let is_special = is_number || matches!(text, "=" | "<<" | "y" | "Y" | "n" | "N");
    !is_special && READERS.into_iter().all(reads_back)
}

/// Whether each reader gives two plain scalars one type, as for `yes` and `no`.
pub(in crate::select) fn is_same_notation(one: &str, other: &str) -> bool {
    let type_of = |flavor, text| read_by(flavor, text).map(|value| value.ty());
    READERS.into_iter().all(|flavor| type_of(flavor, one) == type_of(flavor, other))
}

fn read_by(flavor: Flavor, text: &str) -> Option<Value> {
    let document = read(&SourceFile::new("scalar", text), flavor, &Limits::default());
    Some(document.ok()?.value)
}

/// Whether only double quotes can hold a character.
pub(super) fn needs_escape(c: char) -> bool {
    c.is_control() && !matches!(c, '\n' | '\t')
        || matches!(c, '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

/// See YAML 1.2.2, "Escaped Characters".
pub(super) fn double_quoted(text: &str) -> String {
    let escaped = text.chars().map(|c| match c {
        '"' | '\\' => format!("\\{c}"),
        '\n' => "\\n".to_owned(),
        '\t' => "\\t".to_owned(),
        _ if needs_escape(c) => format!("\\u{:04x}", u32::from(c)),
        _ => c.to_string(),
    });
    format!("\"{}\"", escaped.collect::<String>())
}
