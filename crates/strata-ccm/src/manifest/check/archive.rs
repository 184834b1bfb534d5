//! Checks `archive` resources.

use strata_go::path::base;

use super::kinds::has_scheme;
use super::{Checker, Properties, check_absolute_name, check_clean};
use crate::message::Unmarked;

/// File extensions and their archive types.
const TYPES: [(&str, &str); 4] =
    [(".tar.gz", "tar.gz"), (".tgz", "tar.gz"), (".tar", "tar"), (".zip", "zip")];

pub(super) fn check(fields: Properties<'_>, checker: &mut Checker) {
    checker.require_one_of(fields, "ensure", &["present", "absent"]);
    check_absolute_name(fields, checker);
    let (url, name) = (fields.text("url"), fields.text("name"));
    let url_type = check_url(fields, &url, checker);
    let name_type = archive_type(name.as_str());
    checker.require(name_type.is_some(), || not_an_archive(fields, "name", &name));
    if let (Some(of_url), Some(of_name)) = (url_type, name_type) {
        checker.require(of_url == of_name, || {
            let message = format!("`url` is a {of_url} archive, but `name` is a {of_name} archive");
            fields.error("url", message).hint("use the same extension for both")
        });
    }
    if fields.flag("cleanup") {
        for field in ["extract_parent", "creates"] {
            checker.require(!fields.text(field).is_empty(), || {
                let message = format!("`cleanup` needs `{field}`");
                fields.error("cleanup", message)
            });
        }
    }
    check_clean(fields, "creates", checker);
    check_clean(fields, "extract_parent", checker);
    for field in ["owner", "group"] {
        checker.require_given(fields, field);
    }
}

/// Returns the archive type if the URL is valid.
fn check_url(
    fields: Properties<'_>,
    url: &Unmarked,
    checker: &mut Checker,
) -> Option<&'static str> {
    if url.is_empty() {
        checker.require_given(fields, "url");
        return None;
    }
    if !has_scheme(url.as_str()) || !is_well_formed(url.as_str()) {
        checker.push(
            fields
                .error("url", format!("{} is not an absolute URL", url.shown()))
                .hint("start it with `https://`"),
        );
        return None;
    }
    let archive_type = archive_type(base(path_of(url.as_str())));
    checker.require(archive_type.is_some(), || not_an_archive(fields, "url", url));
    archive_type
}

fn not_an_archive(
    fields: Properties<'_>,
    field: &str,
    text: &Unmarked,
) -> strata_diagnostics::Diagnostic {
    fields
        .error(field, format!("{} does not name an archive", text.shown()))
        .hint("it must end in `.zip`, `.tar.gz`, `.tgz` or `.tar`")
}

fn archive_type(name: &str) -> Option<&'static str> {
    let of_extension =
        |(extension, kind): (&str, &'static str)| name.ends_with(extension).then_some(kind);
    TYPES.into_iter().find_map(of_extension)
}

/// Returns the part between the host and any `?` or `#`.
fn path_of(url: &str) -> &str {
    let url = url.split(['?', '#']).next().unwrap_or(url);
    let Some((_, after)) = url.split_once(':') else { return "" };
    match after.strip_prefix("//") {
        Some(rest) => rest.find('/').map_or("", |at| &rest[at..]),
        None if after.starts_with('/') => after,
        // As in `mailto:x`.
        None => "",
    }
}

/// Rejects control characters and invalid percent-escapes.
fn is_well_formed(url: &str) -> bool {
    let mut parts = url.split('%').skip(1);
    !url.bytes().any(|b| b.is_ascii_control())
        && parts.all(|part| part.len() >= 2 && part.bytes().take(2).all(|b| b.is_ascii_hexdigit()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_path_of_a_url() {
        for (url, path) in [
            ("https://e.x/a/b.tgz?x=/y#z", "/a/b.tgz"),
            ("https://e.x", ""),
            ("file:/a.zip", "/a.zip"),
            ("mailto:a.zip", ""),
        ] {
            assert_eq!(path_of(url), path, "{url}");
        }
    }

    #[test]
    fn broken_urls() {
        assert!(is_well_formed("https://e.x/a%20b.zip"));
        assert!(!is_well_formed("https://e.x/a%2.zip"));
        assert!(!is_well_formed("https://e.x/a\n.zip"));
    }
}
