//! Reads what a module's own repository needs: `.fixtures.yml` ("Using Fixtures" in the README of
//! `puppetlabs_spec_helper`), and the `dependencies` in `metadata.json`.

use std::sync::Arc;

use strata_codec::yaml::Flavor;
use strata_codec::{Limits, json, yaml};
use strata_diagnostics::SourceFile;
use strata_puppet_types::{Version, VersionRange};
use strata_value::{Origin, Value};

use super::{
    DEFAULT_DIRECTORY, Dependencies, FIXTURES, METADATA, Module, Reference, Release, Source,
    Unread, is_version, owner_and_name,
};

struct Reader {
    file: Arc<SourceFile>,
    found: Dependencies,
}

pub(super) fn fixtures(text: &str) -> Dependencies {
    let mut reader = Reader::new(FIXTURES, text);
    let Ok(document) = yaml::read(&reader.file, Flavor::Psych, &Limits::default()) else {
        return reader.broken("it is not valid YAML");
    };
    let section = |name| member(&document.value, "fixtures").and_then(|it| member(it, name));
    let entries = |name| section(name).and_then(Value::as_map).into_iter().flatten();
    for entry in entries("repositories") {
        reader.add(&entry.key.to_string(), repository(&entry.value), entry.key_origin);
    }
    for entry in entries("forge_modules") {
        let title = entry.value.as_str().or_else(|| text_of(&entry.value, "repo"));
        let source = on_forge(title.unwrap_or_default(), text_of(&entry.value, "ref"));
        reader.add(&entry.key.to_string(), source, entry.key_origin);
    }
    reader.found
}

pub(crate) fn metadata(text: &str) -> Dependencies {
    let mut reader = Reader::new(METADATA, text);
    let Ok(document) = json::read(&reader.file, json::Mode::Strict, &Limits::default()) else {
        return reader.broken("it is not valid JSON");
    };
    let dependencies = member(&document.value, "dependencies").and_then(Value::as_seq);
    for dependency in dependencies.into_iter().flatten() {
        let title = text_of(dependency, "name").unwrap_or_default();
        let name = owner_and_name(title).map_or(title, |(_, name)| name);
        let source = on_forge(title, text_of(dependency, "version_requirement"));
        reader.add(name, source, dependency.origin());
    }
    reader.found
}

/// Whether the `requirements` in a `metadata.json` allow Puppet 8 or `OpenVox` 8, and no release of version 7.
pub fn needs_puppet_8(metadata: &str) -> bool {
    // Each command asks this of each module, so it parses only that list.
    let list = || {
        let (_, rest) = metadata.split_once("\"requirements\"")?;
        strata_value::json::parse(rest.get(rest.find('[')?..=rest.find(']')?)?).ok()
    };
    let Some(list) = list() else { return false };
    let mut ranges = Vec::new();
    for entry in list.as_seq().into_iter().flatten() {
        if matches!(text_of(entry, "name"), Some("puppet" | "openvox")) {
            let text = text_of(entry, "version_requirement").unwrap_or("*");
            ranges.extend(VersionRange::parse(text));
        }
    }
    let allows = |major| ranges.iter().any(|it| it.includes(&Version::stable(major, 999, 0)));
    allows(8) && !allows(7)
}

fn repository(entry: &Value) -> Result<Source, &'static str> {
    if text_of(entry, "scm").is_some_and(|it| it != "git") || member(entry, "subdir").is_some() {
        return Err("Strata fetches only whole git repositories");
    }
    let url = entry.as_str().or_else(|| text_of(entry, "repo")).ok_or("it lacks `repo`")?;
    let reference = match ["ref", "tag", "branch"].iter().find_map(|name| member(entry, name)) {
        Some(name) => Reference::Named(name.as_str().ok_or("`ref` must be in quotes")?.to_owned()),
        // A plain clone has the default branch.
        None => Reference::Named("HEAD".to_owned()),
    };
    Ok(Source::Git { url: url.to_owned(), reference, fallback: None })
}

fn on_forge(title: &str, version: Option<&str>) -> Result<Source, &'static str> {
    let Some((Some(owner), name)) = owner_and_name(title) else {
        return Err("a module from a Forge needs a name such as `OWNER/NAME`");
    };
    let release = match version {
        Some(version) if is_version(version) => Release::Exact(version.to_owned()),
        Some(range) => Release::InRange(range.to_owned()),
        None => Release::Latest,
    };
    Ok(Source::Forge { forge: None, slug: format!("{owner}-{name}"), release })
}

impl Reader {
    fn new(name: &'static str, text: &str) -> Self {
        let file = SourceFile::new(name, text);
        Self { file, found: Dependencies { file: name, ..Dependencies::default() } }
    }

    fn add(&mut self, name: &str, source: Result<Source, &'static str>, origin: Origin) {
        let offset = origin.address().map_or(0, |it| it.saturating_sub(self.file.base()));
        let line = 1 + self.file.text().get(..offset as usize).unwrap_or("").matches('\n').count();
        let is_valid = owner_and_name(name) == Some((None, name));
        match source.and_then(|it| if is_valid { Ok(it) } else { Err("the name is not valid") }) {
            Ok(_) if self.found.module(name).is_some() => {}
            Ok(source) => {
                let directory = DEFAULT_DIRECTORY.to_owned();
                self.found.modules.push(Module { name: name.to_owned(), directory, source, line });
            }
            Err(reason) => self.add_unread(line, reason, is_valid.then(|| name.to_owned())),
        }
    }

    fn broken(mut self, reason: &str) -> Dependencies {
        self.add_unread(1, reason, None);
        self.found
    }

    fn add_unread(&mut self, line: usize, reason: &str, module: Option<String>) {
        self.found.unread.push(Unread {
            line,
            reason: reason.to_owned(),
            may_list_modules: module.is_none(),
            identity: format!("{module:?}"),
            module,
        });
    }
}

fn member<'v>(map: &'v Value, name: &str) -> Option<&'v Value> {
    map.member(name).filter(|value| !value.is_null())
}

fn text_of<'v>(map: &'v Value, name: &str) -> Option<&'v str> {
    member(map, name)?.as_str()
}
