//! Says which program plans a stack, and what must run before it.

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path;
use strata_terraform::Footprint;
use strata_terraform::stacks::{Checkout, StackDefinition};

use super::ASSUMED;
use super::paths::LOCK_FILE;
use crate::Settings;

/// The start of a provider in a lock file of `terraform`. `tofu` names its own registry.
const HASHICORP_PROVIDER: &str = "provider \"registry.terraform.io/";

/// The program that plans a stack.
#[derive(Clone, Debug)]
pub struct PlanTool {
    /// `tofu`, `terraform` or `terragrunt`.
    pub program: &'static str,
    /// The directory in which `terragrunt stack generate` makes the unit, from the top of the repository.
    pub generate_in: Option<String>,
    /// Whether the directory of the stack has several units, which Strata cannot list.
    pub runs_all: bool,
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
        let program = settings.tool.unwrap_or("tofu");
        let mut tool =
            Self { program, generate_in: None, runs_all: false, may_need_terraform: false };
        if checkout.is_unit(stack) {
            tool.program = "terragrunt";
        } else if settings.tool.is_none() {
            tool.may_need_terraform = has_lock_file_of_terraform(stack, checkout);
        }
        if let Some(Footprint { generation: Some(generation), .. }) = footprint {
            tool.generate_in = Some(generation.stack_directory);
            tool.runs_all = generation.is_whole_stack;
        }
        tool
    }

    /// Returns a hint if some of the stacks seem to need another program.
    pub fn notes(tools: &[Self]) -> Diagnostics {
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
