//! `strata fetch`: the one command that asks PuppetDB, a node classifier, a Forge and git.

mod credentials;
mod hosts;
mod modules;
mod project;
mod stacks;

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_fetch::{Cache, FETCH};
use strata_kind_project::Project;
use strata_kind_puppet::repository::PuppetSite;
use strata_puppet::dependencies::FILES;
use strata_repository::Settings;
use strata_workspace::{Sites, Workspace};

use crate::report::{Failure, Report, Status, usage};
use crate::tree::TreeOptions;
use crate::{directories, interrupt};

/// Fetch the modules and the hosts that a repository lacks
///
/// Modules come from the Forge and from git, as the Puppetfile says. Hosts come from PuppetDB, with the
/// settings of `puppet query`. Both go to a private cache outside the checkout, which all other commands
/// read. If a fetch fails, the cache keeps what it had.
///
/// In a Terraform repository, it fetches the modules that the stacks call from git or a registry, so that
/// `strata diff` can show what an upgrade does.
///
/// In a layered project, it fetches the modules with a `git::` source, and pins their commits in `strata.lock`.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// What to fetch [default: all that the site has settings for]
    #[arg(value_enum)]
    part: Option<Part>,
    /// Write plain files to this directory; `--facts` or `--modulepath` reads them
    #[arg(long = "out-dir", alias = "out", value_name = "DIR", requires = "part")]
    out: Option<PathBuf>,
    /// How long to wait for a server, in seconds [default: 60]
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..=86_400))]
    timeout: Option<u64>,
    #[command(flatten)]
    modules: modules::Args,
    #[command(flatten)]
    hosts: hosts::Args,
    #[command(flatten)]
    tree: TreeOptions,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Part {
    /// The facts that the site reads, and the output of a node classifier.
    Hosts,
    /// The modules of the Puppetfile, of `.fixtures.yml`, of `metadata.json`, of Terraform stacks or of a layered project.
    Modules,
}

/// What both parts need.
struct Context<'c> {
    args: &'c Args,
    site: &'c Settings,
    cache: Cache,
    report: &'c Report,
}

/// How one part has ended.
enum Ending {
    Done(Status),
    /// The site has no settings for it. The diagnostic is an error that says so.
    NothingToAsk(Box<Diagnostic>),
}

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let Some(cache) = directories::cache().map(Cache::new) else {
        let message = "cannot find a directory for the cache";
        return Err(usage(message, "set `HOME` or `XDG_CACHE_HOME`").into());
    };
    // If this fails, a signal may leave a harmless temporary file in the cache.
    let _ = interrupt::finish_files();
    let context = Context { args, site, cache, report };
    let own_kind = context.site_without_facts().map(|site| site.about());
    let has_own_stacks = own_kind.is_some_and(|kind| kind.has_plans);
    let if_any = args.modules.if_any && args.part != Some(Part::Hosts);
    let is_project = Project::named_in(site).is_some();
    // Any other HCL in a directory may be for any program.
    let may_be_project = !has_own_stacks && (is_project || !if_any);
    if let Some(root_module) = project::root_module(site).filter(|_| may_be_project) {
        let status = project::fetch(&context, &root_module)?;
        if if_any {
            context.fetch_for_stacks(false)?;
        }
        return Ok(status);
    }
    if args.modules.update {
        let message = "`--update` is only for a layered project";
        return Err(usage(message, "change the versions in the Puppetfile").into());
    }
    if has_own_stacks || (if_any || own_kind.is_some()) && !context.may_have_puppet_modules() {
        return match (context.fetch_for_stacks(!if_any)?, own_kind) {
            (None, Some(kind)) if !if_any => {
                let message = format!("Strata fetches nothing for {}", kind.title);
                let hint = "in a script, use `fetch modules --if-any`";
                Err(usage(message, hint).into())
            }
            (status, _) => Ok(status.unwrap_or(Status::Success)),
        };
    }
    let mut endings = Vec::new();
    // The modules come first, because their code says which facts to ask for.
    if args.part != Some(Part::Hosts) {
        endings.push(modules::fetch(&context)?);
        if args.out.is_none() {
            endings.extend(context.fetch_for_stacks(false)?.map(Ending::Done));
        }
    }
    if args.part != Some(Part::Modules) {
        endings.push(hosts::fetch(&context)?);
    }
    // Fetching the hosts shows all warnings about the site.
    let has_only_modules =
        matches!(endings[..], [Ending::Done(_)] | [Ending::Done(_), Ending::NothingToAsk(_)]);
    if args.part != Some(Part::Hosts) && has_only_modules {
        modules::warn_of_other_versions(&context)?;
    }
    if if_any && args.part == Some(Part::Modules) {
        endings.retain(|ending| matches!(ending, Ending::Done(_)));
    }
    let has_asked = if_any || endings.iter().any(|it| matches!(it, Ending::Done(_)));
    let mut status = if has_asked { Status::Success } else { Status::Invalid };
    for ending in endings {
        match ending {
            Ending::Done(Status::Success) => {}
            Ending::Done(failed) => status = failed,
            Ending::NothingToAsk(error) if has_asked => {
                let severity = strata_diagnostics::Severity::Note;
                context.show(Diagnostic { severity, code: FETCH, ..*error });
            }
            Ending::NothingToAsk(error) => context.show(*error),
        }
    }
    Ok(status)
}

/// Says which facts a site reads. It fails unless the site is a Hiera tree.
fn hosts_request(site: &Workspace) -> Result<strata_fetch::hosts::Request, Diagnostics> {
    PuppetSite::of(site)?.hosts_request()
}

impl Context<'_> {
    /// Opens the site if its own files define its hosts, as with Terraform and Ansible.
    fn site_without_facts(&self) -> Option<Workspace> {
        let options = self.args.tree.plain();
        let site = Workspace::find(self.site, &options).ok()?;
        if site.about().has_facts { None } else { Some(site) }
    }

    fn may_have_puppet_modules(&self) -> bool {
        FILES.iter().any(|name| Path::new(name).exists())
            || self.workspace().is_ok_and(|site| PuppetSite::of(&site).is_ok())
    }

    /// Lists the directories that may have a Puppetfile.
    fn module_homes(&self) -> Result<Vec<PathBuf>, Diagnostics> {
        let site = self.workspace()?;
        Ok(PuppetSite::of(&site).map_or_else(|_| vec![PathBuf::new()], |tree| tree.module_homes()))
    }

    /// Fetches the modules of each site of stacks. Returns `None` if there is none.
    fn fetch_for_stacks(&self, is_main: bool) -> Result<Option<Status>, Failure> {
        let options = self.args.tree.plain();
        let mut status = None;
        for site in Sites::find(self.site, &options).into_iter().flat_map(|it| it.selected) {
            if site.about().has_plans {
                status = Some(
                    stacks::fetch(self, &site, is_main)?.joined(status.unwrap_or(Status::Success)),
                );
            }
        }
        Ok(status)
    }

    fn workspace(&self) -> Result<Workspace, Diagnostics> {
        let mut options = self.args.tree.plain();
        if Project::named_in(self.site).is_some() {
            let message = "`strata fetch` is only for a Hiera tree or a layered project";
            return Err(usage(message, "to gather facts, use `strata deploy --save-facts`"));
        }
        // The site file may name a directory of facts that only this command will write.
        options.facts = Some(PathBuf::new());
        options.classified = Some(PathBuf::new());
        Workspace::find(self.site, &options)
    }

    fn http(&self) -> strata_sources::Options {
        let mut options =
            strata_sources::Options { proxy_from_environment: true, ..Default::default() };
        if let Some(seconds) = self.args.timeout {
            options.whole_limit = Duration::from_secs(seconds);
            options.connect_limit = options.connect_limit.min(options.whole_limit);
        }
        options
    }

    fn out(&self) -> Option<&Path> {
        self.args.out.as_deref()
    }

    fn show(&self, diagnostic: Diagnostic) {
        self.report.show_plain(diagnostic);
    }

    fn say(&self, line: &str) -> io::Result<()> {
        if self.report.global.quiet { Ok(()) } else { writeln!(io::stdout().lock(), "{line}") }
    }
}
