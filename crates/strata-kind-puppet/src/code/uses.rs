//! The index from the name of a class, type, function, key or file to the code that uses it, for diffs of samples.
//!
//! Its unit is a [`Passage`]: a definition, a branch or a lambda, which runs as a whole or not at all.
//!
//! It follows only the names that are spelled out, so it proves nothing. It tells which samples to try first, and
//! how code that no sample has run could be reached.

use std::collections::VecDeque;

use hashbrown::HashMap;
use strata_puppet::{Language, Passage};
use strata_site::model::parallel;

use super::LazyCode;
use crate::samples::is_role;

pub(crate) struct Uses {
    passages: Vec<Passage>,
    /// For each name, the positions of the passages that have it.
    users: HashMap<String, Vec<usize>>,
    /// Whether a manifest has an error, so that its names are unknown.
    pub has_broken_manifest: bool,
    /// Whether `include "web::${kind}"` leads to each class whose name starts with `web::`.
    pub follows_computed_names: bool,
}

impl Uses {
    pub(crate) fn new(code: &LazyCode) -> Self {
        let places = code.read().files.iter().map(|file| &file.place);
        let manifests: Vec<_> =
            places.filter(|place| place.language == Some(Language::Manifest)).collect();
        let environment = code.environment();
        let of_files = parallel::map_deep(&manifests, |place| {
            environment.passages(&place.path, place.module())
        });
        let has_broken_manifest = of_files.iter().any(Option::is_none);
        let mut passages: Vec<_> = of_files.into_iter().flatten().flatten().collect();
        let mut users: HashMap<_, Vec<_>> = HashMap::new();
        for (at, passage) in passages.iter_mut().enumerate() {
            for name in passage.names.drain(..) {
                if !name.is_empty() && name != passage.owner {
                    users.entry(name).or_default().push(at);
                }
            }
        }
        Self { passages, users, has_broken_manifest, follows_computed_names: false }
    }

    /// Lists the passages that use a name.
    ///
    /// The name of a file may be computed. So if nothing names `web/a.erb`, its longest known start counts, such as `web/`.
    pub(crate) fn of(&self, name: &str) -> impl Iterator<Item = &Passage> + use<'_> {
        let shortest = name.find('/').map_or(name.len(), |at| at + 1);
        let mut starts = (shortest..=name.len()).rev().filter_map(|end| name.get(..end));
        let users = starts.find_map(|start| self.users.get(start));
        users.into_iter().flatten().map(|at| &self.passages[*at])
    }

    /// Lists the definitions that compute a name which may be this one, as `include "web::${kind}"` may be `web::tls`.
    ///
    /// For a role, the main manifest is left out: it may compute any role, and only running it tells which.
    fn computing(&self, name: &str) -> Vec<&str> {
        let mut owners = Vec::new();
        for (at, _) in name.match_indices([':', '_', '-', '/', '.']) {
            for user in self.users.get(&name[..=at]).into_iter().flatten() {
                let owner = self.passages[*user].owner.as_str();
                let is_main_manifest = owner.is_empty() || owner.starts_with("node ");
                if !(is_main_manifest && is_role(name)) {
                    owners.push(owner);
                }
            }
        }
        owners
    }

    /// Whether any code names something, or may compute its name.
    pub(crate) fn has_user(&self, name: &str) -> bool {
        self.of(name).next().is_some() || !self.computing(name).is_empty()
    }

    /// Returns the `names` and all definitions that use them, directly or not, each with the number of steps.
    pub(crate) fn leading_to<'n>(
        &'n self,
        names: impl Iterator<Item = &'n str>,
    ) -> HashMap<&'n str, usize> {
        let mut distances = HashMap::new();
        let mut pending: VecDeque<_> = names.map(|name| (name, 0)).collect();
        while let Some((name, distance)) = pending.pop_front() {
            if !distances.contains_key(name) {
                distances.insert(name, distance);
                pending.extend(self.of(name).map(|user| (user.owner.as_str(), distance + 1)));
                if self.follows_computed_names {
                    let owners = self.computing(name).into_iter();
                    pending.extend(owners.map(|owner| (owner, distance + 1)));
                }
            }
        }
        distances
    }
}
