//! The stacks of a Terraform repository. One module with its variables is a site with one stack.
//!
//! Their variable files are the layers of a project. Their diffs hide guessed secrets from any audience.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap, count, first_of};
use strata_files::Entries;
use strata_hiera::Facts;
use strata_site::diff::Verdict;
use strata_site::layered::LayeredFleet;
use strata_site::secrets::Audience;
use strata_site::{AnyFleet, host_name};
use strata_terraform::stacks::StackDefinition;

use super::project::Project;
use super::{DiffRequest, Draft, GuessedKind, SiteDiff, SiteKind, literals};
use crate::layout::disk;
use crate::lint::{LintOptions, Linted, LintedSite};
use crate::project::{Revisions, reading};
use crate::settings::quoted;
use crate::terraform::site::StackSite;
use crate::terraform::{Chosen, Stack, StackComparison};
use crate::{Comparison, Options, Settings, Sides, TreeOptions, Workspace};

pub(super) struct Stacks;

impl SiteKind for Stacks {
    fn name(&self) -> &'static str {
        "stacks"
    }

    fn title(&self) -> &'static str {
        "the Terraform stacks"
    }

    fn noun(&self) -> &'static str {
        "stack"
    }

    fn claims(&self, tree: &TreeOptions) -> bool {
        tree.stack_site.is_some()
    }

    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        literals::named_in_modules(site, paths)
    }

    fn fleet(
        &self,
        site: &Workspace,
        hosts: &Arc<[Facts]>,
    ) -> Result<Box<dyn AnyFleet>, Diagnostics> {
        Project.fleet(site, hosts)
    }

    fn lint(
        &self,
        site: &Workspace,
        options: &LintOptions,
    ) -> Result<Linted<LintedSite>, Diagnostics> {
        Project.lint(site, options)
    }

    fn compare(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        check(request)?;
        let is_wanted = |address: &str| request.wants(address);
        if let Some(names) = request.between {
            return Ok(of_pair(site.diff_between_stacks(names, &is_wanted)?, site.sources()));
        }
        let comparison = site.review_stacks(request)?;
        let names = comparison.stacks.into_iter().map(|it| it.name).collect();
        let notes = comparison.notes.into_iter().collect();
        Ok(SiteDiff { notes, ..SiteDiff::new(self.name(), comparison.diff, names) })
    }
}

impl GuessedKind for Stacks {
    fn open(&self, tree: &TreeOptions, settings: &Settings) -> Result<TreeOptions, Diagnostics> {
        if !StackSite::exists(settings, false) {
            let error = Diagnostic::error("usage", "there is no Terraform code here");
            let hint = "run Strata at the top of the repository, or remove `--stacks`";
            return Err(error.hint(hint).into());
        }
        Ok(with_stacks(tree, settings))
    }

    fn find(&self, tree: &TreeOptions, settings: &Settings) -> Option<TreeOptions> {
        if StackSite::exists(settings, false) {
            return Some(with_stacks(tree, settings));
        }
        StackSite::module_above(settings).map(|above| with_stacks(tree, &above))
    }

    fn open_beside(&self, first: &Workspace) -> Option<Workspace> {
        first.stacks_beside()
    }

    fn open_for_names(
        &self,
        first: &Workspace,
        names: &[String],
    ) -> Option<Result<Workspace, Diagnostics>> {
        let mut options = first.given.clone();
        options.tree.stacks = true;
        let open = || Workspace::with_settings(first.settings.clone(), options);
        first.are_stacks_beside(names).then(open)
    }

    fn check_options(&self, given: &Options) -> Result<(), Diagnostics> {
        let Some(name) = given.for_facts_or_hiera().next() else { return Ok(()) };
        let error = Diagnostic::error("usage", format!("`{name}` does not apply to Terraform"));
        Err(error
            .hint("select stacks with `--node`; `strata.toml` has their variable files")
            .into())
    }

    fn hosts(&self, site: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        site.stacks_as_hosts(site.stack_site()?)
    }

    fn no_hosts(&self) -> Diagnostic {
        Diagnostic::error(
            "site-no-facts",
            "found no stack; Strata cannot read `terragrunt.stack.hcl`",
        )
        .hint("list the root modules as `[[stack]]` in `strata.toml`")
    }

    fn hosts_around(&self, site: &Workspace, identity: &str) -> Result<Vec<Facts>, Diagnostics> {
        let hosts = site.stacks_of(&site.stack_site()?.repository, identity)?;
        let is_directory =
            || site.files().list(identity, Entries::Files).is_ok_and(|it| it.is_some());
        if hosts.is_empty() && is_directory() { site.stacks_calling(identity) } else { Ok(hosts) }
    }

    fn compare_revisions(
        &self,
        revisions: &Revisions,
        sides: &Sides,
        hosts: &Arc<[Facts]>,
        _: Option<&dyn Fn(&str) -> bool>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        let Revisions { project, settings, outside, .. } = revisions;
        let names: Vec<_> = hosts.iter().map(host_name).collect();
        let site = StackSite { cache: outside.cache.clone(), ..StackSite::around(settings) };
        let request = DiffRequest::new(Audience::Private);
        let diff = site.compare(sides, Chosen::Exactly(&names), &request, &Arc::default())?.diff;
        let fleet = |files| {
            Arc::new(LayeredFleet::new(project, &reading(&files, outside, &Arc::default()), hosts))
        };
        let [old, new] = sides.files().map(fleet);
        Ok(Comparison { diff, fleets: [old, new], pair: None })
    }

    fn draft(
        &self,
        settings: &Settings,
        is_beside_site: bool,
    ) -> Result<Option<Draft>, Diagnostics> {
        if !StackSite::exists(settings, is_beside_site) {
            return Ok(None);
        }
        let site = StackSite::around(settings);
        let found = site.find(&disk(), &Arc::default(), &Arc::default())?.stacks;
        let stacks: Vec<_> =
            found.into_iter().map(|it| it.seen_from(&site.repository.scope)).collect();
        let description = format!("{} of Terraform", count(stacks.len(), "stack"));
        Ok((!stacks.is_empty()).then(|| Draft { description, tables: tables(&stacks) }))
    }
}

fn with_stacks(tree: &TreeOptions, settings: &Settings) -> TreeOptions {
    let site = StackSite { cache: tree.cache.clone(), ..StackSite::around(settings) };
    let project = Some((site.project(), StackSite::home(settings).to_owned()));
    TreeOptions { project, stack_site: Some(site), ..tree.clone() }
}

fn tables(stacks: &[StackDefinition]) -> String {
    let mut text = "
# A stack is a root module of Terraform or a unit of Terragrunt, with the options that you plan it with.
# The last of its `var-files` wins. Without a `workspace`, it stands for any."
        .to_owned();
    for StackDefinition { name, directory, var_files, vars, workspace, .. } in stacks {
        let mut lines =
            vec![format!("name = {}", quoted(name)), format!("directory = {}", quoted(directory))];
        for (setting, list) in [("var-files", var_files), ("vars", vars)] {
            if !list.is_empty() {
                let list: Vec<_> = list.iter().map(|it| quoted(it)).collect();
                lines.push(format!("{setting} = [{}]", list.join(", ")));
            }
        }
        lines.extend(workspace.iter().map(|it| format!("workspace = {}", quoted(it))));
        text.extend(["\n[[stack]]\n", &lines.join("\n"), "\n"]);
    }
    text
}

impl Stack {
    /// Like [`Workspace::review`]. The names in `between` are those of variable files.
    pub fn review(
        &self,
        request: &DiffRequest<'_>,
        settings: &Settings,
    ) -> Result<SiteDiff, Diagnostics> {
        check(request)?;
        let is_wanted = |address: &str| request.wants(address);
        let comparison = match request.between {
            Some(files) => self.diff_between(files, &is_wanted, settings),
            None => self.diff_revisions(request.revisions, request.is_staged, &is_wanted, settings),
        }?;
        Ok(of_pair(comparison, &self.sources))
    }
}

fn check(request: &DiffRequest<'_>) -> Result<(), Diagnostics> {
    if request.is_data_only {
        let error =
            Diagnostic::error("usage", "`--data-only` does not apply to a Terraform module");
        return Err(error.hint("to compare only the variables, pass `--key 'var.*'`").into());
    }
    Ok(())
}

fn of_pair(comparison: StackComparison, sources: &SourceMap) -> SiteDiff {
    let StackComparison { diff, names, messages, changed_code, other_modules } = comparison;
    let mut notes = Vec::new();
    if diff.verdict() == Verdict::Clear && !changed_code.is_empty() {
        notes.push(no_effect(&changed_code));
    }
    if !other_modules.is_empty() {
        let message =
            format!("this covers one module, and not the changes in {}", first_of(&other_modules));
        notes.push(
            Diagnostic::info("diff-unread", message).hint("compare each with `--module DIR`"),
        );
    }
    let plain = SiteDiff::new(Stacks.name(), diff, vec![names[1].clone()]);
    SiteDiff { pair: Some(names), notes, warnings: vec![Report::new(messages, sources)], ..plain }
}

fn no_effect(files: &BTreeSet<String>) -> Diagnostic {
    let message = format!("the changes in {} have no effect with these variables", first_of(files));
    Diagnostic::info("diff-unread", message)
        .note("a block without instances, as with `count = 0`, has nothing to compare")
        .hint("to try other variables, pass `--var-file FILE`, or `--stacks` for all files")
}
