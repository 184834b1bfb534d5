//! Reads tasks for the files that they use, the roles that they include, and the names that they set.

use strata_files::path;
use strata_value::{Key, Map, Value};

use super::arguments::{FREE_FORM, entry_of_module, module_of};
use super::playbooks::MAX_DEPTH;
use super::roles::{PlayReader, Position};
use super::steps::Phase;
use super::{Action, Certainty, Condition, Step, member, members};
use crate::hidden::Hides;
use crate::jinja::is_template;
use crate::layers::Rank;
use crate::search::Search;
use crate::shape::{HOLE, TOP};
use crate::store::Content;

/// The most tasks of one play. Includes with computed names can multiply them.
const MAX_STEPS: usize = 200_000;

impl PlayReader<'_, '_> {
    pub(super) fn tasks(&mut self, tasks: &[Value], position: &Position) {
        for task in tasks {
            let mut position = position.clone();
            if position.files.len() == 1 {
                position.line = self.loader.line_of(task);
            }
            self.task(task, position);
        }
    }

    /// Reads a file of tasks. `name` is the string that may lead to it.
    pub(super) fn task_file(&mut self, file: &str, name: &Value, position: &Position) {
        // A file may include itself, until a condition ends that.
        if position.files.iter().any(|open| open == file) {
            return;
        }
        if position.files.len() > MAX_DEPTH {
            let message = format!("includes are nested more than {MAX_DEPTH} levels deep");
            self.loader.error(
                position.file(),
                name.origin(),
                &message,
                "include the files side by side",
            );
            return;
        }
        if self.effects.steps.len().max(self.files_read) > MAX_STEPS {
            let message = format!("a play has more than {MAX_STEPS} tasks or includes");
            self.refuse_play(position, &message);
            return;
        }
        self.files_read += 1;
        // A name with an unknown part may also fit a file without tasks. That is not an error.
        let content = self.loader.layers.store.document(file);
        let content = content.as_ref().map(|document| &document.content);
        let is_list = matches!(content, Some(Content::Plain(value)) if value.as_seq().is_some());
        let is_guess = position
            .keywords
            .outer
            .as_ref()
            .is_some_and(|outer| outer.arguments.origin() == name.origin());
        if position.is_guessed && is_guess && !is_list {
            return;
        }
        let mut inner = position.clone();
        inner.files.push(file.to_owned());
        let tasks = self.loader.list_in(file);
        self.tasks(&tasks, &inner);
        if !matches!(content, Some(Content::Plain(_))) {
            self.add_unread("file", &Value::string(format!("{TOP}{file}")), &inner);
        }
    }

    /// Lists the files or the roles that a name leads to, or may, each with the way to it.
    pub(super) fn targets(
        &mut self,
        name: &Value,
        search: &Search,
        position: &Position,
    ) -> Vec<(String, Position)> {
        let Some(text) = name.as_str() else { return Vec::new() };
        let store = &self.loader.layers.store;
        if !is_template(text) {
            let places = search.places(text, store);
            let found = places.iter().find(|place| store.is_file(place)).cloned();
            if found.is_none() {
                self.add_missing("file", name, places, position.keywords.is_static, position);
            }
            return Vec::from_iter(found.map(|file| (file, position.clone())));
        }
        let choice = |target| {
            position.step(Action::Choice { search: search.clone(), target }, &Value::NULL, name)
        };
        self.effects.steps.push(choice(String::new()).into());
        let mut ways = Vec::new();
        let key = (self.loader.plays.all.len(), name.origin());
        for (target, certainty) in self.loader.targets.get(&key).into_iter().flatten() {
            let is_guess = *certainty == Certainty::Possible;
            if *certainty == Certainty::Missing {
                let shown = Value::string(target.trim_start_matches(TOP)).at(name.origin());
                self.add_missing("file", &shown, search.places(target, store), false, position);
            // Following each order in which such files could include each other would never end.
            } else if !(is_guess && position.is_guessed)
                || self.guessed_files.insert((target.clone(), position.scope))
            {
                let mut inner = position.clone();
                inner.is_guessed |= is_guess;
                inner.keywords.outer = Some(choice(target.clone()).into());
                ways.push((target.clone(), inner));
            }
        }
        ways
    }

    /// Adds a step for a role or a file that Strata cannot read. Its arguments are the variables that it gets.
    pub(super) fn add_unread(&mut self, noun: &str, name: &Value, position: &Position) {
        let levels = position.variables.iter().chain(&position.parameters);
        let definitions = levels.flat_map(|level| &level.layer.definitions);
        let arguments = Value::map(definitions.map(|it| it.entry.clone()).collect::<Vec<_>>());
        let module = format!("{noun} `{}`", crate::shape::shown(name.as_str().unwrap_or_default()));
        let step = position.step(Action::Unread, name, &arguments);
        self.effects.steps.push(Step { module, ..step }.into());
    }

    fn task(&mut self, task: &Value, mut position: Position) {
        let key = entry_of_module(task).and_then(|entry| entry.key.as_str());
        let key = key.map(super::short_name);
        let is_dynamic = matches!(key, Some("include" | "include_tasks" | "include_role"));
        self.inherit(task, is_dynamic, &mut position);
        if key == Some("include") {
            // Ansible refuses it since 2.16, so its tasks may start to run when it is replaced.
            position.keywords.add("include", Vec::new());
        }
        if position.keywords.phase == Phase::Handlers {
            self.add_handler(task, &position);
        }
        if ["block", "rescue", "always"].iter().any(|section| member(task, section).is_some()) {
            return self.block(task, &position);
        }
        let Some((module, arguments)) = module_of(task, &position.keywords.defaults) else {
            return;
        };
        if is_dynamic {
            position.keywords.outer =
                Some(position.step(Action::Include, task, &Value::NULL).into());
            position.keywords.inherit(member(&arguments, "apply").unwrap_or(&Value::NULL));
        }
        position.keywords.is_static = !is_dynamic && module != "include_vars";
        let argument = |name| member(&arguments, name).or_else(|| member(&arguments, FREE_FORM));
        let mut sets = Vec::new();
        let action = match &*module {
            "include_role" | "import_role" => {
                return self.include_role(&arguments, is_dynamic, &position);
            }
            "include_tasks" | "import_tasks" | "include" => {
                self.effects.has_tasks |= position.scope == 0;
                let name = &argument("file").cloned().unwrap_or(Value::NULL);
                for (file, inner) in self.targets(name, &self.search("tasks", &position), &position)
                {
                    self.task_file(&file, name, &inner);
                }
                return;
            }
            "include_vars" => {
                self.include_variables(task, argument("file"), &arguments, &position, &mut sets)
            }
            "template" => Action::Template,
            "copy" if !member(&arguments, "remote_src").is_some_and(may_be_true) => Action::Copy,
            "script" => Action::Script,
            "set_fact" | "add_host" | "group_by" => {
                sets = self.names_set_by(&module, &arguments);
                Action::Other
            }
            _ => Action::Other,
        };
        if let Some(register) = member(task, "register") {
            let names = register.as_map().into_iter().flatten().map(|entry| entry.key);
            sets.extend(names.chain(register.as_str().map(Key::new)));
        }
        self.effects.set_names.extend(&sets);
        self.effects.has_tasks |= position.scope == 0;
        let step = position.step(action, task, &arguments);
        self.effects.steps.push(Step { module, sets, ..step }.into());
    }

    fn block(&mut self, task: &Value, position: &Position) {
        for section in ["block", "rescue", "always"] {
            let mut inner = position.clone();
            inner.keywords.ignores_errors |= section == "block" && member(task, "rescue").is_some();
            if section == "rescue" {
                inner.keywords.skip_reason = Some("only a failure runs the task");
            }
            self.tasks(&members(member(task, section)), &inner);
        }
    }

    fn include_role(&mut self, arguments: &Value, is_dynamic: bool, position: &Position) {
        let is_private = self.loader.config.has_private_role_variables.unwrap_or(is_dynamic);
        let is_public = member(arguments, "public").and_then(Value::as_bool).unwrap_or(!is_private);
        let Some(written) = member(arguments, "name").or(member(arguments, "role")) else { return };
        for (name, inner) in self.role_names(written, position) {
            self.included_role(&name, arguments, is_public, &inner);
        }
    }

    /// Adds the conditions and the variables of a task to those that it passes on.
    fn inherit(&mut self, task: &Value, is_dynamic: bool, position: &mut Position) {
        for expression in members(member(task, "when")) {
            self.effects.conditions.push((expression.clone(), position.scope));
            position
                .conditions
                .push(Condition { expression, scope: is_dynamic.then_some(position.scope) });
        }
        position.is_dynamic |= is_dynamic;
        position.keywords.inherit(task);
        let owner = format!("task in {}", position.file()).into();
        let rank = if is_dynamic { Rank::Parameters } else { Rank::Role };
        if let Some(level) = self.loader.level_of(task, position.file(), rank, &owner) {
            self.effects.local_names.extend(level.layer.values.iter().map(|entry| entry.key));
            if is_dynamic { &mut position.parameters } else { &mut position.variables }.push(level);
        }
        if let Some(control) = member(task, "loop_control") {
            for option in ["loop_var", "index_var"] {
                self.effects
                    .set_names
                    .extend(member(control, option).and_then(Value::as_str).map(Key::new));
            }
        }
    }

    /// `sets` gets the name of the map that holds the variables, if the task has one.
    fn include_variables(
        &mut self,
        task: &Value,
        file: Option<&Value>,
        arguments: &Value,
        position: &Position,
        sets: &mut Vec<Key>,
    ) -> Action {
        let name = match member(arguments, "dir") {
            Some(top) => {
                let files = format!(
                    "{}/{{{{ '{HOLE}' }}}}",
                    top.as_str().unwrap_or_default().trim_end_matches('/')
                );
                Value::string(files).at(top.origin())
            }
            None => file.cloned().unwrap_or(Value::NULL),
        };
        let search = self.search("vars", position);
        sets.extend(member(arguments, "name").and_then(Value::as_str).map(Key::new));
        // The turns of a loop, and the handlers, have no one place among the tasks.
        let mut outer = std::iter::successors(position.keywords.outer.as_deref(), |it| {
            it.keywords.outer.as_deref()
        });
        let has_place = !outer.any(|step| step.loop_keyword().is_some())
            && position.keywords.phase != Phase::Handlers
            && !self.loader.layers.merges_maps
            && member(arguments, "hash_behaviour").is_none();
        // The name may need the item of the task's own loop.
        let mut inner = position.clone();
        inner.keywords.outer = Some(position.step(Action::Include, task, &Value::NULL).into());
        let names = self.names_loaded_by(&name, &search, &inner);
        if sets.is_empty() {
            if has_place { &mut self.effects.loaded_names } else { &mut self.effects.set_names }
                .extend(names);
        }
        Action::Load { search, name }
    }

    /// Adds a step that loads a file of variables, which any task of the play may see.
    pub(super) fn load_at_any_time(&mut self, name: &Value, search: &Search, position: &Position) {
        let names = self.names_loaded_by(name, search, position);
        self.effects.set_names.extend(names);
        let action = Action::Load { search: search.clone(), name: name.clone() };
        self.effects.steps.push(position.step(action, name, &Value::NULL).into());
    }

    fn names_loaded_by(&mut self, name: &Value, search: &Search, position: &Position) -> Vec<Key> {
        let mut names = Vec::new();
        let targets = self.targets(name, search, position);
        // Before the first evaluation, no computed name has a target.
        if targets.is_empty()
            && (!self.loader.targets.is_empty() || !name.as_str().is_some_and(is_template))
        {
            self.effects.unseen_source.get_or_insert_with(|| "`include_vars`".to_owned());
        }
        for (file, inner) in targets {
            let Some(layer) = self.loader.layers.of_file(&file) else { continue };
            names.extend(layer.values.iter().map(|entry| entry.key));
            if layer.errors.has_errors() && !inner.is_guessed {
                self.loader.plays.errors.insert(file.clone(), layer.errors.clone());
            }
            if layer.hides != Hides::Nothing || layer.errors.has_errors() {
                self.effects.unseen_source.get_or_insert_with(|| format!("`{file}`"));
            }
            self.effects.loaded_files.insert(file);
        }
        names
    }

    fn search(&self, folder: &'static str, position: &Position) -> Search {
        let own = path::parent(position.file()).to_owned();
        let mut search_path: Vec<_> =
            position.roles.iter().rev().map(|role| role.directory.clone()).collect();
        search_path.extend([own.clone(), self.directory.to_owned()]);
        let mut search = Search::new(folder, &search_path);
        if folder == "tasks" {
            search.directories.insert(0, own);
        }
        search
    }

    /// Lists the variables of `set_fact` or `add_host`, and takes note of new groups.
    fn names_set_by(&mut self, module: &str, arguments: &Value) -> Vec<Key> {
        let mut names = Vec::new();
        for entry in arguments.as_map().into_iter().flat_map(Map::iter) {
            match (module, entry.key.as_str().unwrap_or_default()) {
                ("group_by", "key" | FREE_FORM)
                | ("add_host", "groups" | "group" | "groupname") => {
                    self.add_groups(Some(&entry.value));
                }
                ("group_by", _)
                | ("set_fact", "cacheable")
                | ("add_host", "name" | "host" | "hostname" | FREE_FORM) => {}
                (_, name) if is_template(name) || name == FREE_FORM => {
                    self.effects.unseen_source.get_or_insert_with(|| "`set_fact`".to_owned());
                }
                _ => names.push(entry.key),
            }
        }
        names
    }

    fn add_groups(&mut self, names: Option<&Value>) {
        for name in members(names) {
            let Some(text) = name.as_str() else { continue };
            if is_template(text) {
                self.effects.new_groups.push(text.to_owned());
            } else {
                self.effects.new_groups.extend(text.split(',').map(|name| name.trim().to_owned()));
            }
        }
    }
}

/// The arguments in a string have words in the place of booleans.
pub(super) fn may_be_true(value: &Value) -> bool {
    let is_false = |word: &str| ["no", "false", "0", "off"].contains(&&*word.to_lowercase());
    value.as_bool() != Some(false) && !value.as_str().is_some_and(is_false)
}
