//! Scans the text of a module for signs of the files that it can read. The result is the module's *outlook*.
//!
//! A path leaves the directories of a stack only through `..`. The text after the last `..` is then
//! part of the path of the file, and is called an *exit*. For example,
//! `"${path.module}/../shared/${var.name}.json"` has the exit `shared/`, so it cannot name
//! `dns/main.tf`.

use std::collections::BTreeSet;

use strata_eval::Scope;
use strata_value::Value;

use super::broken;
use crate::declarations::Declarations;
use crate::early;

/// The signs in the text of one module. They are the same for all stacks that have the module.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct ModuleTextScan {
    /// The `source` of each call of a local module, as written.
    pub(super) local_sources: Vec<String>,
    pub(super) exits: Exits,
    /// Whether the module may call a function that reads files.
    pub(super) reads_files: bool,
    /// Whether the module gets the absolute path of a directory, other than to name a file below it.
    pub(super) has_absolute_path: bool,
    pub(super) uses_workspace: bool,
    pub(super) reads_states: bool,
}

/// A set of exits: the known start of the path after each `..`. An empty exit may lead anywhere.
#[derive(Clone, Debug, Default)]
pub(super) struct Exits(BTreeSet<String>);

impl ModuleTextScan {
    /// Returns the outlook of a module, which is computed on first use.
    pub(super) fn of(declared: &Declarations) -> &Self {
        declared.outlook.get_or_init(|| Self::read(declared))
    }

    fn read(declared: &Declarations) -> Self {
        let mut outlook = Self::default();
        let mut spans_of_local_sources = Vec::new();
        for expression in declared.module_sources.values() {
            let value = expression.evaluate(&Scope::new()).ok();
            let Some(source) = value.as_ref().and_then(Value::as_str) else {
                // A source that is not constant may be any directory.
                outlook.exits.allow_any_path();
                continue;
            };
            let source = source.replace('\\', "/");
            if early::is_local(&source) {
                spans_of_local_sources.push(expression.span);
                outlook.local_sources.push(source);
            }
        }
        for file in &declared.broken {
            outlook.local_sources.extend(broken::local_sources(file.text()));
        }
        for file in declared.texts.iter().map(|(file, _)| file).chain(&declared.broken) {
            let text = file.text();
            // A `..` in the source of a local module is not an exit, because that module is part of the stack.
            outlook.exits.add_where(text, |offset| {
                let address = file.span(offset..offset).start;
                !spans_of_local_sources.iter().any(|span| (span.start..span.end).contains(&address))
            });
            if text.contains("dirname(") {
                outlook.exits.allow_any_path();
            }
            outlook.reads_states |= text.contains("terraform_remote_state");
            outlook.reads_files |= text.contains("file");
            outlook.has_absolute_path |= text.contains("abspath(")
                || text.split("path.cwd").skip(1).any(|after| !after.starts_with("}/"));
            outlook.uses_workspace |=
                text.contains("terraform.workspace") || text.contains("tofu.workspace");
        }
        outlook
    }
}

impl Exits {
    /// Finds the exits in a text.
    pub(super) fn of(text: &str) -> Self {
        let mut exits = Self::default();
        exits.add_where(text, |_| true);
        exits
    }

    /// Finds the exits in a file or a value. A template that computes directories may name any path.
    pub(super) fn of_data(text: &str) -> Self {
        let mut exits = Self::of(text);
        let may_be_template = text.contains("${") || text.contains("%{");
        if may_be_template && (text.contains("dirname(") || text.contains("abspath(")) {
            exits.allow_any_path();
        }
        exits
    }

    pub(super) fn without_any_path(&self) -> Self {
        Self(self.0.iter().filter(|exit| !exit.is_empty()).cloned().collect())
    }

    /// Adds the exit that may lead anywhere.
    pub(super) fn allow_any_path(&mut self) {
        self.0.insert(String::new());
    }

    pub(super) fn extend(&mut self, other: &Self) {
        self.0.extend(other.0.iter().cloned());
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(String::as_str)
    }

    pub(super) fn may_lead_to(&self, path: &str) -> bool {
        self.iter().any(|exit| may_lead_to(exit, path))
    }

    /// Adds the exit of each `..` in a text whose offset `is_wanted` accepts.
    fn add_where(&mut self, text: &str, is_wanted: impl Fn(usize) -> bool) {
        for (offset, _) in text.match_indices("..") {
            let before = &text[..offset];
            let after = &text[offset + 2..];
            // In `../..`, only the last step has the exit.
            if is_step_up(before, after) && is_wanted(offset) && !after.starts_with("/..") {
                self.0.insert(exit_at_start_of(after).to_owned());
            }
        }
    }
}

/// Whether an exit may lead to a path, or through it: the path may be a link or a submodule on the way.
pub(super) fn may_lead_to(exit: &str, path: &str) -> bool {
    // The `..` may end in any directory above the path, so try `a/b/c`, `b/c` and `c`.
    let mut tail = path;
    loop {
        if tail.starts_with(exit) || leads_through(exit, tail) {
            return true;
        }
        let Some((_, shorter)) = tail.split_once('/') else { return false };
        tail = shorter;
    }
}

fn leads_through(exit: &str, directory: &str) -> bool {
    exit.strip_prefix(directory).is_some_and(|rest| rest.starts_with('/'))
}

/// Whether the `..` between two texts may be a step of a path. The `...` of HCL, the end of a
/// sentence and a range are not.
fn is_step_up(before: &str, after: &str) -> bool {
    let follows_word = before.ends_with(is_word_or_dot) && !after.starts_with(['/', '\\']);
    let starts_word = after.starts_with(is_word_or_dot) || after.starts_with('*');
    !follows_word && !starts_word
}

fn is_word_or_dot(character: char) -> bool {
    character.is_alphanumeric() || character == '.'
}

/// Returns the exit in the text after a `..`. For example, `/shared/${name}` gives `shared/`.
fn exit_at_start_of(text: &str) -> &str {
    let ends_path = |character: char| !character.is_alphanumeric() && !"_-./".contains(character);
    let path = text.split(ends_path).next().unwrap_or_default();
    // Stop at `/./` and `//`, which are not part of the file's own path.
    let path = path.split("/.").next().unwrap_or_default();
    let path = path.split("//").next().unwrap_or_default();
    path.trim_start_matches('/')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exit_leads_only_to_the_paths_that_have_it() {
        for (text, leads) in [
            (r#""../../shared/a.json""#, true),
            (r#""${path.module}/../sha${var.rest}""#, true),
            (r#""../shared/a.json/inner""#, true),
            (r#""../x/../shared/./a.json""#, true),
            (r#""../${var.name}""#, true),
            (r#""../..""#, true),
            (r#""cd .. && make""#, true),
            (r#""..\\shared""#, true),
            (r#""../shared/b.json""#, false),
            (r#""../other""#, false),
            ("merge(all...) # and so on.. or 1..5", false),
        ] {
            assert_eq!(Exits::of(text).may_lead_to("top/shared/a.json"), leads, "{text}");
        }
    }
}
