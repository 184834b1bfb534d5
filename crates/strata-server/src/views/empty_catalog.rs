//! Why a host has no resources, and the form that gives it more facts.

use std::collections::BTreeSet;

use maud::{Html, html};
use strata_kind_puppet::catalog::{HostCatalog, reason_of};
use strata_site::HostId;
use strata_site::model::hosts::short_name;

use super::Context;
use super::new_host_form::known_values;
use crate::html;

const MAX_NAMED: usize = 8;

/// Returns nothing if the catalog has more than classes.
pub(super) fn explanation(context: Context<'_>, host: HostId, catalog: &HostCatalog) -> Html {
    if catalog.catalog.resources.iter().any(|it| it.ty != "Class") {
        return html! {};
    }
    if context.site().fleet.contents().is_none() {
        let text = "The site has no main manifest, such as `manifests/site.pp`. If a node classifier chooses the classes, pass `--classified`.";
        return html! { h2 { "Why it is empty" } p { (html::prose(text)) } };
    }
    let unset = catalog.catalog.lookups.iter().filter(|it| !it.is_found);
    let unset: BTreeSet<_> = unset.filter_map(|it| it.key.as_str()).collect();
    html! {
        h2 { "Why it is empty" }
        p {
            @if let Some(gap) = catalog.catalog.gaps.first() {
                "Its resources are unknown: " (html::prose(&reason_of(&gap.cause))) "."
            } @else if let Some(name) = &catalog.catalog.node_block {
                "The host runs " code { "node " (name) } ", which declares no resource for it."
            } @else {
                "The main manifest declares no resource for this host."
            }
            @if !unset.is_empty() { " Its data does not set " (names(&unset)) "." }
        }
        (facts_form(context, host, &catalog.facts))
    }
}

/// Names the variables that the host lacks, among those of the hierarchy and those that code has `read`.
pub(super) fn facts_form(context: Context<'_>, host: HostId, read: &[String]) -> Html {
    let site = context.site();
    let mut lacked = BTreeSet::new();
    for name in read.iter().map(String::as_str).chain(site.fleet.variables()) {
        // The form can only set single facts.
        let is_fact =
            short_name(name) != "facts" && short_name(name).split('.').next() != Some("trusted");
        if is_fact && site.fleet.variable(host, name).is_none() {
            lacked.insert(short_name(name));
        }
    }
    let label = format!("Add facts, such as {}=VALUE", lacked.first().unwrap_or(&"role"));
    html! {
        @if !lacked.is_empty() { p { "The site reads " (names(&lacked)) ", which this host lacks." } }
        (html::filter(context.address, &[("facts", &label)]))
        @for (fact, values) in known_values(site).iter().filter(|(fact, _)| lacked.contains(*fact)) {
            p {
                "Try " code { (fact) } ": "
                @for value in values { a href=(context.address.clone().with("facts", format!("{fact}={value}"))) { (value) } " " }
            }
        }
    }
}

fn names(all: &BTreeSet<&str>) -> Html {
    html! {
        @for (at, name) in all.iter().take(MAX_NAMED).enumerate() { @if at > 0 { ", " } code { (name) } }
        @if all.len() > MAX_NAMED { " and " (all.len() - MAX_NAMED) " more" }
    }
}
