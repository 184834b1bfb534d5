//! Reads a release while publishers replace it.

use crate::release::Index;
use crate::{ReleaseStore, Result};

/// A store must not keep a reader busy forever.
const MAX_RESTARTS: usize = 10;

/// Calls `read` with the bytes of the index, and starts over if it fails and the index has changed.
///
/// A publisher deletes objects only after it has replaced the index that names them.
pub(crate) fn with_index<T>(
    store: &ReleaseStore,
    mut read: impl FnMut(&[u8]) -> Result<T>,
) -> Result<T> {
    let mut index = Index::bytes_in(store)?;
    for _ in 0..MAX_RESTARTS {
        let errors = match read(&index) {
            Ok(value) => return Ok(value),
            Err(errors) => errors,
        };
        match Index::bytes_in(store) {
            Ok(newer) if newer != index => index = newer,
            _ => return Err(errors),
        }
    }
    read(&index)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::refusal;

    #[test]
    fn a_reader_starts_over_only_for_another_index() {
        let directory = tempfile::tempdir().unwrap();
        let publish = |text| std::fs::write(directory.path().join("index"), text).unwrap();
        let options = strata_sources::Options::default();
        let store = ReleaseStore::open(directory.path().to_str().unwrap(), &options).unwrap();
        publish("old");
        let mut seen = Vec::new();
        let result: Result<()> = with_index(&store, |index| {
            seen.push(index.to_vec());
            publish("new");
            Err(refusal("a part is missing", ""))
        });
        assert!(result.is_err());
        assert_eq!(seen, [b"old", b"new"]);
    }
}
