//! Catalogs of [samples](crate::samples).
//!
//! A lookup is opaque if a file that the sample only may read can change it. Many sites look up their classes,
//! so that would hide the whole catalog. It is then evaluated again with the sample's own values. That shows
//! what a host probably gets, and each resource is only a maybe.

use strata_diagnostics::Span;
use strata_hiera::{Dialect, LookupKey, Scope};
use strata_puppet::catalog::Range;
use strata_puppet::opaque;
use strata_site::model::HostId;
use strata_site::model::hosts::short_name;
use strata_site::model::marks::has_leaf;
use strata_value::{Key, Value};

use super::{HostCatalog, dotted};
use crate::Site;
use crate::question::{Merge, Question};

pub(super) const OTHER_DATA: &str = "the sample's unknown variables may choose other data";

/// A host in the index of its site.
#[derive(Clone, Copy)]
pub(super) struct Indexed<'s> {
    pub site: &'s Site,
    pub host: HostId,
    pub doubts: Doubts,
}

/// What a lookup gives if its value is in doubt.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Doubts {
    #[default]
    Opaque,
    /// The sample's own value, if it has one.
    Ignored,
}

impl Indexed<'_> {
    /// Returns an opaque value for a variable whose type the name of a file does not tell.
    ///
    /// A host reads `racks/4.yaml` both with the string and with the integer, and code tells them apart.
    pub(super) fn untyped(self, name: Key, path: &[Key], value: &Value) -> Option<Value> {
        let may_be_other =
            |text: &str| matches!(text, "true" | "false") || text.parse::<i64>().is_ok();
        let leaf = path.iter().try_fold(value, |outer, key| outer.as_map()?.get(*key))?;
        if !has_leaf(leaf, &|part| part.as_str().is_some_and(may_be_other)) {
            return None;
        }
        let reference = dotted(name, path);
        let own = short_name(&reference);
        // Certificates and Facter's versions have only strings.
        let is_string =
            own.starts_with("trusted.") || own.contains("release") || own.contains("version");
        let mut in_paths = self.site.hierarchy.level_variables();
        if is_string || !in_paths.any(|used| short_name(&used.name) == own) {
            return None;
        }
        let reason = format!("the sample does not say whether `{own}` is a string");
        Some(opaque::value(&reason, &[leaf]))
    }

    /// Returns the [inputs](Question::inputs_of) of a lookup, as the identity of an opaque result, if `is_wanted`.
    ///
    /// Code may compute a variable that the sample lacks, so the value that `scope` has for it is an input too.
    pub(super) fn inputs(
        self,
        asked: strata_puppet::Question<'_>,
        scope: &dyn Scope,
        is_wanted: impl FnOnce(&Question<'_>) -> bool,
    ) -> Option<Value> {
        let key = LookupKey::parse(asked.key, Dialect::Puppet7).ok()?;
        let merge = asked.merge.and_then(|written| Merge::new(written).ok());
        let question = Question::new(self.site, &key, merge.as_ref());
        if !is_wanted(&question) {
            return None;
        }
        let mut inputs = vec![question.inputs_of(self.host)];
        let open = question.open_variables(self.host);
        inputs.extend(open.iter().filter_map(|name| scope.lookup(name)));
        Some(Value::list(inputs))
    }
}

/// Whether some code that Strata has not run may declare classes.
pub(crate) fn hides_classes(catalog: &HostCatalog) -> bool {
    catalog.catalog.blind_spots.iter().any(|spot| spot.range == Range::Code)
}

/// Returns the `likely` catalog with nothing certain in it, if it shows more than the `certain` one.
pub(super) fn more_telling(certain: HostCatalog, mut likely: HostCatalog) -> HostCatalog {
    if likely.catalog.resources.len() <= certain.catalog.resources.len() {
        return certain;
    }
    let cause = opaque::value(OTHER_DATA, &[]);
    let catalog = &mut likely.catalog;
    for resource in &mut catalog.resources {
        resource.condition.get_or_insert_with(|| cause.clone());
    }
    for class in &mut catalog.classes {
        class.is_certain = false;
    }
    for lookup in &mut catalog.lookups {
        lookup.is_certain = false;
    }
    catalog.has_unseen_reader |= certain.catalog.has_unseen_reader;
    let spot = certain.catalog.blind_spots.iter().find(|spot| spot.range == Range::Code);
    catalog.add_unseen_code(cause, spot.map_or(Span::NONE, |spot| spot.span));
    likely
}
