//! Resolves the path arguments of file functions.

use strata_eval::FunctionError;

use crate::module::joined;

/// The possible meanings of a path, relative to the root module.
///
/// Paths are relative to the module directory. Terraform requires a `path.module` prefix, so Strata
/// accepts that too. Outside the root module this is ambiguous, and the file that exists wins.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Candidates {
    /// The path joined to the module directory.
    pub(super) below: String,
    /// The path itself, if it begins with `path.module`.
    pub(super) whole: Option<String>,
}

impl Candidates {
    pub(super) fn new(directory: &str, path: &str) -> Result<Self, FunctionError> {
        let is_root = directory == ".";
        let path = if is_root { path.trim_prefix("./") } else { path };
        if path.starts_with('/') {
            return Err(refused(path, "it must be a relative path"));
        }
        let inside = path.strip_prefix(directory).and_then(|rest| rest.strip_prefix('/'));
        let inside = inside.filter(|_| !is_root);
        if inside.unwrap_or(path).split('/').any(|part| matches!(part, "" | "." | "..")) {
            return Err(refused(path, "path components must not be empty, `.` or `..`"));
        }
        if inside.is_some() && directory.starts_with("..") {
            // Joined to the directory, its `..` would leave the module.
            return Ok(Self { below: path.to_owned(), whole: None });
        }
        Ok(Self { below: joined(directory, path), whole: inside.map(|_| path.to_owned()) })
    }

    /// Like [`Self::new`], but also accepts the module directory itself and a trailing `/`.
    pub(super) fn of_directory(directory: &str, path: &str) -> Result<Self, FunctionError> {
        let path = if path.len() > 1 { path.trim_suffix('/') } else { path };
        if path == "." || path == directory {
            return Ok(Self { below: directory.to_owned(), whole: None });
        }
        Self::new(directory, path)
    }

    /// Tries each candidate. Returns the result, if any, and the chosen path.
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
        .hint("use a relative path that stays inside the module directory")
}

fn ambiguous(below: &str, whole: &str) -> FunctionError {
    FunctionError::argument(0, "the path is ambiguous")
        .code("config-file-path")
        .detail(format!("both `{whole}` and `{below}` exist"))
        .hint("begin the path with `${path.module}/`, or rename one of the files")
}

#[cfg(test)]
mod tests {
    use super::Candidates;

    #[test]
    fn the_module_prefix_is_optional() {
        for (directory, path, below, whole) in [
            (".", "a.txt", "a.txt", None),
            (".", "./a.txt", "a.txt", None),
            ("modules/unit", "a.txt", "modules/unit/a.txt", None),
            ("m", "m/a.txt", "m/m/a.txt", Some("m/a.txt")),
            ("m", "mm/a.txt", "m/mm/a.txt", None),
            ("../m", "../m/a.txt", "../m/a.txt", None),
        ] {
            let whole = whole.map(str::to_owned);
            assert_eq!(
                Candidates::new(directory, path),
                Ok(Candidates { below: below.into(), whole })
            );
        }
        for path in ["", "/a", "a//b", "../a", "a/./b", "././a", "m/../a"] {
            assert!(
                Candidates::new("m", path).is_err() && Candidates::new(".", path).is_err(),
                "{path}"
            );
        }
        assert!(Candidates::new("../m", "../m/../a").is_err());
        assert!(Candidates::new("m", "./a").is_err(), "it would be `path.root` in Terraform");
    }

    #[test]
    fn the_module_directory_itself_is_accepted() {
        for (directory, path, below) in
            [(".", ".", "."), ("m", "m", "m"), ("m", ".", "m"), ("m", "units/", "m/units")]
        {
            let candidates = Candidates::of_directory(directory, path).expect("a directory");
            assert_eq!(candidates.below, below, "{path} in {directory}");
        }
    }
}
