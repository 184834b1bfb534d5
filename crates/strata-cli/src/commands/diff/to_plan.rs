//! `strata diff --to-plan`: the stacks that need a plan, as commands or as JSON.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use strata_diagnostics::{Diagnostic, SourceMap, first_of, shell};
use strata_files::path::from_directory;
use strata_site::diff::Gap;
use strata_site::records::{list as list_of, record};
use strata_terraform::stacks::{Repository, StackDefinition};
use strata_value::{Key, Map, Value};
use strata_workspace::terraform::{PlanTool, StacksComparison};
use strata_workspace::{Settings, Sites};

use super::{Args, playbooks};
use crate::global::Global;
use crate::report::{Failure, Report, Status, one_line};
use crate::{output, terminal};

/// Prints the stacks that need a plan. What was not compared goes to standard error.
pub(super) fn list(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let mut options = args.fleet.plain()?;
    if let Some(sites) = playbooks::sites(site, &options) {
        return playbooks::list(args, &sites, global, report);
    }
    options.tree.stacks = true;
    let sites = Sites::find(site, &options)?;
    let mut comparisons = Vec::new();
    for site in &sites.selected {
        let compare = || site.diff_stacks(&args.revisions, args.staged, &|_| true);
        let comparison = match report.with_progress(site, "comparing", compare) {
            Ok(comparison) => comparison,
            Err(errors) => return Ok(report.errors(&errors, site.sources())),
        };
        comparisons.push(comparison);
    }
    sites.join_accounts(comparisons.iter_mut().map(|result| &mut result.diff), &args.request());
    let mut plans = Vec::new();
    for StacksComparison { stacks, to_plan, tools, repository, .. } in &comparisons {
        for (&position, tool) in to_plan.iter().zip(tools) {
            plans.push(Plan::of(&stacks[position], repository, tool));
        }
    }
    if let Some(error) = check_is_complete(&comparisons, plans.is_empty()) {
        report.show(&error.into(), &SourceMap::default());
        return Ok(Status::Operational);
    }
    if args.format.is_json() {
        output::print(&list_of(plans.iter().map(Plan::record)), output::Format::Json, global)?;
    } else {
        let mut text = String::new();
        for plan in plans {
            let _ = writeln!(text, "{}", one_line(&plan.command()));
        }
        terminal::show_text(&text, global)?;
    }
    for comparison in &comparisons {
        let mut notes = comparison.notes.clone();
        notes.extend(PlanTool::notes(&comparison.tools));
        notes.extend(comparison.diff.notes());
        notes.extend(
            comparison
                .diff
                .not_read_in_words(global.verbose)
                .map(|it| Diagnostic::info("diff-unread", it)),
        );
        report.show(&notes, &SourceMap::default());
    }
    Ok(Status::Success)
}

/// Returns an error if the list may lack a stack. CI takes an empty list for "no changes", so that needs a diff without gaps.
fn check_is_complete(comparisons: &[StacksComparison], is_empty: bool) -> Option<Diagnostic> {
    let mut names = BTreeSet::new();
    let mut hint = "list them as `[[stack]]` in `strata.toml`, or plan them by other means";
    for comparison in comparisons {
        names.extend(&comparison.unplanned);
    }
    if names.is_empty() && is_empty {
        hint = "`strata diff` says why it was not compared";
        for comparison in comparisons {
            names.extend(&comparison.diff.unread_data);
            for (gap, items) in &comparison.diff.gaps {
                if *gap == Gap::UncalledModule {
                    // Strata has read all stacks to find that none calls the module.
                    names
                        .retain(|file| !items.iter().any(|item| Path::new(file).starts_with(item)));
                } else {
                    names.extend(items);
                }
            }
        }
    }
    if names.is_empty() {
        return None;
    }
    let message = format!("cannot name the stacks that {} may change", first_of(names));
    Some(Diagnostic::error("diff-not-compared", message).hint(hint))
}

/// How to plan one stack.
struct Plan<'p> {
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
    fn of(stack: &'p StackDefinition, repository: &Repository, tool: &'p PlanTool) -> Self {
        let var_files =
            stack.var_files.iter().map(|it| from_directory(&stack.directory, it)).collect();
        let generate_in = tool.generate_in.as_ref().map(|directory| repository.locate(directory));
        Self { stack, directory: repository.locate(&stack.directory), var_files, tool, generate_in }
    }

    /// Returns the options of `tofu plan`, quoted for a shell.
    fn options(&self) -> String {
        let files = self.var_files.iter().map(|it| format!("-var-file={}", shell::word(it)));
        let known = self.stack.vars.iter().filter(|it| it.contains('='));
        let options: Vec<_> =
            files.chain(known.map(|it| format!("-var {}", shell::word(it)))).collect();
        options.join(" ")
    }

    /// With `-chdir`, `path.cwd` would be another directory than the one that Strata has taken.
    fn command(&self) -> String {
        let mut steps = Vec::new();
        if let Some(directory) = &self.generate_in {
            steps.push(format!("({} && {} stack generate)", change_to(directory), self.program()));
        }
        steps.push(change_to(&self.directory));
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
            self.stack.workspace.iter().map(|it| format!("TF_WORKSPACE={}", shell::word(it))),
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

pub(super) fn change_to(directory: &str) -> String {
    let start = if directory.starts_with('-') { "./" } else { "" };
    format!("cd {start}{}", shell::word(directory))
}
