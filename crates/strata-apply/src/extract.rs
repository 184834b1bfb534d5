//! Writes the files, directories and symbolic links of a bundle below a directory.

use std::fs;
use std::path::Path;

use strata_diagnostics::{Code, Diagnostics, Span};
use strata_manifest::{Catalog, Resource};
use strata_value::{Key, Map, Value};

use crate::change::Step as _;
use crate::host::Host;
use crate::problem::{Context as _, Result};
use crate::properties::{Dialect, Properties};
use crate::schema::path::read_mode;
use crate::schema::{self, Reader};
use crate::types::Desired;
use crate::types::path::{PathStep, missing_directories};
use crate::{Mode, Options, source};

const FAILED: Code = "bundle-extract";

/// Writes a catalog's files, directories and symbolic links below `root`, with missing parents.
///
/// Runs no command, removes nothing and keeps no state. Everything belongs to the caller, and only
/// the caller can read sensitive content. Invalid properties fail before the first change. Later
/// errors have the code `bundle-extract`, and do not stop the other resources.
pub fn extract(catalog: &Catalog, root: &Path) -> Result<(), Diagnostics> {
    let catalog = &catalog.with_secrets_marked();
    let (mut list, mut errors) = (Vec::new(), Diagnostics::new());
    for declared in &catalog.resources {
        let ty = declared.ty.as_str().filter(|ty| ["directory", "file", "symlink"].contains(ty));
        let Some(reader) = ty.and_then(schema::reader) else { continue };
        match read(declared, reader, catalog) {
            Ok(resource) => list.extend(resource),
            Err(more) => errors.extend(more),
        }
    }
    if !errors.is_empty() {
        return Err(errors);
    }
    // A directory gets its mode before anything appears in it.
    list.sort_by_cached_key(source::Resource::paths);
    let root =
        fs::create_dir_all(root).and_then(|()| root.canonicalize()).or_cannot("create", root);
    let help = "give `--root` a directory that you can write to or create";
    let root = Some(root.map_err(|problem| problem.help(help).diagnostic(FAILED))?);
    let mut host = Host::new(Options { root, ..Options::new(Mode::Apply) });
    let others = source::declared_paths(&list);
    for resource in &list {
        let Some(desired) = resource.desired() else { continue };
        let pieces = desired.later_pieces(&others);
        let mut all = [desired].into_iter().chain(pieces.iter().map(AsRef::as_ref));
        if let Err(problem) = all.try_for_each(|desired| write(desired, &mut host)) {
            let mut error = problem.diagnostic(FAILED).path(&*resource.id);
            for text in error.hint.iter_mut().chain([&mut error.message]) {
                resource.secrets.hide(text);
            }
            errors.push(error);
        }
    }
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

/// Validates all properties, then keeps those that apply. Returns `None` for an absent resource.
fn read(
    declared: &Resource,
    reader: Reader,
    catalog: &Catalog,
) -> Result<Option<source::Resource<'static>>, Diagnostics> {
    let (ty, dialect) = (declared.ty.as_str().unwrap_or_default(), Dialect::Bundle { catalog });
    let properties = |map| Properties::new(ty, "", map, Span::NONE, dialect);
    let mut p = properties(&declared.attributes);
    p.value("subscribe");
    source::Resource::read(&declared.id, reader, p)?;

    let mut p = properties(&declared.attributes);
    // A download is not in the bundle.
    if !p.is_present() || p.has("url") {
        return Ok(None);
    }
    let mut modes = Vec::new();
    for (name, mode) in modes_of(ty, &mut p) {
        modes.extend(mode.map(|mode| (Key::new(name), Value::text(&format!("{mode:04o}")))));
    }
    let kept = ["path", "content", "source", "target"].map(Key::new).into_iter();
    let kept = kept.filter_map(|key| Some((key, declared.attributes.get(key)?.clone())));
    let kept: Map = kept.chain(modes).collect();
    source::Resource::read(&declared.id, reader, properties(&kept)).map(Some)
}

/// Without the declared owner and group, setuid, setgid and access to secrets would go to others.
fn modes_of(ty: &str, p: &mut Properties<'_>) -> Vec<(&'static str, Option<u32>)> {
    let is_secret = p.is_secret("content") || p.is_secret("source");
    let mut declared = |name| read_mode(p, name).map(|mode| mode & 0o1777);
    let of_file = |mode: Option<u32>| match mode {
        _ if is_secret => Some(mode.unwrap_or(0o600) & 0o700),
        mode => mode,
    };
    if ty != "directory" {
        return vec![("mode", of_file(declared("mode")))];
    }
    // The caller has to write into it.
    let mode = declared("mode").map(|mode| mode | 0o700);
    vec![("mode", mode), ("file_mode", of_file(declared("file_mode")))]
}

fn write(desired: &dyn Desired, host: &mut Host) -> Result<()> {
    for path in desired.paths() {
        for (path, attributes) in missing_directories(host, host.files.entry(&path)?.parent())? {
            PathStep::CreateDirectory(path, attributes).perform(host)?;
        }
    }
    desired.check(host, None)?.steps.iter().try_for_each(|step| step.perform(host))
}
