//! `strata catalog`: the resources that a site gives a host.

mod file;
mod layered;
mod listing;
mod select;
mod text;
mod written;

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::mem::ManuallyDrop;
use std::sync::Arc;

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_kind_puppet::Fleet;
use strata_kind_puppet::catalog::forms::Secrets;
use strata_kind_puppet::catalog::{Catalog, HostCatalog, Resource, reason_of};
use strata_kind_puppet::repository::PuppetSite;
use strata_repository::Settings;
use strata_site::layers::LayeredFleet;
use strata_site::records::{self, record};
use strata_site::{AnyFleet, HostId, Location, ResourceGlob, parallel};
use strata_value::Value;
use strata_workspace::{Sites, Workspace};

use crate::fleet::FleetOptions;
use crate::global::Global;
use crate::output;
use crate::report::{Failure, Report, Status, one_line, usage};
use crate::terminal::{Lines, Screen, unless_unread};
use listing::Listing;

/// Show the resources or files that a host gets
///
/// Evaluates the code and its templates, and applies nothing. A value that only a server can compute
/// is shown as «the reason», and a resource that depends on one as `maybe`. It needs no private key, and
/// hides secrets. With several hosts, or without `--node`, it prints one line for each.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Show only these resources, for example `Service`, `'File[/etc/nginx/*]'` or `file.motd`
    #[arg(value_name = "RESOURCE", value_parser = ResourceGlob::parse)]
    resources: Vec<ResourceGlob>,
    /// Print the file that the host gets at this path
    ///
    /// It comes from `content`, from a `source`, from the fragments of `concat`, or from a template of Ansible. If a part
    /// is secret or unknown, the rest is printed and the status is 1. `--explain` adds each line's origins.
    #[arg(long, value_name = "FILE", conflicts_with = "resources")]
    file: Option<String>,
    /// Show why each resource is there, with its values' origins
    #[arg(long)]
    explain: bool,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    #[command(flatten)]
    pub(crate) fleet: FleetOptions,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For people.
    Text,
    /// One object for each host.
    Json,
}

/// The errors that do not say that Puppet fails.
const OPERATIONAL: [&str; 2] = ["io", "config-opaque"];

/// The hosts whose results wait in memory at once.
const HOSTS_AT_ONCE: usize = 256;

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let mut sites = Sites::with_keys(site, &args.fleet.plain()?, &[])?.selected;
    if sites.iter().any(|site| site.about().has_facts) {
        sites.retain(|site| site.about().has_facts);
    }
    if args.file.is_some() || args.format != Format::Text {
        crate::fleet::only_first(&sites, report);
        sites.truncate(1);
    }
    let mut status = Status::NotFound;
    // Freeing a large site takes time, and the program is about to end.
    for (position, site) in sites.leak().iter_mut().enumerate() {
        status = status.joined(show_site(args, site, position > 0, report)?);
    }
    Ok(status)
}

fn show_site(
    args: &Args,
    workspace: &mut Workspace,
    is_further: bool,
    report: &Report,
) -> Result<Status, Failure> {
    workspace.prefer_one_host()?;
    if args.file.is_none() {
        workspace.fall_back_to_all_hosts();
    }
    let (fleet, warnings) =
        match report.while_asking(workspace, "reading the site", || open(workspace)) {
            Ok(opened) => opened,
            Err(errors) => {
                return Ok(crate::fleet::show_failure(workspace, is_further, &errors, report));
            }
        };
    let fleet = ManuallyDrop::new(fleet);
    report.show(&warnings, workspace.sources());
    let is_summary = workspace.options.select.is_broad();
    let command =
        Command { args, global: report.global, fleet: &**fleet, names: fleet.names(), is_summary };
    if let Some(fleet) = fleet.downcast::<Fleet>() {
        fleet.prepare_typical_catalogs();
    }

    if let Some(path) = &args.file {
        let (status, messages) = match command.catalogs() {
            _ if command.names.len() != 1 => file::refusal_of_file(),
            Catalogs::Puppet(fleet) => command.print_file_of_puppet(fleet, path)?,
            Catalogs::Layers(fleet) => command.print_file_of_layers(fleet, path)?,
        };
        report.show(&messages, workspace.sources());
        return Ok(status);
    }

    let mut results = Results::default();
    let hosts: Vec<_> = (0..fleet.hosts().len() as HostId).collect();
    let mut screen = Screen::new(report.global, Lines::wrapped_if(args.format == Format::Text));
    for hosts in hosts.chunks(HOSTS_AT_ONCE) {
        let shown = report.while_asking(workspace, "evaluating", || {
            parallel::map_deep(hosts, |host| command.show(*host))
        });
        for of_host in shown {
            unless_unread(screen.write_all(of_host.text.as_bytes()))?;
            results.add(of_host);
        }
    }
    unless_unread(screen.finish())?;
    let (mut status, messages) = results.verdict(args, fleet.downcast::<Fleet>().is_some());
    if status == Status::Success && is_summary && workspace.leaves_out_hosts() {
        status = Status::Operational;
    }
    report.show(&messages, workspace.sources());
    report.list_sorted([&**workspace.sources()]);
    Ok(status)
}

fn open(workspace: &Workspace) -> Result<(Arc<dyn AnyFleet>, Diagnostics), Diagnostics> {
    if workspace.options.select.is_broad() {
        return Ok((workspace.fleet()?, Diagnostics::new()));
    }
    let Ok(tree) = PuppetSite::of(workspace) else {
        let (host, warnings) = workspace.one_host("--node")?;
        return Ok((Arc::new(workspace.layers_of_one(host, None)?), warnings));
    };
    let (host, mut warnings) = tree.one_host_or_sample("--node")?;
    if host.is_sample() {
        let note = Diagnostic::info(
            "site-no-facts",
            "the host is a sample, so it has typical facts, and custom ones are opaque",
        );
        warnings.push(note.hint(if tree.is_own_module() {
            "pass the output of `puppet facts` with `--facts`"
        } else {
            "describe it in `strata-hosts.yaml`, run `strata fetch hosts`, or pass `--facts`"
        }));
    } else if host.trusted_variable().is_none() && host.values.is_empty() {
        return Err(usage("a catalog needs a host", "pass `--node NAME`, or `--facts FILE`"));
    } else if host.values.is_empty() {
        let warning =
            Diagnostic::warning("site-no-facts", "the host has no facts, so each is undef");
        warnings.push(warning.hint("pass the output of `puppet facts` with `--facts`"));
    }
    let name = host.name.clone().unwrap_or_else(|| strata_site::host_name(&host).to_owned());
    Ok((Arc::new(tree.fleet_for_catalog(&host.with_name(name))?), warnings))
}

struct Command<'a> {
    args: &'a Args,
    global: Global,
    fleet: &'a dyn AnyFleet,
    names: Vec<&'a str>,
    is_summary: bool,
}

/// The output for one host.
#[derive(Default)]
struct Shown {
    text: String,
    errors: Diagnostics,
    /// For each glob, whether a resource matches it.
    matches: Vec<bool>,
    missing_modules: Vec<String>,
    /// What the text does not say by itself.
    warning: Option<Diagnostic>,
}

/// The two sources of resources.
enum Catalogs<'f> {
    Puppet(&'f Fleet),
    Layers(&'f LayeredFleet),
}

impl Command<'_> {
    fn catalogs(&self) -> Catalogs<'_> {
        match self.fleet.downcast() {
            Some(fleet) => Catalogs::Puppet(fleet),
            None => Catalogs::Layers(
                self.fleet.downcast().expect("each kind but Puppet has a table of layers"),
            ),
        }
    }

    fn listing(&self) -> Listing {
        Listing { is_verbose: self.global.verbose, color: self.global.colors(&io::stdout()) }
    }

    fn show(&self, host: HostId) -> Shown {
        let shown = match self.catalogs() {
            Catalogs::Puppet(fleet) => self.of_puppet(fleet, host),
            Catalogs::Layers(fleet) => self.of_layers(fleet, host),
        };
        shown.unwrap_or_else(|errors| Shown {
            text: self.failure(host, &errors),
            errors,
            ..Shown::default()
        })
    }

    fn of_puppet(&self, fleet: &Fleet, host: HostId) -> Result<Shown, Diagnostics> {
        let compiled = fleet.typical_catalog(host, self.args.explain)?;
        // A secret title is hidden in the reference, so that no glob can probe it.
        let (resources, matches) =
            select::among(&compiled.catalog.resources, &self.args.resources, |glob, resource| {
                glob.matches_reference(&resource.reference())
            });
        let text = match self.args.format {
            Format::Json => {
                self.json(host, compiled.fields(&resources, Secrets::Hidden, self.args.explain))
            }
            Format::Text => self.text(fleet, host, &compiled, &resources),
        };
        Ok(Shown {
            text,
            errors: Diagnostics::new(),
            matches,
            warning: self.warning(host, &compiled.catalog),
            missing_modules: compiled.catalog.missing_modules,
        })
    }

    fn warning(&self, host: HostId, catalog: &Catalog) -> Option<Diagnostic> {
        let name = self.names[host as usize];
        let Some(gap) = catalog.gaps.iter().min_by_key(|gap| gap.is_exported) else {
            let warning = Diagnostic::warning(
                "catalog-empty",
                format!("no code declares anything for `{name}`"),
            );
            let hint = "name the main manifest with `--manifest`, or pass a node classifier's output with `--classified`";
            return catalog.resources.is_empty().then(|| warning.hint(hint));
        };
        // A whole catalog lists its gaps.
        if self.args.resources.is_empty() || self.args.format == Format::Json {
            return None;
        }
        let note = Diagnostic::info(
            "catalog-incomplete",
            format!("`{name}` may have more resources than Strata sees"),
        );
        Some(
            note.at(gap.span, reason_of(&gap.cause))
                .hint("name no resource to list all such places"),
        )
    }

    fn text(
        &self,
        fleet: &Fleet,
        host: HostId,
        compiled: &HostCatalog,
        resources: &[&Resource],
    ) -> String {
        let name = one_line(self.names[host as usize]);
        let mut page = text::Page::new(compiled, self.args.explain, self.listing());
        if self.args.resources.is_empty() {
            page.summary(&name);
            if !self.is_summary {
                page.whole(resources);
            }
        } else if !resources.is_empty() {
            if self.is_summary {
                page.heading(&name);
            }
            page.named(resources, fleet.tree(host));
        }
        page.text
    }

    fn failure(&self, host: HostId, errors: &Diagnostics) -> String {
        let Some(error) = errors.iter().next() else { return String::new() };
        let span = error.primary.as_ref().map(|label| label.span).filter(|span| !span.is_none());
        let location = span.and_then(|span| Location::at(span.start, self.fleet.sources(host)));
        if self.args.format == Format::Json {
            let fields = [
                ("code", Value::string(error.code)),
                ("message", Value::string(&error.message)),
                ("file", location.as_ref().map_or(Value::NULL, |it| Value::string(&it.file))),
                ("line", location.map_or(Value::NULL, |it| records::number(it.line))),
            ];
            return self.json(host, vec![("error", record(fields))]);
        }
        if !self.is_summary {
            return String::new();
        }
        let place = location.map_or_default(|it| format!("  {it}"));
        one_line(&format!("{}  fails: {}{place}", self.names[host as usize], error.message)) + "\n"
    }

    fn json(&self, host: HostId, fields: Vec<records::Field>) -> String {
        let name = ("node", Value::string(self.names[host as usize]));
        let value = record([name].into_iter().chain(fields));
        let style = output::Style::of_stdout(self.global);
        output::value(&value, output::Format::Json, style)
            .unwrap_or_else(|_| records::json(&value) + "\n")
    }
}

/// What all hosts together have to say on standard error.
#[derive(Default)]
struct Results {
    errors: Diagnostics,
    /// The first of each kind.
    warnings: Diagnostics,
    matches: Vec<bool>,
    missing_modules: BTreeSet<String>,
}

impl Results {
    fn add(&mut self, shown: Shown) {
        const MAX_ERRORS: usize = 5;
        for error in shown.errors {
            let is_new = self.errors.iter().all(|known| known.primary != error.primary);
            if is_new && self.errors.len() < MAX_ERRORS {
                self.errors.push(error);
            }
        }
        if let Some(warning) = shown.warning
            && self.warnings.iter().all(|known| known.code != warning.code)
        {
            self.warnings.push(warning);
        }
        self.matches.resize(self.matches.len().max(shown.matches.len()), false);
        for (any, own) in self.matches.iter_mut().zip(shown.matches) {
            *any |= own;
        }
        self.missing_modules.extend(shown.missing_modules);
    }

    fn verdict(self, args: &Args, is_puppet: bool) -> (Status, Diagnostics) {
        let mut status = Status::Success;
        let mut messages = self.warnings;
        messages.extend(strata_kind_puppet::missing_modules_warning(&self.missing_modules));
        for (glob, _) in args.resources.iter().zip(self.matches).filter(|(_, matches)| !matches) {
            status = Status::NotFound;
            let error =
                Diagnostic::error("catalog-no-resource", format!("no resource matches `{glob}`"));
            messages.push(error.hint(if is_puppet {
                "write a type and a title, with `*` for any characters: `'File[/etc/*]'`"
            } else {
                "write a type, a module or an id, with `*` for any characters: `'file.*'`"
            }));
        }
        if !self.errors.is_empty() {
            status = Status::of_errors(&self.errors, &OPERATIONAL);
            messages.extend(self.errors);
        }
        (status, messages)
    }
}
