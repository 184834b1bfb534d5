//! `strata bundle diff`: compares two bundles, or two directories of them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use strata_diagnostics::SourceMap;
use strata_files::OldAndNew;
use strata_files::path::PathExt as _;
use strata_manifest::Resource;
use strata_manifest::bundle::{Bundle, Digest, Project};
use strata_repository::hosts::natural_order;
use strata_site::diff::Diff;
use strata_site::diff::layout::{Compared, LayoutOptions};
use strata_site::records::list;
use strata_site::secrets::{Audience, PublishingFilter};
use strata_value::{Key, Map, Value};
use strata_workspace::load_settings;

use super::{Failed, bytes, decode, unreadable};
use crate::changes::{FormatOptions, PrintableDiff};
use crate::input;
use crate::report::{Failure, Report, Status, usage};

/// A host's old and new bundle.
type Paths = [Option<PathBuf>; 2];

pub(super) fn run(
    sides: [&Path; 2],
    format: FormatOptions,
    report: &Report,
) -> Result<Status, Failure> {
    format.check()?;
    let sources = SourceMap::default();
    let compared = hosts(sides).and_then(|hosts| {
        let diff = if format.audience() == Audience::Published {
            compare_for_publishing(&hosts, &sources)?
        } else {
            compare(&hosts, &sources, |_| {})?
        };
        Ok((hosts, diff))
    });
    let (hosts, diff) = compared.map_err(|(errors, status)| {
        report.show(&errors, &sources);
        status
    })?;
    report.list_read(&sources);
    let names: Vec<_> = hosts.iter().map(|(name, _)| name.as_str()).collect();
    let [old_name, new_name] = sides.map(input::name);
    let mut layout = LayoutOptions::new(Compared::Bundles);
    layout.pair = if sides[0].is_dir() {
        None
    } else {
        Some(OldAndNew { old: old_name.as_str(), new: new_name.as_str() })
    };
    PrintableDiff {
        site: None,
        diff: format.hidden(&diff),
        names: &names,
        layout,
        notes: &[],
        warnings: &[],
    }
    .print(format, report)
}

/// `visit` sees the entries of each bundle.
fn compare(
    hosts: &[(String, Paths)],
    sources: &SourceMap,
    visit: impl Fn(&Map) + Sync,
) -> Result<Diff, Failed> {
    let names: Vec<_> = hosts.iter().map(|(name, _)| name.as_str()).collect();
    Diff::of_maps(&names, |host| {
        let (_, paths) = &hosts[host as usize];
        let maps = maps(paths, sources)?;
        for (entries, _) in maps.iter().flatten() {
            visit(entries);
        }
        Ok(maps)
    })
}

fn compare_for_publishing(hosts: &[(String, Paths)], sources: &SourceMap) -> Result<Diff, Failed> {
    let settings = load_settings(Path::new(""), sources).map_err(|errors| {
        let status = Status::of_errors(&errors, &["io"]);
        (errors, status)
    })?;
    let mut filter = PublishingFilter::new(Some(settings.secrets()));
    filter.has_resources = true;
    let filter = Mutex::new(filter);
    let mut diff = compare(hosts, sources, |entries| {
        let mut filter = filter.lock().unwrap_or_else(PoisonError::into_inner);
        for entry in entries {
            let id = entry.key.to_string();
            filter.add(id.strip_prefix("output.").unwrap_or_default(), &entry.value);
        }
    })?;
    filter.into_inner().unwrap_or_else(PoisonError::into_inner).hide(&mut diff);
    Ok(diff)
}

fn hosts(sides: [&Path; 2]) -> Result<Vec<(String, Paths)>, Failed> {
    if !sides.iter().any(|side| side.is_dir()) {
        return Ok(vec![(stem(sides[1]), sides.map(|side| Some(side.to_owned())))]);
    }
    if let Some(file) = sides.iter().find(|side| side.is_file()) {
        let message = format!("cannot compare the file `{}` with a directory", file.slashed());
        let hint = "name two bundles, or two directories of bundles";
        return Err((usage(message, hint), Status::Invalid));
    }
    let mut hosts: BTreeMap<String, Paths> = BTreeMap::new();
    for (side, directory) in sides.into_iter().enumerate() {
        let paths = input::files_in(directory, &["bundle"]);
        for path in paths.map_err(|error| unreadable(error.into(), &input::name(directory)))? {
            hosts.entry(stem(&path)).or_default()[side] = Some(path.clone());
        }
    }
    if hosts.is_empty() {
        let hint = "name directories that `strata compile --out-dir` wrote";
        return Err((usage("neither directory has a `.bundle` file", hint), Status::Invalid));
    }
    let mut hosts = Vec::from_iter(hosts);
    hosts.sort_by_cached_key(|(name, _)| natural_order(name));
    Ok(hosts)
}

fn maps(paths: &Paths, sources: &SourceMap) -> Result<OldAndNew<Option<(Map, Digest)>>, Failed> {
    let read = |path: &Option<PathBuf>| {
        path.as_deref().map(|path| Ok((input::name(path), bytes(path, sources)?))).transpose()
    };
    let map = |(name, bytes): &(String, Vec<u8>)| {
        let bundle = decode(name, bytes)?;
        Ok::<_, Failed>((entries(&bundle), bundle.digest()))
    };
    let files: [Result<_, Failed>; 2] = paths.each_ref().map(read);
    let [old, new] = files;
    let (old, new) = (old?, new?);
    let old_map = old.as_ref().map(map).transpose()?;
    if old.as_ref().zip(new.as_ref()).is_some_and(|(old, new)| old.1 == new.1) {
        return Ok(OldAndNew::same(old_map));
    }
    Ok(OldAndNew { old: old_map, new: new.as_ref().map(map).transpose()? })
}

/// Lists the resources by id, the outputs, and whose leftovers a run removes.
///
/// An attribute that uses an asset has its digest.
fn entries(bundle: &Bundle) -> Map {
    let catalog = bundle.catalog();
    let resource = |resource: &Resource| {
        let attributes = resource.attributes_to_show();
        let attributes = attributes.iter().map(|entry| (entry.key, entry.value.clone()));
        let ids = list(resource.depends_on.iter().map(|id| Value::string(&**id)));
        let dependencies = (!resource.depends_on.is_empty()).then(|| (Key::new("depends_on"), ids));
        let all: Map = attributes.chain(dependencies).collect();
        (Key::new(&resource.id), Value::map(all))
    };
    let outputs = catalog.outputs.iter();
    let outputs = outputs.map(|it| (Key::new(&format!("output.{}", it.name)), it.value.clone()));
    let prune = match bundle.project() {
        Some(Project { name, prunes: true, .. }) => {
            Some((Key::new("prune"), Value::string(name.as_str())))
        }
        _ => None,
    };
    catalog.resources.iter().map(resource).chain(outputs).chain(prune).collect()
}

fn stem(path: &Path) -> String {
    path.file_stem().unwrap_or_default().to_string_lossy().into_owned()
}
