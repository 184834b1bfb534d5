//! Checks the resources that a test expects of a stack.

use strata_diagnostics::Diagnostics;
use strata_site::layers::{LayeredFleet, of_hcl};
use strata_site::secrets::content;
use strata_site::test::catalog::{Expectation, FoundResource, judge};
use strata_site::test::expression::Truth;
use strata_site::{Location, State};
use strata_terraform::{Item, ItemKind};
use strata_value::{Key, Step};

pub(crate) fn check(
    fleet: &LayeredFleet,
    items: &[Item],
    expectations: &[&Expectation],
) -> Result<Vec<Truth>, Diagnostics> {
    for item in items {
        item.value.as_ref().map_err(Clone::clone)?;
    }
    let one = |expectation: &&Expectation| {
        let Expectation::Resource { reference, attributes } = expectation else {
            return Truth::Holds;
        };
        let item = items.iter().find(|item| item.address == *reference);
        let may_be_meant = |item: &Item| {
            let block = item.address.split_once("[*]").map(|(block, _)| block);
            block.is_some_and(|block| {
                reference
                    .strip_prefix(block)
                    .is_some_and(|rest| rest.starts_with(['[', '.']) || rest.is_empty())
            })
        };
        if item.is_none() && items.iter().any(may_be_meant) {
            return Truth::Unknown;
        }
        let found = item.map(|item| FoundResource {
            reference: reference.clone(),
            location: Location::at(item.span.start, &fleet.sources),
            attribute: Box::new(|name| argument_of(item, name)),
        });
        judge(reference, found, attributes.as_ref())
    };
    Ok(expectations.iter().map(one).collect())
}

/// An output or a local has the one attribute `value`.
fn argument_of(item: &Item, name: Key) -> State {
    let value = match (&item.value, item.kind) {
        (Ok(whole), ItemKind::Value) if name.as_str() == Some("value") => Some(whole),
        (Ok(whole), ItemKind::Block) => whole.step(Step::Key(name)),
        _ => None,
    };
    match value {
        Some(value) if value.contains_unknown() => State::Unknown,
        Some(value) => State::Value(content::mark(&of_hcl(value))),
        None => State::Missing,
    }
}
