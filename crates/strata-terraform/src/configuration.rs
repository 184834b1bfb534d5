//! A root module with its local child modules, and the values of its variables.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, count};
use strata_eval::Scope;
use strata_files::path;
use strata_value::{Key, Map, Step, Type, Value};

use crate::declarations::{Declarations, has_module, names};
use crate::early::{self, Variables};
use crate::inputs::{Assignments, Setting, WorkspaceChoice};
use crate::limits::MAX_MODULES;
use crate::links::part_of;
use crate::state::{Kind, Node};
use crate::terragrunt::Handover;
use crate::traces::{Trace, Traces};
use crate::{EPHEMERAL, Host, Inputs, RemoteCall, RemoteSource, VariableFile};

#[derive(Debug)]
pub(crate) struct Configuration {
    /// The root comes first. A directory is here once, however many calls it has.
    pub(crate) modules: Vec<Declared>,
    /// The variables of the root, with those that only [`Inputs::given`] has.
    pub(crate) variables: Variables,
    pub(crate) settings: BTreeMap<String, Vec<Setting>>,
    pub(crate) given: Map,
    pub(crate) warnings: Diagnostics,
    pub(crate) variable_files: Vec<VariableFile>,
    /// The absolute path of the root module.
    pub(crate) home: String,
    homes: OnceLock<Vec<String>>,
    pub(crate) has_chosen_workspace: bool,
    pub(crate) unit: Option<Arc<Handover>>,
    pub(crate) traces: Traces,
    pub(crate) remote_calls: Vec<RemoteCall>,
}

/// The files of one directory.
#[derive(Debug)]
pub(crate) struct Declared {
    /// From the root module, as in `path.module`.
    pub(crate) directory: String,
    pub(crate) declarations: Arc<Declarations>,
    /// They matter only if an expression needs the module.
    pub(crate) errors: Diagnostics,
    /// For each call of a local module that exists, its position among the modules.
    pub(crate) children: BTreeMap<String, usize>,
    /// Those of the calls whose modules are not local, but installed or fetched.
    pub(crate) installed: BTreeSet<String>,
    /// The constant names, and all resources as unknown values.
    pub(crate) names: Map,
}

impl Configuration {
    pub(crate) fn load(
        host: &dyn Host,
        directory: &str,
        inputs: &Inputs,
        sources: &SourceMap,
    ) -> Result<Self, Diagnostics> {
        let chosen = match &inputs.workspace {
            WorkspaceChoice::OfMachine => chosen_workspace(host, directory),
            WorkspaceChoice::Named(name) => Some(name.clone()),
            WorkspaceChoice::None => None,
        };
        let workspace = match &chosen {
            Some(name) => Value::text(name),
            None if inputs.is_any_workspace => Value::unknown_of(Type::String),
            None => Value::string("default"),
        };
        let unit = inputs.unit.clone();
        let remote_calls = unit.iter().flat_map(|unit| unit.calls.clone()).collect();
        let mut loader = Loader { host, base: directory, inputs, workspace, sources, remote_calls };
        let root = loader.read(".");
        if !root.errors.is_empty() {
            return Err(root.errors);
        }
        let declared = &root.declarations.variables;
        let entries = names(host.files(), directory)?;
        let Assignments { settings, mut messages, files, traces, .. } =
            Assignments::read(declared, host, (directory, &entries), inputs, sources);
        if messages.has_errors() {
            return Err(messages);
        }
        let mut variables = BTreeMap::new();
        for name in declared.keys().chain(settings.keys()) {
            let last = settings.get(name).and_then(|all| all.last());
            let assigned = last.map(|it| it.assigned.clone()).transpose();
            let value = assigned.and_then(|assigned| match declared.get(name) {
                Some(variable) => variable.value(name, assigned.as_ref()),
                None => Ok(assigned.map_or(Value::NULL, |it| it.value)),
            });
            variables.insert(name.clone(), value);
        }
        let modules = loader.with_children(root, &variables, &mut messages);
        Ok(Self {
            modules,
            variables,
            settings,
            given: inputs.given.clone(),
            warnings: messages,
            variable_files: files,
            home: path::join(&host.working_directory(), &host.files().identity(directory)),
            homes: OnceLock::new(),
            has_chosen_workspace: chosen.is_some(),
            unit,
            traces,
            remote_calls: loader.remote_calls,
        })
    }

    /// Lists the absolute paths of the directories of its modules.
    pub(crate) fn homes(&self) -> &[String] {
        self.homes.get_or_init(|| {
            self.modules.iter().map(|module| path::join(&self.home, &module.directory)).collect()
        })
    }

    /// Says for each module whether it is among some, or calls one of them in any number of steps.
    pub(crate) fn leading_to(&self, wanted: &[bool]) -> Vec<bool> {
        let mut leading = wanted.to_vec();
        let is_new = |leading: &[bool], at: usize| {
            !leading[at] && self.modules[at].children.values().any(|child| leading[*child])
        };
        while let Some(at) = (0..leading.len()).find(|at| is_new(&leading, *at)) {
            leading[at] = true;
        }
        leading
    }

    /// Returns the trace of the part of a root module's variable that was set to an unknown value.
    pub(crate) fn trace_of(&self, node: Node, path: &[Step]) -> Option<Trace> {
        let all = self.settings.get(node.text());
        let all = all.filter(|_| node.frame == 0 && node.kind == Kind::Variable)?;
        let part = part_of(&all.last()?.assigned.as_ref().ok()?.value, path).0;
        part.contains_unknown().then(|| self.traces.of(&part))
    }
}

/// Reads the modules of one configuration.
struct Loader<'l> {
    host: &'l dyn Host,
    /// The directory of the root.
    base: &'l str,
    inputs: &'l Inputs,
    workspace: Value,
    sources: &'l SourceMap,
    remote_calls: Vec<RemoteCall>,
}

impl Loader<'_> {
    /// Reads the modules that `root` calls, and theirs in turn.
    fn with_children(
        &mut self,
        root: Declared,
        variables: &Variables,
        warnings: &mut Diagnostics,
    ) -> Vec<Declared> {
        let mut modules = vec![root];
        let mut positions = BTreeMap::from([(".".to_owned(), 0)]);
        let mut unread_calls = 0;
        let mut at = 0;
        while let Some(parent) = modules.get(at) {
            // The variables of a child differ from call to call.
            let known = if at == 0 { variables } else { &Variables::new() };
            for (name, source) in early::sources(parent, known) {
                let Some(directory) = self.directory_of(&modules[at], &name, &source) else {
                    continue;
                };
                let exists = positions.contains_key(&directory)
                    || has_module(self.host.files(), &path::join(self.base, &directory));
                if !exists {
                    continue;
                }
                if modules.len() == MAX_MODULES {
                    unread_calls += 1;
                    continue;
                }
                if !early::is_local(&source) {
                    modules[at].installed.insert(name.clone());
                }
                let position = *positions.entry(directory).or_insert_with_key(|directory| {
                    modules.push(self.read(directory));
                    modules.len() - 1
                });
                modules[at].children.insert(name, position);
            }
            at += 1;
        }
        if unread_calls > 0 {
            let calls = count(unread_calls, "more call");
            let message = format!("Strata reads only {MAX_MODULES} modules, and skips {calls}");
            let hint = "their outputs are unknown; split the root module to have them checked";
            warnings.push(Diagnostic::warning("module-limit", message).hint(hint));
        }
        modules
    }

    fn directory_of(&mut self, parent: &Declared, call: &str, source: &str) -> Option<String> {
        if early::is_local(source) {
            return Some(self.without_links(path::join(&parent.directory, source)));
        }
        let version = parent.declarations.module_versions.get(call);
        let version = version.map(|it| it.evaluate(&Scope::new())).transpose().ok()?;
        let constraint = version.as_ref().and_then(Value::as_str);
        let installed = self.inputs.installed.iter().find(|it| it.serves(call, source, constraint));
        if let Some(installed) = installed {
            return Some(installed.directory.clone());
        }
        let overlay = self.inputs.overlay.as_ref()?;
        let mut call = RemoteCall {
            place: path::join(&parent.directory, &format!(".terraform/modules/{call}")),
            source: RemoteSource::new(source, constraint.unwrap_or_default()),
            read: None,
        };
        let is_wanted = !self.inputs.opaque.contains(&call.place);
        let directory = is_wanted.then(|| overlay.mount(self.base, &mut call)).flatten();
        self.remote_calls.push(call);
        directory
    }

    /// Terraform resolves the links to a local module, which decides where `${path.module}/..` leads.
    fn without_links(&self, directory: String) -> String {
        // A unit and a fetched module are copies.
        if self.inputs.unit.is_some() || directory.contains(".terraform/") {
            return directory;
        }
        let real = |path: &str| self.host.files().identity(&path::join(self.base, path));
        let home = real(".");
        let target = real(&directory);
        if target == path::join(&home, &directory) {
            return directory;
        }
        // If the root is behind a link too, there may be no such way.
        let way = crate::stacks::from_directory(&home, &target);
        if real(&way) == target { way } else { directory }
    }

    fn read(&self, directory: &str) -> Declared {
        let Self { host, base, inputs, workspace, sources, .. } = self;
        let full = if directory == "." { (*base).to_owned() } else { path::join(base, directory) };
        let (declarations, errors) = match &inputs.overlay {
            Some(overlay) => {
                inputs.parsed.get_by_key(&overlay.key_of(&full), host.files(), &full, sources)
            }
            None => inputs.parsed.get(host.files(), &full, sources),
        };
        let mut start = host.working_directory();
        if inputs.starts_in_root {
            start = path::join(&start, base);
        }
        let paths = object([
            ("module", Value::text(directory)),
            ("root", Value::string(".")),
            ("cwd", Value::text(&start)),
        ]);
        let run = object([
            ("workspace", workspace.clone()),
            ("applying", Value::bool(false).marked(EPHEMERAL)),
        ]);
        let unknown = &declarations.index().unknown;
        let own = [
            ("resource", Value::object(unknown.clone())),
            ("path", paths),
            ("terraform", run.clone()),
            ("tofu", run),
            ("var", object([])),
            ("local", object([])),
        ];
        let names = unknown.iter().map(|entry| (entry.key, entry.value.clone()));
        let names = names.chain(own.map(|(name, value)| (Key::new(name), value))).collect();
        Declared {
            directory: directory.to_owned(),
            declarations,
            errors,
            children: BTreeMap::new(),
            installed: BTreeSet::new(),
            names,
        }
    }
}

pub(crate) fn object<'n>(entries: impl IntoIterator<Item = (&'n str, Value)>) -> Value {
    Value::object(entries.into_iter().map(|(name, value)| (Key::new(name), value)).collect::<Map>())
}

/// Nests values in objects by their addresses. `[a, b]` and `[a, c]` give `a = { b = …, c = … }`.
pub(crate) fn nested(mut values: Vec<(Vec<Key>, Value)>) -> Map {
    fn below(values: &[(Vec<Key>, Value)], depth: usize) -> Map {
        let entry = |run: &[(Vec<Key>, Value)]| {
            let value = match run {
                [(address, value)] if address.len() == depth + 1 => value.clone(),
                _ => Value::object(below(run, depth + 1)),
            };
            (run[0].0[depth], value)
        };
        let start = values.partition_point(|(address, _)| address.len() <= depth);
        values[start..].chunk_by(|a, b| a.0[depth] == b.0[depth]).map(entry).collect()
    }
    values.sort_by(|(a, _), (b, _)| {
        a.iter().map(|it| it.as_str()).cmp(b.iter().map(|it| it.as_str()))
    });
    values.dedup_by(|(a, _), (b, _)| a == b);
    below(&values, 0)
}

/// `terraform workspace select` writes the name to a file.
fn chosen_workspace(host: &dyn Host, directory: &str) -> Option<String> {
    let variable = |name| host.environment(name).filter(|it| !it.is_empty());
    let selected = || {
        let data =
            path::join(directory, &variable("TF_DATA_DIR").unwrap_or_else(|| ".terraform".into()));
        let name = host.files().read(&path::join(&data, "environment"), 4096).ok()??;
        Some(String::from_utf8_lossy(&name).trim().to_owned()).filter(|it| !it.is_empty())
    };
    variable("TF_WORKSPACE").or_else(selected)
}
