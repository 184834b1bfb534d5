//! The *shape* of a string is its text, with one character for each part that only a run knows.
//!
//! `keys/{{ ansible_user_id }}.pub` has the shape `keys/…pub`, with a [`HOLE`] in the middle. Any name that
//! [fits](fits) it may be the real one. The marks are noncharacters of Unicode, which no file should have.

use strata_files::PathPattern;

/// Stands for any text.
pub(crate) const HOLE: &str = "\u{fdd0}";

/// Stands for the name of an operating system, as `ansible_distribution` has it.
pub(crate) const SYSTEM: &str = "\u{fdd1}";

/// Ends each name of `first_found`. The first one that exists counts.
pub(crate) const OR: &str = "\u{fdd2}";

/// Starts a path of the project's files, where a run has an absolute one.
pub(crate) const TOP: &str = "/«top»/";

/// A path that the module `tempfile` makes. It ends with a hole, and is outside of the repository.
pub(crate) const TEMPORARY: &str = "/«temporary»/\u{fdd0}";

/// The name of a system has a capital, unless a filter has removed that. It then has one of these parts.
const PARTS_OF_SYSTEMS: &str = "aix alma alpine amazon arch bsd centos coreos darwin debian devuan euler \
    fedora flatcar gentoo kali kylin linux mac mandr mint neon nixos openwrt oracle osmc parrot photon pop \
    raspbian redhat rhel rocky scientific slackware sle smartos solaris sunos suse ubuntu void windows";

const fn is_hole(c: char) -> bool {
    matches!(c, '\u{fdd0}' | '\u{fdd1}')
}

/// Whether all of the text is known.
pub(crate) fn is_exact(shape: &str) -> bool {
    shape.is_ascii() || !shape.contains(is_hole)
}

/// Whether a shape has no known text but separators.
pub(crate) fn is_blank(shape: &str) -> bool {
    !shape.contains(char::is_alphanumeric)
}

/// Returns the text before the first hole.
pub(crate) fn known_start(shape: &str) -> &str {
    shape.split(is_hole).next().unwrap_or(shape)
}

pub(crate) fn known_end(shape: &str) -> &str {
    shape.rsplit(is_hole).next().unwrap_or(shape)
}

/// Whether a string with this shape may be the text.
pub fn fits(shape: &str, text: &str) -> bool {
    let may_have_system = || {
        let rest = &text[known_start(shape).len()..];
        rest.contains(char::is_uppercase) || PARTS_OF_SYSTEMS.split(' ').any(|it| rest.contains(it))
    };
    PathPattern::of_pieces(shape.split(is_hole)).matches(text)
        && (!shape.contains(SYSTEM) || may_have_system())
}

/// Writes a shape for people.
pub(crate) fn shown(shape: &str) -> String {
    shape.replace(TOP, "").replace(is_hole, "…")
}

/// Lists the words of a command or of an argument such as `file=a.csv`. Each may be a path.
pub(crate) fn arguments(shape: &str) -> impl Iterator<Item = &str> {
    shape.split(|c: char| c.is_whitespace() || "=,;'\"<>|".contains(c)).filter(|it| !it.is_empty())
}

/// Returns the shape that a string has for any host: each Jinja expression is a hole.
pub(crate) fn of_written(text: &str) -> String {
    // A statement may repeat or drop any text, so nothing is known after its start.
    if let Some((before, _)) = text.split_once("{%") {
        return of_written(before) + HOLE;
    }
    let mut shape = String::new();
    let mut rest = text.trim();
    while let Some((before, after)) = rest.split_once("{{") {
        shape.extend([before, HOLE]);
        rest = after.split_once("}}").map_or("", |(_, after)| after);
    }
    shape + rest
}

/// Lists the words of a text, which may be names of variables.
pub(crate) fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}
