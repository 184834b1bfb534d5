//! Which file of a module Puppet loads a name from ("Module fundamentals" in Puppet's manual).
//!
//! ```
//! use strata_puppet::loading::{file_of, namespaces};
//!
//! let files: Vec<_> = namespaces("web::site::tls").map(|name| file_of("manifests", name)).collect();
//! assert_eq!(files, ["manifests/site/tls.pp", "manifests/site.pp", "manifests/init.pp"]);
//! ```
//!
//! The main manifest comes before all of those. A type alias or a function has only the first file, in
//! `types` or `functions`. All names here are in lower case, without a leading `::`.

/// Lists the names whose files may define a class or a defined type, in the order of the search.
pub fn namespaces(name: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(name), |name| Some(name.rsplit_once("::")?.0))
}

/// Returns the path of a name's own file, from the root of its module.
pub fn file_of(directory: &str, name: &str) -> String {
    let below = name.split_once("::").map_or("init", |(_, rest)| rest);
    format!("{directory}/{}.pp", below.replace("::", "/"))
}

/// The reverse of [`file_of`]: the name of a file or a directory in the directory of `namespace`.
pub fn name_of(namespace: &str, entry: &str) -> String {
    if entry == "init.pp" && !namespace.contains("::") {
        return namespace.to_owned();
    }
    let stem = entry.rsplit_once('.').map_or(entry, |(stem, _)| stem);
    format!("{namespace}::{stem}")
}

/// Returns the first segment of a name or of a path.
pub fn module_of(name: &str) -> &str {
    name.split([':', '/']).next().unwrap_or(name)
}
