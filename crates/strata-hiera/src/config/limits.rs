//! How large a configuration may be. Each node works out all places of all levels.

use strata_value::{Key, Map};

use crate::error::{Kind, Outcome, error, span};

/// Levels of one configuration.
pub(crate) const MAX_LEVELS: usize = 1_000;
/// Patterns (`glob`, `globs`) of one configuration.
pub(crate) const MAX_GLOBS: usize = 1_000;
/// Paths, patterns and addresses of one configuration.
pub(crate) const MAX_LOCATIONS: usize = 10_000;

/// Checks the size of a configuration of any version, before anything else is done with it.
pub(super) fn check_size(map: &Map) -> Outcome<()> {
    let (mut levels, mut globs, mut locations) = (0, 0, 0);
    for key in ["hierarchy", "default_hierarchy", "plan_hierarchy"] {
        let Some(hierarchy) = map.get(Key::new(key)) else { continue };
        for level in hierarchy.as_seq().map_or(&[][..], |levels| levels) {
            let of = |key: &str| {
                let value = level.as_map().and_then(|level| level.get(Key::new(key)));
                value.map_or(0, |value| value.as_seq().map_or(1, |list| list.len()))
            };
            levels += 1;
            globs += of("glob") + of("globs");
            locations += of("path") + of("paths") + of("uri") + of("uris");
            let beyond = [
                (levels, MAX_LEVELS, "levels"),
                (globs, MAX_GLOBS, "patterns"),
                (locations + globs, MAX_LOCATIONS, "paths"),
            ];
            if let Some((_, limit, what)) = beyond.iter().find(|(count, limit, _)| count > limit) {
                let message = format!("the configuration has more than {limit} {what}");
                return Err(error(Kind::Config, message)
                    .at(span(level.origin()), "")
                    .hint("use a variable in a path, instead of a path for each value")
                    .into());
            }
        }
    }
    Ok(())
}
