//! The paths that a module names, and the files that they can stand for.

use std::fmt;

use strata_files::{PathPattern, path};

use super::spellings::ANY;
use crate::configuration::Configuration;

/// A path in a module. Parts of it may be unknown.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Mention {
    /// What the module does with it.
    pub kind: MentionKind,
    /// Whether it says nothing about the file, as in `var.file` or `"${path.module}/${var.file}"`.
    pub is_vague: bool,
    /// Absolute, unless it starts with an unknown part. It may be a secret.
    pattern: String,
    is_written_absolute: bool,
}

/// The kind of a [`Mention`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MentionKind {
    /// A function such as `file` reads it, for a result that is unknown.
    Function,
    /// A provider or a provisioner gets it, and may read the file or the whole directory.
    Argument,
    /// It is the source of a module that may be local, and that Strata cannot enter.
    Module,
}

impl fmt::Debug for Mention {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Mention").field("kind", &self.kind).finish_non_exhaustive()
    }
}

impl Mention {
    /// Whether it can stand for a file in the repository at `top`. Both paths are absolute.
    pub fn covers(&self, file: &str, top: &str) -> bool {
        let is_argument = self.kind == MentionKind::Argument;
        // An argument such as `/` or `/home` is about another machine.
        if is_argument && self.is_written_absolute && !is_within(&self.pattern, top) {
            return false;
        }
        // A link or a submodule can be on the way.
        if is_within(&self.pattern, file) {
            return true;
        }
        // Most paths differ in their known start, and need no pattern.
        let mut pieces = self.pattern.split(ANY).peekable();
        if pieces.peek().is_some_and(|start| !file.starts_with(start)) {
            return false;
        }
        let pattern = PathPattern::of_pieces(pieces);
        let mut directories = file.match_indices('/').map(|(at, _)| &file[..at]);
        pattern.matches(file) || is_argument && directories.any(|it| pattern.matches(it))
    }

    /// Whether no part of it is unknown.
    pub fn is_exact(&self) -> bool {
        !self.pattern.contains(ANY)
    }

    /// Returns the absolute path, if no part of it is unknown.
    pub(crate) fn exact_path(&self) -> Option<&str> {
        self.is_exact().then_some(&self.pattern)
    }

    /// The pattern is absolute, or starts with an unknown part.
    pub(crate) fn of_pattern(kind: MentionKind, pattern: &str) -> Self {
        let is_vague = pattern.ends_with(ANY);
        Self { kind, is_vague, pattern: pattern.to_owned(), is_written_absolute: false }
    }

    pub(super) fn new(kind: MentionKind, written: &str, configuration: &Configuration) -> Self {
        let home = &configuration.home;
        let pattern = match written.split_once(ANY) {
            // Above an unknown directory, there can be any other.
            Some((start, rest)) if start.is_empty() || rest.contains("..") => {
                let end = rest.rsplit("..").next().unwrap_or(rest);
                path::clean(&format!("{ANY}{end}"))
            }
            _ => path::clean(&path::join(home, written)),
        };
        let known = pattern.trim_end_matches([ANY, '/', '.']);
        let mut directories = configuration.homes().iter();
        let is_vague = pattern.ends_with(ANY)
            && (known.is_empty() || directories.any(|it| is_within(it, known)));
        Self { kind, is_vague, pattern, is_written_absolute: path::is_absolute(written) }
    }
}

/// What the name of an argument says about the paths in its strings.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ArgumentKind {
    Command,
    WorkingDirectory,
    LocalPath,
    Other,
}

impl ArgumentKind {
    pub(super) fn of(name: &str) -> Self {
        match name {
            "command" => Self::Command,
            "working_dir" => Self::WorkingDirectory,
            _ if names_path(name) => Self::LocalPath,
            _ => Self::Other,
        }
    }
}

/// Lists the parts of an argument's string that may be paths: all of it, and each word with a slash.
///
/// Only a provider knows which arguments are paths. In a `command`, any word may be one.
pub(super) fn paths_in(kind: ArgumentKind, text: &str) -> Vec<String> {
    let is_separator = |c: char| {
        c.is_whitespace()
            || matches!(
                c,
                '"' | '\'' | '`' | ';' | '|' | '&' | '<' | '>' | '(' | ')' | '=' | ',' | '@'
            )
    };
    let is_command = kind == ArgumentKind::Command;
    // Most strings have no such word, and need not be split.
    let with_words = if is_command || text.contains('/') { text } else { "" };
    let words = with_words.split(is_separator).filter(|it| is_command || it.contains('/'));
    let mut paths = Vec::new();
    for part in words.chain([text]) {
        let part = part.trim_prefix("file://").replace('*', ANY.encode_utf8(&mut [0]));
        // Most unknown strings are names and ids, so one must start like a path.
        let is_path = match part.split_once(ANY) {
            Some((start, _)) => start.contains('/'),
            None => !part.is_empty() && !part.contains('\n'),
        };
        // A program that only learns of a directory may read any file there, but hardly takes them all.
        // And `name = "platform"` is hardly about the module in `platform/`.
        let is_vague = kind == ArgumentKind::WorkingDirectory
            || !is_command && part != text
            || kind == ArgumentKind::Other && !part.contains(['/', '.']);
        if is_path && is_vague && !part.contains(ANY) {
            paths.push(format!("{part}/{ANY}"));
        } else if is_path {
            paths.push(part);
        }
    }
    paths
}

/// Whether the name of an argument says that it is a local path, as `source_dir` does.
pub(super) fn names_path(name: &str) -> bool {
    matches!(name, "source" | "source_path" | "config_path" | "chart")
        || matches!(name.rsplit('_').next(), Some("dir" | "file" | "filename"))
}

fn is_within(path: &str, directory: &str) -> bool {
    path.strip_prefix(directory).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}
