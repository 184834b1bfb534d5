//! Chooses resources by id.

use strata_diagnostics::{Diagnostic, Diagnostics};

use crate::properties::suggestion;
use crate::source::Resource;

/// Says for each resource whether it matches a pattern or is a dependency of one that does.
pub(super) fn select(list: &[Resource<'_>], patterns: &[String]) -> Result<Vec<bool>, Diagnostics> {
    let mut selected = vec![patterns.is_empty(); list.len()];
    for pattern in patterns {
        let mut is_used = false;
        for (resource, selected) in list.iter().zip(&mut selected) {
            let mut ids = resource.other_id.as_deref().into_iter().chain([&*resource.id]);
            if ids.any(|id| selects(pattern, id)) {
                (*selected, is_used) = (true, true);
            }
        }
        if !is_used {
            let help = suggestion(pattern, list.iter().map(|resource| &*resource.id));
            return Err(Diagnostic::error("usage", format!("no resource matches `{pattern}`"))
                .hint(help.unwrap_or_else(|| "`strata plan -v` lists all ids".to_owned()))
                .into());
        }
    }
    for (index, resource) in list.iter().enumerate().rev() {
        if selected[index] {
            resource.dependencies().for_each(|dependency| selected[dependency] = true);
        }
    }
    Ok(selected)
}

/// Whether a pattern of [`Options::only`](crate::Options::only) names a resource.
///
/// A block with `for_each` stands for its instances, and a module for its resources.
pub fn selects(pattern: &str, id: &str) -> bool {
    matches(pattern, id)
        || matches(&format!("{pattern}[*"), id)
        || pattern.starts_with("module.") && matches(&format!("{pattern}.*"), id)
}

/// Only `*` and `?` are special, since ids contain brackets, slashes and backslashes.
fn matches(pattern: &str, id: &str) -> bool {
    let (mut pattern, mut id) = (pattern.chars(), id.chars());
    let mut last_star = None;
    loop {
        match pattern.next() {
            Some('*') => last_star = Some((pattern.clone(), id.clone())),
            wanted => match (wanted, id.next(), &mut last_star) {
                (wanted, None, _) => return wanted.is_none(),
                (Some(wanted), Some(found), _) if wanted == found || wanted == '?' => {}
                (_, _, None) => return false,
                (_, _, Some((after, rest))) => {
                    rest.next();
                    (pattern, id) = (after.clone(), rest.clone());
                }
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::matches;

    #[test]
    fn only_stars_and_question_marks_are_wildcards() {
        for pattern in ["*", "file.*", "*[\"?\"]", "f*e*\"]*", "file.site[\"ä\"]"] {
            assert!(matches(pattern, "file.site[\"ä\"]"), "{pattern}");
        }
        for pattern in ["", "file", "*site", "file.sit[e]*", "*]?"] {
            assert!(!matches(pattern, "file.site[\"ä\"]"), "{pattern}");
        }
    }
}
