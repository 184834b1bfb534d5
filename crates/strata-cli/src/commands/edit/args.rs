//! Splits `FILE… ACTION PATH [VALUE]`.

use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_edit::select::{Change, NewValue, Selector};

use crate::files::{Condition, FileOptions};
use crate::input;

/// Change or print one thing in HCL, YAML and JSON files
///
///   strata edit FILE… get PATH
///   strata edit FILE… set PATH VALUE
///   strata edit FILE… rm PATH
///   strata edit FILE… mv PATH NEW
///
/// Nothing else in a file changes. If any file has an error, none is written. A FILE may be a directory,
/// or `-` for standard input and output.
///
/// A PATH has names between dots, for example `module.web.version`, `ports[0]` or
/// `containers[web].image`; see `strata query --help`. `set` adds what is missing, and `ports[+]` appends to a list.
///
/// A VALUE that replaces a string stays a string. Elsewhere, `80`, `true`, `[1, 2]` and `var.size` are code, and
/// `web`, `2027-03-01` and `1.10` are strings. `-` reads it from standard input, which keeps a secret out of the arguments.
#[derive(clap::Args, Debug)]
#[command(verbatim_doc_comment, allow_negative_numbers = true)]
#[command(override_usage = "strata edit [OPTIONS] <FILE>... <get|set|rm|mv> <PATH> [VALUE]")]
#[expect(clippy::struct_excessive_bools, reason = "each is an option")]
pub(crate) struct Args {
    /// The files, the action and its arguments
    #[arg(value_name = "WORD", required = true, hide = true)]
    words: Vec<String>,
    /// Write nothing; show what would change
    #[arg(long)]
    pub(super) diff: bool,
    /// Take VALUE as a string, and add the quotes it needs
    #[arg(long)]
    string: bool,
    /// Write VALUE as it is, even in place of a string or a tag
    #[arg(long, conflicts_with_all = ["string", "block"])]
    raw: bool,
    /// Take VALUE as the body of a block, such as `{ port = 80 }`, and the end of PATH as its type and labels
    #[arg(long, conflicts_with = "string")]
    block: bool,
    /// Set only what exists; add nothing
    #[arg(long)]
    existing: bool,
    /// Act only where an HCL expression is true of the part that the last wildcard selects, or else of
    /// the document, for example `instance_type == "t3.micro"`
    #[arg(long = "if", value_name = "CONDITION")]
    condition: Option<String>,
    #[command(flatten)]
    pub(super) selection: FileOptions,
}

pub(super) struct Request {
    pub(super) files: Vec<PathBuf>,
    pub(super) path: Selector,
    pub(super) condition: Option<Condition>,
    /// `None` for `get`.
    pub(super) change: Option<Change>,
}

impl Args {
    pub(super) fn request(&self, sources: &SourceMap) -> Result<Request, Diagnostics> {
        let words: Vec<&str> = self.words.iter().map(String::as_str).collect();
        let at = words.iter().position(|it| matches!(*it, "get" | "set" | "rm" | "mv"));
        let (files, rest) = words.split_at(at.unwrap_or(0));
        let (path, change) = match rest {
            _ if files.is_empty() => {
                return Err(usage(
                    "expected files, then `get`, `set`, `rm` or `mv`",
                    "main.tf get locals.name",
                ));
            }
            ["set", path, value] => (path, Some(self.set(value, sources)?)),
            ["set", ..] => {
                return Err(usage(
                    "`set` takes a path and one value",
                    "main.tf set locals.zones '[\"a\", \"b\"]'",
                ));
            }
            _ if self.string || self.raw || self.block || self.existing => {
                return Err(usage(
                    "this option needs `set`",
                    "main.tf set locals.name web --string",
                ));
            }
            ["get", path] => (path, None),
            ["rm", path] => (path, Some(Change::Remove)),
            ["mv", path, to] => (path, Some(Change::Move(selector(to)?))),
            ["mv", ..] => {
                return Err(usage("`mv` takes two paths", "main.tf mv module.web module.site"));
            }
            _ => {
                return Err(usage(
                    "`get` and `rm` take one path",
                    "main.tf get 'module.*.version'",
                ));
            }
        };
        Ok(Request {
            files: files.iter().map(PathBuf::from).collect(),
            path: selector(path)?,
            condition: self
                .condition
                .as_deref()
                .map(|it| Condition::new(it, sources))
                .transpose()?,
            change,
        })
    }

    fn set(&self, word: &str, sources: &SourceMap) -> Result<Change, Diagnostics> {
        let piped = (word == "-").then(|| input::source(word.as_ref(), sources)).transpose()?;
        // As in `$(…)`, the last newline only ends the input.
        let text = piped.as_ref().map_or(word, |it| {
            let text = it.text().strip_suffix('\n').unwrap_or(it.text());
            text.strip_suffix('\r').unwrap_or(text)
        });
        if piped.is_some() && text.is_empty() {
            let error = Diagnostic::error("edit-value", "standard input is empty");
            let hint = "check the command before the pipe; for an empty string, pass `'' --string`";
            return Err(error.hint(hint).into());
        }
        // In YAML, the first word of such a password would be an anchor or a tag.
        if piped.is_some() && !self.string && text.starts_with(['&', '!']) && !text.contains('\n') {
            let error = Diagnostic::error("edit-value", "the input starts with `&` or `!`");
            return Err(error.hint("add `--string`, or pass an expression as an argument").into());
        }
        let value = if self.string {
            NewValue::string(text)
        } else if self.block {
            NewValue::block(text)
        } else if self.raw {
            NewValue::source(text)
        } else {
            NewValue::typed(text)
        };
        Ok(if self.existing { Change::Replace(value) } else { Change::Set(value) })
    }
}

fn selector(text: &str) -> Result<Selector, Diagnostics> {
    text.parse().map_err(|why| {
        usage(
            &format!("`{text}` is not a valid path: {why}"),
            "main.tf get 'locals.tags.\"k8s.io/role\"'",
        )
    })
}

fn usage(message: &str, example: &str) -> Diagnostics {
    Diagnostic::error("usage", message).hint(format!("for example: strata edit {example}")).into()
}
