//! Parameters of functions that read files.

use strata_eval::{Accepts, OwnedParameter};
use strata_value::Type;

/// The path of a file.
pub(super) fn path() -> OwnedParameter {
    let description = "The path of the file, relative to the directory of the module.".to_owned();
    let (ty, accepts) = (Type::String, Accepts::default());
    OwnedParameter { name: "path".to_owned(), description, ty, accepts }
}

/// The path of a directory.
pub(super) fn directory() -> OwnedParameter {
    let description =
        "The path of the directory, relative to that of the module; `.` is that one.".to_owned();
    let (ty, accepts) = (Type::String, Accepts::default());
    OwnedParameter { name: "path".to_owned(), description, ty, accepts }
}

/// A pattern of paths.
pub(super) fn pattern() -> OwnedParameter {
    let description =
        "The pattern: `*` and `?` match characters of a name, `**` matches directories.".to_owned();
    let (ty, accepts) = (Type::String, Accepts::default());
    OwnedParameter { name: "pattern".to_owned(), description, ty, accepts }
}

/// The variables of a template.
pub(super) fn variables() -> OwnedParameter {
    let description = "An object with the variables of the template.".to_owned();
    let (ty, accepts) = (Type::Dynamic, Accepts::default());
    OwnedParameter { name: "vars".to_owned(), description, ty, accepts }
}
