//! The output of a node classifier ("Classifying nodes" in Puppet's manual).

use std::collections::HashMap;
use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics, Span, count};
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_site::{host_name, parallel};
use strata_value::{Key, Map, Value};

use super::{HostFile, Reader, directory};

const CODE: &str = "site-classifier";

/// The members of a classifier's output, and those that `puppet node find` adds.
const MEMBERS: [&str; 10] = [
    "classes",
    "parameters",
    "environment",
    "name",
    "facts",
    "trusted_data",
    "server_facts",
    "time",
    "expiration",
    "ipaddress",
];

/// What a classifier says about one host.
#[derive(Clone, Default)]
pub(super) struct Classification {
    parameters: Map,
    classes: Map,
    environment: Option<String>,
}

impl Classification {
    /// Reads a file of `--scope`. Returns `None` if it only has variables.
    pub(super) fn of_scope(file: &Map) -> Result<Option<Self>, Diagnostics> {
        let members = without_colons(file);
        let is_member = |key: Key| key.as_str().is_some_and(|name| MEMBERS.contains(&name));
        let has = |name| members.get(Key::new(name)).is_some_and(|it| it.as_str().is_none());
        let has_only_environment = members.len() == 1
            && members.get(Key::new("environment")).is_some_and(|it| it.as_str().is_some());
        let has_content = has("parameters") || has("classes") || has_only_environment;
        let has_both = has("parameters") && has("classes");
        if has_both || has_content && members.iter().all(|entry| is_member(entry.key)) {
            return Self::of(&members).map(Some);
        }
        Ok(None)
    }

    fn of(members: &Map) -> Result<Self, Diagnostics> {
        let member = |name| members.get(Key::new(name)).filter(|value| !value.is_null());
        let mut classification = Self::default();
        if let Some(parameters) = member("parameters") {
            let map = parameters
                .as_map()
                .ok_or_else(|| wrong("`parameters` must be a map", parameters))?;
            classification.parameters = without_colons(map);
        }
        if let Some(classes) = member("classes") {
            classification.classes = classes_in(classes)?;
        }
        if let Some(environment) = member("environment") {
            let name = environment
                .as_str()
                .ok_or_else(|| wrong("`environment` must be a string", environment))?;
            classification.environment = Some(name.to_owned());
        }
        Ok(classification)
    }

    fn read(reader: Reader<'_>, file: &HostFile) -> Result<Self, Diagnostics> {
        let value = reader.document(&file.path)?.value;
        let Some(members) = value.as_map() else {
            let message = format!("`{}` has no classification", file.path.slashed());
            return Err(Diagnostic::error(CODE, message)
                .hint("save the classifier's output again")
                .into());
        };
        let classification = Self::of(&without_colons(members))?;
        for name in ["facts", "trusted", "server_facts"] {
            if let Some(value) = classification.parameters.get(Key::new(name)) {
                return Err(wrong(&format!("the parameter `{name}` has a reserved name"), value));
            }
        }
        Ok(classification)
    }

    /// Keeps what an earlier classification has said, unless this one says otherwise.
    pub(super) fn apply_to(&self, mut host: Facts) -> Facts {
        let joined = |old: &Map, new: &Map| Map::new(old.iter().chain(new).cloned().collect());
        let parameters = joined(host.parameters(), &self.parameters);
        let classes = joined(host.classes(), &self.classes);
        host.environment = self.environment.clone().or(host.environment);
        host.with_classification(parameters, classes)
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
        let file = by_name.get(host_name(host))?;
        let quietly = Classification::read(reader.without_locations(), file);
        Some(quietly.or_else(|_| Classification::read(reader, file)))
    });
    let mut classified = Vec::with_capacity(hosts.len());
    let mut without = Vec::new();
    for (host, result) in hosts.into_iter().zip(results) {
        if result.is_none() {
            without.push(host_name(&host).to_owned());
        }
        classified.push(result.transpose()?.unwrap_or_default().apply_to(host));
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

/// Reads a list of names, or a map from each name to its parameters.
fn classes_in(classes: &Value) -> Result<Map, Diagnostics> {
    let mut all = Vec::new();
    match (classes.as_seq(), classes.as_map()) {
        (Some(names), _) => {
            for name in names {
                let text = name
                    .as_str()
                    .ok_or_else(|| wrong("the name of a class must be a string", name))?;
                all.push((Key::new(text), Value::NULL));
            }
        }
        (_, Some(map)) => {
            for class in map {
                let parameters = match class.value.as_map() {
                    Some(parameters) => Value::map(without_colons(parameters)),
                    None if class.value.is_null() => Value::NULL,
                    None => {
                        return Err(wrong("the parameters of a class must be a map", &class.value));
                    }
                };
                all.push((class.key, parameters));
            }
        }
        _ => return Err(wrong("`classes` must be a list or a map", classes)),
    }
    Ok(all.into_iter().collect())
}

/// Turns Ruby's symbols, such as `:classes`, into strings.
fn without_colons(map: &Map) -> Map {
    let plain = |key: Key| Key::new(key.to_string().trim_start_matches(':'));
    map.iter().map(|entry| (plain(entry.key), entry.value.clone())).collect()
}

fn wrong(message: &str, value: &Value) -> Diagnostics {
    let span = value.origin().address().map_or(Span::NONE, Span::at);
    Diagnostic::error(CODE, message).at(span, "").hint("Puppet refuses such output too").into()
}
