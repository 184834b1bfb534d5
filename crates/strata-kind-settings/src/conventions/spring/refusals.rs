//! Finds the reasons why Spring Boot does not start, although each of its files can be read.

use std::collections::BTreeMap;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, Span, one_line};
use strata_files::Files;

use super::order::Run;
use super::{build, place_of};
use crate::conventions::{Convention, PlacedSection, REFUSED};

/// The elements of a list in the highest section that has any.
#[derive(Default)]
struct WrittenList {
    /// The name of the list, as it is written.
    name: String,
    section: usize,
    elements: BTreeMap<u64, Span>,
    /// Whether any section has the element 0 or 1. Without one, it may be a map such as `pages[404]`.
    has_start: bool,
}

/// Lists the errors of one environment. `directory` has its resources.
pub(super) fn of_run(run: &Run, directory: &str, files: &dyn Files) -> Diagnostics {
    let mut errors = of_profiles(run, directory, files);
    for (location, place) in &run.missing_imports {
        let message = format!("the import `{}` does not exist", one_line(location));
        let hint = "correct its name, or start it with `optional:`";
        errors.push_once(Diagnostic::error(REFUSED, message).at(*place, "").hint(hint));
    }
    errors.extend(holes(&run.active));
    errors
}

/// Checks the settings that Spring Boot 2.4 and 3.0 have forbidden. It reads the build only if there are any.
fn of_profiles(run: &Run, directory: &str, files: &dyn Files) -> Diagnostics {
    let sections = || run.active.iter().chain(&run.skipped);
    let misplaced: Vec<_> =
        sections().filter_map(|placed| misplaced_setting(run, placed)).collect();
    let legacy = sections().find_map(|placed| placed.section.condition.legacy);
    let mut errors = Diagnostics::new();
    if misplaced.is_empty() && legacy.is_none() {
        return errors;
    }
    let version = build::boot_version(files, directory);
    let asks_for_old_rules =
        |placed| place_of(placed, &["spring", "config", "uselegacyprocessing"]).is_some();
    let has_old_rules = match version {
        Some(version) if version >= (3, 0) => false,
        Some(version) => version < (2, 4) || sections().any(asks_for_old_rules),
        None => legacy.is_some(),
    };
    if !has_old_rules {
        errors.extend(misplaced);
    }
    if let (Some(place), Some((3.., _))) = (legacy, version) {
        let error = Diagnostic::error(REFUSED, "Spring Boot 3 and later refuse `spring.profiles`");
        errors.push(error.at(place, "").hint("write `spring.config.activate.on-profile`"));
    }
    errors
}

/// Reports a setting such as `spring.profiles.active` in a file or a section that itself needs a profile.
fn misplaced_setting(run: &Run, placed: &PlacedSection) -> Option<Diagnostic> {
    let (part, forbidden) = if run.profile_files.contains(&placed.file) {
        ("file", &["active", "default", "include"][..])
    } else if placed.section.condition.needs_profiles() {
        // In a section, Spring accepts `active` and `default`.
        ("section", &["include"][..])
    } else {
        return None;
    };
    let locate = |name| Some((name, place_of(placed, &["spring", "profiles", name])?));
    let (name, place) = forbidden.iter().copied().find_map(locate)?;
    let message = format!("Spring refuses `spring.profiles.{name}` in the {part} of a profile");
    let hint = "remove it; `spring.profiles.group` in the base lets one profile bring others";
    Some(Diagnostic::error(REFUSED, message).at(place, "").hint(hint))
}

/// Reports the lists that lack an element, such as `hosts[1]` without `hosts[0]`.
///
/// Spring takes a list whole from the highest section that has any of it, so a lower section cannot fill the hole.
fn holes(sections: &[PlacedSection]) -> Vec<Diagnostic> {
    let mut lists: BTreeMap<Vec<String>, WrittenList> = BTreeMap::new();
    for (section, placed) in sections.iter().enumerate() {
        for property in &placed.section.properties {
            let mut uniform = Vec::new();
            for (depth, part) in property.path.iter().enumerate() {
                if let (true, Ok(index)) = (part.is_index, part.name.parse()) {
                    let list = lists.entry(uniform.clone()).or_default();
                    list.forget_below(section);
                    if list.elements.is_empty() {
                        let names: Vec<_> =
                            property.path[..depth].iter().map(|it| it.name.as_str()).collect();
                        list.name = names.join(".");
                    }
                    list.elements.entry(index).or_insert(span(part.origin));
                    list.has_start |= index <= 1;
                }
                uniform.push(Convention::Spring.uniform(&part.name));
            }
            // One string with commas replaces the elements too.
            if let Some(list) = lists.get_mut(&uniform) {
                list.forget_below(section);
            }
        }
    }
    lists.values().filter_map(WrittenList::hole).collect()
}

impl WrittenList {
    /// Drops the elements if they come from a lower section than this one.
    fn forget_below(&mut self, section: usize) {
        if self.section < section {
            self.section = section;
            self.elements.clear();
        }
    }

    fn hole(&self) -> Option<Diagnostic> {
        if !self.has_start {
            return None;
        }
        let (missing, (_, place)) =
            (0..).zip(&self.elements).find(|(wanted, (index, _))| wanted != *index)?;
        let message = format!("the list `{}` lacks its element {missing}", one_line(&self.name));
        let hint = "write all elements in this file, numbered from 0";
        Some(Diagnostic::error(REFUSED, message).at(*place, "Spring refuses this one").hint(hint))
    }
}
