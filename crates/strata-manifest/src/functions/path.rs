//! The paths that functions of files take.

use strata_eval::FunctionError;

use crate::module::joined;

/// The locations that a path may mean, relative to the root module.
///
/// A path is relative to the directory of its module. Terraform needs `path.module` before it, so that is
/// accepted too. Outside the root module such a path may mean either; what exists decides.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Places {
    /// Relative to the directory of the module.
    pub(super) below: String,
    /// The path itself, if it begins with `path.module`.
    pub(super) whole: Option<String>,
}

impl Places {
    /// The locations of a file.
    pub(super) fn new(directory: &str, path: &str) -> Result<Self, FunctionError> {
        let is_root = directory == ".";
        let path = if is_root { path.strip_prefix("./").unwrap_or(path) } else { path };
        if path.starts_with('/') {
            return Err(refused(path, "it must be a relative path"));
        }
        if path.split('/').any(|part| matches!(part, "" | "." | "..")) {
            return Err(refused(path, "no part of the path may be empty, `.` or `..`"));
        }
        let begins = path.strip_prefix(directory).is_some_and(|rest| rest.starts_with('/'));
        let whole = (begins && !is_root).then(|| path.to_owned());
        Ok(Self { below: joined(directory, path), whole })
    }

    /// The locations of a directory: it may be that of the module itself, and may end with `/`.
    pub(super) fn of_directory(directory: &str, path: &str) -> Result<Self, FunctionError> {
        let path = if path.len() > 1 { path.strip_suffix('/').unwrap_or(path) } else { path };
        if path == "." || path == directory {
            return Ok(Self { below: directory.to_owned(), whole: None });
        }
        Self::new(directory, path)
    }

    /// Looks at the locations. Returns what was found, if anything, and the location that was meant.
    pub(super) fn find<T>(
        self,
        look: impl Fn(&str) -> Result<Option<T>, FunctionError>,
    ) -> Result<(Option<T>, String), FunctionError> {
        let Some(whole) = self.whole else { return Ok((look(&self.below)?, self.below)) };
        let found = look(&whole)?;
        match (look(&self.below), found) {
            (Ok(Some(_)), Some(_)) => Err(ambiguous(&self.below, &whole)),
            (Ok(Some(found)), None) => Ok((Some(found), self.below)),
            (_, found) => Ok((found, whole)),
        }
    }
}

fn refused(path: &str, message: &str) -> FunctionError {
    let error = FunctionError::argument(0, message).code("config-file-path");
    error
        .detail(format!("the path is `{path}`"))
        .hint("paths are relative to the directory of the module, and cannot leave it")
}

fn ambiguous(below: &str, whole: &str) -> FunctionError {
    FunctionError::argument(0, "the path may mean two files")
        .code("config-file-path")
        .detail(format!("there are `{whole}` and `{below}`"))
        .hint("begin the path with `${path.module}/`, or rename one of the files")
}

#[cfg(test)]
mod tests {
    use super::Places;

    #[test]
    fn a_path_begins_at_the_module_or_with_its_directory() {
        for (directory, path, below, whole) in [
            (".", "a.txt", "a.txt", None),
            (".", "./a.txt", "a.txt", None),
            ("modules/unit", "a.txt", "modules/unit/a.txt", None),
            ("m", "m/a.txt", "m/m/a.txt", Some("m/a.txt")),
            ("m", "mm/a.txt", "m/mm/a.txt", None),
        ] {
            let whole = whole.map(str::to_owned);
            assert_eq!(Places::new(directory, path), Ok(Places { below: below.into(), whole }));
        }
        for path in ["", "/a", "a//b", "../a", "a/./b", "././a", "m/../a"] {
            assert!(Places::new("m", path).is_err() && Places::new(".", path).is_err(), "{path}");
        }
        assert!(Places::new("m", "./a").is_err(), "it would be `path.root` in Terraform");
    }

    #[test]
    fn a_directory_may_be_that_of_the_module() {
        for (directory, path, below) in
            [(".", ".", "."), ("m", "m", "m"), ("m", ".", "m"), ("m", "units/", "m/units")]
        {
            let places = Places::of_directory(directory, path).expect("a directory");
            assert_eq!(places.below, below, "{path} in {directory}");
        }
    }
}
