//! Reads tasks for the files that they use, the roles that they include, and the names that they set.

use strata_files::path;
use strata_value::{Entry, Key, Map, Value};

use super::playbooks::MAX_DEPTH;
use super::roles::{PlayReader, Position};
use super::{Action, Condition, Target, member, members, short_name};
use crate::config::unquoted;
use crate::discover::{file_name, files_below};
use crate::hidden::Hides;
use crate::jinja::is_template;
use crate::layers::Rank;
use crate::names::{fits, has_lookup, is_any_name};

/// The most places in one play that name a file. Includes with computed names can multiply them.
const MAX_USES: usize = 200_000;

/// The argument that stands for the words of a module's free form that have no `=`.
pub(super) const FREE_FORM: &str = "free-form";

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
        if self.effects.uses.len() > MAX_USES {
            let message = format!("a play includes files more than {MAX_USES} times");
            self.loader.error(
                &position.files[0],
                strata_value::Origin::NONE,
                &message,
                "split the play",
            );
            return;
        }
        self.add_use(Target::File { path: file.to_owned(), name: name.clone() }, position);
        // A computed name may also fit a file that has no tasks, which is no error.
        let is_list = self.loader.value_in(file).is_some_and(|value| value.as_seq().is_some());
        let is_computed = name.as_str().is_some_and(is_template);
        if is_list || !is_computed {
            let mut inner = position.clone();
            if is_computed && position.is_guessed {
                // Following each order in which such files could include each other would never end.
                if !self.guessed_files.insert((file.to_owned(), position.scope)) {
                    return;
                }
                inner.conditions.clone_from(&self.scopes[position.scope].conditions);
            }
            inner.is_guessed |= is_computed;
            inner.files.push(file.to_owned());
            let tasks = self.loader.list_in(file);
            self.tasks(&tasks, &inner);
        }
    }

    /// Lists the files that a name may lead to from some directories. A name without Jinja leads to the first one.
    pub(super) fn candidates(&self, name: &Value, directories: &[String]) -> Vec<String> {
        let store = &self.loader.layers.store;
        let Some(mut name) = name.as_str() else { return Vec::new() };
        for start in ["{{ role_path }}/", "{{ playbook_dir }}/"] {
            name = name.trim_start_matches(start);
        }
        if !is_template(name) {
            let mut paths = directories.iter().map(|directory| path::join(directory, name));
            return Vec::from_iter(
                paths.find(|file| !path::is_absolute(name) && store.is_file(file)),
            );
        }
        // The known directories at its start narrow the search.
        let known = name.split('{').next().unwrap_or_default().rfind('/').map_or(0, |at| at + 1);
        let (start, rest) = name.split_at(known);
        let mut files = Vec::new();
        for directory in directories {
            let top = path::join(directory, start);
            // A directory such as the playbook's has all kinds of files.
            let is_general =
                start.is_empty() && !["tasks", "vars", "defaults"].contains(&file_name(&top));
            if path::is_absolute(start)
                || is_general && (is_any_name(rest) || directories.len() > 1)
            {
                continue;
            }
            for file in files_below(store, &top, &|_| true) {
                let inside = file.strip_prefix(&top).unwrap_or(&file).trim_start_matches('/');
                let is_data = crate::discover::is_yaml(&file) || !file_name(&file).contains('.');
                if is_data && fits(rest, inside) && !files.contains(&file) {
                    files.push(file);
                }
            }
        }
        files
    }

    /// Takes note that a task may load the variables of a file.
    pub(super) fn may_load(&mut self, file: &str) {
        let Some(layer) = self.loader.layers.of_file(file) else { return };
        self.effects.set_names.extend(layer.values.iter().map(|entry| entry.key));
        if layer.hides != Hides::Nothing || layer.errors.has_errors() {
            self.effects.unseen_source.get_or_insert_with(|| format!("`{file}`"));
        }
    }

    fn task(&mut self, task: &Value, mut position: Position) {
        let Some(entries) = task.as_map() else { return };
        let action_of = |entry: &Entry| short_name(entry.key.as_str().unwrap_or_default());
        let is_dynamic = entries
            .iter()
            .any(|entry| matches!(action_of(entry), "include_tasks" | "include_role"));
        self.inherit(task, is_dynamic, &mut position);
        if position.is_of_handlers {
            self.add_handler(task, &position);
        }
        if is_dynamic {
            position.keywords.outer = Some(position.step(Action::Include, task, &Value::NULL));
        }

        let mut is_work = true;
        let mut module = Some((Action::Other, Value::NULL));
        for entry in entries {
            let arguments = arguments_of(&entry.value, member(task, "args"));
            let argument =
                |name| member(&arguments, name).or_else(|| member(&arguments, FREE_FORM));
            let named = |name| names_of(argument(name), task);
            match action_of(entry) {
                section @ ("block" | "rescue" | "always") => {
                    is_work = false;
                    let mut inner = position.clone();
                    inner.keywords.ignores_errors |=
                        section == "block" && member(task, "rescue").is_some();
                    if section == "rescue" {
                        inner.keywords.doubt = Some("only a failure runs the task");
                    }
                    self.tasks(&members(Some(&entry.value)), &inner);
                }
                "include_role" | "import_role" => {
                    is_work = false;
                    let is_public = match member(&arguments, "public").and_then(Value::as_bool) {
                        Some(is_public) => is_public,
                        None => {
                            !self.loader.config.has_private_role_variables.unwrap_or(is_dynamic)
                        }
                    };
                    let written = member(&arguments, "name").or(member(&arguments, "role"));
                    for name in names_of(written, task) {
                        let inner = position.choosing(written, name.as_str().unwrap_or_default());
                        self.included_role(&name, &arguments, is_public, &inner);
                    }
                }
                "include_tasks" | "import_tasks" | "include" => {
                    module = None;
                    self.include_tasks(task, argument("file"), is_dynamic, &position);
                }
                "include_vars" => {
                    self.include_variables(task, argument("file"), &arguments, &position);
                }
                "set_fact" => self.set_facts(&arguments, task),
                "register" => {
                    if let Some(name) = entry.value.as_str() {
                        self.add_fact(Key::new(name), task);
                    }
                }
                "group_by" => self.add_groups(argument("key")),
                "add_host" => self.add_host(&arguments),
                "script" => {
                    self.add_sources(named("cmd"), false, &position);
                    module = Some((Action::Script, arguments.clone()));
                }
                // The `src` of these is on the host.
                "fetch" | "file" | "slurp" | "mount" | "ansible.posix.mount" => {}
                _ if member(&arguments, "remote_src").is_some_and(may_be_true) => {}
                "name" | "vars" | "args" | "when" | "environment" => {}
                action => {
                    let options =
                        ["variable_start_string", "block_start_string", "comment_start_string"];
                    let has_usual_delimiters =
                        options.iter().all(|option| member(&arguments, option).is_none());
                    match action {
                        "template" => module = Some((Action::Template, arguments.clone())),
                        "copy" => module = Some((Action::Copy, arguments.clone())),
                        _ => {}
                    }
                    let sources = names_of(member(&arguments, "src"), task);
                    if sources.iter().filter_map(Value::as_str).any(is_template) {
                        self.add_sources(paths_beside_action(task), false, &position);
                    }
                    self.add_sources(
                        sources,
                        action == "template" && has_usual_delimiters,
                        &position,
                    );
                }
            }
        }
        if is_work {
            self.effects.has_tasks |= position.scope == 0;
            self.add_lookups(task, &position);
            if let Some((action, arguments)) = module {
                self.effects.steps.push(position.step(action, task, &arguments));
            }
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

    fn include_tasks(
        &mut self,
        task: &Value,
        written: Option<&Value>,
        is_dynamic: bool,
        position: &Position,
    ) {
        let directories = self.search_path("tasks", position);
        for name in names_of(written, task) {
            let files = self.candidates(&name, &directories);
            if files.is_empty() {
                self.add_missing_file(task, &name, &directories, !is_dynamic, position);
            }
            for file in files {
                self.task_file(&file, &name, &position.choosing(written, &file));
            }
        }
    }

    fn add_missing_file(
        &mut self,
        task: &Value,
        name: &Value,
        directories: &[String],
        is_static: bool,
        position: &Position,
    ) {
        if member(task, "with_first_found").is_none() {
            let text = name.as_str().unwrap_or_default();
            let places = directories.iter().map(|directory| path::join(directory, text)).collect();
            self.add_missing("file", name, places, is_static, position);
        }
    }

    fn include_variables(
        &mut self,
        task: &Value,
        written: Option<&Value>,
        arguments: &Value,
        position: &Position,
    ) {
        let mut names = names_of(written, task);
        if let Some(directory) = member(arguments, "dir").and_then(Value::as_str) {
            names.push(Value::string(format!("{directory}/{{{{ file }}}}")));
        }
        let directories = self.search_path("vars", position);
        let container = member(arguments, "name").and_then(Value::as_str);
        self.effects.set_names.extend(container.map(Key::new));
        let mut has_file = false;
        for name in names {
            let files = self.candidates(&name, &directories);
            if files.is_empty() {
                self.add_missing_file(task, &name, &directories, false, position);
            }
            for file in files {
                has_file = true;
                if let Some(layer) = self.loader.layers.of_file(&file)
                    && layer.errors.has_errors()
                    && !name.as_str().is_some_and(is_any_name)
                {
                    self.loader.plays.errors.insert(file.clone(), layer.errors.clone());
                }
                if container.is_none() {
                    self.may_load(&file);
                }
                self.add_use(Target::File { path: file, name: name.clone() }, position);
            }
            // The search above does not follow a name whose directory is computed.
            self.add_use(Target::Source { name, is_template: false }, position);
        }
        if !has_file && container.is_none() {
            self.effects.unseen_source.get_or_insert_with(|| "`include_vars`".to_owned());
        }
    }

    fn search_path(&self, folder: &str, position: &Position) -> Vec<String> {
        let mut directories = Vec::new();
        let own = path::parent(position.file());
        if folder == "tasks" {
            directories.push(own.to_owned());
        }
        for role in position.roles.iter().rev() {
            directories.extend([path::join(&role.directory, folder), role.directory.clone()]);
        }
        for directory in [own, self.directory] {
            directories.extend([path::join(directory, folder), directory.to_owned()]);
        }
        directories
    }

    fn set_facts(&mut self, arguments: &Value, task: &Value) {
        for entry in arguments.as_map().into_iter().flatten() {
            match entry.key.as_str() {
                Some("cacheable") => {}
                Some(name) if !is_template(name) && name != FREE_FORM => {
                    self.add_fact(entry.key, task);
                }
                _ => {
                    self.effects.unseen_source.get_or_insert_with(|| "`set_fact`".to_owned());
                }
            }
        }
    }

    fn add_fact(&mut self, name: Key, task: &Value) {
        self.effects.set_names.insert(name);
        self.effects.facts.push((name, task.clone()));
    }

    /// Any argument other than the host and its groups becomes a variable of that host.
    fn add_host(&mut self, arguments: &Value) {
        for entry in arguments.as_map().into_iter().flatten() {
            match entry.key.as_str() {
                Some("groups" | "group" | "groupname") => self.add_groups(Some(&entry.value)),
                Some("name" | "host" | "hostname" | FREE_FORM) => {}
                _ => {
                    self.effects.set_names.insert(entry.key);
                }
            }
        }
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

    fn add_sources(&mut self, names: Vec<Value>, is_template: bool, position: &Position) {
        for name in names {
            self.add_use(Target::Source { name, is_template }, position);
        }
    }

    /// Takes each path beside a lookup, and each item of `with_file` and its kin, for the name of a file.
    fn add_lookups(&mut self, task: &Value, position: &Position) {
        let mut names = Vec::new();
        for (_, leaf) in task.leaves() {
            if let Some(text) = leaf.as_str().filter(|text| is_template(text) && has_lookup(text)) {
                let mentions = self.loader.layers.templates.mentions(text);
                names.extend(mentions.paths.iter().map(Value::string));
            }
        }
        for lookup in [
            "with_file",
            "with_fileglob",
            "with_filetree",
            "with_community.general.filetree",
            "with_template",
        ] {
            names.extend(members(member(task, lookup)));
        }
        self.add_sources(names, false, position);
    }
}

/// The arguments in a string have words in the place of booleans.
fn may_be_true(value: &Value) -> bool {
    let is_false = |word: &str| ["no", "false", "0", "off"].contains(&&*word.to_lowercase());
    value.as_bool() != Some(false) && !value.as_str().is_some_and(is_false)
}

/// Lists the strings that an argument may be. If it is the item of a loop, those are the items as they are written.
fn names_of(argument: Option<&Value>, task: &Value) -> Vec<Value> {
    let Some(text) = argument.and_then(Value::as_str) else { return Vec::new() };
    let is_item = text.replace(' ', "") == "{{item}}";
    let items = ["loop", "with_items", "with_list", "with_first_found"]
        .iter()
        .find_map(|keyword| member(task, keyword));
    match items.and_then(Value::as_seq) {
        Some(items) if is_item && items.iter().all(|item| item.as_str().is_some()) => {
            items.to_vec()
        }
        _ => Vec::from_iter(argument.cloned()),
    }
}

/// Lists the paths in the loop and the variables of a task, which a computed `src` such as `item.src` may be.
fn paths_beside_action(task: &Value) -> Vec<Value> {
    let mut paths = Vec::new();
    for keyword in ["loop", "with_dict", "with_items", "with_list", "vars"] {
        for (_, leaf) in member(task, keyword).into_iter().flat_map(Value::leaves) {
            if leaf.as_str().is_some_and(|text| text.contains(['.', '/']) && !is_template(text)) {
                paths.push(leaf.clone());
            }
        }
    }
    paths
}

/// Returns the arguments of a module as a map, also if they are a string such as `src=a dest={{ b }}`.
pub(crate) fn arguments_of(written: &Value, more: Option<&Value>) -> Value {
    let mut entries: Vec<Entry> =
        more.and_then(Value::as_map).into_iter().flatten().cloned().collect();
    entries.extend(written.as_map().into_iter().flatten().cloned());
    let mut has_free_form = false;
    for word in words_of(written.as_str().unwrap_or_default()) {
        let (name, text) = match word.split_once('=') {
            Some((name, text)) if !name.contains(['{', '"', '\'']) => (name, text),
            // Only the first is a name, such as that of a script.
            _ if std::mem::replace(&mut has_free_form, true) => continue,
            _ => (FREE_FORM, word),
        };
        // Interning each word of each command would take memory for nothing.
        if name.chars().all(|c| c.is_alphanumeric() || "_-".contains(c)) {
            let value = Value::string(unquoted(text)).at(written.origin());
            entries.push(Entry { key: Key::new(name), key_origin: written.origin(), value });
        }
    }
    Value::map(entries)
}

/// Reads words such as `stage=live motd='a b'`, if all have a `=`.
pub fn assignments(text: &str) -> Option<Map> {
    let arguments = arguments_of(&Value::string(text), None);
    arguments
        .as_map()
        .filter(|map| !map.is_empty() && map.get(Key::new(FREE_FORM)).is_none())
        .cloned()
}

/// Splits at the blanks outside of quotes and Jinja.
fn words_of(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut start = 0;
    let mut braces = 0_usize;
    let mut quote = None;
    for (at, c) in text.char_indices() {
        match c {
            '{' => braces += 1,
            '}' => braces = braces.saturating_sub(1),
            _ if braces > 0 => {}
            '"' | '\'' if quote.is_none() => quote = Some(c),
            _ if quote == Some(c) => quote = None,
            _ if c.is_whitespace() && quote.is_none() => {
                words.push(&text[start..at]);
                start = at + c.len_utf8();
            }
            _ => {}
        }
    }
    words.push(&text[start..]);
    words.retain(|word| !word.is_empty());
    words
}
