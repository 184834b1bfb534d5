//! Finds the misspelled types and attributes in a test. A name such as `Flie` matches nothing, so most checks on it would hold.

use strata_diagnostics::{did_you_mean, one_line};
use strata_value::Key;

use super::Problem;
use super::catalog::{Expectation, TestedCatalog};
use super::expression::RESOURCES;

/// Returns the problem with the first name in an expectation that no resource can have.
///
/// The types in a policy may be computed, so its evaluation checks them.
pub(super) fn first_unknown(
    expectation: &Expectation,
    catalog: &dyn TestedCatalog,
) -> Option<Problem> {
    match expectation {
        Expectation::Compiles => None,
        Expectation::Resource { name, attributes } => {
            let ty = name.type_name()?;
            let mut attributes = attributes.iter().flatten();
            unknown_type(ty, catalog).or_else(|| {
                attributes.find_map(|entry| unknown_attribute(Some(ty), entry.key, catalog))
            })
        }
        Expectation::Policy(assertion) => {
            let reads = assertion.condition.program.element_reads(Key::new(RESOURCES));
            // A policy sees the `id` of each resource as an attribute, so that name is always known.
            let mut reads = reads.iter().filter(|read| read.field != Key::new("id"));
            reads.find_map(|read| {
                unknown_attribute(read.argument.and_then(Key::as_str), read.field, catalog)
            })
        }
    }
}

pub(super) fn unknown_type(ty: &str, catalog: &dyn TestedCatalog) -> Option<Problem> {
    let known = catalog.types_instead_of(ty)?;
    Some(problem(Some(ty), format!("unknown resource type `{}`", one_line(ty)), ty, known))
}

fn unknown_attribute(ty: Option<&str>, name: Key, catalog: &dyn TestedCatalog) -> Option<Problem> {
    let known = catalog.known_attributes(ty)?;
    let text = name.as_str()?;
    if known.contains(&text)
        || catalog.of_type(ty).list.iter().any(|resource| resource.attributes.get(name).is_some())
    {
        return None;
    }
    let message = match ty {
        Some(ty) => format!("`{}` has no attribute `{}`", one_line(ty), one_line(text)),
        None => format!("no resource has the attribute `{}`", one_line(text)),
    };
    Some(problem(ty, message, text, known))
}

/// Reports an unknown `name`. It shows only the type, because the whole condition may quote a secret.
fn problem(ty: Option<&str>, message: String, name: &str, known: Vec<&str>) -> Problem {
    let help = did_you_mean(name, known).map(|meant| format!("did you mean `{meant}`?"));
    let argument = ty.map_or_default(|ty| format!("{ty:?}"));
    Problem::Condition {
        text: Some(format!("{RESOURCES}({argument})")),
        error: Some((message, help)),
        lookups: Vec::new(),
        resources: Vec::new(),
    }
}
