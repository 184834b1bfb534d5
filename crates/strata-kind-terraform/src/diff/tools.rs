//! Writes the commands that `strata diff --to-plan` prints: one for each stack that needs a plan.
//!
//! An example is `(cd app && TF_WORKSPACE=live tofu plan -var-file=live.tfvars)  # app:live`.

use strata_diagnostics::{Diagnostic, shell};
use strata_files::path::{self, from_directory};
use strata_repository::diff::{PlanCommand, Plans};
use strata_site::records::{list as list_of, record};
use strata_terraform::stacks::{Checkout, StackDefinition};
use strata_value::{Key, Map, Value};

use super::ASSUMED;
use super::pairing::PairedStack;
use super::paths::LOCK_FILE;
use super::revisions::DiffContext;
use crate::settings::StackSettings;

/// The start of a provider in a lock file of `terraform`. `tofu` names its own registry.
const HASHICORP_PROVIDER: &str = "provider \"registry.terraform.io/";

/// Adds the command for the new version of each stack, and a note if Strata may have chosen the wrong program.
pub(super) fn add_commands(
    stacks: &[&PairedStack<'_>],
    context: &DiffContext<'_>,
    plans: &mut Plans,
) {
    let repository = &context.site.repository;
    let checkout = &context.checkouts.new;
    let chosen_tool = StackSettings::tool_in(&context.site.settings);
    let mut may_need_terraform = false;
    for paired in stacks {
        let Some(stack) = paired.stacks.new else { continue };
        let tool = if checkout.is_unit(stack) {
            "terragrunt"
        } else if let Some(tool) = chosen_tool {
            tool
        } else {
            may_need_terraform |= has_lock_file_of_terraform(stack, checkout);
            "tofu"
        };
        let generation = paired.footprint.as_ref().and_then(|unit| unit.generation.as_ref());
        let files = stack.var_files.iter();
        let run = PlanRun {
            stack,
            tool,
            directory: repository.locate(&stack.directory),
            var_files: files.map(|file| from_directory(&stack.directory, file)).collect(),
            generate_in: generation.map(|found| repository.locate(&found.stack_directory)),
            runs_all: generation.is_some_and(|found| found.is_whole_stack),
        };
        plans.commands.push(PlanCommand { line: run.line(), record: run.record() });
    }
    if may_need_terraform {
        let message = "assumed `tofu`, but a lock file names HashiCorp's registry";
        let hint = "set `tool = \"terraform\"` or `\"tofu\"` under `[site]` in `strata.toml`";
        plans.notes.push(Diagnostic::info(ASSUMED, message).hint(hint));
    }
}

fn has_lock_file_of_terraform(stack: &StackDefinition, checkout: &Checkout) -> bool {
    let path = checkout.repository.locate(&path::join(&stack.directory, LOCK_FILE));
    let Ok(Some(contents)) = checkout.files.read(&path, u64::MAX) else { return false };
    String::from_utf8_lossy(&contents).lines().any(|line| line.starts_with(HASHICORP_PROVIDER))
}

/// How to plan one stack.
struct PlanRun<'p> {
    stack: &'p StackDefinition,
    /// `tofu`, `terraform` or `terragrunt`.
    tool: &'static str,
    /// The directory of the stack, from the working directory.
    directory: String,
    /// The variable files relative to the root module, where `tofu` looks for them.
    var_files: Vec<String>,
    /// The directory in which `terragrunt stack generate` makes the unit, from the working directory.
    generate_in: Option<String>,
    /// Whether the directory of the stack has several units, which Strata cannot list.
    runs_all: bool,
}

impl PlanRun<'_> {
    /// Returns the options of `tofu plan`, quoted for a shell.
    fn options(&self) -> String {
        let mut options = Vec::new();
        for file in &self.var_files {
            options.push(format!("-var-file={}", shell::word(file)));
        }
        // A name without a value only tells Strata that the variable is unknown.
        for assignment in self.stack.vars.iter().filter(|entry| entry.contains('=')) {
            options.push(format!("-var {}", shell::word(assignment)));
        }
        options.join(" ")
    }

    /// Returns the command for a shell. It uses `cd`, because `-chdir` would give `path.cwd` another value than in Strata.
    fn line(&self) -> String {
        let mut steps = Vec::new();
        if let Some(directory) = &self.generate_in {
            let enter = shell::change_to(directory);
            steps.push(format!("({enter} && {} stack generate)", self.program()));
        }
        steps.push(shell::change_to(&self.directory));
        let command = if self.runs_all { "run --all plan" } else { "plan" };
        steps.push(format!("{} {command} {}", self.program(), self.options()));
        // To a shell, `((` starts arithmetic, so put a space between two opening parentheses.
        let start = if self.generate_in.is_some() { "( " } else { "(" };
        format!("{start}{})  # {}", steps.join(" && ").trim_end(), self.stack.name)
    }

    /// Returns the name of the program, after the variables that it needs.
    fn program(&self) -> String {
        let mut words = Vec::new();
        if let Some(name) = &self.stack.workspace {
            words.push(format!("TF_WORKSPACE={}", shell::word(name)));
        }
        if !self.stack.environment.is_empty() {
            // Unlike a shell, `env` takes any name.
            words.push("env --".to_owned());
        }
        for (name, value) in &self.stack.environment {
            words.push(format!("{}={}", shell::word(name), shell::word(value)));
        }
        words.push(self.tool.to_owned());
        words.join(" ")
    }

    /// Returns the parts of the command, for JSON.
    fn record(&self) -> Value {
        let environment = self.stack.environment.iter();
        let environment = environment.map(|(name, value)| (Key::new(name), Value::string(value)));
        record([
            ("name", Value::string(&self.stack.name)),
            ("directory", Value::string(&self.directory)),
            ("workspace", self.stack.workspace.as_ref().map_or(Value::NULL, Value::string)),
            ("var_files", list_of(self.var_files.iter().map(Value::string))),
            ("options", Value::string(self.options())),
            ("tool", Value::text(self.tool)),
            ("env", Value::object(environment.collect::<Map>())),
            ("generate_in", self.generate_in.as_ref().map_or(Value::NULL, Value::string)),
            ("run_all", Value::bool(self.runs_all)),
        ])
    }
}
