//! Finds the roles of one play, and makes a scope for each use of one.
//!
//! A role sees the `defaults` and `vars` of all public roles of its play. Above those, it has the ones of its
//! dependencies, of the roles that use it, and its own.

use std::sync::Arc;

use hashbrown::HashSet;
use strata_files::path;
use strata_value::{Map, Value};

use super::playbooks::{Loader, MAX_DEPTH};
use super::steps::Keywords;
use super::{Condition, Effects, Scope, Target, Use, member, members, without_repeats};
use crate::jinja::is_template;
use crate::layers::{Level, Rank};

/// The most uses of roles in one play. Shared dependencies can double them at each step.
const MAX_USES: usize = 5_000;

/// In the entry of a role, these set no variable.
const KEYWORDS: &str = "any_errors_fatal become become_exe become_flags become_method become_user \
    check_mode collections connection debugger delegate_facts delegate_to diff environment \
    ignore_errors ignore_unreachable module_defaults name no_log port remote_user role run_once \
    tags throttle timeout vars when";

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
    uses_of_roles: usize,
}

/// Where the reader is, with all that an entry there inherits.
#[derive(Clone)]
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
    /// Whether a computed name has led here, which may mean another file.
    pub is_guessed: bool,
    pub is_of_handlers: bool,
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
    conditions: Vec<Value>,
    dependencies: Vec<Arc<Role>>,
}

impl Position {
    pub(super) fn of_play(file: &str, line: usize, conditions: Vec<Condition>) -> Self {
        let files = vec![file.to_owned()];
        Self {
            files,
            line,
            scope: 0,
            roles: Vec::new(),
            conditions,
            variables: Vec::new(),
            parameters: Vec::new(),
            is_dynamic: false,
            is_guessed: false,
            is_of_handlers: false,
            keywords: Keywords::default(),
        }
    }

    pub(super) fn in_handlers(&self) -> Self {
        let keywords =
            Keywords { doubt: Some("only a change runs the handler"), ..self.keywords.clone() };
        Self { is_of_handlers: true, keywords, ..self.clone() }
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

    /// Whether Ansible takes both for the same use of a role.
    fn is_like(&self, other: &Self) -> bool {
        let values = |level: &Option<Level>| level.as_ref().map(|level| level.layer.values.clone());
        self.directory == other.directory
            && self.conditions == other.conditions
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
            uses_of_roles: 0,
        }
    }

    /// Reads the entries of `roles`. The roles that their tasks import come after all of them.
    pub(super) fn listed_roles(&mut self, entries: &[Value], play: &Position) {
        let mut roles = Vec::new();
        for entry in entries {
            let mut position = Position { line: self.loader.line_of(entry), ..play.clone() };
            position.keywords.inherit(entry);
            let Some(role) = self.role_of_entry(entry, &position, &[]) else { continue };
            if self.loader.config.has_private_role_variables != Some(true) {
                self.publish(&role);
            }
            roles.push((role, position));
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
        let part = |option| member(arguments, option).and_then(Value::as_str);
        let parts = [part("defaults_from"), part("vars_from")];
        let Some(role) = self.role(name, parts, position, &[]) else { return };
        let role = Arc::new(role);
        // The parameters of the role that has the task beat the task's `vars`.
        let mut inner = position.clone();
        inner.parameters.extend(position.roles.last().and_then(|user| user.parameters.clone()));
        self.enter(&role, &inner, member(arguments, "tasks_from"));
        if is_public && position.is_dynamic {
            self.publish_during_run(&role, position);
        } else if is_public {
            self.publish(&role);
        }
    }

    pub(super) fn add_use(&mut self, target: Target, position: &Position) {
        self.effects.uses.push(Use {
            target,
            scope: position.scope,
            conditions: position.conditions.clone(),
        });
    }

    fn publish(&mut self, role: &Role) {
        self.defaults.extend(role.all_defaults());
        self.exports.extend(role.exports.iter().cloned());
    }

    /// Only later tasks see the variables of the role. They see them on all hosts, even if a condition spares some.
    fn publish_during_run(&mut self, role: &Role, position: &Position) {
        let of_play = Position { scope: 0, conditions: Vec::new(), ..position.clone() };
        for level in role.all_defaults().iter().chain(&role.exports) {
            self.may_load(&level.layer.file);
            let path = level.layer.file.clone();
            self.add_use(Target::File { path, name: Value::NULL }, &of_play);
        }
    }

    /// Reads a role's name, or a map with its name and its parameters. `users` are the directories of those that depend on it.
    fn role_of_entry(
        &mut self,
        entry: &Value,
        position: &Position,
        users: &[String],
    ) -> Option<Arc<Role>> {
        let name =
            ["role", "name", "src"].iter().find_map(|key| member(entry, key)).unwrap_or(entry);
        let mut role = self.role(name, [None, None], position, users)?;
        let mut parameters = Vec::new();
        for entry in entry.as_map().into_iter().flatten() {
            if !KEYWORDS.split(' ').any(|keyword| entry.key.as_str() == Some(keyword)) {
                parameters.push(entry.clone());
            }
        }
        let owner = format!("role {}, in {}", role.name, position.file()).into();
        let layer = self.loader.layers.of_section(position.file(), &Map::new(parameters));
        role.parameters = layer.map(|layer| Level::new(Rank::Parameters, &owner, layer));
        role.entry_variables = self.loader.level_of(entry, position.file(), Rank::Role, &owner);
        role.conditions = members(member(entry, "when"));
        Some(Arc::new(role))
    }

    /// `parts` are the files to read instead of `main` in `defaults` and in `vars`.
    fn role(
        &mut self,
        written: &Value,
        parts: [Option<&str>; 2],
        position: &Position,
        users: &[String],
    ) -> Option<Role> {
        // An old dependency may be `source,version,name`.
        let name = written.as_str()?.rsplit(',').next()?.trim_start_matches("{{ playbook_dir }}/");
        if is_template(name) {
            self.effects
                .unseen_source
                .get_or_insert_with(|| "a role with a computed name".to_owned());
            self.add_use(Target::Role(written.clone()), position);
            return None;
        }
        let user = users.last().or(position.roles.last().map(|role| &role.directory));
        let places = self.places_of(name, user);
        let Some(directory) = places.iter().find(|place| self.is_role(place)).cloned() else {
            self.add_missing(
                "role",
                &Value::string(name).at(written.origin()),
                places,
                true,
                position,
            );
            self.effects.absent_roles.insert(name.to_owned());
            return None;
        };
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
            self.loader.error(
                &position.files[0],
                strata_value::Origin::NONE,
                &message,
                "split the play",
            );
            return None;
        }
        let owner = format!("role {name}").into();
        let variables = self.levels_in(&directory, "vars", parts[1], &owner);
        let dependencies = self.dependencies(&directory, position, users);
        let mut ordered = Vec::new();
        add_in_order(&dependencies, &mut ordered);
        let exports = ordered.iter().flat_map(|role| &role.exports).chain(&variables);
        Some(Role {
            name: name.to_owned(),
            defaults: self.levels_in(&directory, "defaults", parts[0], &owner),
            exports: without_repeats(exports.cloned().collect()),
            variables,
            entry_variables: None,
            parameters: None,
            conditions: Vec::new(),
            dependencies,
            directory,
        })
    }

    fn levels_in(
        &mut self,
        role: &str,
        folder: &str,
        part: Option<&str>,
        owner: &Arc<str>,
    ) -> Vec<Level> {
        let rank = if folder == "defaults" { Rank::RoleDefaults } else { Rank::Role };
        let mut levels = Vec::new();
        if part.is_some_and(is_template) {
            let name = Value::string(part.unwrap_or_default());
            for file in self.candidates(&name, &[path::join(role, folder)]) {
                self.may_load(&file);
            }
            return levels;
        }
        for layer in self.loader.layers.named(&path::join(role, folder), part.unwrap_or("main")) {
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
                roles.extend(self.role_of_entry(&entry, &position, &users));
            }
        }
        roles
    }

    /// Lists where Ansible looks for a role. `user` is the directory of the role that names it.
    fn places_of(&self, name: &str, user: Option<&String>) -> Vec<String> {
        let Loader { config, home, .. } = &*self.loader;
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
        let mut parents = vec![path::join(self.directory, "roles")];
        parents.extend(config.roles_path.iter().cloned());
        parents.extend(user.map(|directory| path::parent(directory).to_owned()));
        // The last is not among Ansible's, but a wrapper or `ANSIBLE_ROLES_PATH` often adds it.
        parents.extend([self.directory.to_owned(), (*home).to_owned(), path::join(home, "roles")]);
        candidates.extend(parents.iter().map(|parent| path::join(parent, name)));
        if path::is_absolute(name) { Vec::new() } else { candidates }
    }

    /// The directory of a submodule exists even without its files.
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
        for expression in &role.conditions {
            position.conditions.push(Condition { expression: expression.clone(), scope: None });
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
                self.task_file(&file, &Value::NULL, &position);
            }
        } else {
            // The name may lack the extension.
            let pattern = Value::string(format!("{}{{{{ }}}}", name.as_str().unwrap_or_default()));
            for file in self.candidates(&pattern, &[folder]) {
                let inner = Position { is_guessed: true, ..position.choosing(Some(&name), &file) };
                self.task_file(&file, &Value::NULL, &inner);
            }
        }
        for file in store.variable_files(&path::join(&role.directory, "handlers"), "main") {
            self.task_file(&file, &Value::NULL, &position.in_handlers());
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
        Scope {
            role: Some(role.name.clone()),
            directories: position.roles.iter().rev().map(|role| role.directory.clone()).collect(),
            line: position.line,
            defaults: layers.segment(without_repeats(defaults)),
            variables: layers.segment(without_repeats(variables)),
            parameters: layers.segment(parameters),
            conditions: position.conditions.clone(),
        }
    }
}
