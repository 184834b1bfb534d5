//! The `catalog` suite, and whole sites: catalogs that Puppet has compiled. See `conformance/catalog/README.md`.

pub(super) mod changes;
#[path = "../../../../crates/strata-kind-puppet/tests/it/laws/catalogs/compare.rs"]
mod compare;
pub mod puppet;
pub mod site;

use std::fs;
use std::path::Path;
use std::sync::Arc;

use strata_files::Memory;
use strata_hiera::{Dialect, Facts, Tree};
use strata_kind_puppet::Builder;
use strata_kind_puppet::catalog::forms::Secrets;
use strata_site::records::record;
use strata_value::{Key, Map, Value, json};

use super::{Suite, vectors};
pub use compare::Counts;
use compare::{Comparison, Tolerance, member, shown};

/// What the recorder tells Puppet about its server.
const SERVER: &str =
    r#"{"servername": "puppet.example.com", "serverip": "192.0.2.1", "serverversion": "7.23.0"}"#;

pub(super) fn run(directory: &Path, suite: &mut Suite) -> Result<(), String> {
    let entries =
        fs::read_dir(directory).map_err(|error| format!("{}: {error}", directory.display()))?;
    let mut paths: Vec<_> = entries.flatten().map(|entry| entry.path()).collect();
    // The vectors for templates and functions in Ruby are beside these.
    if let Ok(of_ruby) = fs::read_dir(directory.with_file_name("ruby")) {
        paths.extend(of_ruby.flatten().map(|entry| entry.path()));
    }
    paths.retain(|path| {
        path.extension().is_some_and(|it| it == "jsonl") && !path.ends_with("changes.jsonl")
    });
    paths.sort();
    let mut counts = Counts::default();
    for path in paths {
        let text =
            fs::read_to_string(&path).map_err(|error| format!("{}: {error}", path.display()))?;
        for line in text.split('\n').filter(|line| !line.is_empty()) {
            let vector =
                json::parse(line).map_err(|error| format!("{}: {error}", path.display()))?;
            let id = member(&vector, "id").as_str().ok_or("a case has no id")?;
            vectors::check(suite, id, || check(&vector, &mut counts));
        }
    }
    suite.note = Some(counts.to_string());
    Ok(())
}

fn check(vector: &Value, counts: &mut Counts) -> Result<(), String> {
    let mut files = Memory::new();
    files.insert("environment.conf", "");
    for file in member(vector, "files").as_map().into_iter().flatten() {
        files.insert(file.key.to_string(), file.value.as_str().unwrap_or_default());
    }
    if let Some(version) = member(vector, "stdlib").as_str() {
        // Strata has the functions built in. It only asks for the version.
        let metadata = format!(r#"{{"name": "puppetlabs-stdlib", "version": "{version}"}}"#);
        files.insert("modules/stdlib/metadata.json", metadata);
    }
    let files = Arc::new(files);
    let tree =
        |dialect| site::tree(".", None, None, files.clone()).map(|it| it.with_dialect(dialect));
    let host = host(member(vector, "node").as_str().unwrap_or_default(), vector);
    let tolerance = if *member(vector, "tolerant") == Value::bool(true) {
        Tolerance::Any
    } else {
        Tolerance::Listed
    };

    let found = compiled(&Builder::default(), tree(Dialect::Puppet7)?, &host);
    Comparison::new(&found, vector, tolerance, counts).run()?;

    if tolerance == Tolerance::Any {
        return Ok(());
    }
    let fails_in_8 = !member(vector, "puppet8").is_null() || !member(vector, "error").is_null();
    let strictly = compiled(&Builder::default(), tree(Dialect::Puppet8)?, &host);
    match member(&strictly, "error") {
        error if error.is_null() && fails_in_8 => {
            Err("Puppet 8 fails, but Strata does not".to_owned())
        }
        error if !error.is_null() && !fails_in_8 => Err(format!("as Puppet 8: {}", shown(error))),
        _ => Ok(()),
    }
}

/// `given` has `facts`, and may have `trusted` and `classifier`.
fn host(name: &str, given: &Value) -> Facts {
    let map = |value: &Value| value.as_map().cloned().unwrap_or_default();
    let mut host = Facts::from(map(member(given, "facts"))).with_name(name);
    host.trusted = member(given, "trusted").as_map().cloned();
    let classifier = member(given, "classifier");
    let classes = match member(classifier, "classes").as_seq() {
        Some(names) => names.iter().map(|name| (Key::of(name), Value::NULL)).collect::<Map>(),
        None => map(member(classifier, "classes")),
    };
    let server = json::parse(SERVER).map_or_default(|it| map(&it));
    host.with_classification(map(member(classifier, "parameters")), classes).with_variables(&server)
}

/// Returns the catalog or the error in the form of a vector. An error lists all of its `places`.
fn compiled(builder: &Builder, tree: Tree, host: &Facts) -> Value {
    let fleet = builder.fleet_of_one(tree, host.clone());
    let errors = match strata_site::parallel::map_deep(&[0], |host| fleet.catalog(*host)).remove(0)
    {
        Ok(it) => {
            return record(it.fields(
                &Vec::from_iter(&it.catalog.resources),
                Secrets::Shown,
                false,
            ));
        }
        Err(errors) => errors,
    };
    let error = errors.iter().next();
    let labels = error.into_iter().flat_map(|error| error.primary.iter().chain(&error.labels));
    let places =
        labels.filter_map(|it| strata_site::Location::at(it.span.start, fleet.tree(0).sources()));
    let places: Vec<_> = places.map(|it| Value::string(it.to_string())).collect();
    let message = Value::string(error.map_or_default(|it| it.message.as_str()));
    record([("error", record([("message", message), ("places", Value::list(places))]))])
}
