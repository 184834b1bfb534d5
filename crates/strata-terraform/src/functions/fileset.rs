//! `fileset`.

use globset::GlobBuilder;
use strata_eval::FunctionError;
use strata_files::{Entries, path};
use strata_value::{Type, Value};

use super::files::unreadable;
use super::{Context, Table, text};
use crate::limits::MAX_ENTRIES;

pub(super) fn define(table: &mut Table) {
    let parameters = [
        ("path", Type::String, "The directory, relative to the module."),
        ("pattern", Type::String, "The pattern, with `*`, `**`, `?`, `[a-z]` and `{a,b}`."),
    ];
    let described = ("fileset", "Lists the files in a directory that match a pattern.");
    table.define(described, (&parameters, Type::Set(Type::String.into())), |context, arguments| {
        let found = matching(context, text(arguments, 0), text(arguments, 1))?;
        Ok(Value::set_of(found.iter().map(|it| Value::text(it)).collect(), Some(Type::String)))
    });
}

/// As in Terraform, hidden files match and links are followed.
fn matching(context: &Context, top: &str, pattern: &str) -> Result<Vec<String>, FunctionError> {
    let pattern = path::clean(pattern.trim_start_matches('/'));
    let mut glob = GlobBuilder::new(&pattern);
    let glob = glob.literal_separator(true).backslash_escape(true).empty_alternates(true).build();
    let glob =
        glob.map_err(|it| FunctionError::argument(1, format!("invalid pattern: {}", it.kind())))?;
    let matcher = glob.compile_matcher();
    // The search starts in the last directory before any wildcard.
    let literal = &pattern[..pattern.find(['*', '?', '[', '{', '\\']).unwrap_or(pattern.len())];
    let (start, rest) = pattern.split_at(literal.rfind('/').map_or(0, |at| at + 1));
    let depth = if rest.contains("**") { usize::MAX } else { rest.matches('/').count() };
    let (files, top) = (context.host.files(), if top.is_empty() { "." } else { top });
    let (mut found, mut open, mut visited) = (Vec::new(), vec![(start.to_owned(), depth)], 0);
    while let Some((below, depth)) = open.pop() {
        let directory = context.allowed(&format!("{top}/{below}"))?;
        let names = files.list(&directory, Entries::All).map_err(unreadable)?.unwrap_or_default();
        visited += names.len();
        if visited > MAX_ENTRIES {
            let message = format!("the pattern scans more than {MAX_ENTRIES} files");
            let error = FunctionError::argument(1, message).code(FunctionError::REFUSED);
            return Err(error.hint("use a more specific pattern"));
        }
        for name in names {
            let (relative, whole) = (format!("{below}{name}"), format!("{directory}/{name}"));
            let is_match = matcher.is_match(&relative);
            if !is_match && depth == 0 {
                continue;
            }
            match files.read(&whole, 0) {
                Ok(None) => {}
                Err(error)
                    if !error.too_large
                        && files
                            .list(&whole, Entries::Directories)
                            .is_ok_and(|it| it.is_some()) =>
                {
                    open.extend(depth.checked_sub(1).map(|depth| (format!("{relative}/"), depth)));
                }
                _ => found.extend(is_match.then_some(relative)),
            }
        }
    }
    Ok(found)
}
