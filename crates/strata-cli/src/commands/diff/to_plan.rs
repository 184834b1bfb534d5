//! `strata diff --to-plan`: the stacks that need a plan, as commands or as JSON.

use std::fmt::Write as _;

use strata_diagnostics::{Diagnostic, SourceMap, first_of};
use strata_site::records::{list as list_of, record};
use strata_terraform::stacks::{Repository, StackDefinition, from_directory};
use strata_value::{Key, Map, Value};

use strata_workspace::{Settings, Sites};

use super::Args;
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
    options.tree.stacks = true;
    let sites = Sites::find(site, &options)?;
    let mut comparisons = Vec::new();
    for site in &sites.selected {
        let compare = || site.diff_stacks(&args.revisions, args.staged, &|_| true);
        let comparison = match report.with_progress(site, "comparing", compare) {
            Ok(comparison) => comparison,
            Err(errors) => return Ok(report.errors(&errors, site.sources())),
        };
        if !comparison.unplanned.is_empty() {
            let names = first_of(&comparison.unplanned);
            let message = format!("cannot name the stacks that {names} may change");
            let hint = "list them as `[[stack]]` in `strata.toml`, or plan them by other means";
            let error = Diagnostic::error("diff-not-compared", message).hint(hint);
            report.show(&error.into(), site.sources());
            return Ok(Status::Operational);
        }
        comparisons.push(comparison);
    }
    sites.join_accounts(comparisons.iter_mut().map(|it| &mut it.diff));
    let stacks = comparisons.iter().flat_map(|site| {
        site.to_plan
            .iter()
            .map(|at| Plan::of(&site.stacks[*at], &site.repository, site.units.contains(at)))
    });
    if args.format.is_json() {
        output::print(&list_of(stacks.map(|it| it.record())), output::Format::Json, global)?;
    } else {
        let mut text = String::new();
        for plan in stacks {
            let _ = writeln!(text, "{}", one_line(&plan.command()));
        }
        terminal::show_text(&text, global)?;
    }
    for comparison in &comparisons {
        let mut notes = comparison.notes.clone();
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

/// How to plan one stack.
struct Plan<'p> {
    stack: &'p StackDefinition,
    /// From the working directory.
    directory: String,
    /// From the root module, where `tofu` looks for them.
    var_files: Vec<String>,
    /// `tofu` or `terragrunt`.
    tool: &'static str,
}

impl<'p> Plan<'p> {
    fn of(stack: &'p StackDefinition, repository: &Repository, is_unit: bool) -> Self {
        let var_files =
            stack.var_files.iter().map(|it| from_directory(&stack.directory, it)).collect();
        let tool = if is_unit { "terragrunt" } else { "tofu" };
        Self { stack, directory: repository.locate(&stack.directory), var_files, tool }
    }

    /// Returns the options of `tofu plan`, quoted for a shell.
    fn options(&self) -> String {
        let files = self.var_files.iter().map(|it| format!("-var-file={}", quoted(it)));
        let known = self.stack.vars.iter().filter(|it| it.contains('='));
        let options: Vec<_> = files.chain(known.map(|it| format!("-var {}", quoted(it)))).collect();
        options.join(" ")
    }

    /// With `-chdir`, `path.cwd` would be another directory than the one that Strata has taken.
    fn command(&self) -> String {
        let start = if self.directory.starts_with('-') { "./" } else { "" };
        let mut words = vec![format!("cd {start}{} &&", quoted(&self.directory))];
        words.extend(self.stack.workspace.iter().map(|it| format!("TF_WORKSPACE={}", quoted(it))));
        if !self.stack.environment.is_empty() {
            // Unlike a shell, `env` takes any name.
            words.push("env --".to_owned());
            let all = self.stack.environment.iter();
            words.extend(all.map(|(name, value)| format!("{}={}", quoted(name), quoted(value))));
        }
        words.push(format!("{} plan {}", self.tool, self.options()));
        format!("({})  # {}", words.join(" ").trim_end(), self.stack.name)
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
            ("tool", Value::text(self.tool)),
            ("env", Value::object(environment.collect::<Map>())),
        ])
    }
}

/// The names come from a pull request, and a shell must take them as text.
fn quoted(word: &str) -> String {
    if word.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_./".contains(&it)) {
        return word.to_owned();
    }
    format!("'{}'", word.replace('\'', r"'\''"))
}
