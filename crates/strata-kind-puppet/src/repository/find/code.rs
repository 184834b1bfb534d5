//! Finds Puppet code that has no hierarchy, as sites that run `puppet apply` often do.

use std::fs;
use std::path::{Path, PathBuf};

use super::{Found, candidates, parts};
use strata_repository::{real, settings};

/// The names of directories that show a hierarchy which only the server has.
const OF_DATA: [&str; 3] = ["hieradata", "hiera", "data"];

/// Looks in a directory and above it, up to the top of its repository. With a named `manifest`, it starts there.
pub(super) fn around(directory: &Path, manifest: Option<&Path>) -> Option<Found> {
    let top = settings::find(directory, ".git").unwrap_or_else(|| directory.to_owned());
    if let Some(manifest) = manifest {
        let mut above =
            manifest.ancestors().skip(1).filter(|path| real(path).starts_with(real(&top)));
        let has_modules = |directory: &&Path| {
            ["modules", "Puppetfile"].iter().any(|name| directory.join(name).exists())
        };
        return Some(Found { is_named: true, ..found_in(above.find(has_modules).unwrap_or(&top)) });
    }
    let mut current = directory.to_owned();
    while !is_site(&current) {
        if real(&current) == real(&top) {
            return None;
        }
        current.push("..");
    }
    Some(found_in(&current))
}

pub(super) fn in_directory(directory: &Path) -> Option<Found> {
    is_site(directory).then(|| found_in(directory))
}

/// Looks two levels down, for exactly one site.
pub(super) fn below(directory: &Path) -> Option<Found> {
    let mut all = subdirectories(directory);
    all.extend(all.iter().flat_map(|directory| subdirectories(directory)).collect::<Vec<_>>());
    all.retain(|directory| is_site(directory));
    let [only] = &all[..] else { return None };
    Some(found_in(only))
}

fn subdirectories(directory: &Path) -> Vec<PathBuf> {
    let names = names_in(directory).filter(|name| !name.starts_with('.'));
    let names = names.filter(|name| !candidates::has_test_word(Path::new(name)));
    names.map(|name| directory.join(name)).filter(|path| path.is_dir()).collect()
}

/// Whether a directory has a main manifest, and is not a module.
///
/// One with data does not count: without the server's `hiera.yaml`, each value would silently be missing.
fn is_site(directory: &Path) -> bool {
    let has_code = directory.join("site.pp").is_file() && !real(directory).ends_with("manifests")
        || has_file(&directory.join("manifests"), &["pp"]);
    has_code
        && !candidates::is_module(&real(directory))
        && !OF_DATA.iter().any(|name| has_file(&directory.join(name), &["yaml", "yml", "eyaml"]))
        && !directory.join("hieradata").is_dir()
}

/// Whether `puppet apply` may get a file in a directory.
pub(super) fn has_manifests(directory: &Path) -> bool {
    has_file(directory, &["pp"]) && !real(directory).ends_with("manifests")
}

fn has_file(directory: &Path, extensions: &[&str]) -> bool {
    names_in(directory)
        .any(|name| name.rsplit_once('.').is_some_and(|parts| extensions.contains(&parts.1)))
}

fn names_in(directory: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(directory.join(".")).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().into_string().ok())
}

fn found_in(root: &Path) -> Found {
    let mut found = Found {
        config: Some(root.join("hiera.yaml")),
        manifest: Some(root.join("site.pp")).filter(|path| path.is_file()),
        is_checkout: settings::find(root, ".git").is_some(),
        only_code: Some(root.to_owned()),
        ..Found::default()
    };
    parts::complete(&mut found, root);
    found
}
