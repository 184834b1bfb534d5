//! Collects hosts and groups as the sources name them, and derives depths, members and their order.

use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostics;
use strata_value::{Entry, Key, Kind, Map, Origin, Value};

use super::{ALL, Group, GroupId, Host, HostId, Inventory, Section, address, error};

pub(super) const UNGROUPED: GroupId = 1;

/// The longest chain of groups. Each lists all below it, so the work grows with the square of that.
const MAX_DEPTH: usize = 200;

/// The names and the direct relations, in the order in which the sources give them.
#[derive(Default)]
pub(super) struct Links {
    pub host_ids: HashMap<String, HostId>,
    pub group_ids: HashMap<String, GroupId>,
    /// The order in which a pattern matches the names of hosts.
    pub hosts_as_written: Vec<HostId>,
    /// By group. A host may be there twice.
    members: Vec<Vec<HostId>>,
    /// By group.
    children: Vec<Vec<GroupId>>,
    /// By parent and child.
    origins: HashMap<(GroupId, GroupId), Origin>,
    repairs_names: bool,
}

/// Replaces what cannot be in the name of a variable.
pub(super) fn valid_name(name: &str) -> String {
    let fits = |at, c: char| c.is_alphanumeric() && !(at == 0 && c.is_numeric());
    name.char_indices().map(|(at, c)| if fits(at, c) { c } else { '_' }).collect()
}

impl Inventory {
    pub(super) fn new(repairs_names: bool) -> Self {
        let mut inventory = Self::default();
        inventory.links.repairs_names = repairs_names;
        inventory.add_group("all", Origin::NONE);
        inventory.add_group("ungrouped", Origin::NONE);
        inventory.add_child(ALL, UNGROUPED, Origin::NONE);
        inventory
    }

    pub(super) fn group_name(&self, written: &str) -> String {
        if self.links.repairs_names { valid_name(written) } else { written.to_owned() }
    }

    pub(super) fn add_group(&mut self, name: &str, origin: Origin) -> GroupId {
        let name = self.group_name(name);
        if let Some(id) = self.group(&name) {
            self.groups[id].origin = self.groups[id].origin.or(origin);
            return id;
        }
        self.links.group_ids.insert(name.clone(), self.groups.len());
        self.links.members.push(Vec::new());
        self.links.children.push(Vec::new());
        let (parents, hosts, variables) = Default::default();
        self.groups.push(Group { name, origin, depth: 0, priority: 1, parents, hosts, variables });
        self.groups.len() - 1
    }

    pub(super) fn add_child(&mut self, parent: GroupId, child: GroupId, origin: Origin) {
        if self.links.origins.try_insert((parent, child), origin).is_ok() {
            self.links.children[parent].push(child);
            self.groups[child].parents.push(parent);
        }
    }

    pub(super) fn add_host(&mut self, name: &str, group: GroupId) -> HostId {
        let id = *self.links.host_ids.entry_ref(name).or_insert(self.hosts.len());
        if id == self.hosts.len() {
            let (groups, variables) = Default::default();
            self.hosts.push(Host { name: name.to_owned(), groups, variables });
            self.links.hosts_as_written.push(id);
        }
        self.links.members[group].push(id);
        id
    }

    /// Adds the hosts of an entry such as `web[1:3]:2222`.
    pub(super) fn add_hosts(
        &mut self,
        written: &str,
        origin: Origin,
        group: GroupId,
        section: &Section,
    ) -> Result<(), Diagnostics> {
        let (pattern, port) = address::split(written).unwrap_or((written, None));
        let port = port.filter(|port| *port != 0).map(|port| {
            let value = Value::int(port).at(origin);
            let entry = Entry { key: Key::new("ansible_port"), key_origin: origin, value };
            Section { file: Arc::clone(&section.file), values: Map::new(vec![entry]) }
        });
        for name in address::expand(pattern, origin)? {
            let is_new = self.host(&name).is_none();
            let host = self.add_host(&name, group);
            address::check_count(self.hosts.len(), origin)?;
            // Ansible takes the port only where it first meets the host.
            if is_new {
                self.hosts[host].variables.extend(port.clone());
            }
            self.set_for_host(host, section)?;
        }
        Ok(())
    }

    /// Ansible finds the owner of a variable by name, so a group with the host's name gets it instead.
    pub(super) fn set_for_host(
        &mut self,
        host: HostId,
        section: &Section,
    ) -> Result<(), Diagnostics> {
        if let Some(group) = self.group(&self.hosts[host].name) {
            return self.set_for_group(group, section.clone());
        }
        if !section.values.is_empty() {
            self.hosts[host].variables.push(section.clone());
        }
        Ok(())
    }

    pub(super) fn set_for_group(
        &mut self,
        group: GroupId,
        mut section: Section,
    ) -> Result<(), Diagnostics> {
        let key = Key::new("ansible_group_priority");
        if let Some(value) = section.values.get(key) {
            let priority = match value.kind() {
                Kind::Bool(switch) => Some(switch.into()),
                Kind::Float(number) => Some(number as i64),
                Kind::String(text) => text.trim().parse().ok(),
                _ => value.as_int(),
            };
            let message = "`ansible_group_priority` must be an integer";
            self.groups[group].priority = priority
                .ok_or_else(|| error(value.origin(), message, "write a number such as 10"))?;
            let others = section.values.iter().filter(|entry| entry.key != key);
            section.values = Map::new(others.cloned().collect());
        }
        if !section.values.is_empty() {
            self.groups[group].variables.push(section);
        }
        Ok(())
    }

    /// Puts what has no group below `all` or `ungrouped`, after the last source.
    pub(super) fn finish(&mut self) -> Result<(), Diagnostics> {
        for group in UNGROUPED..self.groups.len() {
            if self.groups[group].parents.is_empty() {
                self.add_child(ALL, group, Origin::NONE);
            }
        }
        let members = &mut self.links.members;
        let grouped: HashSet<HostId> = members[UNGROUPED + 1..].iter().flatten().copied().collect();
        members[UNGROUPED].extend(0..self.hosts.len());
        members[UNGROUPED].retain(|host| !grouped.contains(host));
        self.find_depths()?;
        self.renumber_hosts();
        self.find_members();
        Ok(())
    }

    /// Adds a host for each of these groups, with the name `group=NAME`. A group that is new becomes a child of `all`.
    ///
    /// They stand in for the hosts of a script or a plug-in.
    pub(crate) fn add_stand_ins(&mut self, groups: &[String]) {
        for name in groups {
            let group = self.add_group(name, Origin::NONE);
            if group != ALL && self.groups[group].parents.is_empty() {
                self.add_child(ALL, group, Origin::NONE);
                self.groups[group].depth = 1;
            }
            self.add_host(&format!("group={name}"), group);
        }
        self.find_members();
        // The other hosts keep their numbers.
        self.groups[ALL].hosts.sort_unstable();
    }

    /// The depth of a group is its longest path from the top. Visits each group after all its parents.
    pub(super) fn find_depths(&mut self) -> Result<(), Diagnostics> {
        let mut waiting: Vec<usize> = self.groups.iter().map(|group| group.parents.len()).collect();
        let mut ready: Vec<GroupId> = (0..waiting.len()).filter(|id| waiting[*id] == 0).collect();
        while let Some(parent) = ready.pop() {
            for &child in &self.links.children[parent] {
                self.groups[child].depth =
                    self.groups[child].depth.max(self.groups[parent].depth + 1);
                if self.groups[child].depth > MAX_DEPTH {
                    let message = format!("groups are nested more than {MAX_DEPTH} levels deep");
                    return Err(error(
                        self.links.origins[&(parent, child)],
                        message,
                        "flatten the groups",
                    ));
                }
                waiting[child] -= 1;
                if waiting[child] == 0 {
                    ready.push(child);
                }
            }
        }
        let Some(mut child) = waiting.iter().position(|parents| *parents > 0) else {
            return Ok(());
        };
        // Each group that still waits has a parent that waits, so the way up ends in a cycle.
        let mut visited = HashSet::new();
        let mut parent = child;
        while let Some(&next) = self.groups[parent].parents.iter().find(|id| waiting[**id] > 0) {
            (parent, child) = (next, parent);
            // No file has the links from `all`, so a cycle through it is reported where it is a child.
            if child == ALL || !visited.insert(child) {
                break;
            }
        }
        let origin = self.links.origins[&(parent, child)];
        let (parent, child) = (&self.groups[parent].name, &self.groups[child].name);
        let message = format!("`{child}` as a child of `{parent}` makes a cycle of groups");
        Err(error(origin, message, "a group cannot contain itself, a group above it, or `all`"))
    }

    /// Lists the hosts of a group, then those of its children, then those of their children.
    fn hosts_below(&self, top: GroupId) -> Vec<HostId> {
        let mut groups = vec![top];
        let mut seen_groups = HashSet::new();
        let mut hosts = Vec::new();
        let mut seen_hosts = HashSet::new();
        let mut next = 0;
        while let Some(&group) = groups.get(next) {
            hosts.extend(self.links.members[group].iter().filter(|id| seen_hosts.insert(**id)));
            groups.extend(self.links.children[group].iter().filter(|id| seen_groups.insert(**id)));
            next += 1;
        }
        hosts
    }

    fn renumber_hosts(&mut self) {
        let mut new_ids = vec![0; self.hosts.len()];
        for (new, old) in self.hosts_below(ALL).into_iter().enumerate() {
            new_ids[old] = new;
        }
        let Links { host_ids, hosts_as_written, members, .. } = &mut self.links;
        for id in host_ids.values_mut().chain(hosts_as_written).chain(members.iter_mut().flatten())
        {
            *id = new_ids[*id];
        }
        self.hosts.sort_by_cached_key(|host| host_ids[&host.name]);
    }

    /// Fills in the hosts of each group, and the groups of each host.
    pub(super) fn find_members(&mut self) {
        for host in &mut self.hosts {
            host.groups.clear();
        }
        let mut weakest_first: Vec<GroupId> = (0..self.groups.len()).collect();
        weakest_first.sort_by_key(|id| self.groups[*id].rank());
        for group in weakest_first {
            self.groups[group].hosts = self.hosts_below(group);
            if group != ALL {
                for &host in &self.groups[group].hosts {
                    self.hosts[host].groups.push(group);
                }
            }
        }
    }
}

impl Group {
    pub(super) fn rank(&self) -> (usize, i64, &str) {
        (self.depth, self.priority, &self.name)
    }
}
