//! `plaintext-secret`: a block that hiera-eyaml has decrypted, or has not yet encrypted.
//!
//! The secret is exposed wherever it is written. So this rule searches text instead of values, and
//! covers comments, broken files and files that no host reads.

use strata_diagnostics::{Diagnostic, SourceFile};
use strata_site::lint::{Report, Rule};
use strata_value::secret_content::plaintext_blocks;

use super::Focus;
use crate::Site;

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    for file in focus.files(site) {
        for offset in secrets_in(file.text.text()) {
            let mut finding = finding(&file.text, offset);
            // Name the key only if the file parses. In a broken file, a line of the secret can look like a key.
            if file.document().is_some()
                && let Some(key) = file.outline().root(offset)
                && !site.secrets().is_secret_leaf(&key.to_value())
            {
                finding.path = Some(key.to_string());
            }
            report.findings.push(finding);
        }
    }
    if focus != Focus::Site {
        return;
    }
    for (path, text) in &site.unnamed_files().texts {
        let offsets = secrets_in(text);
        if !offsets.is_empty() {
            let file = site.sources().add_private(path, text.clone());
            report.findings.extend(offsets.into_iter().map(|offset| finding(&file, offset)));
        }
    }
}

/// Returns the offsets of the blocks that have content. Instructions often show one without any.
fn secrets_in(text: &str) -> Vec<usize> {
    const PLACEHOLDERS: [&str; 3] = ["]", "...]", "…]"];
    let mut offsets = Vec::new();
    for offset in plaintext_blocks(text) {
        let Some((_, content)) = text[offset..].split_once('[') else { continue };
        if !PLACEHOLDERS.iter().any(|placeholder| content.starts_with(placeholder)) {
            offsets.push(offset);
        }
    }
    offsets
}

pub(crate) fn finding(file: &SourceFile, offset: usize) -> Diagnostic {
    Rule::PlaintextSecret
        .finding("a secret is not encrypted")
        .at(file.span(offset..offset), "")
        .note("`eyaml edit` encrypts a `DEC::…[…]!` block when it saves; other editors do not")
        .hint("replace the block with the output of `eyaml encrypt`; if it was committed, change the secret too")
        .hide_source()
}
