//! Turns the old and the new content of a managed file into an edit that shows the changed lines.
//!
//! The content is a served file, or a text in a catalog. Such a text may have secret pieces, and *opaque* pieces
//! that Strata cannot compute.

use strata_files::OldAndNew;
use strata_puppet::catalog::{Content, Line, forms};
use strata_site::State;
use strata_site::diff::attributes::{Forms, attribute_path, hidden_secret, of_excerpt, of_lines};
use strata_site::diff::change::edit_without_values;
use strata_site::diff::excerpt::compare::TextLine;
use strata_site::diff::{Edit, Excerpt, Kind};
use strata_site::secrets::content;
use strata_value::Key;

/// Returns the edit of a file that a resource gets through `source`.
///
/// `is_hidden` says whether the resource keeps its content out of Puppet's logs.
pub(super) fn of_file(
    resource: &str,
    contents: &OldAndNew<Option<Vec<u8>>>,
    is_hidden: bool,
) -> Edit {
    // A missing file counts as an empty text.
    let old = std::str::from_utf8(contents.old.as_deref().unwrap_or_default());
    let new = std::str::from_utf8(contents.new.as_deref().unwrap_or_default());
    let edit = match (old, new) {
        (Ok(old), Ok(new)) if is_hidden || content::is_secret(old) || content::is_secret(new) => {
            let secret = State::Value(hidden_secret());
            Edit::whole(resource, Kind::Changed, secret.clone(), secret)
        }
        (Ok(old), Ok(new)) if old != new => of_lines(resource, OldAndNew { old, new }),
        _ => edit_without_values(resource, Kind::Changed),
    };
    Edit { path: format!("{resource}.source"), ..edit }
}

/// Returns the edit of the attribute `name`, or `None` if its texts are equal.
///
/// The edit has a doubt if only opaque pieces may make the texts differ.
pub(super) fn of_contents(
    resource: &str,
    name: Key,
    contents: OldAndNew<&Content>,
) -> Option<Edit> {
    let differs = contents.old.differs(contents.new);
    if differs == Some(false) {
        return None;
    }
    let lines = contents.map(|content| content.lines.iter().map(text_line).collect::<Vec<_>>());
    let (excerpt, mut doubt) = Excerpt::between(OldAndNew { old: &lines.old, new: &lines.new });
    if differs == Some(true) {
        doubt = None;
    } else if doubt.is_none() {
        doubt = contents.new.lines.iter().find_map(|line| line.doubt.clone());
    }
    Some(Edit { path: attribute_path(resource, name), doubt, ..of_excerpt(resource, excerpt) })
}

/// How the values of a catalog are shown.
pub(super) const FORMS: Forms = Forms { has_secret: forms::has_secret, plain: forms::plain };

fn text_line(line: &Line) -> TextLine<'_> {
    TextLine {
        identity: line.identity(),
        shown: &line.shown,
        secret: line.secret(),
        doubt: line.doubt.as_deref(),
    }
}
