//! Finds the profiles that are active in one environment of Spring, and the order of its sections.
//!
//! Spring reads in two passes. The first takes the sections that need no profile, and they say which profiles are
//! active. The second adds the other sections, and the files of these profiles.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Span, one_line};
use strata_files::{Files, path};

use super::condition::platform_in;
use super::{DEFAULT, EXTENSIONS, Resolver, build, names_at, place_of, sets_list};
use crate::conventions::{PlacedSection, SectionCache};

/// Imports nest no deeper than this, which limits the recursion. A deeper one is unknown.
const MAX_IMPORT_DEPTH: usize = 32;

const IMPORT: &[&str] = &["spring", "config", "import"];

/// What Spring reads for one environment.
#[derive(Default)]
pub(super) struct Run {
    /// The sections that apply, lowest first.
    pub active: Vec<PlacedSection>,
    /// The other sections of the same files.
    pub skipped: Vec<PlacedSection>,
    /// Both kinds, lowest first.
    all: Vec<PlacedSection>,
    pub files: Vec<String>,
    /// The members of each group of profiles.
    pub groups: BTreeMap<String, Vec<String>>,
    /// Phrases for the imports and profiles that Strata cannot follow.
    pub unknown: Vec<String>,
    /// The paths that are named after one of its profiles.
    pub profile_files: BTreeSet<String>,
    /// The required imports that nothing supplies, each with the place that names it.
    pub missing_imports: Vec<(String, Span)>,
}

/// One pass through the files.
struct Pass<'p, 'r> {
    directory: &'p str,
    exists: &'p dyn Fn(&str) -> bool,
    cache: &'p mut SectionCache<'r>,
    platform: Option<&'p str>,
    /// `None` in the first pass.
    profiles: Option<Vec<String>>,
    /// Files such as `db-prod.yml` for an import of `db.yml` in `application.yml`. Spring reads them last.
    deferred: Vec<String>,
    run: Run,
}

/// Lists the directories that Spring searches, lowest first.
pub(super) fn locations(directory: &str) -> [String; 2] {
    [directory.to_owned(), path::join(directory, "config")]
}

/// Splits the name of an environment into its profiles and its platform.
pub(super) fn given_names(environment: &str) -> Vec<String> {
    environment.split('+').filter(|name| *name != DEFAULT).map(str::to_owned).collect()
}

impl Run {
    pub(super) fn new(
        directory: &str,
        environment: &str,
        exists: &dyn Fn(&str) -> bool,
        cache: &mut SectionCache<'_>,
    ) -> Self {
        let names = given_names(environment);
        let platform = names.iter().find_map(|name| platform_in(name));
        let mut given = names.clone();
        // `on-kubernetes` names a platform. It is a profile too only if `application-on-kubernetes.yml` exists.
        given.retain(|name| {
            let mut own_files = files_named(directory, &format!("application-{name}"));
            platform_in(name).is_none() || own_files.any(|file| exists(&file))
        });
        let mut pass = Pass {
            directory,
            exists,
            cache,
            platform,
            profiles: None,
            deferred: Vec::new(),
            run: Self::default(),
        };
        pass.read_application(None);
        let first = std::mem::take(&mut pass.run);

        pass.run.groups = groups(&first.active);
        let profiles = pass.active_profiles(given, &first);
        pass.profiles = Some(profiles.clone());
        pass.read_application(None);
        for profile in &profiles {
            pass.read_application(Some(profile));
        }
        for file in std::mem::take(&mut pass.deferred) {
            pass.read_file(&file, true, 1);
        }
        pass.run
    }
}

impl Pass<'_, '_> {
    /// Lists the profiles, lowest first: the included ones, and then the given ones. Members follow their group.
    fn active_profiles(&mut self, given: Vec<String>, first: &Run) -> Vec<String> {
        let files = self.cache.reader.files;
        // Spring takes `active` and `default` also from a section that does not apply.
        let setting = |name| {
            let sections = if name == "include" { &first.active } else { &first.all };
            let highest_first = sections.iter().rev();
            highest_first.filter_map(move |placed| {
                filled_names(placed, &["spring", "profiles", name], &first.active, files)
            })
        };
        let mut pending: Vec<_> = setting("include").flatten().collect();
        if given.is_empty() {
            pending.extend(setting("active").next().unwrap_or_default());
        }
        pending.extend(given);
        if pending.is_empty() {
            pending = setting("default").next().unwrap_or_else(|| vec![DEFAULT.to_owned()]);
        }

        pending.reverse();
        let mut profiles = Vec::new();
        while let Some(profile) = pending.pop() {
            if profile.contains(['$', '@', '{', '}']) {
                self.run.unknown.push(format!("the profile `{}`", one_line(&profile)));
            } else if !profiles.contains(&profile) {
                pending.extend(self.included_by(&profile, first).into_iter().rev());
                pending.extend(self.run.groups.get(&profile).into_iter().flatten().rev().cloned());
                profiles.push(profile);
            }
        }
        profiles
    }

    /// Lists the profiles that the file or a section of `profile` includes. Spring Boot 2.4 and later refuse that.
    fn included_by(&mut self, profile: &str, first: &Run) -> Vec<String> {
        let mut sections = first.skipped.clone();
        sections.retain(|placed| placed.section.condition.needs_profiles());
        for file in self.application_files(Some(profile)) {
            sections.extend(self.cache.sections(&file));
        }
        let mut included = Vec::new();
        for placed in &sections {
            if placed.section.condition.holds(&[profile.to_owned()], self.platform) {
                let names =
                    names_at(&placed.section.properties, &["spring", "profiles", "include"]);
                included.extend(names.unwrap_or_default());
            }
        }
        included
    }

    fn application_files(&self, profile: Option<&str>) -> Vec<String> {
        let suffix = profile.map_or_default(|profile| format!("-{profile}"));
        let mut files = Vec::new();
        for location in locations(self.directory) {
            files.extend(files_named(&location, &format!("application{suffix}")));
        }
        files.retain(|file| (self.exists)(file));
        files
    }

    fn read_application(&mut self, profile: Option<&str>) {
        for file in self.application_files(profile) {
            self.read_file(&file, profile.is_some(), 0);
            if profile.is_some() {
                self.run.profile_files.insert(file);
            }
        }
    }

    /// Adds the sections and imports of a file, once. `is_for_profile` is set for the file of a profile, and for its imports.
    fn read_file(&mut self, file: &str, is_for_profile: bool, depth: usize) {
        if !(self.exists)(file) || self.run.files.iter().any(|read| read == file) {
            return;
        }
        self.run.files.push(file.to_owned());
        for placed in self.cache.sections(file) {
            let condition = &placed.section.condition;
            let is_active = match &self.profiles {
                Some(profiles) => condition.holds(profiles, self.platform),
                None => !condition.needs_profiles() && condition.holds(&[], self.platform),
            };
            self.run.all.push(placed.clone());
            if is_active {
                self.run.active.push(placed.clone());
                self.read_imports(&placed, is_for_profile, depth);
            } else {
                self.run.skipped.push(placed);
            }
        }
    }

    fn read_imports(&mut self, placed: &PlacedSection, is_for_profile: bool, depth: usize) {
        let imports = filled_names(placed, IMPORT, &self.run.active, self.cache.reader.files);
        for import in imports.unwrap_or_default() {
            let location = import.trim_prefix("optional:");
            let is_too_deep = depth >= MAX_IMPORT_DEPTH;
            let (Some(target), false) = (self.imported_path(location, &placed.file), is_too_deep)
            else {
                // Name only the scheme, because the rest of an address may have a password.
                let kind = location.split_once(':').map(|(scheme, _)| scheme);
                let kind = kind.filter(|scheme| scheme.bytes().all(|b| b.is_ascii_lowercase()));
                self.run.unknown.push(format!("an import from `{}:`", kind.unwrap_or("file")));
                continue;
            };
            let files = if location.ends_with('/') {
                files_named(&target, "application").collect()
            } else {
                vec![target.clone()]
            };
            let is_required = location == import;
            if is_required && !files.iter().any(|file| (self.exists)(file)) {
                self.note_missing_import(location, &target, placed);
            }
            for file in &files {
                self.read_file(file, is_for_profile, depth + 1);
            }
            self.read_variants(&files, is_for_profile, depth + 1);
        }
    }

    /// Reads files such as `db-prod.yml` for an import of `db.yml`.
    fn read_variants(&mut self, imported: &[String], is_for_profile: bool, depth: usize) {
        for profile in self.profiles.clone().unwrap_or_default() {
            for (stem, extension) in imported.iter().filter_map(|file| file.rsplit_once('.')) {
                let variant = format!("{stem}-{profile}.{extension}");
                self.run.profile_files.insert(variant.clone());
                if is_for_profile {
                    self.read_file(&variant, true, depth);
                } else {
                    self.deferred.push(variant);
                }
            }
        }
    }

    /// Records a required import that the resources lack. It is unknown if the class path may have it, and else an error.
    fn note_missing_import(&mut self, location: &str, target: &str, importer: &PlacedSection) {
        let files = self.cache.reader.files;
        let known = self.cache.supplied_imports.entry(target.to_owned());
        if *known.or_insert_with(|| build::may_supply(files, self.directory, target)) {
            self.run.unknown.push(format!("the import `{}`", one_line(location)));
        } else {
            let place = place_of(importer, IMPORT).unwrap_or_default();
            self.run.missing_imports.push((location.to_owned(), place));
        }
    }

    /// Returns the path of an import, if that is a file or a directory among the resources.
    fn imported_path(&self, location: &str, importer: &str) -> Option<String> {
        let (directory, name) = match location.strip_prefix("classpath:") {
            Some(name) => (self.directory, name.trim_start_matches('/')),
            None => (path::parent(importer), location),
        };
        let name = name.trim_prefix("./");
        let (name, is_readable) = match name.strip_suffix('/') {
            Some(inner) => (inner, true),
            None => (name, EXTENSIONS.contains(&name.rsplit_once('.')?.1)),
        };
        let is_plain = !name.contains([':', '$', '@', '*', ';'])
            && name.split('/').all(|part| !part.is_empty() && part != "..");
        (is_plain && is_readable).then(|| path::join(directory, name))
    }
}

/// Lists the paths that a file with this stem may have, lowest first.
fn files_named(directory: &str, stem: &str) -> impl Iterator<Item = String> + use<> {
    let start = path::join(directory, &format!("{stem}."));
    EXTENSIONS.map(|extension| [&start, extension].concat()).into_iter()
}

/// Reads a list of names, and fills its placeholders from some sections.
fn filled_names(
    placed: &PlacedSection,
    path: &[&str],
    sections: &[PlacedSection],
    files: &dyn Files,
) -> Option<Vec<String>> {
    let mut resolver = Resolver::new(sections, files);
    let mut properties = Vec::new();
    for property in placed.section.properties.iter().filter(|property| sets_list(property, path)) {
        let mut filled = property.clone();
        // Ignore an exceeded limit here. `Resolver::fill_all` reports it later.
        if let Ok(Some(value)) = resolver.fill(&property.value) {
            filled.value = value;
        }
        properties.push(filled);
    }
    names_at(&properties, path)
}

/// Reads `spring.profiles.group`. The highest section that names a group gives its members.
fn groups(sections: &[PlacedSection]) -> BTreeMap<String, Vec<String>> {
    let mut groups = BTreeMap::new();
    for placed in sections {
        let properties = &placed.section.properties;
        let mut names = BTreeSet::new();
        for property in properties {
            if let Some([group, ..]) = property.below(&["spring", "profiles", "group"]) {
                names.insert(&group.name);
            }
        }
        for name in names {
            let uniform = super::Convention::Spring.uniform(name);
            let members = names_at(properties, &["spring", "profiles", "group", &uniform]);
            groups.insert(name.clone(), members.unwrap_or_default());
        }
    }
    groups
}
