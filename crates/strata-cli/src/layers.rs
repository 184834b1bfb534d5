//! Files on the command line as layers, for `merge` and for the data of `render`.

use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile, SourceMap, count};
use strata_files::DecryptSops;
use strata_kind_project::compile;
use strata_kind_settings::{Utf16, merge_settings};
use strata_value::Value;

use crate::{input, interrupt};

/// The errors that do not blame the files.
pub(crate) const OPERATIONAL: [Code; 2] = ["io", "sops-decrypt"];

pub(crate) const SECRET: Code = "settings-secret";

/// Reports all files that cannot be read.
pub(crate) fn read(
    paths: &[PathBuf],
    sources: &SourceMap,
) -> Result<Vec<Arc<SourceFile>>, Diagnostics> {
    let mut files = Vec::new();
    let mut errors = Diagnostics::new();
    for path in paths {
        let name = input::name(path);
        let bytes = input::bytes(path).map_err(|error| Diagnostics::from(*error));
        match bytes.and_then(|bytes| Utf16::of_plain_file(&name).decode(&name, bytes)) {
            Ok(text) => files.push(sources.add(name, text)),
            Err(more) => errors.extend(more),
        }
    }
    if errors.is_empty() { Ok(files) } else { Err(errors) }
}

/// The secrets in the result are marked. Only if it `decrypts` are they in plain text.
pub(crate) fn merge(
    files: &[Arc<SourceFile>],
    decrypts: bool,
    warnings: &mut Diagnostics,
) -> Result<Value, Diagnostics> {
    let sops = decrypts.then(|| compile::sops(interrupt::flag()));
    let (merged, more) = merge_settings(files, sops.as_ref().map(|it| it as &dyn DecryptSops))?;
    warnings.extend(more);
    Ok(Value::map(merged))
}

/// Warns that a result lacks its secrets, which a script would not notice.
pub(crate) fn hidden_secrets(marked: &Value) -> Diagnostic {
    let secrets = marked.leaves().filter(|(_, leaf)| leaf.contains_marks()).count();
    let message = format!("a placeholder stands for {}", count(secrets, "secret"));
    Diagnostic::warning(SECRET, message).hint("add `--reveal` to get the values")
}
