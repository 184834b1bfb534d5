//! Finds what a template has become in the catalog of a host, for the preview in an editor.

use strata_diagnostics::Diagnostics;
use strata_files::path::clean;
use strata_puppet::catalog::Line;
use strata_site::model::{HostId, parallel};

use crate::Fleet;

/// How many hosts are evaluated between two looks at the result.
const HOSTS_AT_ONCE: usize = 8;

/// One result of a template.
#[derive(Debug)]
pub struct Rendering {
    /// The reference of the resource that gets it.
    pub resource: String,
    /// Its secrets are hidden, as in `strata catalog`.
    pub text: String,
}

impl Fleet {
    /// Lists the different texts in a host's catalog that have a piece of the template at `path`.
    pub fn renderings(&self, host: HostId, path: &str) -> Result<Vec<Rendering>, Diagnostics> {
        let evaluated = parallel::map_deep(&[host], |host| self.typical_catalog(*host, true)).pop();
        let Some(evaluated) = evaluated.transpose()? else { return Ok(Vec::new()) };
        let path = clean(path);
        let is_from_template = |line: &Line| {
            let addresses = line.origins.iter().filter_map(|origin| origin.address());
            let mut files = addresses.filter_map(|address| evaluated.sources.file_at(address));
            files.any(|file| file.name() == path)
        };
        let mut all: Vec<Rendering> = Vec::new();
        // A defined type passes its text on to a `File` inside it. Go backwards, so that the `File` is the one listed.
        for resource in evaluated.catalog.resources.iter().rev() {
            for entry in &resource.parameters {
                let Some(content) = evaluated.catalog.content(&entry.value) else { continue };
                let text = content.shown();
                if content.lines.iter().any(is_from_template)
                    && all.iter().all(|earlier| earlier.text != text)
                {
                    all.insert(0, Rendering { resource: resource.reference(), text });
                }
            }
        }
        Ok(all)
    }

    /// Finds hosts whose catalogs read the template at `path`. If there is none, it returns the first that fails.
    ///
    /// Before each batch of hosts, `goes_on` gets the number found so far, and can end the search.
    pub fn readers_of_template(&self, path: &str, goes_on: &dyn Fn(usize) -> bool) -> Vec<HostId> {
        let path = clean(path);
        let reads = |host: &HostId| {
            let evaluated = self.typical_catalog(*host, false).ok()?;
            Some(evaluated.catalog.files.iter().any(|file| clean(file) == path))
        };
        // Hosts with one role have similar names, so this takes large steps through the list.
        let count = self.hosts().len() as HostId;
        let stride = count.isqrt().max(1);
        let mut order: Vec<_> = (0..count).collect();
        order.sort_by_key(|host| host % stride);

        self.prepare_typical_catalogs();
        let mut found = Vec::new();
        let mut failing = None;
        for hosts in order.chunks(HOSTS_AT_ONCE) {
            if !goes_on(found.len()) {
                break;
            }
            for (host, reads) in hosts.iter().zip(parallel::map_deep(hosts, reads)) {
                match reads {
                    Some(true) => found.push(*host),
                    Some(false) => {}
                    None => failing = failing.or(Some(*host)),
                }
            }
        }
        if found.is_empty() {
            found.extend(failing);
        }
        found.sort_unstable();
        found
    }
}
