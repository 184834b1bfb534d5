//! The fixes that remove or rename one entry of a data file.

use std::ops::Range;

use strata_codec::span;
use strata_diagnostics::{Edit, Fix};
use strata_site::lint::fix::edit::{REMOVES_KEY, removal, written};
use strata_site::model::source::offset;
use strata_value::{Entry, Key};

use crate::data_file::DataFile;

/// Removes a top-level entry, if that leaves the rest of the file as it is.
pub(crate) fn remove(file: &DataFile, entry: &Entry) -> Option<Fix> {
    remove_at(file, own_key(file, entry)?.start, REMOVES_KEY)
}

/// Renames a top-level key, unless the file already has the new one.
pub(crate) fn rename(file: &DataFile, entry: &Entry, name: &str) -> Option<Fix> {
    if file.map.get(Key::new(name)).is_some() {
        return None;
    }
    let key = own_key(file, entry)?;
    // If the key is in quotes, replace only the text between them.
    let quote = usize::from(file.text.text()[key.clone()].starts_with(['"', '\'']));
    let span = file.text.span(key.start + quote..key.end - quote);
    Some(Fix {
        title: "`--fix` renames the key".to_owned(),
        edits: vec![Edit { span, text: name.to_owned() }],
    })
}

/// Removes the entry whose key starts at an offset, at any depth.
pub(crate) fn remove_at(file: &DataFile, at: usize, title: &str) -> Option<Fix> {
    let outline = file.outline();
    let edits = removal(&file.text, outline, written(outline, at)?)?;
    Some(Fix { title: title.to_owned(), edits })
}

/// Locates a top-level key, unless it comes from `<<`.
fn own_key(file: &DataFile, entry: &Entry) -> Option<Range<usize>> {
    let outline = file.outline();
    let written = written(outline, offset(&file.text, span(entry.key_origin)))?;
    written.parent.is_none().then(|| written.key.clone())
}
