//! Reads the stacks of a Terraform repository. The facts of each host say which stack it is.
//!
//! The layers are the files with defaults and the variable files, and the highest one wins whole. Stacks differ
//! in how many files of each kind they have, so there are as many levels of a kind as any stack needs.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use hashbrown::{HashMap, HashSet};
use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, Span, Work, first_of};
use strata_eval::Scope;
use strata_eval::secrets::follow;
use strata_lookup::{Facts, LookupKey};
use strata_site::AnyFleet;
use strata_site::layers::{
    Choice, Form, HostRules, Keys, Layer, LayeredFleet, Level, NamedValue, Reading, RootKey, Rules,
    Table, of_hcl,
};
use strata_site::model::{self, About, Doubt, HostId, State, host_name, parallel};
use strata_site::secrets::{EncryptedKeys, scalar_text, trail_of};
use strata_site::test::catalog::TestedCatalog;
use strata_terraform::stacks::{Checkout, OpenStack, Repository, StackDefinition};
use strata_terraform::{
    Cause, Data, DroppedMember, Module, VariableFile, functions, placeholder, replace_unknown,
};
use strata_value::{Key, Map, Path, Value};

const DIRECTORY: &str = "directory";
const VAR_FILES: &str = "var_files";
const VARS: &str = "vars";
const WORKSPACE: &str = "workspace";
const ENVIRONMENT: &str = "env";

/// The kinds of variable file, from the lowest precedence to the highest.
const KINDS: [&str; 6] = {
    let [default, main, automatic, option] = VariableFile::KINDS;
    [default, VariableFile::INPUTS, main, automatic, option, VariableFile::CODE]
};

/// Describes the stacks of a Terraform repository.
pub const ABOUT: &About = &About {
    name: "stacks",
    title: "the Terraform stacks",
    noun: "stack",
    family_of: |name| name.rsplit_once(':').map_or(name, |(directory, _)| directory),
    is_plain: false,
    has_plans: true,
    has_placeholders: true,
    flavor: Flavor::Strict,
    host_variables: &["facts.directory", "facts.workspace", "facts.var_files"],
    variable_prefix: Some("var."),
    contents: Some("resources"),
    resource_syntax: Some(crate::test::RESOURCE_SYNTAX),
    first_test: Some("every stack evaluates without an error\n  compiles: true\n"),
    instead_of_catalog: "`strata eval --expand DIR` shows the resources of a module",
    test_examples: "\
#   where: name endsWith \":live\"    the stacks; by default, all
#   expect: {var.size: m5.large}    exact values
#   resources:                      arguments by address
#     aws_db_instance.main: {deletion_protection: true}
",
    ..About::PLAIN
};

const RULES: Rules = Rules {
    keys: Keys::Declared,
    as_data: of_hcl,
    has_hcl_layers: true,
    has_values_in_errors: true,
    ..Rules::PLAIN
};

/// The data that a fleet of stacks keeps beside its table of layers.
pub(crate) struct Stacks {
    pub checkout: Checkout,
    wants_settings_in_code: bool,
    /// For each host, the members of objects that Terraform drops, because the type of their variable lacks them.
    pub dropped: Vec<Vec<DroppedMember>>,
    /// For each host, its unknown variables, locals and calls by their addresses. Finding them takes an evaluation.
    unknown_items: Vec<OnceLock<HashMap<String, UnknownItem>>>,
}

struct UnknownItem {
    span: Span,
    /// The addresses of what it depends on.
    causes: BTreeSet<String>,
}

/// Returns a stack as a host, whose facts are `directory`, `var_files`, `vars`, `workspace` and `env`. Their paths start at the
/// scope of the repository.
pub(crate) fn host_of_stack(stack: &StackDefinition, repository: &Repository) -> Facts {
    let stack = stack.clone().seen_from(&repository.scope);
    let mut facts = vec![(Key::new(DIRECTORY), Value::string(&stack.directory))];
    for (name, list) in [(VAR_FILES, &stack.var_files), (VARS, &stack.vars)] {
        if !list.is_empty() {
            let list: Vec<_> = list.iter().map(Value::string).collect();
            facts.push((Key::new(name), Value::list(list)));
        }
    }
    facts.extend(stack.workspace.iter().map(|name| (Key::new(WORKSPACE), Value::string(name))));
    if !stack.environment.is_empty() {
        let all = stack.environment.iter().map(|(name, it)| (Key::new(name), Value::string(it)));
        facts.push((Key::new(ENVIRONMENT), Value::map(all.collect::<Map>())));
    }
    Facts::from(Map::from_iter(facts)).with_name(&stack.name)
}

/// The reverse of `host_of_stack`. The paths of the result start at the top of the repository.
pub(crate) fn stack_of_host(host: &Facts, repository: &Repository) -> StackDefinition {
    let fact = |name| host.values.get(Key::new(name));
    let text = |value: &Value| value.as_str().map(str::to_owned);
    let mut stack = StackDefinition::new(fact(DIRECTORY).and_then(Value::as_str).unwrap_or("."));
    host_name(host).clone_into(&mut stack.name);
    for (name, list) in [(VAR_FILES, &mut stack.var_files), (VARS, &mut stack.vars)] {
        let all = fact(name).and_then(Value::as_seq);
        list.extend(all.into_iter().flat_map(|all| all.iter().filter_map(text)));
    }
    stack.workspace = fact(WORKSPACE).and_then(text);
    let variables = fact(ENVIRONMENT).and_then(Value::as_map).into_iter().flatten();
    stack
        .environment
        .extend(variables.filter_map(|entry| Some((entry.key.to_string(), text(&entry.value)?))));
    stack.seen_from_top(&repository.scope)
}

/// Evaluates the variables of some stacks. The hosts come from `host_of_stack`.
pub fn fleet_of(checkout: Checkout, reading: &Reading, hosts: &Arc<[Facts]>) -> LayeredFleet {
    LayeredFleet::new(ABOUT, read(checkout, reading, hosts), reading, hosts)
}

fn read(checkout: Checkout, reading: &Reading, hosts: &[Facts]) -> Table {
    let mut stacks = Stacks {
        checkout,
        wants_settings_in_code: reading.wants_settings_in_code,
        dropped: Vec::new(),
        unknown_items: hosts.iter().map(|_| OnceLock::new()).collect(),
    };
    let read = if reading.wants_settings_in_code { Module::data_with_code } else { Module::data };
    let all = parallel::map(hosts, |host| stacks.evaluate(host, read));
    let levels = levels(&all);
    let mut layers = Vec::new();
    let mut ids = HashMap::new();
    let mut keys: HashMap<Key, RootKey> = HashMap::new();
    let mut choices = Vec::new();
    let mut results = Vec::new();
    let mut host_rules = Vec::new();
    for data in all {
        let mut own = vec![Choice::NotSearched; levels.len()];
        let mut free = 0;
        for file in data.iter().flat_map(|stack| &stack.files) {
            let level = free
                + levels[free..].partition_point(|level| rank(&level.template) < rank(file.kind));
            // A file of Terragrunt, or one with locals, can give each stack other values. So the values are part of a layer's identity.
            let identity =
                (file.source.name().to_owned(), file.kind, Value::object(file.values.clone()));
            let id = *ids.entry(identity).or_insert_with(|| {
                layers.push(layer(file, level, reading));
                layers.len() - 1
            });
            own[level] = Choice::Read(id);
            free = level + 1;
        }
        for variable in data.iter().flat_map(|stack| &stack.variables) {
            let key = keys.entry(variable.name).or_insert_with(|| RootKey {
                declaration: variable.origin,
                ..RootKey::new(variable.name)
            });
            key.is_secret |= variable.is_secret;
        }
        for name in data.iter().flat_map(|stack| &stack.unknown) {
            keys.entry(*name).or_insert_with(|| RootKey::new(*name));
        }
        choices.push(own);
        // The root modules of stacks differ in their variables, so each host has its own list of declared keys.
        host_rules.push(data.as_ref().map_or_default(|data| HostRules {
            declared: Some(data.variables.iter().map(|variable| variable.name).collect()),
            computed: data.unknown.clone(),
            may_declare_more: data.has_unread_code,
            ..HostRules::default()
        }));
        stacks.dropped.push(data.as_ref().map_or_default(|stack| stack.dropped.clone()));
        results.push(data.and_then(|stack| stack.values));
    }
    Table {
        host_rules,
        levels,
        layers,
        keys: keys.into_values().collect(),
        choices,
        results,
        result_of: (0..hosts.len() as u32).collect(),
        ..Table::new(RULES, stacks)
    }
}

fn rank(kind: &str) -> Option<usize> {
    KINDS.iter().position(|known| *known == kind)
}

fn levels(all: &[Result<Data, Diagnostics>]) -> Vec<Level> {
    let mut levels = Vec::new();
    for kind in KINDS {
        let counts = all
            .iter()
            .flatten()
            .map(|data| data.files.iter().filter(|file| file.kind == kind).count());
        for _ in 0..counts.max().unwrap_or(0) {
            // The defaults and the locals of a module are code, and so are the inputs of a unit.
            let is_code = !VariableFile::KINDS[1..].contains(&kind);
            levels.push(Level { is_code, ..Level::named(kind) });
        }
    }
    levels
}

fn layer(file: &VariableFile, level: usize, reading: &Reading) -> Layer {
    let name = file.source.name();
    Layer {
        values: file.values.clone(),
        is_secret: reading.files.is_secret(name),
        ..Layer::of_file(name, Some(Arc::clone(&file.source)), level)
    }
}

impl Stacks {
    pub(crate) const fn are_listed(&self) -> bool {
        !self.checkout.repository.has_guessed_stacks
    }

    pub(crate) fn evaluate<T>(
        &self,
        host: &Facts,
        ask: impl FnOnce(&mut Module, &Scope<'_>) -> T,
    ) -> Result<T, Diagnostics> {
        let checkout = self.checkout.clone();
        let stack = stack_of_host(host, &self.checkout.repository);
        if !checkout.has(&stack) {
            let directory = self.checkout.repository.locate(&stack.directory);
            let message = format!("there is no Terraform module in `{directory}`");
            let error = Diagnostic::error("site-setting", message);
            return Err(error.hint("correct the `directory` of the stack in `strata.toml`").into());
        }
        let OpenStack { host, directory, inputs, .. } = checkout.open(&stack)?;
        Work::Evaluation.add();
        let mut module = Module::load(&*host, &directory, &inputs, &checkout.sources)?;
        let functions = functions(host, &directory, checkout.sources);
        Ok(ask(&mut module, &Scope::new().with_functions(&functions).keeping_marks()))
    }

    fn unknown_items(&self, host: &Facts) -> HashMap<String, UnknownItem> {
        let mut all = HashMap::new();
        for item in self.evaluate(host, Module::items).unwrap_or_default() {
            for path in item.unknown_paths() {
                let causes = item.causes(path);
                // The argument of a call, such as `module.net.cidr`, is a key too. So record the causes under that address as well.
                let argument = path.first().map(|step| format!("{}.{step}", item.address));
                for address in argument.into_iter().chain([item.address.clone()]) {
                    let new = UnknownItem { span: item.span, causes: BTreeSet::new() };
                    let names = causes.iter().map(|it| crate::test::without_passwords(&it.address));
                    all.entry(address).or_insert(new).causes.extend(names);
                }
            }
        }
        all
    }

    /// Lists the paths into locals and arguments that a stack computes from the plain value of an encrypted key, or copies into one.
    fn copies_in_code(
        &self,
        fleet: &LayeredFleet,
        host: HostId,
        keys: &EncryptedKeys,
    ) -> Vec<Path> {
        let Ok(values) = fleet.result(host) else { return Vec::new() };
        let secrets = keys.among(values);
        if secrets.is_empty() {
            return Vec::new();
        }
        let trail = trail_of(None, &secrets);
        let evaluate = || self.evaluate(&fleet.hosts[host as usize], Module::settings_in_code);
        let settings = follow(&trail, evaluate).unwrap_or_default();
        // This evaluation gives the settings new origins, so recognize the copies by their text.
        let lines: HashSet<_> = trail.lines().into_iter().filter_map(|found| found.line).collect();
        let mut paths = Vec::new();
        for (path, leaf) in Value::map(settings).leaves() {
            let text = scalar_text(leaf).unwrap_or_default();
            if leaf.contains_marks() || text.lines().any(|line| lines.contains(line.trim())) {
                paths.push(path);
            }
        }
        paths
    }
}

impl Form for Stacks {
    /// `var.zone` is `zone`, and the root key of `local.tags.team` is `local.tags`.
    fn key_for(&self, address: &str) -> Option<String> {
        let names = match address.split_once('.')? {
            ("var", name) => return Some(name.to_owned()),
            ("local", _) => 2,
            ("module", _) => 3,
            _ => return None,
        };
        let next_step = address.match_indices(['.', '[']).nth(names - 1);
        let end = next_step.map_or(address.len(), |(at, _)| at);
        Some(format!("'{}'{}", &address[..end], &address[end..]))
    }

    fn encrypted_keys(&self, fleet: &LayeredFleet) -> EncryptedKeys {
        let checkout = self.checkout.clone();
        let mut hosts: Vec<_> = fleet.hosts.iter().collect();
        if fleet.site_hosts.len() > hosts.len() && checkout.mentions_sops() {
            hosts.extend(fleet.site_hosts.iter());
        }
        let stacks: Vec<_> =
            hosts.iter().map(|host| stack_of_host(host, &self.checkout.repository)).collect();
        let mut keys = EncryptedKeys::default();
        add_encrypted_inputs(&mut keys, &stacks, &checkout);
        if self.wants_settings_in_code && !keys.is_empty() {
            let copies =
                parallel::map(&fleet.all_hosts(), |host| self.copies_in_code(fleet, *host, &keys));
            for path in copies.iter().flatten() {
                keys.add(path.steps());
            }
        }
        keys
    }

    /// Evaluates a name in each instance of its module. The result is empty if the stack does not load, or does not call the module.
    fn evaluate_name(&self, name: &NamedValue<'_>) -> Vec<State> {
        let evaluate = |module: &mut Module, scope: &Scope<'_>| {
            module.values_in(|module| name.is_in(module), name.address, scope)
        };
        let facts = &name.fleet.hosts[name.host as usize];
        let mut states = Vec::new();
        for result in follow(name.trail, || self.evaluate(facts, evaluate)).unwrap_or_default() {
            states.push(result.map_or(State::Unknown, |value| {
                let known = replace_unknown(&value, &mut |_, _| Value::string(placeholder(&[])));
                NamedValue::state_of(&known, name.trail)
            }));
        }
        states
    }

    fn doubts(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        let Ok(values) = fleet.result(host) else { return Vec::new() };
        match fleet.value_in(host, values, key) {
            Ok(Some(value)) if Cause::has_placeholder_in(&value) => {
                vec![Doubt::of(model::Cause::Placeholder)]
            }
            _ => Vec::new(),
        }
    }

    fn why_unknown(
        &self,
        fleet: &LayeredFleet,
        host: HostId,
        key: &LookupKey,
    ) -> Option<Diagnostic> {
        let root = key.root().to_string();
        let address = (fleet as &dyn AnyFleet).path_of_key(&root);
        let find = || self.unknown_items(&fleet.hosts[host as usize]);
        let item = self.unknown_items[host as usize].get_or_init(find).get(&address);
        let why = match item.map(|item| &item.causes).filter(|causes| !causes.is_empty()) {
            Some(causes) if causes.contains(&address) => {
                "it has no default, and no file sets it".to_owned()
            }
            Some(causes) => format!("it depends on {}", first_of(causes)),
            None => "it depends on a value that only a run can tell".to_owned(),
        };
        let error = Diagnostic::error(Doubt::UNKNOWN, format!("`{address}` is unknown: {why}"))
            .at(item.map_or(Span::NONE, |item| item.span), "")
            .note("Strata runs no provider and reads no state");
        Some(error.hide_source())
    }

    fn tested_catalog<'f>(
        &self,
        fleet: &'f LayeredFleet,
        host: HostId,
    ) -> Result<Box<dyn TestedCatalog + 'f>, Diagnostics> {
        let items = self.evaluate(&fleet.hosts[host as usize], Module::items)?;
        Ok(Box::new(crate::test::TestedStack::new(fleet, items)?))
    }
}

/// Adds the variables that `sops` sets for any of some stacks.
pub(crate) fn add_encrypted_inputs(
    keys: &mut EncryptedKeys,
    stacks: &[StackDefinition],
    checkout: &Checkout,
) {
    let inputs = checkout.sops_inputs(stacks);
    for (name, text) in &inputs.files {
        keys.add_file(name, text);
    }
    for path in &inputs.paths {
        keys.add(path);
    }
}
