//! `sensitive-in-string` and `stray-fragment`: resources that Puppet accepts, but that are hardly ever meant so.

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostic, Span};
use strata_puppet::Catalog;
use strata_puppet::catalog::{Resource, forms};
use strata_site::lint::Rule;
use strata_value::Value;

use crate::catalog::concat;

/// What Puppet and Ruby make of a `Sensitive` inside a string.
const PLACEHOLDER: &str = "Sensitive [value redacted]";

pub(super) fn check(catalog: &Catalog) -> Vec<Diagnostic> {
    let mut findings = placeholders(catalog);
    findings.extend(stray_fragments(catalog));
    findings
}

/// Reports the attributes that got the placeholder instead of a secret, as from `"pw=${secret}"`.
fn placeholders(catalog: &Catalog) -> Vec<Diagnostic> {
    let declarers: HashSet<_> =
        catalog.resources.iter().filter_map(|resource| resource.declared_by).collect();
    let mut findings = Vec::new();
    for (at, resource) in catalog.resources.iter().enumerate() {
        // Skip classes and defined types, which may never use the string, and `notify`, whose message is meant to hide the secret.
        if matches!(resource.ty, "Class" | "Notify") || declarers.contains(&at) {
            continue;
        }
        for entry in resource.parameters.iter().filter(|entry| has_placeholder(&entry.value)) {
            let message = format!(
                "the `{}` of `{}` has the text \"{PLACEHOLDER}\" instead of a secret",
                entry.key,
                resource.reference()
            );
            let hint = "call `unwrap` on the secret and wrap the result in `Sensitive`, or use an EPP template";
            let place = entry.key_origin.address().map_or(resource.span, Span::at);
            findings.push(about(resource, Rule::SensitiveInString, message, place).hint(hint));
        }
    }
    findings
}

fn has_placeholder(value: &Value) -> bool {
    let plain = value.unmark().0;
    if let Some(map) = plain.as_map() {
        return map.iter().any(|entry| has_placeholder(&entry.value));
    }
    match plain.as_seq() {
        Some(list) => list.iter().any(has_placeholder),
        None => plain.as_str().is_some_and(|text| text.contains(PLACEHOLDER)),
    }
}

/// Reports the fragments whose `target` is no `concat` of the host.
fn stray_fragments(catalog: &Catalog) -> Vec<Diagnostic> {
    // Code that Strata has not run may declare the `concat`, so only a whole catalog can show that it is missing.
    let is_whole = catalog.tolerated_errors.is_empty()
        && !catalog.gaps.iter().any(|gap| gap.collects.is_none_or(concat::may_declare_file));
    if !is_whole {
        return Vec::new();
    }
    let files: Vec<_> =
        catalog.resources.iter().filter(|resource| resource.ty == concat::FILE).collect();
    let mut findings = Vec::new();
    for fragment in catalog.resources.iter().filter(|resource| resource.ty == concat::FRAGMENT) {
        if !fragment.is_collected
            || fragment.condition.is_some()
            || files.iter().any(|file| concat::belongs(fragment, file) != Some(false))
        {
            continue;
        }
        // Report the `concat::fragment` that the user wrote, not the resource inside it.
        let outer = fragment.declared_by.map(|at| &catalog.resources[at]);
        let written =
            outer.filter(|resource| resource.ty == "Concat::Fragment").unwrap_or(fragment);
        let target = fragment.parameter("target").map_or_default(forms::bare);
        let message = format!("`{}` is in no file", written.reference());
        let finding = about(written, Rule::StrayFragment, message, written.span);
        findings.push(finding.hint(format!("declare `Concat[{target}]`, or correct the `target`")));
    }
    findings
}

fn about(resource: &Resource, rule: Rule, message: String, place: Span) -> Diagnostic {
    let mut finding = rule.finding(message).at(place, "");
    finding.hide_source = forms::has_secret(&resource.title)
        || resource.parameters.iter().any(|entry| forms::has_secret(&entry.value));
    finding
}
