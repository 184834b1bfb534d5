//! Slips: what CCM ignores, although it gives a host other values than the author meant.
//!
//! The checks of a document report a slip as an error. `resolve` and lookups give CCM's result, so
//! they get it as a warning.

use strata_codec::span;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Severity, SourceFile};
use strata_value::{Value, secret_content};

use super::ENCRYPTED;

/// Returns the findings with each slip as a warning.
pub(crate) fn as_warnings(findings: &Diagnostics) -> Diagnostics {
    let mut warnings = Diagnostics::new();
    for mut finding in findings.iter().cloned() {
        if finding.severity == Severity::Error {
            finding.severity = Severity::Warning;
        }
        warnings.push(finding);
    }
    warnings
}

/// Fails with the slips among the findings, and adds the others to `warnings`.
pub(crate) fn refuse(
    findings: &Diagnostics,
    warnings: &mut Diagnostics,
) -> Result<(), Diagnostics> {
    let (slips, others): (Diagnostics, Diagnostics) =
        findings.iter().cloned().partition(|finding| finding.severity == Severity::Error);
    warnings.extend(others);
    if slips.is_empty() { Ok(()) } else { Err(slips) }
}

/// Reports a second YAML document. It is a slip only if it has data.
pub(crate) fn later_documents(
    document: &strata_codec::Document,
    code: Code,
    file: &SourceFile,
) -> Option<Diagnostic> {
    let warning = document.later_documents_warning(code, file)?;
    let has_data = document.later_data(file).is_some();
    Some(if has_data { Diagnostic { severity: Severity::Error, ..warning } } else { warning })
}

/// Fails for each value in a map that is still encrypted. A host would use it as the secret.
pub fn refuse_ciphertext(data: &Value) -> Result<(), Diagnostics> {
    let (data, _) = data.unmark_deep();
    let mut errors = Diagnostics::new();
    for (path, leaf) in data.leaves() {
        if leaf.as_str().is_some_and(secret_content::has_ciphertext) {
            let error = Diagnostic::error(ENCRYPTED, format!("`{path}` is encrypted"))
                .at(span(leaf.origin()), "")
                .hint("decrypt the file first, for example with `sops exec-file`");
            errors.push(error.hide_source());
        }
    }
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}
