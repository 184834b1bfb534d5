//! Inventories in Ansible's INI format.

use std::mem;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::{Entry, Key, Kind, Map, Origin, Value};

use super::graph::UNGROUPED;
use super::{GroupId, Inventory, Section, error, literal};
use crate::jinja::is_template;
use crate::store::loses_digits;

/// Lists the lines that are neither blank nor comments, without their indentation.
pub(super) fn lines(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.split(['\n', '\r', '\x0b', '\x0c', '\u{85}', '\u{2028}', '\u{2029}']);
    lines.map(str::trim).filter(|line| !line.is_empty() && !line.starts_with(['#', ';']))
}

/// Splits `[web:vars]` into the group and the kind of section.
pub(super) fn header(line: &str) -> Option<(&str, &str)> {
    let (inside, rest) = line.strip_prefix('[')?.split_once(']')?;
    let (name, kind) = inside.split_once(':').unwrap_or((inside, "hosts"));
    let is_word = !kind.is_empty() && kind.chars().all(|c| c.is_alphanumeric() || c == '_');
    (is_word && is_group_name(name, rest)).then_some((name, kind))
}

/// Whether a name is valid, and only a comment follows it.
fn is_group_name(name: &str, rest: &str) -> bool {
    !name.is_empty()
        && !name.contains(|c: char| c.is_whitespace() || matches!(c, ':' | ']'))
        && (rest.is_empty() || rest.trim_start().starts_with('#'))
}

pub(super) struct Word<'t> {
    /// Without quotes and escapes.
    pub text: String,
    /// The line from the start of the word.
    written: &'t str,
    /// Whether a `#` ends it.
    is_cut: bool,
}

/// Splits a host's line as a shell does. Returns `None` if it ends in quotes or in an escape.
pub(super) fn words(line: &str) -> Option<Vec<Word<'_>>> {
    let mut words = Vec::new();
    let mut written = line;
    while !written.is_empty() && !written.starts_with('#') {
        let mut chars = written.chars();
        let mut text = String::new();
        let mut quote = None;
        loop {
            match (chars.next(), quote) {
                (None, Some(_)) => return None,
                (None | Some(' ' | '\t'), None) => break,
                (Some('#'), None) => {
                    words.push(Word { text, written, is_cut: true });
                    return Some(words);
                }
                (Some(c @ ('"' | '\'')), None) => quote = Some(c),
                (Some('\\'), None) => text.push(chars.next()?),
                (Some('\\'), Some('"')) if chars.as_str().starts_with(['"', '\\']) => {
                    text.extend(chars.next());
                }
                (c, _) if c == quote => quote = None,
                (Some(c), _) => text.push(c),
            }
        }
        words.push(Word { text, written, is_cut: false });
        written = chars.as_str().trim_start_matches([' ', '\t']);
    }
    Some(words)
}

/// On an error, the inventory keeps the lines above it, as Ansible's does.
pub(super) fn read(
    source: &SourceFile,
    file: Arc<str>,
    inventory: &mut Inventory,
) -> Result<(), Diagnostics> {
    let mut reader = Reader { source, file, inventory, undeclared: HashMap::new() };
    let mut group = UNGROUPED;
    let mut kind = "hosts";
    let mut variables = Vec::new();
    for line in lines(source.text()) {
        let origin = reader.origin(line);
        if let Some((name, next_kind)) = header(line) {
            reader.end_section(group, mem::take(&mut variables))?;
            kind = next_kind;
            group = reader.begin_section(name, kind, origin)?;
        } else if line.starts_with('[') && (line.ends_with(']') || !line.contains(']')) {
            return Err(error(
                origin,
                "the section's name is not valid",
                "write `[name]`, without spaces",
            ));
        } else if kind == "hosts" {
            reader.host_line(line, group)?;
        } else if kind == "vars" {
            variables.push(reader.variable_line(line)?);
        } else {
            reader.child_line(line, group)?;
        }
    }
    reader.end_section(group, variables)?;
    match reader.undeclared.iter().min_by_key(|(_, uses)| uses.first.address()) {
        Some((name, uses)) => {
            let hint = format!("correct the name, or add the section `[{name}]`");
            Err(error(uses.first, format!("the group `{name}` is not defined"), &hint))
        }
        None => Ok(()),
    }
}

struct Reader<'r> {
    source: &'r SourceFile,
    file: Arc<str>,
    inventory: &'r mut Inventory,
    /// The groups that still need a section of hosts or children in this file.
    undeclared: HashMap<String, Uses>,
}

struct Uses {
    first: Origin,
    /// The group becomes their child only at its own section, which decides the order of hosts.
    parents: Vec<(GroupId, Origin)>,
}

impl Reader<'_> {
    /// Locates a slice of the source.
    fn origin(&self, part: &str) -> Origin {
        let at = part.as_ptr().addr() - self.source.text().as_ptr().addr();
        Origin::at(self.source.span(at..at).start)
    }

    fn undeclared(&mut self, name: String, first: Origin) -> &mut Uses {
        self.undeclared.entry(name).or_insert(Uses { first, parents: Vec::new() })
    }

    fn begin_section(
        &mut self,
        name: &str,
        kind: &str,
        origin: Origin,
    ) -> Result<GroupId, Diagnostics> {
        if !matches!(kind, "hosts" | "children" | "vars") {
            let hint = "write `[name]`, `[name:children]` or `[name:vars]`";
            return Err(error(origin, "unknown kind of section", hint));
        }
        let name = self.inventory.group_name(name);
        let is_new = self.inventory.group(&name).is_none();
        let group = self.inventory.add_group(&name, origin);
        if kind == "vars" {
            if is_new {
                self.undeclared(name, origin);
            }
        } else if let Some(uses) = self.undeclared.remove(&name) {
            for (parent, origin) in uses.parents {
                self.inventory.add_child(parent, group, origin);
            }
        }
        Ok(group)
    }

    fn end_section(&mut self, group: GroupId, variables: Vec<Entry>) -> Result<(), Diagnostics> {
        let section = self.section(variables);
        self.inventory.set_for_group(group, section)
    }

    fn section(&mut self, variables: Vec<Entry>) -> Section {
        let origins: Vec<Origin> = variables.iter().map(|entry| entry.key_origin).collect();
        let (values, duplicates) = Map::with_duplicates(variables);
        for duplicate in duplicates {
            self.warn(
                origins[duplicate.earlier],
                "the variable is set again, and the last one wins",
                "remove one of them",
            );
        }
        Section { file: Arc::clone(&self.file), values }
    }

    fn child_line(&mut self, line: &str, parent: GroupId) -> Result<(), Diagnostics> {
        let origin = self.origin(line);
        let (name, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        if !is_group_name(name, rest) {
            return Err(error(
                origin,
                "expected the name of a group",
                "write one group on each line",
            ));
        }
        let name = self.inventory.group_name(name);
        match self.inventory.group(&name) {
            Some(child) => self.inventory.add_child(parent, child, origin),
            None => self.undeclared(name, origin).parents.push((parent, origin)),
        }
        Ok(())
    }

    fn variable_line(&mut self, line: &str) -> Result<Entry, Diagnostics> {
        let Some((key, text)) = line.split_once('=') else {
            return Err(error(
                self.origin(line),
                "expected `key=value`",
                "a `:vars` section has one variable on each line",
            ));
        };
        let text = text.trim();
        let entry = self.variable(key.trim(), text, line);
        if entry.value.as_str() == Some(text) && text.contains(" #") && !is_template(text) {
            let hint = "move the comment to its own line, or put the value in quotes";
            self.warn(entry.value.origin(), "the comment is part of the value", hint);
        }
        Ok(entry)
    }

    fn host_line(&mut self, line: &str, group: GroupId) -> Result<(), Diagnostics> {
        let origin = self.origin(line);
        let words = words(line).unwrap_or_default();
        let Some((host, assignments)) = words.split_first() else {
            return Err(error(
                origin,
                "the line ends in quotes or with a backslash",
                "close the quotes on the same line",
            ));
        };
        if host.text.ends_with(':') || host.text == "---" {
            return Err(error(
                origin,
                "this is not the name of a host",
                "if the file is YAML, end its name with `.yml`",
            ));
        }
        let mut variables = Vec::new();
        for word in assignments {
            let Some((key, text)) = word.text.split_once('=') else {
                let hint = "write no spaces around `=`, and put a value with spaces in quotes";
                return Err(error(self.origin(word.written), "expected `key=value`", hint));
            };
            variables.push(self.variable(key, text, word.written));
            if word.is_cut {
                self.warn(
                    self.origin(word.written),
                    "a `#` cuts the value short",
                    "put the value in quotes",
                );
            }
        }
        let section = self.section(variables);
        self.inventory.add_hosts(&host.text, origin, group, &section)
    }

    /// `written` is the source from the start of the key.
    fn variable(&mut self, key: &str, text: &str, written: &str) -> Entry {
        let written_value =
            written.split_once('=').map_or(written, |(_, value)| value.trim_start());
        let origin = self.origin(written_value);
        let value = literal::parse(text, origin).unwrap_or_else(|| Value::string(text).at(origin));
        // Ansible converts its own settings, such as `ansible_become`.
        if matches!(text, "true" | "false")
            && written_value.starts_with(text)
            && !key.starts_with("ansible_")
        {
            self.warn(
                origin,
                "Ansible reads this as a string, not as a boolean",
                "write `True` or `False`",
            );
        } else if matches!(value.kind(), Kind::Float(_)) && loses_digits(text) {
            let hint = "put a string in quotes, and on a host's line in both kinds: `\"'…'\"`";
            self.warn(origin, "Ansible reads this as a number, and drops its last zeros", hint);
        }
        Entry { key: Key::new(key), key_origin: self.origin(written), value }
    }

    fn warn(&mut self, origin: Origin, message: &str, hint: &str) {
        let warning = Diagnostic::warning("lint-yaml-surprise", message);
        self.inventory.warnings.push(warning.at(span(origin), "").hint(hint));
    }
}
