//! Tells a diff whether a host deletes a file that leaves a project, because a `directory` with `purge` has it.

use strata_site::diff::attributes::attribute_path;
use strata_site::diff::purge::{ManagedPaths, Purge};
use strata_site::diff::subject::is_absent;
use strata_site::diff::{Edit, Kind, ResourceFate};
use strata_value::{Key, Value};

use crate::catalog::CompiledResource;

/// Collects the paths of a catalog, and which of them purge.
pub(super) fn managed_paths(resources: &[CompiledResource]) -> ManagedPaths<'_> {
    let mut paths = ManagedPaths::default();
    for resource in resources {
        let is_set = |name: &str| resource.attribute(name).and_then(Value::as_bool) == Some(true);
        if let Some(path) = path_of(resource) {
            let purge = is_set("purge")
                .then(|| Purge { id: resource.id.clone(), is_recursive: is_set("recurse") });
            paths.add(path, purge);
        }
    }
    paths
}

/// Says whether a purge deletes the file of an `old` resource. `paths` are those of the `new` resources.
pub(super) fn fate(
    old: &CompiledResource,
    paths: &ManagedPaths<'_>,
    new: &[CompiledResource],
) -> Option<ResourceFate> {
    if !matches!(old.ty.as_str(), Some("file" | "symlink")) || is_absent(old.attribute("ensure")) {
        return None;
    }
    let path = path_of(old)?;
    let fate = paths.fate_of(path)?;
    if new.iter().any(|directory| has_in_source(directory, path)) { None } else { Some(fate) }
}

/// Whether a file has moved into the `source` of a directory.
fn has_in_source(directory: &CompiledResource, file: &str) -> bool {
    let inside = path_of(directory).and_then(|top| strata_files::path::below(top, file));
    let files = directory.attribute("source").and_then(Value::as_map);
    inside.zip(files).is_some_and(|(inside, files)| files.get(Key::new(inside)).is_some())
}

fn path_of(resource: &CompiledResource) -> Option<&str> {
    resource.attribute("path")?.as_str()
}

/// Says whether an edit of a resource that stays deletes a file: the one at its old path, or one of its `source`.
pub(super) fn fate_of_edit(
    edit: &Edit,
    old: &CompiledResource,
    paths: &ManagedPaths<'_>,
    new: &[CompiledResource],
) -> Option<ResourceFate> {
    if edit.path == attribute_path(&old.id, Key::new("path")) {
        return fate(old, paths, new);
    }
    let source = attribute_path(&old.id, Key::new("source"));
    let mut files = old.attribute("source")?.as_map()?.iter().map(|entry| entry.key);
    let file = files.find(|file| edit.path == attribute_path(&source, *file))?;
    let path = strata_files::path::join(path_of(old)?, file.as_str()?);
    if edit.kind == Kind::Removed { paths.fate_of(&path) } else { None }
}
