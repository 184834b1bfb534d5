//! Builds a host's variables from the arguments.

use std::sync::Arc;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, Span};
use strata_hiera::{Facts, Kind, code};
use strata_value::Map;

use super::args::Args;
use crate::hosts::{Host, Reader, hiera_facts, the_one};
use crate::report::Report;

pub(super) fn read(
    args: &Args,
    report: &Report,
    sources: &Arc<SourceMap>,
    warnings: &mut Diagnostics,
) -> Result<Facts, Diagnostics> {
    if let Some(option) = args.single_host_option().filter(|_| args.select.is_broad()) {
        return the_one(selected(args, report, sources)?, option);
    }
    let name = args.select.node.first();
    let host = match &args.facts {
        Some(path) => reader(args, sources).one(path, name.map(String::as_str), warnings)?,
        None => Host { name: name.cloned(), ..Host::default() },
    };
    let variables = variables(args, sources, warnings)?;
    overridden(hiera_facts(host), &variables, args)
}

/// Reads all selected hosts. `--scope` and `--fact` apply to each, before the selection.
pub(super) fn selected(
    args: &Args,
    report: &Report,
    sources: &SourceMap,
) -> Result<Vec<Facts>, Diagnostics> {
    let (options, mut warnings) = (args.fleet(), Diagnostics::new());
    let mut hosts = options.some_hosts(report, sources)?;
    if args.scope.is_some() || args.fact.is_given() {
        let variables = variables(args, sources, &mut warnings)?;
        report.show(&warnings, sources);
        hosts = hosts
            .into_iter()
            .map(|host| overridden(host, &variables, args))
            .collect::<Result<_, _>>()?;
    }
    options.selected(hosts, sources)
}

fn overridden(host: Facts, variables: &Map, args: &Args) -> Result<Facts, Diagnostics> {
    let mut facts = host.with_variables(variables);
    facts.values = args.fact.over(facts.values)?;
    Ok(facts)
}

fn reader<'s>(args: &'s Args, sources: &'s SourceMap) -> Reader<'s> {
    Reader::new(Flavor::PsychObjects, sources)
        .io_code(code(Kind::Io))
        .in_environment(args.tree.environment.as_deref())
}

fn variables(
    args: &Args,
    sources: &SourceMap,
    warnings: &mut Diagnostics,
) -> Result<Map, Diagnostics> {
    let Some(path) = &args.scope else { return Ok(Map::default()) };
    let document = reader(args, sources).document(path)?;
    warnings.extend(document.warnings);
    let value = document.value;
    match value.as_map() {
        Some(map) => Ok(map.clone()),
        None if value.is_null() => Ok(Map::default()),
        None => {
            let message = format!("expected a map of variables, found {}", value.kind_phrase());
            Err(Diagnostic::error("usage", message)
                .at(value.origin().address().map_or(Span::NONE, Span::at), "")
                .hint("write names and values, for example `os: {family: Debian}`")
                .into())
        }
    }
}
