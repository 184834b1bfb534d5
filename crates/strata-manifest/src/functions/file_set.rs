//! `fileset` and `fileexists`.

use std::sync::Arc;

use globset::GlobBuilder;
use strata_eval::{Custom, FunctionError};
use strata_files::path::file_name;
use strata_value::{Type, Value};

use super::cache::FileCache;
use super::{path_parameter, string_parameter};

/// `fileset(path, pattern)`: the files of a directory that match a pattern.
pub(super) fn set(cache: &Arc<FileCache>, directory: &str) -> Custom {
    let (cache, directory) = (Arc::clone(cache), directory.to_owned());
    let path = "The directory's path, relative to the module directory. May be `.`.";
    let pattern = "The pattern: `*` and `?` match characters of a name, `**` matches directories.";
    Custom {
        description: "Lists the files in a directory that match a pattern.".to_owned(),
        parameters: vec![string_parameter("path", path), string_parameter("pattern", pattern)],
        variadic: None,
        result: Box::new(|_| Ok(Type::Set(Arc::new(Type::String)))),
        body: Box::new(move |arguments| cache.set(&directory, arguments)),
    }
}

/// `fileexists(path)`: whether a file exists. A directory of that name is an error, as in Terraform.
pub(super) fn exists(cache: &Arc<FileCache>, directory: &str) -> Custom {
    let (cache, directory) = (Arc::clone(cache), directory.to_owned());
    Custom {
        description: "Checks whether a file exists in the module.".to_owned(),
        parameters: vec![path_parameter()],
        variadic: None,
        result: Box::new(|_| Ok(Type::Bool)),
        body: Box::new(move |arguments| {
            Ok(Value::bool(cache.find(&directory, arguments)?.0.is_some()))
        }),
    }
}

/// The paths that match a pattern. `*` and `?` do not match `/`; `**` matches directories.
pub(super) fn matching(pattern: &str, paths: Vec<String>) -> Result<Value, FunctionError> {
    let glob = GlobBuilder::new(pattern).literal_separator(true).empty_alternates(true).build();
    let glob = glob.map_err(|error| {
        FunctionError::argument(1, format!("invalid pattern: {}", error.kind()))
            .code("config-file-pattern")
            .hint("`*` matches any characters, `**` directories, and `{a,b}` either of two names")
    })?;
    let matcher = glob.compile_matcher();
    let found = paths.into_iter().filter(|path| !is_junk(path) && matcher.is_match(path));
    Ok(Value::set_of(found.map(|path| Value::text(&path)).collect(), Some(Type::String)))
}

/// How many levels of subdirectories a pattern can match.
pub(super) fn depth(pattern: &str) -> usize {
    if pattern.contains("**") { usize::MAX } else { pattern.matches('/').count() }
}

/// Whether macOS or an editor left the file behind. Terraform includes such files, so its result depends on
/// the machine.
fn is_junk(path: &str) -> bool {
    let name = file_name(path);
    [".DS_Store", "._", ".#", "#"].iter().any(|start| name.starts_with(start))
        || ["~", ".swp"].iter().any(|end| name.ends_with(end))
}
