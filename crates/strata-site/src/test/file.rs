//! Reads a file of tests. Anything that could make a test pass without checking is an error.

use strata_codec::span;
use strata_codec::{Limits, yaml};
use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile, Span, did_you_mean};
use strata_lookup::{Dialect, LookupKey};
use strata_value::{Entry, Map, Origin, Value};

use super::catalog::Expectation;
use super::expression::{Clause, Expression};
use super::{Check, Test};
use crate::ResourceGlob;
use crate::model::source::located;
use crate::model::{About, Location, ResourceSyntax};

const CODE: Code = "test-file";
pub(super) const SETTINGS: [&str; 8] =
    ["name", "where", "expect", "absent", "assert", "classes", "resources", "compiles"];

/// Reads the tests in a file, or returns all its errors. Values have the types that they have in data.
///
/// A test that is for another kind of site only has [misfits](Test::misfits). Messages about the file hide its values,
/// because an expected value may be a secret.
pub fn read(file: &SourceFile, about: &About, dialect: Dialect) -> Result<Vec<Test>, Diagnostics> {
    file.hide_values();
    let mut document = yaml::read(file, about.flavor, &Limits::default())?;
    if document.later_data(file).is_some() {
        document.warn_of_later_documents("yaml-documents", file);
    }
    let value = document.without_warnings()?.value;
    let mut reader =
        Reader { file, dialect, about, errors: Diagnostics::new(), misfits: Diagnostics::new() };
    let list = value.as_seq().map_or(&[][..], |list| list);
    if list.is_empty() {
        let found = if value.as_map().is_some() { "a map" } else { "none" };
        let message = format!("expected a list of tests, found {found}");
        reader.error(value.origin(), message, "start each test with `- name: …`");
    }
    let tests = list.iter().filter_map(|test| reader.test(test)).collect();
    let mut errors = Diagnostics::new();
    errors.extend(located(reader.errors, file));
    errors.sort();
    if errors.is_empty() { Ok(tests) } else { Err(errors) }
}

struct Reader<'f> {
    file: &'f SourceFile,
    dialect: Dialect,
    about: &'f About,
    errors: Diagnostics,
    /// The reasons why the current test does not fit this kind of site.
    misfits: Diagnostics,
}

impl Reader<'_> {
    fn test(&mut self, written: &Value) -> Option<Test> {
        let Some(settings) = written.as_map() else {
            self.wrong_type(written, "a test", "write its settings, starting with `name: …`");
            return None;
        };
        let location = self.location(written.origin());
        let errors_before = self.errors.len();
        let syntax = self.about.resource_syntax.as_ref();
        let mut name = None;
        let mut condition = None;
        let mut checks = Vec::new();
        for setting in settings {
            let value = &setting.value;
            match setting.key.as_str() {
                Some("name") => name = self.string(value),
                Some("where") => condition = self.expression(value, Clause::Where),
                Some("expect") => checks.extend(self.expectations(value)),
                Some("absent") => {
                    for key in items(value) {
                        checks.extend(self.absence(key));
                    }
                }
                Some("assert") => {
                    for item in items(value) {
                        checks.extend(self.assertion(item));
                    }
                }
                Some("classes")
                    if let Some(id_of) = syntax.and_then(|syntax| syntax.id_of_class) =>
                {
                    checks.extend(self.classes(value, id_of));
                }
                Some("classes") => {
                    self.misfit(setting.key_origin, "only Puppet code has classes", "remove them");
                }
                Some("resources") => match syntax {
                    Some(syntax) => checks.extend(self.resources(value, syntax)),
                    None => self.lack_resources(setting.key_origin),
                },
                Some("compiles") if value.as_bool() == Some(true) => checks
                    .push(Check::Catalog(Expectation::Compiles, self.location(setting.key_origin))),
                Some("compiles") => self.error(
                    value.origin(),
                    "`compiles` can only be `true`",
                    "write `compiles: true`",
                ),
                _ => self.unknown_setting(setting),
            }
        }
        // After another error, the checks may only seem to be missing.
        let misfits = std::mem::take(&mut self.misfits);
        if checks.is_empty() && misfits.is_empty() && self.errors.len() == errors_before {
            let hint = "add `expect`, `absent`, `assert`, `classes`, `resources` or `compiles`";
            self.error(written.origin(), "the test checks nothing", hint);
        }
        let name = name.map_or_else(|| location.to_string(), str::to_owned);
        Some(Test { name, location, condition, checks, misfits })
    }

    fn assertion(&mut self, written: &Value) -> Option<Check> {
        let assertion = self.expression(written, Clause::Assert)?;
        if !assertion.reads_resources {
            return Some(Check::Assertion(assertion));
        }
        if self.about.resource_syntax.is_none() {
            self.lack_resources(written.origin());
        }
        let location = assertion.location.clone();
        Some(Check::Catalog(Expectation::Policy(Box::new(assertion)), location))
    }

    fn lack_resources(&mut self, origin: Origin) {
        let message = format!("there are no resources to test in {}", self.about.title);
        self.misfit(origin, &message, "check the values with `expect`");
    }

    /// With `None` for `attributes`, the name must cover no resource.
    fn resource(&mut self, name: &str, attributes: Option<Map>, origin: Origin) -> Option<Check> {
        match ResourceGlob::parse(name) {
            Ok(name) => Some(Check::Catalog(
                Expectation::Resource { name: Box::new(name), attributes },
                self.location(origin),
            )),
            Err(reason) => {
                self.error(origin, reason, "name it as in `strata catalog`");
                None
            }
        }
    }

    fn absence(&mut self, written: &Value) -> Option<Check> {
        let text = self.string(written)?;
        let key = self.key(text, written.origin())?;
        Some(Check::Value { key, expected: None, location: self.location(written.origin()) })
    }

    fn expectations(&mut self, value: &Value) -> Vec<Check> {
        let mut checks = Vec::new();
        let Some(entries) = value.as_map() else {
            self.wrong_type(value, "a map", "write one `key: value` per line, without a dash");
            return checks;
        };
        for entry in entries {
            let Some(key) = self.key(&entry.key.to_string(), entry.key_origin) else { continue };
            let location = self.location(entry.key_origin);
            checks.push(Check::Value { key, expected: Some(entry.value.clone()), location });
        }
        checks
    }

    /// Takes a list of names, or a map that says for each name whether the host has the class.
    fn classes(&mut self, value: &Value, id_of_class: fn(&str) -> String) -> Vec<Check> {
        let mut wanted = Vec::new();
        if let Some(map) = value.as_map() {
            for entry in map {
                match entry.value.as_bool() {
                    Some(is_there) => {
                        wanted.push((entry.key.to_string(), is_there, entry.key_origin));
                    }
                    None => self.wrong_type(
                        &entry.value,
                        "`true` or `false`",
                        "check parameters under `resources`, as `Class[name]`",
                    ),
                }
            }
        } else {
            for item in items(value) {
                wanted.extend(self.string(item).map(|name| (name.to_owned(), true, item.origin())));
            }
        }
        let mut checks = Vec::new();
        for (name, is_there, origin) in wanted {
            checks.extend(self.resource(&id_of_class(&name), is_there.then(Map::default), origin));
        }
        checks
    }

    fn resources(&mut self, value: &Value, syntax: &ResourceSyntax) -> Vec<Check> {
        let mut checks = Vec::new();
        let Some(entries) = value.as_map() else {
            self.wrong_type(
                value,
                "a map",
                "write one `Type[title]: {attribute: value}` per line, without a dash",
            );
            return checks;
        };
        for entry in entries {
            let Some(reference) = (syntax.id_of)(&entry.key.to_string()) else {
                let hint = format!("write it as `{}`", syntax.example);
                self.misfit(entry.key_origin, "expected a reference to a resource", &hint);
                continue;
            };
            let attributes = match (entry.value.as_map(), entry.value.as_bool()) {
                (Some(attributes), _) => Some(attributes.clone()),
                (_, Some(is_there)) => is_there.then(Map::default),
                _ => {
                    self.wrong_type(
                        &entry.value,
                        "a map, `true` or `false`",
                        "write its attributes, or whether the host has it",
                    );
                    continue;
                }
            };
            checks.extend(self.resource(&reference, attributes, entry.key_origin));
        }
        checks
    }

    fn expression(&mut self, value: &Value, clause: Clause) -> Option<Expression> {
        // YAML reads the conditions `true` and `false` as booleans.
        let text = match value.as_bool() {
            Some(true) => "true",
            Some(false) => "false",
            None => self.string(value)?,
        };
        match Expression::new(text, clause, self.location(value.origin()), self.dialect) {
            Ok(expression) => Some(expression),
            Err(error) => {
                let span = self.span_in_string(value, text, error.range.start);
                self.errors.push(error.diagnostic(span));
                None
            }
        }
    }

    /// Locates a position in a string. After an escape or a folded line, it gives the string's start.
    fn span_in_string(&self, value: &Value, text: &str, position: usize) -> Span {
        let mut at = self.offset(value.origin());
        let before = text.get(..position).unwrap_or_default();
        let source = &self.file.text()[at..];
        let quote_length = usize::from(source.starts_with(['"', '\'']));
        if source[quote_length..].starts_with(before) {
            at += quote_length + before.len();
        }
        self.file.span(at..at)
    }

    fn key(&mut self, text: &str, origin: Origin) -> Option<LookupKey> {
        match LookupKey::parse_typed(text, self.dialect, |_| true) {
            Ok(key) => Some(key),
            Err(error) => {
                self.errors.push(error.at(span(origin), ""));
                None
            }
        }
    }

    fn string<'v>(&mut self, value: &'v Value) -> Option<&'v str> {
        if value.as_str().is_none() {
            let hint =
                if value.is_null() { "fill it in, or remove it" } else { "put it in quotes" };
            self.wrong_type(value, "a string", hint);
        }
        value.as_str()
    }

    fn unknown_setting(&mut self, setting: &Entry) {
        let name = setting.key.to_string();
        let hint = match did_you_mean(&name, SETTINGS) {
            Some(close) => format!("did you mean `{close}`?"),
            None if name.contains("::") => "indent the key under `expect`".to_owned(),
            None => format!("use one of `{}`", SETTINGS.join("`, `")),
        };
        self.error(setting.key_origin, format!("unknown setting `{}`", name.escape_debug()), &hint);
    }

    fn wrong_type(&mut self, value: &Value, expected: &str, hint: &str) {
        self.error(
            value.origin(),
            format!("expected {expected}, found {}", value.kind_phrase()),
            hint,
        );
    }

    fn error(&mut self, origin: Origin, message: impl Into<String>, hint: &str) {
        self.errors.push(Diagnostic::error(CODE, message).at(span(origin), "").hint(hint));
    }

    fn misfit(&mut self, origin: Origin, message: &str, hint: &str) {
        let error = Diagnostic::error(CODE, message).at(span(origin), "").hint(hint);
        self.misfits.extend(located(error.into(), self.file));
    }

    fn offset(&self, origin: Origin) -> usize {
        origin.address().map_or(0, |address| address - self.file.base()) as usize
    }

    fn location(&self, origin: Origin) -> Location {
        let (line, _) = self.file.line_column(self.offset(origin) as u32);
        Location { file: self.file.name().to_owned(), line }
    }
}

/// Returns the members of a list. Any other value counts as a list of one.
fn items(value: &Value) -> &[Value] {
    value.as_seq().map_or(std::slice::from_ref(value), |list| list)
}
