//! `type-mismatch` for the literal default of a parameter.
//!
//! `undef` is left alone, because people write it to require a value. A mismatch is an error only if some host
//! certainly uses the default: it declares the class, and nothing may set the parameter.

use std::cell::LazyCell;

use strata_diagnostics::{Diagnostic, Severity};
use strata_hiera::types::Mismatch;
use strata_puppet::Parameter;
use strata_site::lint::{Report, Rule};

use super::{Focus, missing_value};
use crate::Site;

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    // Following all declarations takes long, so it waits for the first default that does not fit. Most sites have none.
    let declared = LazyCell::new(|| missing_value::declared::classes(site));
    for found in focus.own_code(site).map(|file| &file.found) {
        let classes = found.classes.iter().map(|class| (class, true));
        let defined_types = found.defined_types.iter().map(|defined| (defined, false));
        for (definition, is_class) in classes.chain(defined_types) {
            for parameter in &definition.parameters {
                let Some(mut finding) = mismatch(site, &definition.name, parameter) else {
                    continue;
                };
                if !is_class || missing_value::may_be_set(site, &definition.name, parameter) {
                    finding.severity = Severity::Warning;
                    finding = finding.note("Puppet fails wherever nothing else sets the parameter");
                } else if !declared.contains_key(&definition.name) {
                    finding.severity = Severity::Warning;
                    finding = finding
                        .note("no host is known to have the class; Puppet fails for any that does");
                }
                report.findings.push(finding);
            }
        }
    }
}

fn mismatch(site: &Site, owner: &str, parameter: &Parameter) -> Option<Diagnostic> {
    let (ty, default) = parameter.ty.as_ref().zip(parameter.default.as_ref())?;
    let value = strata_puppet::constant(&default.text)?;
    let problems = site.code.aliases.check(&ty.text, &value).problems;
    let Mismatch { expected, found, .. } =
        problems.into_iter().find(|problem| problem.is_enforced)?.mismatch;
    let key = format!("{owner}::{}", parameter.name);
    let message = format!("the default of `{key}` expects {expected}, found {found}");
    let mut finding = Rule::TypeMismatch.finding(message).at(default.span, "");
    finding.hide_source = site.code_index().declares_secret(&key, &ty.text, &default.text);
    Some(finding.path(key).hint("change the default, or its type"))
}
