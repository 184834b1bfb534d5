//! The column beside a key: the keys around it, grouped by class.

use maud::{Html, html};
use strata_site::HostId;

use crate::Route;
use crate::html::{thousands, wrapping};
use crate::snapshot::Snapshot;

/// The keys to list on each side of the page's own.
const NEIGHBORS: usize = 20;

/// A key that sorts by its class first, so that `a::z` stays with `a::b`, ahead of `a::c::d`.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ClassKey<'k> {
    /// Empty for a key without a class.
    class: &'k str,
    parameter: &'k str,
    whole: &'k str,
}

impl<'k> ClassKey<'k> {
    fn new(whole: &'k str) -> Self {
        match whole.rsplit_once("::") {
            Some((class, parameter)) if !parameter.is_empty() => Self { class, parameter, whole },
            _ => Self { class: "", parameter: whole, whole },
        }
    }
}

pub(super) fn neighbors(site: &Snapshot, host: HostId, root: &str) -> Html {
    let mut keys: Vec<_> =
        site.fleet.keys_of(host).into_iter().map(|key| ClassKey::new(key.as_str())).collect();
    keys.sort_unstable();

    // The host need not have the page's key. Then `start` and `end` are equal.
    let own = ClassKey::new(root);
    let start = keys.partition_point(|key| *key < own);
    let end = keys.partition_point(|key| *key <= own);
    let shown = &keys[start.saturating_sub(NEIGHBORS)..keys.len().min(end + NEIGHBORS)];
    // The arrow keys follow these two links.
    let relation = |key: &ClassKey<'_>| {
        if keys[..start].last() == Some(key) {
            Some("prev")
        } else if keys.get(end) == Some(key) {
            Some("next")
        } else {
            None
        }
    };

    let name = site.name(host);
    let has_classes = keys.iter().any(|key| !key.class.is_empty());
    html! {
        nav.neighbors aria-label={ "Keys of this " (site.noun()) } {
            a href=(Route::Host(name.into())) {
                span { "All keys of this " (site.noun()) } " " span.soft { (thousands(keys.len())) }
            }
            @for group in shown.chunk_by(|a, b| a.class == b.class) {
                @let class = group[0].class;
                @if !class.is_empty() { h2 { (wrapping(class)) } }
                @else if has_classes { h2 { "without a class" } }
                @for key in group {
                    @let route = Route::Key(name.into(), key.whole.into());
                    a href=(route) rel=[relation(key)] aria-current=[(*key == own).then_some("page")] { (key.parameter) }
                }
            }
        }
    }
}
