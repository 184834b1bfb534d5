//! Writes the command that plans a stack: its program, its options, and what must run before it.

use strata_diagnostics::{Diagnostic, Diagnostics, shell};
use strata_files::path::{self, from_directory};
use strata_repository::Settings;
use strata_repository::diff::PlanCommand;
use strata_site::records::{list as list_of, record};
use strata_terraform::Footprint;
use strata_terraform::stacks::{Checkout, Repository, StackDefinition};
use strata_value::{Key, Map, Value};

use super::ASSUMED;
use super::paths::LOCK_FILE;
use crate::settings::StackSettings;

/// The start of a provider in a lock file of `terraform`. `tofu` names its own registry.
const HASHICORP_PROVIDER: &str = "provider \"registry.terraform.io/";

/// The program that plans a stack.
#[derive(Clone, Debug)]
pub(super) struct PlanTool {
    /// `tofu`, `terraform` or `terragrunt`.
    program: &'static str,
    /// The directory in which `terragrunt stack generate` makes the unit, from the top of the repository.
    generate_in: Option<String>,
    /// Whether the directory of the stack has several units, which Strata cannot list.
    runs_all: bool,
    /// Whether the lock file suggests `terraform`, and the site file chooses no program.
    may_need_terraform: bool,
}

impl PlanTool {
    /// Chooses the program for a stack of a checkout. Only a unit has a `footprint`.
    pub(super) fn of(
        stack: &StackDefinition,
        footprint: Option<Footprint>,
        checkout: &Checkout,
        settings: &Settings,
    ) -> Self {
        let chosen = StackSettings::tool_in(settings);
        let program = chosen.unwrap_or("tofu");
        let mut tool =
            Self { program, generate_in: None, runs_all: false, may_need_terraform: false };
        if checkout.is_unit(stack) {
            tool.program = "terragrunt";
        } else if chosen.is_none() {
            tool.may_need_terraform = has_lock_file_of_terraform(stack, checkout);
        }
        if let Some(Footprint { generation: Some(generation), .. }) = footprint {
            tool.generate_in = Some(generation.stack_directory);
            tool.runs_all = generation.is_whole_stack;
        }
        tool
    }

    /// Returns a hint if some of the stacks seem to need another program.
    pub(super) fn notes(tools: &[Self]) -> Diagnostics {
        if !tools.iter().any(|tool| tool.may_need_terraform) {
            return Diagnostics::new();
        }
        Diagnostic::info(ASSUMED, "assumed `tofu`, but a lock file names HashiCorp's registry")
            .hint("set `tool = \"terraform\"` or `\"tofu\"` under `[site]` in `strata.toml`")
            .into()
    }
}

fn has_lock_file_of_terraform(stack: &StackDefinition, checkout: &Checkout) -> bool {
    let path = checkout.repository.locate(&path::join(&stack.directory, LOCK_FILE));
    let Ok(Some(contents)) = checkout.files.read(&path, u64::MAX) else { return false };
    String::from_utf8_lossy(&contents).lines().any(|line| line.starts_with(HASHICORP_PROVIDER))
}

/// How to plan one stack.
pub(super) struct Plan<'p> {
    stack: &'p StackDefinition,
    /// From the working directory.
    directory: String,
    /// From the root module, where `tofu` looks for them.
    var_files: Vec<String>,
    tool: &'p PlanTool,
    /// The directory of [`PlanTool::generate_in`], from the working directory.
    generate_in: Option<String>,
}

impl<'p> Plan<'p> {
    pub(super) fn of(
        stack: &'p StackDefinition,
        repository: &Repository,
        tool: &'p PlanTool,
    ) -> Self {
        let var_files =
            stack.var_files.iter().map(|file| from_directory(&stack.directory, file)).collect();
        let generate_in = tool.generate_in.as_ref().map(|directory| repository.locate(directory));
        Self { stack, directory: repository.locate(&stack.directory), var_files, tool, generate_in }
    }

    pub(super) fn command(&self) -> PlanCommand {
        PlanCommand { line: self.line(), record: self.record() }
    }

    /// Returns the options of `tofu plan`, quoted for a shell.
    fn options(&self) -> String {
        let files = self.var_files.iter().map(|file| format!("-var-file={}", shell::word(file)));
        let known = self.stack.vars.iter().filter(|assignment| assignment.contains('='));
        let options: Vec<_> = files
            .chain(known.map(|assignment| format!("-var {}", shell::word(assignment))))
            .collect();
        options.join(" ")
    }

    /// With `-chdir`, `path.cwd` would be another directory than the one that Strata has taken.
    fn line(&self) -> String {
        let mut steps = Vec::new();
        if let Some(directory) = &self.generate_in {
            steps.push(format!(
                "({} && {} stack generate)",
                shell::change_to(directory),
                self.program()
            ));
        }
        steps.push(shell::change_to(&self.directory));
        let command = if self.tool.runs_all { "run --all plan" } else { "plan" };
        steps.push(format!("{} {command} {}", self.program(), self.options()));
        // To a shell, `((` starts arithmetic.
        let start = if self.generate_in.is_some() { "( " } else { "(" };
        format!("{start}{})  # {}", steps.join(" && ").trim_end(), self.stack.name)
    }

    /// Returns the name of the program, after the variables that it needs.
    fn program(&self) -> String {
        let mut words = Vec::new();
        words.extend(
            self.stack.workspace.iter().map(|name| format!("TF_WORKSPACE={}", shell::word(name))),
        );
        if !self.stack.environment.is_empty() {
            // Unlike a shell, `env` takes any name.
            words.push("env --".to_owned());
            let all = self.stack.environment.iter();
            words.extend(
                all.map(|(name, value)| format!("{}={}", shell::word(name), shell::word(value))),
            );
        }
        words.push(self.tool.program.to_owned());
        words.join(" ")
    }

    fn record(&self) -> Value {
        let environment = self.stack.environment.iter();
        let environment = environment.map(|(name, it)| (Key::new(name), Value::string(it)));
        record([
            ("name", Value::string(&self.stack.name)),
            ("directory", Value::string(&self.directory)),
            ("workspace", self.stack.workspace.as_ref().map_or(Value::NULL, Value::string)),
            ("var_files", list_of(self.var_files.iter().map(Value::string))),
            ("options", Value::string(self.options())),
            ("tool", Value::text(self.tool.program)),
            ("env", Value::object(environment.collect::<Map>())),
            ("generate_in", self.generate_in.as_ref().map_or(Value::NULL, Value::string)),
            ("run_all", Value::bool(self.tool.runs_all)),
        ])
    }
}
