//! `strata fetch hosts`.

use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, count};
use strata_fetch::FETCH;
use strata_fetch::hosts::{self, PuppetDb};
use strata_workspace::Workspace;

use super::{Context, Ending};
use crate::directories;
use crate::remote::variable;
use crate::report::{Failure, Status};

/// No option takes a token, because other users can see arguments.
#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Hosts")]
#[group(skip)]
pub(super) struct Args {
    /// The server; repeatable [default: `STRATA_PUPPETDB_URL`, or from puppetdb.conf]
    #[arg(long, value_name = "URL", visible_alias = "puppetdb")]
    puppetdb_url: Vec<String>,
    /// The certificate of Puppet's CA [default: `STRATA_PUPPETDB_CACERT`, or as for `puppet query`]
    #[arg(long, value_name = "FILE")]
    puppetdb_cacert: Option<PathBuf>,
    /// The client certificate [default: `STRATA_PUPPETDB_CERT`, or as for `puppet query`]
    #[arg(long, value_name = "FILE")]
    puppetdb_cert: Option<PathBuf>,
    /// Its private key [default: `STRATA_PUPPETDB_KEY`, or as for `puppet query`]
    #[arg(long, value_name = "FILE")]
    puppetdb_key: Option<PathBuf>,
    /// A file with a token, instead of a certificate [default: the token in `STRATA_PUPPETDB_TOKEN`, or ~/.puppetlabs/token]
    #[arg(long, value_name = "FILE")]
    puppetdb_token_file: Option<PathBuf>,
    /// Run this node classifier for each host; as in `external_nodes` [default: `STRATA_CLASSIFIER`]
    #[arg(long, value_name = "COMMAND")]
    classifier: Option<String>,
}

pub(super) fn fetch(context: &Context<'_>) -> Result<Ending, Failure> {
    let failed = |error: Box<Diagnostic>| {
        context.show(*error);
        Ending::Done(Status::Operational)
    };
    let server = match context.args.hosts.given().completed(directories::home().as_deref()) {
        Ok(server) => server,
        Err(error) => return Ok(failed(error)),
    };
    if server.urls.is_empty() {
        let error =
            Diagnostic::error("usage", "no PuppetDB is known, so there are no hosts to fetch");
        let hint = "pass `--puppetdb-url URL`, or set up `puppet query`";
        return Ok(Ending::NothingToAsk(error.hint(hint).into()));
    }
    let workspace = context.workspace()?;
    let read = || super::hosts_request(&workspace);
    let mut request = match context.report.while_asking(&workspace, "reading the site", read) {
        Ok(request) => request,
        Err(errors) => {
            return Ok(Ending::Done(context.report.errors(&errors, workspace.sources())));
        }
    };
    request.http = context.http();
    request.classifier =
        context.args.hosts.classifier.clone().or_else(|| variable("STRATA_CLASSIFIER"));
    // Plain files cannot say which facts they lack.
    request.wants_all_facts |= context.out().is_some();

    let activity = Mutex::new(String::new());
    let lock = || activity.lock().unwrap_or_else(PoisonError::into_inner);
    let ask = || hosts::fetch(&server, &request, &|now| *lock() = now);
    let found = match context.report.during(|| lock().clone(), ask) {
        Ok(found) => found,
        Err(error) => return Ok(failed(error)),
    };
    if let Some(warning) = found.warning() {
        context.show(warning.clone());
    }
    let facts = if request.wants_all_facts { "all facts" } else { "the facts that the site reads" };
    let summary =
        format!("fetched {} from {}, with {facts}", count(found.count(), "host"), found.url());
    if context.out().is_none() {
        warn_of_surprises(context, &workspace, request.classifier.is_some())?;
    }
    context.report.may_go_on()?;
    let written = match context.out() {
        Some(directory) => found.write_to(directory),
        None => found.store(&context.cache, &workspace.home()?),
    };
    if let Err(error) = written {
        return Ok(failed(error));
    }
    context.say(&summary)?;
    if context.report.global.verbose && !request.wants_all_facts {
        context.say(&format!("those are: {}", Vec::from_iter(request.variables).join(", ")))?;
    }
    Ok(Ending::Done(Status::Success))
}

fn warn_of_surprises(
    context: &Context<'_>,
    workspace: &Workspace,
    has_classifier: bool,
) -> Result<(), Failure> {
    let home = workspace.home()?;
    if !has_classifier
        && context.cache.hosts(&home).is_ok_and(|it| it.is_some_and(|it| it.is_classified()))
    {
        let warning = Diagnostic::warning(FETCH, "the hosts lose what the classifier had said");
        context.show(warning.hint("pass `--classifier` again, or set `STRATA_CLASSIFIER`"));
    }
    if home.join("facts").is_dir() || !matches!(context.site.existing_facts(), Ok(None)) {
        let warning = Diagnostic::warning(FETCH, "the site's own facts hide the fetched hosts");
        context.show(warning.hint("remove the directory `facts`, and that setting in strata.toml"));
    }
    Ok(())
}

impl Args {
    /// The options, and then the environment.
    fn given(&self) -> PuppetDb {
        let of_environment = |name: &str| variable(&format!("STRATA_PUPPETDB_{name}"));
        let path = |own: &Option<PathBuf>, name| {
            own.clone().or_else(|| of_environment(name).map(PathBuf::from))
        };
        let mut urls = PuppetDb::urls_in(&self.puppetdb_url.join(","));
        if urls.is_empty() {
            let list = ["URL", "URLS", "SERVER_URLS"].into_iter().find_map(of_environment);
            urls = PuppetDb::urls_in(&list.unwrap_or_default());
        }
        PuppetDb {
            urls,
            cacert: path(&self.puppetdb_cacert, "CACERT"),
            cert: path(&self.puppetdb_cert, "CERT"),
            key: path(&self.puppetdb_key, "KEY"),
            token: of_environment("TOKEN").filter(|_| self.puppetdb_token_file.is_none()),
            token_file: path(&self.puppetdb_token_file, "TOKEN_FILE"),
        }
    }
}
