//! Data and facts from the command line.

use strata_ccm::document::{Document, FactNames, read_data_with_warnings};
use strata_ccm::environment::Environment;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceMap};
use strata_facts::built_in_names;
use strata_value::{Key, Map, Value};

use super::args::Args;
use crate::commands::facts::{FactSources, Gathering, HostFacts};
use crate::input;
use crate::output::brief::first_of;
use crate::report::usage;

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
        None => Err(usage(
            format!("`--data {pair}` has no value"),
            format!("write `--data {pair}=VALUE`"),
        )),
    }
}

/// Returns the facts for a document, and warns of each place in it that lacks one.
pub(super) fn facts_for(
    document: &Document,
    args: &Args,
    sources: &SourceMap,
    warnings: &mut Diagnostics,
) -> Result<Map, Diagnostics> {
    let from = FactSources {
        host: &args.host,
        gathering: if args.system_facts { Gathering::Always } else { Gathering::OnRequest },
        has_environment: args.env_facts,
    };
    let mut given = from.replaced(&args.set, sources, warnings)?;
    given.values = args.fact.over(given.values)?;
    let has_given_facts = !given.values.is_empty();
    let HostFacts { values, ungathered } =
        from.completed_for(document, given, sources, warnings)?;
    document
        .refuse_misspelled_levels(FactNames { present: &values, built_in: built_in_names() })?;

    for error in document.ungathered_levels(&Environment::of_facts(values.clone()), &ungathered) {
        let message = format!("{}, so Strata has skipped it", error.message);
        warnings.push(Diagnostic { severity: Severity::Warning, message, ..error });
    }
    // An explanation names them itself.
    if !has_given_facts && !args.explain {
        warnings.extend(skipped_levels(document, &values));
    }
    Ok(values)
}

/// Names the levels that need other facts than the `gathered` ones, for a run that was given none.
fn skipped_levels(document: &Document, gathered: &Map) -> Option<Diagnostic> {
    let is_gathered = |fact: &String| {
        let family = fact.split('.').next().unwrap_or_default();
        gathered.get(Key::new(family)).is_some()
    };
    let levels = document.order().into_iter().filter(|level| !level.facts.iter().all(is_gathered));
    let names: Vec<_> = levels.map(|level| level.text).collect();
    if names.is_empty() {
        return None;
    }
    let message = format!("no facts were given, so it skips {}", first_of(&names));
    let hint = "pass `--facts FILE`, `NAME=VALUE` or `--system-facts`";
    Some(Diagnostic::info("site-no-facts", message).hint(hint))
}
