//! [`Stack`]: all variables that one host sees in one scope, as Jinja asks for them.

use std::cell::RefCell;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_value::{Key, Map, Value};

use crate::hidden::Hides;
use crate::inventory::short_name;
use crate::jinja::{Binding, Evaluator, Peers, TemplateFile, Variables};
use crate::layers::{Definition, Layer, Level, Rank, Segment};
use crate::lookups::Lookup;
use crate::placement::LOCAL_NAMES;
use crate::plays::{Condition, Play, Scope, VariableFile};
use crate::project::{Fleet, Host, Project};
use crate::run::TaskContext;
use crate::values::Setter;

/// The variables that Ansible defines from the inventory and the play.
pub(crate) const MAGIC: [&str; 5] = [
    "ansible_play_hosts_all",
    "group_names",
    "groups",
    "inventory_hostname",
    "inventory_hostname_short",
];

/// The variables that depend on the run, or on the machine that it starts from.
const OF_RUN: &str = "discovered_interpreter_python environment gather_subset inventory_dir inventory_file item \
    module_setup packages play_hosts playbook_dir role_name role_names role_path role_uuid services";

/// The starts of the names of facts, and of those that modules add to them.
const OF_FACTS: [&str; 4] = ["ansible_", "facter_", "getent_", "ohai_"];

pub(crate) const UNCLEAR_MERGE: &str = "has maps that Ansible may not merge";

#[derive(Clone)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Stack<'p> {
    pub project: &'p Project,
    fleet: &'p Fleet,
    /// `None` for the pattern of a play.
    host: Option<&'p Host>,
    /// The position of the play.
    play: Option<usize>,
    /// See [`Project::segments_of`].
    directory: Option<usize>,
    /// Weakest first.
    pub segments: Vec<Arc<Segment>>,
    /// The parameters of a role, which beat the names that tasks set.
    parameters: Option<&'p Segment>,
    /// The variable of `-e` that puts the host into the play. It beats all others.
    pub extra: Option<Arc<Segment>>,
    /// Something that may define any further name.
    pub unseen_source: Option<String>,
    /// Whether that is only a role which the repository lacks.
    lacks_only_roles: bool,
    /// What its encrypted files may define.
    pub hides: Hides,
    /// The entries of `vars_files` that are not among the segments.
    pub open_files: Vec<OpenFile>,
    /// Whether a value is unknown if an unseen file may replace it.
    is_cautious: bool,
    /// What only one task has.
    pub task: Option<&'p TaskContext<'p>>,
    /// Whether it is for a task, whose own `vars` it lacks.
    is_of_task: bool,
    /// Whether it is for the name of a file, in which the directories of a run stand for any path.
    is_of_path: bool,
    /// For each reason that it has given, the variable, and whether that simply has no definition here.
    causes: RefCell<HashMap<String, (String, bool)>>,
}

/// An entry of `vars_files` whose name needs a run, or that the repository lacks.
#[derive(Clone)]
pub(crate) struct OpenFile {
    /// As it is written.
    pub name: String,
    /// The files that it may be. Without any, it may have any variable.
    pub candidates: Vec<Arc<Layer>>,
}

impl<'p> Stack<'p> {
    /// Returns the variables of a host outside of any play.
    pub(crate) fn of_host(project: &'p Project, host: &'p Host, directory: Option<usize>) -> Self {
        let mut stack =
            Self { host: Some(host), directory, ..Self::empty(project, project.fleet_of(host)) };
        stack.add(0, project.segments_of(host, directory));
        stack.segments.push(Arc::clone(&project.extra_variables));
        if host.is_stand_in {
            stack.unseen_source = Some("the real inventory".to_owned());
        }
        stack
    }

    /// Returns the variables of a host in the tasks of a play.
    pub(crate) fn of_play(project: &'p Project, host: &'p Host, position: usize) -> Self {
        let play = &project.plays.all[position];
        let mut stack = Self {
            play: Some(position),
            ..Self::of_host(project, host, project.directory_of(play))
        };
        stack.add_play(play, stack.fleet.placements[position].extra_variables.get(&host.id));
        stack
    }

    /// Returns the variables that the `hosts` of a play see.
    pub(crate) fn of_pattern(
        project: &'p Project,
        fleet: &'p Fleet,
        play: &Play,
        extra: Option<&Arc<Segment>>,
    ) -> Self {
        let mut stack = Self::empty(project, fleet);
        stack.add_play(play, extra);
        // A default such as that of `target | default('web')` is the usual case.
        stack.unseen_source = None;
        stack.hides = Hides::Nothing;
        stack
    }

    /// Returns the variables in one scope of its play.
    pub(crate) fn within(&self, scope: &'p Scope) -> Self {
        let mut stack = Self { parameters: Some(&scope.parameters), ..self.clone() };
        stack.add(1, std::slice::from_ref(&scope.defaults));
        stack.add(
            stack.segments.len(),
            &[Arc::clone(&scope.variables), Arc::clone(&scope.parameters)],
        );
        stack
    }

    /// Adds the `vars` of a task and of those around it.
    pub(crate) fn with_task_variables(
        mut self,
        [variables, parameters]: &[Arc<Segment>; 2],
    ) -> Self {
        self.add(self.segments.len() - 1, std::slice::from_ref(variables));
        self.add(self.segments.len(), std::slice::from_ref(parameters));
        self
    }

    fn extra_definition(&self, name: Key) -> Option<&Arc<Definition>> {
        self.project.extra_variables.get(name).or_else(|| self.extra.as_ref()?.get(name))
    }

    /// Returns the variable that wins for a name.
    pub(crate) fn definition(&self, name: Key) -> Option<Arc<Definition>> {
        if let Some(definition) = self.extra_definition(name) {
            return Some(Arc::clone(definition));
        }
        let layers = &self.project.layers;
        let mut definitions = self.segments.iter().filter_map(|segment| segment.get(name));
        if !layers.merges_maps {
            return definitions.next_back().cloned();
        }
        let weakest = Arc::clone(definitions.next()?);
        Some(definitions.fold(weakest, |below, above| layers.joined(&below, above)))
    }

    /// Whether `hash_behaviour = merge` may give something else than merging all levels in order.
    ///
    /// Ansible first merges some neighboring levels, so a string between two maps may or may not hide the lower one.
    /// The `vars` of an import replace those of its plays, and the `vars` of nested tasks replace each other.
    pub(crate) fn has_unclear_merge(&self, name: Key) -> bool {
        if !self.project.layers.merges_maps {
            return false;
        }
        let levels = self.segments.iter().flat_map(|segment| &segment.levels);
        let written: Vec<_> =
            levels.filter_map(|level| Some((level, level.layer.values.get(name)?))).collect();
        let Some(((_, winner), lower)) = written.split_last() else { return false };
        let is_inline = |level: &Level| level.rank >= Rank::Play && !level.layer.is_whole_file;
        let in_play = written.iter().filter(|(level, _)| level.rank == Rank::Play).count();
        let inline = written.iter().filter(|(level, _)| is_inline(level)).count();
        let hides_lower =
            |at: usize| lower[..at].iter().any(|(_, below)| hides_map(below, lower[at].1));
        winner.as_map().is_some()
            && (in_play > 1 || inline - in_play > 1 || (0..lower.len()).any(hides_lower))
    }

    pub(crate) const fn is_in_play(&self) -> bool {
        self.play.is_some()
    }

    /// Says what may replace the value of a name during a run, if anything does.
    pub(crate) fn setter_of(&self, name: Key) -> Option<Setter> {
        let effects = &self.project.plays.all[self.play?].effects;
        let is_parameter = self.parameters.is_some_and(|parameters| parameters.get(name).is_some());
        let is_of_task = effects.set_names.contains(&name) && !is_parameter
            || self.is_of_task && effects.local_names.contains(&name);
        let mut candidates = self.open_files.iter().flat_map(|file| &file.candidates);
        let setter = if is_of_task {
            Setter::Task
        } else if candidates.any(|layer| layer.values.get(name).is_some())
            && !self.is_above_files(name)
        {
            Setter::VariableFile
        } else {
            return None;
        };
        self.extra_definition(name).is_none().then_some(setter)
    }

    /// Lists its levels, strongest first.
    fn levels(&self) -> impl Iterator<Item = &Level> {
        self.segments.iter().rev().flat_map(|segment| segment.levels.iter().rev())
    }

    /// Whether a name has a definition that beats `vars_files`.
    fn is_above_files(&self, name: Key) -> bool {
        self.levels()
            .any(|level| level.rank > Rank::PlayFile && level.layer.values.get(name).is_some())
    }

    /// Whether a file that Strata cannot see may replace the definition of a name.
    fn may_be_replaced(&self, name: Key) -> bool {
        let text = name.as_str().unwrap_or_default();
        let mut above = self.levels().take_while(|level| level.layer.values.get(name).is_none());
        let has_absent_file = self.open_files.iter().any(|file| file.candidates.is_empty());
        self.extra_definition(name).is_none()
            && (self.hides.covers(text) && above.any(|level| level.layer.hides.covers(text))
                || has_absent_file && !self.is_above_files(name))
    }

    /// Returns the variable behind the reason for an unknown value, and whether it simply has no definition here.
    pub(crate) fn cause_of(&self, reason: &str) -> Option<(String, bool)> {
        self.causes.borrow().get(reason).cloned()
    }

    /// Evaluates the name of a file in a scope of its play. The result may have a `*`.
    pub(crate) fn path(&self, scope: &'p Scope, written: &Value) -> Option<Value> {
        let stack = Self { is_of_task: true, is_of_path: true, ..self.within(scope) };
        Evaluator::new(&stack, &self.project.layers.templates).evaluate(written).ok()
    }

    /// Whether one of some conditions is certainly false. `scope` is that of the task which has inherited them.
    pub(crate) fn rules_out(&self, conditions: &[Condition], scope: usize) -> bool {
        if conditions.is_empty() {
            return false;
        }
        let stack = Self { is_cautious: true, ..self.clone() };
        conditions.iter().any(|condition| {
            stack.condition(&condition.expression, condition.scope.unwrap_or(scope))
                == Some(Value::bool(false))
        })
    }

    /// Evaluates one expression of a `when` in a scope of its play. Returns `None` if it is unknown or fails.
    pub(crate) fn condition(&self, expression: &Value, scope: usize) -> Option<Value> {
        let Some(text) = expression.as_str() else { return Some(expression.clone()) };
        let scope = &self.project.plays.all[self.play?].scopes[scope];
        let stack = Self { is_of_task: true, ..self.within(scope) };
        Evaluator::new(&stack, &self.project.layers.templates)
            .expression(text, expression.origin())
            .ok()
    }

    fn empty(project: &'p Project, fleet: &'p Fleet) -> Self {
        Self {
            project,
            fleet,
            host: None,
            play: None,
            directory: None,
            segments: Vec::new(),
            parameters: None,
            extra: None,
            unseen_source: None,
            lacks_only_roles: false,
            hides: Hides::Nothing,
            open_files: Vec::new(),
            is_cautious: false,
            task: None,
            is_of_task: false,
            is_of_path: false,
            causes: RefCell::default(),
        }
    }

    fn add(&mut self, position: usize, segments: &[Arc<Segment>]) {
        self.hides = segments.iter().map(|segment| segment.hides).fold(self.hides, Hides::max);
        self.segments.splice(position..position, segments.iter().cloned());
    }

    fn add_play(&mut self, play: &Play, extra: Option<&Arc<Segment>>) {
        self.extra = extra.cloned();
        self.add(0, std::slice::from_ref(&play.defaults));
        self.add(self.segments.len(), std::slice::from_ref(&play.variables));
        for entry in &play.variable_files {
            self.add_variable_file(play, entry);
        }
        self.add(self.segments.len(), std::slice::from_ref(&play.exports));
        self.segments.extend(extra.cloned());
        if self.unseen_source.is_none() {
            self.lacks_only_roles = play.effects.unseen_source.is_none();
            self.unseen_source = play.effects.any_unseen_source();
        }
    }

    /// Adds the first of some files that exists. Their names see only the variables so far.
    fn add_variable_file(&mut self, play: &Play, entry: &VariableFile) {
        let layers = &self.project.layers;
        let mut is_missing = true;
        for written in &entry.alternatives {
            let text = written.as_str().unwrap_or_default().replace("{{ playbook_dir }}/", "");
            let name = Evaluator::new(self, &layers.templates).evaluate(&Value::string(text));
            let Some(name) = name.as_ref().ok().and_then(Value::as_str) else {
                is_missing = false;
                break;
            };
            if let Some(layer) = layers.of_vars_files(&play.file, name) {
                let level =
                    Level::new(Rank::PlayFile, &format!("play in {}", play.file).into(), layer);
                return self.add(self.segments.len(), &[layers.segment(vec![level])]);
            }
        }
        let name = entry.alternatives.first().and_then(Value::as_str).unwrap_or_default();
        if layers.store.given.assumes_missing(name) {
            return;
        }
        let candidates = if is_missing { Vec::new() } else { entry.candidates.clone() };
        if candidates.is_empty() || candidates.iter().any(|layer| layer.is_encrypted) {
            self.unseen_source.get_or_insert_with(|| format!("the `vars_files` of {}", play.file));
        }
        self.open_files.push(OpenFile { name: name.to_owned(), candidates });
    }

    fn unknown(&self, name: &str, why: &str, is_missing: bool) -> Binding {
        let reason = format!("`{name}` {why}");
        self.causes.borrow_mut().insert(reason.clone(), (name.to_owned(), is_missing));
        Binding::Unknown(reason)
    }

    fn magic(&self, name: &str) -> Option<Value> {
        let inventory = &self.fleet.inventory;
        let names_of = |ids: &[usize]| {
            Value::list(
                ids.iter().map(|id| Value::string(&inventory.hosts[*id].name)).collect::<Vec<_>>(),
            )
        };
        let is_static = self.fleet.real_hosts == inventory.hosts.len();
        let host = self.host.filter(|host| !host.is_stand_in);
        Some(match name {
            "groups" if is_static => {
                let groups = inventory
                    .groups
                    .iter()
                    .map(|group| (Key::new(&group.name), names_of(&group.hosts)));
                self.fleet.groups.get_or_init(|| Value::map(groups.collect::<Map>())).clone()
            }
            "ansible_play_hosts_all" if is_static => {
                let placement = self.fleet.placements.get(self.play?)?;
                let hosts = placement
                    .hosts
                    .as_ref()
                    .filter(|_| placement.extra_variables.is_empty() && !placement.is_open)?;
                names_of(Some(hosts).filter(|hosts| !hosts.contains(&self.fleet.implicit_host()))?)
            }
            "group_names" => {
                Value::list(host?.groups.iter().map(Value::string).collect::<Vec<_>>())
            }
            "inventory_hostname" => Value::string(&host?.limit),
            "inventory_hostname_short" => Value::string(short_name(&host?.limit)),
            _ => return None,
        })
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
        if let Some(binding) = self.task.and_then(|task| task.loop_variable(name)) {
            return binding;
        }
        // A name that was never interned is in no file.
        let key = Key::known(name);
        let fact = || self.project.layers.store.given.fact(&self.host?.limit, name);
        if let Some(setter) = key.and_then(|key| self.setter_of(key)) {
            return self.unknown(name, &format!("may be set by {}", setter.noun()), false);
        } else if key.is_some_and(|key| self.has_unclear_merge(key)) {
            return self.unknown(name, UNCLEAR_MERGE, false);
        } else if let Some(definition) = key.and_then(|key| self.definition(key)) {
            if self.is_cautious && self.may_be_replaced(definition.entry.key) {
                return self.unknown(name, "may be replaced by an unseen file", false);
            }
            return Binding::Written(definition.entry.value.clone());
        } else if let Some(value) = self.task.and_then(|task| task.supplied(name)).or_else(fact) {
            return Binding::Final(value);
        } else if self.is_of_path && ["inventory_dir", "playbook_dir", "role_path"].contains(&name)
        {
            // With two parts, `dirname` leaves one.
            return Binding::Final(Value::text("*/*"));
        } else if OF_RUN.split(' ').any(|own| own == name) {
            return self.unknown(name, "depends on the run", false);
        } else if OF_FACTS.iter().any(|start| name.starts_with(start)) {
            return self.unknown(name, "is a fact", false);
        }
        // An absent role hardly has what the repository had to define before.
        let is_removed = self.lacks_only_roles
            && self.task.zip(key).is_some_and(|(task, key)| task.removed.contains(&key));
        match &self.unseen_source {
            _ if self.hides.covers(name) => {
                self.unknown(name, "may come from an encrypted file", true)
            }
            Some(source) if !is_removed => {
                self.unknown(name, &format!("may come from {source}"), true)
            }
            _ => Binding::Undefined,
        }
    }

    fn find_of_host(&self, host: &str, name: &str) -> Binding {
        let Some(id) = self.fleet.inventory.host(host) else { return Binding::Undefined };
        if self.play.is_some()
            && Key::known(name).is_some_and(|key| self.project.set_names.contains(&key))
        {
            return self.unknown(name, "may be set by a task", false);
        }
        let host = &self.project.hosts()[self.fleet.first_host + id];
        Self::of_host(self.project, host, self.directory).find(name)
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

    fn read(&self, folder: &str, name: &str) -> Result<Arc<str>, String> {
        let Lookup { files, text } = match self.task {
            Some(task) => self.project.look_up_in(&task.search_path, folder, name),
            None => self.project.look_up(self.play, folder, name),
        };
        let reason = match text {
            Ok(text) => return Ok(text),
            Err(reason) => reason.to_owned(),
        };
        self.causes.borrow_mut().insert(reason.clone(), ("lookup".to_owned(), files.is_empty()));
        Err(reason)
    }

    fn include(&self, name: &str) -> Result<Option<TemplateFile>, String> {
        let task = self.task.filter(|task| task.template_directory.is_some());
        let task =
            task.ok_or("Strata follows `include` and `import` only in the template of a task")?;
        let directories: Vec<_> =
            task.search_path.iter().chain(&task.template_directory).cloned().collect();
        let Lookup { files, text } = self.project.look_up_in(&directories, "templates", name);
        let Some(path) = files.first() else { return Ok(None) };
        let path = self.project.layers.store.files.display(path).into();
        Ok(Some(TemplateFile { path, text: text? }))
    }

    fn has_plugins(&self) -> bool {
        self.project.has_plugins
    }

    fn peers(&self) -> Option<Peers> {
        Some(Peers {
            first_host: self.fleet.first_host,
            directory: self.directory,
            is_in_play: self.is_in_play(),
        })
    }
}

/// Whether a merge replaces a map, at any depth, by something else.
fn hides_map(below: &Value, above: &Value) -> bool {
    let Some(lower) = below.as_map() else { return false };
    let Some(upper) = above.as_map() else { return true };
    lower.iter().any(|entry| upper.get(entry.key).is_some_and(|own| hides_map(&entry.value, own)))
}
