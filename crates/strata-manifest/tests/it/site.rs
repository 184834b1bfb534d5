//! Compiles in-memory configurations.

use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_eval::of_data;
use strata_manifest::{
    Catalog, Cause, Configuration, Contents, Entries, Failure, FileError, Memory,
};
use strata_value::json::{self, Options, Order};
use strata_value::{Key, Map, Marks, Value};

/// In-memory files. A path that contains `link` fails like a symbolic link.
#[derive(Clone, Default)]
pub(crate) struct Files(Memory);

impl Files {
    /// Splits `text` into files at `==> NAME <==` lines. Without them, it is `main.hcl`.
    pub(crate) fn of(text: &str) -> Self {
        if !text.starts_with("==> ") {
            return Self::default().with("main.hcl", text.as_bytes());
        }
        text.split("==> ").skip(1).fold(Self::default(), |files, file| {
            let (name, text) = file.split_once(" <==\n").expect("a name");
            files.with(name, text.as_bytes())
        })
    }

    pub(crate) fn with(mut self, name: &str, content: &[u8]) -> Self {
        self.0.insert(name, content);
        self
    }
}

impl strata_manifest::Files for Files {
    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        // Without files, even the root directory is missing.
        let is_empty = self.0.list(".", Entries::All)? == Some(Vec::new());
        if is_empty { Ok(None) } else { self.0.list(directory, entries) }
    }

    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        if path.contains("link") {
            let message = "it is a symbolic link".to_owned();
            let (cause, too_large, hint) = (Cause::Configuration, false, None);
            return Err(FileError { cause, too_large, message, hint });
        }
        self.0.read(path, limit)
    }
}

pub(crate) struct Site {
    sources: SourceMap,
    configuration: Result<Configuration, Failure>,
}

impl Site {
    pub(crate) fn new(files: Files) -> Self {
        let sources = SourceMap::default();
        let configuration = Configuration::new(&sources, Arc::new(files));
        Self { sources, configuration }
    }

    /// `facts` and `values` are JSON.
    pub(crate) fn catalog(&self, facts: &str, values: &str) -> Result<Catalog, Failure> {
        let configuration = self.configuration.as_ref().map_err(Clone::clone)?;
        let (facts, given) = (data(facts), data(values));
        let given = given.as_map().expect("values by name");
        let value = |variable: &strata_manifest::Variable| {
            let given = given.get(variable.name).cloned();
            let value = given.or(variable.default.as_ref().map(|default| default.complete.clone()));
            let marks = if variable.sensitive { Marks::SENSITIVE } else { Marks::NONE };
            Some((variable.name, value?.marked(marks)))
        };
        let values: Map = configuration.variables().iter().filter_map(value).collect();
        configuration.compile(&facts, &values, &AtomicBool::new(false))
    }

    pub(crate) fn concise(&self, failure: &Failure) -> String {
        let mut all = Diagnostics::new();
        failure.diagnostics.iter().cloned().for_each(|error| all.push(error));
        let mut text: Vec<String> = all.concise(&self.sources).collect();
        if failure.cause == Cause::Operation {
            text.push("(operation)".to_owned());
        }
        text.join("\n")
    }

    pub(crate) fn rendered(&self, failure: &Failure) -> String {
        let mut all = Diagnostics::new();
        failure.diagnostics.iter().cloned().for_each(|error| all.push(error));
        let mut text = String::new();
        all.render(&self.sources, strata_diagnostics::Format::Terminal, false, &mut text);
        text
    }
}

fn data(text: &str) -> Value {
    of_data(&json::parse(text).expect("JSON")).expect("data")
}

/// Renders one line per output, resource and asset.
pub(crate) fn shown(catalog: &Catalog) -> String {
    let redact = Some("(sensitive)".to_owned());
    let options =
        Options { redact, order: Order::Sorted, whole_as_integer: true, ..Options::default() };
    let json = |value: &Value| json::write(value, &options).expect("JSON");
    let mut text = String::new();
    for output in &catalog.outputs {
        writeln!(text, "{} = {}", output.name, json(&output.value)).expect("a string");
    }
    for resource in &catalog.resources {
        let attributes = json(&Value::object(resource.attributes.clone()));
        write!(text, "{} {attributes}", resource.id).expect("a string");
        if !resource.depends_on.is_empty() {
            write!(text, " <- {}", resource.depends_on.join(", ")).expect("a string");
        }
        text.push('\n');
    }
    for (digest, asset) in &catalog.assets {
        let (a, b) = (digest[0], digest[1]);
        writeln!(text, "asset {a:02x}{b:02x} {}", asset.content.len()).expect("a string");
    }
    text
}

/// Renders the catalog or the errors.
pub(crate) fn result(files: &str, facts: &str, values: &str) -> String {
    let site = Site::new(Files::of(files));
    match site.catalog(facts, values) {
        Ok(catalog) => shown(&catalog),
        Err(failure) => site.concise(&failure),
    }
}

/// Checks the result without facts, ignoring help text.
#[track_caller]
pub(crate) fn check(files: &str, expected: &str) {
    let result = result(files, "{}", "{}");
    let lines: Vec<&str> =
        result.lines().map(|line| line.split(" (help: ").next().unwrap_or(line)).collect();
    assert_eq!(lines.join("\n"), expected.trim_end());
}

/// Checks that compilation fails and that the rendered errors contain each of `expected`.
#[track_caller]
pub(crate) fn check_fails(files: &str, facts: &str, expected: &[&str]) -> String {
    let site = Site::new(Files::of(files));
    let failure = site.catalog(facts, "{}").expect_err("it is wrong");
    let report = site.rendered(&failure);
    for text in expected {
        assert!(report.contains(text), "{text:?} is not in\n{report}");
    }
    report
}

pub(crate) fn output(catalog: &Catalog, name: &str) -> Value {
    let found = catalog.outputs.iter().find(|output| output.name == Key::new(name));
    found.expect("the output").value.clone()
}
