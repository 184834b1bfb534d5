//! Inventories in YAML or JSON, and the output of `ansible-inventory --list`.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_value::{Entry, Kind, Map, Origin, Value};

use super::{GroupId, Inventory, Section, address, error};
use crate::tagged::{UNSAFE, text_of};

pub(super) fn read(
    root: &Map,
    file: Arc<str>,
    inventory: &mut Inventory,
) -> Result<(), Diagnostics> {
    let mut reader = Reader { file, inventory };
    if let Some(variables) = root.get("_meta".into()).and_then(|meta| meta.member("hostvars")) {
        return reader.listing(root, &map_of(variables)?);
    }
    for entry in root {
        if entry.value.is_null() || entry.value.as_map().is_some() {
            reader.group(entry)?;
        } else {
            let hint = "a group is a map with `hosts`, `children` or `vars`";
            reader.inventory.warn(entry.key_origin, "Ansible skips this, which is no group", hint);
        }
    }
    Ok(())
}

struct Reader<'r> {
    file: Arc<str>,
    inventory: &'r mut Inventory,
}

impl Reader<'_> {
    fn section(&self, values: Map) -> Section {
        Section { file: Arc::clone(&self.file), values }
    }

    fn group(&mut self, entry: &Entry) -> Result<GroupId, Diagnostics> {
        let group = self.inventory.add_group(key_of(entry)?, entry.key_origin);
        for part in &map_of(&entry.value)? {
            match part.key.as_str() {
                Some("vars") => {
                    let section = self.section(entries_of(&part.value)?);
                    self.inventory.set_for_group(group, section)?;
                }
                Some("children") => {
                    for entry in &entries_of(&part.value)? {
                        let child = self.group(entry)?;
                        self.inventory.add_child(group, child, entry.key_origin);
                    }
                }
                Some("hosts") => {
                    for host in &entries_of(&part.value)? {
                        let values = if is_empty(&host.value) {
                            Map::default()
                        } else {
                            map_of(&host.value)?
                        };
                        let section = self.section(values);
                        self.inventory.add_hosts(
                            key_of(host)?,
                            host.key_origin,
                            group,
                            &section,
                        )?;
                    }
                }
                _ => {
                    let hint = "move it below `hosts`, `children` or `vars`";
                    self.inventory.warn(part.key_origin, "Ansible skips this key of a group", hint);
                }
            }
        }
        Ok(group)
    }

    /// Reads the form that scripts print. It has lists of names, and no ranges or ports.
    fn listing(&mut self, root: &Map, host_variables: &Map) -> Result<(), Diagnostics> {
        for entry in root {
            if entry.key.as_str() == Some("_meta") {
                continue;
            }
            let group = self.inventory.add_group(key_of(entry)?, entry.key_origin);
            let part = |key: &str| entry.value.member(key);
            let hosts =
                if entry.value.as_map().is_some() { part("hosts") } else { Some(&entry.value) };
            for (name, origin) in names_of(hosts)? {
                self.inventory.add_host(name, group);
                address::check_count(self.inventory.hosts.len(), origin)?;
            }
            for (name, origin) in names_of(part("children"))? {
                let child = self.inventory.add_group(name, origin);
                self.inventory.add_child(group, child, origin);
            }
            if let Some(variables) = part("vars") {
                let section = self.section(map_of(variables)?);
                self.inventory.set_for_group(group, section)?;
            }
        }
        for entry in host_variables {
            if let Some(host) = self.inventory.host(key_of(entry)?) {
                let section = self.section(map_of(&entry.value)?);
                self.inventory.hosts[host].variables.push(section);
            }
        }
        Ok(())
    }
}

/// Whether Python takes a value for false.
pub(super) fn is_empty(value: &Value) -> bool {
    match value.kind() {
        Kind::Null | Kind::Bool(false) | Kind::Int(0) | Kind::Float(0.0) => true,
        Kind::String(text) => text.is_empty(),
        Kind::List(list) => list.is_empty(),
        Kind::Map(map) => map.is_empty(),
        _ => false,
    }
}

fn map_of(value: &Value) -> Result<Map, Diagnostics> {
    match value.kind() {
        Kind::Null => Ok(Map::default()),
        Kind::Map(map) => Ok(map.clone()),
        _ => {
            let message = format!("expected a map, not {}", value.kind_phrase());
            Err(error(value.origin(), message, "write each entry as `name:`, without a `-`"))
        }
    }
}

/// A string stands for a map with that one key.
fn entries_of(value: &Value) -> Result<Map, Diagnostics> {
    let Some(name) = value.as_str() else { return map_of(value) };
    let origin = value.origin();
    Ok(Map::new(vec![Entry {
        key: name.into(),
        key_origin: origin,
        value: Value::NULL.at(origin),
    }]))
}

fn key_of(entry: &Entry) -> Result<&'static str, Diagnostics> {
    entry.key.as_str().filter(|name| !name.is_empty()).ok_or_else(|| invalid_name(entry.key_origin))
}

fn names_of(list: Option<&Value>) -> Result<Vec<(&str, Origin)>, Diagnostics> {
    let Some(list) = list else { return Ok(Vec::new()) };
    let Some(elements) = list.as_seq() else {
        return Err(error(
            list.origin(),
            "expected a list of names",
            "write the file with `ansible-inventory --list`",
        ));
    };
    let mut names = Vec::new();
    for element in elements {
        let name = element.as_str().or(text_of(UNSAFE, element));
        names.push((name.ok_or_else(|| invalid_name(element.origin()))?, element.origin()));
    }
    Ok(names)
}

fn invalid_name(origin: Origin) -> Diagnostics {
    error(
        origin,
        "the name of a host or group must be a string that is not empty",
        "put it in quotes",
    )
}
