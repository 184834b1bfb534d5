//! The value of a key at one place of one level.

use strata_diagnostics::Diagnostics;
use strata_value::Value;

use crate::data::refused;
use crate::error::{Kind, Outcome, error, span};
use crate::function::{Backend, Format};
use crate::invocation::Invocation;
use crate::key::LookupKey;
use crate::location::{Location, Target};
use crate::node::{Level, Node, Provider};

/// One place of one level of one layer.
#[derive(Clone, Copy)]
pub(crate) struct Spot<'a> {
    pub provider: &'a Provider,
    pub level: &'a Level,
    pub place: &'a Location,
}

impl Node<'_> {
    /// The value of a key at one place.
    pub(crate) fn value_at(
        &self,
        spot: Spot<'_>,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        match &spot.level.backend {
            Backend::File(format) => self.value_in_file(spot, *format, key, run),
            Backend::Eyaml => self.value_in_eyaml(spot, key, run),
            Backend::DataHash(_) | Backend::LookupKey(_) | Backend::DataDig(_) => {
                self.value_of_function(spot, key, run)
            }
            Backend::Unknown(unknown) => self.check_unknown(spot, unknown, key, run).map(|()| None),
        }
    }

    /// Whether a place is a file that does not exist.
    pub(crate) fn lacks_file(&self, place: &Location) -> bool {
        place.path().is_some_and(|path| !self.tree.files.exists(path))
    }

    fn value_in_file(
        &self,
        spot: Spot<'_>,
        format: Format,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let Spot { level, place, .. } = spot;
        if place.path().is_none() || !level.options.is_empty() {
            if self.lacks_file(place) {
                return Ok(None);
            }
            return Err(not_for_files(spot));
        }
        let Some(file) = self.file(place, format)? else { return Ok(None) };
        let Some(found) = file.get(key.root()) else { return Ok(None) };
        if found.is_refused() {
            return Err(run.with_chain(refused(found.entry)).into());
        }
        if found.has_tokens() {
            return self.interpolate(&found.entry.value, run).map(Some);
        }
        Ok(Some(found.entry.value.clone()))
    }
}

/// `yaml_data` and its like need a file and take no options.
pub(crate) fn not_for_files(spot: Spot<'_>) -> Diagnostics {
    let entry = spot.provider.entry(spot.level);
    let function = &entry.function.name.text;
    let finding = match &spot.place.target {
        Target::Path(_) => error(
            Kind::Backend,
            format!("the function `{function}` takes no options"),
        )
        .hint(
            "remove `options` from the level; `defaults` may hand them down: write `options: {}`",
        ),
        Target::Uri(_) => error(Kind::Backend, format!("the function `{function}` takes no uri"))
            .hint("give the level a `path`"),
        Target::Nowhere => {
            error(Kind::Backend, format!("the level has no location for `{function}`"))
                .hint("give the level a `path`, `paths`, `glob`, `globs` or `mapped_paths`")
        }
    };
    let name = format!("the level `{}`", entry.name.text);
    finding.at(span(entry.name.origin), name).into()
}
