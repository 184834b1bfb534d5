//! Finds the files of a base that a guess [cannot place](crate::stacking), and stacks them if the user says so.

use super::guess::Base;
use crate::stacking::{is_shared, name_in, names_below};

impl Base {
    /// Lists the environments that may be below one, lowest first.
    fn environments_below<'b>(&'b self, name: &'b str) -> Vec<(&'b str, &'b [String])> {
        let mut below = Vec::new();
        for lower in names_below(name) {
            if let Some(files) = self.environments.get(lower)
                && files.first().is_some_and(|own| name_in(own).is_some())
            {
                below.push((lower, &files[..]));
            }
        }
        below
    }

    /// Returns the first file that may be below another environment's.
    pub(super) fn unplaced_file(&self) -> Option<&String> {
        self.environments.keys().find_map(|name| self.environments_below(name).first()?.1.first())
    }

    /// Makes each such file a layer below the others. One that is below all joins the base.
    pub(super) fn stack(&mut self) {
        let mut shared = Vec::new();
        let mut stacked = self.environments.clone();
        for (name, files) in stacked.iter_mut().filter(|(name, _)| !is_shared(name)) {
            let mut lower_files = Vec::new();
            for (lower, own_files) in self.environments_below(name) {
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
