//! The rules for the site's own code, whether or not a host runs it: `unknown-class`, `unknown-name`,
//! `unknown-variable`, `url-as-content` and `silent-tag`.

use strata_diagnostics::{Diagnostic, Severity, did_you_mean};
use strata_puppet::{Language, NameKind, UnknownName};
use strata_site::lint::{Report, Rule};
use strata_site::model::parallel;

use super::{Focus, missing_value};
use crate::code::CodeFile;
use crate::{Site, legacy_facts};

/// The server and the agent add these to the facts.
const BUILT_IN: [&str; 10] = [
    "clientcert",
    "clientnoop",
    "clientversion",
    "environment",
    "puppetversion",
    "serverimplementation",
    "serverip",
    "serverip6",
    "servername",
    "serverversion",
];

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    // Skip an ERB template with errors, because `syntax` already reports those.
    let is_checked =
        |file: &&CodeFile| file.errors.is_empty() || file.place.language != Some(Language::Erb);
    let places: Vec<_> = focus.own_code(site).filter(is_checked).map(|file| &file.place).collect();
    if places.is_empty() {
        return;
    }
    let environment = site.code.environment();
    let of_files = parallel::map_deep(&places, |place| match place.language {
        Some(language) => environment.unknown_names(&place.path, place.name.as_deref(), language),
        None => Vec::new(),
    });
    for unknown in of_files.into_iter().flatten() {
        let own = match unknown.kind {
            NameKind::Attribute | NameKind::ClassParameter => {
                missing_value::in_declaration(site, unknown, &report.findings)
            }
            _ => finding(site, unknown),
        };
        report.findings.extend(own);
    }
}

/// Gives an unknown name its rule. Returns `None` if the name may exist on the server.
fn finding(site: &Site, unknown: UnknownName) -> Option<Diagnostic> {
    let UnknownName { kind, name, mut error, .. } = unknown;
    let code = &site.code;
    let rule = match kind {
        // The server often has more modules than the repository lists. A diff can tell a new use from those.
        NameKind::OfUnlistedModule => return None,
        NameKind::Syntax => Rule::Syntax,
        NameKind::UrlAsContent => Rule::UrlAsContent,
        NameKind::SilentTag => Rule::SilentTag,
        NameKind::Class => {
            error.hint = did_you_mean(&name, code.classes(""))
                .map(|close| format!("did you mean `{close}`?"));
            Rule::UnknownClass
        }
        // A function or a type without `::` can come from any module, so an unknown one is at most a warning.
        NameKind::Global => {
            if site.may_lack_plugin(&name) {
                return None;
            }
            let hint = "check its name, or add its module to the module path";
            error.hint.get_or_insert_with(|| hint.to_owned());
            let finding = Rule::UnknownName.adopt(error);
            return Some(Diagnostic { severity: Severity::Warning, ..finding });
        }
        NameKind::Variable if may_be_of_host(site, &name) => return None,
        NameKind::Variable | NameKind::ClassVariable => {
            if code.environment().layout().is_strict {
                error = error.further_hint(site.tree.dialect_reason());
            } else {
                error.severity = Severity::Warning;
                error = error.note("Puppet 7 takes it as undef, and Puppet 8 fails");
            }
            Rule::UnknownVariable
        }
        _ => Rule::UnknownName,
    };
    Some(rule.adopt(error))
}

/// Whether a variable may be a fact, or be set for the whole host. Exports of facts often leave out the legacy ones.
fn may_be_of_host(site: &Site, name: &str) -> bool {
    let top = format!("::{name}");
    BUILT_IN.contains(&name)
        || legacy_facts::is_legacy(name)
        || site.code.sets_variable(&top)
        || site.code.hides_fact(name)
        || !site.hosts.all_lack(&top)
}
