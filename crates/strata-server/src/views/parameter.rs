//! What the Puppet code says about the parameter that a key is for.

use maud::{Html, html};
use strata_site::Parameter;
use strata_site::records::{self, record};
use strata_value::Value;

use crate::html;
use crate::snapshot::Snapshot;

/// Returns the terms and descriptions for a `dl`.
pub(super) fn terms(site: &Snapshot, parameter: Option<&Parameter>) -> Html {
    let Some(Parameter { ty, default, description, location, .. }) = parameter else {
        return html! {};
    };
    html! {
        @if let Some(text) = description { dt { "Meaning" } dd { (html::prose(text)) } }
        dt { "Parameter" }
        dd { code { (ty.as_deref().unwrap_or("Any")) } span.soft { " in " } (html::location(site, location, false)) }
        dt { "Default" }
        dd { @if let Some(default) = default { code { (default) } } @else { span.soft { "none in the code" } } }
    }
}

pub(super) fn record_of(parameter: Option<&Parameter>) -> Value {
    let Some(Parameter { ty, default, description, location, .. }) = parameter else {
        return Value::NULL;
    };
    let text = |text: &Option<String>| text.as_ref().map_or(Value::NULL, Value::string);
    record([
        ("type", text(ty)),
        ("default", text(default)),
        ("description", text(description)),
        ("location", records::location(location)),
    ])
}
