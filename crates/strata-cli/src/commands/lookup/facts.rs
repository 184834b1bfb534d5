//! Builds a host's variables from the arguments.

use std::path::Path;
use std::sync::Arc;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, Span};
use strata_hiera::{Facts, Kind, code};
use strata_value::Map;

use super::args::Args;
use crate::hosts::{Host, Reader, hiera_facts};

pub(super) fn read(
    args: &Args,
    sources: &Arc<SourceMap>,
    warnings: &mut Diagnostics,
) -> Result<Facts, Diagnostics> {
    let reader = Reader::new(Flavor::PsychObjects, sources)
        .io_code(code(Kind::Io))
        .in_environment(args.tree.environment.as_deref());
    let host = match &args.facts {
        Some(path) => reader.one(path, args.node.as_deref(), warnings)?,
        None => Host { name: args.node.clone(), ..Host::default() },
    };
    let variables = match &args.scope {
        Some(path) => variables(path, reader, warnings)?,
        None => Map::default(),
    };
    let mut facts = hiera_facts(host).with_variables(&variables);
    facts.values = args.fact.over(facts.values)?;
    Ok(facts)
}

fn variables(
    path: &Path,
    reader: Reader<'_>,
    warnings: &mut Diagnostics,
) -> Result<Map, Diagnostics> {
    let document = reader.document(path)?;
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
