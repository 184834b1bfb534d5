//! Finds the roles of one play, and makes a scope for each use of one.
//!
//! A role sees the `defaults` and `vars` of all public roles of its play. Above those, it has the ones of its
//! dependencies, of the roles that use it, and its own.

use std::sync::Arc;

use hashbrown::HashSet;
use strata_files::path;
use strata_value::{Map, Origin, Value};

use super::playbooks::{Loader, MAX_DEPTH};
use super::steps::{Keywords, Phase};
use super::{Action, Condition, Effects, Scope, member, members, without_repeats};
use crate::jinja::is_template;
use crate::layers::{Level, Rank};
use crate::search::Search;
use crate::shape::{self, TOP};

/// The most uses of roles in one play. Shared dependencies can double them at each step.
const MAX_USES: usize = 5_000;

/// Collects the roles and the tasks of one play.
pub(super) struct PlayReader<'r, 'l> {
    pub loader: &'r mut Loader<'l>,
    /// The directory of the playbook.
    pub directory: &'r str,
    pub scopes: Vec<Scope>,
    pub effects: Effects,
    pub defaults: Vec<Level>,
    pub exports: Vec<Level>,
    /// The files that only a chain of computed names leads to, each with its scope.
    pub guessed_files: HashSet<(String, usize)>,
    pub files_read: usize,
    uses_of_roles: usize,
}

/// Where the reader is, with all that an entry there inherits.
#[derive(Clone, Default)]
pub(super) struct Position {
    /// The files that are being read, outermost first.
    pub files: Vec<String>,
    /// The line of the playbook that has led here.
    pub line: usize,
    pub scope: usize,
    /// The roles around it, outermost first.
    pub roles: Vec<Arc<Role>>,
    pub conditions: Vec<Condition>,
    /// The `vars` of blocks and static imports.
    pub variables: Vec<Level>,
    /// The `vars` of dynamic includes.
    pub parameters: Vec<Level>,
    /// Whether a dynamic include has led here, so that Ansible reads this only during the run.
    pub is_dynamic: bool,
    /// Whether a name with an unknown part has led here, which may mean another file.
    pub is_guessed: bool,
    pub keywords: Keywords,
}

/// One use of a role.
pub(super) struct Role {
    pub name: String,
    pub directory: String,
    defaults: Vec<Level>,
    variables: Vec<Level>,
    /// The `vars` of its dependencies, and then its own.
    exports: Vec<Level>,
    /// The `vars` of its entry.
    entry_variables: Option<Level>,
    parameters: Option<Level>,
    /// Its entry in `roles` or `dependencies`, with the file that has it.
    entry: Option<(Value, String)>,
    dependencies: Vec<Arc<Role>>,
}

impl Position {
    pub(super) fn of_play(file: &str, line: usize, conditions: Vec<Condition>) -> Self {
        Self { files: vec![file.to_owned()], line, conditions, ..Self::default() }
    }

    pub(super) fn in_phase(&self, phase: Phase) -> Self {
        let mut inner = self.clone();
        inner.keywords.phase = phase;
        if phase == Phase::Handlers {
            inner.keywords.skip_reason = Some("only a change runs the handler");
        }
        inner
    }

    /// Adds the conditions and the keywords in the entry of a role.
    fn add_entry(&mut self, entry: &Value) {
        let conditions = members(member(entry, "when")).into_iter();
        self.conditions.extend(conditions.map(|expression| Condition { expression, scope: None }));
        self.keywords.inherit(entry);
    }

    pub(super) fn file(&self) -> &str {
        &self.files[self.files.len() - 1]
    }
}

impl Role {
    fn all_defaults(&self) -> Vec<Level> {
        let mut levels: Vec<_> =
            self.dependencies.iter().flat_map(|role| role.all_defaults()).collect();
        levels.extend(self.defaults.iter().cloned());
        levels
    }

    fn conditions(&self) -> Vec<Value> {
        members(self.entry.as_ref().and_then(|(entry, _)| member(entry, "when")))
    }

    /// Whether Ansible takes both for the same use of a role.
    fn is_like(&self, other: &Self) -> bool {
        let values = |level: &Option<Level>| level.as_ref().map(|level| level.layer.values.clone());
        self.directory == other.directory
            && self.conditions() == other.conditions()
            && values(&self.parameters) == values(&other.parameters)
            && values(&self.entry_variables) == values(&other.entry_variables)
    }
}

/// Lists some dependencies, each after its own. One that comes again keeps its first place.
fn add_in_order<'r>(dependencies: &'r [Arc<Role>], ordered: &mut Vec<&'r Role>) {
    for role in dependencies {
        if !ordered.iter().any(|known| known.is_like(role)) {
            add_in_order(&role.dependencies, ordered);
            ordered.push(role);
        }
    }
}

impl<'r, 'l> PlayReader<'r, 'l> {
    pub(super) fn new(loader: &'r mut Loader<'l>, directory: &'r str, play: &Position) -> Self {
        let own =
            Scope { line: play.line, conditions: play.conditions.clone(), ..Scope::default() };
        Self {
            loader,
            directory,
            scopes: vec![own],
            effects: Effects::default(),
            defaults: Vec::new(),
            exports: Vec::new(),
            guessed_files: HashSet::new(),
            files_read: 0,
            uses_of_roles: 0,
        }
    }

    /// Reads the entries of `roles`. The roles that their tasks import come after all of them.
    pub(super) fn listed_roles(&mut self, entries: &[Value], play: &Position) {
        let mut roles = Vec::new();
        for entry in entries {
            let position = Position { line: self.loader.line_of(entry), ..play.clone() };
            for (name, position) in self.role_names(name_in(entry), &position) {
                let Some(role) = self.role_of_entry(entry, &name, &position, &[]) else { continue };
                if self.loader.config.has_private_role_variables != Some(true) {
                    self.publish(&role, &position);
                }
                roles.push((role, position));
            }
        }
        for (role, position) in roles {
            self.enter(&role, &position, None);
        }
    }

    /// Reads the arguments of `include_role` or `import_role`.
    pub(super) fn included_role(
        &mut self,
        name: &Value,
        arguments: &Value,
        is_public: bool,
        position: &Position,
    ) {
        let part = |option| member(arguments, option);
        let parts = [part("defaults_from"), part("vars_from")];
        let Some(role) = self.role(name, parts, position, &[]) else {
            return self.add_unread("role", name, position);
        };
        let role = Arc::new(role);
        // The parameters of the role that has the task beat the task's `vars`.
        let mut inner = position.clone();
        inner.parameters.extend(position.roles.last().and_then(|user| user.parameters.clone()));
        self.enter(&role, &inner, member(arguments, "tasks_from"));
        if is_public {
            self.publish(&role, position);
        }
    }

    /// Lists the names that a role may have, each with the way to it.
    pub(super) fn role_names(
        &mut self,
        written: &Value,
        position: &Position,
    ) -> Vec<(Value, Position)> {
        if !written.as_str().is_some_and(is_template) {
            return vec![(written.clone(), position.clone())];
        }
        let user = position.roles.last().map(|role| &role.directory);
        let search = Search { folder: "roles", directories: self.parents_of_roles(user) };
        let mut names = Vec::new();
        for (name, inner) in self.targets(written, &search, position) {
            names.push((Value::string(name).at(written.origin()), inner));
        }
        names
    }

    /// Lets all tasks of the play see the variables of a role.
    fn publish(&mut self, role: &Role, position: &Position) {
        if position.keywords.outer.is_none() {
            self.defaults.extend(role.all_defaults());
            self.exports.extend(role.exports.iter().cloned());
            return;
        }
        // After a dynamic include, only later tasks see them. They do on all hosts, even if a condition spares some.
        let keywords = Keywords { outer: None, ..position.keywords.clone() };
        let of_play = Position { scope: 0, conditions: Vec::new(), keywords, ..position.clone() };
        for level in role.all_defaults().iter().chain(&role.exports) {
            let name = Value::string(format!("{TOP}{}", level.layer.file));
            self.load_at_any_time(&name, &Search::new("vars", &[".".to_owned()]), &of_play);
        }
    }

    /// Reads a role's name, or a map with its name and its parameters. `users` are the directories of those that depend on it.
    fn role_of_entry(
        &mut self,
        entry: &Value,
        name: &Value,
        position: &Position,
        users: &[String],
    ) -> Option<Arc<Role>> {
        let mut parameters = Vec::new();
        for entry in entry.as_map().into_iter().flatten() {
            if !entry.key.as_str().is_some_and(is_keyword_of_role) {
                parameters.push(entry.clone());
            }
        }
        let owner = format!("role {}, in {}", name.as_str()?, position.file()).into();
        let layer = self.loader.layers.of_section(position.file(), &Map::new(parameters));
        let parameters = layer.map(|layer| Level::new(Rank::Parameters, &owner, layer));
        let entry_variables = self.loader.level_of(entry, position.file(), Rank::Role, &owner);
        let Some(role) = self.role(name, [None, None], position, users) else {
            let mut inner = position.clone();
            inner.add_entry(entry);
            inner.variables.extend(entry_variables.into_iter().chain(parameters));
            self.add_unread("role", name, &inner);
            return None;
        };
        let entry = Some((entry.clone(), position.file().to_owned()));
        let role = Role { entry_variables, parameters, entry, ..role };
        Some(Arc::new(role))
    }

    /// `parts` are the files to read instead of `main` in `defaults` and in `vars`.
    fn role(
        &mut self,
        written: &Value,
        parts: [Option<&Value>; 2],
        position: &Position,
        users: &[String],
    ) -> Option<Role> {
        // An old dependency may be `source,version,name`.
        let name = written.as_str()?.rsplit(',').next()?;
        if !shape::is_exact(&shape::of_written(name)) {
            self.effects.has_unknown_role = true;
            self.effects
                .unseen_source
                .get_or_insert_with(|| "a role with a computed name".to_owned());
            return None;
        }
        let user = users.last().or(position.roles.last().map(|role| &role.directory));
        let places = self.places_of(name, user);
        let Some(directory) = places.iter().find(|place| self.is_role(place)).cloned() else {
            // Without its files, a submodule is an empty directory.
            if !places.iter().any(|place| self.loader.layers.store.files.exists(place)) {
                let name = Value::string(name).at(written.origin());
                self.add_missing("role", &name, places, true, position);
            }
            self.effects.absent_roles.insert(name.to_owned());
            return None;
        };
        let name = name.trim_start_matches(TOP).trim_start_matches("./");
        self.uses_of_roles += 1;
        if users.contains(&directory) || users.len() > MAX_DEPTH {
            let message = format!("the role `{name}` depends on itself");
            self.loader.error(
                position.file(),
                written.origin(),
                &message,
                "remove one of the dependencies",
            );
            return None;
        } else if self.uses_of_roles > MAX_USES {
            let message = format!("a play uses roles more than {MAX_USES} times");
            self.refuse_play(position, &message);
            return None;
        }
        let owner = format!("role {name}").into();
        let variables = self.levels_in(&directory, "vars", parts[1], &owner, position);
        let dependencies = self.dependencies(&directory, position, users);
        let mut ordered = Vec::new();
        add_in_order(&dependencies, &mut ordered);
        let exports = ordered.iter().flat_map(|role| &role.exports).chain(&variables);
        Some(Role {
            name: name.to_owned(),
            defaults: self.levels_in(&directory, "defaults", parts[0], &owner, position),
            exports: without_repeats(exports.cloned().collect()),
            variables,
            entry_variables: None,
            parameters: None,
            entry: None,
            dependencies,
            directory,
        })
    }

    /// Reports that the play is beyond a limit.
    pub(super) fn refuse_play(&mut self, position: &Position, message: &str) {
        self.loader.error(&position.files[0], Origin::NONE, message, "split the play");
    }

    fn levels_in(
        &mut self,
        role: &str,
        folder: &str,
        part: Option<&Value>,
        owner: &Arc<str>,
        position: &Position,
    ) -> Vec<Level> {
        let rank = if folder == "defaults" { Rank::RoleDefaults } else { Rank::Role };
        let mut levels = Vec::new();
        if let Some(name) = part.filter(|name| name.as_str().is_some_and(is_template)) {
            let search = Search { folder: "vars", directories: vec![path::join(role, folder)] };
            self.load_at_any_time(&with_extension(name), &search, position);
            return levels;
        }
        let name = part.and_then(Value::as_str).unwrap_or("main");
        for layer in self.loader.layers.named(&path::join(role, folder), name) {
            if layer.errors.has_errors() {
                self.effects.unseen_source.get_or_insert_with(|| format!("`{}`", layer.file));
                self.loader.plays.errors.insert(layer.file.clone(), layer.errors.clone());
            }
            levels.push(Level::new(rank, owner, layer));
        }
        levels
    }

    fn dependencies(
        &mut self,
        directory: &str,
        position: &Position,
        users: &[String],
    ) -> Vec<Arc<Role>> {
        let users = [users, &[directory.to_owned()]].concat();
        let mut roles = Vec::new();
        for file in self.loader.layers.store.variable_files(&path::join(directory, "meta"), "main")
        {
            let Some(meta) = self.loader.value_in(&file) else { continue };
            let mut position = position.clone();
            position.files.push(file);
            for entry in members(member(&meta, "dependencies")) {
                roles.extend(self.role_of_entry(&entry, name_in(&entry), &position, &users));
            }
        }
        roles
    }

    /// Lists where Ansible looks for a role. `user` is the directory of the role that names it.
    fn places_of(&self, name: &str, user: Option<&String>) -> Vec<String> {
        let config = self.loader.config;
        let mut candidates = Vec::new();
        if let [namespace, collection, role] = name.split('.').collect::<Vec<_>>()[..] {
            let inside = format!("ansible_collections/{namespace}/{collection}/roles/{role}");
            let beside = path::join(self.directory, "collections");
            candidates.extend(
                [&beside]
                    .into_iter()
                    .chain(&config.collections_path)
                    .map(|top| path::join(top, &inside)),
            );
        }
        let search = Search { folder: "roles", directories: self.parents_of_roles(user) };
        candidates.extend(search.places(name, &self.loader.layers.store));
        candidates
    }

    fn parents_of_roles(&self, user: Option<&String>) -> Vec<String> {
        let Loader { config, home, .. } = &*self.loader;
        let mut parents = vec![path::join(self.directory, "roles")];
        parents.extend(config.roles_path.iter().cloned());
        parents.extend(user.map(|directory| path::parent(directory).to_owned()));
        // The last is not among Ansible's, but a wrapper or `ANSIBLE_ROLES_PATH` often adds it.
        parents.extend([self.directory.to_owned(), (*home).to_owned(), path::join(home, "roles")]);
        parents
    }

    fn is_role(&self, directory: &str) -> bool {
        let folders =
            ["tasks", "defaults", "vars", "meta", "handlers", "templates", "files", "library"];
        let store = &self.loader.layers.store;
        folders.iter().any(|folder| store.is_directory(&path::join(directory, folder)))
    }

    /// Adds the scopes of a role and of its dependencies, and reads their tasks.
    fn enter(&mut self, role: &Arc<Role>, outer: &Position, first_tasks: Option<&Value>) {
        let mut position = outer.clone();
        position.roles.push(Arc::clone(role));
        if let Some((entry, file)) = &role.entry {
            position.add_entry(entry);
            position.keywords.sources.push(file.clone());
        }
        for dependency in &role.dependencies {
            self.enter(dependency, &position, None);
        }
        position.scope = self.scopes.len();
        self.scopes.push(self.scope_of(role, &position));

        let store = &self.loader.layers.store;
        let folder = path::join(&role.directory, "tasks");
        let name = first_tasks.cloned().unwrap_or(Value::text("main"));
        if let Some(text) = name.as_str().filter(|text| !is_template(text)) {
            let files = store.variable_files(&folder, text);
            if files.is_empty() && first_tasks.is_some() {
                self.add_missing("file", &name, vec![path::join(&folder, text)], true, outer);
            }
            for file in files {
                self.task_file(&file, &name, &position);
            }
        } else {
            let search = Search { folder: "tasks", directories: vec![folder] };
            for (file, inner) in self.targets(&with_extension(&name), &search, &position) {
                self.task_file(&file, &name, &inner);
            }
        }
        for file in store.variable_files(&path::join(&role.directory, "handlers"), "main") {
            self.task_file(&file, &Value::NULL, &position.in_phase(Phase::Handlers));
        }
    }

    fn scope_of(&self, role: &Role, position: &Position) -> Scope {
        let users = &position.roles[..position.roles.len() - 1];
        let mut defaults: Vec<_> =
            role.dependencies.iter().flat_map(|dependency| dependency.all_defaults()).collect();
        let mut variables = Vec::new();
        let mut parameters = Vec::new();
        for user in users {
            defaults.extend(user.defaults.iter().cloned());
            variables.extend(user.entry_variables.iter().chain(&user.variables).cloned());
            parameters.extend(user.parameters.clone());
        }
        defaults.extend(role.defaults.iter().cloned());
        variables.extend(role.exports.iter().cloned());
        variables.extend(role.entry_variables.iter().chain(&position.variables).cloned());
        parameters.extend(role.parameters.iter().chain(&position.parameters).cloned());

        let layers = self.loader.layers;
        let mut chain =
            std::iter::successors(position.keywords.outer.clone(), |it| it.keywords.outer.clone());
        Scope {
            role: Some(role.name.clone()),
            directories: position.roles.iter().rev().map(|role| role.directory.clone()).collect(),
            line: position.line,
            defaults: layers.segment(without_repeats(defaults)),
            variables: layers.segment(without_repeats(variables)),
            parameters: layers.segment(parameters),
            conditions: position.conditions.clone(),
            choice: chain.find(|step| matches!(step.action, Action::Choice { .. })),
        }
    }
}

fn name_in(entry: &Value) -> &Value {
    ["role", "name", "src"].iter().find_map(|key| member(entry, key)).unwrap_or(entry)
}

/// In the entry of a role, these set no variable.
fn is_keyword_of_role(name: &str) -> bool {
    ["name", "role", "tags", "vars", "when"].contains(&name) || super::arguments::is_inherited(name)
}

/// The name of a file in a role may lack its extension.
fn with_extension(name: &Value) -> Value {
    let name_or = |end| format!("{}{end}{}", name.as_str().unwrap_or_default(), shape::OR);
    Value::string([".yml", ".yaml", ".json", ""].map(name_or).concat()).at(name.origin())
}
