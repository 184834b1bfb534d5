//! `@pretty` and `@ugly`.

use super::limits::{Budget, Limit};
use super::node::{Container, JsonNode};
use super::options::Layout;
use super::render::render;
use super::scan::string_end;

/// Removes the whitespace between tokens.
pub(super) fn compact<'a>(node: JsonNode<'a>, budget: &Budget) -> Result<JsonNode<'a>, Limit> {
    if matches!(node, JsonNode::Value(_)) {
        return Ok(node);
    }
    let mut text = String::new();
    render(&node, &mut text, budget)?;
    Ok(JsonNode::shared(without_whitespace(&text)))
}

fn without_whitespace(text: &str) -> String {
    let bytes = text.as_bytes();
    let mut out = String::with_capacity(text.len());
    let mut i = 0;
    while i < bytes.len() {
        let start = i;
        match bytes[i] {
            b'"' => i = string_end(bytes, i).unwrap_or(bytes.len()),
            ..=b' ' => {
                i += 1;
                continue;
            }
            _ => i += bytes[i..].iter().take_while(|c| **c > b' ' && **c != b'"').count(),
        }
        out.push_str(&text[start..i]);
    }
    out
}

/// Prints one member per line. Short arrays without objects stay on one line.
pub(super) fn pretty<'a>(
    node: &JsonNode<'a>,
    layout: &Layout,
    budget: &Budget,
) -> Result<JsonNode<'a>, Limit> {
    let node = node.clone().trim_to_value();
    if node.is_missing() {
        return Ok(node);
    }
    let mut writer = Writer { out: layout.prefix.to_string(), line: 0, layout, budget };
    writer.value(&node, 0)?;
    writer.out.push('\n');
    budget.spend(writer.out.len())?;
    Ok(JsonNode::shared(writer.out))
}

struct Writer<'w> {
    out: String,
    /// The start of the line as the reference counts it: at an inserted newline, or after a newline
    /// that replaced a space.
    line: usize,
    layout: &'w Layout,
    budget: &'w Budget,
}

impl Writer<'_> {
    fn value(&mut self, node: &JsonNode<'_>, level: usize) -> Result<(), Limit> {
        let budget = self.budget;
        budget.deeper(|| match node.container(budget) {
            Some(Container::Array) => self.array(node, level),
            Some(Container::Object) => self.object(node, level),
            None => render(node, &mut self.out, budget),
        })
    }

    fn array(&mut self, node: &JsonNode<'_>, level: usize) -> Result<(), Limit> {
        let elements = node.elements(self.budget)?;
        if self.layout.width > 0 {
            let room = usize::try_from(self.layout.width).unwrap_or(usize::MAX);
            let room = room.saturating_sub(self.out.len() - self.line);
            let start = self.out.len();
            if room > 3 {
                if self.one_line(&elements, start.saturating_add(room))? {
                    return Ok(());
                }
                self.out.truncate(start);
            }
        }
        self.out.push('[');
        for (at, element) in elements.iter().enumerate() {
            if at > 0 {
                self.out.push(',');
            }
            // The newline replaces the space after the comma, but a width of -1 omits that space.
            self.break_line(at > 0 && self.layout.width != -1, level + 1);
            self.value(element, level + 1)?;
        }
        self.close(elements.is_empty(), level, ']');
        Ok(())
    }

    fn object(&mut self, node: &JsonNode<'_>, level: usize) -> Result<(), Limit> {
        let mut members = node.members(self.budget)?;
        if self.layout.sort_keys {
            members.sort_by_cached_key(|(key, _)| key.key_text().into_owned());
        }
        self.out.push('{');
        for (at, (key, value)) in members.iter().enumerate() {
            if at > 0 {
                self.out.push(',');
            }
            self.break_line(false, level + 1);
            render(key, &mut self.out, self.budget)?;
            self.out.push_str(": ");
            self.value(value, level + 1)?;
        }
        self.close(members.is_empty(), level, '}');
        Ok(())
    }

    fn close(&mut self, empty: bool, level: usize, bracket: char) {
        if !empty {
            self.break_line(false, level);
        }
        self.out.push(bracket);
    }

    fn break_line(&mut self, replaces_space: bool, level: usize) {
        self.line = self.out.len() + usize::from(replaces_space);
        self.out.push('\n');
        self.out.push_str(&self.layout.prefix);
        for _ in 0..level {
            self.out.push_str(&self.layout.indent);
        }
    }

    /// Tries to write an array on one line. Returns `false` if it passes `end` or contains an
    /// object.
    fn one_line(&mut self, elements: &[JsonNode<'_>], end: usize) -> Result<bool, Limit> {
        self.out.push('[');
        for (at, element) in elements.iter().enumerate() {
            if at > 0 {
                self.out.push_str(", ");
            }
            let budget = self.budget;
            let fits = match element.container(budget) {
                Some(Container::Object) => false,
                Some(Container::Array) => {
                    let inner = element.elements(budget)?;
                    budget.deeper(|| self.one_line(&inner, end))?
                }
                None => {
                    render(element, &mut self.out, budget)?;
                    true
                }
            };
            if !fits || self.out.len() > end {
                return Ok(false);
            }
        }
        self.out.push(']');
        Ok(self.out.len() <= end)
    }
}
