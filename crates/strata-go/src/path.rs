//! Slash-separated paths, as in Go's [`path`](https://pkg.go.dev/path) package.
//!
//! These functions are purely lexical and never access the file system.

/// Returns the shortest equivalent path, or `.` if nothing is left (`path.Clean`).
pub fn clean(path: &str) -> String {
    let mut components = path.trim_prefix('/').as_bytes().split(|it| *it == b'/');
    if components.all(|it| !matches!(it, b"" | b"." | b"..")) {
        return path.to_owned();
    }
    resolve(path.starts_with('/'), path.split('/'))
}

/// Returns the last component: `.` for an empty path, `/` for the root (`path.Base`).
pub fn base(path: &str) -> &str {
    match path.trim_end_matches('/') {
        "" if path.is_empty() => ".",
        "" => "/",
        trimmed => trimmed.rsplit('/').next().unwrap_or(trimmed),
    }
}

/// Returns everything up to the last slash, cleaned (`path.Dir`).
pub fn dir(path: &str) -> String {
    clean(path.rfind('/').map_or("", |slash| &path[..=slash]))
}

fn resolve<'a>(is_absolute: bool, components: impl Iterator<Item = &'a str>) -> String {
    let mut kept = Vec::new();
    for component in components {
        match component {
            "" | "." => {}
            ".." if kept.last().is_some_and(|last| *last != "..") => _ = kept.pop(),
            // The root is its own parent.
            ".." if is_absolute => {}
            _ => kept.push(component),
        }
    }
    match (is_absolute, kept.is_empty()) {
        (true, _) => format!("/{}", kept.join("/")),
        (false, true) => ".".to_owned(),
        (false, false) => kept.join("/"),
    }
}
