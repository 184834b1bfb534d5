//! Builds a host's variables from the arguments.

use std::path::Path;
use std::sync::Arc;

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, Span};
use strata_facts::with_facter_names;
use strata_hiera::{Dialect, Kind, MapScope, code};
use strata_value::{Key, Map, Value};

use super::args::Args;
use super::layout::environment_name;
use crate::hosts::{Host, Reader};

/// Returns the host's variables and the name of its environment.
pub(super) fn scope(
    args: &Args,
    sources: &Arc<SourceMap>,
    warnings: &mut Diagnostics,
) -> Result<(MapScope, Option<String>), Diagnostics> {
    let reader = Reader::new(Flavor::PsychObjects, sources)
        .io_code(code(Kind::Io))
        .in_environment(args.environment.as_deref());
    let host = match &args.facts {
        Some(path) => reader.one(path, args.node.as_deref(), warnings)?,
        None => Host { name: args.node.clone(), ..Host::default() },
    };
    let variables = match &args.scope {
        Some(path) => variables(path, reader, warnings)?,
        None => Map::default(),
    };
    let given = |name: &str| variables.get(Key::new(name)).and_then(Value::as_map);
    let facts = with_facter_names(&host.facts);
    let facts = given("facts").map_or_else(|| facts.clone(), |more| overlaid(&facts, more));
    let facts = args.fact.over(facts)?;
    let node = host.name.as_deref().or_else(|| facts.get(Key::new("clientcert"))?.as_str());
    // PuppetDB keeps the data of the certificate as the fact `trusted`.
    let stored = facts.get(Key::new("trusted")).and_then(Value::as_map).map(|stored| {
        // The facts of one host may stand in for another, whose name `--node` gives.
        let of_name = ["certname", "hostname", "domain"].map(Key::new);
        let kept = stored.iter().filter(|entry| node.is_none() || !of_name.contains(&entry.key));
        Map::new(kept.cloned().collect())
    });
    let trusted = trusted(node, [stored.as_ref(), host.trusted.as_ref(), given("trusted")]);
    let environment = environment_name(args, host.environment.as_deref()).or_else(|| {
        let set = variables.get(Key::new("environment")).and_then(Value::as_str);
        // Puppet always has an environment.
        let always = args.dialect() != Dialect::Hiera;
        let set = set.or(host.environment.as_deref()).or(always.then_some("production"));
        set.map(str::to_owned)
    });
    Ok((MapScope::of_node(&facts, &variables, trusted, environment.as_deref()), environment))
}

/// `trusted` of a node: what its name says, below what is known of its certificate.
fn trusted(node: Option<&str>, given: [Option<&Map>; 3]) -> Option<Value> {
    let known = node.map(|node| {
        let (host, domain) = match node.split_once('.') {
            Some((host, domain)) => (host, Value::string(domain)),
            None => (node, Value::NULL),
        };
        let entries = [
            ("authenticated", Value::bool(false)),
            ("certname", Value::string(node)),
            ("hostname", Value::string(host)),
            ("domain", domain),
            ("extensions", Value::map(Map::default())),
        ];
        entries.into_iter().map(|(k, v)| (Key::new(k), v)).collect::<Map>()
    });
    let layers = given.into_iter().flatten().cloned();
    known.into_iter().chain(layers).reduce(|all, more| overlaid(&all, &more)).map(Value::map)
}

fn overlaid(base: &Map, over: &Map) -> Map {
    base.iter().chain(over).map(|e| (e.key, e.value.clone())).collect()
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
