//! Writes the user's own files.

use std::fs;
use std::path::Path;

use strata_diagnostics::{Code, Diagnostic, Diagnostics};
use strata_sources::publish::{self, PublishError};

use crate::interrupt;
use crate::output::brief::count;
use crate::report::one_line;

/// A file's name, its content when it was read, and its new content.
pub(crate) struct Draft<'d> {
    pub(crate) name: &'d str,
    pub(crate) old: &'d [u8],
    pub(crate) new: &'d [u8],
}

/// Replaces several files. The changes can depend on each other, so this checks all files before it
/// writes any. `again` is what the user should run after a failure.
pub(crate) fn replace_all(
    drafts: &[Draft<'_>],
    code: Code,
    again: &str,
) -> Result<(), Diagnostics> {
    interrupt::finish_files()
        .map_err(|error| Diagnostic::error("io", format!("cannot handle signals: {error}")))?;
    let cannot_write = |name: &str, error: PublishError, written| {
        let (why, hint) = match error {
            PublishError::Io { source, .. } => {
                (source.to_string(), "make the file and its directory writable, then ")
            }
            _ => ("it changed during the run".to_owned(), ""),
        };
        Diagnostic::error(code, format!("cannot write `{}`: {why}", one_line(name)))
            .note(format!("stopped after writing {}", count(written, "file")))
            .hint(format!("{hint}run {again} again"))
    };
    for draft in drafts {
        check_writable(draft).map_err(|error| cannot_write(draft.name, error, 0))?;
    }
    for (written, Draft { name, old, new }) in drafts.iter().enumerate() {
        publish::replace(Path::new(name), old, new)
            .map_err(|error| cannot_write(name, error, written))?;
    }
    Ok(())
}

fn check_writable(draft: &Draft<'_>) -> Result<(), PublishError> {
    let failed = |source| PublishError::Io { path: draft.name.into(), source };
    if fs::metadata(draft.name).map_err(failed)?.permissions().readonly() {
        return Err(failed(std::io::Error::other("it is read-only")));
    }
    let is_same = fs::read(draft.name).map_err(failed)? == draft.old;
    if is_same { Ok(()) } else { Err(PublishError::Changed { path: draft.name.into() }) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edit_saved_during_the_run_stops_all_writing() {
        let directory = tempfile::tempdir().unwrap();
        let names = ["a", "b"].map(|name| directory.path().join(name).display().to_string());
        fs::write(&names[0], "old").unwrap();
        fs::write(&names[1], "saved").unwrap();
        let drafts = names.each_ref().map(|name| Draft { name, old: b"old", new: b"fixed" });
        let errors = replace_all(&drafts, "site-fix", "it").unwrap_err();
        assert!(errors.iter().any(|error| error.message.ends_with("it changed during the run")));
        assert_eq!(names.map(|name| fs::read_to_string(name).unwrap()), ["old", "saved"]);
    }
}
