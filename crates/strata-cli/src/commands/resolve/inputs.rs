//! Data and facts from the command line.

use strata_ccm::document::{Document, read_data_with_warnings};
use strata_ccm::environment::Environment;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceMap};
use strata_value::{Key, Map, Value};

use super::args::Args;
use crate::commands::facts::{FactSources, Gathering, HostFacts};
use crate::input;

/// `--data` replaces keys of `--data-file`.
pub(super) fn overrides(
    args: &Args,
    sources: &SourceMap,
    warnings: &mut Diagnostics,
) -> Result<Option<Value>, Diagnostics> {
    let mut data = None;
    if let Some(path) = &args.data_file {
        data = Some(read_data_with_warnings(&*input::source(path, sources)?, warnings)?);
    }
    if args.data.is_empty() {
        return Ok(data);
    }
    let given = args.data.iter().map(|pair| entry(pair)).collect::<Result<Map, _>>()?;
    let base = data.as_ref().and_then(Value::as_map).cloned().unwrap_or_default();
    let all = base.iter().chain(&given).cloned().collect::<Vec<_>>();
    Ok(Some(Value::map(Map::new(all))))
}

fn entry(pair: &str) -> Result<(Key, Value), Diagnostics> {
    match pair.split_once('=') {
        Some((key, value)) => Ok((Key::new(key), Value::text(value))),
        None => Err(Diagnostic::error("usage", format!("`--data {pair}` has no value"))
            .hint(format!("write `--data {pair}=VALUE`"))
            .into()),
    }
}

/// Returns the facts for a document, and warns of each place in it that needs one which was not gathered.
pub(super) fn facts_for(
    document: &Document,
    args: &Args,
    sources: &SourceMap,
    warnings: &mut Diagnostics,
) -> Result<Map, Diagnostics> {
    let HostFacts { values, ungathered } = host_facts(args, sources, warnings)?;
    for error in document.ungathered_levels(&Environment::of_facts(values.clone()), &ungathered) {
        let message = format!("{}, so Strata has skipped it", error.message);
        warnings.push(Diagnostic { severity: Severity::Warning, message, ..error });
    }
    Ok(values)
}

fn host_facts(
    args: &Args,
    sources: &SourceMap,
    warnings: &mut Diagnostics,
) -> Result<HostFacts, Diagnostics> {
    let from = FactSources {
        host: &args.host,
        gathering: if args.system_facts { Gathering::Always } else { Gathering::OnRequest },
        has_environment: args.env_facts,
    };
    let facts = from.replaced(&args.set, sources, warnings)?;
    Ok(HostFacts { values: args.fact.over(facts.values)?, ..facts })
}
