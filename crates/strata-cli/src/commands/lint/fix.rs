//! Writes and shows the fixes: `--fix` and `--diff`.

use strata_diagnostics::{Code, Diagnostic, Diagnostics, count};
use strata_repository::lint::{Fixed, Fixes, Linted};

use crate::{diff, files};

pub(super) const CANNOT_FIX: Code = "site-fix";

pub(super) fn write(fixes: &Fixes) -> Result<(), Diagnostics> {
    let drafts =
        fixes.files.iter().map(|Fixed { name, old, new, .. }| files::Draft { name, old, new });
    files::replace_all(&drafts.collect::<Vec<_>>(), CANNOT_FIX, "`--fix`")
}

pub(super) fn diff(fixes: &Fixes, color: bool) -> String {
    let of_file = |Fixed { name, old, new, .. }: &Fixed| {
        let [old, new] = [old, new].map(|bytes| {
            strata_codec::decode_lossy(bytes).replace("\r\n", "\n").replace('\r', "\n")
        });
        let steps = diff::steps(&old, &new);
        let [old, new] = [old, new].map(|text| fixes.masked(&text));
        diff::unified(name, "fixed", [&old, &new], steps, color)
    };
    fixes.files.iter().map(of_file).collect()
}

pub(super) fn summary(verb: &str, Linted { fixes, report, .. }: &Linted) -> Diagnostic {
    let (findings, files) = (count(fixes.findings, "finding"), count(fixes.files.len(), "file"));
    let left = report.findings.len();
    Diagnostic::info("site-fixed", format!("{verb} {findings} in {files}, leaving {left}"))
}
