//! Remembers on a host which resources it last got, to name those that have left the configuration.

use std::collections::{BTreeSet, HashMap};

use serde::{Deserialize, Serialize};
use strata_apply::Event;
use strata_manifest::Catalog;

use crate::{HostState, Result, to_json};

const FILE: &str = "deployed.json";

/// Many resources of these types have the same subject, because each manages only a part of it.
const PARTIAL_TYPES: [&str; 4] = ["block", "ini_setting", "line", "ssh_key"];

#[derive(Default, Serialize, Deserialize)]
pub(super) struct ManagedResources {
    resources: BTreeSet<ManagedResource>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct ManagedResource {
    id: String,
    #[serde(rename = "type")]
    ty: String,
    /// As in its event, and so without secrets.
    subject: Option<String>,
}

impl ManagedResources {
    pub(super) fn of(catalog: &Catalog, events: &[Event]) -> Self {
        let subjects: HashMap<_, _> =
            events.iter().rev().map(|event| (&*event.resource, &event.subject)).collect();
        let mut resources = BTreeSet::new();
        for resource in &catalog.resources {
            resources.insert(ManagedResource {
                id: resource.id.to_string(),
                ty: resource.ty.to_string(),
                subject: subjects.get(&*resource.id).and_then(|&subject| subject.clone()),
            });
        }
        Self { resources }
    }

    pub(super) fn read(state: &HostState) -> Result<Self> {
        Ok(state.read_json(FILE)?.unwrap_or_default())
    }

    pub(super) fn write(&self, state: &HostState) -> Result<()> {
        state.directory().write(FILE, &to_json(self))
    }

    /// Names the resources that `next` lacks. One that only has a new id is still managed.
    pub(super) fn missing_in(&self, next: &Self) -> Vec<String> {
        let kept: BTreeSet<_> = next.resources.iter().map(|it| (&it.ty, &it.subject)).collect();
        let mut names = Vec::new();
        for ManagedResource { id, ty, subject } in self.resources.difference(&next.resources) {
            match subject {
                None => names.push(id.clone()),
                Some(_) if kept.contains(&(ty, subject)) && !PARTIAL_TYPES.contains(&&**ty) => {}
                Some(subject) => names.push(format!("{id}  {subject}")),
            }
        }
        names
    }
}
