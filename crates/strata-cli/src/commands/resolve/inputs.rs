//! Data and facts from the command line.

use strata_ccm::document::read_data_with_warnings;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_value::{Entry, Key, Map, Value};

use super::args::Args;
use crate::commands::facts::given::{environment, fact};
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

/// Later sources replace facts of the same name: the host, the environment, the file, then the
/// arguments.
pub(super) fn facts(
    args: &Args,
    sources: &SourceMap,
    warnings: &mut Diagnostics,
) -> Result<Map, Diagnostics> {
    let words = args.set.iter().map(|word| fact(word)).collect::<Result<Map, _>>()?;
    let file = args.host.given_file(args.facts.as_deref(), sources, warnings)?;
    let mut host = Map::default();
    if args.system_facts || args.host.is_given() {
        let gathered = args.host.load(sources)?;
        host = gathered.facts.as_map().cloned().unwrap_or_default();
        warnings.extend(gathered.warnings);
    }
    let environment = if args.env_facts { environment() } else { Map::default() };
    let layers = [&host, &environment, &file, &words];
    let pair = |entry: &Entry| (entry.key, Value::clone(&entry.value));
    args.fact.over(layers.into_iter().flatten().map(pair).collect())
}
