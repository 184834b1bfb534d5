//! Spring Boot's rules for the files in one directory of resources, as of version 2.4 and later.
//!
//! The name of an environment lists its profiles, as in `prod` or `prod+eu`. `default` is a run that is given none.
//! `tools/laws/spring.py` compares the results with Spring Boot.

mod build;
mod condition;
mod order;
mod placeholders;
mod properties;
mod refusals;
mod yaml;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_codec::Limits;
use strata_codec::span;
use strata_diagnostics::{Diagnostics, SourceMap, Span};
use strata_files::{Entries, Files, path};
use strata_value::Value;

use super::tree::Property;
use super::{Convention, FileReader, PlacedSection, Section, SectionCache};
use crate::file;
pub(super) use condition::Condition;
use order::Run;
pub(crate) use placeholders::Placeholder;
pub(super) use placeholders::Resolver;

const DEFAULT: &str = "default";

/// The extensions of Spring's files, lowest first.
const EXTENSIONS: [&str; 3] = ["yaml", "yml", "properties"];

/// A set of profiles, with the files that Spring reads for it.
#[derive(Clone, Debug)]
pub(crate) struct SpringEnvironment {
    /// The profiles, joined by `+`.
    pub name: String,
    /// The files, lowest first.
    pub files: Vec<String>,
    /// What else Spring would read, and Strata cannot. Each item is a phrase for a message.
    pub unknown: Vec<String>,
}

/// Lists the environments of the files `application*` in a directory.
///
/// There is one for each profile that a file, a section or a group names. A section that needs several profiles at once
/// adds one for these, so that each section is part of some environment.
pub(crate) fn spring_environments(files: &dyn Files, directory: &str) -> Vec<SpringEnvironment> {
    let mut names = BTreeSet::from([DEFAULT.to_owned()]);
    for location in order::locations(directory) {
        for name in files.list(&location, Entries::Files).ok().flatten().unwrap_or_default() {
            names.extend(profile_of_file(&name).map(str::to_owned));
        }
    }

    let sources = SourceMap::default();
    let reader = FileReader { files, sources: &sources, sops: None };
    let mut sections = BTreeMap::new();
    let mut cache = SectionCache::new(reader, Convention::Spring, &mut sections);
    let mut found = BTreeMap::new();
    let mut used = BTreeSet::new();
    let mut skipped = Vec::new();
    let mut seen = BTreeSet::new();
    // Remember which files exist: each run looks for the same few, and most of them are missing.
    let probed = RefCell::new(BTreeMap::new());
    let exists = |file: &str| {
        *probed.borrow_mut().entry(file.to_owned()).or_insert_with(|| files.exists(file))
    };
    while let Some(name) = names.pop_first().or_else(|| next_combination(&mut skipped, &used)) {
        if !seen.insert(name.clone()) {
            continue;
        }
        let run = Run::new(directory, &name, &exists, &mut cache);
        names.extend(run.groups.keys().cloned());
        for placed in run.active.iter().chain(&run.skipped) {
            names.extend(placed.section.condition.profiles());
        }
        used.extend(run.active.iter().map(|placed| (placed.file.clone(), placed.position)));
        skipped.extend(run.skipped.into_iter().map(|placed| (name.clone(), placed)));
        if !run.files.is_empty() {
            found.insert(name, (run.files, run.unknown));
        }
    }
    let mut environments = Vec::new();
    for (name, (files, unknown)) in found {
        environments.push(SpringEnvironment { name, files, unknown });
    }
    environments
}

/// Names an environment for a section that none has used. `skipped` has each with an environment that reads its file.
fn next_combination(
    skipped: &mut Vec<(String, PlacedSection)>,
    used: &BTreeSet<(String, usize)>,
) -> Option<String> {
    // Try `default` first, because the first reader of a file needs the fewest other profiles. The loop pops from the end.
    skipped.sort_by_key(|(reader, _)| std::cmp::Reverse((reader != DEFAULT, reader.clone())));
    while let Some((reader, placed)) = skipped.pop() {
        if !used.contains(&(placed.file.clone(), placed.position))
            && let Some(names) = placed.section.condition.satisfy(&order::given_names(&reader))
        {
            return Some(names.join("+"));
        }
    }
    None
}

fn profile_of_file(name: &str) -> Option<&str> {
    let (stem, extension) = name.rsplit_once('.')?;
    let profile = stem.strip_prefix("application-")?;
    (EXTENSIONS.contains(&extension) && !profile.is_empty()).then_some(profile)
}

/// Lists the active sections among the files of an environment, lowest first, and why Spring would not start.
pub(super) fn sections_of(
    name: &str,
    files: &[&str],
    cache: &mut SectionCache<'_>,
) -> (Vec<PlacedSection>, Diagnostics) {
    let Some(first) = files.first() else { return (Vec::new(), Diagnostics::new()) };
    // The lowest file is in the directory of the resources, or in `config` below that.
    let mut directory = path::parent(first);
    let inside = format!("{directory}/");
    let is_inner = directory.ends_with("resources/config")
        || files.iter().any(|file| !file.starts_with(&inside));
    if is_inner && directory.rsplit('/').next() == Some("config") {
        directory = path::parent(directory);
    }
    let run = Run::new(directory, name, &|file| files.contains(&file), cache);
    let errors = refusals::of_run(&run, directory, cache.reader.files);
    (run.active, errors)
}

/// Reads the documents of a file. There is at least one.
pub(super) fn read(path: &str, reader: FileReader<'_>) -> Result<Vec<Section>, Diagnostics> {
    let is_properties = path.ends_with(".properties");
    let mut is_latin_1 = false;
    let text = match reader.files.read(path, Limits::BYTES as u64) {
        Ok(Some(bytes)) if is_properties && file::is_latin_1_text(&bytes) => {
            is_latin_1 = true;
            bytes.iter().map(|byte| char::from(*byte)).collect::<String>().into()
        }
        _ => file::text(path, reader.files, Some(Convention::Spring))?,
    };
    let source = reader.sources.add(path, text);
    source.hide_values();
    let mut sections = if is_properties {
        properties::parse(&source, is_latin_1)?
    } else {
        yaml::parse(&source, reader.sops)?
    };
    if sections.is_empty() {
        sections.push(Section::default());
    }
    for section in &mut sections {
        section.source = Some(Arc::clone(&source));
        section.condition = Condition::take_from(&mut section.properties)?;
        keep_spellings_apart(&mut section.properties);
    }
    Ok(sections)
}

/// Puts a name in brackets if its document has set the same property in another spelling.
///
/// Both may count, as the keys `Foo` and `foo` of a map do, so neither may hide a change of the other.
fn keep_spellings_apart(properties: &mut [Property]) {
    let mut first_spellings: BTreeMap<Vec<String>, Vec<String>> = BTreeMap::new();
    for property in properties {
        let written: Vec<_> = property.path.iter().map(|part| part.name.clone()).collect();
        let uniform = written.iter().map(|name| Convention::Spring.uniform(name)).collect();
        let first = first_spellings.entry(uniform).or_insert(written);
        let mut pairs = property.path.iter_mut().zip(first);
        if let Some((part, _)) = pairs.find(|(part, first)| part.name != **first) {
            part.name = format!("[{}]", part.name);
        }
    }
}

/// Reads a list of names, which may be one string with commas. Returns `None` if nothing sets it.
fn names_at(properties: &[Property], path: &[&str]) -> Option<Vec<String>> {
    let mut names: Option<Vec<String>> = None;
    for property in properties.iter().filter(|property| sets_list(property, path)) {
        if property.path.len() == path.len() {
            names = None;
        }
        names.get_or_insert_default().extend(names_in(&property.value));
    }
    names
}

/// Whether a property is the list with this name, or one of its elements.
fn sets_list(property: &Property, path: &[&str]) -> bool {
    match property.below(path) {
        Some([]) => true,
        Some([part]) => part.is_index,
        _ => false,
    }
}

/// Locates the list with this name in a section.
fn place_of(placed: &PlacedSection, path: &[&str]) -> Option<Span> {
    let property = placed.section.properties.iter().find(|property| sets_list(property, path))?;
    Some(span(property.value.origin()))
}

/// Splits a scalar at its commas. A secret gives no names, so it never reaches the name of an environment or a message.
fn names_in(value: &Value) -> Vec<String> {
    if !value.marks().is_empty() {
        return Vec::new();
    }
    let number = value.as_int().map(|number| number.to_string());
    let text = value.as_str().or(number.as_deref()).unwrap_or_default();
    text.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect()
}
