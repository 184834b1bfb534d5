//! Gives hosts the saved output of a node classifier, which is the program that tells Puppet the classes, the
//! parameters and the environment of a host. The output comes from `--classified`, `--scope` or `strata fetch`.

use std::collections::HashMap;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_facts::Classification;
use strata_files::path::PathExt as _;
use strata_lookup::{FactSource, Facts, UnknownFact};
use strata_site::{host_label, host_name, parallel};
use strata_value::{Key, Map, Value};

use super::{HostFile, Reader, directory, with_count_of_others};

const CODE: &str = Classification::CODE;
const SAVE_AGAIN: &str = "save the classifier's output again";

/// Adds a classification to a host. Its entries replace those of an earlier classification, and the others stay.
pub fn apply(classification: &Classification, mut host: Facts) -> Facts {
    let joined = |old: &Map, new: &Map| Map::new(old.iter().chain(new).cloned().collect());
    let parameters = joined(host.parameters(), &classification.parameters);
    let classes = joined(host.classes(), &classification.classes);
    host.environment = classification.environment.clone().or(host.environment);
    with_unknown(&classification.dropped_parameters, host).with_classification(parameters, classes)
}

/// Makes the parameters unknown that `strata fetch` has not saved. A sample takes any missing variable as unknown anyway.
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

/// The facts of `host`, except that the `dropped` names are unknown.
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
        // Only an error needs locations, so read without them first, and read a broken file again with them.
        Some(read(reader.without_locations(), file).or_else(|_| read(reader, file)))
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
        let warning = Diagnostic::warning(CODE, message).hint(SAVE_AGAIN);
        warnings.push(with_count_of_others(warning, others.len(), "other host"));
    }
    Ok(classified)
}

fn read(reader: Reader<'_>, file: &HostFile) -> Result<Classification, Diagnostics> {
    let value = reader.document(&file.path)?.value;
    let Some(members) = value.as_map() else {
        let message = format!("`{}` has no classification", file.path.slashed());
        return Err(Diagnostic::error(CODE, message).hint(SAVE_AGAIN).into());
    };
    Classification::of_output(members)
}
