//! Finds out whether a file that leaves the configuration is deleted from its host.
//!
//! Usually such a file stays. But a directory with `purge` deletes each file in it that no resource manages.

use std::path::Path;

use hashbrown::HashMap;

use super::ResourceFate;

/// The paths that the new catalog manages. Each has a [`Purge`] if it is a directory that purges.
#[derive(Default)]
pub struct ManagedPaths<'c>(HashMap<&'c Path, Option<Purge>>);

/// A directory that deletes what no resource manages.
pub struct Purge {
    /// The id of its resource.
    pub id: String,
    pub is_recursive: bool,
}

impl<'c> ManagedPaths<'c> {
    pub fn add(&mut self, path: &'c str, purge: Option<Purge>) {
        self.0.insert(Path::new(path), purge);
    }

    /// Says whether a purge deletes a file. The nearest managed path decides, since a purge skips managed paths.
    pub fn fate_of(&self, file: &str) -> Option<ResourceFate> {
        let mut ancestors = Path::new(file).ancestors().enumerate();
        let (levels_up, nearest) =
            ancestors.find_map(|(levels_up, path)| Some((levels_up, self.0.get(path)?)))?;
        let purge = nearest.as_ref()?;
        let reaches_file = levels_up == 1 || (levels_up > 1 && purge.is_recursive);
        reaches_file.then(|| ResourceFate::Purged(purge.id.clone()))
    }
}
