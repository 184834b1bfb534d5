//! Finds the templates that write the changed lines of a text.
//!
//! With them, a diff can say that a changed line of `/etc/motd` comes from `base/templates/motd.erb`.
//!
//! Only an *explained* catalog records where each line comes from, and it takes longer to compile. So only the first
//! host of each change gets one, and its templates count for all hosts of that change.

use std::collections::{BTreeMap, BTreeSet};

use strata_hiera::Tree;
use strata_puppet::catalog::Content;
use strata_site::diff::{Edit, Group, Role, fold};
use strata_site::model::{HostId, parallel};

use super::comparison::HostToCompare;
use crate::Fleet;
use crate::catalog::HostCatalog;
use crate::diff::has_directory;

#[derive(Clone, Copy)]
struct ChangePosition {
    group: usize,
    change: usize,
}

/// Sets the templates of each change of a text. `fleet` is the new side, and `hosts` are the evaluated ones.
pub(super) fn add_templates(fleet: &Fleet, hosts: &[HostToCompare], groups: &mut [Group]) {
    let texts_by_host = texts_by_first_host(groups);
    let names = fleet.certnames();
    let hosts: Vec<_> = hosts.iter().filter(|host| texts_by_host.contains_key(&host.id)).collect();
    let found = parallel::map_deep(&hosts, |host| {
        let id = host.ids.new;
        let mut found = Vec::new();
        // An explained catalog can exceed a limit that the plain one did not. The changes then keep only their lines in the manifests.
        let Ok(catalog) = fleet.explained_catalog(id) else { return found };
        for &position in &texts_by_host[&host.id] {
            let edit = &groups[position.group].changes[position.change].edit;
            let reference = fold::with_own_name(&edit.key, names[id as usize]);
            if let Some(content) = new_content(&catalog, fleet.tree(id), &reference, edit) {
                found.push((position, templates_of_hunks(&catalog, &content, edit)));
            }
        }
        fleet.explained.keep(id, catalog);
        found
    });
    for (position, templates) in found.into_iter().flatten() {
        groups[position.group].changes[position.change].templates = templates;
    }
}

/// Lists the changes of texts that a template may write, by the first host of their group.
fn texts_by_first_host(groups: &[Group]) -> BTreeMap<HostId, Vec<ChangePosition>> {
    let mut texts: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (group_position, group) in groups.iter().enumerate() {
        for (change_position, change) in group.changes.iter().enumerate() {
            let edit = &change.edit;
            let is_served_file = edit.attribute() == Some("source");
            if edit.role != Role::Repeated && !is_served_file && edit.has_lines() {
                let position = ChangePosition { group: group_position, change: change_position };
                texts.entry(group.hosts[0]).or_default().push(position);
            }
        }
    }
    texts
}

/// Returns the whole new text that an edit is about. `reference` names its resource on this host.
fn new_content(host: &HostCatalog, tree: &Tree, reference: &str, edit: &Edit) -> Option<Content> {
    if edit.role == Role::Assembled {
        let path = reference.strip_circumfix("Concat[", ']')?;
        return Some(host.file_at(tree, path)?.content);
    }
    let resource = host.catalog.resources.iter().find(|resource| resource.is_named(reference))?;
    host.catalog.content(resource.parameter(edit.attribute()?)?)
}

/// Lists the templates that write the first line of each hunk, or of the text if there is no hunk.
fn templates_of_hunks(catalog: &HostCatalog, content: &Content, edit: &Edit) -> BTreeSet<String> {
    let lines = catalog.explain_lines(content);
    let mut positions = Vec::new();
    for hunk in &edit.excerpt.hunks {
        // In an assembled file, skip a hunk that only loses lines: the line now at its place may be from another fragment.
        if !hunk.gained.is_empty() || edit.role != Role::Assembled {
            positions.push(hunk.start.min(lines.len().saturating_sub(1)));
        }
    }
    if edit.excerpt.hunks.is_empty() {
        positions.push(0);
    }
    let mut templates = BTreeSet::new();
    for position in positions {
        if let Some(line) = lines.get(position)
            && let Some(location) = &line.location
            && has_directory(&location.file, "templates")
        {
            templates.insert(location.file.clone());
        }
    }
    templates
}
