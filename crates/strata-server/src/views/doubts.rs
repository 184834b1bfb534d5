//! What is not known about a value, and why.

use std::collections::BTreeSet;
use std::sync::Arc;

use maud::{Html, html};
use strata_hiera::LookupKey;
use strata_site::model::spreadsheet::{Cell, UNKNOWN, is_unknown};
use strata_site::model::{Cause, Doubt, Variant};
use strata_site::records::{self, Field, list, record};
use strata_site::{Error, HostId, Row, State};
use strata_value::Value;

use crate::html;
use crate::snapshot::Snapshot;

/// The most plays and roles to name for one value.
const MAX_SCOPES: usize = 4;

#[derive(Default)]
pub(super) struct Doubts {
    host: HostId,
    /// Names what is unknown. A sample has nothing more to say.
    depends_on: BTreeSet<String>,
    /// Why the value is unknown. Its state is then only what is written.
    reasons: Vec<Arc<Error>>,
    /// If there are any, they replace the state.
    variants: Vec<Variant>,
}

impl Doubts {
    pub(super) fn of(
        site: &Snapshot,
        host: HostId,
        key: &LookupKey,
        merge: Option<&Value>,
    ) -> Self {
        Self::read(site, host, key, merge, true)
    }

    /// The first host of a row stands for all of them.
    pub(super) fn of_row(site: &Snapshot, row: &Row, key: &LookupKey) -> Self {
        Self { depends_on: row.depends_on.clone(), ..Self::of(site, row.hosts[0], key, None) }
    }

    /// Like [`Self::of`], for one value of many. It asks for reasons only if there is a doubt.
    pub(super) fn in_list(
        site: &Snapshot,
        host: HostId,
        key: &LookupKey,
        merge: Option<&Value>,
    ) -> Self {
        Self::read(site, host, key, merge, false)
    }

    fn read(
        site: &Snapshot,
        host: HostId,
        key: &LookupKey,
        merge: Option<&Value>,
        wants_all_reasons: bool,
    ) -> Self {
        let Ok(asked) = site.fleet.ask(key, merge.into()) else { return Self::default() };
        let doubts = asked.doubts(host);
        let mut found = Self { host, depends_on: Doubt::subjects(&doubts), ..Self::default() };
        if doubts.is_empty() && !wants_all_reasons {
            return found;
        }
        for doubt in doubts {
            if let Cause::Scopes(variants) = doubt.cause {
                found.variants = variants;
            }
        }
        for error in asked.reasons(host) {
            // The variants say more than this error.
            let is_about_variants = error.code == Doubt::AMBIGUOUS && found.has_variants();
            if let State::Failed(reason) = State::failed(&error.into(), site.fleet.sources(host))
                && !is_about_variants
            {
                found.reasons.push(reason);
            }
        }
        found
    }

    pub(super) fn has_variants(&self) -> bool {
        !self.variants.is_empty()
    }

    pub(super) fn is_unknown(&self) -> bool {
        !self.reasons.is_empty() || self.has_variants()
    }

    /// Shows the result in a few lines. `value` shows its state.
    pub(super) fn html(&self, site: &Snapshot, state: &State, value: &Html) -> Html {
        html! {
            @if self.has_variants() {
                @for variant in &self.variants {
                    div.variant { (html::state(&variant.state)) " " span.soft { (scopes_of(variant)) } }
                }
            } @else if self.reasons.is_empty() {
                (value) (html::depends_on(&self.depends_on))
            } @else {
                span.warning { (UNKNOWN) } @if state.value().is_some_and(|it| !is_unknown(it)) { " " (value) }
            }
            (self.reasons_html(site))
        }
    }

    /// Like [`Self::html`], for the subject of a page. `value` is its whole text.
    pub(super) fn answer(&self, site: &Snapshot, state: &State, value: &Html) -> Html {
        if !self.is_unknown() {
            return html! { (value) (html::depends_on(&self.depends_on)) };
        }
        html! {
            @if !self.reasons.is_empty() {
                div.empty { p.warning { "The value is unknown." } (self.reasons_html(site)) }
            }
            @for variant in &self.variants {
                p.variant { (scopes_of(variant)) }
                @if let Some(value) = variant.state.value() {
                    @let lines = html::located_lines(site, self.host, &html::yaml_lines(value));
                    (html::blame(site, &lines, &mut html::Colors::default()))
                } @else {
                    p.empty { (html::state(&variant.state)) }
                }
            }
            @if !self.has_variants() && state.value().is_some() { p.variant { "As far as it is known" } (value) }
        }
    }

    fn reasons_html(&self, site: &Snapshot) -> Html {
        html! {
            @for reason in &self.reasons {
                p.soft.why {
                    (html::prose(&reason.message))
                    @if let Some(at) = &reason.location { " " (html::location(site, at, false)) }
                }
            }
        }
    }

    /// Returns the fields of a state, and of its doubts.
    pub(super) fn fields(&self, site: &Snapshot, state: &State) -> Vec<Field> {
        let mut fields = if self.has_variants() { Vec::new() } else { records::state(state) };
        if self.is_unknown() && *state != State::Unknown {
            fields.push(("unknown", Value::bool(true)));
        }
        fields.extend(records::depends_on(&self.depends_on));
        if !self.reasons.is_empty() {
            fields
                .push(("reasons", list(self.reasons.iter().map(|reason| records::error(reason)))));
        }
        let variant_record = |Variant { scopes, state }: &Variant| {
            let locations = state.locations(site.fleet.sources(self.host));
            let mut fields = vec![("scopes", list(scopes.iter().map(Value::string)))];
            fields.extend(records::state(state));
            fields.push(("locations", records::locations(&locations)));
            record(fields)
        };
        if self.has_variants() {
            fields.push(("variants", list(self.variants.iter().map(variant_record))));
        }
        fields
    }

    /// Returns the cells for the value, and for what it may differ by.
    pub(super) fn cells(&self, state: &State) -> [Cell; 2] {
        let remark = if self.reasons.is_empty() {
            Cell::joined(&self.depends_on)
        } else {
            Cell::joined(self.reasons.iter().map(|reason| &reason.message))
        };
        let is_in_doubt = self.is_unknown() && !self.depends_on.is_empty();
        [Cell::of_result(state, is_in_doubt), remark]
    }
}

fn scopes_of(variant: &Variant) -> String {
    let named = &variant.scopes[..variant.scopes.len().min(MAX_SCOPES)];
    match variant.scopes.len() - named.len() {
        0 => named.join("; "),
        more => format!("{}; and {more} more", named.join("; ")),
    }
}
