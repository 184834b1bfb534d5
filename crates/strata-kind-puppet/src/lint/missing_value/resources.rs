//! `missing-value` for a resource that lacks a required parameter, whether or not a host runs it.

use strata_diagnostics::{Diagnostic, Severity};
use strata_puppet::{NameKind, UnknownName};
use strata_site::lint::Rule;

use crate::Site;

/// Makes the finding for a declaration that lacks the parameter `name`, such as `web::site::port`.
///
/// Returns `None` if something else may set the parameter, or if it is among the `earlier` findings.
pub(crate) fn in_declaration(
    site: &Site,
    UnknownName { kind, name, error, .. }: UnknownName,
    earlier: &[Diagnostic],
) -> Option<Diagnostic> {
    let (owner, parameter) = name.rsplit_once("::")?;
    let finding = Rule::MissingValue.adopt(error).path(&name);
    if kind == NameKind::Attribute {
        let may_set = |text: &str| text.contains(parameter) && changes_resources(text, owner);
        return (!site.code.texts().any(may_set)).then_some(finding);
    }
    let is_reported =
        earlier.iter().any(|other| other.code == finding.code && other.path == finding.path);
    // It is only a warning, because the users of a module may have the value in their data.
    let finding = Diagnostic { severity: Severity::Warning, ..finding };
    (!is_reported && !super::may_be_in_data(site, &name)).then_some(finding)
}

/// Whether some code may have defaults, an override or a collector for a type, as in `Web::Site { port => 80 }`.
fn changes_resources(code: &str, ty: &str) -> bool {
    let is_in_name = |c: char| c.is_alphanumeric() || matches!(c, '_' | ':');
    code.match_indices(char::is_uppercase).any(|(at, _)| {
        let (name, after) = code[at..].split_at(code[at..].find(|c| !is_in_name(c)).unwrap_or(0));
        if name != "Resource" && !name.eq_ignore_ascii_case(ty) {
            return false;
        }
        // For an override such as `Web::Site['a'] {`, search the whole line, because the title may have brackets of its own.
        let line = after.lines().next().unwrap_or_default();
        after.trim_start().starts_with(['{', '<']) || line.contains("] {") || line.contains("]{")
    })
}
