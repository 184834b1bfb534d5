//! Diagnostics for invalid references.

use strata_diagnostics::{Diagnostic, Span, did_you_mean};
use strata_value::Key;

const ROOTS: [&str; 8] = ["var", "local", "facts", "each", "count", "module", "resource", "path"];

/// Reports an unknown root name. `meant` is the full reference to a declaration with that name, if
/// any.
pub(crate) fn no_root(name: &str, meant: Option<&str>, span: Span) -> Diagnostic {
    let found =
        Diagnostic::error("config-reference", format!("`{name}` is not defined")).at(span, "");
    if meant.is_none() && ["hosts", "groups", "hostvars"].contains(&name) {
        return found.hint("to list other hosts, write `hosts({ role = \"web\" })`");
    }
    match meant.or_else(|| did_you_mean(name, ROOTS)) {
        Some(close) => found.hint(format!("did you mean `{close}`?")),
        None => found.hint(format!(
            "for a string, write \"{name}\"; references start with {}",
            ROOTS.map(|root| format!("`{root}`")).join(", ")
        )),
    }
}

pub(crate) fn unknown(what: &str, name: &str, known: &[Key], span: Span) -> Diagnostic {
    let mut names: Vec<&str> = known.iter().filter_map(|key| key.as_str()).collect();
    names.sort_unstable();
    names.dedup();
    let found =
        Diagnostic::error("config-reference", format!("there is no {what} `{name}`")).at(span, "");
    if let Some(close) = did_you_mean(name, names.iter().copied()) {
        return found.hint(format!("did you mean `{close}`?"));
    }
    match names.as_slice() {
        [] => found.note("this module declares none"),
        names if names.len() <= 8 => {
            let names: Vec<String> = names.iter().map(|name| format!("`{name}`")).collect();
            found.note(format!("declared names: {}", names.join(", ")))
        }
        _ => found,
    }
}

/// A reference that stops too early, or whose steps are not literal.
pub(crate) fn incomplete(form: &str, span: Span) -> Diagnostic {
    Diagnostic::error("config-reference", "the reference is incomplete")
        .at(span, "")
        .note("references are resolved before evaluation")
        .hint(format!("write `{form}` with a literal name"))
}

pub(crate) fn no_instance(root: &str, span: Span) -> Diagnostic {
    let argument = if root == "each" { "for_each" } else { "count" };
    Diagnostic::error("config-reference", format!("`{root}` is not available here")).at(span, "").note(
        format!(
            "it is only available in the body of a block with `{argument}`, not in the meta-arguments"
        ),
    )
}

pub(crate) fn no_dependency(span: Span) -> Diagnostic {
    Diagnostic::error("config-reference", "`depends_on` accepts only resources and modules")
        .at(span, "not a resource or module")
        .hint("write `resource.TYPE.NAME` or `module.NAME`")
}
