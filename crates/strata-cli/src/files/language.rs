//! Whether a file is HCL.
//!
//! Parsing does not settle it: `PORT=80` is valid HCL, and a shell rejects `PORT = 80`.

use std::ffi::OsStr;
use std::path::Path;

use strata_edit::format::EXTENSIONS as HCL;

use crate::input::Notation;

/// Extensions and whole names of files in other languages.
const OTHERS: &[&str] = &[
    "bash",
    "bashrc",
    "css",
    "csv",
    "env",
    "envrc",
    "go",
    "html",
    "ini",
    "js",
    "json",
    "jsonl",
    "ksh",
    "lua",
    "makefile",
    "markdown",
    "md",
    "mk",
    "pp",
    "profile",
    "properties",
    "ps1",
    "py",
    "rb",
    "rs",
    "rst",
    "sh",
    "sql",
    "toml",
    "ts",
    "xml",
    "yaml",
    "yml",
    "zsh",
    "zshrc",
];

pub(crate) fn is_yaml(path: &Path) -> bool {
    Notation::of_path(path) == Some(Notation::Yaml)
}

pub(crate) fn is_json(path: &Path) -> bool {
    Notation::of_path(path) == Some(Notation::Json)
}

/// Whether a text has a tag of Helm, Jinja, ERB or Terraform's templates outside of quotes and comments.
pub(crate) fn is_template(text: &str) -> bool {
    const TAGS: [&str; 6] = ["{{", "{%", "<%", "%{ ", "%{~", "%{if "];
    text.lines().any(|line| {
        let Some(start) = TAGS.iter().filter_map(|tag| line.find(tag)).min() else { return false };
        let before = &line[..start];
        let is_quoted = ['"', '\''].iter().any(|quote| before.matches(*quote).count() % 2 == 1);
        !is_quoted && !before.trim_start().starts_with('#')
    })
}

pub(crate) fn has_hcl_extension(path: &Path) -> bool {
    path.extension().and_then(OsStr::to_str).is_some_and(|extension| is_among(extension, &HCL))
}

/// Whether messages may quote the file. Variables and unknown files can hold secrets.
pub(crate) fn is_code(path: &Path) -> bool {
    let extension = path.extension().and_then(OsStr::to_str).unwrap_or_default();
    is_among(extension, &HCL) && !is_among(extension, &["tfvars", "tfbackend"])
}

/// Whether the name or the content of a file shows that it is not HCL.
pub(crate) fn is_other_language(path: &Path, content: &[u8]) -> bool {
    let name = path.file_name().and_then(OsStr::to_str).unwrap_or_default();
    // The last known part decides: `.env.local` and `main.tf.json` are not HCL, `env.hcl.example` is.
    match name.rsplit('.').find(|part| is_among(part, &HCL) || is_among(part, OTHERS)) {
        Some(part) => is_among(part, OTHERS),
        None => {
            content.starts_with(b"#!") || sets_shell_variables(&strata_codec::decode_lossy(content))
        }
    }
}

/// Whether every line is `name=value` without a space, and one of the names is in upper case.
fn sets_shell_variables(text: &str) -> bool {
    let lines = text.lines().map(str::trim);
    let names: Option<Vec<&str>> = lines
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
        .map(|line| Some(line.split_once('=')?.0).filter(|name| !name.contains(' ')))
        .collect();
    names.is_some_and(|names| names.iter().any(|name| !name.contains(char::is_lowercase)))
}

fn is_among(word: &str, words: &[&str]) -> bool {
    words.iter().any(|known| word.eq_ignore_ascii_case(known))
}
