//! Decides whether a collector takes what another host exports.
//!
//! `PuppetDB` answers such a query, and is stricter than Puppet's own collectors: the case of a parameter counts,
//! and an array does not match its elements. Other stores follow Puppet. Where the two differ, the answer is unknown.

use strata_value::{Key, Value};

use super::{Resource, differs};
use crate::eval::collectors::Query;
use crate::opaque;
use crate::value::text::Text;
use crate::value::{compare, flattened, text_of};

/// A collector of exported resources, such as `File <<| tag == 'pool' |>>`.
#[derive(Clone, Debug, PartialEq)]
pub struct Import {
    /// Such as `File`.
    pub ty: &'static str,
    /// Whether the host runs it whatever the opaque values are.
    pub is_certain: bool,
    pub(crate) query: Option<Query>,
}

impl Import {
    /// Whether its type and its query fit a resource. It is `None` if opaque values or the store decide.
    pub fn takes(&self, resource: &Resource) -> Option<bool> {
        if !resource.is_exported || resource.ty != self.ty {
            return Some(false);
        }
        self.query.as_ref().map_or(Some(true), |query| fits(resource, query))
    }
}

fn fits(resource: &Resource, query: &Query) -> Option<bool> {
    match query {
        Query::All(parts) => compare::all(parts.iter().map(|it| fits(resource, it))),
        Query::Any(parts) => compare::any(parts.iter().map(|it| fits(resource, it))),
        Query::Has(name, wanted) => has(resource, *name, wanted),
        Query::Differs(name, unwanted) => has(resource, *name, unwanted).map(|it| !it),
    }
}

fn has(resource: &Resource, name: Key, wanted: &Value) -> Option<bool> {
    let own = resource.parameters.get(name);
    match (name.as_str(), own) {
        (Some("tag"), _) => has_tag(resource, wanted),
        (Some("title"), _) | (Some("name"), None) => is_equal(&resource.title, wanted),
        // `PuppetDB` takes `name` for the title.
        (Some("name"), Some(own)) => {
            let answer = is_equal(own, wanted);
            if answer == is_equal(&resource.title, wanted) { answer } else { None }
        }
        (_, Some(own)) => is_equal(own, wanted),
        // The title may stand for the parameter.
        (_, None) => {
            let is_unset = resource.other_parameters.is_none()
                && !wanted.is_null()
                && is_equal(&resource.title, wanted) == Some(false);
            is_unset.then_some(false)
        }
    }
}

fn is_equal(own: &Value, wanted: &Value) -> Option<bool> {
    if opaque::is_in(own) || opaque::is_in(wanted) {
        // The same opaque value of two hosts need not be equal.
        return (own.as_seq().is_none() && differs(own, wanted) == Some(true)).then_some(false);
    }
    if differs(own, wanted) == Some(false) {
        return Some(true);
    }
    let text = Text::of(wanted).text;
    let is_alike = |it: &Value| Text::of(it).text.eq_ignore_ascii_case(&text);
    if flattened([own]).iter().any(is_alike) { None } else { Some(false) }
}

/// A qualified tag such as `web::site` brings `web` and `site` with it.
fn has_tag(resource: &Resource, wanted: &Value) -> Option<bool> {
    if opaque::is_in(wanted) {
        return None;
    }
    let wanted = text_of(wanted)?;
    let tags = &resource.exported_tags;
    let mut known = tags.iter().filter_map(text_of).flat_map(|tag| tag.split("::").chain([&**tag]));
    let is_tagged = known.any(|tag| tag.eq_ignore_ascii_case(wanted));
    if tags.iter().any(Value::is_null) { None } else { Some(is_tagged) }
}
