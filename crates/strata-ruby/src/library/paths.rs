//! The parts of a path, as the methods of `File` find them on Unix.

/// Returns the last name without a suffix. The suffix `.*` stands for any extension.
pub fn basename<'a>(path: &'a str, suffix: &str) -> &'a str {
    let name = match path.trim_end_matches('/') {
        "" => return &path[..path.len().min(1)],
        trimmed => trimmed.rsplit('/').next().unwrap_or(trimmed),
    };
    let stem = match suffix.strip_suffix('*') {
        Some(".") => name.strip_suffix(extname(name)),
        Some(start) if start.chars().count() == 1 => name.rsplit_once(start).map(|it| it.0),
        _ => name.strip_suffix(suffix),
    };
    stem.filter(|it| !it.is_empty()).unwrap_or(name)
}

/// Returns all but the last name.
pub fn dirname(path: &str) -> &str {
    let slashes = path.len() - path.trim_start_matches('/').len();
    let path = &path[slashes.saturating_sub(1)..];
    match path.trim_end_matches('/').rsplit_once('/') {
        Some((parent, _)) if !parent.is_empty() => parent.trim_end_matches('/'),
        _ if slashes > 0 => "/",
        _ => ".",
    }
}

/// Returns the extension with its dot.
pub fn extname(path: &str) -> &str {
    let name = basename(path, "").trim_start_matches('.');
    name.rfind('.').map_or("", |at| &name[at..])
}

pub(super) fn names(path: &str) -> impl Iterator<Item = &str> {
    path.split('/').filter(|it| !it.is_empty())
}

/// Resolves `.` and `..`, and drops needless slashes.
pub(super) fn clean(path: &str) -> String {
    let is_absolute = path.starts_with('/');
    let mut kept = Vec::new();
    for name in names(path) {
        match name {
            ".." if is_absolute || kept.last().is_some_and(|it| *it != "..") => drop(kept.pop()),
            "." => {}
            _ => kept.push(name),
        }
    }
    match kept.join("/") {
        joined if is_absolute => format!("/{joined}"),
        joined if joined.is_empty() => ".".to_owned(),
        joined => joined,
    }
}
