//! The files of a Terraform module share their names, so a change to one must fit the others.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_edit::convert::Dialect;
use strata_edit::select::{Outline, Selector};
use strata_files::path::{PathExt as _, join};
use strata_files::{Disk, Entries, Files, Memory};
use strata_terraform::declaring_files;

use super::has;
use crate::report::one_line;

/// Translates the address of a variable or a local, as other commands print it, to its path in a file.
///
/// `var.size` is `size` in a variable file.
pub(super) fn selector_in(file_name: &str, outline: &Outline, selector: &Selector) -> Selector {
    let text = selector.to_string();
    let translated = match text.split_once('.') {
        Some((start, _)) if has(outline, start) => None,
        Some(("var", rest)) if Dialect::of_file(file_name) == Some(Dialect::Variables) => {
            Some(rest.to_owned())
        }
        Some(("local", rest)) if has(outline, "locals") => Some(format!("locals.{rest}")),
        _ => None,
    };
    translated.and_then(|text| text.parse().ok()).unwrap_or_else(|| selector.clone())
}

/// Lists the files in which a path must add nothing, because another one of `paths` has its local or its setting.
pub(super) fn not_the_home<'p>(paths: &'p [PathBuf], selector: &Selector) -> BTreeSet<&'p Path> {
    let mut others = BTreeSet::new();
    let Some(&[block, name]) = selector.leading_names(2).as_deref() else { return others };
    for (directory, members) in modules(paths.iter().map(PathBuf::as_path)) {
        let homes = match block {
            "locals" | "local" => {
                let mut declared = declaring_files(&Disk::unconfined(), &directory);
                declared.remove(&format!("locals.{name}")).unwrap_or_default()
            }
            "terraform" => files_with(&members, &format!("terraform.{name}")),
            _ => break,
        };
        let is_home =
            |path: &Path| homes.iter().any(|home| Path::new(home).file_name() == path.file_name());
        if members.iter().any(|path| is_home(path)) {
            others.extend(members.into_iter().filter(|path| !is_home(path)));
        }
    }
    others
}

/// Lists the files of HCL that have a path. One that cannot be read is reported when it is edited.
fn files_with(files: &[&Path], path: &str) -> Vec<String> {
    let mut names = Vec::new();
    for file in files {
        let name = file.slashed().into_owned();
        if let Ok(text) = std::fs::read_to_string(file)
            && let Ok(outline) = Outline::hcl(SourceFile::new(&*name, &*text))
            && has(&outline, path)
        {
            names.push(name);
        }
    }
    names
}

/// Fails if the new texts of some files would declare a name twice in their module.
pub(super) fn check(changed: &BTreeMap<&Path, &str>) -> Result<(), Diagnostics> {
    let disk = Disk::unconfined();
    for (directory, members) in modules(changed.keys().copied()) {
        let mut contents = Vec::new();
        for name in
            Files::list(&disk, &directory, Entries::Files).ok().flatten().unwrap_or_default()
        {
            let path = join(&directory, &name);
            if let Some(member) = members.iter().find(|it| it.file_name() == Some(name.as_ref())) {
                contents.push((path, changed[member].to_owned()));
            } else if is_terraform(Path::new(&name)) {
                // A file that cannot be read declares nothing on either side.
                contents.extend(std::fs::read_to_string(&path).ok().map(|text| (path, text)));
            }
        }
        let before = declaring_files(&disk, &directory);
        for (name, files) in declaring_files(&Memory::from_iter(contents), &directory) {
            if files.len() > before.get(&name).map_or(0, Vec::len).max(1) {
                return Err(declared_twice(&name, &files).into());
            }
        }
    }
    Ok(())
}

/// Groups Terraform's files by their directory.
fn modules<'p>(paths: impl Iterator<Item = &'p Path>) -> BTreeMap<String, Vec<&'p Path>> {
    let mut modules: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for path in paths.filter(|path| is_terraform(path)) {
        let directory =
            path.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."));
        modules.entry(directory.slashed().into_owned()).or_default().push(path);
    }
    modules
}

fn is_terraform(path: &Path) -> bool {
    Dialect::of_file(&path.slashed()) == Some(Dialect::Terraform)
}

fn declared_twice(name: &str, files: &[String]) -> Diagnostic {
    let files: Vec<_> = files.iter().map(|file| one_line(file.trim_start_matches("./"))).collect();
    Diagnostic::error(
        "edit-refused",
        format!("the module would declare `{}` twice", one_line(name)),
    )
    .note(format!("it would be in `{}`", files.join("` and `")))
    .hint("name the one file that should have it")
}
