//! Gives hosts the saved output of a node classifier.

use std::collections::HashMap;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, count};
use strata_facts::Classification;
use strata_files::path::PathExt as _;
use strata_lookup::{FactSource, Facts, UnknownFact};
use strata_site::{host_label, host_name, parallel};
use strata_value::{Key, Map, Value};

use super::{HostFile, Reader, directory};

const CODE: &str = Classification::CODE;

/// Keeps what an earlier classification has said, unless this one says otherwise.
pub fn apply(classification: &Classification, mut host: Facts) -> Facts {
    let joined = |old: &Map, new: &Map| Map::new(old.iter().chain(new).cloned().collect());
    let parameters = joined(host.parameters(), &classification.parameters);
    let classes = joined(host.classes(), &classification.classes);
    host.environment = classification.environment.clone().or(host.environment);
    with_unknown(&classification.dropped_parameters, host).with_classification(parameters, classes)
}

/// Makes some variables unknown. All those of a sample are already.
fn with_unknown(dropped: &[Key], host: Facts) -> Facts {
    if dropped.is_empty() || host.is_sample() {
        return host;
    }
    let mut bare = host.clone();
    bare.values = Map::default();
    let source = PartlyDropped { host: host.clone(), dropped: dropped.to_vec() };
    // This fails only for the facts that identify a host, which `strata fetch` never drops.
    bare.with_source(Arc::new(source)).unwrap_or(host)
}

struct PartlyDropped {
    host: Facts,
    dropped: Vec<Key>,
}

impl FactSource for PartlyDropped {
    fn fact(&self, name: Key, path: &[Key]) -> Result<Option<Value>, UnknownFact> {
        if self.dropped.contains(&name) {
            return Err(UnknownFact::not_fetched());
        }
        Ok(self.host.along(&[[&[name], path].concat()])?.get(name).cloned())
    }

    fn all(&self) -> Result<Map, UnknownFact> {
        self.host.all()
    }

    fn names(&self) -> Vec<&str> {
        self.host.values.iter().filter_map(|entry| entry.key.as_str()).collect()
    }
}

/// Gives each host the output that is saved for it in a directory.
pub(super) fn classify(
    hosts: Vec<Facts>,
    directory: &Path,
    reader: Reader<'_>,
    warnings: &mut Diagnostics,
) -> Result<Vec<Facts>, Diagnostics> {
    let files = directory::files(directory).map_err(|errors| {
        if directory::listed(directory).is_ok() {
            return errors;
        }
        let message =
            format!("cannot find the output of a node classifier in `{}`", directory.slashed());
        Diagnostic::error(CODE, message)
            .hint("save one file for each host, as `HOST.yaml` or `HOST.json`")
            .into()
    })?;
    let by_name: HashMap<_, _> = files.iter().map(|file| (file.name.as_str(), file)).collect();
    let results = parallel::map(&hosts, |host| {
        let file = by_name.get(host_label(host_name(host)))?;
        let quietly = read(reader.without_locations(), file);
        Some(quietly.or_else(|_| read(reader, file)))
    });
    let mut classified = Vec::with_capacity(hosts.len());
    let mut without = Vec::new();
    for (host, result) in hosts.into_iter().zip(results) {
        if result.is_none() {
            without.push(host_name(&host).to_owned());
        }
        classified.push(apply(&result.transpose()?.unwrap_or_default(), host));
    }
    if let [first, others @ ..] = &without[..] {
        let message =
            format!("`{}` has no file for `{}`", directory.slashed(), first.escape_debug());
        let mut warning =
            Diagnostic::warning(CODE, message).hint("save the classifier's output again");
        if !others.is_empty() {
            warning =
                warning.note(format!("the same holds for {}", count(others.len(), "other host")));
        }
        warnings.push(warning);
    }
    Ok(classified)
}

fn read(reader: Reader<'_>, file: &HostFile) -> Result<Classification, Diagnostics> {
    let value = reader.document(&file.path)?.value;
    let Some(members) = value.as_map() else {
        let message = format!("`{}` has no classification", file.path.slashed());
        return Err(Diagnostic::error(CODE, message)
            .hint("save the classifier's output again")
            .into());
    };
    Classification::of_output(members)
}
