//! `strata resolve`: resolves a CCM document.

mod args;
mod explain;
mod inputs;

use strata_ccm::document::{
    Document, Trace, env, nothing_found, plain_data, put_over, query, whole_numbers,
};
use strata_ccm::environment::Environment;
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_merge::NoLog;
use strata_value::{Marks, Value};

pub(crate) use args::Args;

use super::render::at_this_time;
use crate::global::Global;
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status};
use crate::{remote, terminal};

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let sources = SourceMap::default();
    let mut warnings = Diagnostics::new();
    let (result, trace) = resolve(args, &sources, &mut warnings);
    report.show(&warnings, &sources);
    report.list_read(&sources);
    if let Some(trace) = &trace {
        explain(args, report.global, trace, result.as_ref().ok(), &sources)?;
    }
    match result {
        Ok(data) if trace.is_none() => print(args, report, &data).map(|()| Status::Success),
        Ok(_) => Ok(Status::Success),
        Err(mut errors) => {
            errors.sort();
            report.show(&errors, &sources);
            Ok(Status::of_errors(&errors, &["io", remote::FETCH]))
        }
    }
}

/// Returns the checked data and, with `--explain`, the trace.
fn resolve(
    args: &Args,
    sources: &SourceMap,
    warnings: &mut Diagnostics,
) -> (Result<Value, Diagnostics>, Option<Trace>) {
    let Given { document, overrides, environment } = match read(args, sources, warnings) {
        Ok(given) => given,
        Err(errors) => return (Err(errors), None),
    };
    let (data, mut trace) = if args.explain {
        let (data, trace) = document.explain(&environment);
        (data, Some(trace))
    } else {
        (document.resolve(&environment), None)
    };
    let checked = data.and_then(|data| {
        let data = match (overrides, &mut trace) {
            (None, _) => data,
            (Some(over), Some(trace)) => put_over(&data, &over, &mut trace.decisions)?,
            (Some(over), None) => put_over(&data, &over, &mut NoLog)?,
        };
        let broken = document.rules().check(&data);
        if broken.is_empty() { Ok(data) } else { Err(broken) }
    });
    (checked, trace)
}

struct Given {
    document: Document,
    overrides: Option<Value>,
    environment: Environment<'static>,
}

fn read(
    args: &Args,
    sources: &SourceMap,
    warnings: &mut Diagnostics,
) -> Result<Given, Diagnostics> {
    let file = remote::read(&args.source()?, || args.servers.fetcher(), sources, warnings)?;
    let document = Document::read(&file, &args.data_key)?;
    let overrides = inputs::overrides(args, sources, warnings)?;
    let facts = inputs::facts_for(&document, args, sources, warnings)?;
    // These come last, because an error above may repeat one.
    warnings.extend(document.warnings().clone());
    let environment = at_this_time(Environment::of_facts(facts));
    Ok(Given { document, overrides, environment })
}

fn print(args: &Args, report: &Report, data: &Value) -> Result<(), Failure> {
    let data = match &args.query {
        Some(path) => {
            let data = plain_data(data);
            let found = query(&data, path)?;
            if found.is_null()
                && let Some(warning) = nothing_found(&data, path)
            {
                report.show_plain(warning);
            }
            found
        }
        None => data.clone(),
    };
    let format = args.format();
    let data = output::as_data(&data, Marks::NONE, format)?;
    match format {
        Format::Env => Ok(output::write(&env(&data, &args.env_prefix, args.quoting())?)?),
        Format::Yaml => output::print(&plain_data(&data), format, report.global),
        _ => output::print(&whole_numbers(&plain_data(&data)), format, report.global),
    }
}

fn explain(
    args: &Args,
    global: Global,
    trace: &Trace,
    data: Option<&Value>,
    sources: &SourceMap,
) -> Result<(), Failure> {
    let data = data.map(|data| plain_data(&output::redacted(data, Marks::NONE)));
    if !args.wants_data() {
        return terminal::show_text(&explain::text(trace, data.as_ref(), sources, global), global);
    }
    output::print(&explain::data(trace, data.as_ref(), sources), args.format(), global)
}
