//! Takes over `deployed.json`, in which `deploy` once listed the resources of its last run.
//!
//! The first project that starts a record on the host gets them. The file does not say what Strata created, so a prune takes none.

use std::path::PathBuf;

use serde::Deserialize;

use super::item::ItemKey;
use super::record::Record;
use crate::host::journal::Author;
use crate::host::{Host, disk};
use crate::problem::{Context as _, Problem, Result};
use crate::source::{Owner, OwnerName, Removal, Resource};
use crate::types::Desired;

const FILE: &str = "deployed.json";

#[derive(Deserialize)]
struct Deployed {
    resources: Vec<DeployedResource>,
}

#[derive(Deserialize)]
struct DeployedResource {
    id: String,
    #[serde(rename = "type")]
    ty: String,
    subject: Option<String>,
}

/// Adds the resources that have left the configuration. Returns whether there is such a file.
pub(super) fn import(
    record: &mut Record,
    owner: &Owner,
    list: &[Resource<'_>],
    host: &Host,
) -> Result<bool> {
    let path = host.state.join(FILE);
    if !matches!(owner.name, OwnerName::Project(_)) || !host.files.entry(&path)?.exists() {
        return Ok(false);
    }
    let deployed: Deployed = serde_json::from_slice(&host.files.read(&path)?).map_err(|_| {
        Problem::certain(format!("`{}` is not valid", host.files.on_disk(&path).display()))
            .help("delete the file")
    })?;
    for DeployedResource { id, ty, subject } in deployed.resources {
        let Some(subject) = subject else { continue };
        let has_subject = |resource: &Resource<'_>| {
            resource.desired().and_then(Desired::subject).as_ref() == Some(&subject)
        };
        let (key, removal) = match &*ty {
            "exec" | "reboot" => continue,
            "directory" | "file" | "symlink" if subject.starts_with('/') => {
                (ItemKey::Path(host.files.entry(&PathBuf::from(&subject))?.path), None)
            }
            "group" | "package" | "repository" | "service" | "sysctl" | "user" => (
                ItemKey::Thing(format!("{ty} {subject}")),
                Some(Removal::of_type(&ty).with("name", &subject)),
            ),
            // The file lacks what tells a line or a key from the others.
            _ if list.iter().any(|resource| *resource.id == id && has_subject(resource)) => {
                continue;
            }
            _ => (ItemKey::Thing(id.clone()), None),
        };
        record.adopt(key, &Author { resource: id, ..Author::default() }, false).removal = removal;
    }
    Ok(true)
}

pub(super) fn remove(host: &Host) -> Result<()> {
    let path = host.state.join(FILE);
    disk::remove(&host.files, &path, false).or_cannot("remove", &path)
}
