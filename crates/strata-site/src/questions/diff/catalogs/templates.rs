//! Finds the templates that write the changed lines of a text.
//!
//! Only an explained catalog knows them, and that takes longer. So the first host of each change speaks for all.

use std::collections::{BTreeMap, BTreeSet};

use strata_hiera::Tree;

use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::catalog::{Content, HostCatalog};
use crate::model::diff::{Edit, Group, Role, fold};
use crate::model::{HostId, parallel};

/// `pairs` has the id of each evaluated host in the diff, and on each side. `fleet` is the new side.
pub(super) fn add_templates(fleet: &Fleet, pairs: &[(HostId, [HostId; 2])], groups: &mut [Group]) {
    // For each host, the positions of its groups and of their changes.
    let mut wanted: BTreeMap<HostId, Vec<(usize, usize)>> = BTreeMap::new();
    for (group, Group { hosts, changes }) in groups.iter().enumerate() {
        for (at, change) in changes.iter().enumerate() {
            let edit = &change.edit;
            if edit.role != Role::Repeated && edit.attribute() != Some("source") && edit.has_lines()
            {
                wanted.entry(hosts[0]).or_default().push((group, at));
            }
        }
    }
    let names = fleet.certnames();
    let pairs: Vec<_> = pairs.iter().filter(|(id, _)| wanted.contains_key(id)).collect();
    let found = parallel::map_deep(&pairs, |(id, [_, host])| {
        let mut found = Vec::new();
        // If only the explanation exceeds a limit, the changes keep their lines in the manifests.
        let Ok(catalog) = fleet.explained_catalog(*host) else { return found };
        for &(group, at) in &wanted[id] {
            let edit = &groups[group].changes[at].edit;
            let reference = fold::with_own_name(&edit.key, names[*host as usize]);
            if let Some(content) = content(&catalog, fleet.tree(*host), &reference, edit) {
                found.push((group, at, templates(&catalog, &content, edit)));
            }
        }
        found
    });
    for (group, at, templates) in found.into_iter().flatten() {
        groups[group].changes[at].templates = templates;
    }
}

fn content(catalog: &HostCatalog, tree: &Tree, reference: &str, edit: &Edit) -> Option<Content> {
    if edit.role == Role::Assembled {
        let path = reference.strip_prefix("Concat[")?.strip_suffix(']')?;
        return Some(catalog.file_at(tree, path)?.content);
    }
    let resource = catalog.catalog.resources.iter().find(|it| it.is_named(reference))?;
    catalog.catalog.content(resource.parameter(edit.attribute()?)?)
}

fn templates(catalog: &HostCatalog, content: &Content, edit: &Edit) -> BTreeSet<String> {
    let lines = catalog.explain_lines(content);
    let mut positions = Vec::new();
    for hunk in &edit.excerpt.hunks {
        // The neighbor of a lost line may be from another fragment.
        if !hunk.gained.is_empty() || edit.role != Role::Assembled {
            positions.push(hunk.start.min(lines.len().saturating_sub(1)));
        }
    }
    if edit.excerpt.hunks.is_empty() {
        positions.push(0);
    }
    let writers = positions.into_iter().filter_map(|at| lines.get(at)?.location.as_ref());
    writers
        .map(|it| it.file.clone())
        .filter(|it| it.split('/').any(|part| part == "templates"))
        .collect()
}
