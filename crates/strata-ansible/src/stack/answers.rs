//! The answers of a [`Stack`] to Jinja: the host's variables, those of Ansible itself, other hosts and files.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_files::path;
use strata_value::{Key, Map, Value};

use super::{Stack, UNCLEAR_MERGE};
use crate::inventory::short_name;
use crate::jinja::{Binding, ENCRYPTED, Peers, TemplateFile, Unknown, Variables};
use crate::layers::Layer;
use crate::placement::LOCAL_NAMES;
use crate::search::{Search, Touched};
use crate::shape::{self, HOLE, SYSTEM, TEMPORARY, TOP};

/// The variables that Ansible defines from the inventory and the play.
pub(crate) const MAGIC: [&str; 5] = [
    "ansible_play_hosts_all",
    "group_names",
    "groups",
    "inventory_hostname",
    "inventory_hostname_short",
];

/// The variables that list some of the hosts of the running play.
const HOSTS_OF_PLAY: [&str; 4] =
    ["ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "play_hosts"];

/// The variables that depend on the run, or on the machine that it starts from.
const OF_RUN: &str = "discovered_interpreter_python environment gather_subset inventory_dir inventory_file item \
    module_setup packages play_hosts playbook_dir role_name role_names role_path role_uuid services";

/// The starts of the names of facts, and of those that modules add to them.
const OF_FACTS: [&str; 4] = ["ansible_", "facter_", "getent_", "ohai_"];

impl Stack<'_> {
    /// Returns the variable behind the reason for an unknown value, and whether it simply has no definition here.
    pub(crate) fn cause_of(&self, reason: &str) -> Option<(String, bool)> {
        let of_vault = (reason == ENCRYPTED).then(|| (crate::values::VAULT.to_owned(), false));
        of_vault.or_else(|| self.base.causes.borrow().get(reason).cloned())
    }

    fn unknown(&self, name: &str, why: &str, is_missing: bool) -> Binding {
        let reason = format!("`{name}` {why}");
        self.base
            .causes
            .borrow_mut()
            .entry_ref(&reason)
            .or_insert_with(|| (name.to_owned(), is_missing));
        let candidates = self.candidates(name);
        // Outside of a play, this is another host, which may have put any file there.
        let is_temporary = self.play.is_some()
            && Key::known(name).is_some_and(|it| self.project.temporary_names.contains(&it));
        let shape = match name {
            _ if is_temporary && candidates.is_empty() => TEMPORARY.to_owned(),
            "ansible_distribution" | "ansible_os_family" => SYSTEM.to_owned(),
            _ => self.path_in(name).map_or_else(|| HOLE.to_owned(), |path| format!("{TOP}{path}")),
        };
        Binding::Unknown(Unknown { reason, shape, candidates })
    }

    /// Returns the path of the project's files that a variable of Ansible has.
    fn path_in(&self, name: &str) -> Option<&str> {
        let inventory = &self.fleet.inventory;
        match (name, &inventory.directories[..], &inventory.files[..]) {
            ("playbook_dir", ..) => Some(path::parent(&self.project.plays.all[self.play?].file)),
            ("role_path", ..) => self.scope?.directories.first().map(String::as_str),
            ("inventory_dir", [only], _) | ("inventory_file", _, [only]) => Some(only),
            _ => None,
        }
    }

    /// Lists the files that may be loaded above its levels.
    pub(crate) fn possible_layers(&self) -> impl Iterator<Item = &Arc<Layer>> {
        let included = self.task.iter().flat_map(|task| task.included).map(|it| &it.layer);
        self.base.open_files.iter().flat_map(|file| &file.candidates).chain(included)
    }

    /// Lists what an unknown variable may be made of.
    fn candidates(&self, name: &str) -> Vec<Value> {
        let mut values = Vec::new();
        if HOSTS_OF_PLAY.contains(&name) {
            let hosts = self.play.and_then(|play| self.fleet.placements.get(play)?.hosts.as_ref());
            values.extend(hosts.map(|hosts| self.names_of(hosts)));
        } else if name == "groups" {
            values.push(self.groups());
        }
        let key = Key::known(name);
        values.extend(key.and_then(|key| self.definition(key)).map(|it| it.entry.value.clone()));
        let hiding = self.segments().filter(|segment| segment.hides.covers(name));
        let hiding = hiding.flat_map(|segment| &segment.levels).map(|level| &level.layer);
        for layer in self.possible_layers().chain(hiding.filter(|layer| layer.is_encrypted)) {
            if layer.hides.covers(name) {
                let change = self.project.change_of(&layer.file);
                values.extend(change.map(|digest| Value::int(digest.cast_signed())));
            } else if let Some(definition) = key.and_then(|key| layer.definition(key)) {
                values.push(definition.entry.value.clone());
            }
        }
        values
    }

    fn names_of(&self, hosts: &[usize]) -> Value {
        Value::list(
            hosts.iter().map(|id| Value::string(self.fleet.entry_of(*id).0)).collect::<Vec<_>>(),
        )
    }

    fn groups(&self) -> Value {
        // A stand-in comes and goes with a play, which changes no group.
        let stand_ins = self.fleet.real_hosts..;
        let groups = self.fleet.inventory.groups.iter();
        let entries = groups.filter_map(|group| {
            let mut hosts = group.hosts.clone();
            hosts.retain(|id| !stand_ins.contains(id));
            let is_real = !hosts.is_empty() || group.hosts.is_empty();
            is_real.then(|| (Key::new(&group.name), self.names_of(&hosts)))
        });
        self.fleet.groups.get_or_init(|| Value::map(entries.collect::<Map>())).clone()
    }

    fn magic(&self, name: &str) -> Option<Value> {
        let is_static = self.fleet.real_hosts == self.fleet.inventory.hosts.len();
        let host = self.host.filter(|host| !host.is_stand_in);
        Some(match name {
            "groups" if is_static => self.groups(),
            "ansible_play_hosts_all" if is_static => {
                let placement = self.fleet.placements.get(self.play?)?;
                let hosts = placement
                    .hosts
                    .as_ref()
                    .filter(|_| placement.extra_variables.is_empty() && !placement.is_open)?;
                self.names_of(
                    Some(hosts).filter(|hosts| !hosts.contains(&self.fleet.implicit_host()))?,
                )
            }
            "group_names" => {
                Value::list(host?.groups.iter().map(Value::string).collect::<Vec<_>>())
            }
            "inventory_hostname" => Value::string(&host?.limit),
            "inventory_hostname_short" => Value::string(short_name(&host?.limit)),
            _ => return None,
        })
    }

    fn names_that_fit(&self, shape: &str) -> Binding {
        let possible =
            self.possible_layers().flat_map(|layer| &layer.values).map(|entry| entry.key);
        let all = self.segments().flat_map(|segment| &segment.names).copied().chain(possible);
        let all = all.filter_map(Key::as_str).chain(["group_names"]);
        let names: BTreeSet<_> = all.filter(|name| shape::fits(shape, name)).collect();
        Binding::Final(Value::list(names.into_iter().map(Value::string).collect::<Vec<_>>()))
    }

    /// Answers for a name that nothing in the repository defines.
    fn find_supplied(&self, name: &str) -> Binding {
        if name == "ansible_connection" && self.host.is_some_and(|host| host.is_implicit) {
            return Binding::Final(Value::text("local"));
        }
        let given = &self.project.layers.store.given;
        let host = self.host.map_or("", |host| &host.limit);
        let is_injected = self.project.config.injects_facts || !given.is_fact(host, name);
        if let Some(value) = given.fact(host, name).filter(|_| is_injected && self.host.is_some()) {
            return Binding::Final(value);
        } else if OF_RUN.split(' ').any(|own| own == name) {
            return self.unknown(name, "depends on the run", false);
        } else if is_injected && OF_FACTS.iter().any(|start| name.starts_with(start)) {
            return self.unknown(name, "is a fact", false);
        }
        // An absent role hardly has what the repository had to define before.
        let is_removed = self.base.lacks_only_roles
            && self
                .task
                .zip(Key::known(name))
                .is_some_and(|(task, key)| task.removed.contains(&key));
        match &self.base.unseen_source {
            _ if self.hides().covers(name) => {
                self.unknown(name, "may come from an encrypted file", true)
            }
            Some(source) if !is_removed => {
                self.unknown(name, &format!("may come from {source}"), true)
            }
            _ => Binding::Undefined,
        }
    }

    /// Lists where a lookup may look. For a value, the task that uses it decides, which may be any of the play.
    fn searches(&self, folder: &'static str) -> Vec<Search> {
        let Some(play) = self.play.filter(|_| self.task.is_none()) else {
            return vec![self.search(folder)];
        };
        let play = &self.project.plays.all[play];
        let mut directories = BTreeSet::from([path::parent(&play.file)]);
        directories.extend(play.scopes.iter().flat_map(|it| &it.directories).map(String::as_str));
        directories
            .into_iter()
            .map(|directory| Search::new(folder, &[directory.to_owned()]))
            .collect()
    }

    fn text_of(&self, file: &str) -> Result<Arc<str>, String> {
        let text = self.project.plain_text(file);
        text.ok_or_else(|| "it reads a file that is encrypted, hidden or no text".to_owned())
    }
}

impl Variables for Stack<'_> {
    fn find(&self, name: &str) -> Binding {
        if MAGIC.contains(&name) {
            return match self.magic(name) {
                Some(value) => Binding::Final(value),
                None => self.unknown(name, "depends on the run", false),
            };
        }
        // A name that was never interned is in no file.
        let Some(key) = Key::known(name) else {
            return if shape::is_exact(name) {
                self.find_supplied(name)
            } else {
                self.names_that_fit(name)
            };
        };
        if let Some(definition) = self.included(key) {
            return Binding::Written(definition.entry.value.clone());
        } else if let Some(setter) = self.setter_of(key) {
            return self.unknown(name, &format!("may be set by {}", setter.noun()), false);
        } else if self.has_unclear_merge(key) {
            return self.unknown(name, UNCLEAR_MERGE, false);
        }
        match self.definition(key) {
            None => self.find_supplied(name),
            Some(_) if self.mode.is_cautious && self.may_be_replaced(key) => {
                self.unknown(name, "may be replaced by an unseen file", false)
            }
            Some(definition) => Binding::Written(definition.entry.value.clone()),
        }
    }

    fn find_of_host(&self, host: &str, name: &str) -> Binding {
        let id = match self.fleet.inventory.host(host) {
            None if LOCAL_NAMES.contains(&host) => self.fleet.implicit_host(),
            None if host == HOLE => return Binding::unknown("only a run has all hosts".to_owned()),
            None => return Binding::Undefined,
            Some(id) => id,
        };
        let host =
            self.project.hosts().get(self.fleet.first_host + id).filter(|host| host.id == id);
        let Some(host) = host else { return Binding::Undefined };
        let peer = Self::of_host(self.project, host, self.directory);
        let is_set = |key: &Key| self.play.is_some() && self.project.set_names.contains(key);
        let mut binding = match Key::known(name).filter(is_set) {
            None => peer.find(name),
            Some(_) => peer.unknown(name, "may be set by a task", false),
        };
        if let Binding::Unknown(unknown) = &mut binding {
            self.base.causes.borrow_mut().extend(peer.base.causes.take());
            let is_changed =
                Key::known(name).filter(is_set).is_some_and(|it| self.project.facts.ask(it));
            unknown.candidates.extend(is_changed.then_some(Value::bool(true)));
        }
        binding
    }

    fn has_host(&self, host: &str) -> Result<bool, String> {
        let inventory = &self.fleet.inventory;
        if inventory.host(host).is_some() {
            return Ok(true);
        }
        let is_open = self.fleet.real_hosts < inventory.hosts.len()
            || LOCAL_NAMES.contains(&host)
            || self.project.plays.all.iter().any(|play| !play.effects.new_groups.is_empty());
        if is_open { Err("only a run has all hosts".to_owned()) } else { Ok(false) }
    }

    fn hosts(&self) -> Vec<String> {
        let hosts = self.project.hosts()[self.fleet.first_host..].iter().enumerate();
        let own = hosts.take_while(|(id, host)| host.id == *id);
        own.map(|(id, _)| self.fleet.entry_of(id).0.to_owned()).collect()
    }

    fn peers(&self) -> Option<Peers> {
        Some(Peers {
            first_host: self.fleet.first_host,
            directory: self.directory,
            is_in_play: self.is_in_play(),
            decrypts: self.mode.decrypts && self.project.layers.store.given.vault.is_some(),
            changed_facts: self.project.facts.count(),
        })
    }

    fn read(&self, folder: &'static str, name: &str) -> Result<Arc<str>, String> {
        self.changes_at(folder, name);
        let found: Vec<_> =
            self.searches(folder).iter().map(|it| self.project.find(it, name)).collect();
        let files: BTreeSet<_> = found.iter().flat_map(|found| &found.files).collect();
        let text = match files.first() {
            Some(file) if files.len() == 1 => self.text_of(file),
            Some(_) => Err("several roles have the file of a lookup".to_owned()),
            None => Err("a lookup reads a file that the repository lacks".to_owned()),
        };
        if let Err(reason) = &text {
            let cause = ("lookup".to_owned(), files.is_empty());
            self.base.causes.borrow_mut().insert(reason.clone(), cause);
        }
        text
    }

    fn include(&self, name: &str) -> Result<Option<TemplateFile>, String> {
        self.task
            .and_then(|task| task.template_directory)
            .ok_or("Strata follows `include` and `import` only in the template of a task")?;
        let found = self.project.find(&self.search("templates"), name);
        let Some(file) = found.files.first() else { return Ok(None) };
        let path = self.project.layers.store.files.display(file).into();
        Ok(Some(TemplateFile { path, text: self.text_of(file)? }))
    }

    fn changes_at(&self, folder: &'static str, name: &str) -> Arc<Touched> {
        let searches = self.searches(folder);
        let all = searches.iter().map(|search| self.project.changes_at(search, name));
        let joined = all.reduce(|one, other| {
            let identities = [&one.identities[..], &other.identities[..]].concat();
            Arc::new(Touched { identities, digest: one.digest.wrapping_add(other.digest) })
        });
        joined.unwrap_or_default()
    }

    fn templates_at(&self, name: &str) -> Vec<Arc<str>> {
        let found: Vec<_> =
            self.searches("templates").iter().map(|it| self.project.find(it, name)).collect();
        let files: BTreeSet<_> = found.iter().flat_map(|found| &found.files).collect();
        files.into_iter().map(|file| self.project.text_to_sketch(file)).collect()
    }

    fn glob(&self, glob: &str) -> Vec<String> {
        let files = self.project.glob(&self.search("files"), glob);
        files.iter().map(|file| format!("{TOP}{file}")).collect()
    }

    fn decrypt(&self, text: &str) -> Option<Value> {
        let vault =
            self.project.layers.store.given.vault.as_ref().filter(|_| self.mode.decrypts)?;
        Some(Value::string(&**vault.decrypt(text)?))
    }

    fn has_plugins(&self) -> bool {
        self.project.has_plugins
    }
}
