//! Reads `strata-hosts.yaml`, in which a team names its hosts with the few facts that it knows.
//!
//! ```yaml
//! web1.example.com: {role: web, os.name: Debian}
//! db1.example.com:
//! ```
//!
//! Each entry becomes a [sample](Sample::listed). The list replaces the samples that data files and node definitions suggest.

use std::path::PathBuf;
use std::sync::Arc;

use strata_codec::Limits;
use strata_codec::span;
use strata_codec::yaml::Flavor;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Severity, SourceFile, one_line};
use strata_files::path::PathExt as _;
use strata_repository::hosts::new_host::merged;
use strata_repository::hosts::{belongs, natural_order};
use strata_repository::input::MAX_BYTES;
use strata_site::Sample;
use strata_value::{Entry, Key, Map, Origin, Value};

use crate::repository::{PuppetSite, Version, layout};
use crate::samples::HOST_LIST;

pub(super) const CODE: Code = "site-host-list";

const EXAMPLE: &str = "write one entry for each host, such as `web1.example.com: {role: web}`";

#[derive(Clone)]
pub(crate) struct ListedHost {
    pub name: String,
    /// Its facts. A name with dots, such as `os.name`, has become nested maps.
    pub facts: Map,
}

impl ListedHost {
    pub(super) fn sample(&self) -> Sample {
        Sample::listed(&self.name, &self.facts)
    }

    pub(super) fn environment(&self) -> Option<&str> {
        self.facts.get(Key::new("environment"))?.as_str()
    }
}

impl PuppetSite<'_> {
    /// Returns where the list is, or would be.
    pub(crate) fn host_list_path(&self) -> Option<PathBuf> {
        layout::beside_tree(self.setup, HOST_LIST).ok()
    }

    /// Whether the working tree has a list.
    pub(crate) fn has_host_list(&self) -> bool {
        self.host_list_path().is_some_and(|path| self.version.files.exists(&path.slashed()))
    }

    /// Reads the list of one version, sorted by name. Returns `None` if that version has none.
    pub(crate) fn host_list(
        &self,
        version: &Version,
    ) -> Result<Option<Vec<ListedHost>>, Diagnostics> {
        let Some(path) = self.host_list_path() else { return Ok(None) };
        let name = path.slashed();
        let bytes = match version.files.read(&name, MAX_BYTES) {
            Ok(Some(contents)) => contents.into_vec(),
            Ok(None) => return Ok(None),
            Err(error) => {
                let message = format!("cannot read `{name}`: {}", error.message);
                return Err(Diagnostic::error(CODE, message).hint(EXAMPLE).into());
            }
        };
        let text = strata_codec::decode(&name, bytes)?;
        // Both revisions of a diff use these values, and each has its own source map. So the values get no
        // locations, and only a failure is parsed again to locate it.
        let mut hosts = match parse(&SourceFile::without_place(&*name, Arc::clone(&text))) {
            Ok(hosts) => hosts,
            Err(errors) => {
                let file = self.sources().add_private(&*name, text);
                return Err(parse(&file).err().unwrap_or(errors));
            }
        };
        hosts.retain(|host| belongs(host.environment(), self.own_environment()));
        if hosts.is_empty() {
            let environment = one_line(self.own_environment().unwrap_or_default());
            let message = format!("`{name}` has no host in the environment `{environment}`");
            return Err(Diagnostic::error(CODE, message).hint("check `--environment`").into());
        }
        hosts.sort_by_cached_key(|host| natural_order(&host.name));
        Ok(Some(hosts))
    }
}

fn parse(file: &SourceFile) -> Result<Vec<ListedHost>, Diagnostics> {
    let document = strata_facts::read_document(file, Flavor::Strict)?.without_duplicates()?;
    if !document.warnings.is_empty() {
        // Warnings count as errors here. For example, the hosts of a second YAML document would be lost.
        let mut errors = Diagnostics::new();
        for warning in document.warnings {
            errors.push(Diagnostic { severity: Severity::Error, ..warning });
        }
        return Err(errors);
    }
    let entries = match document.value.as_map() {
        Some(entries) if !entries.is_empty() => entries,
        None if !document.value.is_null() => {
            let message =
                format!("expected a map of hosts, found {}", document.value.kind_phrase());
            return Err(error_at(message, document.value.origin()).hint(EXAMPLE).into());
        }
        _ => {
            let error = Diagnostic::error(CODE, "the list has no hosts").at(file.span(0..0), "");
            return Err(error.hint(EXAMPLE).into());
        }
    };
    let mut hosts = Vec::new();
    let mut errors = Diagnostics::new();
    for entry in entries {
        match host(entry) {
            Ok(host) => hosts.push(host),
            Err(of_host) => errors.extend(of_host),
        }
    }
    if errors.is_empty() { Ok(hosts) } else { Err(errors) }
}

fn host(entry: &Entry) -> Result<ListedHost, Diagnostics> {
    let name = entry.key.to_string();
    // With `hosts:` at the top, the real hosts would silently become the facts of a host named `hosts`.
    if matches!(name.as_str(), "hosts" | "nodes") {
        let message = format!("the hosts must be at the top level, not below `{name}`");
        let hint = format!("remove this key, and {EXAMPLE}");
        return Err(error_at(message, entry.key_origin).hint(hint).into());
    }
    let is_allowed = |c: char| c.is_alphanumeric() || matches!(c, '.' | '-' | '_');
    if name.is_empty() || !name.chars().all(is_allowed) {
        let message = format!("`{}` is not a valid host name", one_line(&name));
        return Err(error_at(message, entry.key_origin).hint(EXAMPLE).into());
    }
    let facts = match entry.value.as_map() {
        Some(facts) => nested("", facts)?,
        None if entry.value.is_null() => Map::default(),
        None => {
            let message = format!("expected a map of facts, found {}", entry.value.kind_phrase());
            return Err(error_at(message, entry.value.origin()).hint(EXAMPLE).into());
        }
    };
    Ok(ListedHost { name, facts })
}

/// Checks some facts, and turns `os.name: Debian` into `os: {name: Debian}`. `prefix` is the path to them.
fn nested(prefix: &str, facts: &Map) -> Result<Map, Diagnostics> {
    let mut all = Map::default();
    for entry in facts {
        let key = entry.key.to_string();
        let name = format!("{prefix}{key}");
        if name.split('.').count() > Limits::DEPTH as usize {
            let message = format!("a fact is nested more than {} levels deep", Limits::DEPTH);
            let hint = "use fewer dots in its name";
            return Err(error_at(message, entry.key_origin).hint(hint).into());
        }
        if key.split('.').any(str::is_empty) {
            let message = format!("`{}` is not a valid name of a fact", one_line(&name));
            let hint = "write a name such as `role` or `os.family`";
            return Err(error_at(message, entry.key_origin).hint(hint).into());
        }
        if entry.value.as_number().is_some() && is_always_string(&name) {
            let message = format!("`{}` must be a string", one_line(&name));
            return Err(error_at(message, entry.value.origin()).hint("put it in quotes").into());
        }
        let mut value = match entry.value.as_map() {
            Some(inner) => Value::map(nested(&format!("{name}."), inner)?),
            None => entry.value.clone(),
        };
        for step in key.rsplit('.') {
            value = Value::map(Map::from_iter([(Key::new(step), value)]));
        }
        all = merged(&all, &value.as_map().cloned().unwrap_or_default())?;
    }
    Ok(all)
}

/// Whether Puppet has a string for a fact, even if it looks like a number. Code compares such a fact with strings.
fn is_always_string(fact: &str) -> bool {
    ["os.", "operatingsystem", "trusted."].iter().any(|start| fact.starts_with(start))
        || fact == "environment"
}

fn error_at(message: String, origin: Origin) -> Diagnostic {
    Diagnostic::error(CODE, message).at(span(origin), "")
}
