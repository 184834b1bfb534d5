//! Says where a state is, and whether two states are the same (Terraform, "Backend block").
//!
//! A backend may get any setting from `-backend-config` or the environment. So a setting that the code lacks is unknown.

use strata_diagnostics::SourceFile;
use strata_files::path;
use strata_syntax::schema::{Body, Schema};
use strata_value::{Key, Map, Value};

use crate::Expression;
use crate::configuration::Configuration;
use crate::declarations::with_body;
use crate::run::Run;
use crate::state::Place;

/// The settings that identify a state in each backend. The last one tells the states of one team apart.
const IDENTIFYING: [(&str, &[&str]); 9] = [
    ("azurerm", &["storage_account_name", "container_name", "key"]),
    ("consul", &["address", "path"]),
    ("cos", &["bucket", "prefix"]),
    ("gcs", &["bucket", "prefix"]),
    ("http", &["address"]),
    ("oci", &["namespace", "bucket", "key"]),
    ("oss", &["bucket", "prefix"]),
    ("remote", &["organization", "workspaces.name"]),
    ("s3", &["bucket", "key"]),
];

/// The settings that tell two states apart, but that have a default.
const OPTIONAL: [&str; 5] = ["endpoint", "endpoints.s3", "hostname", "key", "workspace_key_prefix"];

const LOCAL_FILE: &str = "terraform.tfstate";

/// The place of a state, as far as it is known. It may hold secrets, so it has no `Debug`.
#[derive(Clone, Default)]
pub struct StateAddress {
    /// The type of the backend.
    backend: Option<String>,
    /// The values of its [`IDENTIFYING`] settings. There are none for a backend that Strata does not know.
    parts: Vec<Option<String>>,
    /// The values of its [`OPTIONAL`] settings.
    options: Vec<Option<String>>,
    workspace: Workspace,
    /// Whether it is a file below its root module, which moves with the directory.
    is_in_module: bool,
}

#[derive(Clone, Default, PartialEq, Eq)]
enum Workspace {
    Named(String),
    /// Nothing hints at workspaces.
    Unused,
    #[default]
    Unknown,
}

/// The result of comparing two [states](StateAddress).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Likeness {
    /// They are one state.
    Same,
    /// They are two states.
    Different,
    /// Some setting is unknown, and the others are equal.
    Unknown,
}

impl StateAddress {
    /// Compares two states.
    pub fn likeness(&self, other: &Self) -> Likeness {
        let place = self.likeness_of_places(other);
        match (&self.workspace, &other.workspace) {
            (Workspace::Named(one), Workspace::Named(another)) if one != another => {
                Likeness::Different
            }
            (one, another) if one == another && *one != Workspace::Unknown => place,
            _ if place == Likeness::Different => place,
            _ => Likeness::Unknown,
        }
    }

    /// Compares two states, apart from their workspaces.
    pub fn likeness_of_places(&self, other: &Self) -> Likeness {
        let (Some(backend), Some(other_backend)) = (&self.backend, &other.backend) else {
            return Likeness::Unknown;
        };
        if backend != other_backend {
            return Likeness::Different;
        }
        let mut is_known = !self.parts.is_empty() && self.options == other.options;
        for pair in self.parts.iter().zip(&other.parts) {
            match pair {
                (Some(one), Some(another)) if one != another => return Likeness::Different,
                (Some(_), Some(_)) => {}
                _ => is_known = false,
            }
        }
        if is_known { Likeness::Same } else { Likeness::Unknown }
    }

    /// Whether two states have the same key, and differ in nothing that is known.
    pub fn is_likely(&self, other: &Self) -> bool {
        let has_key = |state: &Self| matches!(state.parts.last(), Some(Some(_)));
        has_key(self) && has_key(other) && self.likeness(other) != Likeness::Different
    }

    /// Whether the state is a file below its root module, and so moves with that.
    pub const fn is_in_module(&self) -> bool {
        self.is_in_module
    }

    /// Finds the state of a root module or a unit.
    pub(super) fn of_root(run: &mut Run<'_, '_>) -> Self {
        let configuration = run.configuration;
        let unit = configuration.unit.as_deref();
        let remote_state = unit.and_then(|unit| unit.settings.member("remote_state"));
        let mut state = if let Some(block) = remote_state {
            Self::of_arguments(block, configuration)
        } else if let Some((backend, settings)) = backend_in_code(run) {
            Self::new(&backend, &settings, configuration)
        } else if unit.is_none() {
            Self::new("local", &Value::object(Map::default()), configuration)
        } else {
            Self::default()
        };
        state.workspace = workspace_of(configuration);
        if unit.is_some_and(|unit| may_redirect_state(&unit.settings)) {
            state.options.push(None);
            state.workspace = Workspace::Unknown;
        }
        state
    }

    /// Finds the state that the arguments of a `terraform_remote_state` name.
    pub(super) fn of_reader(arguments: &Value, configuration: &Configuration) -> Self {
        let workspace = match arguments.member("workspace") {
            None => Workspace::Named("default".to_owned()),
            Some(_) => setting(arguments, "workspace").map_or(Workspace::Unknown, Workspace::Named),
        };
        Self { workspace, ..Self::of_arguments(arguments, configuration) }
    }

    /// Reads a block with the arguments `backend` and `config`.
    fn of_arguments(block: &Value, configuration: &Configuration) -> Self {
        match (setting(block, "backend"), block.member("config")) {
            (Some(backend), Some(settings)) => Self::new(&backend, settings, configuration),
            _ => Self::default(),
        }
    }

    fn new(backend: &str, settings: &Value, configuration: &Configuration) -> Self {
        let mut state = Self { backend: Some(backend.to_owned()), ..Self::default() };
        if backend == "local" {
            let file = local_file(settings, configuration);
            let inside = format!("{}/", configuration.home);
            state.is_in_module = file.as_ref().is_some_and(|file| file.starts_with(&inside));
            state.parts.push(file);
        } else if let Some((_, names)) = IDENTIFYING.iter().find(|(name, _)| *name == backend) {
            state.parts = names.iter().map(|name| setting(settings, name)).collect();
            state.options = OPTIONAL.iter().map(|name| setting(settings, name)).collect();
        }
        state
    }
}

/// Returns the absolute path of a state in the backend `local`.
fn local_file(settings: &Value, configuration: &Configuration) -> Option<String> {
    let written = match settings.member("path") {
        Some(_) => setting(settings, "path")?,
        None => LOCAL_FILE.to_owned(),
    };
    // Terragrunt runs in a copy of the module.
    if configuration.unit.is_some() && !path::is_absolute(&written) {
        return None;
    }
    Some(path::clean(&path::join(&configuration.home, &written)))
}

/// Returns the string at a dotted path, if it is known. An empty one only holds the place for `-backend-config`.
fn setting(settings: &Value, path: &str) -> Option<String> {
    let (mut value, _) = settings.unmark_deep();
    for name in path.split('.') {
        value = value.member(name)?.clone();
    }
    value.as_str().filter(|text| !text.is_empty()).map(str::to_owned)
}

fn workspace_of(configuration: &Configuration) -> Workspace {
    if configuration.has_chosen_workspace
        && let Some(names) = configuration.modules[0].names.get(Key::new("terraform"))
        && let Some(name) = setting(names, "workspace")
    {
        return Workspace::Named(name);
    }
    for module in &configuration.modules {
        for (file, _) in &module.declarations.texts {
            if file.text().contains("terraform.workspace") || file.text().contains("tofu.workspace")
            {
                return Workspace::Unknown;
            }
        }
    }
    Workspace::Unused
}

/// Whether the hooks or the `extra_arguments` of a unit may choose another workspace or backend.
fn may_redirect_state(settings: &Value) -> bool {
    for name in ["extra_arguments", "before_hook", "after_hook"] {
        let Some(blocks) = settings.member(name) else { continue };
        for (path, leaf) in blocks.unmark_deep().0.leaves() {
            let words = format!("{path} {}", leaf.as_str().unwrap_or_default()).to_lowercase();
            if words.contains("workspace") || words.contains("backend-config") {
                return true;
            }
        }
    }
    false
}

/// Evaluates the `backend` or `cloud` block of the root module. Returns the type of the backend, and its settings.
fn backend_in_code(run: &mut Run<'_, '_>) -> Option<(String, Value)> {
    let declared = &run.configuration.modules[0].declarations;
    let outer = Schema::new().block("terraform", [""; 0]);
    let inner = Schema::new().block("backend", ["type"]).block("cloud", [""; 0]);
    let mut found = None;
    // The override files come last, and replace the whole block.
    for (file, _) in &declared.texts {
        if !file.text().contains("backend") && !file.text().contains("cloud") {
            continue;
        }
        let parsed = with_body(file, |body| {
            for terraform in body.partial_content(&outer).0.blocks {
                for block in terraform.body.partial_content(&inner).0.blocks {
                    // A `cloud` block names the same states as the backend `remote`.
                    let backend = block.labels.first().map_or("remote", |label| &label.value);
                    found = Some((backend.to_owned(), evaluate_body(run, &block.body, file)));
                }
            }
        });
        parsed.ok()?;
    }
    found
}

/// The parser's limit on nesting bounds the recursion.
fn evaluate_body(run: &mut Run<'_, '_>, body: &Body<'_>, file: &SourceFile) -> Value {
    let mut entries = Vec::new();
    for member in crate::blocks::members(body) {
        let value = if let Some(syntax) = member.expression {
            let result = run.evaluate(&Place::default(), &Expression::new(syntax, file));
            result.unwrap_or_else(|_| Value::dynamic())
        } else if let Some(inner) = &member.body {
            evaluate_body(run, inner, file)
        } else {
            continue;
        };
        entries.push((Key::new(&member.name), value));
    }
    Value::object(Map::from_iter(entries))
}
