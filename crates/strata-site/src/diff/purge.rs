//! Finds the directory whose `purge` deletes a file that leaves the configuration.

use std::path::Path;

use hashbrown::HashMap;

use super::ResourceFate;

/// The paths that a new catalog manages, each with its purge.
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

    /// Says whether a purge deletes a file. The nearest managed path decides, since a purge enters no other.
    pub fn fate_of(&self, file: &str) -> Option<ResourceFate> {
        let (distance, nearest) = Path::new(file)
            .ancestors()
            .enumerate()
            .find_map(|(distance, path)| Some((distance, self.0.get(path)?)))?;
        let purge =
            nearest.as_ref().filter(|purge| distance == 1 || distance > 1 && purge.is_recursive)?;
        Some(ResourceFate::Purged(purge.id.clone()))
    }
}
