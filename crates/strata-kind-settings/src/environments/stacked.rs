//! Stacks the `values` files that a guess [cannot place](crate::stacking), for `strata init --stacked`.
//!
//! `values-west.yaml` then goes below `values-west-batch.yaml`, and `values-common.yaml` joins the base.

use super::guess::Base;
use crate::stacking::{is_shared, name_in, names_below};

impl Base {
    /// Lists the environments whose files may be layers of the environment `name`, lowest first.
    fn environments_below<'n>(&self, name: &'n str) -> Vec<&'n str> {
        let own_file = |lower: &str| self.environments.get(lower)?.first();
        let mut below = names_below(name);
        below.retain(|lower| own_file(lower).and_then(|file| name_in(file)).is_some());
        below
    }

    /// Returns the first file that may be below another environment's.
    pub(super) fn unplaced_file(&self) -> Option<&String> {
        let lower =
            self.environments.keys().flat_map(|name| self.environments_below(name)).next()?;
        self.environments[lower].first()
    }

    /// Makes each such file a layer of the environments above it. A shared file joins the base, and is no environment.
    pub(super) fn stack(&mut self) {
        let mut shared = Vec::new();
        let mut stacked = self.environments.clone();
        for (name, files) in stacked.iter_mut().filter(|(name, _)| !is_shared(name)) {
            let mut lower_files = Vec::new();
            for lower in self.environments_below(name) {
                let own_files = &self.environments[lower];
                if !is_shared(lower) {
                    lower_files.extend_from_slice(own_files);
                } else if !shared.contains(&own_files[0]) {
                    shared.extend_from_slice(own_files);
                }
            }
            files.splice(..0, lower_files);
        }
        stacked.retain(|_, files| files.first().is_none_or(|own| !shared.contains(own)));
        self.environments = stacked;
        self.files.extend(shared);
    }
}
